// SPDX-License-Identifier: Apache-2.0
#include "client/share/acquired_queue.hpp"

#include <algorithm>

namespace kafka {

acquired_records client::acquired_queue::take(std::size_t count, bool hands_over) {
  acquired_records out;
  std::vector<record_chunk> chunks;
  for (; count > 0 && !waiting_.empty(); waiting_.pop_front()) {
    leased_chunk& next = waiting_.front();
    if (next.lease->is_lost) {
      next.lease->decide(next.first_offset(), next.chunk.count, acknowledged::unused);
      continue;
    }
    const std::size_t taken = std::min(count, next.chunk.count);
    out.parts_.push_back({next.lease, next.first_offset(), taken});
    chunks.emplace_back(next.chunk).count = taken;
    count -= taken;
    next.chunk.count -= taken;
    if (next.chunk.count > 0) {
      protocol::record_cursor rest = next.chunk.cursor;
      protocol::record_ref passed;
      for (std::size_t left = taken; left > 0; --left) (void)(rest.next_checked(passed) || rest.next(passed));
      next.chunk.cursor = rest;
      break;
    }
    if (hands_over) next.lease->is_in_hand = true;
  }
  out.records_ = records(std::move(chunks));
  return out;
}

void client::acquired_queue::keep(const std::set<std::string>& topics) {
  std::erase_if(waiting_, [&](const leased_chunk& one) {
    if (topics.contains(*one.chunk.topic)) return false;
    one.lease->is_in_hand = true;  // as far as polls have taken it
    one.lease->decide(one.first_offset(), one.chunk.count, acknowledged::unused);
    return true;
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
  return lease_->is_lost;
}
bool acquired_record::decide(decision what) const noexcept {
  return what >= decision::accept && what <= decision::reject &&
         lease_->decide(offset(), 1, static_cast<client::acknowledged>(what));
}
void acquired_record::renew() const noexcept {
  lease_->wants_renewal = true;
  lease_->announce();
}

acquired_records& acquired_records::operator=(acquired_records&& other) noexcept {
  acquired_records ending(std::move(other));
  std::swap(records_, ending.records_);
  parts_.swap(ending.parts_);
  return *this;
}
acquired_records::~acquired_records() {
  for (const part& one : parts_) one.lease->decide(one.first_offset, one.count, client::acknowledged::unused);
}
void acquired_records::accept_all() const noexcept {
  for (const part& one : parts_) one.lease->decide(one.first_offset, one.count, client::acknowledged::accept);
}

}  // namespace kafka
