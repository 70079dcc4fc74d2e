// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>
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

}  // namespace kafka
