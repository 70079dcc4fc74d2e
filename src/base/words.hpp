// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <iterator>
#include <optional>
#include <string_view>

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

}  // namespace kafka
