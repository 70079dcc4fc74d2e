// SPDX-License-Identifier: Apache-2.0
#include "client/engine/sending/waiting_records.hpp"

#include <utility>

namespace kafka::client {

owned_message::owned_message(const message& from) : record(from) {
  std::size_t size = from.topic.size() + from.key.size() + from.value.size();
  for (const bytes_view piece : from.value_pieces) size += piece.size();
  for (const header& one : from.headers) size += one.key.size() + one.value.size();
  bytes_.reserve(size);  // a later reallocation would invalidate the views into `bytes_`
  record.topic = keep(from.topic);
  if (!from.key.is_null()) record.key = keep(from.key);
  if (from.value_pieces.empty()) {
    if (!from.value.is_null()) record.value = keep(from.value);
  } else {
    const std::size_t begin = bytes_.size();
    for (const bytes_view piece : from.value_pieces) keep(piece);
    record.value = std::string_view(bytes_).substr(begin);
    record.value_pieces = {};
  }
  headers_.reserve(from.headers.size());
  for (const header& one : from.headers) {
    headers_.push_back({keep(one.key), one.value.is_null() ? bytes_view() : bytes_view(keep(one.value))});
  }
  record.headers = headers_;
}

std::string_view owned_message::keep(std::string_view text) {
  bytes_ += text;
  return std::string_view(bytes_).substr(bytes_.size() - text.size());
}

namespace {

std::size_t memory_of(const waiting_record& record) noexcept {
  // This is deliberately a constant and not sizeof(waiting_record): if that struct grows, applications must still be
  // able to enqueue the same number of records.
  constexpr std::size_t bytes_per_record = 192;
  return bytes_per_record + record.kept.size();
}

}  // namespace

bool waiting_records::is_missing(std::string_view topic) const {
  const auto found = topics_.find(topic);
  return found != topics_.end() && !ready_.contains(*found->second.turns.begin());
}

bool waiting_records::has_from(sender_id sender, const topic_partition& where) const {
  const auto found = topics_.find(where.topic);
  return found != topics_.end() && (found->second.counts.contains({sender, std::nullopt}) ||
                                    found->second.counts.contains({sender, where.partition}));
}

void waiting_records::add(record_ptr record) {
  const std::uint64_t turn = record->turn;
  auto topic = topics_.find(record->kept.record.topic);
  if (topic == topics_.end()) {
    topic = topics_.try_emplace(std::string(record->kept.record.topic)).first;
    ready_.insert(turn);
    due_.emplace(record->until, turn);
  }
  topic->second.turns.insert(topic->second.turns.end(), turn);
  ++topic->second.counts[{record->permit.sender, record->kept.record.partition}];
  bytes_ += memory_of(*record);
  by_turn_.emplace_hint(by_turn_.end(), turn, std::move(record));
}

waiting_records::record_ptr waiting_records::remove(std::uint64_t turn) {
  auto node = by_turn_.extract(turn);
  if (!node) return nullptr;
  record_ptr record = std::move(node.mapped());
  bytes_ -= memory_of(*record);
  const auto topic = topics_.find(record->kept.record.topic);
  const bool was_first = *topic->second.turns.begin() == turn;
  topic->second.turns.erase(turn);
  const auto count = topic->second.counts.find({record->permit.sender, record->kept.record.partition});
  if (--count->second == 0) topic->second.counts.erase(count);
  ready_.erase(turn);
  if (was_first) due_.erase({record->until, turn});
  if (topic->second.turns.empty()) {
    topics_.erase(topic);
  } else if (was_first) {
    const std::uint64_t first = *topic->second.turns.begin();
    ready_.insert(first);
    due_.emplace(by_turn_.at(first)->until, first);
  }
  return record;
}

std::vector<waiting_records::record_ptr> waiting_records::remove_all() {
  std::vector<record_ptr> out;
  out.reserve(size());
  for (auto& [turn, record] : by_turn_) out.push_back(std::move(record));
  *this = {};
  return out;
}

void waiting_records::retry_missing() {
  for (const auto& [name, topic] : topics_) ready_.insert(*topic.turns.begin());
}

}  // namespace kafka::client
