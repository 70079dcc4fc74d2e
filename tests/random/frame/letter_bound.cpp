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

void letter_bound::on_failing(int consumer, int record) {
  const std::lock_guard lock(mutex_);
  history& known = consumers_[consumer];
  known.failing.try_emplace(record, first_failure{known.failing.size(), wall_time_now(), known.processed.size()});
}

std::runtime_error letter_bound::failure_of(int consumer, int record) {
  on_failing(consumer, record);
  const std::lock_guard lock(mutex_);
  failures_.push_back({consumer, consumers_[consumer].failing.at(record)});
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
  std::vector<failure> letters = failures_;
  std::erase_if(letters, [](const failure& one) { return !one.written_at; });
  std::ranges::sort(letters, {}, &failure::written_at);
  for (const failure& first : letters) {
    if (!holds_from(first, letters)) return;
  }
}

bool letter_bound::holds_from(const failure& first, std::span<const failure> letters) const {
  const history& consumer = consumers_.at(first.consumer);
  // The loop may not yet have seen that its other handlers had returned.
  const std::size_t processed_before = first.since.processed_before;
  const std::size_t counted_before = processed_before - std::min(processed_before, consumer.concurrency - 1);
  const auto uncounted = std::span(consumer.processed).subspan(counted_before);

  std::int64_t count = 0;
  for (const failure& one : letters) {
    if (one.consumer != first.consumer || one.since.serial < first.since.serial) continue;
    ++count;
    const timestamp_ms end = std::max(first.since.at, one.written_at.value_or(0));
    const std::int64_t processed = std::ranges::upper_bound(uncounted, end) - uncounted.begin();
    // Both times are rounded down.
    const millis period(end - first.since.at + 1);
    if (count <= consumer.allowance + processed + (period / consumer.refill_interval)) continue;
    broken("letter-flood", {"member ", one.consumer, " writes ", count, " letters on a guess in ", period,
                            ", with an allowance of ", consumer.allowance, " and ", processed, " processed records"});
    return false;
  }
  return true;
}

}  // namespace kafka::test
