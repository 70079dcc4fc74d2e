// SPDX-License-Identifier: Apache-2.0
// Lists in the values of properties.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace kafka::rdkafka {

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

}  // namespace kafka::rdkafka
