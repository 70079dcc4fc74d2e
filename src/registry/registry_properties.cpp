// SPDX-License-Identifier: Apache-2.0
// The properties of Confluent's schema registry clients.
#include <algorithm>
#include <map>
#include <utility>

#include <kafka/registry.hpp>

#include "base/text.hpp"
#include "client/config/file_layout.hpp"
#include "client/config/login_settings.hpp"
#include "client/config/value_references.hpp"

namespace kafka::registry {

namespace {

constexpr std::string_view registry_prefix = "schema.registry.";

bool is_own(std::string_view key) noexcept {
  return key.starts_with(registry_prefix) || key.starts_with("basic.auth.") || key.starts_with("bearer.auth.");
}

class registry_properties {
 public:
  explicit registry_properties(const std::vector<property>& all) : all_(all) {
    for (const property& each : all) {
      if (!is_own(each.key)) continue;
      const std::size_t prefix = each.key.starts_with(registry_prefix) ? registry_prefix.size() : 0;
      own_[std::string_view(each.key).substr(prefix)] = trimmed(each.value, " \t");
    }
  }

  [[nodiscard]] error apply(config& to) const {
    set("url", to.url);
    if (error why = apply_tls(to)) return why;
    if (error why = apply_basic(to)) return why;
    if (error why = apply_bearer(to)) return why;
    set("bearer.auth.logical.cluster", to.logical_cluster);
    set("bearer.auth.identity.pool.id", to.identity_pool_id);
    return {};
  }

 private:
  [[nodiscard]] std::string_view get(std::string_view key) const {
    const auto found = own_.find(key);
    return found == own_.end() ? std::string_view() : found->second;
  }
  template <class Text>
  void set(std::string_view key, Text& to) const {
    if (own_.contains(key)) to = get(key);
  }
  static error invalid(std::string why) { return {client_errc::invalid_config, std::move(why)}; }

  [[nodiscard]] error apply_tls(config& to) const {
    admin_config parsed;
    parsed.connection.security = to.tls;
    for (const auto& [key, value] : own_) {
      if (!key.starts_with("ssl.") && key != "enable.ssl.certificate.verification") continue;
      if (const error why = set_property(parsed, key, value))
        return invalid(std::string(registry_prefix) + why.cause());
    }
    to.tls = std::move(parsed.connection.security);
    return {};
  }

  /// The settings with which the client authenticates to brokers.
  [[nodiscard]] error inherit(security_config& out) const {
    admin_config parsed;
    for (const property& each : all_) {
      if (!each.key.starts_with("sasl.") && !each.key.starts_with("https.ca.")) continue;
      if (error why = set_property(parsed, each.key, each.value)) return why;
    }
    out = std::move(parsed.connection.security);
    out.protocol = security_protocol::sasl_plaintext;
    return {};
  }

  [[nodiscard]] error apply_basic(config& to) const {
    const std::string_view source = get("basic.auth.credentials.source");
    const std::string_view user_info = get("basic.auth.user.info");
    if (source == "SASL_INHERIT") {
      security_config brokers;
      if (error why = inherit(brokers)) return why;
      if (brokers.mechanism.empty()) brokers.mechanism = "PLAIN";
      kafka::client::login_settings login;
      if (error why = kafka::client::read_login_settings(brokers, login)) return why.with_context("SASL_INHERIT");
      if (login.password.empty())
        return invalid("basic.auth.credentials.source=SASL_INHERIT needs PLAIN or SCRAM credentials");
      to.username = std::move(login.username);
      to.password = std::move(login.password);
    } else if (source == "USER_INFO" || (source.empty() && !user_info.empty())) {
      const std::size_t colon = user_info.find(':');
      if (colon == std::string_view::npos) return invalid("basic.auth.user.info must have the form USER:PASSWORD");
      to.username = user_info.substr(0, colon);
      to.password = user_info.substr(colon + 1);
    } else if (!source.empty() && source != "URL") {
      return invalid("basic.auth.credentials.source must be USER_INFO, URL or SASL_INHERIT");
    }
    return {};
  }

  [[nodiscard]] error apply_bearer(config& to) const {
    const std::string_view source = get("bearer.auth.credentials.source");
    if (source.empty() || source == "STATIC_TOKEN") {
      set("bearer.auth.token", to.token);
      return source.empty() || !to.token.empty() ? error() : invalid("STATIC_TOKEN needs bearer.auth.token");
    }
    const bool inherits = source == "SASL_OAUTHBEARER_INHERIT";
    if (!inherits && source != "OAUTHBEARER")
      return invalid("bearer.auth.credentials.source must be STATIC_TOKEN, OAUTHBEARER or SASL_OAUTHBEARER_INHERIT");
    // Confluent's client uses the registry's certificates for the provider, too.
    security_config& oauth = to.oauth.emplace(security_config{
        .token_ca_location = to.tls.ca_password.empty() ? to.tls.ca_location : "", .token_ca_pem = to.tls.ca_pem});
    if (error why = inherits ? inherit(oauth) : error()) return why;
    for (const char* const key :
         {"bearer.auth.issuer.endpoint.url", "bearer.auth.client.id", "bearer.auth.client.secret"}) {
      if (!inherits && get(key).empty())
        return invalid("bearer.auth.credentials.source=OAUTHBEARER needs " + std::string(key));
    }
    set("bearer.auth.issuer.endpoint.url", oauth.token_endpoint_url);
    set("bearer.auth.client.id", oauth.client_id);
    set("bearer.auth.client.secret", oauth.client_secret);
    set("bearer.auth.scope", oauth.scope);
    if (inherits) inherit_extensions(oauth, to);
    return {};
  }

  static void inherit_extensions(security_config oauth, config& to) {
    oauth.mechanism = "OAUTHBEARER";
    kafka::client::login_settings login;
    // The client's constructor reports an error.
    if (kafka::client::read_login_settings(oauth, login) || !login.endpoint) return;
    to.identity_pool_id = login.endpoint->extensions["identityPoolId"];
  }

  const std::vector<property>& all_;
  /// Without `schema.registry.`, which any of them may have.
  std::map<std::string_view, std::string_view> own_;
};

}  // namespace

error set_properties(config& to, const std::vector<property>& properties) {
  config changed = to;
  if (error why = registry_properties(properties).apply(changed)) return why;
  to = std::move(changed);
  return {};
}

error load_properties(const std::string& path, config& to, const load_options& options) {
  kafka::client::file_texts own;
  kafka::client::file_texts& texts = options.texts ? *options.texts : own;
  std::string text;
  std::vector<property> lines;
  kafka::client::file_content content;
  error why = kafka::client::append_file(path, texts, text);
  if (!why) why = parse_properties(text, lines);
  if (!why) why = kafka::client::read_layout("consumer", text, lines, options.winning, {}, content);
  if (why) return why.with_context(path);
  const auto has_inheritance = [](const std::vector<property>& all) {
    return std::ranges::any_of(
        all, [](const property& one) { return is_own(one.key) && one.value.find("_INHERIT") != std::string::npos; });
  };
  const bool inherits = has_inheritance(content.properties) || has_inheritance(options.winning);
  const kafka::client::value_references references(content.properties, texts);
  std::vector<property> used;
  for (const property& each : content.properties) {
    if (!is_own(each.key) && !(inherits && (each.key.starts_with("sasl.") || each.key.starts_with("https.ca."))))
      continue;
    if (const error failure = references.resolve(each.value, used.emplace_back(property{each.key, {}}).value))
      return failure.with_context(path + ": " + each.key);
  }
  used.insert(used.end(), options.winning.begin(), options.winning.end());
  why = set_properties(to, used);
  return why ? why.with_context(path) : why;
}

}  // namespace kafka::registry
