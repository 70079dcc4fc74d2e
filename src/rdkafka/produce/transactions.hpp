// SPDX-License-Identifier: Apache-2.0
// The calls for transactions, with the states and the kinds of errors that programs know.
#pragma once

#include <atomic>
#include <cstdint>
#include <mutex>
#include <string>

#include "client/produce/transaction.hpp"
#include "rdkafka/base/errors.hpp"
#include "rdkafka/handle/handle.hpp"

namespace kafka::rdkafka {

/// Thread-safe. The caller owns the errors that are returned.
class transactions {
 public:
  explicit transactions(rd_kafka_t& client)
      : client_(client), state_(client.conf->texts.is_set("transactional.id") ? state::fresh : state::off) {}

  /// A call that timed out goes on. Until it is repeated, others conflict with it.
  rd_kafka_error_t* call(const char* name, client::transaction_call::any what, int timeout_ms);
  [[nodiscard]] bool may_send() const noexcept {
    const state now = state_.load(std::memory_order_relaxed);
    return now == state::off || now == state::open;
  }
  /// The transaction can only be aborted, or the producer has ended.
  void on_failure(rd_kafka_resp_err_t code, const std::string& text, bool is_fatal);
  void on_failure(const error& why);
  [[nodiscard]] const char* state_name() const noexcept;

 private:
  enum class state : std::uint8_t { off, fresh, ready, open, committing, aborting, must_abort };

  // With the lock.
  [[nodiscard]] rd_kafka_error_t* failure() const;
  [[nodiscard]] rd_kafka_error_t* enter(const char* name, const client::transaction_call::any& what);
  // Without.
  [[nodiscard]] error run(client::transaction_call::any what, steady_time end);

  rd_kafka_t& client_;
  std::mutex mutex_;
  std::atomic<state> state_;  // changes under the lock
  rd_kafka_error_t abort_reason_;
  std::string unfinished_;  // the name of a call
  bool is_calling_ = false;
};

}  // namespace kafka::rdkafka
