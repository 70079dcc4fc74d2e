// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace kafka::cli {

/// A POSIX extended regular expression for bytes, with the GNU extensions such as \w and \b. This is glibc's regexec
/// where that exists, and portable_regex elsewhere.
class extended_regex {
 public:
  /// Throws std::invalid_argument with the reason.
  explicit extended_regex(const std::string& expression);

  /// Whether any part of the bytes matches. They may contain zeros.
  [[nodiscard]] bool finds(std::string_view bytes) const;

 private:
  struct compiled;
  std::shared_ptr<const compiled> compiled_;
  /// Set if the expression matches only this text, which a plain search finds many times faster.
  std::optional<std::string> literal_;
};

}  // namespace kafka::cli
