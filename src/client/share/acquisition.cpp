// SPDX-License-Identifier: Apache-2.0
#include "client/share/acquisition.hpp"

#include <algorithm>
#include <new>
#include <span>

#include "base/assertion.hpp"

namespace kafka::client {

namespace {

using acquired_range = protocol::share_fetch_response::acquired_range;

bool is_valid(const acquired_range& range) noexcept {
  if (range.last_offset < range.first_offset) return false;
  // No broker locks that many offsets, and the reader needs the offset after the range.
  return range.last_offset - range.first_offset <= INT32_MAX && range.last_offset != INT64_MAX;
}

bool are_valid_and_disjoint(const std::vector<acquired_range>& sorted) {
  std::int64_t last = -1;
  for (const acquired_range& one : sorted) {
    if (one.first_offset <= last || !is_valid(one)) return false;
    last = one.last_offset;
  }
  return true;
}

bool extends(const acquired_range& next, const acquired_range& previous) noexcept {
  return next.first_offset == previous.last_offset + 1 && next.delivery_count == previous.delivery_count;
}

/// Merges adjacent ranges in place. Once a broker has split a batch, it lists each offset separately.
std::span<acquired_range> merge_adjacent(std::span<acquired_range> sorted) {
  std::size_t count = 0;
  for (const acquired_range& one : sorted) {
    if (count > 0 && extends(one, sorted[count - 1])) {
      sorted[count - 1].last_offset = one.last_offset;
    } else {
      sorted[count++] = one;
    }
  }
  return sorted.first(count);
}

/// Walks through a partition's batches and its acquired offset ranges together, and adds each acquired offset to an
/// `acquisition`.
class acquisition_reader {
 public:
  acquisition_reader(std::span<acquired_range> ranges, acquisition& out) : ranges_(ranges), out_(out) {}

  void read(const shared_bytes& records, protocol::read_limits limits, const opened_batches& opened) {
    protocol::record_batch_reader batches(records, limits);
    error corrupt;
    std::int64_t corrupt_end = -1;
    for (auto step = batches.next(); step != protocol::batch_step::end; step = batches.next()) {
      if (step == protocol::batch_step::failed) {
        corrupt = batches.failure().reason;
        corrupt_end = batches.failure().next_offset;
        continue;
      }
      const protocol::record_batch& batch = batches.batch();
      // The last offset in a corrupt batch's header may be wrong, so the next batch determines its end.
      if (corrupt) add_unreadable(batch.base_offset(), std::exchange(corrupt, {}));
      read_batch(batch, opened);
      if (ranges_.empty()) return;
    }
    if (corrupt) add_unreadable(corrupt_end, corrupt);
    // Brokers also acquire offsets that compaction has removed, and send no batch for them. After damaged bytes,
    // however, the offsets may have records, which would be lost if they were acknowledged as gaps.
    if (corrupt || batches.valid_bytes() != records.size()) {
      add_unreadable(INT64_MAX,
                     {client_errc::malformed_response, "the records were acquired but are missing from the response"});
    }
    add_without_records(INT64_MAX, acknowledgement::gap);
  }

 private:
  [[nodiscard]] bool has_offsets_below(std::int64_t end) const {
    return !ranges_.empty() && ranges_.front().first_offset < end;
  }

  /// Removes the offsets up to `last` from the first range.
  void advance_past(std::int64_t last) {
    KAFKA_ASSERT(last <= ranges_.front().last_offset, "the reader advances within one range");
    ranges_.front().first_offset = last + 1;
    if (last == ranges_.front().last_offset) ranges_ = ranges_.subspan(1);
  }

  /// Acknowledges the acquired offsets below `end`.
  void add_without_records(std::int64_t end, acknowledgement type) {
    while (has_offsets_below(end)) {
      const offset_span offsets{ranges_.front().first_offset, std::min(ranges_.front().last_offset, end - 1)};
      out_.without_records.push_back({offsets, type});
      advance_past(offsets.last);
    }
  }

  /// The same for offsets that cannot be read. Corrupt records are rejected. Other unreadable records are released,
  /// because another member may have the codec or the memory for them.
  void add_unreadable(std::int64_t end, const error& why) {
    if (!has_offsets_below(end)) return;
    const std::int64_t first = ranges_.front().first_offset;
    const bool is_corrupt = why == client_errc::corrupt_batch;
    add_without_records(end, is_corrupt ? acknowledgement::implicit_reject : acknowledgement::implicit_release);
    const std::int64_t last = out_.without_records.back().offsets.last;
    const std::string offsets = "offsets " + std::to_string(first) + " to " + std::to_string(last);
    out_.problems.push_back(why.with_context(offsets + (is_corrupt ? " are rejected" : " are released")));
  }

  void read_batch(const protocol::record_batch& batch, const opened_batches& opened) {
    if (has_offsets_below(batch.next_offset()) && !batch.header().is_control()) {
      if (const error bad = lease_records(batch, opened)) add_unreadable(batch.next_offset(), bad);
    }
    add_without_records(batch.next_offset(), acknowledgement::gap);
  }

  /// `cursor` is just past the record at `first`. Moves it past the records that follow without a gap, up to `limit`,
  /// and returns the last offset of these.
  static std::int64_t pass_consecutive(protocol::record_cursor& cursor, std::int64_t first, std::int64_t limit) {
    std::int64_t last = first;
    protocol::record_cursor ahead = cursor;
    protocol::record_ref record;
    while (last < limit) {
      if (!ahead.next(record) || record.offset != last + 1) {
        // `ahead` has read too far.
        cursor.skip_checked(static_cast<std::size_t>(last - first));
        return last;
      }
      ++last;
    }
    cursor = ahead;
    return last;
  }

  /// Adds a share_lease for each run of acquired records in the batch.
  error lease_records(const protocol::record_batch& batch, const opened_batches& opened) {
    record_chunk chunk;
    try {
      if (error bad = opened.open(batch, chunk.data)) return bad;
    } catch (const std::bad_alloc&) {
      return {client_errc::out_of_memory, "decompressing a batch"};
    }
    chunk.topic = out_.from->topic;
    chunk.partition = out_.from->key.second;
    chunk.leader_epoch = batch.header().partition_leader_epoch;
    chunk.timestamp_type = batch.header().timestamp_kind();
    protocol::record_cursor walk = chunk.data.cursor();
    while (has_offsets_below(batch.next_offset())) {
      chunk.cursor = walk;
      protocol::record_ref record;
      if (!walk.next(record)) break;
      const std::int64_t first = record.offset;
      if (first > batch.last_offset())
        return {client_errc::corrupt_batch, "a record's offset is after the last offset of its batch"};
      add_without_records(first, acknowledgement::gap);
      const bool is_acquired = has_offsets_below(first + 1);
      if (!is_acquired) continue;

      const acquired_range& range = ranges_.front();
      const std::int64_t last = pass_consecutive(walk, first, std::min(range.last_offset, batch.last_offset()));
      chunk.count = static_cast<std::size_t>(last - first) + 1;
      out_.records.push_back({std::make_shared<share_lease>(out_.from, first, chunk, range.delivery_count), chunk});
      advance_past(last);
    }
    return walk.failure();
  }

  std::span<acquired_range> ranges_;
  acquisition& out_;
};

}  // namespace

acquisition read_acquisition(protocol::share_fetch_response::partition& fetched,
                             std::shared_ptr<const share_lease::origin> from, protocol::read_limits limits,
                             const opened_batches& opened) {
  acquisition out;
  out.from = std::move(from);
  std::ranges::sort(fetched.acquired_records, {}, &acquired_range::first_offset);
  if (are_valid_and_disjoint(fetched.acquired_records)) {
    acquisition_reader(merge_adjacent(fetched.acquired_records), out).read(fetched.records, limits, opened);
  } else {
    out.problems.emplace_back(client_errc::malformed_response, "the acquired ranges overlap or are invalid");
  }
  return out;
}

}  // namespace kafka::client
