// SPDX-License-Identifier: Apache-2.0
// The login settings of a configuration, from all properties that can hold them, checked before anything is sent. Pure.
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

/// The OpenID provider that issues tokens for a client's id and secret.
struct token_endpoint {
  net::oidc_client client = {};
  /// SASL extensions that are sent with its tokens.
  std::map<std::string, std::string> extensions = {};
  /// The TLS settings for the provider: which certificates to trust, and the client's own. Only the TLS members are
  /// set.
  security_config tls = {};
};

/// A file with a token, which somebody else keeps up to date.
struct token_file {
  std::string path = {};
  std::map<std::string, std::string> extensions = {};
};

/// The login to Amazon MSK with access keys of AWS.
struct aws_access {
  net::aws_login_settings login = {};
  /// The TLS settings for the service that hands out keys of roles.
  security_config tls = {};
};

/// Where the tickets for GSSAPI come from.
struct kerberos_settings {
  std::string service = "kafka";
  /// Empty: that of the keytab or the cache.
  std::string principal = {};
  /// The path of a keytab; empty: none.
  std::string keytab = {};
  /// Whether to use a ticket cache. The keytab, if there is one too, is used when the cache has no valid ticket.
  bool uses_cache = true;
  /// The name of the ticket cache; empty: the default one.
  std::string cache = {};
};

struct login_settings {
  /// Empty: the client does not log in to brokers, and nothing else is set. OAUTHBEARER for AWS_MSK_IAM.
  std::string mechanism = {};
  /// Both are empty if the user's credentials_provider is set.
  std::string username = {};
  secret password = {};
  /// One of these with OAUTHBEARER, unless the user's own token provider is set.
  std::optional<token_endpoint> endpoint = {};
  std::optional<token_file> file = {};
  /// With AWS_MSK_IAM.
  std::optional<aws_access> aws = {};
  /// With GSSAPI.
  std::optional<kerberos_settings> kerberos = {};
  /// A warning to log once; empty: none.
  std::string warning = {};
};

/// Whether any build of this client can use one setting, whatever the others are: sasl.mechanism or sasl.jaas.config;
/// all others can be used. Errors: invalid_config, as below.
[[nodiscard]] error check_login_setting(const security_config& config, std::string_view key);

/// Errors: invalid_config, naming the property and what to do; unsupported_feature, naming the build option.
[[nodiscard]] error read_login_settings(const security_config& config, login_settings& out);

}  // namespace kafka::client
