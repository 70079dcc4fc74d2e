// SPDX-License-Identifier: Apache-2.0
#include "net/inflight.hpp"

#include <algorithm>
#include <utility>

#include "base/assertion.hpp"
#include "base/deadline.hpp"
#include "protocol/frame.hpp"

namespace kafka::net {

namespace {

/// Bodies up to this size are copied behind their header. Another piece in a gathering write would cost more.
constexpr std::size_t copied_body_bytes_max = 512;

/// Size prefix and header without the client id, rounded up.
constexpr std::size_t header_bytes_max = 32;

constexpr std::int32_t correlation_id(std::uint64_t index) noexcept {
  return static_cast<std::int32_t>(index & 0x7FFF'FFFFU);
}

}  // namespace

bool inflight::push(request&& what, const protocol::api_spec& api, bool internal, steady_time now) {
  if (end_ - begin_ == slots_.size()) grow();
  std::size_t body_bytes = 0;
  for (const shared_bytes& piece : what.body.pieces) body_bytes += piece.size();
  slot& made = at(end_);
  KAFKA_ASSERT(made.body.empty(), "a slot is reused only after the socket has read its bytes");
  made.prefix.clear();
  made.prefix.reserve(header_bytes_max + client_id_.size() + copied_body_bytes_max);
  made.body.clear();
  if (!protocol::append_request_prefix(made.prefix, api, what.version, correlation_id(end_), client_id_, body_bytes)) {
    return false;
  }
  if (body_bytes <= copied_body_bytes_max) {
    for (const shared_bytes& piece : what.body.pieces) {
      made.prefix.insert(made.prefix.end(), piece.data(), piece.data() + piece.size());
    }
  } else {
    made.body = std::move(what.body.pieces);
  }
  made.id = what.id;
  made.deadline = what.deadline;
  made.postponed = postponed_;
  made.deadline_max = what.deadline_max;
  made.timeout = std::chrono::floor<std::chrono::milliseconds>(what.deadline - now);
  made.body_bytes = body_bytes;
  made.ends_at = UINT64_MAX;
  made.key = what.key;
  made.version = what.version;
  made.expects_response = what.expects_response;
  made.internal = internal;
  made.done = false;
  if (!made.expects_response) {
    first_unanswered_ = std::min(first_unanswered_, end_);
    last_unanswered_ = end_;
  }
  deadline_bound_ = std::min(deadline_bound_, made.deadline);
  ++pending_;
  pending_bytes_ += body_bytes;
  ++end_;
  step_over_done();
  return true;
}

/// Only the slots move, not the bytes that they point to: the transport may be writing those.
void inflight::grow() {
  std::vector<slot> grown(std::max<std::size_t>(8, slots_.size() * 2));
  for (std::uint64_t index = begin_; index != end_; ++index) {
    grown[index & (grown.size() - 1)] = std::move(at(index));
  }
  slots_ = std::move(grown);
}

std::size_t inflight::gather(std::span<std::span<const std::byte>> out) {
  std::size_t shown = 0;
  std::size_t piece = write_piece_;
  std::size_t offset = write_offset_;
  for (std::uint64_t index = write_at_; index != end_ && shown != out.size(); ++index, piece = 0) {
    const slot& from = at(index);
    for (; piece <= from.body.size() && shown != out.size(); ++piece, offset = 0) {
      const auto bytes = piece == 0 ? std::span(from.prefix) : from.body[piece - 1].span();
      if (bytes.size() == offset) continue;
      out[shown++] = bytes.subspan(offset);
      staged_end_ = index + 1;
    }
  }
  return shown;
}

void inflight::written(std::size_t count, std::vector<request_id>& completed,
                       const std::function<void(request_id)>& on_written) {
  written_bytes_ += count;
  while (write_at_ != end_) {
    slot& which = at(write_at_);
    if (!write_slot(which, count)) break;
    which.ends_at = written_bytes_ - count;
    which.prefix.clear();
    which.body.clear();
    if (on_written && !which.internal && !which.done) on_written(which.id);
    if (!which.expects_response && !which.done) {
      completed.push_back(which.id);
      finish(which);
    }
    ++write_at_;
    write_piece_ = write_offset_ = 0;
  }
  staged_end_ = write_at_ + (write_piece_ + write_offset_ != 0 ? 1 : 0);
  step_over_done();
}

/// Advances the write position by up to `count` bytes within one request. True if that completes the request.
bool inflight::write_slot(slot& which, std::size_t& count) noexcept {
  for (; write_piece_ <= which.body.size(); ++write_piece_, write_offset_ = 0) {
    const std::size_t bytes = write_piece_ == 0 ? which.prefix.size() : which.body[write_piece_ - 1].size();
    if (count < bytes - write_offset_) {
      write_offset_ += std::exchange(count, 0);
      return false;
    }
    count -= bytes - write_offset_;
  }
  return true;
}

std::optional<inflight::entry> inflight::expected() const noexcept {
  if (expected_at_ == end_ || state_of(expected_at_) == request_state::waiting) return std::nullopt;
  return describe(expected_at_);
}

void inflight::answered() noexcept {
  finish(at(expected_at_));
  step_over_done();
}

bool inflight::expects_none(std::int32_t id) const noexcept {
  // Ids wrap, so this finds the latest request with that id.
  const std::uint64_t latest = staged_end_ - 1;
  const auto age = static_cast<std::uint64_t>(correlation_id(latest - static_cast<std::uint64_t>(id)));
  if (id < 0 || age >= latest) return false;
  const std::uint64_t index = latest - age;
  if (index >= begin_) return !at(index).expects_response;
  return index >= first_unanswered_ && index <= last_unanswered_;
}

std::optional<inflight::entry> inflight::expire(steady_time now, std::vector<entry>& dropped) {
  if (now < deadline_bound_) return std::nullopt;
  std::optional<entry> overdue;
  deadline_bound_ = never;
  for (std::uint64_t index = begin_; index != end_; ++index) {
    slot& which = at(index);
    if (which.done) continue;
    if (const steady_time deadline = deadline_of(which); deadline > now) {
      deadline_bound_ = std::min(deadline_bound_, deadline);
    } else if (state_of(index) == request_state::waiting && !which.internal) {
      dropped.push_back(describe(index));
      drop(which);
    } else if (!overdue) {
      overdue = describe(index);
    }
  }
  step_over_done();
  return overdue;
}

bool inflight::take_back(request_id id) noexcept {
  for (std::uint64_t index = std::max(begin_, staged_end_); index != end_; ++index) {
    slot& which = at(index);
    if (which.id != id || which.done || which.internal) continue;
    KAFKA_ASSERT(state_of(index) == request_state::waiting, "bytes that the socket may read are not freed");
    drop(which);
    step_over_done();
    return true;
  }
  return false;
}

steady_time inflight::deadline_of(const slot& which) const noexcept {
  return deadline_after(which.deadline, postponed_ - which.postponed);
}

void inflight::restart_timeouts(std::uint64_t position, steady_time now) noexcept {
  for (std::uint64_t index = begin_; index != end_; ++index) {
    slot& which = at(index);
    if (which.ends_at <= position) continue;
    which.deadline = std::max(deadline_of(which), std::min(deadline_after(now, which.timeout), which.deadline_max));
    which.postponed = postponed_;
  }
}

bool inflight::oldest_ends_after(std::uint64_t position) const noexcept {
  for (std::uint64_t index = begin_; index != end_; ++index) {
    if (!at(index).done) return at(index).ends_at > position;
  }
  return false;
}

inflight::entry inflight::describe(std::uint64_t index) const noexcept {
  const slot& which = at(index);
  return {which.id,           which.key,
          which.version,      state_of(index),
          which.internal,     which.expects_response,
          deadline_of(which), correlation_id(index),
          which.timeout};
}

request_state inflight::state_of(std::uint64_t index) const noexcept {
  if (at(index).done) return request_state::done;
  if (index < write_at_) return request_state::written;
  return index < staged_end_ ? request_state::staged : request_state::waiting;
}

void inflight::finish(slot& which) noexcept {
  KAFKA_ASSERT(!which.done, "a request gets one reply");
  which.done = true;
  pending_bytes_ -= which.body_bytes;
  if (--pending_ == 0) deadline_bound_ = never;
}

void inflight::drop(slot& which) noexcept {
  which.prefix.clear();
  which.body.clear();
  finish(which);
}

/// Advances the three positions past finished requests. A dropped request has no bytes, so nothing of it is left to
/// write.
void inflight::step_over_done() noexcept {
  while (write_at_ != end_ && write_piece_ + write_offset_ == 0 && at(write_at_).prefix.empty()) ++write_at_;
  staged_end_ = std::max(staged_end_, write_at_);
  while (expected_at_ != end_ && (at(expected_at_).done || !at(expected_at_).expects_response)) ++expected_at_;
  while (begin_ != write_at_ && at(begin_).done) ++begin_;
}

}  // namespace kafka::net
