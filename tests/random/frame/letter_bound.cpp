// SPDX-License-Identifier: Apache-2.0
#include "random/frame/letter_bound.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <span>

#include "random/frame/faults.hpp"

namespace kafka::test {
namespace {

constexpr std::string_view serial_prefix = "planned failure ";

/// The clock of the letters' timestamps.
timestamp_ms wall_time_now() {
  return std::chrono::floor<millis>(std::chrono::system_clock::now().time_since_epoch()).count();
}

}  // namespace

void letter_bound::add_consumer(int consumer, const failure_policy& policy, std::size_t concurrency) {
  const std::lock_guard lock(mutex_);
  consumers_[consumer] = {policy.letter_allowance, std::max(policy.backoff, policy.backoff_max), concurrency};
}

void letter_bound::on_processed(int consumer, std::size_t count) {
  const std::lock_guard lock(mutex_);
  std::vector<timestamp_ms>& processed = consumers_[consumer].processed;
  processed.insert(processed.end(), count, wall_time_now());
}

std::runtime_error letter_bound::failure_of(int consumer) {
  const std::lock_guard lock(mutex_);
  failures_.push_back({consumer, wall_time_now(), consumers_[consumer].processed.size()});
  return std::runtime_error(joined({serial_prefix, failures_.size() - 1}));
}

void letter_bound::on_loop_ending(int consumer) {
  const std::lock_guard lock(mutex_);
  for (failure& one : failures_) {
    if (one.consumer == consumer && !one.loop_ended_at) one.loop_ended_at = wall_time_now();
  }
}

void letter_bound::on_letter(std::string_view reason, timestamp_ms written_at) {
  if (!reason.starts_with(serial_prefix)) return;
  reason.remove_prefix(serial_prefix.size());
  const std::lock_guard lock(mutex_);
  failure& cause = failures_.at(static_cast<std::size_t>(number_in(reason)));
  if (cause.loop_ended_at && written_at >= *cause.loop_ended_at) return;
  cause.written_at = std::min(written_at, cause.written_at.value_or(written_at));
}

void letter_bound::judge() const {
  const std::lock_guard lock(mutex_);
  for (auto first = failures_.begin(); first != failures_.end(); ++first) {
    if (first->written_at && !holds_from(first)) return;
  }
}

bool letter_bound::holds_from(std::vector<failure>::const_iterator first) const {
  const history& consumer = consumers_.at(first->consumer);
  // The loop may not yet have seen that its other handlers had returned.
  const std::size_t counted_before =
      first->processed_before - std::min(first->processed_before, consumer.concurrency - 1);
  const auto uncounted = std::span(consumer.processed).subspan(counted_before);

  std::int64_t letters = 0;
  timestamp_ms end = first->thrown_at;
  for (const failure& one : std::span(first, failures_.end())) {
    if (one.consumer != first->consumer || !one.written_at) continue;
    ++letters;
    end = std::max(end, *one.written_at);
    const std::int64_t processed = std::ranges::upper_bound(uncounted, end) - uncounted.begin();
    // Both times are rounded down.
    const millis period(end - first->thrown_at + 1);
    if (letters <= consumer.allowance + processed + (period / consumer.refill_interval)) continue;
    broken("letter-flood", {"member ", one.consumer, " writes ", letters, " letters on a guess in ", period,
                            ", with an allowance of ", consumer.allowance, " and ", processed, " processed records"});
    return false;
  }
  return true;
}

}  // namespace kafka::test
