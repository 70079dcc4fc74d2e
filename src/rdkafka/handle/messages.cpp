// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/handle/messages.hpp"

#include <algorithm>
#include <cstring>
#include <memory>
#include <utility>

#include "rdkafka/base/errors.hpp"
#include "rdkafka/handle/topics.hpp"

namespace kafka::rdkafka {

namespace {

struct notice : message_box {
  std::string text;
  std::shared_ptr<topic_table> topics;
};

void release_notice(message_box* box) noexcept {
  delete static_cast<notice*>(box);
}

std::string_view text_of(const char* text, ssize_t size) {
  return size < 0 ? std::string_view(text) : std::string_view(text, static_cast<std::size_t>(size));
}

/// The headers of a message; null if it has none.
rd_kafka_headers_t* headers_of(const rd_kafka_message_t* message) {
  message_box* const box = message_box::of(message);
  if (box->headers || box->encoded_headers.empty()) return box->headers;
  auto out = std::make_unique<rd_kafka_headers_t>();
  out->entries.reserve(box->encoded_headers.size());
  for (const header& one : box->encoded_headers) out->entries.emplace_back(one.key, one.value);
  return box->headers = out.release();
}

void show(const rd_kafka_headers_s::entry& from, const void** value, size_t* size) {
  *value = from.value().is_null() ? nullptr : from.value().data();
  *size = from.value().size();
}

}  // namespace

message_box* make_notice(rd_kafka_resp_err_t code, const std::string& text, rd_kafka_topic_t* topic,
                         std::int32_t partition, std::int64_t offset) {
  auto* const out = new notice;
  out->text = text;
  out->release = release_notice;
  out->message.err = code;
  out->message._private = &out->message;
  out->message.rkt = topic;
  if (topic) out->topics = topic->table.shared_from_this();
  out->message.partition = partition;
  out->message.offset = offset;
  out->message.payload = out->text.data();
  out->message.len = out->text.size();
  return out;
}

}  // namespace kafka::rdkafka

using namespace kafka::rdkafka;

// --- headers

rd_kafka_headers_s::entry::entry(std::string_view name, kafka::bytes_view value)
    : text_(name.size() + 1 + (value.is_null() ? 0 : value.size() + 1)), name_size_(name.size()) {
  std::ranges::copy(name, text_.data());
  std::ranges::copy(value.view(), text_.data() + name_size_ + 1);
}

rd_kafka_headers_t* rd_kafka_headers_new(size_t count) {
  auto* const out = new rd_kafka_headers_t;
  out->entries.reserve(std::min<size_t>(count, 1024));
  return out;
}
void rd_kafka_headers_destroy(rd_kafka_headers_t* headers) {
  delete headers;
}
rd_kafka_headers_t* rd_kafka_headers_copy(const rd_kafka_headers_t* headers) {
  return new rd_kafka_headers_t(*headers);
}
rd_kafka_resp_err_t rd_kafka_header_add(rd_kafka_headers_t* headers, const char* name, ssize_t name_size,
                                        const void* value, ssize_t value_size) {
  kafka::bytes_view bytes;
  if (value) bytes = text_of(static_cast<const char*>(value), value_size);
  headers->entries.emplace_back(text_of(name, name_size), bytes);
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
rd_kafka_resp_err_t rd_kafka_header_remove(rd_kafka_headers_t* headers, const char* name) {
  // The name may be that of a header that goes.
  const auto removed = std::erase_if(
      headers->entries, [unwanted = std::string(name)](const auto& one) { return one.name() == unwanted; });
  return removed > 0 ? RD_KAFKA_RESP_ERR_NO_ERROR : RD_KAFKA_RESP_ERR__NOENT;
}
rd_kafka_resp_err_t rd_kafka_header_get_last(const rd_kafka_headers_t* headers, const char* name, const void** value,
                                             size_t* size) {
  const auto& all = headers->entries;
  const auto found = std::find_if(all.rbegin(), all.rend(), [name](const auto& one) { return one.name() == name; });
  if (found == all.rend()) return RD_KAFKA_RESP_ERR__NOENT;
  show(*found, value, size);
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
rd_kafka_resp_err_t rd_kafka_header_get(const rd_kafka_headers_t* headers, size_t index, const char* name,
                                        const void** value, size_t* size) {
  for (const auto& one : headers->entries) {
    if (one.name() != name || index-- > 0) continue;
    show(one, value, size);
    return RD_KAFKA_RESP_ERR_NO_ERROR;
  }
  return RD_KAFKA_RESP_ERR__NOENT;
}
rd_kafka_resp_err_t rd_kafka_header_get_all(const rd_kafka_headers_t* headers, size_t index, const char** name,
                                            const void** value, size_t* size) {
  if (index >= headers->entries.size()) return RD_KAFKA_RESP_ERR__NOENT;
  *name = headers->entries[index].name().data();
  show(headers->entries[index], value, size);
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
size_t rd_kafka_header_cnt(const rd_kafka_headers_t* headers) {
  return headers->entries.size();
}

// --- messages

void rd_kafka_message_destroy(rd_kafka_message_t* message) {
  if (!message) return;
  message_box* const box = message_box::of(message);
  if (!box->release) return;  // a delivery report, which is not the application's to destroy
  delete std::exchange(box->headers, nullptr);
  box->release(box);
}
const char* rd_kafka_message_errstr(const rd_kafka_message_t* message) {
  if (message->err == RD_KAFKA_RESP_ERR_NO_ERROR) return nullptr;
  // Programs also pass structures of their own, which have no box. Only a notice points to itself.
  return message->_private == message ? static_cast<const char*>(message->payload) : rd_kafka_err2str(message->err);
}
const char* rd_kafka_message_produce_errstr(const rd_kafka_message_t* message) {
  return message->err == RD_KAFKA_RESP_ERR_NO_ERROR ? nullptr : message_box::of(message)->cause;
}
int64_t rd_kafka_message_timestamp(const rd_kafka_message_t* message, rd_kafka_timestamp_type_t* type) {
  const message_box* const box = message_box::of(message);
  const bool has_failed = message->err != RD_KAFKA_RESP_ERR_NO_ERROR;
  if (type) *type = has_failed ? RD_KAFKA_TIMESTAMP_NOT_AVAILABLE : box->timestamp_type;
  return has_failed ? -1 : box->timestamp;
}
int64_t rd_kafka_message_latency(const rd_kafka_message_t* message) {
  return message_box::of(message)->latency;
}
int32_t rd_kafka_message_broker_id(const rd_kafka_message_t* message) {
  return message_box::of(message)->broker;
}
int32_t rd_kafka_message_leader_epoch(const rd_kafka_message_t* message) {
  return message_box::of(message)->leader_epoch;
}
int16_t rd_kafka_message_delivery_count(const rd_kafka_message_t* message) {
  return message_box::of(message)->delivery_count;
}
rd_kafka_msg_status_t rd_kafka_message_status(const rd_kafka_message_t* message) {
  return message_box::of(message)->status;
}
rd_kafka_resp_err_t rd_kafka_message_headers(const rd_kafka_message_t* message, rd_kafka_headers_t** headers) {
  *headers = headers_of(message);
  return *headers ? RD_KAFKA_RESP_ERR_NO_ERROR : RD_KAFKA_RESP_ERR__NOENT;
}
rd_kafka_resp_err_t rd_kafka_message_detach_headers(rd_kafka_message_t* message, rd_kafka_headers_t** headers) {
  *headers = headers_of(message);
  message_box::of(message)->headers = nullptr;
  return *headers ? RD_KAFKA_RESP_ERR_NO_ERROR : RD_KAFKA_RESP_ERR__NOENT;
}
void rd_kafka_message_set_headers(rd_kafka_message_t* message, rd_kafka_headers_t* headers) {
  message_box* const box = message_box::of(message);
  if (box->headers != headers) delete std::exchange(box->headers, headers);
  box->encoded_headers = {};
}
