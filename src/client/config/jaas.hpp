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

/// A login module and its options. Those of Strimzi's OAuth library (`oauth.client.id`) have the names of Kafka's own
/// (`clientId`) if there are such.
struct jaas_entry {
  std::string module;
  std::map<std::string, secret, std::less<>> options;
};

/// Accepts what Kafka's own parser accepts, except values that begin with a typographic quote, and also no-break spaces
/// and unquoted values that begin with a digit. Errors (invalid_config) say what is wrong and where, but never quote
/// the text, which may be a password.
[[nodiscard]] error parse_jaas(std::string_view text, jaas_entry& out);

/// Whether the SASL mechanism is GSSAPI. It is Java's default, so Kerberos settings select it if no mechanism is set.
[[nodiscard]] bool uses_kerberos(const security_config& config);

/// Removes from `config` what contradicts a property that is set next: the same value in sasl.jaas.config, or the
/// values that a new sasl.jaas.config has.
void yield_login(security_config& config, std::string_view key, std::string_view value);

}  // namespace kafka::client
