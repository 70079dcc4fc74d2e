// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/types.hpp>

#include "base/time.hpp"
#include "client/cluster/network_actions.hpp"

namespace kafka::client {

/// Limits a client's *optional* attempts to connect, which only save time: overlapping ones, probes and checks. Pure.
///
/// An attempt that TCP has accepted costs its broker a handshake, even if the client abandons it. So every such
/// attempt, optional or not, *occupies* its address during the handshake, and for three times as long afterwards (at
/// most 30 seconds). An occupied address gets no optional attempt. If several addresses (usually two) are occupied, the
/// whole cluster may be overloaded, so no address gets one. The rule for further sockets of a connection is milder; see
/// the second form of spend().
class attempt_budget {
 public:
  void on_open(connection_id connection, const node& address, steady_time now);
  void on_event(connection_id connection, const net::connection_event& what, steady_time now);

  /// Whether an optional attempt may begin now. If so, the attempt is counted. It is denied if `address` is
  /// occupied, if `limit` addresses are, or during the pause after earlier attempts without a result.
  [[nodiscard]] bool spend(const node& address, steady_time now, std::size_t limit = 2);
  /// Like the other form, for a further socket of a connection that no host has accepted yet. Only addresses whose
  /// handshake has taken at least two seconds count as occupied here.
  [[nodiscard]] bool spend(connection_id connection, steady_time now);
  /// Like spend(), for a server that was never tried. The pauses between attempts without a result do not delay it.
  [[nodiscard]] bool spend_on_untried(const node& address, steady_time now) {
    return spend(address, now) || !is_occupied(address, false, 2, now);
  }
  /// Whether slow handshakes are a reason to deny attempts to this address.
  [[nodiscard]] bool is_slow(const node& address, steady_time now) const { return is_occupied(address, true, 2, now); }
  /// How much longer than usual the first response on an accepted connection may take. At an overloaded broker, waiting
  /// is better than reconnecting, because a new connection would start at the end of the broker's accept queue.
  [[nodiscard]] std::chrono::milliseconds extra_time(const net::event::accepted& how, const connection_config& config,
                                                     steady_time now) const;

 private:
  struct attempt {
    connection_id connection = 0;
    node address;
    steady_time free_at{};
    steady_time accepted_at = never;
    steady_time ended_at = never;

    [[nodiscard]] steady_time::duration wait(steady_time now) const {
      return std::min(now, ended_at) - std::min(now, accepted_at);
    }
  };

  [[nodiscard]] bool is_occupied(const node& address, bool only_slow, std::size_t limit, steady_time now) const;
  [[nodiscard]] bool take_turn(steady_time now);

  std::vector<attempt> attempts_;
  /// When the first optional attempt since the last result began, and when the next attempt may begin. A result is a
  /// completed handshake, a response, or a connect that fails quickly.
  steady_time first_at_ = never;
  steady_time next_at_{};
};

}  // namespace kafka::client
