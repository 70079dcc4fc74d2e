// SPDX-License-Identifier: Apache-2.0
#include "client/config/route_settings.hpp"

#include <string_view>
#include <utility>

namespace kafka::client {

namespace {

constexpr std::int32_t socks_port = 1080;
/// RFC 1929 has one byte for each length.
constexpr std::size_t socks_credential_bytes_max = 255;

/// No error repeats the value, because a proxy URL may contain a password.
error read_socks_address(std::string_view text, host_port& out) {
  if (text.find('@') != std::string_view::npos) {
    return {client_errc::invalid_config,
            "socks5.proxy: must not contain credentials; set socks5.username and socks5.password instead"};
  }
  for (const std::string_view scheme : {"socks5://", "socks5h://"}) {
    if (!text.starts_with(scheme)) continue;
    text.remove_prefix(scheme.size());
    if (text.ends_with('/')) text.remove_suffix(1);
    break;
  }
  std::optional<host_port> address = parse_host_port(text);
  if (!address) {
    return {client_errc::invalid_config,
            "socks5.proxy: must be the host:port of a SOCKS5 proxy, such as localhost:1080 or [::1]:1080"};
  }
  out = std::move(*address);
  if (out.port == 0) out.port = socks_port;
  return {};
}

error check_socks_credential(const char* key, std::string_view value) {
  if (!value.empty() && value.size() <= socks_credential_bytes_max) return {};
  return {client_errc::invalid_config,
          std::string(key) + ": SOCKS5 authentication needs both a user name and a password, of 1 to 255 bytes each"};
}

}  // namespace

error read_route_settings(const connection_config& config, route_settings& out) {
  if (const error failure = out.addresses.add(config.address_map)) return failure.with_context("broker.address.map");
  if (config.socks5_proxy.empty()) return {};
  if (error failure = read_socks_address(config.socks5_proxy, out.proxy)) return failure;
  if (config.socks5_username.empty() && config.socks5_password.empty()) return {};
  if (error failure = check_socks_credential("socks5.username", config.socks5_username)) return failure;
  return check_socks_credential("socks5.password", config.socks5_password.reveal());
}

}  // namespace kafka::client
