// SPDX-License-Identifier: Apache-2.0
#include "client/loops/letter_outbox.hpp"

#include <algorithm>

#include "base/assertion.hpp"
#include "base/backoff.hpp"
#include "client/progress/letter.hpp"
#include "system/random.hpp"

namespace kafka::client {

void letter_outbox::send(consumer_engine& engine, const topic_partition& source,
                         const std::shared_ptr<pending_letter>& letter) {
  {
    const std::lock_guard lock(mutex_);
    ++in_flight_[source];
  }
  auto done = [self = shared_from_this(), weak = engine.weak_from_this(), source, letter](const error& failure) {
    const auto alive = std::static_pointer_cast<consumer_engine>(weak.lock());
    if (!alive) return;
    self->on_result(*alive, source, letter, failure);
    alive->wake_loop();
  };
  write_letter(engine.config().on_failure.dead_letters, letter->content, std::move(done));
}

void letter_outbox::resend_due(consumer_engine& engine) {
  if (next_resend() == never) return;
  const steady_time now = after({});
  while (next_resend() <= now) {
    std::unique_lock lock(mutex_);
    const auto due = resends_.extract(resends_.begin());
    next_resend_ = resends_.empty() ? never : resends_.begin()->first;
    lock.unlock();
    if (const auto letter = due.mapped().letter.lock()) send(engine, due.mapped().source, letter);
  }
}

void letter_outbox::schedule_resend(const failure_policy& policy, const topic_partition& source,
                                    const std::shared_ptr<pending_letter>& letter) {
  const backoff delays = outage_backoff_of(policy);
  random_source jitter(system::random_number());
  resends_.emplace(after(delays.wait(letter->failed_writes, jitter)), resend{source, letter});
  ++letter->failed_writes;
  next_resend_ = resends_.begin()->first;
}

void letter_outbox::on_result(consumer_engine& engine, const topic_partition& source,
                              const std::shared_ptr<pending_letter>& letter, const error& failure) {
  // All of this happens under one lock, so that a loop that finds no letter in flight also finds its result.
  const std::lock_guard lock(mutex_);
  const failure_policy& policy = engine.config().on_failure;
  if (!failure) {
    letter->is_acknowledged = true;
    acknowledged_.push_back(letter);
    ++engine.failures.dead_letters;
  } else if (is_letter_retriable(failure)) {
    failures_.retried = failure.with_context("a dead letter for " + policy.dead_letters.topic + " is written again");
    schedule_resend(policy, source, letter);
  } else {
    failures_.fatal = letter_failure(policy.dead_letters, failure);
  }
  KAFKA_ASSERT(in_flight_.contains(source), "each letter has one result");
  if (--in_flight_[source] == 0) in_flight_.erase(source);
  signals_->has_results = true;
}

bool letter_outbox::has_in_flight() const {
  const std::lock_guard lock(mutex_);
  return !in_flight_.empty();
}

bool letter_outbox::has_in_flight(const std::vector<topic_partition>& sources) const {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(sources, [this](const topic_partition& one) { return in_flight_.contains(one); });
}

std::vector<std::shared_ptr<pending_letter>> letter_outbox::take_acknowledged() {
  const std::lock_guard lock(mutex_);
  return std::exchange(acknowledged_, {});
}

letter_outbox::failures letter_outbox::take_failures() {
  const std::lock_guard lock(mutex_);
  return std::exchange(failures_, {});
}

}  // namespace kafka::client
