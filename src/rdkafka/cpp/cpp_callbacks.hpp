// SPDX-License-Identifier: Apache-2.0
// The C callbacks of a client, which call the application's objects.
#pragma once

#include <memory>

#include "rdkafka/cpp/cpp_conf.hpp"
#include "rdkafka/cpp/cpp_topics.hpp"

namespace kafka::rdkafka::cpp {

/// The opaque pointer of a C client. It is complete before that is created, and unchanged until that is destroyed.
struct client_context {
  RdKafka::Handle* handle = nullptr;
  /// Null for other clients.
  RdKafka::KafkaConsumer* member = nullptr;
  client_callbacks callbacks;
  std::shared_ptr<topic_directory> topics = std::make_shared<topic_directory>();
};

[[nodiscard]] inline const client_context& context_of(const rd_kafka_t* client) {
  return *static_cast<const client_context*>(rd_kafka_opaque(client));
}

/// Sets the opaque pointer, and a function for each callback that applies to this type of client.
void install_callbacks(rd_kafka_conf_t* conf, rd_kafka_type_t type, client_context& context);

/// For rd_kafka_commit_queue(); `callback` is an OffsetCommitCb.
void report_commit(rd_kafka_t* client, rd_kafka_resp_err_t code, rd_kafka_topic_partition_list_t* offsets,
                   void* callback);

}  // namespace kafka::rdkafka::cpp
