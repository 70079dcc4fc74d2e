// SPDX-License-Identifier: Apache-2.0
// The part of partition_table that skips the records that the group has processed beyond its committed offset, and that
// removes their list from the commit metadata before they are returned again.
#include <iterator>

#include "client/progress/partition_table.hpp"
#include "group/own_metadata.hpp"

namespace kafka::client {

namespace {

/// Appends the records of `whole` that the filter does not skip to `out`, with one chunk for each consecutive sequence.
/// Returns how many records the filter has skipped.
std::size_t append_unprocessed(record_chunk whole, skip_filter& filter, std::vector<record_chunk>& out) {
  std::size_t skipped = 0;
  bool needs_new_chunk = true;
  protocol::record_cursor next = whole.cursor;
  for (std::size_t index = 0; index < whole.count; ++index) {
    const protocol::record_cursor here = next;
    protocol::record_ref record;
    if (!next.next(record)) break;
    if (filter.try_skip(record.offset, whole.leader_epoch, record.key)) {
      ++skipped;
      needs_new_chunk = true;
      continue;
    }
    if (needs_new_chunk) {
      needs_new_chunk = false;
      out.push_back(whole);
      out.back().cursor = here;
      out.back().count = 0;
      whole.fetched_bytes = 0;  // the batch's bytes count once, with its first chunk
    }
    ++out.back().count;
  }
  return skipped;
}

}  // namespace

void partition_table::inherit_ranges(assigned_partition& one, const group::stored_offset& committed) {
  if (!group::is_own_metadata(committed.metadata)) return;
  one.log.filter.emplace(committed.metadata, committed.offset);
  one.log.ranges_commit = committed;
}

void partition_table::resume_filter(assigned_partition& one, const processed_ranges& rest, std::int64_t offset) {
  if (!one.log.filter) {
    if (rest.ranges.empty()) return;
    one.log.filter.emplace(std::string(), offset);
  }
  one.log.filter->resume(rest, offset);
}

void partition_table::drop_filter(assigned_partition& one) {
  one.log.filter.reset();
  if (one.log.ranges_removal == log_state::removal::none) one.log.ranges_removal = log_state::removal::needed;
}

std::optional<fetch_start> partition_table::check_filter(assigned_partition& one, const fetched& from) {
  const skip_filter::verdict verdict = one.log.filter->check(from, config_.group_id);
  if (verdict == skip_filter::verdict::rejected) drop_filter(one);
  if (verdict != skip_filter::verdict::needs_probe) return std::nullopt;
  fetch_start again = fetch_again(from.partition, one);
  again.probe = one.log.filter->probe();
  return again;
}

std::size_t partition_table::skip_processed(const fetched& set, std::vector<record_chunk>& chunks, std::size_t first) {
  assigned_partition* const one = current(set);
  if (!one) return 0;
  std::optional<skip_filter>& filter = one->log.filter;
  if (!filter) return 0;
  if (!filter->reaches(one->at.offset.value_or(0))) return 0;

  const auto begin = chunks.begin() + static_cast<std::ptrdiff_t>(first);
  std::vector<record_chunk> unfiltered(std::make_move_iterator(begin), std::make_move_iterator(chunks.end()));
  chunks.erase(begin, chunks.end());
  std::size_t skipped = 0;
  for (record_chunk& chunk : unfiltered) skipped += append_unprocessed(std::move(chunk), *filter, chunks);
  return skipped;
}

bool partition_table::prepare_read(const topic_partition& where, assigned_partition& one, bool skips,
                                   positions& removals) {
  if (!skips) drop_filter(one);
  if (one.log.ranges_removal == log_state::removal::none) return true;
  if (!one.log.ranges_commit) {
    // The coordinator holds no list that could be removed.
    one.log.ranges_removal = log_state::removal::none;
    return true;
  }

  one.log.ranges_removal = log_state::removal::requested;
  group::stored_offset without_ranges = *one.log.ranges_commit;
  if (group::is_own_metadata(without_ranges.metadata)) without_ranges.metadata.clear();
  removals[where] = std::move(without_ranges);
  return false;
}

void partition_table::end_removal(const topic_partition& where) {
  assigned_partition* const one = find(where);
  if (!one) return;
  if (one->log.ranges_removal != log_state::removal::requested) return;
  one->log.ranges_removal = log_state::removal::none;
  one->log.ranges_commit.reset();
}

}  // namespace kafka::client
