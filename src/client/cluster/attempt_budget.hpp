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
/// An attempt that TCP has accepted costs its broker a handshake, even if the client abandons it. So each one, optional
/// or not, *occupies* its address while it lasts, and for three times as long afterwards. An occupied address gets no
/// optional attempt. If two are occupied, the whole cluster may be overloaded, and none does.
class attempt_budget {
 public:
  void on_open(connection_id connection, const node& address, steady_time now);
  void on_event(connection_id connection, const net::connection_event& what, steady_time now);

  /// Whether an optional attempt may begin now. If so, it is counted. `limit` occupied addresses deny it.
  [[nodiscard]] bool spend(const node& address, steady_time now, std::size_t limit = 2);
  /// The same for a further socket of a connection that no host has accepted yet.
  [[nodiscard]] bool spend(connection_id connection, steady_time now);
  /// Like spend(), for a server that was never tried. The pauses between attempts without a result do not delay it.
  [[nodiscard]] bool spend_on_untried(const node& address, steady_time now) {
    return spend(address, now) || !is_occupied(address, false, 2, now);
  }
  /// Whether slow handshakes are a reason to deny attempts to this address.
  [[nodiscard]] bool is_slow(const node& address, steady_time now) const { return is_occupied(address, true, 2, now); }
  /// How much longer than usual the first response may take. A new attempt would start at the end of the same queue.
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
  /// The first optional attempt since anything last arrived, and the earliest time for the next.
  steady_time first_at_ = never;
  steady_time next_at_{};
};

}  // namespace kafka::client
