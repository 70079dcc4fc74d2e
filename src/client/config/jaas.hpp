// SPDX-License-Identifier: Apache-2.0
// Parses the text of sasl.jaas.config, in the form that Java's clients use: MODULE FLAG name="value" ... ;
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include <kafka/error.hpp>
#include <kafka/secret.hpp>
#include <kafka/security.hpp>

namespace kafka::client {

inline constexpr std::string_view kerberos_module = "com.sun.security.auth.module.Krb5LoginModule";
inline constexpr std::string_view strimzi_handler = "io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler";

/// A login module and its options. Options of Strimzi's OAuth library are stored under Kafka's name for the same
/// option, if there is one: `oauth.client.id` becomes `clientId`.
struct jaas_entry {
  std::string module;
  std::map<std::string, secret, std::less<>> options;
  /// Whether any option was written for Strimzi's OAuth library.
  bool is_for_strimzi = false;
};

/// Follows the syntax of Kafka's own parser. The main differences are that this function rejects values that begin with
/// a typographic quote, and accepts no-break spaces and unquoted values that begin with a digit. Errors
/// (invalid_config) say what is wrong and where, but never quote the text, which may contain a password.
[[nodiscard]] error parse_jaas(std::string_view text, jaas_entry& out);

/// The names of environment variables, by the options that they have set.
using option_variables = std::map<std::string, std::string, std::less<>>;

/// Sets or replaces options from the environment, as Strimzi's OAuth library does: `oauth.client.id` comes from the
/// variable OAUTH_CLIENT_ID, or else from the variable `oauth.client.id`. An empty variable counts.
[[nodiscard]] option_variables apply_strimzi_variables(jaas_entry& entry);

/// Lets Strimzi's variables apply to a login that has none of Strimzi's options. Call it if Strimzi's callback handler
/// is configured, of which `config` has no other record.
void admit_strimzi_variables(security_config& config);

/// Whether the SASL mechanism is GSSAPI. It is Java's default, so it also applies if no mechanism is set and either
/// sasl.jaas.config names Krb5LoginModule, or there are Kerberos settings but no sasl.jaas.config and no user name.
[[nodiscard]] bool uses_kerberos(const security_config& config);

/// Prepares `config` for the property `key`, which the caller is about to set, by removing what would conflict with it.
/// For sasl.jaas.config, clears the settings that the new text also contains. For any other key, removes the equivalent
/// option from sasl.jaas.config. For sasl.mechanism, switches to Kafka's login module for that mechanism, if any.
void yield_login(security_config& config, std::string_view key, std::string_view value);

}  // namespace kafka::client
