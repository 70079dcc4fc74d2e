// SPDX-License-Identifier: Apache-2.0
#include "client/progress/skip_filter.hpp"

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

#include "client/consume/fetch_machine.hpp"

namespace kafka::client {

bool skip_filter::parse(const progress_place& where) {
  std::optional<processed_ranges> read = read_handled(metadata_, where);
  if (!read) return false;
  is_parsed_ = true;
  handled_.leader_epoch = read->leader_epoch;
  (read->needs_key_check ? unchecked_ : handled_) = std::move(*read);
  return true;
}

skip_filter::verdict skip_filter::check(const fetched& set, std::string_view group) {
  if (set.failure && set.batches.empty()) return verdict::accepted;
  if (set.from_offset < std::max({begin_, resumed_at_, fetched_end_}))
    return verdict::rejected;  // the log was truncated
  fetched_end_ = set.next_offset;
  if (set.batches.empty()) return verdict::accepted;
  if (!is_parsed_ && !parse({group, set.topic_id, set.partition.partition, begin_})) return verdict::rejected;
  if (!reaches(set.from_offset)) return verdict::accepted;
  for (const protocol::record_batch& batch : set.batches) {
    const std::int32_t epoch = batch.header().partition_leader_epoch;
    if (epoch < std::exchange(fetched_epoch_, epoch)) return verdict::rejected;
    is_same_log_ = is_same_log_ || epoch == handled_.leader_epoch;
  }
  if (is_same_log_ || set.has_probed_epoch.value_or(false)) return verdict::accepted;
  const bool begins_earlier = set.batches.front().header().partition_leader_epoch < handled_.leader_epoch;
  return begins_earlier && !set.has_probed_epoch.has_value() ? verdict::needs_probe : verdict::rejected;
}

void skip_filter::fetch_again() noexcept {
  fetched_end_ = 0;
  fetched_epoch_ = -1;
  is_same_log_ = false;
}

void skip_filter::resume(processed_ranges handled, std::int64_t offset) {
  // If the ranges are unchanged, `begin_` stays, so that they remain valid for offsets before `offset`. A consumer loop
  // needs that: it commits the offset after its last record, but resumes at the next record that is not skipped, which
  // may be later.
  if (!is_parsed_ || offset < begin_ || handled != handled_) {
    if (handled.leader_epoch != unchecked_.leader_epoch) unchecked_ = {};
    metadata_.clear();
    is_parsed_ = true;
    begin_ = offset;
    handled_ = std::move(handled);
  }
  resumed_at_ = offset;
  skipped_last_ = false;
  fetch_again();
}

std::int64_t skip_filter::end() const noexcept {
  return std::max(handled_.end(), unchecked_.end());
}

bool skip_filter::skips(std::int64_t offset, std::int32_t leader_epoch, bytes_view key) {
  if (offset < checked_end_ || offset >= unchecked_.end()) return handled_.covers(offset, leader_epoch);
  checked_end_ = offset + 1;
  const std::size_t hash = std::hash<std::string_view>()(key.view());
  if (!unchecked_.covers(offset, leader_epoch) || delivered_keys_.contains(hash)) {
    delivered_keys_.insert(hash);
    skipped_last_ = false;
    return false;
  }
  // The offsets between two consecutive skipped records no longer have records, so one range can span them.
  const bool continues = std::exchange(skipped_last_, true) || (!handled_.ranges.empty() && handled_.end() >= offset);
  if (!continues) handled_.ranges.push_back({offset, offset});
  handled_.ranges.back().end = std::max(handled_.end(), offset + 1);
  return true;
}

std::string skip_filter::metadata_for(const progress_place& where) const {
  if (where.offset < begin_) return {};
  return where.offset == begin_ && !metadata_.empty() ? metadata_ : text_of(handled_, where);
}

}  // namespace kafka::client
