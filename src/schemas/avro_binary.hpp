// SPDX-License-Identifier: Apache-2.0
// The primitives of Avro's binary encoding. They know neither schemas nor JSON, and reading allocates no memory.
#pragma once

#include <bit>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <type_traits>

#include "schemas/output_buffer.hpp"
#include "schemas/schema_error.hpp"
#include "system/compiler.hpp"

namespace kafka::schemas {

/// How deep records, arrays and maps may be nested in a value.
inline constexpr std::size_t avro_depth_max = 250;

[[noreturn]] KAFKA_NEVER_INLINE inline void reject_avro_depth() {
  throw schema_error("the value is nested more than " + std::to_string(avro_depth_max) + " levels deep");
}
/// Throws schema_error beyond avro_depth_max.
inline void check_avro_depth(std::size_t depth) {
  if (depth > avro_depth_max) reject_avro_depth();
}

template <std::floating_point Real>
using avro_bits = std::conditional_t<sizeof(Real) == sizeof(std::uint32_t), std::uint32_t, std::uint64_t>;

/// Takes values from the beginning of a payload, from which its results borrow. The functions throw schema_error.
class avro_input {
 public:
  explicit avro_input(std::string_view payload) noexcept : at_(payload.data()), end_(at_ + payload.size()) {}

  /// The number of bytes that are left.
  [[nodiscard]] std::size_t size() const noexcept { return static_cast<std::size_t>(end_ - at_); }

  KAFKA_ALWAYS_INLINE std::string_view take_fixed(std::uint64_t count) {
    if (count > size()) fail(ends_early);
    const std::string_view out(at_, static_cast<std::size_t>(count));
    at_ += out.size();
    return out;
  }

  /// Also for a string, whose UTF-8 the caller checks.
  KAFKA_ALWAYS_INLINE std::string_view take_bytes() { return take_fixed(static_cast<std::uint64_t>(take_long())); }

  bool take_boolean() {
    const char byte = take_fixed(1)[0];
    if (byte != 0 && byte != 1) fail("a boolean is neither 0 nor 1");
    return byte == 1;
  }

  KAFKA_ALWAYS_INLINE std::int64_t take_long() {
    const char* at = at_;
    if (at == end_) fail(ends_early);
    std::uint64_t zigzag = static_cast<unsigned char>(*at++);
    // Each byte that is followed by another one has added its highest bit, which the next one takes back.
    for (std::uint64_t byte = zigzag, shift = 7; byte >= 0x80; shift += 7) {
      if (at == end_) fail(ends_early);
      byte = static_cast<unsigned char>(*at++);
      if (shift == 63 && byte > 1) fail("a number has more than 64 bits");
      zigzag += (byte - 1) << shift;
    }
    at_ = at;
    return static_cast<std::int64_t>(zigzag >> 1U ^ (0 - (zigzag & 1U)));
  }

  KAFKA_ALWAYS_INLINE std::int32_t take_int() {
    const std::int64_t value = take_long();
    if (value < INT32_MIN || value > INT32_MAX) fail("an int has more than 32 bits");
    return static_cast<std::int32_t>(value);
  }

  template <std::floating_point Real>
  Real take_real() {
    const std::string_view little_endian = take_fixed(sizeof(Real));
    avro_bits<Real> bits = 0;
    if constexpr (std::endian::native == std::endian::little) {
      std::memcpy(&bits, little_endian.data(), sizeof bits);
    } else {
      for (std::size_t at = 0; at < sizeof bits; ++at)
        bits |= avro_bits<Real>{static_cast<unsigned char>(little_endian[at])} << (8 * at);
    }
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
    if (at_ != end_) fail("the payload has more bytes after the value");
  }

 private:
  static constexpr const char* ends_early = "the payload ends inside a value";

  [[noreturn]] KAFKA_NEVER_INLINE static void fail(const char* why) { throw schema_error(why); }

  std::size_t take_index(std::size_t count, const char* problem) {
    const auto index = static_cast<std::uint64_t>(take_long());
    if (index >= count) fail(problem);
    return static_cast<std::size_t>(index);
  }

  const char* at_;
  const char* end_;
};

/// Appends values to a payload, which is a std::string or an output_buffer.
template <class Text>
class avro_output {
 public:
  explicit avro_output(Text& payload) noexcept : out_(payload) {}

  [[nodiscard]] std::size_t size() const noexcept { return out_.size(); }

  void put_fixed(std::string_view bytes) { out_.append(bytes); }

  /// Also for a string.
  void put_bytes(std::string_view bytes) {
    put_count(bytes.size());
    put_fixed(bytes);
  }

  void put_boolean(bool value) { out_.push_back(value ? '\1' : '\0'); }

  /// Also for an int.
  KAFKA_ALWAYS_INLINE void put_long(std::int64_t value) {
    append_up_to<10>(out_, [value](char* at) {
      auto zigzag = static_cast<std::uint64_t>(value) << 1U ^ (value < 0 ? UINT64_MAX : 0);
      for (; zigzag >= 0x80; zigzag >>= 7U) *at++ = static_cast<char>(zigzag | 0x80U);
      *at = static_cast<char>(zigzag);
      return at + 1;
    });
  }

  template <std::floating_point Real>
  void put_real(Real value) {
    append_up_to<sizeof value>(out_, [bits = std::bit_cast<avro_bits<Real>>(value)](char* to) {
      if constexpr (std::endian::native == std::endian::little) {
        std::memcpy(to, &bits, sizeof bits);
      } else {
        for (std::size_t at = 0; at < sizeof bits; ++at) to[at] = static_cast<char>(bits >> (8 * at));
      }
      return to + sizeof bits;
    });
  }

  /// The index of a symbol or branch, or the number of items in a block. A block without items ends an array or map.
  void put_count(std::size_t count) { put_long(static_cast<std::int64_t>(count)); }

 private:
  Text& out_;
};

}  // namespace kafka::schemas
