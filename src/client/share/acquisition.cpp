// SPDX-License-Identifier: Apache-2.0
#include "client/share/acquisition.hpp"

#include <algorithm>
#include <new>
#include <span>

namespace kafka::client {

namespace {

using acquired_range = protocol::share_fetch_response::acquired_range;

bool are_possible(const std::vector<acquired_range>& sorted) {
  std::int64_t last = -1;
  for (const acquired_range& one : sorted) {
    if (one.first_offset <= last || one.last_offset < one.first_offset) return false;
    if (one.last_offset - one.first_offset > INT32_MAX || one.last_offset == INT64_MAX) return false;
    last = one.last_offset;
  }
  return true;
}

/// Merges adjacent ranges. Once a broker has split a batch, it lists each offset separately.
std::span<acquired_range> joined(std::span<acquired_range> sorted) {
  std::size_t count = 0;
  for (const acquired_range& one : sorted) {
    acquired_range* const last = count > 0 ? &sorted[count - 1] : nullptr;
    if (last && last->last_offset + 1 == one.first_offset && last->delivery_count == one.delivery_count) {
      last->last_offset = one.last_offset;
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
    for (auto step = batches.next(); step != protocol::batch_step::end; step = batches.next()) {
      if (step == protocol::batch_step::failed) {
        corrupt = batches.failure().reason;
        corrupt_end_ = batches.failure().next_offset;
        continue;
      }
      const protocol::record_batch& batch = batches.batch();
      // The last offset in a corrupt batch's header may be wrong, so the next batch determines its end.
      if (corrupt) give_up(batch.base_offset(), std::exchange(corrupt, {}));
      if (has_below(batch.next_offset()) && !batch.header().is_control()) {
        if (const error bad = lease_records(batch, opened)) give_up(batch.next_offset(), bad);
      }
      answer_below(batch.next_offset(), acknowledged::gap);
      if (ranges_.empty()) return;
    }
    if (corrupt) give_up(corrupt_end_, corrupt);
    // Brokers also acquire offsets that compaction has removed, and send no batch for them. After damaged bytes,
    // however, the offsets may have records, which would be lost if they were acknowledged as gaps.
    if (corrupt || batches.valid_bytes() != records.size())
      give_up(INT64_MAX,
              {client_errc::malformed_response, "the records were acquired but are missing from the response"});
    answer_below(INT64_MAX, acknowledged::gap);
  }

 private:
  [[nodiscard]] bool has_below(std::int64_t end) const {
    return !ranges_.empty() && ranges_.front().first_offset < end;
  }

  void use_up(std::int64_t last) {
    ranges_.front().first_offset = last + 1;
    if (last == ranges_.front().last_offset) ranges_ = ranges_.subspan(1);
  }

  void answer_below(std::int64_t end, acknowledged what) {
    while (has_below(end)) {
      out_.answered.push_back({ranges_.front().first_offset, std::min(ranges_.front().last_offset, end - 1), what});
      use_up(out_.answered.back().last);
    }
  }

  /// Acknowledges the acquired offsets below `end`, which cannot be read. Corrupt records are rejected. Other
  /// unreadable records are released, because another member may have the codec or the memory for them.
  void give_up(std::int64_t end, const error& why) {
    if (!has_below(end)) return;
    const std::int64_t first = ranges_.front().first_offset;
    const bool is_final = why == client_errc::corrupt_batch;
    answer_below(end, is_final ? acknowledged::unreadable : acknowledged::unused);
    out_.problems.push_back(why.with_context("offsets " + std::to_string(first) + " to " +
                                             std::to_string(out_.answered.back().last) +
                                             (is_final ? " are rejected" : " are released")));
  }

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
    protocol::record_cursor walk = chunk.cursor = chunk.data.cursor();
    protocol::record_ref record;
    for (; has_below(batch.next_offset()) && walk.next(record); chunk.cursor = walk) {
      const std::int64_t first = record.offset;
      if (first > batch.last_offset())
        return {client_errc::corrupt_batch, "a record's offset is after the last offset of its batch"};
      answer_below(first, acknowledged::gap);
      if (ranges_.empty() || first < ranges_.front().first_offset) continue;
      const std::int64_t limit = std::min(ranges_.front().last_offset, batch.last_offset());
      std::int64_t last = first;
      protocol::record_cursor ahead = walk;
      while (last < limit && ahead.next(record) && record.offset == last + 1) ++last;
      if (last == limit) {
        walk = ahead;
      } else {  // `ahead` may have read past a gap in the offsets
        walk.skip_checked(static_cast<std::size_t>(last - first));
      }
      chunk.count = static_cast<std::size_t>(last - first) + 1;
      out_.records.push_back(
          {std::make_shared<share_lease>(out_.from, first, chunk, ranges_.front().delivery_count), chunk});
      use_up(last);
    }
    return walk.failure();
  }

  std::span<acquired_range> ranges_;
  acquisition& out_;
  std::int64_t corrupt_end_ = -1;
};

}  // namespace

acquisition read_acquisition(protocol::share_fetch_response::partition& fetched,
                             std::shared_ptr<const share_lease::origin> from, protocol::read_limits limits,
                             const opened_batches& opened) {
  acquisition out;
  out.from = std::move(from);
  std::ranges::sort(fetched.acquired_records, {}, &acquired_range::first_offset);
  if (are_possible(fetched.acquired_records)) {
    acquisition_reader(joined(fetched.acquired_records), out).read(fetched.records, limits, opened);
  } else {
    out.problems.emplace_back(client_errc::malformed_response, "the acquired ranges overlap or are invalid");
  }
  return out;
}

}  // namespace kafka::client
