// SPDX-License-Identifier: Apache-2.0
// A handle with what it needs to reach a cluster.
#pragma once

#include <memory>
#include <mutex>
#include <shared_mutex>

#include "rdkafka/cluster/brokers.hpp"
#include "rdkafka/cluster/known_leaders.hpp"
#include "rdkafka/cluster/logins.hpp"
#include "rdkafka/handle/handle.hpp"

namespace kafka::client {
class admin_engine;
}

namespace kafka::rdkafka {

/// Every handle is one. Thread-safe.
class cluster_client : public rd_kafka_s {
 public:
  cluster_client(const cluster_client&) = delete;
  cluster_client(cluster_client&&) = delete;
  cluster_client& operator=(const cluster_client&) = delete;
  cluster_client& operator=(cluster_client&&) = delete;

  [[nodiscard]] static cluster_client& of(rd_kafka_t& handle) noexcept { return static_cast<cluster_client&>(handle); }

  [[nodiscard]] broker_table& brokers() noexcept { return brokers_; }
  [[nodiscard]] logins& login() noexcept { return login_; }
  /// Only brokers that offset queries have learned of.
  [[nodiscard]] known_leaders& leaders() noexcept { return leaders_; }
  /// Made when first needed. Throws kafka::error if the system refuses a thread or a file.
  [[nodiscard]] client::admin_engine& administration();
  /// Held by a call that may still wait when the client is destroyed; the client's end waits until it has returned.
  [[nodiscard]] std::shared_lock<std::shared_mutex> keep_alive() { return std::shared_lock(waiting_calls_); }

 protected:
  cluster_client(rd_kafka_type_t what, const rd_kafka_conf_t& settings)
      : rd_kafka_s(what, settings), brokers_(*this), login_(*this) {}
  ~cluster_client() = default;

  /// Admin calls that are under way fail, and so do later ones.
  void end_admin_calls();
  void wait_for_calls() { (void)std::unique_lock(waiting_calls_); }
  void release_admin_engine() { administration_.reset(); }

 private:
  broker_table brokers_;
  logins login_;
  known_leaders leaders_;
  std::shared_mutex waiting_calls_;
  std::mutex making_;  // guards administration_
  std::shared_ptr<client::admin_engine> administration_;
};

[[nodiscard]] inline broker_table& brokers_of(rd_kafka_t& client) noexcept {
  return cluster_client::of(client).brokers();
}
[[nodiscard]] inline logins& logins_of(rd_kafka_t& client) noexcept {
  return cluster_client::of(client).login();
}

}  // namespace kafka::rdkafka
