// SPDX-License-Identifier: Apache-2.0
// Tokens and passwords, which the application may set at any time.
#pragma once

#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include <kafka/security.hpp>

#include "rdkafka/handle/handle.hpp"

namespace kafka::rdkafka {

/// Thread-safe.
class logins {
 public:
  explicit logins(rd_kafka_t& client);

  /// Whether the client logs in with OAUTHBEARER, and does not fetch its tokens from an OpenID provider.
  [[nodiscard]] bool has_own_tokens() const noexcept { return has_own_tokens_; }
  /// Whether questions() is a queue of its own.
  [[nodiscard]] bool has_sasl_queue() const noexcept { return has_sasl_queue_; }
  /// Where the application is asked for tokens.
  [[nodiscard]] const queue_ptr& questions() const noexcept { return questions_; }
  /// Asks for a token if that is due. Returns when to call it again.
  steady_time tick(steady_time now);
  /// Answers as soon as there is a valid token.
  void want_token(token_answer answer);
  void set_token(bearer_token token);
  void set_failure(const std::string& text);
  void end();

  void change_account(sasl_credentials to);
  /// Empty: that of the configuration holds.
  [[nodiscard]] std::optional<sasl_credentials> changed_account();

 private:
  void make_unsecured_token();

  rd_kafka_t& client_;
  const bool has_own_tokens_;
  const bool has_sasl_queue_;
  const queue_ptr questions_;
  std::mutex mutex_;
  bearer_token token_;
  std::string failure_;
  steady_time ask_at_;
  std::vector<token_answer> waiting_;
  std::optional<sasl_credentials> account_;
};

}  // namespace kafka::rdkafka
