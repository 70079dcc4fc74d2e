// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/consume/fetched.hpp"

#include <algorithm>
#include <new>

namespace kafka::rdkafka {

/// Some messages, which follow in the same memory, and all that they refer to. It ends with the last of them.
struct message_block {
  /// Few enough to stay in the processor's cache.
  static constexpr std::size_t messages_max = 128;

  void subtract(std::size_t count) noexcept {
    if (left.fetch_sub(count, std::memory_order_acq_rel) != count) return;
    this->~message_block();
    ::operator delete(this);
  }

  std::atomic<std::size_t> left;
  const shared_bytes bytes;
  const std::shared_ptr<read_progress> of;
  const std::shared_ptr<topic_table> topics;
  const std::uint32_t version;
};

struct fetched_message : message_box {
  message_block* block;
};

namespace {

void release_fetched(message_box* box) noexcept {
  static_cast<fetched_message*>(box)->block->subtract(1);
}

constexpr rd_kafka_timestamp_type_t type_of(timestamp_type type) noexcept {
  switch (type) {
    case timestamp_type::create_time:
      return RD_KAFKA_TIMESTAMP_CREATE_TIME;
    case timestamp_type::log_append_time:
      return RD_KAFKA_TIMESTAMP_LOG_APPEND_TIME;
    default:
      return RD_KAFKA_TIMESTAMP_NOT_AVAILABLE;
  }
}

}  // namespace

fetched_op::fetched_op(std::shared_ptr<read_progress> of, rd_kafka_topic_t& topic, client::record_chunk records,
                       std::int32_t broker)
    : partition_op(std::move(of), false),
      records_(std::move(records)),
      topics_(topic.table.shared_from_this()),
      weight_(sizeof(fetched_op) + records_.data.bytes().size()),
      left_(records_.count) {
  common_.message.rkt = &topic;
  common_.message.partition = records_.partition;
  common_.release = release_fetched;
  common_.timestamp_type = type_of(records_.timestamp_type);
  common_.broker = broker;
  common_.leader_epoch = records_.leader_epoch;
  of_->queued += records_.count;
  of_->queued_bytes += records_.data.bytes().size();
}

fetched_op::~fetched_op() {
  if (slots_left_ > 0) block_->subtract(slots_left_);
  of_->queued -= records_.count;
  of_->queued_bytes -= records_.data.bytes().size();
}

rd_kafka_message_t* fetched_op::next_message() {
  protocol::record_ref record;
  if (left_ == 0 || !(records_.cursor.next_checked(record) || records_.cursor.next(record))) return left_ = 0, nullptr;
  if (slots_left_ == 0) {
    const std::size_t count = std::min(left_, message_block::messages_max);
    block_ = new (::operator new(sizeof(message_block) + count * sizeof(fetched_message)))
        message_block{count, records_.data.bytes(), of_, topics_, version_};
    slot_ = reinterpret_cast<fetched_message*>(block_ + 1);
    slots_left_ = count;
  }
  --left_;
  --slots_left_;
  auto* const out = new (slot_++) fetched_message{common_, block_};
  rd_kafka_message_t& message = out->message;
  message.offset = record.offset;
  message.payload = const_cast<char*>(record.value.data());
  message.len = record.value.size();
  message.key = const_cast<char*>(record.key.data());
  message.key_len = record.key.size();
  out->timestamp = record.timestamp;
  out->encoded_headers = record.headers;
  return &message;
}

rd_kafka_message_t* single_op::next_message() {
  message_box* const out = std::exchange(message_, nullptr);
  return out ? &out->message : nullptr;
}

std::size_t count_as_read(std::span<rd_kafka_message_t*> messages) noexcept {
  const auto block_of = [&](std::size_t index) {
    message_box* const box = message_box::of(messages[index]);
    return box->release == release_fetched ? static_cast<fetched_message*>(box)->block : nullptr;
  };
  std::size_t kept = 0;
  for (std::size_t next = 0; next < messages.size();) {
    const message_block* const block = block_of(next);
    std::size_t end = next + 1;
    while (end < messages.size() && block_of(end) == block) ++end;
    const message_box& last = *message_box::of(messages[end - 1]);
    const bool counts = !block || block->of->advance(block->version, {last.message.offset + 1, last.leader_epoch});
    for (; next < end; ++next)
      counts ? (void)(messages[kept++] = messages[next]) : rd_kafka_message_destroy(messages[next]);
  }
  return kept;
}

// --- progress

void read_progress::move(read_offset to) noexcept {
  position_ = to.offset == skip_from_ ? skip_to_ : to;
  if (stores_by_itself) stored_ = position_;
}

bool read_progress::advance(std::uint32_t of_version, read_offset to) noexcept {
  const std::lock_guard lock(mutex_);
  if (version.load(std::memory_order_relaxed) != of_version) return false;
  move(to);
  return true;
}

void read_progress::skip(std::int64_t from, read_offset to) noexcept {
  const std::lock_guard lock(mutex_);
  skip_from_ = from;
  skip_to_ = to;
  if (from < 0 || position_.offset >= from) move(to);
}

void read_progress::forget_position() noexcept {
  const std::lock_guard lock(mutex_);
  position_ = {};
  skip_from_ = -1;
}

void read_progress::store(read_offset offset) noexcept {
  const std::lock_guard lock(mutex_);
  stored_ = offset;
}

read_offset read_progress::position() const noexcept {
  const std::lock_guard lock(mutex_);
  return position_;
}

read_offset read_progress::stored() const noexcept {
  const std::lock_guard lock(mutex_);
  return stored_;
}

}  // namespace kafka::rdkafka
