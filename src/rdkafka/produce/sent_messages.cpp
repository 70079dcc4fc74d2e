// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/produce/sent_messages.hpp"

#include <cstdlib>
#include <new>
#include <utility>

#include "system/compiler.hpp"

namespace kafka::rdkafka {

void sent_message::destroy() const noexcept {
  if ((size_and_flag & frees_payload) != 0) std::free(payload);
  delete headers;
}

void sent_message::show(rd_kafka_topic_t& topic, const protocol::record_ref& record, message_box& box) const noexcept {
  const auto start_of = [](bytes_view bytes) {
    return bytes.is_null() ? nullptr : const_cast<char*>(bytes.view().data());
  };
  box.message = {.err = RD_KAFKA_RESP_ERR_NO_ERROR,
                 .rkt = &topic,
                 .partition = partition,
                 .payload = payload ? payload : start_of(record.value),
                 .len = payload ? size() : record.value.size(),
                 .key = start_of(record.key),
                 .key_len = record.key.size(),
                 .offset = RD_KAFKA_OFFSET_INVALID,
                 ._private = opaque};
  box.timestamp = record.timestamp;
  box.timestamp_type = RD_KAFKA_TIMESTAMP_CREATE_TIME;
  box.headers = headers;
}

sent_records sent_records::in(const client::completed_batch& done) {
  protocol::sealed_batch& batch = done.batch->sealed_bytes;
  if (!batch) return {};
  const bool is_compressed = batch.header().codec() != compression::none;
  shared_bytes bytes = is_compressed ? done.batch->uncompressed : batch.bytes().slice(protocol::batch_overhead);
  // Reports that nobody serves must not hold buffers that are nearly empty. A batch that has failed may still be sent,
  // and the application may write to its report.
  const bool may_be_sent = done.failure && !is_compressed && done.batch->first_sent_at != never;
  try {
    if (may_be_sent || bytes.size() < bytes.pinned_bytes() / 4) bytes = shared_bytes::copy_of(bytes.span());
  } catch (const std::bad_alloc&) {
    if (may_be_sent) return {};
  }
  return {bytes, {batch.header(), bytes.span()}};
}

// --- reports

delivery_op::delivery_op(rd_kafka_topic_t& topic, std::shared_ptr<client::record_budget> budget,
                         std::vector<client::record_note> messages, delivery_outcome outcome, sent_records records)
    : topic_(topic),
      topics_(topic.client->topics),
      budget_(std::move(budget)),
      messages_(std::move(messages)),
      outcome_(std::move(outcome)),
      ended_us_(wall_clock_us()),
      records_(std::move(records)) {}

delivery_op::~delivery_op() {
  std::size_t bytes = 0;
  for (std::size_t index = next_; index < messages_.size(); ++index) {
    const bool is_shown = index - next_ < shown_.size();
    const sent_message one = is_shown ? as_left(index, shown_[index - next_]) : sent_message::in(messages_[index]);
    bytes += one.size();
    one.destroy();
  }
  if (next_ < messages_.size() && !origin_.is_inherited()) budget_->give_back(messages_.size() - next_, bytes);
}

sent_message delivery_op::as_left(std::size_t index, const message_box& box) const noexcept {
  sent_message out = sent_message::in(messages_[index]);
  out.headers = box.headers;
  return out;
}

void delivery_op::show(std::size_t index, protocol::record_cursor& at, message_box& box) const noexcept {
  protocol::record_ref record;
  if (at.remaining() > 0 && !at.next_checked(record)) (void)at.next(record);
  const sent_message sent = sent_message::in(messages_[index]);
  sent.show(topic_, record, box);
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
  box.latency = ended_us_ - sent.produced_us;
}

void delivery_op::call_interceptors() {
  rd_kafka_t& client = *topic_.client;
  if (client.interceptors.on_acknowledgement.empty()) return;
  message_box box;
  protocol::record_cursor at = records_.cursor;
  for (std::size_t index = 0; index < messages_.size(); ++index) {
    show(index, at, box);
    client.interceptors.on_acknowledgement.call(&client, &box.message);
    messages_[index] = as_left(index, box).as_note();
  }
}

KAFKA_FLATTEN void delivery_op::serve() {
  rd_kafka_t& client = *topic_.client;
  const rd_kafka_conf_t& conf = *client.conf;
  struct restore {
    const rd_kafka_t* outer;
    ~restore() { reporting_client = outer; }
  } const at_return{std::exchange(reporting_client, &client)};
  const bool& must_return = yields;
  message_box box;
  const rd_kafka_message_t& one = box.message;
  while (has_rest() && !must_return) {
    show(next_, records_.cursor, box);
    // The records were written long ago, and have left the cache.
    system::prefetch_for_reading(std::bit_cast<const void*>(std::bit_cast<std::uintptr_t>(one.payload) + 8 * one.len));
    if (conf.on_delivered_message) {
      conf.on_delivered_message(&client, &one, conf.opaque);
    } else if (conf.on_delivery) {
      conf.on_delivery(&client, one.payload, one.len, one.err, conf.opaque, one._private);
    }
    const sent_message served = as_left(next_++, box);
    served.destroy();
    budget_->give_back(1, served.size());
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
