// SPDX-License-Identifier: Apache-2.0
#include "client/loops/sequential/failed_partitions.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/assertion.hpp"
#include "protocol/records/record_copy.hpp"

namespace kafka::client {

namespace {

/// Most failed records pass or get their letter within this time. It is better that other partitions wait so long for
/// room in prefetch_bytes_max, than that all waiting partitions are fetched again.
constexpr std::chrono::seconds usual_wait_max{1};

/// A check and the poll that follows it look at every failed partition. So checks are this far apart for each hundred
/// of them, and the retries that become due meanwhile share one.
constexpr std::chrono::milliseconds check_interval_per_hundred{1};

}  // namespace

failed_partitions::identity failed_partitions::identity_of(const record_view& record) const {
  return {record.offset(), record.leader_epoch(), record.timestamp(), engine_.topic_of(record.to_topic_partition())};
}

const failed_record* failed_partitions::find(const record_view& record) const {
  const auto found = failed_.find(record.to_topic_partition());
  if (found == failed_.end()) return nullptr;
  if (found->second.record != identity_of(record)) return nullptr;
  return &found->second.waiting;
}

void failed_partitions::add(const record_view& record, failed_record waiting, std::uint64_t seek_version) {
  const bool is_first_failure = find(record) == nullptr;
  if (is_first_failure) {
    keeps_fetched_until_ = after(usual_wait_max);
    engine_.set_saturated(true);
  }
  failed_.insert_or_assign(record.to_topic_partition(), failure{std::move(waiting), identity_of(record), seek_version});
}

void failed_partitions::remove_before(const topic_partition& where, std::int64_t offset) {
  const auto found = failed_.find(where);
  if (found == failed_.end()) return;
  if (found->second.record.offset < offset) failed_.erase(found);
}

failed_partitions::reread_by failed_partitions::suspend(const topic_partition& where) {
  KAFKA_ASSERT(contains(where), "only a failed record suspends its partition");
  failure& failed = failed_.at(where);
  engine_.set_suspended({where}, true);
  engine_.share_prefetching();

  // If the handler has committed its record before it failed, only a rewind takes that commit back.
  if (engine_.standing_of(where).first_unprocessed > failed.record.offset) {
    failed.suspended = suspension::rewound;
    rewind(where);
    return reread_by::caller;
  }
  failed.suspended = suspension::polled;
  return reread_by::take_due;
}

void failed_partitions::keep(const topic_partition& where, std::span<const record_chunk> poll, std::size_t processed) {
  if (memory_.bytes() >= engine_.config().prefetch_bytes_max) return;
  failed_.at(where).kept = keep_records(where, poll, processed);
}

std::vector<kept_batch> failed_partitions::keep_records(const topic_partition& where,
                                                        std::span<const record_chunk> poll, std::size_t processed) {
  std::vector<kept_batch> out;
  for (const record_chunk& chunk : poll) {
    if (chunk.partition != where.partition) continue;
    if (*chunk.topic != where.topic) continue;
    const std::size_t skipped = std::min(processed, chunk.count);
    processed -= skipped;
    if (skipped == chunk.count) continue;
    record_chunk rest = chunk;
    rest.skip(skipped);
    // Without the records, the partition is rewound, which drops all that was fetched of it.
    const std::size_t bytes_with_rest = memory_.bytes() + rest.data.bytes().pinned_bytes();
    if (bytes_with_rest > engine_.config().prefetch_bytes_max / 4) rest = unpinned(std::move(rest));
    out.emplace_back(std::move(rest), memory_);
  }
  return out;
}

void failed_partitions::rewind(const topic_partition& where) {
  const auto found = failed_.find(where);
  if (found == failed_.end()) return engine_.rewind(where);

  // A rewind changes the seek version too, which take_due() must not mistake for a seek of the application.
  std::uint64_t& seek_version = found->second.seek_version;
  const bool was_current = seek_version == engine_.standing_of(where).seek_version;
  engine_.rewind(where);
  if (was_current) seek_version = engine_.standing_of(where).seek_version;
}

void failed_partitions::apply_written_letters() {
  if (control_.take_acknowledged_letters().empty()) return;
  for (auto& [where, failed] : failed_) {
    if (!failed.waiting.has_acknowledged_letter()) continue;
    failed.waiting.on_letter_written();
    check_soon();
    if (failed.suspended != suspension::polled) continue;
    const progress_mark end{failed.record.offset + 1, failed.record.leader_epoch};
    engine_.advance(where, failed.seek_version, {.received = end, .processed = end, .needs_commit = true});
  }
}

std::vector<record_chunk> failed_partitions::take_due() {
  apply_written_letters();
  if (keeps_fetched_until_ != never && after({}) >= keeps_fetched_until_) {
    keeps_fetched_until_ = never;
    engine_.set_saturated(false);
  }
  const bool must_poll = std::exchange(must_poll_next_, false);
  if (failed_.empty()) {
    next_check_ = never;
    return {};
  }
  if (must_poll) return {};

  const steady_time now = after({});
  const std::uint64_t change_count = engine_.change_count();
  if (change_count != checked_change_count_) check_soon();
  if (now < std::max(next_check_, earliest_check_)) return {};
  checked_change_count_ = change_count;
  next_check_ = never;
  earliest_check_ = now + check_interval_per_hundred * (std::ssize(failed_) / 100);

  std::vector<record_chunk> out;
  for (auto next = failed_.begin(); next != failed_.end();) {
    const auto current = next++;
    if (revoked_.contains(current->first)) continue;
    const bool is_valid = resume_if_due(current->first, current->second, now, out);
    if (!is_valid) failed_.erase(current);
  }
  must_poll_next_ = !out.empty();
  return out;
}

bool failed_partitions::resume_if_due(const topic_partition& where, failure& failed, steady_time now,
                                      std::vector<record_chunk>& out) {
  const consumer_engine::standing standing = engine_.standing_of(where);
  const bool is_moved = failed.seek_version != standing.seek_version;
  failed.seek_version = standing.seek_version;

  const bool is_due = failed.waiting.next_step(now) != failed_record::step::wait;
  if (is_due) {
    failed.waiting.end_wait();
  } else {
    next_check_ = std::min(next_check_, failed.waiting.due_at());
  }
  if (is_due || is_moved) resume(where, failed, standing, out);

  // A processor seeks when it aborts a transaction, which must not reset the record's attempts.
  if (style_ == record_loop::style::transactional) return true;
  return !is_moved;
}

void failed_partitions::resume(const topic_partition& where, failure& failed, const consumer_engine::standing& standing,
                               std::vector<record_chunk>& out) {
  if (failed.suspended == suspension::none) return;
  failed.suspended = suspension::none;
  std::vector<kept_batch> kept = std::exchange(failed.kept, {});

  // After a seek, or if the topic was recreated, the engine has no unprocessed records, so the kept ones are outdated.
  if (standing.first_unprocessed == INT64_MAX) kept.clear();
  if (engine_.change_since_poll(where) != consumer_engine::partition_change::none) kept.clear();

  if (kept.empty()) rewind(where);
  for (kept_batch& one : kept) out.push_back(std::move(one.content));
  engine_.set_suspended({where}, false);
}

void failed_partitions::suspend_revoked(const std::vector<topic_partition>& partitions) {
  revoked_.insert(partitions.begin(), partitions.end());
  engine_.set_suspended(partitions, true);
}

void failed_partitions::resume_revoked() {
  // The application may have assigned some of them manually in the meantime, so they can still be read.
  for (const topic_partition& where : std::exchange(revoked_, {})) {
    check_soon();
    const auto found = failed_.find(where);
    const bool awaits_record = found != failed_.end() && found->second.suspended != suspension::none;
    if (!awaits_record) engine_.set_suspended({where}, false);
  }
}

}  // namespace kafka::client
