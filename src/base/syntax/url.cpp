// SPDX-License-Identifier: Apache-2.0
#include "base/syntax/url.hpp"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <system_error>

#include "base/syntax/address_map.hpp"
#include "base/syntax/characters.hpp"
#include "base/text.hpp"
#include "system/file.hpp"

namespace kafka {

namespace {

/// Removes `prefix` from the front of `text`, ignoring case.
bool take(std::string_view& text, std::string_view prefix) noexcept {
  if (!equal_ignoring_case(text.substr(0, prefix.size()), prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

bool is_host_character(char one) noexcept {
  return is_alphanumeric(one, ".-_");
}

bool is_address_character(char one) noexcept {
  return hex_value(one).has_value() || one == ':' || one == '.';
}

/// Removes the host from the front and returns it, an IPv6 address without its brackets. Empty if there is no host.
std::string_view take_host(std::string_view& text) noexcept {
  const bool is_bracketed = text.starts_with('[');
  if (is_bracketed) text.remove_prefix(1);
  const auto end = std::find_if_not(text.begin(), text.end(), is_bracketed ? is_address_character : is_host_character);
  const std::string_view host = text.substr(0, static_cast<std::size_t>(end - text.begin()));
  text.remove_prefix(host.size());
  if (!is_bracketed) return host;
  if (!text.starts_with(']')) return {};
  text.remove_prefix(1);
  return host;
}

}  // namespace

bool http_url::is_loopback() const noexcept {
  std::string_view name = host;
  return host == "::1" || (take(name, "localhost") && name.empty()) ||
         (host.starts_with("127.") && host.find_first_not_of("0123456789.") == std::string::npos);
}

std::string http_url::authority() const {
  return host_port{host, port == (is_secure ? 443 : 80) ? 0 : port}.text();
}

std::optional<http_url> parse_http_url(std::string_view text) {
  http_url out;
  if (take(text, "http://")) {
    out.is_secure = false;
    out.port = 80;
  } else if (!take(text, "https://")) {
    return std::nullopt;
  }
  // Any other character could end the request line, or be parsed differently by other programs.
  if (!std::all_of(text.begin(), text.end(), [](char one) { return one > ' ' && one <= '~' && one != '\\'; })) {
    return std::nullopt;
  }
  out.host = take_host(text);
  if (out.host.empty()) return std::nullopt;
  if (text.starts_with(':')) {
    const char* const end = text.data() + text.size();
    const auto [stop, problem] = std::from_chars(text.data() + 1, end, out.port);
    if (problem != std::errc() || out.port < 1 || out.port > 65535) return std::nullopt;
    text = {stop, static_cast<std::size_t>(end - stop)};
  }
  text = text.substr(0, text.find('#'));
  if (text.empty()) return out;
  if (text.front() != '/' && text.front() != '?') return std::nullopt;
  out.target.assign(text.front() == '?' ? 1 : 0, '/');
  out.target += text;
  return out;
}

std::optional<std::string> parse_file_url(std::string_view text) {
  if (!take(text, "file:")) return std::nullopt;
  if (take(text, "//")) (void)take(text, "localhost");
  const std::string path(percent_decoded(text).view());
  // A NUL would end the name early.
  if (!path.starts_with('/') || path.starts_with("//") || path.find('\0') != std::string::npos) return std::nullopt;
  return system::starts_with_drive(path.substr(1)) ? path.substr(1) : path;
}

void append_percent_encoded(secret_text& out, std::string_view text, std::string_view kept) {
  for (const char one : text) {
    if (is_alphanumeric(one, kept)) {
      out.push_back(one);
    } else {
      out.push_back('%');
      append_hex_byte(out, one, letter_case::upper);
    }
  }
}

secret_text percent_decoded(std::string_view text) {
  secret_text out;
  while (!text.empty()) {
    const bool may_be_encoded = text.front() == '%' && text.size() > 2;
    const auto byte = may_be_encoded ? parse_integer<unsigned>(text.substr(1, 2), 16) : std::nullopt;
    out.push_back(byte ? static_cast<char>(*byte) : text.front());
    text.remove_prefix(byte ? 3 : 1);
  }
  return out;
}

}  // namespace kafka
