// SPDX-License-Identifier: Apache-2.0
#include "schemas/json_pattern.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "base/syntax/characters.hpp"
#include "base/syntax/pattern_program.hpp"
#include "base/syntax/utf8.hpp"
#include "schemas/schema_error.hpp"

namespace kafka::schemas {
namespace {

using pattern::character_ranges;

character_ranges merged(character_ranges ranges) {
  std::ranges::sort(ranges);
  character_ranges out;
  for (const auto& range : ranges) {
    if (out.empty() || range.first > out.back().second) out.push_back(range);
    out.back().second = std::max(out.back().second, range.second);
  }
  return out;
}

character_ranges all_except(const character_ranges& ranges) {
  constexpr char32_t last_character = 0x10FFFF;
  character_ranges out;
  char32_t next = 0;
  for (const auto& [first, last] : ranges) {
    if (first > next) out.emplace_back(next, first - 1);
    next = last + 1;
  }
  if (next <= last_character) out.emplace_back(next, last_character);
  return out;
}

/// The members of `\d`, `\w` or `\s`.
character_ranges class_of_escape(char letter) {
  if (letter == 'd') return {{'0', '9'}};
  if (letter == 'w') return {{'0', '9'}, {'A', 'Z'}, {'_', '_'}, {'a', 'z'}};
  return {{'\t', '\r'},     {' ', ' '},       {0xA0, 0xA0},     {0x1680, 0x1680}, {0x2000, 0x200A},
          {0x2028, 0x2029}, {0x202F, 0x202F}, {0x205F, 0x205F}, {0x3000, 0x3000}, {0xFEFF, 0xFEFF}};
}

/// The shared compiler knows only bytes, and its classes and escapes are those of libstdc++. So it gets the structure
/// of the expression with a `.` for everything that consumes a character, and the sets are replaced afterwards.
class pattern_translator {
 public:
  explicit pattern_translator(std::string_view expression) : rest_(expression) {}

  /// Throws std::runtime_error.
  pattern::program compile() && {
    while (!rest_.empty()) read_token();
    if (has_names_ && has_k_) reject("back reference by name");
    pattern::program out = pattern::compile(
        structure_, has_back_references_ ? pattern::group_rules::ecma_262 : pattern::group_rules::libstdcxx);
    for (std::size_t at = 0; at < sets_.size(); ++at) {
      out.sets[at].reset();
      for (const auto& [first, last] : sets_[at]) {
        for (char32_t one = first; one <= last && one < 0x80; ++one) out.sets[at].set(one);
      }
    }
    out.wide_sets = std::move(sets_);
    return out;
  }

 private:
  [[noreturn]] static void reject(const char* why) { throw std::runtime_error(why); }

  [[nodiscard]] bool next_is_any_of(std::string_view characters) const noexcept {
    return !rest_.empty() && characters.find(rest_.front()) != std::string_view::npos;
  }
  bool skip(std::string_view prefix) noexcept { return take_off(rest_, prefix); }
  void copy(std::size_t count) {
    structure_ += rest_.substr(0, count);
    rest_.remove_prefix(std::min(count, rest_.size()));
  }
  void add_set(character_ranges members) {
    structure_ += '.';
    sets_.push_back(std::move(members));
  }

  void read_token() {
    if (rest_.starts_with("(?")) return read_group_kind();
    if (next_is_any_of("()|^$*+?")) return copy(1);
    if (rest_.starts_with("\\b") || rest_.starts_with("\\B")) return copy(2);
    if (next_is_any_of("{")) {
      const std::size_t end = rest_.find_first_not_of("0123456789,", 1);
      if (end == std::string_view::npos || rest_[end] != '}') reject("invalid repetition count");
      return copy(end + 1);
    }
    if (rest_.size() > 1 && rest_[0] == '\\' && rest_[1] >= '1' && rest_[1] <= '9') {
      has_back_references_ = true;
      return copy(rest_.find_first_not_of("0123456789", 1));
    }
    if (skip(".")) return add_set(all_except({{'\n', '\n'}, {'\r', '\r'}, {0x2028, 0x2029}}));
    add_set(skip("[") ? take_class() : take_members());
  }

  void read_group_kind() {
    if (rest_.starts_with("(?:") || rest_.starts_with("(?=") || rest_.starts_with("(?!")) return copy(3);
    if (rest_.starts_with("(?<=") || rest_.starts_with("(?<!")) reject("lookbehind");
    if (!skip("(?<")) reject("unsupported syntax after (?");
    const std::size_t end = rest_.find_first_of(">()[]|");
    if (end == 0 || end == std::string_view::npos || rest_[end] != '>') reject("invalid group name");
    rest_.remove_prefix(end + 1);
    if (next_is_any_of("?")) reject("missing argument to repetition operator");
    has_names_ = true;
    structure_ += '(';
  }

  /// After the opening bracket.
  character_ranges take_class() {
    const bool is_negated = skip("^");
    character_ranges all;
    while (!skip("]")) {
      const character_ranges first = take_members();
      all.insert(all.end(), first.begin(), first.end());
      // In [\w-.], the hyphen stands for itself.
      if (!is_single(first) || rest_.starts_with("-]") || !skip("-")) continue;
      const character_ranges last = take_members();
      if (!is_single(last) || last[0].first < first[0].first) reject("invalid character class range");
      all.back().second = last[0].first;
    }
    return is_negated ? all_except(merged(std::move(all))) : merged(std::move(all));
  }

  static bool is_single(const character_ranges& members) {
    return members.size() == 1 && members[0].first == members[0].second;
  }

  /// A character or a class escape.
  character_ranges take_members() {
    if (rest_.empty()) reject("missing closing ]");
    const bool is_escape = skip("\\");
    if (is_escape && next_is_any_of("dwsDWS")) {
      const auto letter = static_cast<char>(take_code_point(rest_));
      return letter >= 'a' ? class_of_escape(letter)
                           : all_except(class_of_escape(static_cast<char>(letter + 'a' - 'A')));
    }
    const char32_t one = is_escape ? take_escaped() : take_code_point(rest_);
    return {{one, one}};
  }

  char32_t take_escaped() {
    constexpr std::u32string_view letters = U"bfnrtv";
    constexpr std::u32string_view meanings = U"\b\f\n\r\t\v";
    if (rest_.empty()) reject("trailing \\");
    if (next_is_any_of("pP")) reject("Unicode property");
    if (next_is_any_of("B123456789")) reject("invalid escape sequence");
    const char32_t letter = take_code_point(rest_);
    has_k_ = has_k_ || letter == 'k';
    if (const std::size_t at = letters.find(letter); at != std::u32string_view::npos) return meanings[at];
    if (letter == '0') {
      if (next_is_any_of("01234567")) reject("octal escape");
      return 0;
    }
    if (letter == 'c') {
      const char32_t control = rest_.empty() ? 0 : take_code_point(rest_) | 0x20U;
      if (control < 'a' || control > 'z') reject("invalid escape sequence");
      return control % 32;
    }
    return letter == 'x' ? take_hexadecimal(2) : letter == 'u' ? take_code_units() : letter;
  }

  /// After `\u`. A surrogate pair is one character.
  char32_t take_code_units() {
    const char32_t high = take_hexadecimal(4);
    const std::string_view after_high = rest_;
    const char32_t low = high >= 0xD800 && high < 0xDC00 && skip("\\u") ? take_hexadecimal(4) : 0;
    if (low >= 0xDC00 && low < 0xE000) return 0x10000 + ((high - 0xD800) << 10U) + (low - 0xDC00);
    rest_ = after_high;
    return high;
  }

  char32_t take_hexadecimal(std::size_t digits) {
    std::uint32_t out = 0;
    if (rest_.size() < digits ||
        std::from_chars(rest_.data(), rest_.data() + digits, out, 16).ptr != rest_.data() + digits)
      reject("invalid escape sequence");
    rest_.remove_prefix(digits);
    return out;
  }

  std::string_view rest_;
  std::string structure_;
  std::vector<character_ranges> sets_;
  bool has_back_references_ = false;
  /// `\k` is a letter in an expression without named groups.
  bool has_names_ = false;
  bool has_k_ = false;
};

}  // namespace

json_pattern::json_pattern(std::string_view expression) {
  try {
    program_ = std::make_shared<pattern::program>(pattern_translator(expression).compile());
  } catch (const std::runtime_error& why) {
    throw schema_error("the schema has a pattern that is invalid or not supported",
                       std::string(expression) + " (" + why.what() + ")");
  }
}

std::optional<bool> json_pattern::finds(std::string_view text, std::size_t& steps_left) const {
  std::u32string characters;
  characters.reserve(text.size());
  while (!text.empty()) characters += take_code_point(text);
  return pattern::search(*program_, characters, steps_left);
}

std::size_t json_pattern::size() const noexcept {
  return program_->code.size();
}

}  // namespace kafka::schemas
