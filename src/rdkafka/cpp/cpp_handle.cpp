// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/cpp/cpp_handle.hpp"

#include <vector>

#include "rdkafka/cpp/cpp_exceptions.hpp"
#include "rdkafka/cpp/cpp_metadata.hpp"
#include "rdkafka/cpp/cpp_queue.hpp"

namespace kafka::rdkafka::cpp {

bool client_handle::open(rd_kafka_type_t type, const RdKafka::Conf* conf, std::string& errstr,
                         RdKafka::KafkaConsumer* member) {
  client_settings settings =
      conf ? copy_for_client(*conf, errstr) : client_settings{owned<rd_kafka_conf_t>(rd_kafka_conf_new()), {}};
  if (!settings.conf) return false;
  context_.handle = this;
  context_.member = member;
  context_.callbacks = settings.callbacks;
  install_callbacks(settings.conf.get(), type, context_);
  text_buffer why{};
  client_ = rd_kafka_new(type, settings.conf.get(), why.data(), why.size());
  if (!client_) return errstr = why.data(), false;
  [[maybe_unused]] const auto* const taken = settings.conf.release();
  return true;
}

int client_handle::poll(int timeout_ms) {
  return serving([&] { return rd_kafka_poll(client_, timeout_ms); });
}

RdKafka::ErrorCode client_handle::fatal_error(std::string& errstr) const {
  text_buffer why{};
  const rd_kafka_resp_err_t code = rd_kafka_fatal_error(client_, why.data(), why.size());
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR) errstr = why.data();
  return code_of(code);
}

// --- the cluster

std::string client_handle::memberid() const {
  return text_or_empty(owned<char>(rd_kafka_memberid(client_)).get());
}
std::string client_handle::clusterid(int timeout_ms) {
  return text_or_empty(owned<char>(rd_kafka_clusterid(client_, timeout_ms)).get());
}

RdKafka::ErrorCode client_handle::metadata(bool all_topics, const RdKafka::Topic* only, RdKafka::Metadata** result,
                                           int timeout_ms) {
  rd_kafka_topic_t* const topic = only ? const_cast<RdKafka::Topic*>(only)->c_ptr() : nullptr;
  const rd_kafka_metadata_t* found = nullptr;
  const rd_kafka_resp_err_t code = rd_kafka_metadata(client_, all_topics ? 1 : 0, topic, &found, timeout_ms);
  *result = code == RD_KAFKA_RESP_ERR_NO_ERROR ? new_metadata(owned<const rd_kafka_metadata_t>(found)) : nullptr;
  return code_of(code);
}

// --- partitions

RdKafka::ErrorCode client_handle::pause(partition_vector& partitions) {
  return with_results(partitions, [&](auto* list) { return rd_kafka_pause_partitions(client_, list); });
}
RdKafka::ErrorCode client_handle::resume(partition_vector& partitions) {
  return with_results(partitions, [&](auto* list) { return rd_kafka_resume_partitions(client_, list); });
}
RdKafka::ErrorCode client_handle::offsetsForTimes(partition_vector& offsets, int timeout_ms) {
  return with_results(offsets, [&](auto* list) { return rd_kafka_offsets_for_times(client_, list, timeout_ms); });
}
RdKafka::ErrorCode client_handle::query_watermark_offsets(const std::string& topic, int32_t partition, int64_t* low,
                                                          int64_t* high, int timeout_ms) {
  return code_of(rd_kafka_query_watermark_offsets(client_, topic.c_str(), partition, low, high, timeout_ms));
}
RdKafka::ErrorCode client_handle::get_watermark_offsets(const std::string& topic, int32_t partition, int64_t* low,
                                                        int64_t* high) {
  return code_of(rd_kafka_get_watermark_offsets(client_, topic.c_str(), partition, low, high));
}

// --- queues

RdKafka::Queue* client_handle::get_partition_queue(const RdKafka::TopicPartition* partition) {
  return new_queue(rd_kafka_queue_get_partition(client_, partition->topic().c_str(), partition->partition()), client_);
}
RdKafka::Queue* client_handle::get_sasl_queue() {
  return new_queue(rd_kafka_queue_get_sasl(client_), client_);
}
RdKafka::Queue* client_handle::get_background_queue() {
  return new_queue(rd_kafka_queue_get_background(client_), client_);
}
RdKafka::ErrorCode client_handle::set_log_queue(RdKafka::Queue* queue) {
  return code_of(rd_kafka_set_log_queue(client_, c_queue_of(queue)));
}

// --- logins

RdKafka::ErrorCode client_handle::oauthbearer_set_token(const std::string& token, int64_t expires_ms,
                                                        const std::string& principal,
                                                        const std::list<std::string>& extensions, std::string& errstr) {
  std::vector<const char*> texts;
  texts.reserve(extensions.size());
  for (const std::string& one : extensions) texts.push_back(one.c_str());
  text_buffer why{};
  const rd_kafka_resp_err_t code = rd_kafka_oauthbearer_set_token(client_, token.c_str(), expires_ms, principal.c_str(),
                                                                  texts.data(), texts.size(), why.data(), why.size());
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR) errstr = why.data();
  return code_of(code);
}
RdKafka::ErrorCode client_handle::oauthbearer_set_token_failure(const std::string& errstr) {
  return code_of(rd_kafka_oauthbearer_set_token_failure(client_, errstr.c_str()));
}
RdKafka::Error* client_handle::sasl_background_callbacks_enable() {
  return error_of(rd_kafka_sasl_background_callbacks_enable(client_)).release();
}
RdKafka::Error* client_handle::sasl_set_credentials(const std::string& username, const std::string& password) {
  return error_of(rd_kafka_sasl_set_credentials(client_, username.c_str(), password.c_str())).release();
}

}  // namespace kafka::rdkafka::cpp
