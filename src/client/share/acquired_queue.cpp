// SPDX-License-Identifier: Apache-2.0
#include "client/share/acquired_queue.hpp"

#include <algorithm>
#include <array>
#include <new>

#include "base/assertion.hpp"

namespace kafka::client {

namespace {

/// If memory does not suffice for a poll's records, it tries again with this many.
constexpr std::size_t records_if_memory_is_short = 16;

}  // namespace

acquired_records acquired_queue::take(std::size_t count, taken_by taker) {
  acquired_records out;
  std::vector<record_chunk> chunks = take_chunks(count, taker, out);
  // Moving the vector leaves its elements in place.
  const std::span<const record_chunk> moved_chunks = chunks;
  try {
    out.records_ = records(std::move(chunks));
    out.views_.reserve(out.size());
  } catch (const std::bad_alloc&) {
    // Keep the records queued. Released records would be redelivered at once, and would use up their delivery attempts
    // within milliseconds.
    put_back(std::move(out), taker);
    if (count <= records_if_memory_is_short) throw;
    return take(records_if_memory_is_short, taker);
  }
  decode_views(moved_chunks, taker, out);
  return out;
}

std::vector<record_chunk> acquired_queue::take_chunks(std::size_t count, taken_by taker, acquired_records& out) {
  std::vector<record_chunk> chunks;
  for (; count > 0 && !waiting_.empty(); waiting_.pop_front()) {
    leased_chunk& next = waiting_.front();
    share_lease& lease = *next.lease;
    // A lease only counts how many of its first records are handed out. If a loop took a part of it, and its handler
    // polled the rest, the loop's records would count as handed out too. On a last delivery, that could lose them.
    if (taker == taken_by::loop && lease.may_be_last()) count = std::max(count, next.chunk.count);
    if (lease.will_be_redelivered() || !lease.first_waiting()) continue;

    const std::size_t taken = std::min(count, next.chunk.count);
    const std::int64_t first = next.first_offset();
    const std::int64_t last = first + static_cast<std::int64_t>(taken) - 1;
    // If memory runs out, each record must be either in `out`, which releases it, or still waiting.
    if (chunks.size() == chunks.capacity()) chunks.reserve(2 * chunks.size() + 1);
    out.parts_.reserve(chunks.capacity());
    if (taker == taken_by::poll && !lease.hand_out(last)) continue;
    out.parts_.push_back({next.lease, first, taken});
    chunks.push_back(next.chunk);
    chunks.back().count = taken;
    count -= taken;
    if (taken < next.chunk.count) {
      next.chunk.skip(taken);
      break;
    }
  }
  return chunks;
}

void acquired_queue::decode_views(std::span<const record_chunk> chunks, taken_by taker, acquired_records& out) {
  KAFKA_ASSERT(chunks.size() == out.parts_.size(), "each part has its chunk");
  acquired_record blank;
  blank.is_in_loop_ = taker == taken_by::loop;
  // Decoding several records in one call is faster.
  std::array<record_view, 16> buffer;
  for (std::size_t index = 0; index < chunks.size(); ++index) {
    const record_chunk& chunk = chunks[index];
    blank.lease_ = out.parts_[index].lease.get();
    protocol::record_cursor cursor = chunk.cursor;
    for (std::size_t left = chunk.count; left > 0;) {
      const std::span decoded(buffer.data(), std::min(left, buffer.size()));
      chunk.decode(cursor, decoded.size(), decoded.data());
      for (const record_view& view : decoded) {
        record_view& added = out.views_.emplace_back(blank);
        added = view;
      }
      left -= decoded.size();
    }
  }
}

void acquired_queue::put_back(acquired_records taken, taken_by taker) {
  for (auto part = taken.parts_.rbegin(); part != taken.parts_.rend(); ++part) {
    if (taker == taken_by::poll) part->lease->take_back(part->first_offset, part->count);
    const auto first = part->lease->first_waiting();
    if (!first || *first < part->first_offset) continue;
    record_chunk rest = part->lease->records_from(*first, SIZE_MAX);
    if (rest.count == 0) continue;
    // The destructor of `taken` releases the unacknowledged records of its parts, so these must end here.
    part->count = std::min(part->count, static_cast<std::size_t>(*first - part->first_offset));
    std::erase_if(waiting_, [&](const leased_chunk& one) { return one.lease == part->lease; });
    waiting_.push_front({part->lease, std::move(rest)});
  }
}

void acquired_queue::keep_only(const std::set<std::string>& topics) {
  for (const leased_chunk& one : waiting_) {
    if (topics.contains(*one.chunk.topic) || one.lease->may_be_last()) continue;
    one.lease->release_waiting();
    one.lease->notify_ledger();
  }
  std::erase_if(waiting_, [](const leased_chunk& one) { return !one.lease->first_waiting(); });
}

}  // namespace kafka::client
