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

/// Derives the state of each broker from the connections that silence_rule watches. It reads no clock; the caller
/// passes the time. Only states() may be called outside the strand.
///
/// A broker that hangs keeps its connections open, so a single connection cannot tell it from a slow broker. While a
/// response is overdue, the monitor therefore sends a *check*: an ApiVersions request, which needs no permission and no
/// work, on a separate connection that the core does not know. Checks also show when a broker is back after a failed
/// connection. They begin with the first call of states(), so that an application that reads no metrics adds no
/// connection to an overloaded broker.
class broker_monitor {
 public:
  /// A response is overdue once it has taken this much longer than its request allows the broker to wait, as a Fetch
  /// request does with its maximum wait time.
  static constexpr std::chrono::milliseconds patience{1000};
  /// A broker is unreachable if a health check (an ApiVersions request) gets no response for this long. The time allows
  /// for connecting and authenticating first, over a long distance.
  static constexpr std::chrono::milliseconds check_patience{3500};
  /// How long a broker is reported as slow after a late response. Without this, its state would return to `fine` at the
  /// start of each request.
  static constexpr std::chrono::milliseconds slow_period{5000};
  /// The minimum time from a broker's last sign of life to its next health check.
  static constexpr std::chrono::milliseconds check_interval{1000};
  /// The time until the next health check after a failed connection, or after a check without a response.
  static constexpr std::chrono::milliseconds retry_interval{5000};
  /// The metadata omits brokers that are down as well as brokers that were removed from the cluster. An omitted broker
  /// that holds no replicas either counts as removed after this time.
  static constexpr std::chrono::milliseconds removal_patience{60'000};

  /// `source` must live until on_end(), after which only the const functions may be called.
  void start(const silence_rule& source) noexcept { source_ = &source; }
  /// Call it with the actions of each step of the core, before they are carried out.
  void on_step(const network_actions& step, steady_time now);
  /// Call it in each step of the core. Does nothing unless the metadata has changed.
  void on_metadata(const metadata& cluster, steady_time now);
  /// Call it for each event of a connection for health checks, and for each event of the core's connections before the
  /// core gets that event.
  void on_event(connection_id connection, const net::connection_event& what, steady_time now);
  /// The client has ended, so nothing is overdue any more.
  void on_end();

  /// Whether this connection is for health checks, so that its events go to the monitor and not to the core.
  [[nodiscard]] static bool is_check(connection_id connection) noexcept { return connection >= first_check_id; }
  /// Whether check() should be called now.
  [[nodiscard]] bool is_due(steady_time now) const noexcept { return now >= deadline_; }
  /// When to wake up for check(). `never` until states() has been called: no checks are sent before that, so it is
  /// enough to test is_due() in each step of the core.
  [[nodiscard]] steady_time deadline() const noexcept {
    return is_read_.load(std::memory_order_relaxed) ? deadline_ : never;
  }
  /// Returns the connections to open or close and the requests to send for the health checks that are due.
  [[nodiscard]] network_actions check(steady_time now);

  /// The state of each broker that the client has tried to use, by node id.
  [[nodiscard]] std::map<std::int32_t, broker_state> states(steady_time now) const;

 private:
  struct broker {
    /// The core's last action that opened a connection to this broker. The connection for health checks is opened with
    /// a copy of it.
    action::open_connection opened;
    /// The connection for health checks, or 0 if there is none. `can_check`: it is ready and has no request in flight.
    connection_id checks = 0;
    bool can_check = false;
    /// Any sign of life from the broker resets these four: whether a connection has failed, whether another broker's
    /// silence is a reason for a health check, since when a response is overdue, and when the first health check
    /// without a response began.
    bool has_failed = false;
    bool is_suspected = false;
    steady_time missed_at = never;
    steady_time asked_at = never;
    /// A connection has ended with a `refusal` other than `passing`, such as a rejected login, and none has become
    /// ready since. No health checks are sent then, because further failed logins can lock an account.
    bool refuses = false;
    /// If this broker has not responded to its health check by this time, all brokers get `is_suspected`, so that they
    /// are checked too. `never` if this is not pending.
    steady_time suspects_at = never;
    /// When the broker last became reachable again. No response is overdue until `patience` after this time, so that
    /// the outage does not also make the broker count as slow.
    steady_time returned_at{};
    steady_time check_at{};
    steady_time slow_until{};
    steady_time throttled_until{};
    /// From this time on, the broker counts as removed from the cluster, and is no longer reported as unreachable.
    steady_time removed_at = never;

    [[nodiscard]] bool is_unreachable(steady_time now) const { return has_failed || asked_at <= now - check_patience; }
  };

  static constexpr connection_id first_check_id = connection_id{1} << 63U;

  /// Null unless the core uses this connection for a broker of the metadata.
  [[nodiscard]] const watched_link* find(connection_id connection) const;
  /// The earliest time at which an awaited response of this broker becomes overdue; it may be in the past. Responses to
  /// health checks do not count.
  [[nodiscard]] steady_time overdue_at(std::int32_t node_id, const broker& one) const;
  void on_life(std::int32_t node_id, broker& alive, steady_time now);
  /// Starts or ends the health checks of one broker as needed. Returns when to call this for the broker again.
  [[nodiscard]] steady_time check(std::int32_t node_id, broker& one, steady_time now, network_actions& out);
  /// Returns false if the health check needs a new connection, and the client's attempt_budget allows none.
  [[nodiscard]] bool send_check(const node& address, broker& one, steady_time now, network_actions& out);

  const silence_rule* source_ = nullptr;
  /// The next id for a connection or a request of a health check.
  connection_id next_id_ = first_check_id;
  steady_time deadline_ = never;
  std::uint64_t seen_metadata_ = 0;
  mutable std::atomic<bool> is_read_{false};

  mutable std::mutex mutex_;  // guards what follows
  std::map<std::int32_t, broker> brokers_;
};

}  // namespace kafka::client
