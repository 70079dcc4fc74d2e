// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <bit>
#include <cstdint>
#include <kafka/record.hpp>
#include <memory>
#include <type_traits>
#include <utility>

#include "protocol/records/iteration_mark.hpp"
#include "protocol/records/record_chunk.hpp"
#include "system/compiler.hpp"

namespace kafka {

namespace {

/// From this many records on, the memory for their views is allocated in advance. If it were lacking in the first
/// iteration, they would already count as received.
constexpr std::size_t reserved_views_min = 64;

/// records::views_ has its lowest bit set while it points to memory without views.
record_view* with_blank_bit(record_view* views, bool is_blank) noexcept {
  return std::bit_cast<record_view*>((std::bit_cast<std::uintptr_t>(views) & ~std::uintptr_t{1}) |
                                     (is_blank ? 1U : 0U));
}

std::vector<header> headers_in(const client::record_chunk& chunk) {
  const auto for_each_range = [&](const auto& use) {
    protocol::record_cursor walk = chunk.cursor;
    protocol::record_ref one;
    for (std::size_t left = chunk.count; left > 0 && walk.next(one); --left) use(one.headers);
  };
  std::size_t total = 0;
  for_each_range([&](const header_range& some) { total += some.size(); });
  std::vector<header> out;
  out.reserve(total);
  for_each_range([&](const header_range& some) {
    for (const header& one : some) out.push_back(one);
  });
  return out;
}

std::optional<std::int32_t> partition_to_send(const record& kept) noexcept {
  const bool was_read = !kept.source.first.empty();
  if (kept.target_partition || was_read || kept.partition == -1) return kept.target_partition;
  return kept.partition;
}

/// Appends the record's headers to `headers`, which must have the capacity.
message message_for(const record& kept, std::vector<header>& headers) {
  for (const auto& [key, value] : kept.headers) headers.push_back({key, value});
  const auto own = std::span<const header>(headers).last(kept.headers.size());
  return {.topic = kept.topic,
          .key = kept.key,
          .value = kept.value,
          .headers = own,
          .timestamp = kept.timestamp,
          .partition = partition_to_send(kept),
          .opaque = kept.opaque};
}

}  // namespace

std::optional<bytes_view> header_range::find(std::string_view key) const {
  std::optional<bytes_view> last;
  for (const header& one : *this) {
    if (one.key == key) last.emplace(one.value);
  }
  return last;
}

std::span<const header> header_range::decoded() const {
  if (!chunk_) throw error(client_errc::invalid_state, "these headers do not belong to a received record");
  const std::span<const header> all = chunk_->headers.get([this] { return headers_in(*chunk_); });
  // The keys point into one buffer, at ascending addresses.
  const auto first =
      std::partition_point(all.begin(), all.end(), [&](const header& one) { return one.key.data() < data_; });
  return {first, size()};
}

batch_description record_view::batch() const noexcept {
  return headers_.chunk_ ? headers_.chunk_->data.description() : batch_description{};
}

record record_view::retain() const {
  record out;
  out.topic = topic_;
  out.partition = partition_;
  out.offset = offset_;
  out.source = {out.topic, offset_};
  out.leader_epoch = leader_epoch_;
  out.timestamp = timestamp_;
  out.timestamp_type = timestamp_type_;
  if (!key_.is_null()) out.key = key_.str();
  if (!value_.is_null()) out.value = value_.str();
  out.headers.reserve(headers_.size());
  for (const header& one : headers_) {
    out.headers.emplace_back(one.key,
                             one.value.is_null() ? std::optional<std::string>() : std::optional(one.value.str()));
  }
  return out;
}

client::retained_message::retained_message(const record& kept) {
  headers_.reserve(kept.headers.size());
  message_ = message_for(kept, headers_);
}

client::retained_messages::retained_messages(std::span<const record> kept) {
  std::size_t headers = 0;
  for (const record& one : kept) headers += one.headers.size();
  headers_.reserve(headers);
  messages_.reserve(kept.size());
  for (const record& one : kept) messages_.push_back(message_for(one, headers_));
}

records::records() noexcept = default;
records::records(std::vector<client::record_chunk> chunks) : chunks_(std::move(chunks)) {
  for (const client::record_chunk& chunk : chunks_) count_ += chunk.count;
  if (count_ >= reserved_views_min)
    views_.store(with_blank_bit(std::allocator<record_view>().allocate(count_), true), std::memory_order_relaxed);
}
records::records(records&& other) noexcept
    : chunks_(std::move(other.chunks_)),
      count_(std::exchange(other.count_, 0)),
      views_(other.views_.load(std::memory_order_relaxed)),
      mark_(std::move(other.mark_)) {
  other.views_.store(nullptr, std::memory_order_relaxed);
}
records& records::operator=(records&& other) noexcept {
  records taken(std::move(other));
  chunks_.swap(taken.chunks_);
  std::swap(count_, taken.count_);
  mark_.swap(taken.mark_);
  record_view* const own = views_.load(std::memory_order_relaxed);
  views_.store(taken.views_.load(std::memory_order_relaxed), std::memory_order_relaxed);
  taken.views_.store(own, std::memory_order_relaxed);
  return *this;
}
records::~records() {
  if (mark_) mark_->end(chunks_);
  static_assert(std::is_trivially_destructible_v<record_view>);
  if (record_view* const views = views_.load(std::memory_order_relaxed))
    std::allocator<record_view>().deallocate(with_blank_bit(views, false), count_);
}

records::iterator records::begin() const {
  if (count_ == 0) return {};
  static constinit std::atomic<std::size_t> unmarked{0};  // no iterator has fewer left, so none writes to it
  std::atomic<std::size_t>& fewest_left = mark_ ? mark_->fewest_left_ : unmarked;
  record_view* known = views_.load(std::memory_order_acquire);
  record_view* made = with_blank_bit(known, false);
  if (made != known && views_.compare_exchange_strong(known, nullptr, std::memory_order_acq_rel)) {
    known = nullptr;
  } else if (known) {
    return {known, count_, fewest_left};
  } else {
    made = std::allocator<record_view>().allocate(count_);
  }
  record_view* out = made;
  for (const client::record_chunk& chunk : chunks_) {
    protocol::record_cursor walk = chunk.cursor;
    chunk.decode(walk, chunk.count, out);
    out += chunk.count;
  }
  if (views_.compare_exchange_strong(known, made, std::memory_order_acq_rel)) return {made, count_, fewest_left};
  std::allocator<record_view>().deallocate(made, count_);  // another thread was faster
  return {known, count_, fewest_left};
}

void client::iteration_mark::end(std::vector<record_chunk>& chunks) noexcept {
  const std::lock_guard lock(mutex_);
  was_unwound_ = std::uncaught_exceptions() > exceptions_before_;
  if (has_begun() && !is_finished()) kept_ = std::move(chunks);
  chunks_ = kept_;
  is_destroyed_.store(true, std::memory_order_release);
}

std::map<topic_partition, client::iteration_mark::place> client::iteration_mark::firsts_after(
    std::size_t skipped) const {
  std::map<topic_partition, place> out;
  const std::lock_guard lock(mutex_);
  const record_chunk* noted = nullptr;
  for (const record_chunk& chunk : chunks_) {
    if (skipped >= chunk.count) {
      skipped -= chunk.count;
      continue;
    }
    if (noted && noted->partition == chunk.partition && noted->topic == chunk.topic) continue;
    noted = &chunk;
    protocol::record_cursor walk = chunk.cursor;
    walk.skip_checked(std::exchange(skipped, 0));
    protocol::record_ref first;
    if (walk.next(first)) out.try_emplace({*chunk.topic, chunk.partition}, place{first.offset, chunk.leader_epoch});
  }
  return out;
}

void client::record_chunk::decode(protocol::record_cursor& walk, std::size_t wanted, record_view* out) const noexcept {
  record_view common;
  common.topic_ = *topic;
  common.partition_ = partition;
  common.leader_epoch_ = leader_epoch;
  common.timestamp_type_ = timestamp_type;
  common.headers_.chunk_ = this;
  protocol::record_cursor at = walk;  // a local one stays in registers
  for (const record_view* const end = out + wanted; out != end; ++out) {
    // The views of a very large poll do not fit in the cache. Each spans two of its lines.
    if (constexpr std::ptrdiff_t ahead = 20; end - out > ahead) {
      system::prefetch_for_writing(out + ahead);
      system::prefetch_for_writing(reinterpret_cast<const char*>(out + ahead) + 64);
    }
    record_view& view = *std::construct_at(out, common);
    if (at.next_checked(view.offset_, view.timestamp_, view.key_, view.value_)) [[likely]]
      continue;
    protocol::record_ref next;
    (void)at.next(next);  // the whole chunk was checked
    view.offset_ = next.offset;
    view.timestamp_ = next.timestamp;
    view.key_ = next.key;
    view.value_ = next.value;
    view.headers_ = next.headers;
    view.headers_.chunk_ = this;
  }
  walk = at;
}

}  // namespace kafka
