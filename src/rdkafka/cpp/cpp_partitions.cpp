// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/cpp/cpp_partitions.hpp"

#include <cstddef>
#include <cstring>
#include <new>
#include <span>
#include <string>
#include <utility>

namespace kafka::rdkafka::cpp {

namespace {

class partition_object final : public RdKafka::TopicPartition {
 public:
  partition_object(std::string topic, int partition, int64_t offset) noexcept
      : topic_(std::move(topic)), partition_(partition), offset_(offset) {}
  explicit partition_object(const rd_kafka_topic_partition_t& from)
      : partition_object(from.topic, from.partition, from.offset) {
    read(from);
  }

  void read(const rd_kafka_topic_partition_t& from) {
    offset_ = from.offset;
    code_ = code_of(from.err);
    leader_epoch_ = rd_kafka_topic_partition_get_leader_epoch(&from);
    const auto* const bytes = static_cast<const unsigned char*>(from.metadata);
    metadata_.assign(bytes, bytes + (bytes ? from.metadata_size : 0));
  }

  const std::string& topic() const override { return topic_; }
  int partition() const override { return partition_; }
  int64_t offset() const override { return offset_; }
  void set_offset(int64_t offset) override { offset_ = offset; }
  RdKafka::ErrorCode err() const override { return code_; }
  int32_t get_leader_epoch() override { return leader_epoch_; }
  void set_leader_epoch(int32_t leader_epoch) override { leader_epoch_ = leader_epoch; }
  std::vector<unsigned char> get_metadata() override { return metadata_; }
  void set_metadata(std::vector<unsigned char>& metadata) override { metadata_ = metadata; }

 private:
  std::string topic_;
  int partition_;
  int64_t offset_;
  RdKafka::ErrorCode code_ = RdKafka::ERR_NO_ERROR;
  int32_t leader_epoch_ = -1;
  std::vector<unsigned char> metadata_;
};

}  // namespace

// It delegates, so that the destructor runs if it throws.
owned_partitions::owned_partitions(const rd_kafka_topic_partition_list_t* from) : owned_partitions() {
  if (!from) return;
  const std::span entries(from->elems, static_cast<std::size_t>(from->cnt));
  all.reserve(entries.size());
  for (const rd_kafka_topic_partition_t& one : entries) all.push_back(new partition_object(one));
}

partition_list list_of(const partition_vector& partitions) {
  partition_list out(rd_kafka_topic_partition_list_new(static_cast<int>(partitions.size())));
  for (RdKafka::TopicPartition* const one : partitions) {
    rd_kafka_topic_partition_t& entry =
        *rd_kafka_topic_partition_list_add(out.get(), one->topic().c_str(), one->partition());
    entry.offset = one->offset();
    rd_kafka_topic_partition_set_leader_epoch(&entry, one->get_leader_epoch());
    const std::vector<unsigned char> metadata = one->get_metadata();
    if (metadata.empty()) continue;
    entry.metadata = rd_kafka_mem_malloc(nullptr, metadata.size());  // the list frees it
    if (!entry.metadata) throw std::bad_alloc();
    std::memcpy(entry.metadata, metadata.data(), metadata.size());
    entry.metadata_size = metadata.size();
  }
  return out;
}

void copy_results(const rd_kafka_topic_partition_list_t& from, const partition_vector& to) {
  // No function of the C library reorders its caller's list.
  for (std::size_t index = 0; index < to.size(); ++index)
    static_cast<partition_object*>(to[index])->read(from.elems[index]);
}

}  // namespace kafka::rdkafka::cpp

RdKafka::TopicPartition::~TopicPartition() = default;

RdKafka::TopicPartition* RdKafka::TopicPartition::create(const std::string& topic, int partition) {
  return create(topic, partition, RD_KAFKA_OFFSET_INVALID);
}
RdKafka::TopicPartition* RdKafka::TopicPartition::create(const std::string& topic, int partition, int64_t offset) {
  return new kafka::rdkafka::cpp::partition_object(topic, partition, offset);
}
void RdKafka::TopicPartition::destroy(std::vector<TopicPartition*>& partitions) {
  for (const TopicPartition* const one : partitions) delete one;
  partitions.clear();
}
