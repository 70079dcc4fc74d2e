// SPDX-License-Identifier: Apache-2.0
// Decides how much is fetched: tells each broker's fetch_size and the fetch_budget what the responses show.
#include <algorithm>
#include <utility>

#include "client/consume/fetch_machine.hpp"

namespace kafka::client {

namespace {

/// If a full fetch_budget has stopped fetching for this long, the application works in bursts. A shorter stop may only
/// mean that its thread had to wait for a CPU.
constexpr auto long_stop = std::chrono::milliseconds(100);
/// With round trips of at least this length, the fetch_budget may grow further and responses may be larger. In this
/// time, a very fast application polls all records that are still buffered when fetching resumes.
constexpr auto long_round_trip = std::chrono::milliseconds(5);

}  // namespace

void fetch_machine::check_budget(steady_time now) {
  const bool was_full = budget_->is_full();
  if (was_full) stopped_for_ = now - stopped_at_;
  if (budget_->exhausted(stopped_for_ >= long_stop || idle_time_ >= long_round_trip) && !was_full) stopped_at_ = now;
}

std::int32_t fetch_machine::share_of(const source& from, std::size_t brokers) const {
  const auto whole = static_cast<std::size_t>(config_.fetch_bytes_max);
  // Even if the fetch_budget is nearly full, a response may have this size. Many small responses would cost more than
  // exceeding the budget by one response per broker.
  const auto least = std::min(whole, static_cast<std::size_t>(config_.partition_fetch_bytes_max));
  // A response need only bring enough records to last until the next one arrives. A larger one would only take memory.
  const double distance = std::max(1.0, std::chrono::duration<double>(from.size.idle_time()) / long_round_trip);
  const double refill = static_cast<double>(budget_->refill_bytes()) / static_cast<double>(brokers);
  const double useful = std::max(distance * refill * from.size.inflation(), 2.0 * config_.fetch_bytes_min);
  const std::size_t room = budget_->room() / brokers;
  const std::size_t share = useful < static_cast<double>(room) ? static_cast<std::size_t>(useful) : room;
  return static_cast<std::int32_t>(std::clamp(share, least, whole));
}

std::size_t fetch_machine::partition_limit(std::size_t batch_bytes) const noexcept {
  const std::size_t share = budget_->share_among(std::max<std::size_t>(behind_ > 0 ? behind_ : states_.size(), 1));
  const std::size_t useful = std::max({share, 2 * batch_bytes, static_cast<std::size_t>(config_.fetch_bytes_min)});
  return std::min(useful, static_cast<std::size_t>(config_.partition_fetch_bytes_max));
}

void fetch_machine::unblock_backlogs(const sent_request& sent, const source& from, std::size_t room) {
  std::size_t largest = 0;
  for (const entry* one : from.named) {
    if (one->second.state.served == turn_) largest = std::max(largest, one->second.state.batch_bytes);
  }
  const std::size_t limit = partition_limit(largest);
  const auto unblock = [&](fetch_state& state) {
    if (!state.has_backlog || state.served == turn_ || state.asked_bytes > room || state.asked_bytes >= limit) return;
    // Step by step, because its batches may be far smaller, and it would then get much more than its share.
    state.batch_bytes = std::max(state.batch_bytes, std::min(largest, 2 * state.asked_bytes));
    changed_ = true;  // renew() would leave out the partitions that the response has not named
  };
  for (entry* one : from.named) unblock(one->second.state);
  looks_ += states_.size();
  for (entry& one : states_) {
    if (one.second.state.asked_by == sent.asker) unblock(one.second.state);
  }
}

void fetch_machine::count_backlogs(const sent_request& sent, source& from) {
  std::size_t left_out = std::exchange(from.backlogs, 0);
  const auto count = [&](fetch_state& state) {
    // A partition has a backlog if the broker has more records for it. It counts only if the next fetch from this
    // broker can read the partition.
    const bool is_served = state.now == phase::fetching && !state.deferred && !state.last_error &&
                           (state.preferred < 0 || state.preferred == sent.node_id);
    if (state.has_backlog && left_out > 0) --left_out;
    state.has_backlog = is_served && state.offset < (config_.read_committed ? state.stable_end : state.end);
    if (state.has_backlog) ++from.backlogs;
  };
  for (entry* one : from.named) count(one->second.state);
  // In a fetch session, a response omits the partitions that have not changed. An omitted partition has a backlog only
  // if it had one before.
  if (left_out == 0) return;
  looks_ += states_.size();
  for (entry& one : states_) {
    if (one.second.state.asked_by == sent.asker) count(one.second.state);
  }
}

void fetch_machine::fit_size(const sent_request& sent, source& from, fetch_size::response seen, std::size_t bytes,
                             bool is_throttled) {
  const bool had_backlog = from.backlogs > 0;
  count_backlogs(sent, from);
  if (from.backlogs > 0 && budget_->share_among(1) != SIZE_MAX) {
    if (std::cmp_less(bytes, from.bytes_max))
      unblock_backlogs(sent, from, static_cast<std::size_t>(from.bytes_max) - bytes);
    // Idle partitions need no share. Those that the loop has suspended will want theirs.
    behind_ = static_cast<std::size_t>(std::ranges::count_if(states_, [](const entry& one) {
      return one.second.state.end < 0 || one.second.state.offset < one.second.state.end;
    }));
  }
  const steady_time::duration others = receiving_time_ - from.receiving_time_before;
  receiving_time_ += seen.timing.transfer;
  // Subtract the parts of the wait that do not show a slow broker: the transfers of other responses and, if the broker
  // had no backlog before, its wait for new records.
  const steady_time::duration explained = had_backlog ? others : others + config_.fetch_wait_max;
  if (had_backlog || from.backlogs > 0) seen.backlog_wait = seen.timing.wait - std::min(explained, seen.timing.wait);
  if (from.backlogs > 0) seen.limit = static_cast<std::size_t>(from.bytes_max);
  seen.is_cut_short = 2 * bytes < std::min(seen.limit, from.backlogs * partition_limit(0)) && !is_throttled;
  const auto served = std::ranges::count_if(from.named, [this](const entry* one) {
    return one->second.state.has_backlog && one->second.state.served == turn_;
  });
  // `starves` lets fetch_size raise the limit even on a slow link. That is needed if a partition with a backlog got no
  // records, or if responses stay below fetch.min.bytes. In the second case, the last fetch.min.bytes of a backlog
  // would take several fetches, and the broker would hold each of them for fetch.max.wait.ms.
  seen.starves = std::cmp_less(served, from.backlogs) || std::cmp_less(bytes, config_.fetch_bytes_min);
  from.size.on_response(seen);
  if (bytes > 0) idle_time_ = from.size.idle_time();
  // If the application had to wait for this slow response, it needs enough buffered records to last through the next
  // one, so the budget grows. Other brokers may share the link, and their responses then arrive at the same time.
  const bool is_slow = had_backlog && seen.timing.wait + seen.timing.transfer >= long_stop;
  if (!is_slow || budget_->used() > bytes) return;
  const auto brokers = std::ranges::count_if(sources_, [](const auto& one) { return one.second.backlogs > 0; });
  budget_->widen_to(2 * bytes * std::max<std::size_t>(static_cast<std::size_t>(brokers), 1));
}

}  // namespace kafka::client
