// SPDX-License-Identifier: Apache-2.0
#include "client/config/bootstrap_servers.hpp"

#include <array>
#include <string>
#include <utility>

#include "base/redact.hpp"
#include "base/syntax/words.hpp"
#include "base/text.hpp"

namespace kafka::client {

namespace {

/// The domains of Azure Event Hubs in the public cloud and in the clouds for China, the US government and Germany.
constexpr std::array<std::string_view, 4> event_hubs_domains = {
    ".servicebus.windows.net", ".servicebus.chinacloudapi.cn", ".servicebus.usgovcloudapi.net",
    ".servicebus.cloudapi.de"};

std::string_view without_scheme(std::string_view server) noexcept {
  if (const std::size_t scheme = server.find("://"); scheme != std::string_view::npos) server.remove_prefix(scheme + 3);
  if (server.ends_with('/')) server.remove_suffix(1);
  return server;
}

error bad_server(std::string_view part, std::string_view why) {
  return {client_errc::invalid_config,
          "bootstrap.servers: \"" + quotable(part) + "\" " + std::string(why) + "; it must be host:port"};
}

error parse_server(std::string_view part, node& out) {
  if (part.find('=') != std::string_view::npos) return bad_server(part, "is not an address");
  const std::size_t colon = part.rfind(':');
  if (colon == std::string_view::npos || colon + 1 == part.size()) return bad_server(part, "has no port");
  std::string_view host = part.substr(0, colon);
  const std::string_view digits = part.substr(colon + 1);
  if (host.size() >= 2 && host.front() == '[' && host.back() == ']') {
    host = host.substr(1, host.size() - 2);
  } else if (host.find(':') != std::string_view::npos) {
    return bad_server(part, "is an IPv6 address without brackets");
  }
  if (host.empty()) return bad_server(part, "has no host");
  out.port = parse_integer<std::int32_t>(digits).value_or(0);
  if (out.port < 1 || out.port > 65535) {
    return bad_server(part, "has a port that is not a number from 1 to 65535");
  }
  out.host = host;
  return {};
}

}  // namespace

error parse_bootstrap_servers(std::string_view text, std::vector<node>& out) {
  out.clear();
  // Check for credentials before splitting the list, because a password may contain a comma. The error does not quote
  // the text, so that no password appears in a log.
  if (text.find('@') != std::string_view::npos) {
    return {client_errc::invalid_config,
            "bootstrap.servers: contains a user name before an @; it must be host:port, with the credentials in "
            "sasl.username and sasl.password"};
  }
  for (const std::string_view part : list_items(text, " \t\r\n")) {
    node server;
    if (error failure = parse_server(without_scheme(part), server)) return failure;
    server.id = -1 - static_cast<std::int32_t>(out.size());
    out.push_back(std::move(server));
  }
  if (out.empty())
    return {client_errc::invalid_config, "bootstrap.servers is empty; it must list at least one host:port"};
  return {};
}

bool names_event_hubs(std::string_view servers) {
  const std::string lower = to_lower(servers);
  for (const std::string_view domain : event_hubs_domains) {
    for (std::size_t at = lower.find(domain); at != std::string::npos; at = lower.find(domain, at + 1)) {
      std::size_t end = at + domain.size();
      if (end < lower.size() && lower[end] == '.') ++end;  // the trailing dot of a fully qualified name
      if (end == lower.size() || lower[end] == ':' || lower[end] == ',') return true;
    }
  }
  return false;
}

}  // namespace kafka::client
