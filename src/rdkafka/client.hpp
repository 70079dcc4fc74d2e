// SPDX-License-Identifier: Apache-2.0
// A whole client: its parts and threads, from their start to their end.
#pragma once

#include <atomic>
#include <memory>
#include <mutex>

#include <librdkafka/rdkafka_mock.h>

#include "rdkafka/cluster/cluster_client.hpp"
#include "system/thread.hpp"

namespace kafka::rdkafka {

class client_instance final : public cluster_client {
 public:
  client_instance(rd_kafka_type_t what, const rd_kafka_conf_t& settings);
  client_instance(const client_instance&) = delete;
  client_instance(client_instance&&) = delete;
  client_instance& operator=(const client_instance&) = delete;
  client_instance& operator=(client_instance&&) = delete;
  ~client_instance();

  [[nodiscard]] static client_instance& of(rd_kafka_t& handle) noexcept {
    return static_cast<client_instance&>(handle);
  }
  /// Whether all clients of the process were destroyed before `end`.
  [[nodiscard]] static bool wait_for_all(steady_time end);

  /// Makes the parts and their threads. Throws if the configuration does not work.
  /// `shares`: the client of an rd_kafka_share_t, which is neither producer nor consumer.
  void start(const conf_interceptors& from, bool shares = false);
  /// Throws std::system_error if the thread cannot be started.
  void start_background();
  /// The brokers of a client with test.mock.num.brokers; otherwise null.
  [[nodiscard]] rd_kafka_mock_cluster_t* mock() const noexcept { return mock_.get(); }

 private:
  void serve_background();
  void emit_statistics();
  void keep_time();

  std::shared_ptr<rd_kafka_mock_cluster_t> mock_;
  std::atomic<bool> is_over_{false};
  std::atomic<bool> has_last_results_{false};  // the background thread ends when it has served them
  std::mutex starting_;                        // guards the start of background_thread_
  system::thread background_thread_;
  system::thread timer_;
};

}  // namespace kafka::rdkafka
