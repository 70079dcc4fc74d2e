// SPDX-License-Identifier: Apache-2.0
// Numbers, lists and suggestions in messages for people.
#pragma once

#include <algorithm>
#include <cstdio>
#include <functional>
#include <numeric>
#include <string>
#include <string_view>
#include <vector>

namespace kafka {

/// `1 topic`, `2 topics`.
template <class Integer>
[[nodiscard]] std::string counted(Integer count, std::string_view noun) {
  return std::to_string(count).append(" ").append(noun).append(count == 1 ? "" : "s");
}

/// `2.50` for two decimals.
[[nodiscard]] inline std::string with_decimals(double value, int decimals) {
  char text[64];
  std::snprintf(text, sizeof text, "%.*f", decimals, value);
  return text;
}

/// `a, b and 3 more`: the texts of the first items, and the number of the others.
template <class Range, class Text = std::identity>
[[nodiscard]] std::string join_first(const Range& items, std::size_t named_max, Text text = {}) {
  std::string out;
  std::size_t named = 0;
  for (const auto& item : items) {
    if (named == named_max) return out + " and " + std::to_string(items.size() - named) + " more";
    out.append(named++ == 0 ? "" : ", ").append(std::invoke(text, item));
  }
  return out;
}

/// How many letters have to be added, removed or changed. For "did you mean".
[[nodiscard]] inline std::size_t edit_distance(std::string_view left, std::string_view right) {
  std::vector<std::size_t> row(right.size() + 1);
  std::iota(row.begin(), row.end(), std::size_t{0});
  for (std::size_t at = 0; at < left.size(); ++at) {
    std::size_t diagonal = row[0];
    row[0] = at + 1;
    for (std::size_t to = 0; to < right.size(); ++to) {
      const std::size_t changed = diagonal + (left[at] == right[to] ? 0 : 1);
      diagonal = row[to + 1];
      row[to + 1] = std::min({row[to] + 1, diagonal + 1, changed});
    }
  }
  return row.back();
}

}  // namespace kafka
