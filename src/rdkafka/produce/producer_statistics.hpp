// SPDX-License-Identifier: Apache-2.0
// What a producer reports for the statistics.
#pragma once

#include <chrono>
#include <map>
#include <mutex>
#include <string>

#include "client/engine/producer_engine.hpp"
#include "client/produce/producer_identity.hpp"
#include "rdkafka/handle/statistics.hpp"

namespace kafka::rdkafka {

/// Thread-safe.
class producer_statistics {
 public:
  /// Unless `is_wanted`, it counts nothing.
  explicit producer_statistics(bool is_wanted) noexcept : is_wanted_(is_wanted) {}

  void on_identity(const client::producer_identity& now);
  void on_delivery(const client::producer_batch& batch);
  void on_fatal_error();

  /// The topics and brokers. Starts new windows. Only for one thread, which is not the engine's.
  [[nodiscard]] role_statistics take(client::producer_engine& engine);
  /// Without the transaction.
  [[nodiscard]] idempotence_statistics identity();

 private:
  struct batch_windows {
    window bytes, messages;
  };

  const bool is_wanted_;
  client::produce_status last_;
  std::mutex mutex_;
  std::map<std::string, batch_windows> windows_;
  idempotence_statistics identity_;
  bool has_failed_ = false;
};

}  // namespace kafka::rdkafka
