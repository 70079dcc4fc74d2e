// SPDX-License-Identifier: Apache-2.0
#include "client/loops/sequential/catch_up_goal.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/deadline.hpp"

namespace kafka::client {

namespace {

constexpr std::chrono::seconds review_interval{5};

/// A new member's first assignment may lack the partitions that other members have yet to release, and nothing tells it
/// so. With Kafka's defaults, that takes up to two heartbeat intervals of five seconds.
constexpr std::chrono::seconds handover_time{15};

}  // namespace

std::shared_ptr<loop_goal> make_catch_up_goal(consumer_engine& engine, const loop_options& options) {
  return std::make_shared<catch_up_goal>(engine, options);
}

void catch_up_goal::update() {
  // The poll reports a closed consumer.
  if (is_reached_ || engine_.is_closed()) return;
  const steady_time now = after({});
  if (next_review_ == never) {
    next_review_ = now + review_interval;
    engine_.wake_loop_after_fetches();
  }
  if (lookup_ && lookup_->is_done) finish_lookup(now);
  drain_queue();

  // This comes second, so that it shows a move that has made a partition seem to have arrived.
  const consumer_engine::assignment_state assignment = engine_.state_of_assignment();
  if (!assignment.is_wanted) {
    throw error(client_errc::invalid_state, "catch_up requires a subscription or assigned partitions");
  }
  if (std::exchange(moves_, assignment.moves) != assignment.moves) start_over();
  if (assignment.settled_since != lacks_topic_since_) lacks_topic_since_ = never;
  if (queue_.empty() && assignment.settled_since != never) compare_with_assignment(assignment, now);
  if (is_reached_) return;

  if (now >= next_review_) review(now);
  if (!lookup_ && now >= next_lookup_) start_lookup();
}

void catch_up_goal::on_poll_error(const error& failure) {
  if (has_error_handler_ || failure.retriable() || engine_.is_abandoned()) return;
  // The partition may never arrive, and nobody could seek or stop the loop because of that.
  if (failure.partition() || failure == broker_errc::topic_authorization_failed) throw error(failure);
}

steady_time catch_up_goal::next_update() const noexcept {
  const steady_time lookup_due = lookup_ ? never : next_lookup_;
  return std::min({next_review_, lookup_due, deadline_after(lacks_topic_since_, handover_time)});
}

// --- the partitions

void catch_up_goal::drain_queue() {
  while (!queue_.empty()) {
    auto& [where, one] = *queue_.front();
    const std::optional<read_state> state = engine_.read_state_of(where);
    if (state && !one.target.is_reached(*state)) return;
    if (state) {
      one.has_arrived = !one.target.extend(*state);
      if (!one.has_arrived) queue_.push_back(queue_.front());
    }
    queue_.pop_front();
  }
}

void catch_up_goal::compare_with_assignment(const consumer_engine::assignment_state& assignment, steady_time now) {
  if (lacks_topic_since_ != never && now < lacks_topic_since_ + handover_time) return;
  lacks_topic_since_ = never;

  for (topic_partition& where : engine_.assignment_now()) {
    const partition_map::iterator found = partitions_.try_emplace(std::move(where)).first;
    partition_state& one = found->second;
    // After a seek or a rebalance, it may be before its target again.
    if (one.has_arrived) {
      const std::optional<read_state> state = engine_.read_state_of(found->first);
      one.has_arrived = state && one.target.is_reached(*state);
    }
    if (one.has_arrived) continue;
    queue_.push_back(found);
    if (!one.target.is_known()) next_lookup_ = now;
  }
  if (!queue_.empty()) {
    engine_.wake_loop_now();  // those with a target may have reached it
    return;
  }

  if (now < assignment.settled_since + handover_time && engine_.lacks_subscribed_topic()) {
    lacks_topic_since_ = assignment.settled_since;
    return;
  }
  is_reached_ = true;
}

void catch_up_goal::start_over() {
  queue_.clear();
  partitions_.clear();
  lookup_.reset();
  next_lookup_ = never;
  lacks_topic_since_ = never;
}

// --- looking up the ends

void catch_up_goal::start_lookup() {
  next_lookup_ = never;
  if (queue_.empty()) return;
  lookup_ = std::make_shared<lookup>();
  std::vector<assignment> queries;
  queries.reserve(queue_.size());
  for (const partition_map::iterator& one : queue_) {
    const topic_partition& where = one->first;
    queries.push_back({where.topic, where.partition, position::newest()});
    lookup_->reported_before[where] = engine_.end_offset_of(where).value_or(-1);
  }

  // The engine owns this callback, which may outlive the loop.
  const auto on_done = [&engine = engine_, open = lookup_](error failure, std::vector<offset_result> results) {
    open->failure = std::move(failure);
    open->results = std::move(results);
    open->is_done = true;
    engine.wake_loop_now();
  };
  const steady_time deadline = after(engine_.config().connection.request_timeout);
  engine_.list_offsets(std::move(queries), /*read_committed=*/false, deadline, on_done);
}

void catch_up_goal::finish_lookup(steady_time now) {
  const std::shared_ptr<lookup> done = std::exchange(lookup_, nullptr);
  for (offset_result& one : done->results) {
    if (one.failure || one.offset < 0) continue;
    const topic_partition where{std::move(one.topic), one.partition};
    partitions_.at(where).target.on_looked_up(one.offset, done->reported_before.at(where));
  }
  // Fetches meet the same errors, and report them.
  lookup_failure_ = std::move(done->failure);
  if (lookup_failure_) next_lookup_ = std::min(next_lookup_, now + engine_.config().connection.retry_backoff_max);
}

// --- a call that takes long

void catch_up_goal::review(steady_time now) {
  next_review_ = now + review_interval;
  const log_handler& log = engine_.config().log;
  if (queue_.empty()) {
    log(log_level::info, "catch_up waits for partitions to be assigned");
    return;
  }
  // Nothing else shows a truncation between the position and the target.
  next_lookup_ = now;

  std::int64_t lag = 0;
  for (const partition_map::iterator& one : queue_) {
    if (const std::optional<read_state> state = engine_.read_state_of(one->first))
      lag += one->second.target.lag(*state);
  }
  const bool is_gaining = !reviewed_lag_ || lag < *reviewed_lag_;
  reviewed_lag_ = lag;
  const std::string status = "a lag of " + std::to_string(lag) + "; " + describe_front();
  if (is_gaining) {
    log(log_level::info, "catch_up has " + status);
  } else {
    log(log_level::warning, "catch_up is falling behind or waiting, with " + status);
  }
}

std::string catch_up_goal::describe_front() const {
  const auto& [where, one] = *queue_.front();
  const read_state state = engine_.read_state_of(where).value_or(read_state());
  const std::string name = to_string(where);
  if (state.is_paused) return name + " is paused";
  if (!one.target.is_known()) {
    const std::string cause = lookup_failure_ ? ": " + lookup_failure_.message() : "";
    return "the end of " + name + " is not known" + cause;
  }
  if (state.processed < 0) return name + " has no position";
  const std::string offset = "offset " + std::to_string(state.processed);
  const bool is_at_transaction = state.processed == state.readable_end && state.readable_end < state.high_watermark;
  if (is_at_transaction) return name + " has an open transaction at " + offset;
  return name + " is at " + offset + " of " + std::to_string(one.target.offset());
}

}  // namespace kafka::client
