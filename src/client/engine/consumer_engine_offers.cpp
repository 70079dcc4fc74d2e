// SPDX-License-Identifier: Apache-2.0
// consumer_engine for an application that applies assignments itself.
#include <algorithm>
#include <utility>

#include "client/engine/consumer_engine.hpp"

namespace kafka::client {

std::optional<assignment_change> consumer_engine::next_offer() {
  const auto guard = lock();
  while (auto next = offers_.open()) {
    inbox_.enter_generation(*next);
    if (!next->renamed) return std::move(next->news);
  }
  return std::nullopt;
}

void consumer_engine::answer_offer() {
  std::optional<assignment_change> answered = locked([&] { return offers_.close(); });
  if (!answered || answered->what != group_offers::kind::revoking) return;
  runtime_->post(event::partitions_given_up{std::move(answered->partitions), true, {}, after(commit_patience()), true});
}

void consumer_engine::add_partitions(const std::vector<assignment>& partitions, offset_reset reset) {
  event::partitions_added added{{}, reset};
  added.partitions.reserve(partitions.size());
  {
    const auto guard = lock();
    for (const assignment& one : partitions) {
      added.partitions.push_back(partitions_.assign({one.topic, one.partition}, one.from));
      fetched_.drop(added.partitions.back().partition);
    }
  }
  runtime_->post(std::move(added));
}

void consumer_engine::remove_partitions(std::vector<topic_partition> partitions) {
  (void)remove(partitions, false, never);
  runtime_->post(event::partitions_given_up{std::move(partitions)});
}

std::vector<record_chunk> consumer_engine::poll_batches(error& failure) {
  return poll_chunks(failure, config_.poll_records_max, hearing::nothing, false);
}

}  // namespace kafka::client
