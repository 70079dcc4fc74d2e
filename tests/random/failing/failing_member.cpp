// SPDX-License-Identifier: Apache-2.0
#include "random/failing/failing_member.hpp"

#include <stdexcept>

#include "random/consuming/history.hpp"
#include "random/frame/faults.hpp"
#include "random/world/world.hpp"
#include "support/cut_off.hpp"

namespace kafka::test {

failing_member::failing_member(const failing_setup& setup)
    : setup_(setup), config_(any_consumer(setup.cluster, name_)) {
  const failing_plan& plan = setup.plan;
  config_.group_id = failing_plan::group;
  if (plan.has_new_protocol) {
    config_.group_protocol = group_protocol::consumer;
  } else {
    config_.session_timeout = group_session_timeout;
    config_.heartbeat_interval = 1s;
    config_.assignors = plan.assignors;
  }
  if (plan.is_large) {
    config_.poll_records_max = 500;
    config_.prefetch_bytes_max = 64 << 20;
  }
  config_.processing_order = plan.order;
  config_.loop_commit_interval = one_of({0ms, 100ms, 100ms, 1000ms});
  apply_defaults(config_);
  if (chance(50)) config_.stop_timeout = one_of({0ms, 500ms, 500ms, 3000ms});
  if (config_.stop_timeout == 0ms) setup.book.allow_repeated_letters();
  const auto listener = [this](const char* callback, bool gains) {
    return [=, this](const std::vector<topic_partition>& partitions) {
      for (const topic_partition& one : partitions) {
        note({callback, " of ", name_, ": ", one.partition});
        const std::lock_guard lock(mutex_);
        owned_.erase(one.partition);
        if (gains) owned_.insert(one.partition);
      }
      if (!partitions.empty()) has_had_partitions_ = true;
      maybe_stop(callback, 10, false);
    };
  };
  config_.on_rebalance = {listener("on_assigned", true), listener("on_revoked", false), listener("on_lost", false)};
  set_policy();
}

void failing_member::set_policy() {
  const failing_plan& plan = setup_.plan;
  if (!plan.has_policy) return;
  failure_policy& policy = config_.on_failure;
  policy = {.attempts = plan.attempts, .backoff = plan.backoff, .backoff_max = plan.backoff_max};
  policy.letter_allowance = setup_.floods ? -1 : plan.letter_allowance;
  if (plan.classifies) {
    policy.classify = [](const handler_failure& failure) {
      return failure.is<database_outage>() ? failure_action::wait : failure.usual;
    };
  }
  if (!plan.has_letters) return;
  if (plan.has_processors) {
    policy.dead_letters = dead_letters_to(failing_plan::letters);
    return;
  }
  producer_config writer{
      .bootstrap_servers = config_.bootstrap_servers, .client_id = name_, .connection = config_.connection};
  writer.delivery_timeout = one_of({3000ms, 20'000ms});
  writer.log = config_.log;
  apply_defaults(writer);
  policy.dead_letters = dead_letters_to(letter_writer_.emplace(writer), failing_plan::letters);
}

void failing_member::live() {
  note({name_, " starts in slot ", slot(), takes_token_ ? " with" : " without", " a token; stop_timeout ",
        config_.stop_timeout.value_or(never)});
  failure_policy promised = config_.on_failure;
  promised.letter_allowance = setup_.plan.letter_allowance;
  setup_.book.bound().add_consumer(setup_.number, promised, concurrency_);
  for (error failure = run(); failure; failure = run()) {
    note({"the loop of ", name_, " ends: ", failure});
    const bool is_letter = failure.message().find("writing a dead letter") != std::string::npos;
    // A letter that meets an outage is written again.
    const bool is_missing = failure.underlying_code() == broker_errc::unknown_topic_or_partition;
    const bool is_final = is_letter && (!failure.retriable() || is_missing);
    const bool is_disturbed = setup_.cluster.expects_faults() && (is_final || setup_.plan.has_processors);
    if (setup_.is_reliable || !(is_disturbed || (is_final && setup_.plan.rejects_letters)))
      broken("loop-ends", {name_, ": ", failure});
    if (const std::lock_guard lock(mutex_); stopped_at_ || chance(40)) break;
    pass(500ms);
  }
  if (setup_.is_reliable || !setup_.cluster.expects_faults() || chance(70)) {
    if (timed({name_, " closes"}, 10s, [this] { raise(close()); })) setup_.book.excuse(setup_.number);
  } else {
    note({name_, " crashes"});
    cut_off(setup_.cluster, name_);
    (void)close();
  }
  has_ended_ = true;
}

bool failing_member::judge_catch_up(bool has_arrived, const partition_ends& due) {
  note({name_, has_arrived ? " has caught up" : " has not caught up"});
  if (!has_arrived) return false;
  std::unique_lock lock(mutex_);
  const std::set<std::int32_t> owned = owned_;
  lock.unlock();
  for (const std::int32_t partition : owned) setup_.book.require_done("early-arrival", partition, due.at(partition));
  return true;
}

// --- stops

void failing_member::stop(const char* caller) {
  note({caller, " stops ", name_});
  stop_loop();
  const std::lock_guard lock(mutex_);
  if (stopped_at_) return;
  stopped_at_ = now();
  starts_left_ = threads_;
}

void failing_member::maybe_stop(const char* caller, int percent, bool is_in_loop) {
  if (!stops_itself_ || !chance(percent)) return;
  stop(caller);
  // The only thread that calls handlers is here, so it cannot have missed the stop.
  if (const std::lock_guard lock(mutex_); is_in_loop && threads_ == 1) starts_left_ = 0;
}

void failing_member::judge_delay(const char* kind, const char* what, millis limit) {
  const std::lock_guard lock(mutex_);
  if (!stopped_at_) return;
  const std::chrono::nanoseconds stalled(world::stalled_ns_since(std::chrono::nanoseconds(*stopped_at_).count()));
  if (now() - *stopped_at_ > limit + slack + stalled)
    broken(kind, {what, " of ", name_, " ", now() - *stopped_at_, " after the stop"});
}

// --- handlers

void failing_member::begin(std::span<const int> numbers) {
  judge_delay("start-after-stop", "a handler begins in the loop", 0ms);
  if (const std::lock_guard lock(mutex_); stopped_at_ && --starts_left_ < 0)
    broken("start-after-stop", {name_, " begins record ", numbers.front()});
  maybe_stop("a handler", 3, true);
  setup_.book.begin(setup_.number, numbers, concurrency_ > 1 ? setup_.plan.order : processing_order::partition);
}

millis failing_member::time_for(const record_view& record) {
  if (chance(5) && stalls_-- > 0) return up_to(5s);
  return record.key() == attempt_book::busiest_key ? setup_.plan.busy_time : setup_.plan.other_time;
}

bool failing_member::must_give_up(const std::stop_token& stop) {
  if (stop.stop_requested()) return true;
  if (takes_token_) judge_delay("late-token", "the token is not triggered in a handler", 0ms);
  return false;
}

void failing_member::give_up(int number) const {
  note({name_, " gives up record ", number});
  if (chance(50)) throw std::runtime_error("interrupted");
}

bool failing_member::work_on(const record_view& record, const std::stop_token& stop) {
  const int number = number_in(record.value());
  for (millis left = time_for(record); left > 0ms && !must_give_up(stop); left -= step_of(left)) pass(step_of(left));
  if (must_give_up(stop)) return give_up(number), false;
  setup_.book.maybe_fail(setup_.number, number);
  return true;
}

void failing_member::finish(std::span<const int> numbers) {
  // A token may be triggered before the handler has returned, and a transaction may be aborted.
  setup_.book.finish(setup_.number, numbers, takes_token_ || setup_.plan.has_processors);
}

void failing_member::report(const error& problem) {
  note({name_, " reports: ", problem});
  maybe_stop("on_error", 10, true);
}

}  // namespace kafka::test
