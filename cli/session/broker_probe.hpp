// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <optional>
#include <stop_token>
#include <thread>
#include <vector>

#include <kafka/admin.hpp>

namespace kafka::cli {

/// Finds out whether brokers that owe a client a response are there at all. It sends them ApiVersions, which needs no
/// permission and no work, on connections of its own. It has no connection or thread before the first call of ask().
class broker_probe {
 public:
  broker_probe() = default;
  broker_probe(const broker_probe&) = delete;
  broker_probe& operator=(const broker_probe&) = delete;
  ~broker_probe();

  /// Makes the probe connect like the client with this configuration. Call it before ask().
  template <class Config>
  void connect_like(const Config& client) {
    config_.bootstrap_servers = client.bootstrap_servers;
    config_.client_id = client.client_id;
    config_.connection = client.connection;
  }

  /// Starts a round of requests to these brokers, unless one is running or has just ended. Does not wait.
  void ask(std::vector<std::int32_t> brokers);
  /// In how many rounds every broker has responded. Thread-safe.
  [[nodiscard]] std::uint64_t rounds_answered() const noexcept { return answered_.load(std::memory_order_relaxed); }

 private:
  void run(const std::stop_token& stop, admin& client);

  admin_config config_;
  std::optional<admin> client_;
  std::mutex mutex_;
  std::condition_variable_any asked_;
  /// The brokers of the current round; empty between rounds.
  std::vector<std::int32_t> brokers_;
  std::atomic<std::uint64_t> answered_{0};
  /// The last member, so that the thread ends before anything that it uses.
  std::jthread thread_;
};

}  // namespace kafka::cli
