// SPDX-License-Identifier: Apache-2.0
// The functions that send messages.
#include <cstdarg>
#include <memory>

#include "rdkafka/base/errors.hpp"
#include "rdkafka/handle/handle.hpp"
#include "rdkafka/produce/producing.hpp"

namespace kafka::rdkafka {

namespace {

/// Gathers the fields, and sends the message.
class field_reader {
 public:
  explicit field_reader(rd_kafka_t* client) noexcept : client_(client) {}
  field_reader(const field_reader&) = delete;
  field_reader& operator=(const field_reader&) = delete;
  ~field_reader() {
    if (owns_headers_) rd_kafka_headers_destroy(what_.headers);
  }

  [[nodiscard]] rd_kafka_resp_err_t add_header(const char* name, const void* value, ssize_t size) {
    if (what_.headers && !owns_headers_) return RD_KAFKA_RESP_ERR__CONFLICT;
    if (!what_.headers) what_.headers = rd_kafka_headers_new(4);
    owns_headers_ = true;
    return rd_kafka_header_add(what_.headers, name, -1, value, size);
  }
  [[nodiscard]] rd_kafka_resp_err_t set_headers(rd_kafka_headers_t* headers) noexcept {
    if (what_.headers) return RD_KAFKA_RESP_ERR__CONFLICT;
    what_.headers = headers;
    return RD_KAFKA_RESP_ERR_NO_ERROR;
  }
  [[nodiscard]] rd_kafka_resp_err_t send() {
    if (!producer_of(*client_)) return RD_KAFKA_RESP_ERR__INVALID_ARG;
    if (!what_.topic || what_.topic->client != client_) return RD_KAFKA_RESP_ERR__INVALID_ARG;
    const rd_kafka_resp_err_t why = producer_of(*client_)->send(what_);
    if (why == RD_KAFKA_RESP_ERR_NO_ERROR) owns_headers_ = false;
    return why;
  }

  [[nodiscard]] outgoing& message() noexcept { return what_; }
  [[nodiscard]] rd_kafka_t* client() const noexcept { return client_; }

 private:
  rd_kafka_t* client_;
  outgoing what_;
  bool owns_headers_ = false;
};

rd_kafka_resp_err_t read(field_reader& to, const rd_kafka_vu_t& field) {
  outgoing& message = to.message();
  switch (field.vtype) {
    case RD_KAFKA_VTYPE_TOPIC:
      message.topic = field.u.cstr ? &to.client()->topics->named(field.u.cstr) : nullptr;
      break;
    case RD_KAFKA_VTYPE_RKT:
      message.topic = field.u.rkt;
      break;
    case RD_KAFKA_VTYPE_PARTITION:
      message.partition = field.u.i32;
      break;
    case RD_KAFKA_VTYPE_VALUE:
      message.payload = field.u.mem.ptr;
      message.size = field.u.mem.size;
      break;
    case RD_KAFKA_VTYPE_KEY:
      message.key = field.u.mem.ptr;
      message.key_size = field.u.mem.size;
      break;
    case RD_KAFKA_VTYPE_OPAQUE:
      message.opaque = field.u.ptr;
      break;
    case RD_KAFKA_VTYPE_MSGFLAGS:
      message.flags = field.u.i;
      break;
    case RD_KAFKA_VTYPE_TIMESTAMP:
      message.timestamp = field.u.i64;
      break;
    case RD_KAFKA_VTYPE_HEADER:
      return to.add_header(field.u.header.name, field.u.header.val, field.u.header.size);
    case RD_KAFKA_VTYPE_HEADERS:
      return to.set_headers(field.u.headers);
    default:
      return RD_KAFKA_RESP_ERR__INVALID_ARG;
  }
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

/// The next field of a call with any number of them.
rd_kafka_vu_t next_field(rd_kafka_vtype_t type, va_list* from) {
  rd_kafka_vu_t out{};
  out.vtype = type;
  switch (type) {
    case RD_KAFKA_VTYPE_PARTITION:
      out.u.i32 = va_arg(*from, std::int32_t);
      break;
    case RD_KAFKA_VTYPE_VALUE:
    case RD_KAFKA_VTYPE_KEY:
      out.u.mem.ptr = va_arg(*from, void*);
      out.u.mem.size = va_arg(*from, size_t);
      break;
    case RD_KAFKA_VTYPE_MSGFLAGS:
      out.u.i = va_arg(*from, int);
      break;
    case RD_KAFKA_VTYPE_TIMESTAMP:
      out.u.i64 = va_arg(*from, std::int64_t);
      break;
    case RD_KAFKA_VTYPE_HEADER:
      out.u.header.name = va_arg(*from, const char*);
      out.u.header.val = va_arg(*from, const void*);
      out.u.header.size = va_arg(*from, ssize_t);
      break;
    default:  // the others are pointers
      out.u.ptr = va_arg(*from, void*);
  }
  return out;
}

constexpr bool is_known(rd_kafka_vtype_t type) noexcept {
  return type > RD_KAFKA_VTYPE_END && type <= RD_KAFKA_VTYPE_HEADERS;
}

}  // namespace

}  // namespace kafka::rdkafka

using namespace kafka::rdkafka;

rd_kafka_resp_err_t rd_kafka_producev(rd_kafka_t* client, ...) {
  field_reader reader(client);
  rd_kafka_resp_err_t why = RD_KAFKA_RESP_ERR_NO_ERROR;
  va_list fields;
  va_start(fields, client);
  while (why == RD_KAFKA_RESP_ERR_NO_ERROR) {
    const auto type = static_cast<rd_kafka_vtype_t>(va_arg(fields, int));
    if (type == RD_KAFKA_VTYPE_END) break;
    why = is_known(type) ? read(reader, next_field(type, &fields)) : RD_KAFKA_RESP_ERR__INVALID_ARG;
  }
  va_end(fields);
  return report(why == RD_KAFKA_RESP_ERR_NO_ERROR ? reader.send() : why);
}
rd_kafka_error_t* rd_kafka_produceva(rd_kafka_t* client, const rd_kafka_vu_t* fields, size_t count) {
  field_reader reader(client);
  rd_kafka_resp_err_t why = RD_KAFKA_RESP_ERR_NO_ERROR;
  for (size_t index = 0; index < count && why == RD_KAFKA_RESP_ERR_NO_ERROR; ++index) {
    if (fields[index].vtype == RD_KAFKA_VTYPE_END) break;
    why = read(reader, fields[index]);
  }
  if (why == RD_KAFKA_RESP_ERR_NO_ERROR) why = reader.send();
  report(why);
  return why == RD_KAFKA_RESP_ERR_NO_ERROR ? nullptr : new_error(why, rd_kafka_err2str(why));
}
int rd_kafka_produce(rd_kafka_topic_t* topic, int32_t partition, int flags, void* payload, size_t size, const void* key,
                     size_t key_size, void* message_opaque) {
  outgoing what{topic, partition, flags, payload, size, key, key_size, message_opaque};
  producing* const by = topic ? producer_of(*topic->client) : nullptr;
  return report(by ? by->send(what) : RD_KAFKA_RESP_ERR__INVALID_ARG) == RD_KAFKA_RESP_ERR_NO_ERROR ? 0 : -1;
}
int rd_kafka_produce_batch(rd_kafka_topic_t* topic, int32_t partition, int flags, rd_kafka_message_t* messages,
                           int count) {
  int accepted = 0;
  for (int index = 0; index < count; ++index) {
    rd_kafka_message_t& one = messages[index];
    // After a message that found no room, none may overtake it.
    const bool is_full = index > 0 && messages[index - 1].err == RD_KAFKA_RESP_ERR__QUEUE_FULL;
    one.err = is_full ? RD_KAFKA_RESP_ERR__QUEUE_FULL : RD_KAFKA_RESP_ERR_NO_ERROR;
    if (is_full) continue;
    const int32_t to = (flags & RD_KAFKA_MSG_F_PARTITION) != 0 ? one.partition : partition;
    if (rd_kafka_produce(topic, to, flags, one.payload, one.len, one.key, one.key_len, one._private) == 0) {
      ++accepted;
    } else {
      one.err = rd_kafka_last_error();
    }
  }
  return accepted;
}
rd_kafka_resp_err_t rd_kafka_flush(rd_kafka_t* client, int timeout_ms) {
  return producer_of(*client) ? producer_of(*client)->flush(until(timeout_ms)) : RD_KAFKA_RESP_ERR__NOT_IMPLEMENTED;
}
rd_kafka_resp_err_t rd_kafka_purge(rd_kafka_t* client, int flags) {
  if (!producer_of(*client)) return RD_KAFKA_RESP_ERR__NOT_IMPLEMENTED;
  constexpr int known = RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT | RD_KAFKA_PURGE_F_NON_BLOCKING;
  if ((flags & ~known) != 0) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  producer_of(*client)->purge(flags);
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
