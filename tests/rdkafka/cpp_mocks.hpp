// SPDX-License-Identifier: Apache-2.0
// Mocks of the C++ API, as applications derive them. They stop compiling if a virtual function changes, and become
// abstract if one is added. This file is C++11.
#pragma once

#include <librdkafka/rdkafkacpp.h>

namespace mocks {

using namespace RdKafka;

/// What each function throws.
struct called {
  std::string function;
};

#define KAFKA_MOCKED(...)   \
  __VA_ARGS__ override {    \
    throw called{__func__}; \
  }

struct error_mock : Error {
  KAFKA_MOCKED(ErrorCode code() const)
  KAFKA_MOCKED(std::string name() const)
  KAFKA_MOCKED(std::string str() const)
  KAFKA_MOCKED(bool is_fatal() const)
  KAFKA_MOCKED(bool is_retriable() const)
  KAFKA_MOCKED(bool txn_requires_abort() const)
};

struct event_mock : Event {
  KAFKA_MOCKED(Type type() const)
  KAFKA_MOCKED(ErrorCode err() const)
  KAFKA_MOCKED(Severity severity() const)
  KAFKA_MOCKED(std::string fac() const)
  KAFKA_MOCKED(std::string str() const)
  KAFKA_MOCKED(int throttle_time() const)
  KAFKA_MOCKED(std::string broker_name() const)
  KAFKA_MOCKED(int broker_id() const)
  KAFKA_MOCKED(bool fatal() const)
};

struct conf_mock : Conf {
  KAFKA_MOCKED(ConfResult set(const std::string&, const std::string&, std::string&))
  KAFKA_MOCKED(ConfResult set(const std::string&, DeliveryReportCb*, std::string&))
  KAFKA_MOCKED(ConfResult set(const std::string&, OAuthBearerTokenRefreshCb*, std::string&))
  KAFKA_MOCKED(ConfResult set(const std::string&, EventCb*, std::string&))
  KAFKA_MOCKED(ConfResult set(const std::string&, const Conf*, std::string&))
  KAFKA_MOCKED(ConfResult set(const std::string&, PartitionerCb*, std::string&))
  KAFKA_MOCKED(ConfResult set(const std::string&, PartitionerKeyPointerCb*, std::string&))
  KAFKA_MOCKED(ConfResult set(const std::string&, SocketCb*, std::string&))
  KAFKA_MOCKED(ConfResult set(const std::string&, OpenCb*, std::string&))
  KAFKA_MOCKED(ConfResult set(const std::string&, RebalanceCb*, std::string&))
  KAFKA_MOCKED(ConfResult set(const std::string&, OffsetCommitCb*, std::string&))
  KAFKA_MOCKED(ConfResult set(const std::string&, SslCertificateVerifyCb*, std::string&))
  KAFKA_MOCKED(ConfResult set_ssl_cert(CertificateType, CertificateEncoding, const void*, size_t, std::string&))
  KAFKA_MOCKED(ConfResult get(const std::string&, std::string&) const)
  KAFKA_MOCKED(ConfResult get(DeliveryReportCb*&) const)
  KAFKA_MOCKED(ConfResult get(OAuthBearerTokenRefreshCb*&) const)
  KAFKA_MOCKED(ConfResult get(EventCb*&) const)
  KAFKA_MOCKED(ConfResult get(PartitionerCb*&) const)
  KAFKA_MOCKED(ConfResult get(PartitionerKeyPointerCb*&) const)
  KAFKA_MOCKED(ConfResult get(SocketCb*&) const)
  KAFKA_MOCKED(ConfResult get(OpenCb*&) const)
  KAFKA_MOCKED(ConfResult get(RebalanceCb*&) const)
  KAFKA_MOCKED(ConfResult get(OffsetCommitCb*&) const)
  KAFKA_MOCKED(ConfResult get(SslCertificateVerifyCb*&) const)
  KAFKA_MOCKED(std::list<std::string>* dump())
  KAFKA_MOCKED(ConfResult set(const std::string&, ConsumeCb*, std::string&))
  KAFKA_MOCKED(struct rd_kafka_conf_s* c_ptr_global())
  KAFKA_MOCKED(struct rd_kafka_topic_conf_s* c_ptr_topic())
  KAFKA_MOCKED(ConfResult set_engine_callback_data(void*, std::string&))
  KAFKA_MOCKED(ConfResult enable_sasl_queue(bool, std::string&))
};

struct topic_partition_mock : TopicPartition {
  KAFKA_MOCKED(const std::string& topic() const)
  KAFKA_MOCKED(int partition() const)
  KAFKA_MOCKED(int64_t offset() const)
  KAFKA_MOCKED(void set_offset(int64_t))
  KAFKA_MOCKED(ErrorCode err() const)
  KAFKA_MOCKED(int32_t get_leader_epoch())
  KAFKA_MOCKED(void set_leader_epoch(int32_t))
  KAFKA_MOCKED(std::vector<unsigned char> get_metadata())
  KAFKA_MOCKED(void set_metadata(std::vector<unsigned char>&))
};

struct topic_mock : Topic {
  KAFKA_MOCKED(std::string name() const)
  KAFKA_MOCKED(bool partition_available(int32_t) const)
  KAFKA_MOCKED(ErrorCode offset_store(int32_t, int64_t))
  KAFKA_MOCKED(struct rd_kafka_topic_s* c_ptr())
};

struct headers_mock : Headers {
  KAFKA_MOCKED(ErrorCode add(const std::string&, const void*, size_t))
  KAFKA_MOCKED(ErrorCode add(const std::string&, const std::string&))
  KAFKA_MOCKED(ErrorCode add(const Header&))
  KAFKA_MOCKED(ErrorCode remove(const std::string&))
  KAFKA_MOCKED(std::vector<Header> get(const std::string&) const)
  KAFKA_MOCKED(Header get_last(const std::string&) const)
  KAFKA_MOCKED(std::vector<Header> get_all() const)
  KAFKA_MOCKED(size_t size() const)
};

struct message_mock : Message {
  KAFKA_MOCKED(std::string errstr() const)
  KAFKA_MOCKED(ErrorCode err() const)
  KAFKA_MOCKED(Topic* topic() const)
  KAFKA_MOCKED(std::string topic_name() const)
  KAFKA_MOCKED(int32_t partition() const)
  KAFKA_MOCKED(void* payload() const)
  KAFKA_MOCKED(size_t len() const)
  KAFKA_MOCKED(const std::string* key() const)
  KAFKA_MOCKED(const void* key_pointer() const)
  KAFKA_MOCKED(size_t key_len() const)
  KAFKA_MOCKED(int64_t offset() const)
  KAFKA_MOCKED(MessageTimestamp timestamp() const)
  KAFKA_MOCKED(void* msg_opaque() const)
  KAFKA_MOCKED(int64_t latency() const)
  KAFKA_MOCKED(struct rd_kafka_message_s* c_ptr())
  KAFKA_MOCKED(Status status() const)
  KAFKA_MOCKED(Headers* headers())
  KAFKA_MOCKED(Headers* headers(ErrorCode*))
  KAFKA_MOCKED(int32_t broker_id() const)
  KAFKA_MOCKED(int32_t leader_epoch() const)
  KAFKA_MOCKED(Error* offset_store())
};

struct queue_mock : Queue {
  KAFKA_MOCKED(ErrorCode forward(Queue*))
  KAFKA_MOCKED(Message* consume(int))
  KAFKA_MOCKED(int poll(int))
  KAFKA_MOCKED(void io_event_enable(int, const void*, size_t))
};

struct broker_metadata_mock : BrokerMetadata {
  KAFKA_MOCKED(int32_t id() const)
  KAFKA_MOCKED(std::string host() const)
  KAFKA_MOCKED(int port() const)
};

struct partition_metadata_mock : PartitionMetadata {
  KAFKA_MOCKED(int32_t id() const)
  KAFKA_MOCKED(ErrorCode err() const)
  KAFKA_MOCKED(int32_t leader() const)
  KAFKA_MOCKED(const std::vector<int32_t>* replicas() const)
  KAFKA_MOCKED(const std::vector<int32_t>* isrs() const)
};

struct topic_metadata_mock : TopicMetadata {
  KAFKA_MOCKED(std::string topic() const)
  KAFKA_MOCKED(const PartitionMetadataVector* partitions() const)
  KAFKA_MOCKED(ErrorCode err() const)
};

struct metadata_mock : Metadata {
  KAFKA_MOCKED(const BrokerMetadataVector* brokers() const)
  KAFKA_MOCKED(const TopicMetadataVector* topics() const)
  KAFKA_MOCKED(int32_t orig_broker_id() const)
  KAFKA_MOCKED(std::string orig_broker_name() const)
};

struct group_metadata_mock : ConsumerGroupMetadata {};

struct handle_mock : virtual Handle {
  KAFKA_MOCKED(std::string name() const)
  KAFKA_MOCKED(std::string memberid() const)
  KAFKA_MOCKED(int poll(int))
  KAFKA_MOCKED(int outq_len())
  KAFKA_MOCKED(ErrorCode metadata(bool, const Topic*, Metadata**, int))
  KAFKA_MOCKED(ErrorCode pause(std::vector<TopicPartition*>&))
  KAFKA_MOCKED(ErrorCode resume(std::vector<TopicPartition*>&))
  KAFKA_MOCKED(ErrorCode query_watermark_offsets(const std::string&, int32_t, int64_t*, int64_t*, int))
  KAFKA_MOCKED(ErrorCode get_watermark_offsets(const std::string&, int32_t, int64_t*, int64_t*))
  KAFKA_MOCKED(ErrorCode offsetsForTimes(std::vector<TopicPartition*>&, int))
  KAFKA_MOCKED(Queue* get_partition_queue(const TopicPartition*))
  KAFKA_MOCKED(ErrorCode set_log_queue(Queue*))
  KAFKA_MOCKED(void yield())
  KAFKA_MOCKED(std::string clusterid(int))
  KAFKA_MOCKED(struct rd_kafka_s* c_ptr())
  KAFKA_MOCKED(int32_t controllerid(int))
  KAFKA_MOCKED(ErrorCode fatal_error(std::string&) const)
  KAFKA_MOCKED(ErrorCode oauthbearer_set_token(const std::string&, int64_t, const std::string&,
                                               const std::list<std::string>&, std::string&))
  KAFKA_MOCKED(ErrorCode oauthbearer_set_token_failure(const std::string&))
  KAFKA_MOCKED(Error* sasl_background_callbacks_enable())
  KAFKA_MOCKED(Queue* get_sasl_queue())
  KAFKA_MOCKED(Queue* get_background_queue())
  KAFKA_MOCKED(void* mem_malloc(size_t))
  KAFKA_MOCKED(void mem_free(void*))
  KAFKA_MOCKED(Error* sasl_set_credentials(const std::string&, const std::string&))
};

struct kafka_consumer_mock : KafkaConsumer, handle_mock {
  KAFKA_MOCKED(ErrorCode assignment(std::vector<TopicPartition*>&))
  KAFKA_MOCKED(ErrorCode subscription(std::vector<std::string>&))
  KAFKA_MOCKED(ErrorCode subscribe(const std::vector<std::string>&))
  KAFKA_MOCKED(ErrorCode unsubscribe())
  KAFKA_MOCKED(ErrorCode assign(const std::vector<TopicPartition*>&))
  KAFKA_MOCKED(ErrorCode unassign())
  KAFKA_MOCKED(Message* consume(int))
  KAFKA_MOCKED(ErrorCode commitSync())
  KAFKA_MOCKED(ErrorCode commitAsync())
  KAFKA_MOCKED(ErrorCode commitSync(Message*))
  KAFKA_MOCKED(ErrorCode commitAsync(Message*))
  KAFKA_MOCKED(ErrorCode commitSync(std::vector<TopicPartition*>&))
  KAFKA_MOCKED(ErrorCode commitAsync(const std::vector<TopicPartition*>&))
  KAFKA_MOCKED(ErrorCode commitSync(OffsetCommitCb*))
  KAFKA_MOCKED(ErrorCode commitSync(std::vector<TopicPartition*>&, OffsetCommitCb*))
  KAFKA_MOCKED(ErrorCode committed(std::vector<TopicPartition*>&, int))
  KAFKA_MOCKED(ErrorCode position(std::vector<TopicPartition*>&))
  KAFKA_MOCKED(ErrorCode close())
  KAFKA_MOCKED(ErrorCode seek(const TopicPartition&, int))
  KAFKA_MOCKED(ErrorCode offsets_store(std::vector<TopicPartition*>&))
  KAFKA_MOCKED(ConsumerGroupMetadata* groupMetadata())
  KAFKA_MOCKED(bool assignment_lost())
  KAFKA_MOCKED(std::string rebalance_protocol())
  KAFKA_MOCKED(Error* incremental_assign(const std::vector<TopicPartition*>&))
  KAFKA_MOCKED(Error* incremental_unassign(const std::vector<TopicPartition*>&))
  KAFKA_MOCKED(Error* close(Queue*))
  KAFKA_MOCKED(bool closed())
};

struct consumer_mock : Consumer, handle_mock {
  KAFKA_MOCKED(ErrorCode start(Topic*, int32_t, int64_t))
  KAFKA_MOCKED(ErrorCode start(Topic*, int32_t, int64_t, Queue*))
  KAFKA_MOCKED(ErrorCode stop(Topic*, int32_t))
  KAFKA_MOCKED(ErrorCode seek(Topic*, int32_t, int64_t, int))
  KAFKA_MOCKED(Message* consume(Topic*, int32_t, int))
  KAFKA_MOCKED(Message* consume(Queue*, int))
  KAFKA_MOCKED(int consume_callback(Topic*, int32_t, int, ConsumeCb*, void*))
  KAFKA_MOCKED(int consume_callback(Queue*, int, ConsumeCb*, void*))
};

struct producer_mock : Producer, handle_mock {
  KAFKA_MOCKED(ErrorCode produce(Topic*, int32_t, int, void*, size_t, const std::string*, void*))
  KAFKA_MOCKED(ErrorCode produce(Topic*, int32_t, int, void*, size_t, const void*, size_t, void*))
  KAFKA_MOCKED(ErrorCode produce(std::string, int32_t, int, void*, size_t, const void*, size_t, int64_t, void*))
  KAFKA_MOCKED(ErrorCode produce(std::string, int32_t, int, void*, size_t, const void*, size_t, int64_t, Headers*,
                                 void*))
  KAFKA_MOCKED(ErrorCode produce(Topic*, int32_t, const std::vector<char>*, const std::vector<char>*, void*))
  KAFKA_MOCKED(ErrorCode flush(int))
  KAFKA_MOCKED(ErrorCode purge(int))
  KAFKA_MOCKED(Error* init_transactions(int))
  KAFKA_MOCKED(Error* begin_transaction())
  KAFKA_MOCKED(Error* send_offsets_to_transaction(const std::vector<TopicPartition*>&, const ConsumerGroupMetadata*,
                                                  int))
  KAFKA_MOCKED(Error* commit_transaction(int))
  KAFKA_MOCKED(Error* abort_transaction(int))
};

#undef KAFKA_MOCKED

/// Their names, each followed by a space.
std::string call_one_function_of_each();

}  // namespace mocks
