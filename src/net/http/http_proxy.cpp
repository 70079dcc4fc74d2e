// SPDX-License-Identifier: Apache-2.0
#include "net/http/http_proxy.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <initializer_list>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/secret_text.hpp"
#include "base/syntax/address_map.hpp"
#include "base/syntax/base64.hpp"
#include "base/text.hpp"
#include "net/http/request_writer.hpp"
#include "system/addresses.hpp"

namespace kafka::net {

namespace {

constexpr std::int32_t usual_port = 1080;  // curl's default port for a proxy

/// Whether `network`, a single address or a CIDR range such as 10.0.0.0/8, includes `address`, which is in binary form.
bool includes(std::string_view network, std::string_view address) {
  const std::size_t slash = std::min(network.find('/'), network.size());
  std::array<char, 16> place{};
  const std::string_view begin = system::address_bytes(std::string(network.substr(0, slash)), place);
  if (begin.size() != address.size()) return false;
  std::size_t bits = address.size() * 8;
  if (slash != network.size()) {
    bits = parse_integer<std::size_t>(network.substr(slash + 1)).value_or(SIZE_MAX);
    if (bits > address.size() * 8) return false;
  }
  const std::size_t whole = bits / 8;
  if (begin.substr(0, whole) != address.substr(0, whole)) return false;
  const auto rest = static_cast<unsigned>(bits % 8);
  if (rest == 0) return true;
  const auto differences = static_cast<unsigned char>(begin[whole] ^ address[whole]);
  return differences >> (8U - rest) == 0;
}

/// Whether `name` is the domain or lies below it.
bool is_within(std::string_view name, std::string_view domain) noexcept {
  if (domain.ends_with('.')) domain.remove_suffix(1);
  if (domain.starts_with('.')) domain.remove_prefix(1);
  if (domain.empty() || domain.size() > name.size()) return false;
  const std::size_t above = name.size() - domain.size();
  return (above == 0 || name[above - 1] == '.') && equal_ignoring_case(name.substr(above), domain);
}

struct named_value {
  std::string_view name;
  std::string value;
};

/// The first of the variables that has a value.
named_value first_of(std::initializer_list<const char*> names, const environment& variables) {
  for (const char* const name : names) {
    if (std::string value = variables(name); !value.empty()) return {name, std::move(value)};
  }
  return {};
}

/// "HOST:PORT" for `to`, even if the port is the default of its scheme.
std::string host_and_port(const http_url& to) {
  return host_port{to.host, to.port}.text();
}

error read_proxy(const named_value& variable, http_proxy& out) {
  const auto refused = [&](std::string_view why) {
    return error(client_errc::invalid_config, std::string(variable.name) + " " + std::string(why));
  };
  std::string_view text = variable.value;
  if (const std::size_t end = text.find("://"); end != std::string_view::npos) {
    const std::string_view scheme = text.substr(0, end);
    if (!equal_ignoring_case(scheme, "http")) {
      // If the text before "://" is not a plain scheme, it may contain a password, so the error must not repeat it.
      const bool is_scheme = scheme.find_first_of(":@/") == std::string_view::npos;
      return refused("specifies a proxy with " +
                     (is_scheme ? "the scheme " + std::string(scheme) : std::string("an unknown scheme")) +
                     ", but this client supports only http:// proxies");
    }
    text.remove_prefix(end + 3);
  }
  text = text.substr(0, text.find_first_of("/?#"));
  if (const std::size_t at = text.rfind('@'); at != std::string_view::npos) {
    const std::string_view user = text.substr(0, at);
    const std::size_t colon = std::min(user.find(':'), user.size());
    secret_text both = percent_decoded(user.substr(0, colon));
    both.push_back(':');
    both += percent_decoded(user.substr(std::min(colon + 1, user.size())));
    secret_text header;
    header += "Proxy-Authorization: Basic ";
    append_base64(header, both);
    header += "\r\n";
    out.header = header;
    text.remove_prefix(at + 1);
  }
  const auto url = parse_http_url("http://" + std::string(text));
  if (!url) return refused("must specify a host and port, as in http://proxy.example:3128");
  out.url = *url;
  const std::size_t bracket = text.find(']');
  if (text.find(':', bracket == std::string_view::npos ? 0 : bracket) == std::string_view::npos)
    out.url.port = usual_port;
  out.name = "the proxy " + host_and_port(out.url) + " (" + std::string(variable.name) + ")";
  return {};
}

}  // namespace

bool is_listed(std::string_view host, std::string_view list) {
  if (list == "*") return true;
  std::array<char, 16> place{};
  const std::string_view address = system::address_bytes(std::string(host), place);
  if (host.ends_with('.')) host.remove_suffix(1);
  while (!list.empty()) {
    const std::size_t end = std::min(list.find_first_of(", \t"), list.size());
    const std::string_view one = list.substr(0, end);
    list.remove_prefix(std::min(end + 1, list.size()));
    if (address.empty() ? is_within(host, one) : includes(one, address)) return true;
  }
  return false;
}

error find_proxy(const http_url& to, const environment& variables, std::optional<http_proxy>& out) {
  out.reset();
  // HTTP_PROXY in upper case is ignored, because web servers set it for CGI programs from the Proxy header of a
  // request, which anyone can send.
  named_value found = to.is_secure ? first_of({"https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"}, variables)
                                   : first_of({"http_proxy", "all_proxy", "ALL_PROXY"}, variables);
  if (found.value.empty() || is_listed(to.host, first_of({"no_proxy", "NO_PROXY"}, variables).value)) return {};
  http_proxy proxy;
  if (error why = read_proxy(found, proxy)) return why;
  out = std::move(proxy);
  return {};
}

secret request_through(const http_proxy& proxy, const http_request& request) {
  const std::string_view text = request.text.reveal();
  const std::size_t target = text.find(' ') + 1;
  const std::size_t headers = text.find("\r\n") + 2;
  secret_text out;
  out += text.substr(0, target);
  out += "http://";
  out += request.url.authority();
  out += text.substr(target, headers - target);
  out += proxy.header.reveal();
  out += text.substr(headers);
  return out;
}

secret connect_request(const http_proxy& proxy, const http_url& to) {
  const std::string server = host_and_port(to);
  request_writer out("CONNECT", server, server);
  out.user_agent();
  out.formatted_headers(proxy.header.reveal());
  return std::move(out).finish();
}

}  // namespace kafka::net
