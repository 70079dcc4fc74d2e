// SPDX-License-Identifier: Apache-2.0
// Numbers and lists in messages for people.
#pragma once

#include <cstdio>
#include <functional>
#include <string>
#include <string_view>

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

}  // namespace kafka
