// SPDX-License-Identifier: Apache-2.0
// The primitives of Avro's binary encoding. They know neither schemas nor JSON, and reading allocates no memory.
#pragma once

#include <bit>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>

#include "schemas/schema_error.hpp"

namespace kafka::schemas {

/// How deep records, arrays and maps may be nested in a value.
inline constexpr std::size_t avro_depth_max = 250;

/// Throws schema_error beyond avro_depth_max.
inline void check_avro_depth(std::size_t depth) {
  if (depth > avro_depth_max)
    throw schema_error("the value is nested more than " + std::to_string(avro_depth_max) + " levels deep");
}

template <std::floating_point Real>
using avro_bits = std::conditional_t<sizeof(Real) == sizeof(std::uint32_t), std::uint32_t, std::uint64_t>;

/// Takes values from the beginning of a payload, from which its results borrow. The functions throw schema_error.
class avro_input {
 public:
  explicit avro_input(std::string_view payload) noexcept : rest_(payload) {}

  std::string_view take_fixed(std::uint64_t size) {
    if (size > rest_.size()) fail("the payload ends inside a value");
    const std::string_view out(rest_.data(), static_cast<std::size_t>(size));
    rest_.remove_prefix(out.size());
    return out;
  }

  /// Also for a string, whose UTF-8 the caller checks.
  std::string_view take_bytes() { return take_fixed(static_cast<std::uint64_t>(take_long())); }

  bool take_boolean() {
    const char byte = take_fixed(1)[0];
    if (byte != 0 && byte != 1) fail("a boolean is neither 0 nor 1");
    return byte == 1;
  }

  std::int64_t take_long() {
    std::uint64_t zigzag = 0;
    for (unsigned shift = 0;; shift += 7) {
      const auto byte = static_cast<unsigned char>(take_fixed(1)[0]);
      if (shift == 63 && byte > 1) fail("a number has more than 64 bits");
      zigzag |= std::uint64_t{byte & 0x7FU} << shift;
      if (byte < 0x80) return static_cast<std::int64_t>(zigzag >> 1U ^ (0 - (zigzag & 1U)));
    }
  }

  std::int32_t take_int() {
    const std::int64_t value = take_long();
    if (value < INT32_MIN || value > INT32_MAX) fail("an int has more than 32 bits");
    return static_cast<std::int32_t>(value);
  }

  template <std::floating_point Real>
  Real take_real() {
    const std::string_view little_endian = take_fixed(sizeof(Real));
    avro_bits<Real> bits = 0;
    for (std::size_t at = 0; at < sizeof bits; ++at)
      bits |= avro_bits<Real>{static_cast<unsigned char>(little_endian[at])} << (8 * at);
    return std::bit_cast<Real>(bits);
  }

  /// An index below `count`.
  std::size_t take_symbol(std::size_t count) { return take_index(count, "an enum has no such symbol"); }
  std::size_t take_branch(std::size_t count) { return take_index(count, "a union has no such branch"); }

  /// The number of items in the next block of an array or map; 0 after the last block. Nulls and empty records take no
  /// bytes, so the payload does not limit that number: the caller must.
  std::uint64_t take_block() {
    const std::int64_t count = take_long();
    if (count >= 0) return static_cast<std::uint64_t>(count);
    take_long();  // the size of the block
    return 0 - static_cast<std::uint64_t>(count);
  }

  void expect_end() const {
    if (!rest_.empty()) fail("the payload has more bytes after the value");
  }

 private:
  [[noreturn]] static void fail(const char* why) { throw schema_error(why); }

  std::size_t take_index(std::size_t count, const char* problem) {
    const auto index = static_cast<std::uint64_t>(take_long());
    if (index >= count) fail(problem);
    return static_cast<std::size_t>(index);
  }

  std::string_view rest_;
};

/// Appends values to a payload.
class avro_output {
 public:
  explicit avro_output(std::string& payload) noexcept : out_(payload) {}

  [[nodiscard]] std::size_t size() const noexcept { return out_.size(); }

  void put_fixed(std::string_view bytes) { out_ += bytes; }

  /// Also for a string.
  void put_bytes(std::string_view bytes) {
    put_count(bytes.size());
    put_fixed(bytes);
  }

  void put_boolean(bool value) { out_ += value ? '\1' : '\0'; }

  /// Also for an int.
  void put_long(std::int64_t value) {
    auto zigzag = static_cast<std::uint64_t>(value) << 1U ^ (value < 0 ? UINT64_MAX : 0);
    for (; zigzag >= 0x80; zigzag >>= 7U) out_ += static_cast<char>(zigzag | 0x80U);
    out_ += static_cast<char>(zigzag);
  }

  template <std::floating_point Real>
  void put_real(Real value) {
    const auto bits = std::bit_cast<avro_bits<Real>>(value);
    for (std::size_t at = 0; at < sizeof bits; ++at) out_ += static_cast<char>(bits >> (8 * at));
  }

  /// The index of a symbol or branch, or the number of items in a block. A block without items ends an array or map.
  void put_count(std::size_t count) { put_long(static_cast<std::int64_t>(count)); }

 private:
  std::string& out_;
};

}  // namespace kafka::schemas
