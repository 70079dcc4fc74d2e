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
  if (read->needs_key_check) {
    unchecked_ = std::move(*read);
  } else {
    handled_ = std::move(*read);
  }
  return true;
}

skip_filter::verdict skip_filter::check(const fetched& set, std::string_view group) {
  if (set.failure && set.batches.empty()) return verdict::accepted;
  const bool is_truncated = set.from_offset < std::max({begin_, resumed_at_, fetched_end_});
  if (is_truncated) return verdict::rejected;
  fetched_end_ = set.next_offset;
  if (set.batches.empty()) return verdict::accepted;

  // The metadata's checksum includes the topic id, which is known only now.
  if (!is_parsed_) {
    const bool is_valid = parse({group, set.topic_id, set.partition.partition, begin_});
    if (!is_valid) return verdict::rejected;
  }
  if (!reaches(set.from_offset)) return verdict::accepted;
  return check_epochs(set);
}

skip_filter::verdict skip_filter::check_epochs(const fetched& set) {
  for (const protocol::record_batch& batch : set.batches) {
    const std::int32_t epoch = batch.header().partition_leader_epoch;
    // Epochs never decrease within one log.
    if (epoch < fetched_epoch_) return verdict::rejected;
    fetched_epoch_ = epoch;
    if (epoch == handled_.leader_epoch) is_same_log_ = true;
  }
  if (is_same_log_) return verdict::accepted;
  if (set.has_probed_epoch == true) return verdict::accepted;
  if (set.has_probed_epoch == false) return verdict::rejected;

  // The epoch of the ranges may still follow in the log, but only if these batches do not begin after it.
  const std::int32_t first_epoch = set.batches.front().header().partition_leader_epoch;
  if (first_epoch < handled_.leader_epoch) return verdict::needs_probe;
  return verdict::rejected;
}

void skip_filter::fetch_again() noexcept {
  fetched_end_ = 0;
  fetched_epoch_ = -1;
  is_same_log_ = false;
}

bool skip_filter::already_describes(const processed_ranges& handled, std::int64_t offset) const {
  if (!is_parsed_) return false;
  if (offset < begin_) return false;
  return handled == handled_;
}

void skip_filter::resume(processed_ranges handled, std::int64_t offset) {
  // If the ranges are unchanged, `begin_` stays, so that they remain valid for offsets before `offset`. A consumer loop
  // needs that: it commits the offset after its last record, but resumes at the next record that is not skipped, which
  // may be later.
  if (!already_describes(handled, offset)) {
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

bool skip_filter::try_skip(std::int64_t offset, std::int32_t leader_epoch, bytes_view key) {
  const bool needs_key_check = offset >= checked_end_ && offset < unchecked_.end();
  if (!needs_key_check) return handled_.covers(offset, leader_epoch);

  checked_end_ = offset + 1;
  const std::size_t hash = std::hash<std::string_view>()(key.view());
  if (!unchecked_.covers(offset, leader_epoch) || delivered_keys_.contains(hash)) {
    delivered_keys_.insert(hash);
    skipped_last_ = false;
    return false;
  }
  add_checked(offset);
  return true;
}

void skip_filter::add_checked(std::int64_t offset) {
  const bool touches_last_range = !handled_.ranges.empty() && handled_.end() >= offset;
  // The offsets between two consecutive skipped records no longer have records, so one range can span them.
  if (!touches_last_range && !skipped_last_) handled_.ranges.push_back({offset, offset});
  handled_.ranges.back().end = std::max(handled_.end(), offset + 1);
  skipped_last_ = true;
}

std::string skip_filter::metadata_for(const progress_place& where) const {
  if (where.offset < begin_) return {};
  // The metadata may not be parsed yet, so it is passed on as it is.
  if (where.offset == begin_ && !metadata_.empty()) return metadata_;
  return text_of(handled_, where);
}

}  // namespace kafka::client
