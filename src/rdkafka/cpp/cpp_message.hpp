// SPDX-License-Identifier: Apache-2.0
// Records, delivery reports and errors as Message objects.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "rdkafka/cpp/cpp_headers.hpp"
#include "rdkafka/cpp/cpp_topics.hpp"

namespace kafka::rdkafka::cpp {

/// Borrows all that it gets, so a callback's message needs no allocation.
class message_view : public RdKafka::Message {
 public:
  enum class origin {
    consumed,
    delivery,
    /// Not from the C library, whose functions therefore cannot take it.
    substitute,
  };

  /// Without `topic`, the directory is asked for one.
  message_view(rd_kafka_message_t& message, origin from, const topic_directory& topics,
               RdKafka::Topic* topic = nullptr) noexcept
      : message_(message), origin_(from), topics_(topics), topic_(topic) {}

  std::string errstr() const final;
  RdKafka::ErrorCode err() const final { return code_of(message_.err); }
  RdKafka::Topic* topic() const final;
  std::string topic_name() const final { return message_.rkt ? rd_kafka_topic_name(message_.rkt) : ""; }
  int32_t partition() const final { return message_.partition; }
  void* payload() const final { return message_.payload; }
  size_t len() const final { return message_.len; }
  const std::string* key() const final;
  const void* key_pointer() const final { return message_.key; }
  size_t key_len() const final { return message_.key_len; }
  int64_t offset() const final { return message_.offset; }
  RdKafka::MessageTimestamp timestamp() const final;
  void* msg_opaque() const final { return message_._private; }
  int64_t latency() const final { return is_real() ? rd_kafka_message_latency(&message_) : -1; }
  rd_kafka_message_t* c_ptr() final { return &message_; }
  Status status() const final;
  RdKafka::Headers* headers() final { return headers(nullptr); }
  RdKafka::Headers* headers(RdKafka::ErrorCode* code) final;
  int32_t broker_id() const final { return is_real() ? rd_kafka_message_broker_id(&message_) : -1; }
  int32_t leader_epoch() const final { return is_real() ? rd_kafka_message_leader_epoch(&message_) : -1; }
  RdKafka::Error* offset_store() final { return error_of(rd_kafka_offset_store_message(&message_)).release(); }

 private:
  [[nodiscard]] bool is_real() const noexcept { return origin_ != origin::substitute; }

  rd_kafka_message_t& message_;
  origin origin_;
  const topic_directory& topics_;
  RdKafka::Topic* topic_;
  mutable std::optional<std::string> key_;
  std::optional<header_list> headers_;
};

/// What a consume() returns. Takes `message` over; if that is null, the result has the error `otherwise`.
[[nodiscard]] std::unique_ptr<RdKafka::Message> consumed(rd_kafka_message_t* message, rd_kafka_resp_err_t otherwise,
                                                         const std::shared_ptr<topic_directory>& topics,
                                                         RdKafka::Topic* topic = nullptr);

}  // namespace kafka::rdkafka::cpp
