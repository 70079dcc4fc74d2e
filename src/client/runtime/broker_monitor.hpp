// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>

#include <kafka/metrics.hpp>
#include <kafka/types.hpp>

#include "base/time.hpp"
#include "client/cluster/network_actions.hpp"

namespace kafka::client {

class metadata;
class silence_rule;
struct watched_link;

/// Derives the state of each broker from the connections that silence_rule watches. The time is an argument. Only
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

  /// `source` must live until on_end(), after which only the const functions may be called.
  void start(const silence_rule& source) noexcept { source_ = &source; }
  /// Before the core's actions are carried out.
  void on_step(const network_actions& step, steady_time now);
  /// In each step of the core; does nothing unless the metadata is new.
  void on_metadata(const metadata& cluster, steady_time now);
  /// For the connections of checks, and for those of the core before it gets the event.
  void on_event(connection_id connection, const net::connection_event& what, steady_time now);
  /// The client has ended, so nothing is overdue any more.
  void on_end();

  /// Whether the events of this connection are for the monitor alone.
  [[nodiscard]] static bool is_check(connection_id connection) noexcept { return connection >= first_check_id; }
  /// Whether to call check(), and when to wake up for that. Without readers, the steps of the core are enough.
  [[nodiscard]] bool is_due(steady_time now) const noexcept { return now >= deadline_; }
  [[nodiscard]] steady_time deadline() const noexcept {
    return is_read_.load(std::memory_order_relaxed) ? deadline_ : never;
  }
  /// Returns what the driver must do for the checks that are due.
  [[nodiscard]] network_actions check(steady_time now);

  /// By node id, for the brokers that the client has tried to use.
  [[nodiscard]] std::map<std::int32_t, broker_state> states(steady_time now) const;

 private:
  struct broker {
    /// How the core last connected to it, which checks repeat.
    action::open_connection opened;
    /// The connection for checks, or 0, and whether it can take a request.
    connection_id checks = 0;
    bool can_check = false;
    /// Any sign of life resets these four: whether a connection has failed, whether another broker's silence is a
    /// reason for a check, since when a response is overdue, and when the first unanswered check began.
    bool has_failed = false;
    bool is_suspected = false;
    steady_time missed_at = never;
    steady_time asked_at = never;
    /// It has rejected the client's last login. Checks must not add attempts, which can lock an account.
    bool refuses = false;
    /// When its silence makes the other brokers suspect, unless it has done so already.
    steady_time suspects_at = never;
    /// It is not slow just because it has been unreachable until then.
    steady_time returned_at{};
    steady_time check_at{};
    steady_time slow_until{};
    steady_time throttled_until{};
    /// From when on it counts as removed from the cluster, so that it is no fault if it cannot be reached.
    steady_time removed_at = never;

    [[nodiscard]] bool is_unreachable(steady_time now) const { return has_failed || asked_at <= now - check_patience; }
  };

  static constexpr connection_id first_check_id = connection_id{1} << 63U;

  /// Null unless the core uses this connection for a broker of the metadata.
  [[nodiscard]] const watched_link* find(connection_id connection) const;
  /// When the first response of this broker is overdue, or was. Checks do not count.
  [[nodiscard]] steady_time overdue_at(std::int32_t node_id, const broker& one) const;
  void on_life(std::int32_t node_id, broker& alive, steady_time now);
  /// Returns when the broker needs the next look.
  [[nodiscard]] steady_time check(std::int32_t node_id, broker& one, steady_time now, network_actions& out);
  /// False if the client's attempt_budget allows no connection for it.
  [[nodiscard]] bool send_check(const node& address, broker& one, steady_time now, network_actions& out);

  const silence_rule* source_ = nullptr;
  /// Of the connections and the requests of checks.
  connection_id next_id_ = first_check_id;
  steady_time deadline_ = never;
  std::uint64_t seen_metadata_ = 0;
  mutable std::atomic<bool> is_read_{false};

  mutable std::mutex mutex_;  // guards what follows
  std::map<std::int32_t, broker> brokers_;
};

}  // namespace kafka::client
