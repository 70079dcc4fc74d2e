// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/oidc_settings.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string_view>

#include "base/syntax/url.hpp"
#include "base/syntax/words.hpp"

namespace kafka::net {

namespace {

constexpr std::string_view azure_imds_url = "http://169.254.169.254/metadata/identity/oauth2/token";

/// The value of `query` in a list of `name=value`, separated by commas.
std::string_view query_in(std::string_view list) {
  constexpr std::string_view name = "query=";
  for (const std::string_view entry : list_items(list, " ")) {
    if (entry.starts_with(name)) return entry.substr(name.size());
  }
  return {};
}

void add_warning(std::string& warning, std::string_view text) {
  if (!warning.empty()) warning += "; ";
  warning += text;
}

bool has_assertion_key(const security_config& config) noexcept {
  return !config.assertion_key_location.empty() || !config.assertion_key_pem.empty();
}

/// Warns if `iss`, `sub` or `aud` is not set. RFC 7523 requires all three, but this is no error, because some providers
/// do not need `sub`.
void warn_of_missing_claims(const assertion_settings& settings, std::string& warning) {
  if (!settings.template_file.empty()) return;  // the template may have the claims, and may change later
  std::string missing;
  const auto check = [&](std::string_view claim, const std::string& value) {
    if (value.empty())
      missing.append(missing.empty() ? "" : ", ").append("sasl.oauthbearer.assertion.claim.").append(claim);
  };
  check("iss", settings.issuer);
  check("sub", settings.subject);
  check("aud", settings.audience);
  if (!missing.empty()) add_warning(warning, "most providers reject assertions unless you set " + missing);
}

error read_assertion_settings(const security_config& config, assertion_settings& out, std::string& warning) {
  const bool has_key = has_assertion_key(config);
  // Detect an assertion that was given in place of the file name, because the error about the missing file would reveal
  // it. A JWT normally begins with "eyJ", which is how base64 starts for `{"` followed by a letter.
  if (config.assertion_file.starts_with("eyJ") && std::ranges::count(config.assertion_file, '.') == 2 &&
      config.assertion_file.find('/') == std::string::npos) {
    return {client_errc::invalid_config,
            "sasl.oauthbearer.assertion.file: expects a file name but contains an assertion"};
  }
  // Likewise, detect a private key in base64 in place of its file name. The shortest usable key has 92 characters.
  const std::string& key_file = config.assertion_key_location;
  if (key_file.starts_with('M') && key_file.size() >= 92 && key_file.find_first_of(".-_:\\") == std::string::npos) {
    return {client_errc::invalid_config,
            "sasl.oauthbearer.assertion.private.key.file: expects a file name but contains a key"};
  }
  if (!config.assertion_file.empty()) {
    if (has_key) {
      return {client_errc::invalid_config,
              "sasl.oauthbearer.assertion.file and a private key for assertions are both set; remove one of them"};
    }
    out = {.file = config.assertion_file};
    return {};
  }
  if (!has_key) {
    return {client_errc::invalid_config,
            std::string(config.grant_type == oauth_grant::jwt_bearer ? "the jwt-bearer grant"
                                                                     : "sasl.oauthbearer.assertion.claim.iss") +
                " needs an assertion: set sasl.oauthbearer.assertion.private.key.file or "
                "sasl.oauthbearer.assertion.file"};
  }
  if (!config.assertion_key_location.empty() && !config.assertion_key_pem.empty()) {
    return {client_errc::invalid_config,
            "sasl.oauthbearer.assertion.private.key.file and sasl.oauthbearer.assertion.private.key.pem are both set; "
            "remove one of them"};
  }
  out = {.key_location = config.assertion_key_location,
         .key_pem = config.assertion_key_pem,
         .key_password = config.assertion_key_password,
         .algorithm = config.assertion_algorithm,
         .template_file = config.assertion_template_file,
         .issuer = config.assertion_issuer,
         .subject = config.assertion_subject,
         .audience = config.assertion_audience,
         .lifetime = std::chrono::floor<std::chrono::seconds>(config.assertion_lifetime),
         .backdate = std::chrono::floor<std::chrono::seconds>(config.assertion_backdate),
         .includes_id = config.assertion_include_id};
  warn_of_missing_claims(out, warning);
  return {};
}

oidc_method method_for(const security_config& config, const oidc_client& who) {
  if (config.metadata_authentication == metadata_authentication::azure_imds) return oidc_method::azure_imds;
  if (config.grant_type == oauth_grant::jwt_bearer) return oidc_method::jwt_bearer;
  // Java's clients prefer an assertion to the secret if its file or its issuer is set.
  if (!config.assertion_file.empty() || !config.assertion_issuer.empty()) return oidc_method::client_assertion;
  return has_assertion_key(config) && who.client_secret.empty() ? oidc_method::client_assertion
                                                                : oidc_method::client_secret;
}

}  // namespace

error complete_metadata_url(const security_config& config, std::string& address) {
  const std::string query(query_in(config.metadata_authentication_config));
  if (config.metadata_authentication != metadata_authentication::azure_imds) {
    if (config.metadata_authentication_config.empty()) return {};
    return {client_errc::invalid_config,
            "sasl.oauthbearer.config: only works with sasl.oauthbearer.metadata.authentication.type=azure_imds"};
  }
  if (address.empty() && query.empty()) {
    return {client_errc::invalid_config,
            "sasl.oauthbearer.config: azure_imds needs the parameters of the token request, such as "
            "query=api-version=2018-02-01&resource=URI"};
  }
  if (parse_file_url(address))
    return {client_errc::invalid_config,
            "sasl.oauthbearer.token.endpoint.url: azure_imds needs an HTTP URL, not a file"};
  if (address.empty()) address = azure_imds_url;
  if (query.empty()) return {};
  if (query.find('#') != std::string::npos || !parse_http_url("http://localhost/?" + query)) {
    return {client_errc::invalid_config,
            "sasl.oauthbearer.config: the query contains a character that must be percent-encoded in a URL"};
  }
  address.resize(std::min(address.find('#'), address.size()));
  if (address.find('?') == std::string::npos) address += '?';
  if (!address.ends_with('?') && !address.ends_with('&')) address += '&';
  address += query;
  return {};
}

error choose_oidc_method(const security_config& config, oidc_client& who, std::string& warning) {
  who.method = method_for(config, who);
  if (who.method == oidc_method::client_secret && has_assertion_key(config)) {
    return {client_errc::invalid_config,
            "a client secret and a private key for assertions are both set: remove one of them, or set "
            "sasl.oauthbearer.assertion.claim.iss to use the key"};
  }
  if (who.method == oidc_method::jwt_bearer && !who.client_secret.empty())
    add_warning(warning, "the client secret is ignored, because the jwt-bearer grant sends only the assertion");
  // Warn about a remote token endpoint without TLS. Azure's metadata service is exempt: it has no TLS, and requests to
  // it do not leave the host.
  if (!who.url.is_secure && !who.url.is_loopback() && who.method != oidc_method::azure_imds) {
    add_warning(
        warning,
        std::string(
            "sasl.oauthbearer.token.endpoint.url begins with http://: anyone on the network path can read the ") +
            (who.uses_assertion() ? "assertions" : "client secret") + " and the tokens");
  }
  return who.uses_assertion() ? read_assertion_settings(config, who.assertion, warning) : error();
}

}  // namespace kafka::net
