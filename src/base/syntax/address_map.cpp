// SPDX-License-Identifier: Apache-2.0
#include "base/syntax/address_map.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/syntax/characters.hpp"
#include "base/syntax/words.hpp"
#include "base/text.hpp"
#include "system/addresses.hpp"

namespace kafka {

namespace {

constexpr std::size_t host_bytes_max = 255;

std::string_view without_blanks(std::string_view text) noexcept {
  return trimmed(text, " \t\r\n");
}

/// Underscores are not valid in DNS host names, but container names have them.
bool is_host_name(std::string_view text) noexcept {
  return !text.empty() && text.size() <= host_bytes_max && is_all_alphanumeric(text, ".-_");
}

/// An address may be followed by a zone, as in fe80::1%eth0.
bool is_ipv6_address(std::string_view text) {
  const std::size_t zone = text.find('%');
  if (zone != std::string_view::npos && !is_host_name(text.substr(zone + 1))) return false;
  const std::string address(text.substr(0, zone));
  std::array<char, 16> bytes{};
  return address.find('\0') == std::string::npos && system::address_bytes(address, bytes).size() == bytes.size();
}

/// One spelling for all that mean the same host.
std::string normalized_host(std::string host) {
  std::array<char, 16> bytes{};
  if (const std::string_view address = system::address_bytes(host, bytes); !address.empty()) {
    return system::address_text(address);
  }
  if (host.ends_with('.')) host.pop_back();
  return to_lower(host);
}

}  // namespace

std::string host_port::text() const {
  std::string out = host.find(':') == std::string::npos ? host : '[' + host + ']';
  if (port != 0) out.append(":").append(std::to_string(port));
  return out;
}

std::optional<host_port> parse_host_port(std::string_view text) {
  host_port out;
  const std::size_t colon = text.ends_with(']') ? std::string_view::npos : text.rfind(':');
  if (colon != std::string_view::npos) {
    out.port = parse_integer<std::int32_t>(text.substr(colon + 1)).value_or(0);
    if (out.port < 1 || out.port > UINT16_MAX) return std::nullopt;
    text = text.substr(0, colon);
  }
  const bool has_brackets = text.starts_with('[') && text.ends_with(']');
  if (has_brackets) text = text.substr(1, text.size() - 2);
  if (!(has_brackets ? is_ipv6_address(text) : is_host_name(text))) return std::nullopt;
  // A port alone would be resolved as an IPv4 address.
  if (text.find_first_not_of("0123456789") == std::string_view::npos) return std::nullopt;
  out.host = text;
  return out;
}

error address_map::add(std::string_view entries) {
  // The text is not repeated, because it may contain a password.
  if (entries.find('@') != std::string_view::npos) {
    return {client_errc::invalid_config, "an address must not contain a user name"};
  }
  for (const std::string_view text : split_at(entries, ',')) {
    if (error failure = add_entry(without_blanks(text))) return failure;
  }
  return {};
}

error address_map::add_entry(std::string_view text) {
  if (text.empty()) return {};
  const auto invalid = [text](const char* why) {
    return error(client_errc::invalid_config, std::string("\"").append(text).append("\" ").append(why));
  };
  const std::size_t equals = std::min(text.find('='), text.size() - 1);
  std::optional<host_port> from = parse_host_port(without_blanks(text.substr(0, equals)));
  std::optional<host_port> to = parse_host_port(without_blanks(text.substr(equals + 1)));
  if (!from || !to) {
    return invalid(
        "is not ADVERTISED=REACHABLE, such as kafka:9092=localhost:19092; each side is host or host:port, with IPv6 "
        "addresses in brackets");
  }
  from->host = normalized_host(std::move(from->host));
  if (const entry* const earlier = entry_for(*from)) {
    return earlier->to == *to ? error() : invalid("conflicts with an earlier entry for the same address");
  }
  entries_.push_back({std::move(*from), std::move(*to)});
  return {};
}

const address_map::entry* address_map::entry_for(const host_port& from) const noexcept {
  for (const entry& each : entries_) {
    if (each.from == from) return &each;
  }
  return nullptr;
}

std::optional<host_port> address_map::find(const host_port& advertised) const {
  if (entries_.empty()) return std::nullopt;
  host_port wanted{normalized_host(advertised.host), advertised.port};
  const entry* found = entry_for(wanted);
  wanted.port = 0;
  if (!found) found = entry_for(wanted);
  if (!found) return std::nullopt;
  return host_port{found->to.host, found->to.port != 0 ? found->to.port : advertised.port};
}

}  // namespace kafka
