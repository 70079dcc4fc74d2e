// SPDX-License-Identifier: Apache-2.0
#include "client/loops/processor/held_output.hpp"

#include <span>
#include <utility>

#include "base/construct.hpp"
#include "client/engine/producer_engine.hpp"

namespace kafka {

void transactional_output::send(const message& record) {
  sink_->send(record);
}

void transactional_output::send(const message& record, error& failure) {
  call_or_report(failure, [&] { send(record); });
}

}  // namespace kafka

namespace kafka::client {

void held_output::add(const producer_engine& producer, const message& record) {
  if (!producer.config().on_send) {
    copy(record);
    return;
  }
  send_permit unused;
  hooked_record hooked = producer.apply_hook(unused, record, nullptr);
  held_record& added = copy(hooked.record);
  added.done = std::move(hooked.done);
  added.watch = hooked.watch;
}

held_output::held_record& held_output::copy(const message& record) {
  held_record made;
  made.topic = keep(record.topic);
  made.key = keep(record.key);
  if (record.value_pieces.empty()) {
    made.value = keep(record.value);
  } else {
    made.value = {bytes_.size(), 0};
    for (const bytes_view piece : record.value_pieces) made.value.size += keep(piece).size;
  }
  made.first_header = headers_.size();
  made.header_count = record.headers.size();
  for (const header& one : record.headers) headers_.push_back({keep(one.key), keep(one.value)});
  made.timestamp = record.timestamp;
  made.partition = record.partition;
  made.opaque = record.opaque;
  return records_.emplace_back(std::move(made));
}

held_output::slice held_output::keep(bytes_view bytes) {
  if (bytes.is_null()) return {};
  const slice out{bytes_.size(), bytes.size()};
  bytes_.insert(bytes_.end(), bytes.data(), bytes.data() + bytes.size());
  return out;
}

bytes_view held_output::view_of(slice part) const noexcept {
  if (part.begin == slice::null) return {};
  return std::string_view(bytes_.data() + part.begin, part.size);
}

message held_output::destination_of(std::size_t index) const noexcept {
  return {.topic = view_of(records_[index].topic).view(), .partition = records_[index].partition};
}

held_output::unpacked held_output::unpack(std::size_t index) {
  held_record& held = records_[index];
  unpacked_headers_.clear();
  for (const held_header& one : std::span(headers_).subspan(held.first_header, held.header_count))
    unpacked_headers_.push_back({view_of(one.key).view(), view_of(one.value)});
  const message record{.topic = view_of(held.topic).view(),
                       .key = view_of(held.key),
                       .value = view_of(held.value),
                       .headers = unpacked_headers_,
                       .timestamp = held.timestamp,
                       .partition = held.partition,
                       .opaque = held.opaque};
  return {record, held.done ? &held.done : nullptr, held.watch};
}

void held_output::clear() {
  // One call with much output must not leave its memory to all later ones.
  constexpr std::size_t kept_bytes_max = std::size_t{64} << 10U;
  const bool is_large = bytes() > kept_bytes_max;
  bytes_.clear();
  records_.clear();
  headers_.clear();
  appended = 0;
  if (!is_large) return;
  bytes_.shrink_to_fit();
  records_.shrink_to_fit();
  headers_.shrink_to_fit();
}

}  // namespace kafka::client
