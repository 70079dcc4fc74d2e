// SPDX-License-Identifier: Apache-2.0
#include "client/share/acquired_queue.hpp"

#include <algorithm>
#include <array>
#include <new>
#include <span>

namespace kafka {

acquired_records client::acquired_queue::take(std::size_t count, bool hands_over) {
  constexpr std::size_t few = 16;
  const std::size_t wanted = count;
  acquired_records out;
  std::vector<record_chunk> chunks;
  for (; count > 0 && !waiting_.empty(); waiting_.pop_front()) {
    leased_chunk& next = waiting_.front();
    // If this may be the last delivery, a consumer loop takes all remaining records of the share_lease. A lease only
    // counts how many of its first records the application has received. So if the loop's handler polled the rest, the
    // records that the loop has not handled yet would count as received too.
    if (!hands_over && next.lease->may_be_last()) count = std::max(count, next.chunk.count);
    const std::size_t taken = std::min(count, next.chunk.count);
    const std::int64_t first = next.first_offset();
    // Skip records that have lost their locks, which share_ledger will discard, and records that were already released
    // because the application did not reach them.
    if (next.lease->is_void() || !next.lease->first_unshown()) continue;
    // If memory runs out, each record must be either in `out`, which releases it, or still waiting.
    if (chunks.size() == chunks.capacity()) chunks.reserve(2 * chunks.size() + 1);
    out.parts_.reserve(chunks.capacity());
    if (hands_over && !next.lease->show(first + static_cast<std::int64_t>(taken) - 1)) continue;
    out.parts_.push_back({next.lease, first, taken});
    chunks.emplace_back(next.chunk).count = taken;
    count -= taken;
    if (taken < next.chunk.count) {
      next.chunk.skip(taken);
      break;
    }
  }
  const std::span<const record_chunk> kept = chunks;  // moving the vector leaves its elements in place
  try {
    out.records_ = records(std::move(chunks));
    out.views_.reserve(out.size());
  } catch (const std::bad_alloc&) {
    // Keep the records queued. Released records would be redelivered at once, and would use up their delivery attempts
    // within milliseconds.
    put_back(std::move(out), hands_over);
    if (wanted <= few) throw;
    return take(few, hands_over);
  }
  acquired_record one;
  one.is_in_loop_ = !hands_over;
  std::array<record_view, 16> some;
  for (std::size_t index = 0; index < kept.size(); ++index) {
    one.lease_ = out.parts_[index].lease.get();
    protocol::record_cursor walk = kept[index].cursor;
    for (std::size_t left = kept[index].count; left > 0;) {
      const std::span decoded(some.data(), std::min(left, some.size()));
      kept[index].decode(walk, decoded.size(), decoded.data());
      for (const record_view& view : decoded) static_cast<record_view&>(out.views_.emplace_back(one)) = view;
      left -= decoded.size();
    }
  }
  return out;
}

void client::acquired_queue::put_back(acquired_records taken, bool was_handed_over) {
  for (auto part = taken.parts_.rbegin(); part != taken.parts_.rend(); ++part) {
    if (was_handed_over) part->lease->unshow(part->first_offset, part->count);
    const auto first = part->lease->first_unshown();
    if (!first || *first < part->first_offset) continue;
    record_chunk rest = part->lease->records_from(*first, SIZE_MAX);
    if (rest.count == 0) continue;
    part->count = std::min(part->count, static_cast<std::size_t>(*first - part->first_offset));
    std::erase_if(waiting_, [&](const leased_chunk& one) { return one.lease == part->lease; });
    waiting_.push_front({part->lease, std::move(rest)});
  }
}

void client::acquired_queue::keep(const std::set<std::string>& topics) {
  std::erase_if(waiting_, [&](const leased_chunk& one) {
    if (!topics.contains(*one.chunk.topic) && !one.lease->may_be_last()) {
      one.lease->withdraw();
      one.lease->announce();
    }
    return !one.lease->first_unshown();
  });
}

std::string_view to_string(decision what) noexcept {
  if (what == decision::accept) return "accept";
  if (what == decision::renew) return "renew";
  return what == decision::release ? "release" : "reject";
}

int acquired_record::attempt() const noexcept {
  return lease_->attempt;
}
bool acquired_record::is_lost() const noexcept {
  return lease_->is_lost || lease_->from->link->is_closed;
}
bool acquired_record::decide(decision what) const noexcept {
  if (what == decision::release && is_in_loop_) return retry();
  return what >= decision::accept && what <= decision::reject &&
         lease_->decide(offset(), 1, static_cast<client::acknowledged>(what));
}
bool acquired_record::retry() const noexcept {
  return lease_->decide(offset(), 1, client::acknowledged::retry);
}
void acquired_record::renew() const noexcept {
  lease_->wants_renewal = true;
  lease_->announce();
}

acquired_records& acquired_records::operator=(acquired_records&& other) noexcept {
  acquired_records ending(std::move(other));
  std::swap(records_, ending.records_);
  parts_.swap(ending.parts_);
  views_.swap(ending.views_);
  return *this;
}
acquired_records::~acquired_records() {
  for (const part& one : parts_) one.lease->decide(one.first_offset, one.count, client::acknowledged::unused);
}
void acquired_records::accept_all() const noexcept {
  for (const part& one : parts_) one.lease->decide(one.first_offset, one.count, client::acknowledged::accept);
}

}  // namespace kafka
