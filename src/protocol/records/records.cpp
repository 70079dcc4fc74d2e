// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <kafka/record.hpp>
#include <new>
#include <type_traits>
#include <utility>

#include "protocol/records/record_chunk.hpp"
#include "system/compiler.hpp"

namespace kafka {

namespace {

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

record record_view::retain() const {
  record out;
  out.topic = topic_;
  out.partition = partition_;
  out.offset = offset_;
  out.source = {out.topic, offset_};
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
  for (const auto& [key, value] : kept.headers) headers_.push_back({key, value});
  message_ = {
      .topic = kept.topic, .key = kept.key, .value = kept.value, .headers = headers_, .timestamp = kept.timestamp};
}

records::records() noexcept = default;
records::records(std::vector<client::record_chunk> chunks) : chunks_(std::move(chunks)) {
  for (const client::record_chunk& chunk : chunks_) count_ += chunk.count;
}
records::records(records&& other) noexcept
    : chunks_(std::move(other.chunks_)), count_(std::exchange(other.count_, 0)) {}
records& records::operator=(records&& other) noexcept {
  chunks_ = std::move(other.chunks_);
  count_ = std::exchange(other.count_, 0);
  return *this;
}
records::~records() = default;

records::iterator records::begin() const {
  return count_ == 0 ? iterator() : iterator(*this);
}

const record_view& records::iterator::stored() const {
  if (!owner_) return current_;
  const client::record_chunk& chunk = owner_->chunks_[chunk_ - 1];
  const std::size_t index = chunk.count - left_ - 1;
  if (index == 0) return chunk.first_view.get([this] { return std::vector{current_}; }).front();
  return chunk.views.get([&] {
    std::vector<record_view> all;
    all.reserve(chunk.count);
    iterator walk;
    walk.owner_ = owner_;
    walk.chunk_ = chunk_ - 1;
    while (all.size() < chunk.count) all.push_back(*++walk);
    return all;
  })[index];
}

void records::iterator::advance() {
  static_assert(sizeof(protocol::record_cursor) <= sizeof(cursor_) && alignof(protocol::record_cursor) <= 8 &&
                std::is_trivially_copyable_v<protocol::record_cursor>);
  auto* const simple = std::launder(reinterpret_cast<protocol::record_cursor*>(cursor_));
  if (left_ > 0 && simple->next_checked(current_.offset_, current_.timestamp_, current_.key_, current_.value_)) {
    --left_;
    current_.headers_.data_ = nullptr;
    current_.headers_.bytes_ = 0;
    current_.headers_.count_ = 0;
    return;
  }
  // Headers, large records and the next chunk. Not inlined, so that simple records cost less.
  const auto go_on = [](iterator& self) KAFKA_NEVER_INLINE_LAMBDA {
    auto* cursor = std::launder(reinterpret_cast<protocol::record_cursor*>(self.cursor_));
    while (true) {
      if (self.left_ > 0) {
        if (protocol::record_ref next; cursor->next(next)) {
          --self.left_;
          self.current_.offset_ = next.offset;
          self.current_.timestamp_ = next.timestamp;
          self.current_.key_ = next.key;
          self.current_.value_ = next.value;
          self.current_.headers_.data_ = next.headers.data_;
          self.current_.headers_.bytes_ = next.headers.bytes_;
          self.current_.headers_.count_ = next.headers.count_;
          return;
        }
        self.left_ = 0;  // impossible: the whole chunk was checked
      }
      if (self.chunk_ == self.owner_->chunks_.size()) {
        self.owner_ = nullptr;
        return;
      }
      const client::record_chunk& chunk = self.owner_->chunks_[self.chunk_++];
      cursor = new (self.cursor_) protocol::record_cursor(chunk.cursor);
      self.left_ = chunk.count;
      self.current_.topic_ = *chunk.topic;
      self.current_.partition_ = chunk.partition;
      self.current_.leader_epoch_ = chunk.leader_epoch;
      self.current_.timestamp_type_ = chunk.timestamp_type;
      self.current_.headers_.chunk_ = &chunk;
    }
  };
  go_on(*this);
}

}  // namespace kafka
