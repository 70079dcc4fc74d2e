// SPDX-License-Identifier: Apache-2.0
// The tokens of JSON. Reading allocates no memory, except for strings with escapes.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

#include "schemas/json_value.hpp"
#include "schemas/output_buffer.hpp"
#include "schemas/schema_error.hpp"
#include "system/compiler.hpp"

namespace kafka::schemas {

[[nodiscard]] constexpr bool is_json_space(char one) noexcept {
  return one <= ' ' && (one == ' ' || one == '\n' || one == '\t' || one == '\r');
}

/// A control character, a quote, a backslash or not ASCII.
[[nodiscard]] constexpr bool is_special_in_json(unsigned char byte) noexcept {
  return byte < 0x20 || byte >= 0x80 || byte == '"' || byte == '\\';
}

/// How many bytes at the beginning are not special.
[[nodiscard]] KAFKA_ALWAYS_INLINE inline std::size_t plain_json_length(std::string_view text) noexcept {
  constexpr std::uint64_t ones = 0x0101010101010101U;
  std::size_t at = 0;
  for (; at + 8 <= text.size(); at += 8) {
    std::uint64_t eight = 0;
    std::memcpy(&eight, text.data() + at, 8);
    // The highest bit of each special byte. Borrows may set more of them, but only above one that is right.
    const std::uint64_t special =
        (eight | (eight - ones * 0x20) | ((eight ^ ones * '"') - ones) | ((eight ^ ones * '\\') - ones)) & ones * 0x80;
    if (special == 0) continue;
    if constexpr (std::endian::native == std::endian::little)
      return at + static_cast<std::size_t>(std::countr_zero(special)) / 8;
    break;
  }
  while (at < text.size() && !is_special_in_json(static_cast<unsigned char>(text[at]))) ++at;
  return at;
}

/// Throws schema_error beyond json_depth_max.
inline void check_json_depth(std::size_t depth) {
  if (depth > json_depth_max)
    throw schema_error("the JSON is nested more than " + std::to_string(json_depth_max) + " levels deep");
}

/// Takes tokens from the beginning of a text, from which its results borrow. The functions throw schema_error.
class json_input {
 public:
  explicit json_input(std::string_view text) noexcept : text_(text) {}

  [[nodiscard]] std::string_view rest() const noexcept { return {text_.data() + at_, text_.size() - at_}; }
  [[nodiscard]] char peek() const noexcept { return at_ < text_.size() ? text_[at_] : '\0'; }
  bool take(char one) noexcept { return peek() == one && ++at_ > 0; }
  bool take(std::string_view word) noexcept { return rest().starts_with(word) && (at_ += word.size()) > 0; }
  void skip(std::size_t count) noexcept { at_ += count; }
  void skip_spaces() noexcept {
    while (is_json_space(peek())) ++at_;
  }

  /// At the bracket that opens an array or object. Returns whether an item follows.
  bool open(bool is_object) noexcept {
    ++at_;
    skip_spaces();
    return !take(is_object ? '}' : ']');
  }
  /// After an item. Returns whether another one follows.
  KAFKA_ALWAYS_INLINE bool next(bool is_object) {
    skip_spaces();
    if (take(',')) return true;
    if (!take(is_object ? '}' : ']')) fail(is_object ? "expected , or }" : "expected , or ]");
    return false;
  }

  /// At a quote. If the string has escapes, the result is `*unescaped`; pass null to only check it.
  KAFKA_ALWAYS_INLINE std::string_view take_string(std::string* unescaped) {
    const std::string_view after(text_.data() + at_ + 1, text_.size() - at_ - 1);
    const std::size_t length = plain_json_length(after);
    if (length == after.size() || after[length] != '"') return take_any_string(unescaped);
    at_ += length + 2;
    return {after.data(), length};
  }
  void read_string(std::string& out) {
    const std::string_view text = take_string(&out);
    if (text.data() != out.data()) assign_text(out, text);
  }
  /// The name of a member, as take_string returns it, and the colon.
  std::string_view take_name(std::string* unescaped) {
    skip_spaces();
    if (peek() != '"') fail("expected a name in double quotes");
    const std::string_view out = take_string(unescaped);
    skip_spaces();
    if (!take(':')) fail("expected :");
    return out;
  }

  KAFKA_ALWAYS_INLINE std::string_view take_number() {
    const std::size_t begin = at_;
    take('-');
    if (!take('0') && !take_digits()) fail("expected a value");
    if (take('.') && !take_digits()) fail("expected a digit");
    if (take('e') || take('E')) {
      if (!take('+')) take('-');
      if (!take_digits()) fail("expected a digit");
    }
    return {text_.data() + begin, at_ - begin};
  }

  /// Checks and skips any value, which is inside `depth` arrays and objects.
  void skip_value(std::size_t depth);
  void expect_end() {
    skip_spaces();
    if (at_ != text_.size()) fail("there is more text after the value");
  }

 protected:
  [[noreturn]] void fail(std::string_view problem) const;

  std::string_view text_;
  std::size_t at_ = 0;

 private:
  bool take_digits() noexcept {
    std::size_t end = at_;
    while (end < text_.size() && text_[end] >= '0' && text_[end] <= '9') ++end;
    const bool has_any = end > at_;
    at_ = end;
    return has_any;
  }
  std::string_view take_any_string(std::string* unescaped);
  void escape(std::string* out);
  std::uint32_t code_unit();
};

}  // namespace kafka::schemas
