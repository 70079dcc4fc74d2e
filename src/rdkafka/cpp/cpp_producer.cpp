// SPDX-License-Identifier: Apache-2.0
// RdKafka::Producer.
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "rdkafka/cpp/cpp_exceptions.hpp"
#include "rdkafka/cpp/cpp_handle.hpp"
#include "rdkafka/cpp/cpp_headers.hpp"
#include "rdkafka/cpp/cpp_metadata.hpp"

namespace kafka::rdkafka::cpp {

namespace {

class producer_object final : public RdKafka::Producer, public client_handle {
 public:
  ~producer_object() override { destroy(); }

  // --- messages

  RdKafka::ErrorCode produce(RdKafka::Topic* topic, int32_t partition, int flags, void* payload, size_t size,
                             const void* key, size_t key_size, void* opaque) override {
    return code_of_result(
        rd_kafka_produce(topic ? topic->c_ptr() : nullptr, partition, flags, payload, size, key, key_size, opaque));
  }
  RdKafka::ErrorCode produce(RdKafka::Topic* topic, int32_t partition, int flags, void* payload, size_t size,
                             const std::string* key, void* opaque) override {
    return produce(topic, partition, flags, payload, size, key ? key->data() : nullptr, key ? key->size() : 0, opaque);
  }
  RdKafka::ErrorCode produce(RdKafka::Topic* topic, int32_t partition, const std::vector<char>* payload,
                             const std::vector<char>* key, void* opaque) override {
    return produce(topic, partition, RK_MSG_COPY, payload ? const_cast<char*>(payload->data()) : nullptr,
                   payload ? payload->size() : 0, key ? key->data() : nullptr, key ? key->size() : 0, opaque);
  }
  RdKafka::ErrorCode produce(std::string topic, int32_t partition, int flags, void* payload, size_t size,
                             const void* key, size_t key_size, int64_t timestamp, void* opaque) override {
    return produce(std::move(topic), partition, flags, payload, size, key, key_size, timestamp, nullptr, opaque);
  }
  RdKafka::ErrorCode produce(std::string topic, int32_t partition, int flags, void* payload, size_t size,
                             const void* key, size_t key_size, int64_t timestamp, RdKafka::Headers* headers,
                             void* opaque) override {
    const auto send = [&](rd_kafka_headers_t* with) {
      return rd_kafka_producev(c_ptr(), RD_KAFKA_V_TOPIC(topic.c_str()), RD_KAFKA_V_PARTITION(partition),
                               RD_KAFKA_V_MSGFLAGS(flags), RD_KAFKA_V_VALUE(payload, size),
                               RD_KAFKA_V_KEY(key, key_size), RD_KAFKA_V_TIMESTAMP(timestamp), RD_KAFKA_V_HEADERS(with),
                               RD_KAFKA_V_OPAQUE(opaque), RD_KAFKA_V_END);
    };
    return code_of(headers ? header_list::hand_over(headers, send) : send(nullptr));
  }
  RdKafka::ErrorCode flush(int timeout_ms) override {
    return code_of(serving([&] { return rd_kafka_flush(c_ptr(), timeout_ms); }));
  }
  RdKafka::ErrorCode purge(int flags) override { return code_of(rd_kafka_purge(c_ptr(), flags)); }

  // --- transactions

  RdKafka::Error* init_transactions(int timeout_ms) override {
    return error_of(rd_kafka_init_transactions(c_ptr(), timeout_ms)).release();
  }
  RdKafka::Error* begin_transaction() override { return error_of(rd_kafka_begin_transaction(c_ptr())).release(); }
  RdKafka::Error* send_offsets_to_transaction(const partition_vector& offsets,
                                              const RdKafka::ConsumerGroupMetadata* group, int timeout_ms) override {
    const auto* const member = group ? static_cast<const group_metadata*>(group)->group.get() : nullptr;
    return error_of(rd_kafka_send_offsets_to_transaction(c_ptr(), list_of(offsets).get(), member, timeout_ms))
        .release();
  }
  RdKafka::Error* commit_transaction(int timeout_ms) override {
    return serving([&] { return error_of(rd_kafka_commit_transaction(c_ptr(), timeout_ms)); }).release();
  }
  RdKafka::Error* abort_transaction(int timeout_ms) override {
    return serving([&] { return error_of(rd_kafka_abort_transaction(c_ptr(), timeout_ms)); }).release();
  }
};

}  // namespace

}  // namespace kafka::rdkafka::cpp

RdKafka::Producer::~Producer() = default;

RdKafka::Producer* RdKafka::Producer::create(const Conf* conf, std::string& errstr) {
  auto out = std::make_unique<kafka::rdkafka::cpp::producer_object>();
  return out->open(RD_KAFKA_PRODUCER, conf, errstr) ? out.release() : nullptr;
}
