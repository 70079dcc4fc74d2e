// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "cli/commands/settings/resources.hpp"

namespace kafka::cli::settings {

/// Throws usage_error.
[[noreturn]] void reject(const origin& where, std::string_view cause);

/// Prints the first problems to standard error, and counts all of them.
class problem_log {
 public:
  void add(std::string_view text);
  void add(const origin& where, std::string_view cause);
  void add_unshown() noexcept { ++count_; }

  explicit operator bool() const noexcept { return count_ > 0; }
  /// Whether further problems are only counted.
  [[nodiscard]] bool is_full() const noexcept { return shown_ == shown_max; }
  /// `3 problems`
  [[nodiscard]] std::string summary() const;

 private:
  static constexpr std::size_t shown_max = 20;
  std::size_t count_ = 0;
  std::size_t shown_ = 0;
};

}  // namespace kafka::cli::settings
