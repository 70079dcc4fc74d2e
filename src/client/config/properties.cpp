// SPDX-License-Identifier: Apache-2.0
#include <kafka/properties.hpp>

#include <algorithm>
#include <limits>
#include <map>
#include <set>
#include <type_traits>

#include "base/error_parts.hpp"
#include "base/redact.hpp"
#include "base/syntax/words.hpp"
#include "base/text.hpp"
#include "client/config/config_table.hpp"
#include "client/config/file_layout.hpp"
#include "client/config/jaas.hpp"
#include "client/config/login_settings.hpp"
#include "client/config/name_lookup.hpp"
#include "client/config/plaintext_settings.hpp"
#include "client/config/property_names.hpp"
#include "client/config/value_references.hpp"

namespace kafka {
namespace {

/// Whether to show the text as a key. Other text may be a line of a private key, or the rest of a password.
bool looks_like_a_key(std::string_view text) noexcept {
  const auto is_ordinary = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '.' || c == '-' || c == '_';
  };
  constexpr std::size_t word_max = 20;
  constexpr std::size_t key_max = 64;
  return std::all_of(text.begin(), text.end(), is_ordinary) &&
         text.size() <= (text.find('.') == std::string_view::npos ? word_max : key_max);
}

constexpr std::string_view no_name =
    "does not start with a property name; in a multi-line value, every line except the last must end with a backslash";

/// The property that a variable such as KAFKA_SASL_MECHANISM is for; empty for any other name.
std::string name_of_variable(std::string_view variable) {
  constexpr std::string_view prefix = "KAFKA_";
  std::string name;
  if (!variable.starts_with(prefix)) return name;
  for (const char one : variable.substr(prefix.size())) {
    name += one == '_' ? '.' : to_lower(one);
  }
  return name;
}

/// The property among `keys` that `key` may be a misprint of; empty: none.
std::string_view meant_by(std::string_view key, const std::vector<std::string_view>& keys) {
  const std::string of_variable = name_of_variable(key);
  return client::nearest_name(of_variable.empty() ? key : std::string_view(of_variable), keys);
}

/// `whose`: the kind of client that has no such property. `keys`: those that may be meant. `is_shown`: whether the
/// error may repeat `key`.
error unknown_property(std::string_view key, std::string_view whose, const std::vector<std::string_view>& keys,
                       bool is_shown = true) {
  const std::string_view meant = meant_by(key, keys);
  if (meant.empty() && !(is_shown && looks_like_a_key(key)))
    return error_parts::mended_by(remedy::continued_value, {client_errc::invalid_config, std::string(no_name)});
  std::string cause = "no such property" + std::string(whose);
  if (!meant.empty()) cause += "; did you mean " + std::string(meant) + "?";
  const error why(client_errc::invalid_config, std::move(cause));
  return is_shown ? why.with_context(key) : why;
}

template <class Config>
constexpr std::string_view of_client() noexcept {
  if (std::is_same_v<Config, producer_config>) return " for a producer";
  if (std::is_same_v<Config, consumer_config>) return " for a consumer";
  return std::is_same_v<Config, admin_config> ? " for an admin client" : "";
}

template <class Config>
constexpr std::string_view client_name() noexcept {
  if (std::is_same_v<Config, producer_config>) return "producer";
  return std::is_same_v<Config, consumer_config> ? "consumer" : "admin";
}

/// Calls `use` with the row of that key and the struct that has its member: the configuration or a struct inside it.
/// False if there is no such row.
template <class Config, class Use>
bool with_row(Config& config, std::string_view key, const Use& use) {
  if (const auto* row = client::find_config_row<std::remove_const_t<Config>>(key)) {
    use(*row, config);
    return true;
  }
  if constexpr (requires { config.connection; }) return with_row(config.connection, key, use);
  if constexpr (requires { config.security; }) return with_row(config.security, key, use);
  return false;
}

std::string_view key_of(std::string_view name) noexcept {
  const client::property_alias* alias = client::find_alias(name);
  return alias ? alias->key : name;
}

template <class Config>
bool has(const Config& config, std::string_view name) noexcept {
  return with_row(config, key_of(name), [](const auto&, const auto&) {});
}

/// The value in the unit of the alias's key. If it is not a number, or too large, it stays as it is, and the row
/// refuses it.
std::string scaled(std::string_view value, std::int64_t factor) {
  const std::int64_t number = parse_integer(value).value_or(-1);
  if (number < 0 || number > std::numeric_limits<std::int64_t>::max() / factor) return std::string(value);
  return std::to_string(number * factor);
}

template <class Config>
const security_config& security_of(const Config& config) noexcept {
  if constexpr (std::is_same_v<Config, security_config>) {
    return config;
  } else {
    return config.connection.security;
  }
}

/// How settings begin that have no effect beside other mechanisms than GSSAPI.
constexpr std::string_view kerberos = "sasl.kerberos.";
constexpr std::string_view transactional_key = "transactional.id";

template <class Config>
error set(Config& config, std::string_view name, std::string_view value) {
  if (error joined = check_unjoined(name, value); joined && !is_secret_property(name)) return joined;
  // librdkafka's word for the certificates of the system
  if (value == "probe" && (name == "ssl.ca.location" || name == "https.ca.location")) value = {};
  // Java's clients select the grant by a class.
  if (name == "sasl.oauthbearer.jwt.retriever.class") {
    const std::string retriever = client::letters_of(value);
    const bool is_jwt_bearer = retriever == "orgapachekafkacommonsecurityoauthbearerjwtbearerjwtretriever";
    if (is_jwt_bearer || retriever == "orgapachekafkacommonsecurityoauthbearerclientcredentialsjwtretriever") {
      name = "sasl.oauthbearer.grant.type";
      value = is_jwt_bearer ? "urn:ietf:params:oauth:grant-type:jwt-bearer" : "client_credentials";
    }
  }
  const client::property_alias* alias = client::find_alias(name);
  error failure;
  const auto set_member = [&](const auto& row, auto& owner) {
    const bool has_unit = alias && alias->factor != 1;
    failure = client::set_member(row, owner, has_unit ? std::string_view(scaled(value, alias->factor)) : value);
    if (alias) failure = failure.with_context(name);
  };
  if (with_row(config, alias ? alias->key : name, set_member)) {
    if constexpr (std::is_same_v<Config, producer_config>) {
      if (!failure && name == transactional_key) config.transactions_optional = false;
    }
    return failure;
  }
  if (const client::memberless_property* known = client::find_memberless(name)) {
    const std::string& mechanism = security_of(config).mechanism;
    const bool is_idle = name.starts_with(kerberos) && !mechanism.empty() && mechanism != "GSSAPI";
    if (is_idle || client::is_harmless(*known, value)) return {};
    return {client_errc::invalid_config, std::string(name) + ": " + std::string(known->refusal)};
  }
  if (client::is_foreign(name))
    return {client_errc::invalid_config, std::string(name) + ": is not a Kafka client property"};
  return unknown_property(name, of_client<Config>(), client::config_keys<Config>());
}

bool any_client_has(std::string_view name) {
  const producer_config producer;
  const consumer_config consumer;
  const admin_config admin;
  return has(producer, name) || has(consumer, name) || has(admin, name);
}

/// Whether one of the properties sets this key, under any of its names.
bool sets(const std::vector<property>& properties, std::string_view key) {
  return std::any_of(properties.begin(), properties.end(),
                     [key](const property& each) { return key_of(each.key) == key; });
}

/// The protocol and the mechanism in a file, or what wins over them. Without a protocol: SSL.
security_config outline_of(const std::vector<property>& properties, const std::vector<property>& winning,
                           const client::value_references& references) {
  const auto is_wanted = [](const property& each) {
    return each.key == "security.protocol" || key_of(each.key) == "sasl.mechanism";
  };
  security_config said{.protocol = security_protocol::ssl};
  std::string value;
  for (const property& each : properties) {
    if (is_wanted(each) && !references.resolve(each.value, value)) (void)set(said, each.key, value);
  }
  for (const property& each : winning) {
    if (is_wanted(each)) (void)set(said, each.key, each.value);
  }
  return said;
}

/// Whether a setting takes the place of another one: a client has one private key and one chain of certificates.
bool replaces(std::string_view winning, std::string_view other) noexcept {
  constexpr std::string_view store = "ssl.keystore.location";
  constexpr std::string_view parts[][2] = {{"ssl.key.location", "ssl.keystore.key"},
                                           {"ssl.certificate.location", "ssl.keystore.certificate.chain"}};
  for (const auto& [file, text] : parts) {
    const bool is_part = other == file || other == text;
    if (is_part && (winning == store || winning == file || winning == text)) return true;
    if (other == store && (winning == file || winning == text)) return true;
  }
  constexpr std::string_view assertion_key[] = {"sasl.oauthbearer.assertion.private.key.file",
                                                "sasl.oauthbearer.assertion.private.key.pem"};
  return winning == other || (std::ranges::count(assertion_key, winning) && std::ranges::count(assertion_key, other));
}

constexpr std::string_view protocol_key = "security.protocol";
constexpr std::string_view handler_key = "sasl.login.callback.handler.class";

bool is_for_protection(std::string_view name) noexcept {
  return name.starts_with("ssl.") || name.starts_with("sasl.") || name == "security.providers";
}

/// Whether registry::load_properties reads the property, so that it has an effect although this client skips it.
bool is_for_registry(std::string_view name) noexcept {
  return name.starts_with("schema.registry.") || name.starts_with("basic.auth.") || name.starts_with("bearer.auth.");
}

/// Whether this is no property of any program, nor a misprint of one.
bool is_no_name(std::string_view text) {
  if (client::value_references::is_declaration(text) || any_client_has(text) || client::find_memberless(text) ||
      client::is_foreign(text)) {
    return false;
  }
  return text.find('.') == std::string_view::npos || meant_by(text, client::all_config_keys()).empty();
}

bool ends_with_semicolon(std::string_view text) noexcept {
  return trimmed_back(text, " \t\r\n\f").ends_with(';');
}

/// How many of the properties behind this one are the rest of its value, because backslashes are missing.
std::size_t count_torn_off(const std::vector<property>& properties, std::size_t at) {
  const std::string_view value = properties[at].value;
  const bool is_login =
      properties[at].key == "sasl.jaas.config" && !value.starts_with("${") && !ends_with_semicolon(value);
  const bool is_pem =
      value.find("-----BEGIN ") != std::string_view::npos && value.find("-----END ") == std::string_view::npos;
  if (!is_login && !is_pem) return 0;
  std::size_t count = 0;
  for (bool is_open = true; is_open && at + count + 1 < properties.size();) {
    const property& next = properties[at + count + 1];
    if (!is_no_name(next.key)) break;
    ++count;
    is_open = is_login ? !ends_with_semicolon(next.value.empty() ? next.key : next.value) : next.key != "-----END";
  }
  return count;
}

/// Sets a configuration from the properties of one file.
template <class Config>
class file_settings {
 public:
  file_settings(Config& config, const std::vector<property>& properties, const std::vector<property>& winning,
                client::file_texts& texts)
      : config_(config), references_(properties, texts), winning_(winning) {
    const security_config said = outline_of(properties, winning, references_);
    is_plain_ = said.protocol == security_protocol::plaintext;
    logs_in_ = !is_plain_ && said.protocol != security_protocol::ssl;
    lacks_mechanism_ = logs_in_ && client::check_login_setting(said, "sasl.mechanism");
    const bool may_log_in = logs_in_ || !(sets(properties, protocol_key) || sets(winning, protocol_key));
    may_use_kerberos_ = may_log_in && (said.mechanism.empty() || said.mechanism == "GSSAPI");
  }

  [[nodiscard]] error take(const property& each) {
    if (client::value_references::is_declaration(each.key)) return references_.check_declaration(each);
    if (is_plain_ && is_for_protection(each.key)) return {};
    if (has(config_, each.key)) {
      if (loses(each.key)) return {};
      error failure = take_known(each);
      if (each.key.starts_with(kerberos) && !may_use_kerberos_) return {};
      return failure || !logs_in_ ? failure
                                  : client::check_login_setting(config_.connection.security, key_of(each.key));
    }
    if (any_client_has(each.key) || is_for_registry(each.key)) return {};
    if (!client::find_memberless(each.key) && client::is_foreign(each.key)) {
      if (config_.log) config_.log(log_level::debug, each.key + ": is not a Kafka client property and is ignored");
      return {};
    }
    if (const client::memberless_property* known = client::find_memberless(each.key)) {
      if (known->refusal.empty() || !known->concerns(client_name<Config>())) return {};
      if (each.key.starts_with(kerberos) && !may_use_kerberos_) return {};
      if (std::string handler; each.key == handler_key && !references_.resolve(each.value, handler))
        has_strimzi_handler_ = trimmed(handler, " \t") == client::strimzi_handler;
      return lacks_mechanism_ && each.key.ends_with(".callback.handler.class") ? error() : set_from(each, config_);
    }
    // A word alone may be the rest of a password, and = the padding of one in base64.
    const bool has_value = each.value.find_first_not_of('=') != std::string::npos;
    return unknown_property(each.key, "", client::all_config_keys(), has_value);
  }

  [[nodiscard]] bool is_plain() const noexcept { return is_plain_; }
  [[nodiscard]] bool has_strimzi_handler() const noexcept { return has_strimzi_handler_; }

  /// Whether the property asks for TLS or a login. One that cannot be read may do so.
  [[nodiscard]] bool asks_for_protection(const property& protocol) const {
    std::string value;
    return references_.resolve(protocol.value, value) || client::letters_of(value) != "plaintext";
  }

 private:
  /// Sets the property in `config`, which may be a copy. An error does not repeat what was read through a reference.
  error set_from(const property& each, Config& config) const {
    std::string value;
    if (error failure = references_.resolve(each.value, value)) return failure.with_context(each.key);
    error failure = set(config, each.key, value);
    if (value == each.value || error_parts::remedy_of(failure) != remedy::value) return failure;
    return {client_errc::invalid_config, each.key + ": the referenced value is not valid"};
  }

  error take_known(const property& each) {
    const std::string key(key_of(each.key));
    const auto [before, is_new] = said_.try_emplace(key, &each);
    if (is_new || before->second->key == each.key) {
      before->second = &each;
      return set_from(each, config_);
    }
    Config changed = config_;
    if (error failure = set_from(each, changed)) return failure;
    bool agree = true;
    with_row(changed, key, [&](const auto& row, const auto&) { agree = has_same(row, changed); });
    if (agree || yields(each.key)) return {};
    if (!yields(before->second->key)) {
      return {client_errc::invalid_config, each.key + ": is an alias of " + before->second->key + " on line " +
                                               std::to_string(before->second->line) + ", which has a different value"};
    }
    before->second = &each;
    config_ = std::move(changed);
    return {};
  }

  bool loses(std::string_view name) const {
    return std::any_of(winning_.begin(), winning_.end(),
                       [&](const property& each) { return replaces(key_of(each.key), key_of(name)); });
  }

  static bool yields(std::string_view name) noexcept {
    const client::property_alias* alias = client::find_alias(name);
    return alias && alias->yields;
  }

  bool has_same(const client::config_row<Config>& row, const Config& other) const {
    return client::same_member(row, config_, other);
  }
  bool has_same(const client::config_row<connection_config>& row, const Config& other) const {
    return client::same_member(row, config_.connection, other.connection);
  }
  bool has_same(const client::config_row<security_config>& row, const Config& other) const {
    return client::same_member(row, config_.connection.security, other.connection.security);
  }

  Config& config_;
  client::value_references references_;
  /// Whether the file selects plain connections. Its settings for TLS and SASL then have no effect, as in Java.
  bool is_plain_ = false;
  bool logs_in_ = false;
  /// Then Java's classes and the settings for that mechanism need no advice of their own.
  bool lacks_mechanism_ = false;
  /// Whether the client may log in, with GSSAPI or without a mechanism. Otherwise Kerberos settings cause no errors.
  bool may_use_kerberos_ = false;
  bool has_strimzi_handler_ = false;
  const std::vector<property>& winning_;
  /// For each key, the property that was used last, under any of its names.
  std::map<std::string, const property*> said_;
};

/// What probably spoils a value that is refused.
std::string_view hint_about(std::string_view value) noexcept {
  if (value.find(" #") != std::string_view::npos) return " (a comment must be on its own line)";
  const bool is_quoted =
      value.size() > 1 && value.front() == value.back() && (value.front() == '"' || value.front() == '\'');
  return is_quoted ? " (the quotes are part of the value)" : "";
}

error wrong_format(const char* what) {
  return {client_errc::invalid_config, std::string(what) + "; expected a properties file with lines such as acks=all"};
}

/// Recognizes files in which each line would be an error.
error check_format(const std::vector<property>& properties) {
  const auto is_for_shell = [](const property& each) { return each.key == "export"; };
  const bool is_json = !properties.empty() && properties.front().key.starts_with('{');
  if (!is_json && std::none_of(properties.begin(), properties.end(), is_for_shell)) return {};
  return wrong_format(is_json ? "looks like JSON" : "looks like a shell script");
}

/// Sets the properties one by one, and adds what is wrong with them to the mistakes of `content`.
template <class Config>
void set_all(client::file_content& content, file_settings<Config>& settings) {
  const std::vector<property>& properties = content.properties;
  bool has_continued = false;
  for (std::size_t at = 0; at < properties.size(); ++at) {
    const error failure = settings.take(properties[at]);
    const std::size_t torn_off = count_torn_off(properties, at);
    // A value of many lines is one mistake.
    const bool is_known =
        error_parts::remedy_of(failure) == remedy::continued_value && std::exchange(has_continued, true);
    // What is wrong with half a login may be right with the whole.
    if (failure && !is_known && (torn_off == 0 || properties[at].key != "sasl.jaas.config"))
      content.mistakes.push_back(
          {properties[at].line, failure.cause() + std::string(hint_about(properties[at].value))});
    if (torn_off > 0) {
      content.mistakes.push_back({properties[at + 1].line,
                                  "seems to continue the value of " + properties[at].key +
                                      "; in a multi-line value, every line except the last must end with a backslash"});
      at += torn_off;
    }
  }
}

/// A transactional id that is meant for another program's producers must not forbid a plain send.
void offer_transactions(client::file_content& content, const std::vector<property>& winning, producer_config& config) {
  const auto id = std::find_if(content.properties.rbegin(), content.properties.rend(),
                               [](const property& each) { return each.key == transactional_key; });
  if (id == content.properties.rend() || !content.optional_lines.contains(id->line) ||
      sets(winning, transactional_key) || config.transactional_id.empty())
    return;
  config.transactions_optional = true;
  if (!client::is_idempotent(config))
    content.mistakes.push_back({id->line, "transactional.id: transactions need idempotence and acks=all"});
}

/// A security.protocol that is only for somebody else is a mistake if this client would connect in plain text.
template <class Config>
void check_protocols_elsewhere(client::file_content& content, const std::vector<property>& winning,
                               const file_settings<Config>& settings, const Config& config) {
  if (config.connection.security.protocol != security_protocol::plaintext || sets(content.properties, protocol_key) ||
      sets(winning, protocol_key)) {
    return;
  }
  for (const property& each : content.protocols_elsewhere) {
    if (!settings.asks_for_protection(each)) continue;
    content.optional_lines.erase(each.line);
    content.mistakes.push_back({each.line, each.key + ": does not apply to this client, which would connect in "
                                                      "plaintext: set security.protocol for this client as well"});
  }
}

template <class Config>
error load(const std::string& path, Config& config, const load_options& options) {
  client::file_texts own;
  client::file_texts& texts = options.texts ? *options.texts : own;
  std::vector<std::string> own_mistakes;
  std::vector<std::string>& mistakes = options.mistakes ? *options.mistakes : own_mistakes;
  mistakes.clear();
  if (options.skipped) options.skipped->clear();
  const auto refused = [&](const error& why) {
    mistakes = {why.cause()};
    return why.with_context(path);
  };
  std::string text;
  if (const error failure = client::append_file(path, texts, text)) return refused(failure);
  std::vector<property> properties;
  if (const error failure = parse_properties(text, properties)) return refused(failure);
  if (const error failure = check_format(properties)) return refused(failure);

  // A skipped line may have overridden others, so the file is read again until no more lines are skipped.
  Config changed;
  std::set<std::size_t> skipped_lines;
  std::vector<std::string> skipped;
  for (bool again = true; again;) {
    client::file_content content;
    if (const error failure =
            client::read_layout(client_name<Config>(), text, properties, options.winning, skipped_lines, content))
      return refused(failure);
    changed = config;
    file_settings<Config> settings(changed, content.properties, options.winning, texts);
    set_all(content, settings);
    if constexpr (std::is_same_v<Config, producer_config>) offer_transactions(content, options.winning, changed);
    check_protocols_elsewhere(content, options.winning, settings, changed);
    if (settings.is_plain()) client::choose_plaintext(changed.connection.security, changed.bootstrap_servers);
    if (settings.has_strimzi_handler()) client::admit_strimzi_variables(changed.connection.security);
    mistakes.clear();
    again = false;
    for (const client::file_content::mistake& each : content.mistakes) {
      const bool skips = content.optional_lines.contains(each.line) && skipped_lines.insert(each.line).second;
      (skips ? skipped : mistakes).push_back("line " + std::to_string(each.line) + ": " + each.cause);
      again = again || skips;
    }
  }
  if (!mistakes.empty() && client::looks_like_yaml(text)) return refused(wrong_format("looks like YAML"));
  if (!mistakes.empty()) return {client_errc::invalid_config, path + ": " + join_list(mistakes, "; ")};
  for (const property& each : options.winning)
    client::yield_login(changed.connection.security, key_of(each.key), each.value);
  config = std::move(changed);
  if (options.skipped) {
    *options.skipped = std::move(skipped);
  } else if (!skipped.empty()) {
    client::warn_of_setting(config.log, path + ": skipped " + join_list(skipped, "; "));
  }
  return {};
}

}  // namespace

error set_property(producer_config& config, std::string_view key, std::string_view value) {
  return set(config, key, value);
}
error set_property(consumer_config& config, std::string_view key, std::string_view value) {
  return set(config, key, value);
}
error set_property(admin_config& config, std::string_view key, std::string_view value) {
  return set(config, key, value);
}

bool has_property(const producer_config& config, std::string_view key) noexcept {
  return has(config, key);
}
bool has_property(const consumer_config& config, std::string_view key) noexcept {
  return has(config, key);
}
bool has_property(const admin_config& config, std::string_view key) noexcept {
  return has(config, key);
}

error resolve_value(const std::vector<property>& properties, const property& one, std::string& value) {
  client::file_texts texts;
  return client::value_references(properties, texts).resolve(one.value, value).with_context(one.key);
}

bool is_secret_property(std::string_view key) noexcept {
  bool hidden = true;
  const auto look = [&](const auto& row, const auto& owner) {
    using owner_type = std::remove_cvref_t<decltype(owner)>;
    hidden = std::holds_alternative<secret owner_type::*>(row.member);
  };
  const std::string_view name = key_of(key);
  const producer_config producer;
  const consumer_config consumer;
  const admin_config admin;
  if (with_row(producer, name, look) || with_row(consumer, name, look) || with_row(admin, name, look)) return hidden;
  const client::memberless_property* known = client::find_memberless(name);
  return !known || known->name.ends_with('*');
}

error load_properties(const std::string& path, producer_config& config, const load_options& options) {
  return load(path, config, options);
}
error load_properties(const std::string& path, consumer_config& config, const load_options& options) {
  return load(path, config, options);
}
error load_properties(const std::string& path, admin_config& config, const load_options& options) {
  return load(path, config, options);
}

}  // namespace kafka
