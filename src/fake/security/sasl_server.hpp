// SPDX-License-Identifier: Apache-2.0
// The broker's side of a login over SaslAuthenticate, with Kafka's own answers. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include <kafka/broker_errc.hpp>
#include <kafka/secret.hpp>

#include "base/time.hpp"

namespace kafka::fake {

/// The result of checking an OAUTHBEARER token.
struct token_verdict {
  /// The owner of the token; empty: the token is refused.
  std::string user = {};
  /// The status in the response to a refused token.
  std::string status = "invalid_token";
};

/// What brokers store of a password for SCRAM.
struct scram_credential {
  std::int32_t iterations = 4'096;
  std::string salt = {};
  /// Empty: to be computed from the account's password.
  secret salted = {};
};

/// The users that may log in.
struct sasl_accounts {
  /// By name, for PLAIN and SCRAM.
  std::map<std::string, secret> passwords = {};
  /// For OAUTHBEARER; unset: every token is refused.
  std::function<token_verdict(std::string_view token, const std::map<std::string, std::string>& extensions)> judge = {};
  /// What AlterUserScramCredentials set, by user and mechanism; without a value: deleted. All others follow from the
  /// passwords.
  std::map<std::pair<std::string, std::string>, std::optional<scram_credential>> altered = {};
  /// Until when a node acts as if it knew no user and no token; node 0 stands for all that have no entry.
  std::map<std::int32_t, steady_time> rejected_until = {};

  /// See fake_cluster::reject_logins.
  void reject_until(steady_time until, std::int32_t node);
  /// The accounts with which this node checks a login that begins now.
  [[nodiscard]] const sasl_accounts& known_to(std::int32_t node, steady_time now) const;
  /// Nothing if the user cannot log in with this mechanism.
  [[nodiscard]] std::optional<scram_credential> scram_of(const std::string& user, const std::string& mechanism) const;
  /// The users that have or had a password, for SCRAM at least.
  [[nodiscard]] std::set<std::string> names() const;
};

/// One login.
class sasl_server {
 public:
  /// The response to send. After an error, the connection closes. `user` is set when the login is done.
  struct step {
    std::string bytes = {};
    broker_errc code = broker_errc::none;
    std::string text = {};
    bool is_done = false;
    std::string user = {};
  };

  virtual ~sasl_server() = default;
  /// Takes the bytes of a SaslAuthenticate request.
  [[nodiscard]] virtual step received(std::string_view bytes) = 0;
};

/// Creates the server for a login that SaslHandshake began. Null if this build does not support the mechanism:
/// UNSUPPORTED_SASL_MECHANISM. `accounts` must outlive the result. `nonce`: printable ASCII without commas, never the
/// same twice. `is_again`: the connection is already logged in (KIP-368).
[[nodiscard]] std::unique_ptr<sasl_server> make_sasl_server(std::string_view mechanism, const sasl_accounts& accounts,
                                                            std::string_view nonce, bool is_again = false);

/// Kafka's refusal for all cases in which it does not tell the client the reason.
[[nodiscard]] sasl_server::step refuse_login(std::string_view mechanism, bool is_again);

}  // namespace kafka::fake
