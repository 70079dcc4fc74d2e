// SPDX-License-Identifier: Apache-2.0
// Collects a configuration's SASL settings from all properties that can hold them, and checks them before anything is
// sent. Does no I/O.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include <kafka/error.hpp>
#include <kafka/secret.hpp>
#include <kafka/security.hpp>

#include "net/sasl/aws_login.hpp"
#include "net/sasl/oidc_request.hpp"

namespace kafka::client {

/// The OpenID provider or metadata service from which the client requests OAuth tokens.
struct token_endpoint {
  net::oidc_client client = {};
  /// SASL extensions that are sent to the brokers together with each token.
  std::map<std::string, std::string> extensions = {};
  /// The TLS settings for the provider: which certificates to trust, and the client's own certificate. Only the TLS
  /// members are set.
  security_config tls = {};
};

/// A file with an OAuth token, which another program keeps up to date.
struct token_file {
  std::string path = {};
  std::map<std::string, std::string> extensions = {};
};

/// The settings for authenticating to Amazon MSK with AWS access keys.
struct aws_access {
  net::aws_login_settings login = {};
  /// The TLS settings for AWS STS, which issues temporary keys for IAM roles.
  security_config tls = {};
};

/// Where the tickets for GSSAPI come from.
struct kerberos_settings {
  std::string service = "kafka";
  /// If empty, the principal is taken from the keytab or the ticket cache.
  std::string principal = {};
  /// The path of a keytab; empty: none.
  std::string keytab = {};
  /// Whether to use a ticket cache. The keytab, if there is one too, is used when the cache has no valid ticket.
  bool uses_cache = true;
  /// The name of the ticket cache; empty: the default one.
  std::string cache = {};
};

struct login_settings {
  /// The SASL mechanism; OAUTHBEARER if the configuration says AWS_MSK_IAM. If it is empty, the client does not use
  /// SASL, and no other member is set.
  std::string mechanism = {};
  /// For PLAIN and SCRAM, `username` and `password` are empty if the user's credentials_provider is set.
  std::string username = {};
  secret password = {};
  /// With sasl.mechanism=OAUTHBEARER, either `endpoint` or `file` is set, unless the user has set a token_provider.
  std::optional<token_endpoint> endpoint = {};
  std::optional<token_file> file = {};
  /// Set if sasl.mechanism is AWS_MSK_IAM.
  std::optional<aws_access> aws = {};
  /// Set if the mechanism is GSSAPI.
  std::optional<kerberos_settings> kerberos = {};
  /// A warning about unsafe or ignored settings, to be logged once. Empty if there is none.
  std::string warning = {};
};

/// Checks the single setting `key`, independently of all other settings and of build options. Only sasl.mechanism and
/// sasl.jaas.config are checked; any other key passes. Errors: invalid_config, naming the property.
[[nodiscard]] error check_login_setting(const security_config& config, std::string_view key);

/// Errors: invalid_config, naming the property and what to do; unsupported_feature, naming the build option.
[[nodiscard]] error read_login_settings(const security_config& config, login_settings& out);

}  // namespace kafka::client
