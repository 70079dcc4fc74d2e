// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace kafka::fuzz {

/// The fuzzer's bytes as a line with a regular expression, and a text. The tests of the expression ignore its syntax,
/// so they err on the side of not comparing.
struct regex_input {
  regex_input(const std::uint8_t* data, std::size_t size) {
    const std::string_view all(reinterpret_cast<const char*>(data), size);
    expression = all.substr(0, all.find('\n'));
    text = all.substr(std::min(expression.size() + 1, size));
  }

  [[nodiscard]] bool has_any_of(std::string_view characters) const {
    return expression.find_first_of(characters) != std::string::npos;
  }
  /// How often one of `first` is directly before one of `second`.
  [[nodiscard]] std::size_t count_pairs(std::string_view first, std::string_view second) const {
    std::size_t out = 0;
    for (std::size_t at = 1; at < expression.size(); ++at)
      out += first.find(expression[at - 1]) != first.npos && second.find(expression[at]) != second.npos ? 1U : 0U;
    return out;
  }
  [[nodiscard]] bool has_back_reference() const { return count_pairs("\\", "123456789") > 0; }
  [[nodiscard]] bool has_repeated_group() const { return count_pairs(")", "*+?{") > 0; }

  /// Whether engines without a limit on their time finish it on a few characters.
  [[nodiscard]] bool is_small() const {
    const auto repetitions =
        std::ranges::count_if(expression, [](char one) { return one == '*' || one == '+' || one == '{'; });
    const bool has_large_count = has_any_of("{") && (has_any_of("456789") || count_pairs("0123", "0123\\") > 0);
    return expression.size() <= 32 && repetitions <= 3 && !has_large_count && count_pairs("*+?}", "*+{") == 0 &&
           count_pairs("?", "?") <= 1;
  }

  std::string expression;
  std::string text;
};

}  // namespace kafka::fuzz
