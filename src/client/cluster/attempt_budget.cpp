// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/attempt_budget.hpp"

#include <algorithm>

#include "client/cluster/wire.hpp"

namespace kafka::client {

namespace {

/// After a handshake, its address counts as occupied (see attempt_budget) for this many times the handshake's duration.
/// extra_time() applies the same factor to the timeouts of later handshakes.
constexpr int wait_factor = 3;
constexpr steady_time::duration occupation_max = std::chrono::seconds(30);
constexpr std::chrono::seconds slow_handshake{2};
/// Optional attempts to connect may follow each other at once until none has had a result for this long. After that,
/// the pause between two attempts grows, up to this same duration.
constexpr steady_time::duration unpaced_time = std::chrono::seconds(3);

}  // namespace

void attempt_budget::on_open(connection_id connection, const node& address, steady_time now) {
  std::erase_if(attempts_, [now](const attempt& one) { return one.ended_at != never && one.free_at <= now; });
  // For net::overlap_delay after this connect begins, no optional connect to the same address is allowed, because the
  // host may be about to accept this one.
  attempts_.push_back({connection, address, now + net::overlap_delay});
}

void attempt_budget::on_event(connection_id connection, const net::connection_event& what, steady_time now) {
  const bool is_ready = std::holds_alternative<net::event::ready>(what);
  const bool is_accepted = std::holds_alternative<net::event::accepted>(what);
  if (is_ready || std::holds_alternative<net::event::response>(what)) first_at_ = never;
  if (!is_ready && !is_accepted && !std::holds_alternative<net::event::closed>(what)) return;
  const auto found = std::ranges::find(attempts_, connection, &attempt::connection);
  if (found == attempts_.end() || found->ended_at != never) return;
  // A connect that fails quickly was probably refused. That shows that the network works, so optional attempts no
  // longer have to pause.
  if (!is_accepted && found->accepted_at == never && now < found->free_at) first_at_ = never;
  (is_accepted ? found->accepted_at : found->ended_at) = now;
  found->free_at = is_accepted ? never : now + std::min(wait_factor * found->wait(now), occupation_max);
}

bool attempt_budget::is_occupied(const node& address, bool only_slow, std::size_t limit, steady_time now) const {
  std::vector<const node*> occupied;
  for (const attempt& one : attempts_) {
    if (now >= one.free_at || (only_slow && one.wait(now) < slow_handshake)) continue;
    const auto is_same = [&](const node* other) { return is_same_address(one.address, *other); };
    if (std::ranges::none_of(occupied, is_same)) occupied.push_back(&one.address);
    if (is_same(&address) || occupied.size() == limit) return true;
  }
  return false;
}

bool attempt_budget::take_turn(steady_time now) {
  if (first_at_ != never && now < next_at_) return false;
  first_at_ = std::min(first_at_, now);
  next_at_ = now + std::min(now - first_at_ - unpaced_time, unpaced_time);
  return true;
}

bool attempt_budget::spend(const node& address, steady_time now, std::size_t limit) {
  return !is_occupied(address, false, limit, now) && take_turn(now);
}

bool attempt_budget::spend(connection_id connection, steady_time now) {
  const auto found = std::ranges::find(attempts_, connection, &attempt::connection);
  return found != attempts_.end() && !is_slow(found->address, now) && take_turn(now);
}

std::chrono::milliseconds attempt_budget::extra_time(const net::event::accepted& how, const connection_config& config,
                                                     steady_time now) const {
  const std::chrono::milliseconds usual = std::min(config.request_timeout, config.connect_timeout);
  const std::chrono::milliseconds most = std::max(usual, std::min(config.request_timeout, config.connect_timeout_max));
  if (how.was_delayed) return most - usual;
  steady_time::duration longest{};
  for (const attempt& one : attempts_) {
    if (now < one.free_at) longest = std::max(longest, one.wait(now));
  }
  return std::clamp(std::chrono::ceil<std::chrono::milliseconds>(wait_factor * longest), usual, most) - usual;
}

}  // namespace kafka::client
