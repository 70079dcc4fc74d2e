// SPDX-License-Identifier: Apache-2.0
#include "client/config/login_settings.hpp"

#include <array>
#include <cstddef>
#include <optional>
#include <string_view>
#include <utility>

#include "base/redact.hpp"
#include "base/syntax/url.hpp"
#include "base/text.hpp"
#include "client/config/config_table.hpp"
#include "client/config/jaas.hpp"
#include "net/sasl/oidc_settings.hpp"
#include "net/sasl/sasl.hpp"
#include "net/sasl/sasl_oauthbearer.hpp"

namespace kafka::client {

namespace {

error wrong_setting(std::string why) {
  return {client_errc::invalid_config, std::move(why)};
}

std::string_view text_of(const std::string& value) noexcept {
  return value;
}
std::string_view text_of(const secret& value) noexcept {
  return value.reveal();
}

enum class login_module : std::uint8_t { none, plain, scram, oauthbearer, aws, kerberos };

/// Recognizes a JAAS login module by the end of its class name, because some services document a name with their own
/// packages in front.
error find_module(std::string_view name, login_module& out) {
  constexpr std::array<std::pair<std::string_view, login_module>, 5> known{{
      {"org.apache.kafka.common.security.plain.PlainLoginModule", login_module::plain},
      {"org.apache.kafka.common.security.scram.ScramLoginModule", login_module::scram},
      {"org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule", login_module::oauthbearer},
      {"software.amazon.msk.auth.iam.IAMLoginModule", login_module::aws},
      {kerberos_module, login_module::kerberos},
  }};
  for (const auto& [end, module] : known) {
    if (!name.ends_with(end)) continue;
    out = module;
    return {};
  }
  return wrong_setting("sasl.jaas.config: unsupported login module " + quotable(name) +
                       "; this client supports Kafka's PlainLoginModule, ScramLoginModule and OAuthBearerLoginModule, "
                       "the JDK's Krb5LoginModule and Amazon's IAMLoginModule");
}

std::string_view mechanisms_of(login_module module) noexcept {
  switch (module) {
    case login_module::plain:
      return "PLAIN";
    case login_module::scram:
      return "SCRAM-SHA-256 or SCRAM-SHA-512";
    case login_module::oauthbearer:
      return "OAUTHBEARER";
    case login_module::aws:
      return "AWS_MSK_IAM";
    case login_module::kerberos:
      return "GSSAPI";
    case login_module::none:
      break;
  }
  return {};
}

bool fits(login_module module, std::string_view mechanism) noexcept {
  return module == login_module::scram ? mechanism.starts_with("SCRAM-") : mechanism == mechanisms_of(module);
}

/// Parses the URL of a token endpoint. Also accepts a loopback address without a scheme, because the documentation of
/// local token servers for cloud services gives their address as `localhost:14293`.
std::optional<http_url> parse_token_url(const std::string& address) {
  if (address.find("://") != std::string::npos) return parse_http_url(address);
  const auto local = parse_http_url("http://" + address);
  return local && local->is_loopback() ? local : std::nullopt;
}

/// Combines the settings of a configuration with the options of its sasl.jaas.config, which may contain the same
/// values.
class login_reader {
 public:
  explicit login_reader(const security_config& config) : config_(config) {}

  error read(login_settings& out) {
    if (!config_.jaas_config.empty()) {
      jaas_entry entry;
      if (error why = parse_jaas(config_.jaas_config.reveal(), entry)) return why;
      if (error why = find_module(entry.module, module_)) return why;
      if (entry.is_for_strimzi && module_ == login_module::oauthbearer) variables_ = apply_strimzi_variables(entry);
      options_ = std::move(entry.options);
      is_for_strimzi_ = entry.is_for_strimzi;
    }
    if (error why = read_mechanism()) return why;
    if (uses_kerberos(config_)) return read_kerberos(out);
    if (config_.mechanism == "AWS_MSK_IAM") return read_aws(out);
    out.mechanism = config_.mechanism;
    return out.mechanism == "OAUTHBEARER" ? read_oauthbearer(out) : read_user(out);
  }

 private:
  error read_mechanism() const {
    if (config_.mechanism.empty()) {
      if (uses_kerberos(config_)) return {};
      return wrong_setting("sasl.mechanism is missing: use " +
                           (module_ == login_module::none
                                ? "PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, GSSAPI or AWS_MSK_IAM"
                                : std::string(mechanisms_of(module_)) + " with this sasl.jaas.config"));
    }
    if (error why = net::check_mechanism(config_.mechanism)) return why.with_context("sasl.mechanism");
    if (module_ == login_module::none || fits(module_, config_.mechanism)) return {};
    return wrong_setting("sasl.mechanism is " + config_.mechanism +
                         ", but the login module in sasl.jaas.config is for " + std::string(mechanisms_of(module_)));
  }

  /// Where an option is set, or would be, for an error message.
  std::string place_of(std::string_view option) const {
    const auto found = variables_.find(option);
    return found == variables_.end() ? std::string(option) + " in sasl.jaas.config"
                                     : "the environment variable " + found->second;
  }

  error unsupported_option(std::string_view option, std::string_view feature) const {
    return wrong_setting(place_of(option) + ": this client does not support " + std::string(feature));
  }

  /// The value of an option of sasl.jaas.config; empty if it is missing.
  std::string_view value_of(std::string_view option) const {
    const auto found = options_.find(option);
    return found == options_.end() ? std::string_view() : found->second.reveal();
  }

  /// Sets `member` to the value of an option of sasl.jaas.config, if there is one.
  template <class Text>
  void take(std::string_view option, Text& member) const {
    if (const auto found = options_.find(option); found != options_.end()) member = Text(found->second.reveal());
  }

  /// Sets `out` to the value of a property (`setting`) or of the equivalent `option` in sasl.jaas.config. Either may be
  /// missing. Returns an error if both are set and differ.
  template <class Text>
  error merge(std::string_view property, const Text& setting, std::string_view option, Text& out) const {
    out = setting;
    const auto found = options_.find(option);
    if (found == options_.end()) return {};
    const std::string_view text = found->second.reveal();
    if (!text_of(setting).empty() && text != text_of(setting)) {
      return wrong_setting(std::string(property) + " and " + place_of(option) + " differ: remove one");
    }
    out = Text(text);
    return {};
  }

  /// Like merge(), for a value that is required.
  template <class Text>
  error require(std::string_view property, const Text& setting, std::string_view option, Text& out) const {
    if (error why = merge(property, setting, option, out)) return why;
    if (text_of(out).empty()) {
      return wrong_setting(std::string(property) + " is missing, and so is " + place_of(option) + ": " +
                           config_.mechanism + " needs one of them");
    }
    if (text_of(out).find('\0') == std::string_view::npos) return {};
    return wrong_setting(std::string(property) + " must not contain a NUL character");
  }

  error read_user(login_settings& out) const {
    if (is_enabled("tokenauth")) return unsupported_option("tokenauth", "delegation tokens");
    if (config_.credentials_provider) return {};
    if (error why = require("sasl.username", config_.username, "username", out.username)) return why;
    return require("sasl.password", config_.password, "password", out.password);
  }

  /// Whether an option of sasl.jaas.config is `true`. Case is ignored, as in Java's login modules.
  bool is_enabled(std::string_view option) const { return equal_ignoring_case(value_of(option), "true"); }

  error read_kerberos(login_settings& out) const {
    kerberos_settings found;
    std::string service;
    if (error why = merge("sasl.kerberos.service.name", config_.kerberos_service, "serviceName", service)) return why;
    if (service.find_first_of("/@") != std::string::npos) {
      return wrong_setting(
          "sasl.kerberos.service.name must be only the first component of the brokers' principals, such as kafka for "
          "kafka/HOST@REALM");
    }
    if (!service.empty()) found.service = std::move(service);
    if (error why = merge("sasl.kerberos.principal", config_.kerberos_principal, "principal", found.principal))
      return why;
    if (error why = merge("sasl.kerberos.keytab", config_.kerberos_keytab, "keyTab", found.keytab)) return why;
    const bool asks_for_cache = is_enabled("useTicketCache");
    const bool asks_for_keytab = is_enabled("useKeyTab");
    if (asks_for_cache && !asks_for_keytab) found.keytab = config_.kerberos_keytab;
    if (asks_for_keytab && !asks_for_cache && found.keytab.empty())
      return wrong_setting(
          "sasl.jaas.config has useKeyTab=true, but keyTab is missing, and so is sasl.kerberos.keytab");
    for (const std::string_view prefix : {"FILE:", "file:"}) {
      if (found.keytab.starts_with(prefix)) found.keytab.erase(0, prefix.size());
    }
    found.uses_cache = asks_for_cache || found.keytab.empty();
    if (found.uses_cache) take("ticketCache", found.cache);
    if ((found.service + found.principal + found.keytab + found.cache).find('\0') != std::string::npos)
      return wrong_setting(
          "the Kerberos settings (sasl.kerberos.*, sasl.jaas.config) must not contain a NUL character");
    out.mechanism = "GSSAPI";
    out.username = found.principal;
    out.kerberos = std::move(found);
    return {};
  }

  /// Refuses options that do not add up to an identity, because the search for keys would find another one.
  error check_aws_identity(const net::aws_login_settings& login) const {
    const net::aws_keys& keys = login.keys;
    if (!(keys.id.empty() && keys.key.empty()) && (keys.id.empty() || keys.key.empty() || login.role.empty())) {
      return wrong_setting(
          "awsRoleAccessKeyId and awsRoleSecretAccessKey in sasl.jaas.config need each other, and awsRoleArn");
    }
    const bool may_search = !options_.contains("awsAddDefaultProviders") || is_enabled("awsAddDefaultProviders");
    if (may_search || !login.profile.empty() || !login.role.empty()) return {};
    return wrong_setting(
        "awsAddDefaultProviders in sasl.jaas.config is false, which needs awsProfileName or awsRoleArn");
  }

  /// AWS_MSK_IAM is implemented with OAUTHBEARER, because Amazon MSK also accepts the IAM signature as a bearer token.
  error read_aws(login_settings& out) const {
    aws_access access;
    take("awsProfileName", access.login.profile);
    take("awsRoleArn", access.login.role);
    take("awsRoleSessionName", access.login.role_session);
    take("awsRoleExternalId", access.login.external_id);
    take("awsStsRegion", access.login.sts_region);
    take("awsRoleAccessKeyId", access.login.keys.id);
    take("awsRoleSecretAccessKey", access.login.keys.key);
    take("awsRoleSessionToken", access.login.keys.session_token);
    access.login.wants_fips = is_enabled("awsShouldUseFips");
    access.login.has_region_provider = !value_of("awsMskRegionProvider").empty();
    if (error why = check_aws_identity(access.login)) return why;
    if (error why = read_tls(access.tls)) return why;
    out.mechanism = "OAUTHBEARER";
    out.aws = std::move(access);
    return {};
  }

  /// Refuses the options with which Strimzi's OAuth library would get its tokens in a way that this client lacks.
  error check_strimzi_grant() const {
    // Strimzi prefers each of these to the client credentials grant.
    constexpr std::array<std::pair<std::string_view, std::string_view>, 5> grants{
        {{"oauth.access.token", "Strimzi's fixed access tokens"},
         {"oauth.access.token.location", "Strimzi's token files; set sasl.oauthbearer.token.endpoint.url=file:///PATH"},
         {"oauth.refresh.token", "refresh tokens"},
         {"oauth.refresh.token.location", "refresh tokens"},
         {"oauth.password.grant.username", "the password grant"}}};
    for (const auto& [option, grant] : grants) {
      if (!value_of(option).empty()) return unsupported_option(option, grant);
    }
    return check_only("oauth.client.credentials.grant.type", "client_credentials");
  }

  /// Refuses an option of sasl.jaas.config that is set to anything but `supported`.
  error check_only(std::string_view option, std::string_view supported) const {
    if (const std::string_view value = value_of(option); value.empty() || value == supported) return {};
    return unsupported_option(option, "values other than " + std::string(supported));
  }

  /// Chooses the method for `client`, which has its URL and secret. Strimzi prefers a secret to its assertions.
  error choose_method(net::oidc_client& client, std::string& warning) const {
    security_config with_assertion = config_;
    if (client.client_secret.empty()) {
      constexpr std::string_view location = "oauth.client.assertion.location";
      std::string& file = with_assertion.assertion_file;
      if (error why = merge("sasl.oauthbearer.assertion.file", config_.assertion_file, location, file)) return why;
      if (file.empty() && !value_of("oauth.client.assertion").empty())
        return unsupported_option("oauth.client.assertion",
                                  "fixed assertions; name a file in " + std::string(location));
      if (error why =
              check_only("oauth.client.assertion.type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"))
        return why;
    }
    return net::choose_oidc_method(with_assertion, client, warning);
  }

  error read_oauthbearer(login_settings& out) const {
    if (config_.token_provider) return {};
    if (error why = check_strimzi_grant()) return why;
    constexpr std::string_view property = "sasl.oauthbearer.token.endpoint.url";
    std::string address;
    constexpr std::string_view option = "oauth.token.endpoint.uri";
    if (error why = merge(property, config_.token_endpoint_url, option, address)) return why;
    if (error why = net::complete_metadata_url(config_, address)) return why;
    if (address.empty()) {
      if (constexpr std::string_view subject = "unsecuredLoginStringClaim_sub"; options_.contains(subject))
        return unsupported_option(subject, "unsigned tokens; set " + std::string(property));
      if (variables_.contains(option)) return wrong_setting(place_of(option) + " is empty");
      if (jaas_entry unused; !is_for_strimzi_ && apply_strimzi_variables(unused).contains(option)) {
        return wrong_setting(
            "OAUTH_TOKEN_ENDPOINT_URI and Strimzi's other environment variables apply only if sasl.jaas.config has an "
            "oauth.* option, or a properties file names Strimzi's callback handler");
      }
      return wrong_setting(
          "OAUTHBEARER needs tokens: set sasl.oauthbearer.token.endpoint.url for an OpenID provider, or "
          "security_config::token_provider");
    }
    if (const auto path = parse_file_url(address)) {
      token_file file{.path = *path};
      if (error why = read_extensions(file.extensions)) return why;
      out.file = std::move(file);
      return {};
    }
    token_endpoint endpoint;
    const auto url = parse_token_url(address);
    if (!url) {
      return wrong_setting(
          (variables_.contains(option) ? place_of(option) : std::string(property)) +
          " must be an https:// URL without a user name, or a file URL such as file:///run/secrets/token");
    }
    endpoint.client.url = *url;
    net::oidc_client& client = endpoint.client;
    constexpr std::string_view id = "sasl.oauthbearer.client.credentials.client.id";
    constexpr std::string_view password = "sasl.oauthbearer.client.credentials.client.secret";
    if (error why = merge(id, config_.client_id, "clientId", client.client_id)) return why;
    if (error why = merge(password, config_.client_secret, "clientSecret", client.client_secret)) return why;
    if (error why = choose_method(client, out.warning)) return why;
    const bool sends_secret = client.method == net::oidc_method::client_secret;
    if (sends_secret) {
      if (error why = require(id, config_.client_id, "clientId", client.client_id)) return why;
      if (error why = require(password, config_.client_secret, "clientSecret", client.client_secret)) return why;
    }
    if (error why = merge("sasl.oauthbearer.scope", config_.scope, "scope", endpoint.client.scope)) return why;
    if (error why = merge("sasl.oauthbearer.audience", config_.audience, "oauth.audience", client.audience)) return why;
    // Strimzi always encodes the id, the secret and the scope.
    endpoint.client.urlencode_header = config_.urlencode_header || is_for_strimzi_;
    if (sends_secret && !client.urlencode_header && client.client_id.find(':') != std::string::npos) {
      return wrong_setting(
          "sasl.oauthbearer.client.credentials.client.id contains a colon, which is the separator in the Authorization "
          "header: set sasl.oauthbearer.header.urlencode=true");
    }
    if (error why = read_extensions(endpoint.extensions)) return why;
    if (error why = read_tls(endpoint.tls)) return why;
    out.endpoint = std::move(endpoint);
    return {};
  }

  error read_extensions(std::map<std::string, std::string>& out) const {
    constexpr std::string_view property = "sasl.oauthbearer.extensions";
    for (std::string_view rest = config_.extensions; !rest.empty();) {
      std::string entry;
      for (; !rest.empty() && rest.front() != ','; rest.remove_prefix(1)) {
        if (rest.starts_with("\\,")) rest.remove_prefix(1);
        entry += rest.front();
      }
      if (!rest.empty()) rest.remove_prefix(1);
      const std::string_view one = trimmed(entry, " \t\r\n");
      if (one.empty()) continue;
      const std::size_t equals = one.find('=');
      if (equals == std::string_view::npos)
        return wrong_setting(std::string(property) + " is not of the form name=value,...");
      if (error why = add_extension(property, one.substr(0, equals), one.substr(equals + 1), out)) return why;
    }
    constexpr std::string_view prefix = "extension_";
    for (const auto& [name, value] : options_) {
      if (!name.starts_with(prefix)) continue;
      if (error why =
              add_extension("sasl.jaas.config", std::string_view(name).substr(prefix.size()), value.reveal(), out)) {
        return why;
      }
    }
    return {};
  }

  static error add_extension(std::string_view property, std::string_view name, std::string_view value,
                             std::map<std::string, std::string>& out) {
    name = trimmed(name, " ");
    value = trimmed(value, " ");
    if (error why = net::check_extension(name, value)) return why.with_context(property);
    const auto [at, is_new] = out.emplace(name, value);
    if (is_new || at->second == value) return {};
    return wrong_setting(std::string(property) + ": two values for the SASL extension " + std::string(name));
  }

  /// Reads the TLS settings for the token endpoint or AWS STS. They come from https.ca.* and, as in Java's clients,
  /// from the ssl.* options inside sasl.jaas.config.
  error read_tls(security_config& out) const {
    out.protocol = security_protocol::ssl;
    out.providers = config_.providers;
    if (error why = merge("https.ca.location", config_.token_ca_location, "ssl.truststore.location", out.ca_location)) {
      return why;
    }
    if (error why = merge("https.ca.pem", config_.token_ca_pem, "ssl.truststore.certificates", out.ca_pem)) return why;
    take("ssl.truststore.password", out.ca_password);
    take("ssl.keystore.location", out.keystore_location);
    take("ssl.keystore.password", out.keystore_password);
    take("ssl.keystore.certificate.chain", out.certificate_pem);
    take("ssl.keystore.key", out.key_pem);
    take("ssl.key.password", out.key_password);
    take("ssl.enabled.protocols", out.tls_versions);
    take("ssl.cipher.suites", out.cipher_suites);
    if (const auto found = options_.find("ssl.endpoint.identification.algorithm"); found != options_.end()) {
      out.check_host_name = !found->second.empty() && found->second != secret("none");
    }
    return check_rows(out).with_context("sasl.jaas.config");
  }

  const security_config& config_;
  login_module module_ = login_module::none;
  std::map<std::string, secret, std::less<>> options_;
  option_variables variables_;
  bool is_for_strimzi_ = false;
};

}  // namespace

error check_login_setting(const security_config& config, std::string_view key) {
  if (key == "sasl.mechanism" && !config.mechanism.empty()) {
    const error why = net::check_mechanism(config.mechanism);
    // A mechanism that this build lacks is no error here, because a build that has it may read the same file.
    return why == client_errc::unsupported_feature ? error() : why.with_context("sasl.mechanism");
  }
  jaas_entry ignored;
  return key == "sasl.jaas.config" && !config.jaas_config.empty() ? parse_jaas(config.jaas_config.reveal(), ignored)
                                                                  : error();
}

error read_login_settings(const security_config& config, login_settings& out) {
  if (config.protocol != security_protocol::sasl_plaintext && config.protocol != security_protocol::sasl_ssl) return {};
  login_settings found;
  if (error why = login_reader(config).read(found)) return why;
  out = std::move(found);
  return {};
}

}  // namespace kafka::client
