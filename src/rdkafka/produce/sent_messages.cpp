// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/produce/sent_messages.hpp"

#include <chrono>
#include <cstdlib>
#include <cstring>
#include <new>
#include <utility>

#include "rdkafka/produce/slab.hpp"

namespace kafka::rdkafka {

namespace {

std::int64_t wall_clock_us() noexcept {
  return std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::system_clock::now().time_since_epoch())
      .count();
}

}  // namespace

sent_message* sent_message::make(const outgoing& what) {
  const bool copies = (what.flags & RD_KAFKA_MSG_F_COPY) != 0 && what.payload;
  const std::int64_t now = wall_clock_us();
  auto* const out = new (slab::take(sizeof(sent_message) + what.key_size + (copies ? what.size : 0)))
      sent_message{.topic = what.topic,
                   .payload = what.payload,
                   .opaque = what.opaque,
                   .headers = what.headers,
                   .timestamp = what.timestamp > 0 ? what.timestamp : now / 1000,
                   .produced_us = now,
                   .size = static_cast<std::uint32_t>(what.size),
                   .key_size = static_cast<std::uint32_t>(what.key_size),
                   .partition = what.partition,
                   .has_key = what.key != nullptr,
                   .frees_payload = !copies && (what.flags & RD_KAFKA_MSG_F_FREE) != 0};
  auto* const rest = reinterpret_cast<std::byte*>(out + 1);
  if (what.key) std::memcpy(rest, what.key, what.key_size);
  if (copies) out->payload = std::memcpy(rest + what.key_size, what.payload, what.size);
  return out;
}

void sent_message::give_back() noexcept {
  slab::release(this);
}

void sent_message::destroy() noexcept {
  if (frees_payload) std::free(payload);
  delete headers;
  give_back();
}

void sent_message::show(message_box& box) noexcept {
  box.message = {RD_KAFKA_RESP_ERR_NO_ERROR, topic, partition, payload, size, key(), key_size,
                 RD_KAFKA_OFFSET_INVALID,    opaque};
  box.timestamp = timestamp;
  box.timestamp_type = RD_KAFKA_TIMESTAMP_CREATE_TIME;
  box.headers = headers;
}

// --- the budget

/// Threads that send at the same moment may each exceed the limit of bytes by their message.
bool message_budget::try_take(std::size_t bytes) noexcept {
  std::size_t count = count_;
  do {
    if (count >= count_max_ || bytes_ + bytes > bytes_max_) return false;
  } while (!count_.compare_exchange_weak(count, count + 1));
  bytes_ += bytes;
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
  bytes_ -= bytes;
  if (count_.fetch_sub(count) != count && !wants_room_) return;
  const std::lock_guard lock(mutex_);
  wants_room_ = false;
  changed_.notify_all();
}

bool message_budget::wait_until_empty(steady_time end) {
  std::unique_lock lock(mutex_);
  return changed_.wait_until(lock, end, [this] { return count_ == 0; });
}

// --- reports

delivery_op::delivery_op(rd_kafka_t& client, std::shared_ptr<message_budget> budget,
                         std::vector<sent_message*> messages, delivery_outcome outcome)
    : client_(client),
      topics_(client.topics),
      budget_(std::move(budget)),
      messages_(std::move(messages)),
      outcome_(std::move(outcome)),
      ended_us_(wall_clock_us()) {}

delivery_op::~delivery_op() {
  std::size_t bytes = 0;
  for (std::size_t index = next_; index < messages_.size(); ++index) {
    if (index - next_ < shown_.size()) messages_[index]->take_back(shown_[index - next_]);
    bytes += messages_[index]->size;
    messages_[index]->destroy();
  }
  if (next_ < messages_.size()) budget_->give_back(messages_.size() - next_, bytes);
}

void delivery_op::show(std::size_t index, message_box& box) const noexcept {
  messages_[index]->show(box);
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
  for (std::size_t index = 0; index < messages_.size(); ++index) {
    show(index, box);
    client_.interceptors.on_acknowledgement.call(&client_, &box.message);
    messages_[index]->take_back(box);
  }
}

void delivery_op::serve() {
  const rd_kafka_conf_t& conf = *client_.conf;
  const bool& must_return = yields;
  message_box box;
  const rd_kafka_message_t& one = box.message;
  while (has_rest() && !must_return) {
    // They were written long ago, and have left the cache.
    if (const std::size_t ahead = next_ + 8; ahead < messages_.size()) __builtin_prefetch(messages_[ahead]);
    show(next_, box);
    if (conf.on_delivered_message) {
      conf.on_delivered_message(&client_, &one, conf.opaque);
    } else if (conf.on_delivery) {
      conf.on_delivery(&client_, one.payload, one.len, one.err, conf.opaque, one._private);
    }
    sent_message* const served = messages_[next_++];
    const std::size_t size = served->size;
    served->take_back(box);
    served->destroy();
    budget_->give_back(1, size);
  }
}

rd_kafka_message_t* delivery_op::next_message() {
  const std::size_t index = next_ + shown_.size();
  if (index == messages_.size()) return nullptr;
  shown_.reserve(messages_.size());  // they must not move
  show(index, shown_.emplace_back());
  return &shown_.back().message;
}

}  // namespace kafka::rdkafka
