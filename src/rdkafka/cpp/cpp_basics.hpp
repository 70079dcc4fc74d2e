// SPDX-License-Identifier: Apache-2.0
// What all parts of the C++ API need to call the C API: ownership, codes and texts.
#pragma once

#include <array>
#include <memory>
#include <string>

#include <librdkafka/rdkafka.h>
#include <librdkafka/rdkafkacpp.h>

namespace kafka::rdkafka::cpp {

struct c_deleter {
  void operator()(char* text) const noexcept { rd_kafka_mem_free(nullptr, text); }
  void operator()(rd_kafka_conf_t* conf) const noexcept { rd_kafka_conf_destroy(conf); }
  void operator()(rd_kafka_consumer_group_metadata_t* group) const noexcept {
    rd_kafka_consumer_group_metadata_destroy(group);
  }
  void operator()(rd_kafka_error_t* error) const noexcept { rd_kafka_error_destroy(error); }
  void operator()(rd_kafka_headers_t* headers) const noexcept { rd_kafka_headers_destroy(headers); }
  void operator()(rd_kafka_message_t* message) const noexcept { rd_kafka_message_destroy(message); }
  void operator()(const rd_kafka_metadata_t* metadata) const noexcept { rd_kafka_metadata_destroy(metadata); }
  void operator()(rd_kafka_queue_t* queue) const noexcept { rd_kafka_queue_destroy(queue); }
  void operator()(rd_kafka_topic_conf_t* conf) const noexcept { rd_kafka_topic_conf_destroy(conf); }
  void operator()(rd_kafka_topic_partition_list_t* list) const noexcept { rd_kafka_topic_partition_list_destroy(list); }
  void operator()(rd_kafka_topic_t* topic) const noexcept { rd_kafka_topic_destroy(topic); }
};
template <class Object>
using owned = std::unique_ptr<Object, c_deleter>;

/// Where a C function writes why it has failed.
using text_buffer = std::array<char, 2048>;

[[nodiscard]] inline std::string text_or_empty(const char* text) {
  return text ? text : "";
}

[[nodiscard]] inline RdKafka::ErrorCode code_of(rd_kafka_resp_err_t code) noexcept {
  return static_cast<RdKafka::ErrorCode>(code);
}

/// For the C functions that return -1 and leave their error with the thread.
[[nodiscard]] inline RdKafka::ErrorCode code_of_result(int result) noexcept {
  return result == -1 ? code_of(rd_kafka_last_error()) : RdKafka::ERR_NO_ERROR;
}

/// Takes `error` over. Null for null.
[[nodiscard]] std::unique_ptr<RdKafka::Error> error_of(rd_kafka_error_t* error);

}  // namespace kafka::rdkafka::cpp
