// SPDX-License-Identifier: Apache-2.0
// What producers and both kinds of consumers share.
#pragma once

#include <list>
#include <memory>
#include <string>

#include "rdkafka/cpp/cpp_callbacks.hpp"
#include "rdkafka/cpp/cpp_partitions.hpp"

namespace kafka::rdkafka::cpp {

class client_handle : public virtual RdKafka::Handle {
 public:
  client_handle(const client_handle&) = delete;
  client_handle& operator=(const client_handle&) = delete;

  /// Creates the C client. `conf` may be null, and so is `member` unless this is a KafkaConsumer.
  [[nodiscard]] bool open(rd_kafka_type_t type, const RdKafka::Conf* conf, std::string& errstr,
                          RdKafka::KafkaConsumer* member = nullptr);

  std::string name() const final { return rd_kafka_name(client_); }
  std::string memberid() const final;
  int poll(int timeout_ms) final;
  int outq_len() final { return rd_kafka_outq_len(client_); }
  RdKafka::ErrorCode metadata(bool all_topics, const RdKafka::Topic* only, RdKafka::Metadata** result,
                              int timeout_ms) final;
  RdKafka::ErrorCode pause(partition_vector& partitions) final;
  RdKafka::ErrorCode resume(partition_vector& partitions) final;
  RdKafka::ErrorCode query_watermark_offsets(const std::string& topic, int32_t partition, int64_t* low, int64_t* high,
                                             int timeout_ms) final;
  RdKafka::ErrorCode get_watermark_offsets(const std::string& topic, int32_t partition, int64_t* low,
                                           int64_t* high) final;
  RdKafka::ErrorCode offsetsForTimes(partition_vector& offsets, int timeout_ms) final;
  RdKafka::Queue* get_partition_queue(const RdKafka::TopicPartition* partition) final;
  RdKafka::ErrorCode set_log_queue(RdKafka::Queue* queue) final;
  void yield() final { rd_kafka_yield(client_); }
  std::string clusterid(int timeout_ms) final;
  rd_kafka_t* c_ptr() final { return client_; }
  int32_t controllerid(int timeout_ms) final { return rd_kafka_controllerid(client_, timeout_ms); }
  RdKafka::ErrorCode fatal_error(std::string& errstr) const final;
  RdKafka::ErrorCode oauthbearer_set_token(const std::string& token, int64_t expires_ms, const std::string& principal,
                                           const std::list<std::string>& extensions, std::string& errstr) final;
  RdKafka::ErrorCode oauthbearer_set_token_failure(const std::string& errstr) final;
  RdKafka::Error* sasl_background_callbacks_enable() final;
  RdKafka::Queue* get_sasl_queue() final;
  RdKafka::Queue* get_background_queue() final;
  void* mem_malloc(size_t size) final { return rd_kafka_mem_malloc(client_, size); }
  void mem_free(void* memory) final { rd_kafka_mem_free(client_, memory); }
  RdKafka::Error* sasl_set_credentials(const std::string& username, const std::string& password) final;

 protected:
  client_handle() = default;
  ~client_handle() override = default;

  /// For the destructor of the final class: until this returns, a callback on another thread may use the whole object.
  void destroy(int flags = 0) noexcept {
    if (client_) rd_kafka_destroy_flags(client_, flags);
  }
  [[nodiscard]] const std::shared_ptr<topic_directory>& directory() const noexcept { return context_.topics; }

 private:
  client_context context_;
  rd_kafka_t* client_ = nullptr;
};

}  // namespace kafka::rdkafka::cpp
