// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/cpp/cpp_message.hpp"

#include <utility>

namespace kafka::rdkafka::cpp {

namespace {

/// A base class, so that it exists before and after the view.
struct message_parts {
  std::shared_ptr<topic_directory> topics;
  owned<rd_kafka_message_t> real;
  rd_kafka_message_t empty{};
};

class message_object final : private message_parts, public message_view {
 public:
  message_object(message_parts parts, RdKafka::Topic* of) noexcept
      : message_parts(std::move(parts)),
        message_view(real ? *real : empty, real ? origin::consumed : origin::substitute, *topics, of) {}
};

}  // namespace

std::string message_view::errstr() const {
  // Programs print and compare the text of a delivery report, which is "Success" without an error.
  if (origin_ != origin::consumed) return rd_kafka_err2str(message_.err);
  return text_or_empty(rd_kafka_message_errstr(&message_));
}

RdKafka::Topic* message_view::topic() const {
  return topic_ || !message_.rkt ? topic_ : topics_.object_for(rd_kafka_topic_name(message_.rkt));
}

const std::string* message_view::key() const {
  if (!message_.key) return nullptr;
  if (!key_) key_.emplace(static_cast<const char*>(message_.key), message_.key_len);
  return &*key_;
}

RdKafka::MessageTimestamp message_view::timestamp() const {
  rd_kafka_timestamp_type_t type = RD_KAFKA_TIMESTAMP_NOT_AVAILABLE;
  const int64_t milliseconds = is_real() ? rd_kafka_message_timestamp(&message_, &type) : -1;
  return {static_cast<RdKafka::MessageTimestamp::MessageTimestampType>(type), milliseconds};
}

message_view::Status message_view::status() const {
  return is_real() ? static_cast<Status>(rd_kafka_message_status(&message_)) : MSG_STATUS_NOT_PERSISTED;
}

RdKafka::Headers* message_view::headers(RdKafka::ErrorCode* code) {
  rd_kafka_resp_err_t result = RD_KAFKA_RESP_ERR_NO_ERROR;
  if (!headers_) {
    rd_kafka_headers_t* found = nullptr;
    result = is_real() ? rd_kafka_message_headers(&message_, &found) : RD_KAFKA_RESP_ERR__NOENT;
    if (found) headers_.emplace(*found);
  }
  if (code) *code = code_of(result);
  return headers_ ? &*headers_ : nullptr;
}

std::unique_ptr<RdKafka::Message> consumed(rd_kafka_message_t* message, rd_kafka_resp_err_t otherwise,
                                           const std::shared_ptr<topic_directory>& topics, RdKafka::Topic* topic) {
  message_parts parts{topics, owned<rd_kafka_message_t>(message)};
  parts.empty.err = otherwise;
  return std::make_unique<message_object>(std::move(parts), topic);
}

}  // namespace kafka::rdkafka::cpp

RdKafka::Message::~Message() = default;
