// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include <kafka/log.hpp>
#include <kafka/metrics.hpp>

#include "base/time.hpp"
#include "base/timed_list.hpp"
#include "client/cluster/broker_directory.hpp"
#include "client/cluster/network_actions.hpp"
#include "client/runtime/broker_monitor.hpp"
#include "system/thread.hpp"

namespace kafka::client {

/// Watches what passes between a core and its connections: counts the connections, and reports each request to
/// connection_config::on_request. Only the const functions may be called outside the strand.
class traffic_meter {
 public:
  /// `monitor` must outlive this.
  traffic_meter(std::string client_id, request_observer on_request, log_handler log, const broker_monitor& monitor);

  /// Makes snapshots include the CPU time of `io_thread`. Call it before the first snapshot. The thread object must
  /// exist as long as snapshots are taken.
  void measure(const system::thread& io_thread) noexcept { io_thread_ = &io_thread; }
  /// Call it with the actions of each step of the core, before they are carried out.
  void on_step(const network_actions& step, const broker_directory& brokers);
  /// Call it for each event of a connection, before the core gets the event.
  void on_event(connection_id connection, const net::connection_event& what);
  /// Call it for a request that was withdrawn before it was sent. The request is not reported to `on_request`.
  void forget(request_id request);
  /// Call it when the client has shut down. Ends all connections, and reports the pending requests as failed with
  /// `why`.
  void on_end(const error& why);

  /// Stops the calls of `on_request`. An asynchronous client finishes shutting down after its destructor has returned,
  /// when the objects that `on_request` refers to may be gone.
  void silence() const noexcept { is_silent_.store(true); }

  [[nodiscard]] connection_counts connections() const {
    const std::lock_guard lock(mutex_);
    return counts_;
  }
  /// Returns `snapshot` with the connection counts and the client id filled in. Also fills in the cluster id, the
  /// broker states and the IO thread's CPU time, if `Metrics` has members for them.
  template <class Metrics>
  [[nodiscard]] Metrics added_to(Metrics snapshot) const {
    if constexpr (requires { snapshot.broker_states; }) {
      snapshot.broker_states = monitor_.states(std::chrono::steady_clock::now());
    } else if constexpr (requires { snapshot.brokers; }) {
      for (const auto& [id, state] : monitor_.states(std::chrono::steady_clock::now())) {
        if (const auto found = snapshot.brokers.find(id); found != snapshot.brokers.end()) found->second.state = state;
      }
    }
    if constexpr (requires { snapshot.io_thread_cpu_us; }) {
      if (io_thread_) snapshot.io_thread_cpu_us = static_cast<std::uint64_t>(io_thread_->processor_time().count());
    }
    const std::lock_guard lock(mutex_);
    snapshot.connections = counts_;
    snapshot.client_id = client_id_;
    if constexpr (requires { snapshot.cluster_id; }) snapshot.cluster_id = cluster_id_;
    return snapshot;
  }

 private:
  struct link {
    connection_id id = 0;
    std::string host;
    std::int32_t port = 0;
    bool is_ready = false;
    /// The core has requested the close, so the end of this connection does not count as a failure.
    bool is_closing = false;
  };
  struct open_request {
    request_id id = 0;
    request_observation known;
    std::string host;
    steady_time queued_at{};
  };

  /// Null for a connection that has ended.
  [[nodiscard]] link* find(connection_id connection);
  void begin_request(const action::send_request& send, const broker_directory& brokers);
  void end_request(request_id id, std::uint64_t response_bytes, const error* failure);
  void end_link(const link& ended, const net::event::closed& how);

  const std::string client_id_;
  const request_observer on_request_;
  const log_handler log_;
  const broker_monitor& monitor_;
  const system::thread* io_thread_ = nullptr;
  std::vector<link> links_;
  /// The requests that have not ended yet. Empty if there is no `on_request`.
  timed_list<open_request> requests_;
  /// A response that has arrived but is not reported yet. The core's next step shows whether it could be decoded.
  struct arrived_response {
    connection_id connection = 0;
    request_id request = 0;
    std::uint64_t bytes = 0;
  };
  std::optional<arrived_response> arrived_;

  mutable std::mutex mutex_;  // guards the next two; the strand alone writes, so it may read without the lock
  connection_counts counts_;
  std::string cluster_id_;

  mutable std::atomic<bool> is_silent_{false};
};

}  // namespace kafka::client
