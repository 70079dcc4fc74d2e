// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/secret_text.hpp"

namespace kafka {

/// The parts of an HTTP URL.
struct http_url {
  bool is_secure = true;
  /// A name or an address, without brackets.
  std::string host;
  std::int32_t port = 443;
  /// Path and query, as in the request line.
  std::string target = "/";

  /// Whether requests to this URL stay on this machine.
  [[nodiscard]] bool is_loopback() const noexcept;
  /// The value of a Host header. It contains the port only if that is not the default.
  [[nodiscard]] std::string authority() const;
};

/// Returns nothing if the text is not an http:// or https:// URL, contains a user name, or has characters that are
/// invalid in URLs.
[[nodiscard]] std::optional<http_url> parse_http_url(std::string_view text);

/// The path in a file:// URL; nothing for any other text, and for a file of another host.
[[nodiscard]] std::optional<std::string> parse_file_url(std::string_view text);

/// Appends the text with everything percent-encoded but letters, digits and the characters in `kept`.
void append_percent_encoded(secret_text& out, std::string_view text, std::string_view kept);

/// The text with each %XX replaced by the byte that it stands for. Any other % stays.
[[nodiscard]] secret_text percent_decoded(std::string_view text);

}  // namespace kafka
