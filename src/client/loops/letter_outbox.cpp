// SPDX-License-Identifier: Apache-2.0
#include "client/loops/letter_outbox.hpp"

#include <algorithm>

#include "base/assertion.hpp"
#include "client/progress/letter.hpp"

namespace kafka::client {

void letter_outbox::send(consumer_engine& engine, const topic_partition& source, record content,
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
  write_letter(engine.config().on_failure.dead_letters, std::move(content), std::move(done));
}

void letter_outbox::on_result(consumer_engine& engine, const topic_partition& source,
                              const std::shared_ptr<pending_letter>& letter, const error& failure) {
  // All of this happens under one lock, so that a loop that finds no letter in flight also finds its result.
  const std::lock_guard lock(mutex_);
  if (failure) {
    failure_ = letter_failure(engine.config().on_failure.dead_letters, failure);
  } else {
    letter->is_acknowledged = true;
    acknowledged_.push_back(letter);
    ++engine.failures.dead_letters;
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

error letter_outbox::take_failure() {
  const std::lock_guard lock(mutex_);
  return std::exchange(failure_, {});
}

}  // namespace kafka::client
