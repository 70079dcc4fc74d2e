// SPDX-License-Identifier: Apache-2.0
// Tables of words, and lists of them in one text.
#pragma once

#include <algorithm>
#include <functional>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.hpp"

namespace kafka {

/// Compares ASCII letters without their case; `_` is the same as `-`.
[[nodiscard]] constexpr bool is_same_word(std::string_view left, std::string_view right) noexcept {
  const auto plain = [](char letter) { return letter == '_' ? '-' : to_lower(letter); };
  return std::equal(left.begin(), left.end(), right.begin(), right.end(),
                    [&](char one, char other) { return plain(one) == plain(other); });
}

/// The word of a value in a table of pairs; the first word for a value that has none.
template <class Table>
[[nodiscard]] std::string_view word_of(const Table& table, decltype(std::begin(table)->first) value) noexcept {
  for (const auto& [each, word] : table) {
    if (each == value) return word;
  }
  return std::begin(table)->second;
}

/// The value of a word; none if the table does not have it.
template <class Table>
[[nodiscard]] auto value_of(const Table& table, std::string_view text) noexcept
    -> std::optional<decltype(std::begin(table)->first)> {
  for (const auto& [each, word] : table) {
    if (is_same_word(word, text)) return each;
  }
  return std::nullopt;
}

/// The parts of `text` between any of these separators; none is empty.
[[nodiscard]] inline std::vector<std::string> words_of(std::string_view text, std::string_view separators) {
  std::vector<std::string> out;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(separators), text.size());
    if (end > 0) out.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return out;
}

/// The parts of `text` between separators, including empty ones, so there is at least one. They point into `text`.
[[nodiscard]] inline std::vector<std::string_view> split_at(std::string_view text, char separator) {
  std::vector<std::string_view> out;
  for (;;) {
    const std::size_t end = text.find(separator);
    out.push_back(text.substr(0, end));
    if (end == std::string_view::npos) return out;
    text.remove_prefix(end + 1);
  }
}

/// The items of a comma-separated list, without any of `blanks` at their ends; none is empty. They point into `list`.
[[nodiscard]] inline std::vector<std::string_view> list_items(std::string_view list, std::string_view blanks) {
  std::vector<std::string_view> out = split_at(list, ',');
  for (std::string_view& item : out) item = trimmed(item, blanks);
  std::erase(out, std::string_view());
  return out;
}

/// The texts of `items`, with `separator` between them.
template <class Range, class Text = std::identity>
[[nodiscard]] std::string join_list(const Range& items, std::string_view separator, Text text = {}) {
  std::string out;
  std::string_view before;
  for (const auto& item : items) out.append(std::exchange(before, separator)).append(std::invoke(text, item));
  return out;
}

}  // namespace kafka
