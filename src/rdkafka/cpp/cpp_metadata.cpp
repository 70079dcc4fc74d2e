// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/cpp/cpp_metadata.hpp"

#include <string>
#include <vector>

namespace kafka::rdkafka::cpp {

namespace {

/// A view for each element of a C array, and the vector of pointers to them that the API returns.
template <class View, class Interface>
class view_array {
 public:
  template <class Element>
  view_array(const Element* elements, int count) : views_(elements, elements + count) {
    pointers_.reserve(views_.size());
    for (const View& one : views_) pointers_.push_back(&one);
  }
  /// The views stay where they are.
  view_array(view_array&&) noexcept = default;

  [[nodiscard]] const std::vector<const Interface*>* pointers() const noexcept { return &pointers_; }

 private:
  std::vector<View> views_;
  std::vector<const Interface*> pointers_;
};

class broker_metadata final : public RdKafka::BrokerMetadata {
 public:
  explicit broker_metadata(const rd_kafka_metadata_broker_t& from) noexcept : from_(from) {}

  int32_t id() const override { return from_.id; }
  std::string host() const override { return from_.host; }
  int port() const override { return from_.port; }

 private:
  const rd_kafka_metadata_broker_t& from_;
};

class partition_metadata final : public RdKafka::PartitionMetadata {
 public:
  explicit partition_metadata(const rd_kafka_metadata_partition_t& from)
      : from_(from),
        replicas_(from.replicas, from.replicas + from.replica_cnt),
        in_sync_(from.isrs, from.isrs + from.isr_cnt) {}

  int32_t id() const override { return from_.id; }
  RdKafka::ErrorCode err() const override { return code_of(from_.err); }
  int32_t leader() const override { return from_.leader; }
  const ReplicasVector* replicas() const override { return &replicas_; }
  const ISRSVector* isrs() const override { return &in_sync_; }

 private:
  const rd_kafka_metadata_partition_t& from_;
  ReplicasVector replicas_;
  ISRSVector in_sync_;
};

class topic_metadata final : public RdKafka::TopicMetadata {
 public:
  explicit topic_metadata(const rd_kafka_metadata_topic_t& from)
      : from_(from), partitions_(from.partitions, from.partition_cnt) {}

  std::string topic() const override { return from_.topic; }
  const PartitionMetadataVector* partitions() const override { return partitions_.pointers(); }
  RdKafka::ErrorCode err() const override { return code_of(from_.err); }

 private:
  const rd_kafka_metadata_topic_t& from_;
  view_array<partition_metadata, RdKafka::PartitionMetadata> partitions_;
};

class cluster_metadata final : public RdKafka::Metadata {
 public:
  explicit cluster_metadata(owned<const rd_kafka_metadata_t> from)
      : from_(std::move(from)), brokers_(from_->brokers, from_->broker_cnt), topics_(from_->topics, from_->topic_cnt) {}

  const BrokerMetadataVector* brokers() const override { return brokers_.pointers(); }
  const TopicMetadataVector* topics() const override { return topics_.pointers(); }
  int32_t orig_broker_id() const override { return from_->orig_broker_id; }
  std::string orig_broker_name() const override { return text_or_empty(from_->orig_broker_name); }

 private:
  owned<const rd_kafka_metadata_t> from_;
  view_array<broker_metadata, RdKafka::BrokerMetadata> brokers_;
  view_array<topic_metadata, RdKafka::TopicMetadata> topics_;
};

}  // namespace

RdKafka::Metadata* new_metadata(owned<const rd_kafka_metadata_t> from) {
  return new cluster_metadata(std::move(from));
}

}  // namespace kafka::rdkafka::cpp

RdKafka::BrokerMetadata::~BrokerMetadata() = default;
RdKafka::ConsumerGroupMetadata::~ConsumerGroupMetadata() = default;
RdKafka::Metadata::~Metadata() = default;
RdKafka::PartitionMetadata::~PartitionMetadata() = default;
RdKafka::TopicMetadata::~TopicMetadata() = default;
