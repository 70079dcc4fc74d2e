// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>
#include <vector>

#include <kafka/metrics.hpp>

#include "base/time.hpp"
#include "client/cluster/broker_directory.hpp"
#include "client/cluster/network_actions.hpp"

namespace kafka::client {

class metadata;

/// Derives the state of each broker from what passes between a core and its connections. The time is an argument. Only
/// states() may be called outside the strand.
///
/// A broker that hangs keeps its connections open, so on one connection it looks like a slow one. While a response is
/// overdue, the monitor therefore sends ApiVersions, which needs no permission and no work, on a connection that the
/// core does not know. These checks begin with the first call of states(), so that an application that reads no metrics
/// adds no connection to an overloaded broker.
class broker_monitor {
 public:
  /// A response is overdue this long after the time that its request allows the broker to wait.
  static constexpr std::chrono::milliseconds patience{1000};
  /// A check may have to connect and log in first, over a long distance.
  static constexpr std::chrono::milliseconds check_patience{3500};
  /// How long a broker stays slow after a late response, so that it is not fine at the start of each request.
  static constexpr std::chrono::milliseconds slow_period{5000};
  /// From a sign of life to the next check, and from a failed connection.
  static constexpr std::chrono::milliseconds check_interval{1000};
  static constexpr std::chrono::milliseconds retry_interval{5000};
  /// Metadata lists neither a broker that is down nor one that was removed. One that has no replicas either counts as
  /// removed after this time.
  static constexpr std::chrono::milliseconds removal_patience{60'000};

  explicit broker_monitor(std::chrono::milliseconds request_timeout) : request_timeout_(request_timeout) {}

  /// Before the core's actions are carried out.
  void on_step(const network_actions& step, const broker_directory& brokers, steady_time now);
  /// In each step of the core; does nothing unless the metadata is new.
  void on_metadata(const metadata& cluster, const broker_directory& brokers, steady_time now);
  /// For the connections of the core and those of checks.
  void on_event(connection_id connection, const net::connection_event& what, steady_time now);
  /// The request was taken back before it was sent.
  void forget(connection_id connection, request_id request);
  /// The client has ended, so nothing is overdue any more.
  void on_end();

  /// Whether the events of this connection are for the monitor alone.
  [[nodiscard]] static bool is_check(connection_id connection) noexcept { return connection >= first_check_id; }
  /// When to call check() next.
  [[nodiscard]] steady_time deadline() const noexcept {
    return is_read_.load(std::memory_order_relaxed) ? deadline_ : never;
  }
  /// Returns what the driver must do for the checks that are due.
  [[nodiscard]] network_actions check(const broker_directory& brokers, steady_time now);

  /// By node id, for the brokers that the client has tried to use.
  [[nodiscard]] std::map<std::int32_t, broker_state> states(steady_time now) const;

 private:
  struct awaited {
    request_id id = 0;
    steady_time overdue_at = never;
  };
  struct link {
    action::open_connection opened;
    /// Negative for a bootstrap server.
    std::int32_t node_id = -1;
    bool is_ready = false;
    /// The client has asked to close it, so its end is no failure.
    bool is_closing = false;
    /// In the order of the responses. Until the connection is ready, this is its handshake.
    std::vector<awaited> requests = {};
  };
  struct broker {
    /// How the core last connected to it, which checks repeat.
    action::open_connection opened;
    /// Any sign of life resets these three: whether a connection has failed, when a late request was given up, and
    /// when the first unanswered check began.
    bool has_failed = false;
    steady_time missed_at = never;
    steady_time asked_at = never;
    /// It has rejected the client's last login. Checks must not add attempts, which can lock an account.
    bool refuses = false;
    /// When its silence makes the other brokers suspect, unless it has done so already.
    steady_time suspects_at = never;
    steady_time check_at{};
    steady_time slow_until{};
    steady_time throttled_until{};
    /// From when on it counts as removed from the cluster, so that it is no fault if it cannot be reached.
    steady_time removed_at = never;

    [[nodiscard]] bool is_unreachable(steady_time now) const { return has_failed || asked_at <= now - check_patience; }
  };

  static constexpr connection_id first_check_id = connection_id{1} << 63U;

  [[nodiscard]] link* find(connection_id connection);
  void attribute(link& one, const broker_directory& brokers);
  void await(link& on, request_id id, steady_time overdue_at);
  static void postpone(link& on, steady_time overdue_at);
  [[nodiscard]] steady_time overdue_at(const net::request& sent, steady_time now) const;
  /// When the first response of this broker is overdue, or was. Checks do not count.
  [[nodiscard]] steady_time overdue_at(std::int32_t node_id) const;
  void on_life(std::int32_t node_id, steady_time now);
  void on_failure(const link& on, const net::event::request_failed& failed, steady_time now);
  void on_closed(const link& ended, const net::event::closed& how, steady_time now);
  void suspect_all(const broker_directory& brokers, steady_time now);
  /// Returns when the broker needs the next look.
  [[nodiscard]] steady_time check(std::int32_t node_id, broker& one, const broker_directory& brokers, steady_time now,
                                  network_actions& out);
  void ask(std::int32_t node_id, const node& address, steady_time now, network_actions& out);
  [[nodiscard]] link* check_link(std::int32_t node_id);

  const std::chrono::milliseconds request_timeout_;
  /// Of the connections and the requests of checks.
  connection_id next_id_ = first_check_id;
  steady_time deadline_ = never;
  std::uint64_t seen_metadata_ = 0;
  mutable std::atomic<bool> is_read_{false};

  mutable std::mutex mutex_;  // guards what follows
  std::vector<link> links_;
  std::map<std::int32_t, broker> brokers_;
};

}  // namespace kafka::client
