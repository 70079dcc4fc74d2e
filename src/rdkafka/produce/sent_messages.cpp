// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/produce/sent_messages.hpp"

#include <bit>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <new>
#include <utility>

namespace kafka::rdkafka {

namespace {

std::int64_t wall_clock_us() noexcept {
  return std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::system_clock::now().time_since_epoch())
      .count();
}

}  // namespace

void outgoing::stamp() noexcept {
  produced_us = wall_clock_us();
  if (timestamp <= 0) timestamp = produced_us / 1000;
}

sent_message* sent_message::make(const outgoing& what, keeping of_content) {
  const bool keeps_content = of_content != keeping::nothing;
  const bool copies = (what.flags & RD_KAFKA_MSG_F_COPY) != 0 && what.payload;
  const std::size_t more = keeps_content ? sizeof(content) + what.key_size + (copies ? what.size : 0) : 0;
  const auto [memory, at] = slab::take(sizeof(sent_message) + more, of_content == keeping::until_batch);
  auto* const out = new (memory)
      sent_message{.topic = what.topic,
                   .opaque = what.opaque,
                   .headers = what.headers,
                   .produced_us = what.produced_us,
                   .size = static_cast<std::uint32_t>(what.size),
                   .place = at,
                   .keeps = of_content,
                   .has_key = what.key != nullptr,
                   .frees_payload = (what.flags & (RD_KAFKA_MSG_F_COPY | RD_KAFKA_MSG_F_FREE)) == RD_KAFKA_MSG_F_FREE};
  if (!keeps_content) return out;
  auto* const kept =
      new (out + 1) content{what.payload, what.timestamp, static_cast<std::uint32_t>(what.key_size), what.partition};
  auto* const rest = reinterpret_cast<std::byte*>(kept + 1);
  if (what.key) std::memcpy(rest, what.key, what.key_size);
  if (copies) kept->payload = std::memcpy(rest + what.key_size, what.payload, what.size);
  return out;
}

outgoing sent_message::as_sent() noexcept {
  const auto* const kept = reinterpret_cast<const content*>(this + 1);
  return {.topic = topic,
          .partition = kept->partition,
          .payload = kept->payload,
          .size = size,
          .key = has_key ? kept + 1 : nullptr,
          .key_size = kept->key_size,
          .opaque = opaque,
          .timestamp = kept->timestamp,
          .headers = headers,
          .produced_us = produced_us};
}

void sent_message::destroy(slab::releaser& release) noexcept {
  if (frees_payload) std::free(as_sent().payload);
  delete headers;
  release(this, place);
}

void sent_message::show(message_box& box, const protocol::record_ref& record) noexcept {
  const auto start_of = [](bytes_view bytes) {
    return bytes.is_null() ? nullptr : const_cast<char*>(bytes.view().data());
  };
  const auto fill = [&](std::int32_t partition, void* payload, void* key, std::size_t key_size,
                        std::int64_t timestamp) {
    box.message = {RD_KAFKA_RESP_ERR_NO_ERROR, topic, partition, payload, size, key, key_size,
                   RD_KAFKA_OFFSET_INVALID,    opaque};
    box.timestamp = timestamp;
  };
  if (keeps == keeping::nothing) {
    fill(RD_KAFKA_PARTITION_UA, start_of(record.value), start_of(record.key), record.key.size(), record.timestamp);
  } else {
    auto* const kept = reinterpret_cast<content*>(this + 1);
    fill(kept->partition, kept->payload, has_key ? kept + 1 : nullptr, kept->key_size, kept->timestamp);
  }
  box.timestamp_type = RD_KAFKA_TIMESTAMP_CREATE_TIME;
  box.headers = headers;
}

// --- the budget

bool message_budget::try_take(std::size_t bytes) noexcept {
  std::uint64_t used = used_;
  do {
    if (used % one_byte >= count_max_ || used / one_byte + bytes > bytes_max_) return false;
  } while (!used_.compare_exchange_weak(used, used + bytes * one_byte + 1));
  return true;
}

bool message_budget::take(std::size_t bytes, bool waits) {
  if (try_take(bytes)) return true;
  if (!waits || bytes > bytes_max_) return false;
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [&] {
    wants_room_ = true;
    return try_take(bytes);
  });
  return true;
}

void message_budget::give_back(std::size_t count, std::size_t bytes) noexcept {
  if (used_.fetch_sub(bytes * one_byte + count) % one_byte != count && !wants_room_) return;
  const std::lock_guard lock(mutex_);
  wants_room_ = false;
  changed_.notify_all();
}

bool message_budget::wait_until_empty(steady_time end) {
  std::unique_lock lock(mutex_);
  return changed_.wait_until(lock, end, [this] { return used_ == 0; });
}

// --- reports

delivery_op::delivery_op(rd_kafka_t& client, std::shared_ptr<message_budget> budget,
                         std::vector<sent_message*> messages, delivery_outcome outcome, sent_records records)
    : client_(client),
      topics_(client.topics),
      budget_(std::move(budget)),
      messages_(std::move(messages)),
      outcome_(std::move(outcome)),
      ended_us_(wall_clock_us()),
      records_(std::move(records)) {}

delivery_op::~delivery_op() {
  slab::releaser release;
  std::size_t bytes = 0;
  for (std::size_t index = next_; index < messages_.size(); ++index) {
    if (index - next_ < shown_.size()) messages_[index]->take_back(shown_[index - next_]);
    bytes += messages_[index]->size;
    messages_[index]->destroy(release);
  }
  if (next_ < messages_.size()) budget_->give_back(messages_.size() - next_, bytes);
}

void delivery_op::show(std::size_t index, protocol::record_cursor& at, message_box& box) const noexcept {
  protocol::record_ref record;
  if (at.remaining() > 0 && !at.next_checked(record)) (void)at.next(record);
  messages_[index]->show(box, record);
  box.message.err = outcome_.code;
  if (outcome_.partition >= 0) box.message.partition = outcome_.partition;
  if (outcome_.base_offset >= 0) box.message.offset = outcome_.base_offset + static_cast<std::int64_t>(index);
  if (outcome_.log_append_time >= 0) {
    box.timestamp = outcome_.log_append_time;
    box.timestamp_type = RD_KAFKA_TIMESTAMP_LOG_APPEND_TIME;
  }
  box.broker = outcome_.broker;
  box.status = outcome_.status;
  box.cause = outcome_.cause.c_str();
  box.latency = ended_us_ - messages_[index]->produced_us;
}

void delivery_op::call_interceptors() {
  if (client_.interceptors.on_acknowledgement.empty()) return;
  message_box box;
  protocol::record_cursor at = records_.cursor;
  for (std::size_t index = 0; index < messages_.size(); ++index) {
    show(index, at, box);
    client_.interceptors.on_acknowledgement.call(&client_, &box.message);
    messages_[index]->take_back(box);
  }
}

[[gnu::flatten]] void delivery_op::serve() {
  const rd_kafka_conf_t& conf = *client_.conf;
  const bool& must_return = yields;
  message_box box;
  const rd_kafka_message_t& one = box.message;
  slab::releaser release;
  while (has_rest() && !must_return) {
    // They were written long ago, and have left the cache.
    if (const std::size_t ahead = next_ + 8; ahead < messages_.size()) {
      __builtin_prefetch(messages_[ahead]);
      __builtin_prefetch(messages_[ahead] + 1);
    }
    show(next_, records_.cursor, box);
    __builtin_prefetch(std::bit_cast<const void*>(std::bit_cast<std::uintptr_t>(one.payload) + 8 * one.len));
    if (conf.on_delivered_message) {
      conf.on_delivered_message(&client_, &one, conf.opaque);
    } else if (conf.on_delivery) {
      conf.on_delivery(&client_, one.payload, one.len, one.err, conf.opaque, one._private);
    }
    sent_message* const served = messages_[next_++];
    const std::size_t size = served->size;
    served->take_back(box);
    served->destroy(release);
    budget_->give_back(1, size);
  }
}

rd_kafka_message_t* delivery_op::next_message() {
  const std::size_t index = next_ + shown_.size();
  if (index == messages_.size()) return nullptr;
  shown_.reserve(messages_.size());  // they must not move
  show(index, records_.cursor, shown_.emplace_back());
  return &shown_.back().message;
}

}  // namespace kafka::rdkafka
