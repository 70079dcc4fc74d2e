// SPDX-License-Identifier: Apache-2.0
#include "schemas/avro_reader.hpp"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cmath>

#include "schemas/avro_logical.hpp"
#include "schemas/avro_unions.hpp"
#include "schemas/json_scalars.hpp"
#include "schemas/schema_error.hpp"

namespace kafka::schemas {
namespace {

class avro_reader {
 public:
  avro_reader(std::string& out, std::string_view payload, bool keeps_branches)
      : out_(out),
        rest_(payload),
        keeps_branches_(keeps_branches),
        // Nulls and empty records take no bytes, so the payload alone does not limit the output.
        out_max_(out.size() + (std::size_t{1} << 20U) + 1000 * std::min<std::size_t>(payload.size(), 255U << 10U)) {}

  void read_all(const avro_type& type) {
    read(type, 0);
    if (!rest_.empty()) fail("the payload has more bytes after the value");
  }

 private:
  [[noreturn]] static void fail(const char* why) { throw schema_error(why); }

  std::string_view take(std::uint64_t count) {
    if (count > rest_.size()) fail("the payload ends inside a value");
    const std::string_view out(rest_.data(), static_cast<std::size_t>(count));
    rest_.remove_prefix(out.size());
    return out;
  }

  std::int64_t take_long() {
    std::uint64_t zigzag = 0;
    for (unsigned shift = 0;; shift += 7) {
      const auto byte = static_cast<unsigned char>(take(1)[0]);
      if (shift == 63 && byte > 1) fail("a number has more than 64 bits");
      zigzag |= std::uint64_t{byte & 0x7FU} << shift;
      if (byte < 0x80) return static_cast<std::int64_t>(zigzag >> 1U ^ (0 - (zigzag & 1U)));
    }
  }

  std::string_view take_sized() { return take(static_cast<std::uint64_t>(take_long())); }

  std::size_t take_index(std::size_t count, const char* problem) {
    const auto index = static_cast<std::uint64_t>(take_long());
    if (index >= count) fail(problem);
    return static_cast<std::size_t>(index);
  }

  void read(const avro_type& type, std::size_t depth) {
    using enum avro_type::kind;
    switch (type.is) {
      case null:
        out_ += "null";
        return;
      case boolean:
        return read_boolean();
      case int32:
      case int64:
        return read_integer(type);
      case float32:
        return read_real<float, std::uint32_t>();
      case float64:
        return read_real<double, std::uint64_t>();
      case string:
        return read_string();
      case bytes:
        return append_avro_bytes(out_, type, take_sized());
      case fixed:
        return append_avro_bytes(out_, type, take(type.size));
      case enumeration:
        append_json_string(out_, type.symbols[take_index(type.symbols.size(), "an enum has no such symbol")]);
        return;
      case record:
        return read_record(type, depth + 1);
      case array:
      case map:
        return read_blocks(type, depth + 1);
      case choice:
        return read_union(type, depth);
    }
  }

  void read_boolean() {
    const char byte = take(1)[0];
    if (byte != 0 && byte != 1) fail("a boolean is neither 0 nor 1");
    out_ += byte == 1 ? "true" : "false";
  }

  void read_integer(const avro_type& type) {
    const std::int64_t value = take_long();
    if (type.is == avro_type::kind::int32 && (value < INT32_MIN || value > INT32_MAX))
      fail("an int has more than 32 bits");
    is_time(type) ? append_avro_time(out_, type, value) : append_json_integer(out_, value);
  }

  template <class Real, class Bits>
  void read_real() {
    const std::string_view little_endian = take(sizeof(Bits));
    Bits bits = 0;
    for (std::size_t at = 0; at < sizeof(Bits); ++at)
      bits |= Bits{static_cast<unsigned char>(little_endian[at])} << (8 * at);
    const auto value = std::bit_cast<Real>(bits);
    if (!std::isfinite(value)) {
      out_ += std::isnan(value) ? R"("NaN")" : value > 0 ? R"("Infinity")" : R"("-Infinity")";
      return;
    }
    char digits[32];
    const std::string_view text(digits, std::to_chars(digits, digits + sizeof digits, value).ptr);
    out_ += text;
    // In a union, it would otherwise be read as an integer.
    if (std::ranges::none_of(text, [](char one) { return one == '.' || one == 'e'; })) out_ += ".0";
  }

  void read_string() {
    if (!append_json_string(out_, take_sized())) fail("a string is not UTF-8");
  }

  void check_limits(std::size_t depth) const {
    if (depth > avro_depth_max)
      throw schema_error("the value is nested more than " + std::to_string(avro_depth_max) + " levels deep");
    if (out_.size() > out_max_) fail("the value's JSON is too large for the size of its payload");
  }

  /// Ends an array or object, each of whose items was followed by a comma.
  void close(char bracket) {
    if (out_.back() == ',') out_.pop_back();
    out_ += bracket;
  }

  void read_record(const avro_type& type, std::size_t depth) {
    out_ += '{';
    for (const avro_type::field& each : type.fields) {
      check_limits(depth);
      out_ += each.json_name;
      read(*each.type, depth);
      out_ += ',';
    }
    close('}');
  }

  void read_blocks(const avro_type& type, std::size_t depth) {
    const bool is_map = type.is == avro_type::kind::map;
    out_ += is_map ? '{' : '[';
    while (const std::int64_t claimed = take_long()) {
      // A negative count is followed by the size of the block.
      if (claimed < 0) take_long();
      const auto count = static_cast<std::uint64_t>(claimed);
      for (std::uint64_t left = claimed < 0 ? 0 - count : count; left > 0; --left) {
        check_limits(depth);
        if (is_map) {
          read_string();
          out_ += ':';
        }
        read(*type.items, depth);
        out_ += ',';
      }
    }
    close(is_map ? '}' : ']');
  }

  void read_union(const avro_type& type, std::size_t depth) {
    const std::size_t index = take_index(type.branches.size(), "a union has no such branch");
    const avro_type::branch& branch = type.branches[index];
    const std::size_t begin = out_.size();
    if (branch.shown == avro_type::display::wrapped) append_wrapper(out_, *branch.type);
    read(*branch.type, depth);
    if (branch.shown == avro_type::display::plain) return;
    if (branch.shown == avro_type::display::checked) {
      if (!needs_wrapping(type, index, std::string_view(out_).substr(begin), keeps_branches_)) return;
      std::string wrapper;
      append_wrapper(wrapper, *branch.type);
      out_.insert(begin, wrapper);
    }
    out_ += '}';
  }

  static void append_wrapper(std::string& out, const avro_type& type) {
    out += '{';
    append_json_string(out, type.name);
    out += ':';
  }

  std::string& out_;
  std::string_view rest_;
  bool keeps_branches_;
  std::size_t out_max_;
};

}  // namespace

void append_avro_as_json(std::string& out, const avro_type& type, std::string_view payload, bool keeps_branches) {
  avro_reader(out, payload, keeps_branches).read_all(type);
}

}  // namespace kafka::schemas
