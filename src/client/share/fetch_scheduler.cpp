// SPDX-License-Identifier: Apache-2.0
#include "client/share/fetch_scheduler.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace kafka::client {

namespace {

/// If brokers are fetched from one at a time and one has a backlog, a fetch goes to an idle broker only this often,
/// because each such fetch delays the backlog by a round trip.
constexpr std::chrono::milliseconds probe_interval{250};
/// The longest wait at all brokers. A fetch cannot be withdrawn, so it delays a stop, and may acquire a record for a
/// worker that has become busy.
constexpr std::chrono::milliseconds wait_at_all_max{500};

}  // namespace

fetch_scheduler::strategy fetch_scheduler::strategy_for(const share_demand& demand) const noexcept {
  if (sessions_.size() < 2) return strategy::all_at_once;
  for (const auto& [broker, session] : sessions_) {
    if (session.needs_link_alone(std::ssize(sessions_))) return strategy::in_turn_on_slow_link;
  }
  if (!demand.is_exact) return strategy::all_at_once;
  return sessions_.size() <= demand.brokers_max ? strategy::wait_at_all : strategy::in_turn;
}

void fetch_scheduler::fetch(const turn& core, const share_demand& demand) {
  switch (strategy_for(demand)) {
    case strategy::all_at_once:
      return fetch_from_all(core, demand);
    case strategy::wait_at_all:
      wait_at_all(core, demand);
      break;
    case strategy::in_turn:
      fetch_in_turn(core, demand);
      break;
    case strategy::in_turn_on_slow_link:
      if (!is_link_busy(core)) fetch_in_turn(core, demand);
      for (auto& [broker, session] : sessions_) session.watch_fetch();
      break;
  }
  // If a broker with a backlog falls silent, the turns go to the others.
  for (auto& [broker, session] : sessions_) session.watch_backlog();
}

void fetch_scheduler::fetch_from_all(const turn& core, const share_demand& demand) {
  for (auto& [broker, session] : sessions_) {
    session.divide_link_among(sessions_.size());
    (void)session.fetch(core, demand, context_.config.fetch_wait_max);
  }
}

void fetch_scheduler::wait_at_all(const turn& core, const share_demand& demand) {
  if (context_.due_or_schedule(turn_ends_at_)) give_turn(core, demand, among::with_backlog);
  // A single record shows that a broker has a backlog. These records are not subtracted from the demand, or workers
  // would stay idle during a burst at one broker.
  share_demand single = demand;
  single.records = 1;
  const std::chrono::milliseconds wait = std::min(context_.config.fetch_wait_max, wait_at_all_max);
  for (auto& [broker, session] : sessions_) {
    session.divide_link_among(sessions_.size());
    if (!session.has_backlog()) (void)session.fetch(core, single, wait);
  }
}

void fetch_scheduler::fetch_in_turn(const turn& core, const share_demand& demand) {
  if (!context_.due_or_schedule(turn_ends_at_)) return;
  const bool has_backlog = std::ranges::any_of(sessions_, [](const auto& one) { return one.second.has_backlog(); });
  if (!has_backlog) {
    const std::chrono::milliseconds share_of_wait = context_.config.fetch_wait_max / std::ssize(sessions_);
    const std::chrono::milliseconds wait = std::min(share_of_wait, share_session::short_wait(core.now - acquired_at_));
    give_turn(core, demand, among::without_backlog, wait);
    return;
  }
  if (context_.due_or_schedule(probe_at_) && give_turn(core, demand, among::without_backlog)) return;
  give_turn(core, demand, among::with_backlog);
}

bool fetch_scheduler::is_link_busy(const turn& core) const {
  return std::ranges::any_of(
      sessions_, [&](const auto& one) { return one.second.is_fetching() || one.second.is_receiving(core); });
}

bool fetch_scheduler::give_turn(const turn& core, const share_demand& demand, among which,
                                std::chrono::milliseconds wait) {
  std::vector<std::pair<request_id, std::int32_t>> candidates;
  for (const auto& [broker, session] : sessions_) {
    if (session.has_backlog() == (which == among::with_backlog)) candidates.emplace_back(session.last_fetch(), broker);
  }
  std::ranges::sort(candidates);
  for (const auto& [last_fetch, broker] : candidates) {
    if (!sessions_.at(broker).fetch(core, demand, wait)) continue;
    turn_of_ = broker;
    turn_ends_at_ = core.now + wait + share_session::response_grace;
    context_.schedule_step(turn_ends_at_);
    if (which == among::without_backlog) probe_at_ = core.now + probe_interval;
    return true;
  }
  return false;
}

void fetch_scheduler::on_reply(std::int32_t broker, request_id id) {
  const share_session& session = sessions_.at(broker);
  if (broker != turn_of_ || id != session.last_fetch()) return;
  turn_ends_at_ = {};
  // The pause before the next fetch from an idle broker starts with this response. Otherwise slow fetches from idle
  // brokers would run back to back.
  if (!session.has_backlog()) probe_at_ = context_.now + probe_interval;
}

}  // namespace kafka::client
