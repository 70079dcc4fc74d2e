// SPDX-License-Identifier: Apache-2.0
#include "registry/endpoints.hpp"

#include <algorithm>
#include <utility>

#include "base/redact.hpp"
#include "base/secret_text.hpp"
#include "base/syntax/base64.hpp"
#include "base/text.hpp"
#include "client/config/config_table.hpp"
#include "client/config/plaintext_settings.hpp"
#include "net/http/request_writer.hpp"

namespace kafka::registry {

namespace {

error wrong_setting(std::string why) {
  return {client_errc::invalid_config, std::move(why)};
}

bool fits_in_header(std::string_view text) noexcept {
  return std::ranges::all_of(text, [](char one) { return one >= ' ' && one <= '~'; });
}

std::string_view without_spaces(std::string_view text) noexcept {
  return trimmed_back(trimmed_front(text, " \t"), " \t,");
}

/// Removes the first URL from a list. A comma ends it only before another URL, because passwords may contain commas.
std::string_view take_url(std::string_view& list) noexcept {
  std::size_t end = list.find(',');
  for (; end != std::string_view::npos; end = list.find(',', end + 1)) {
    const std::string_view rest = without_spaces(list.substr(end + 1));
    if (rest.starts_with("http://") || rest.starts_with("https://")) break;
  }
  const std::string_view url = list.substr(0, end);
  list.remove_prefix(std::min(url.size() + 1, list.size()));
  return without_spaces(url);
}

secret basic_authorization(std::string_view user_and_password) {
  secret_text out;
  out += "Basic ";
  append_base64(out, user_and_password);
  return out.view();
}

error read_endpoint(std::string_view text, endpoint& out) {
  const std::size_t scheme_end = text.find("://");
  const std::size_t host = scheme_end == std::string_view::npos ? 0 : scheme_end + 3;
  std::string address(host == 0 ? "http://" : text.substr(0, host));
  text.remove_prefix(host);
  // The last one, because passwords often have / and @ that nobody has percent-encoded.
  if (const std::size_t at = text.rfind('@'); at != std::string_view::npos) {
    out.authorization = basic_authorization(percent_decoded(text.substr(0, at)));
    text.remove_prefix(at + 1);
  }
  address += trimmed_back(text, "/");
  const auto url = parse_http_url(address);
  if (!url || text.find_first_of("?#") != std::string_view::npos)
    return wrong_setting("schema.registry.url must be one or more http:// or https:// URLs without a query");
  out.url = *url;
  if (out.url.target == "/") out.url.target.clear();
  out.name = "schema registry " + address;
  return {};
}

error read_authorization(const config& settings, secret& out) {
  const bool is_basic = !settings.username.empty() || !settings.password.empty();
  if ((is_basic ? 1 : 0) + (settings.token.empty() ? 0 : 1) + (settings.oauth ? 1 : 0) > 1)
    return wrong_setting("the schema registry has more than one of basic authentication, a token and OAuth settings");
  secret_text text;
  if (is_basic) {
    if (settings.username.find(':') != std::string::npos)
      return wrong_setting("the user name for the schema registry cannot contain a colon");
    ((text += settings.username) += ":") += settings.password.reveal();
    out = basic_authorization(text);
  } else if (!settings.token.empty()) {
    if (!fits_in_header(settings.token.reveal())) return wrong_setting("bearer.auth.token must be printable ASCII");
    out = ((text += "Bearer ") += settings.token.reveal()).view();
  }
  return {};
}

error read_oauth(security_config security, endpoints& out) {
  if (security.token_provider) return wrong_setting("the schema registry client does not support a token_provider");
  security.protocol = security_protocol::sasl_plaintext;
  security.mechanism = "OAUTHBEARER";
  error why = kafka::client::check_rows(security);
  if (!why) why = kafka::client::read_login_settings(security, out.oauth);
  if (why) return why.with_context("tokens for the schema registry");
  if (!out.oauth.endpoint && !out.oauth.file)
    return wrong_setting("tokens for the schema registry need an OpenID provider or a token file");
  if (!out.oauth.warning.empty()) out.warnings.push_back(out.oauth.warning);
  return {};
}

error add_header(std::string_view name, const std::string& value, const char* property, std::string& headers) {
  if (error why = check_unjoined(property, value)) return why;
  if (!fits_in_header(value)) return wrong_setting(std::string(property) + " must be printable ASCII");
  if (!value.empty()) headers.append(name).append(": ").append(value).append("\r\n");
  return {};
}

}  // namespace

error read_endpoints(const config& settings, endpoints& out) {
  if (error why = check_unjoined("schema.registry.url", settings.url)) return why;
  if (error why = kafka::client::check_rows(settings.tls)) return wrong_setting("schema.registry." + why.cause());
  secret authorization;
  if (error why = read_authorization(settings, authorization)) return why;
  if (error why = settings.oauth ? read_oauth(*settings.oauth, out) : error()) return why;
  for (std::string_view list = without_spaces(settings.url); !list.empty();) {
    endpoint& one = out.all.emplace_back();
    const std::string_view url = take_url(list);
    if (error why = read_endpoint(url, one)) return why;
    if (!authorization.empty() || settings.oauth) one.authorization = authorization;
    if (one.url.is_secure || one.url.is_loopback()) continue;
    const bool has_credentials = !one.authorization.empty() || settings.oauth;
    // Only a URL that begins with http:// chooses plaintext.
    if (url.find("://") == std::string_view::npos &&
        (has_credentials || kafka::client::check_plaintext(settings.tls, {}) ||
         settings.tls.protocol != security_protocol::plaintext)) {
      return wrong_setting(
          "schema.registry.url: with credentials or TLS settings, a URL must begin with https://, or with http:// "
          "for plaintext");
    }
    if (has_credentials)
      out.warnings.push_back(one.name + " has no TLS: anyone on the network path can read the credentials");
  }
  if (out.all.empty()) return wrong_setting("schema.registry.url is not set");
  if (error why = add_header("target-sr-cluster", settings.logical_cluster, "bearer.auth.logical.cluster", out.headers))
    return why;
  return add_header("Confluent-Identity-Pool-Id", settings.identity_pool_id, "bearer.auth.identity.pool.id",
                    out.headers);
}

net::http_request http_request_for(const endpoint& to, std::string_view headers, const secret& token,
                                   const rest_request& request) {
  // Escapes can double the size of a schema's text.
  constexpr auto response_mib_max = static_cast<unsigned>(2 * schema_bytes_max >> 20U);
  net::http_request out{.url = to.url, .peer = to.name, .role = "the registry", .response_mib_max = response_mib_max};
  out.url.target += request.path;
  net::request_writer text(request.body.empty() ? "GET" : "POST", out.url.target, to.url.authority());
  text.user_agent();
  text.header("Accept", "application/vnd.schemaregistry.v1+json, application/json");
  text.header("Content-Type", "application/vnd.schemaregistry.v1+json");
  text.header("Connection", "close");
  text.formatted_headers(headers);
  if (!token.empty()) {
    text.authorization("Bearer", token.reveal());
  } else if (!to.authorization.empty()) {
    text.header("Authorization", to.authorization.reveal());
  }
  out.text = std::move(text).finish(request.body);
  return out;
}

}  // namespace kafka::registry
