// SPDX-License-Identifier: Apache-2.0
// RdKafka::KafkaConsumer.
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "rdkafka/cpp/cpp_exceptions.hpp"
#include "rdkafka/cpp/cpp_handle.hpp"
#include "rdkafka/cpp/cpp_message.hpp"
#include "rdkafka/cpp/cpp_metadata.hpp"
#include "rdkafka/cpp/cpp_queue.hpp"

namespace kafka::rdkafka::cpp {

namespace {

class group_consumer final : public RdKafka::KafkaConsumer, public client_handle {
 public:
  // Applications that do not close may have deleted their callbacks already.
  ~group_consumer() override { destroy(RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE); }

  RdKafka::Message* consume(int timeout_ms) override {
    const auto next = [&] {
      return consumed(rd_kafka_consumer_poll(c_ptr(), timeout_ms), RD_KAFKA_RESP_ERR__TIMED_OUT, directory());
    };
    return serving(next).release();
  }

  // --- membership

  RdKafka::ErrorCode subscribe(const std::vector<std::string>& topics) override {
    const partition_list list(rd_kafka_topic_partition_list_new(static_cast<int>(topics.size())));
    for (const std::string& one : topics)
      rd_kafka_topic_partition_list_add(list.get(), one.c_str(), RD_KAFKA_PARTITION_UA);
    return code_of(rd_kafka_subscribe(c_ptr(), list.get()));
  }
  RdKafka::ErrorCode unsubscribe() override { return code_of(rd_kafka_unsubscribe(c_ptr())); }
  RdKafka::ErrorCode subscription(std::vector<std::string>& topics) override {
    rd_kafka_topic_partition_list_t* found = nullptr;
    const rd_kafka_resp_err_t code = rd_kafka_subscription(c_ptr(), &found);
    const partition_list list(found);
    if (code != RD_KAFKA_RESP_ERR_NO_ERROR) return code_of(code);
    topics.clear();
    for (int index = 0; index < list->cnt; ++index) topics.emplace_back(list->elems[index].topic);
    return RdKafka::ERR_NO_ERROR;
  }
  RdKafka::ConsumerGroupMetadata* groupMetadata() override {
    owned<rd_kafka_consumer_group_metadata_t> group(rd_kafka_consumer_group_metadata(c_ptr()));
    return group ? new group_metadata(std::move(group)) : nullptr;
  }
  std::string rebalance_protocol() override { return text_or_empty(rd_kafka_rebalance_protocol(c_ptr())); }
  RdKafka::ErrorCode close() override {
    return code_of(serving([&] { return rd_kafka_consumer_close(c_ptr()); }));
  }
  RdKafka::Error* close(RdKafka::Queue* queue) override {
    return error_of(rd_kafka_consumer_close_queue(c_ptr(), c_queue_of(queue))).release();
  }
  bool closed() override { return rd_kafka_consumer_closed(c_ptr()) != 0; }

  // --- the assignment

  RdKafka::ErrorCode assign(const partition_vector& partitions) override {
    return code_of(rd_kafka_assign(c_ptr(), list_of(partitions).get()));
  }
  RdKafka::ErrorCode unassign() override { return code_of(rd_kafka_assign(c_ptr(), nullptr)); }
  RdKafka::Error* incremental_assign(const partition_vector& partitions) override {
    return error_of(rd_kafka_incremental_assign(c_ptr(), list_of(partitions).get())).release();
  }
  RdKafka::Error* incremental_unassign(const partition_vector& partitions) override {
    return error_of(rd_kafka_incremental_unassign(c_ptr(), list_of(partitions).get())).release();
  }
  RdKafka::ErrorCode assignment(partition_vector& partitions) override {
    rd_kafka_topic_partition_list_t* found = nullptr;
    const rd_kafka_resp_err_t code = rd_kafka_assignment(c_ptr(), &found);
    const partition_list list(found);
    if (code != RD_KAFKA_RESP_ERR_NO_ERROR) return code_of(code);
    owned_partitions objects(list.get());
    partitions = std::exchange(objects.all, {});
    return RdKafka::ERR_NO_ERROR;
  }
  bool assignment_lost() override { return rd_kafka_assignment_lost(c_ptr()) != 0; }

  // --- offsets

  RdKafka::ErrorCode commitSync() override { return commit_and_wait(nullptr, nullptr); }
  RdKafka::ErrorCode commitSync(RdKafka::OffsetCommitCb* callback) override {
    return commit_and_wait(nullptr, callback);
  }
  RdKafka::ErrorCode commitSync(partition_vector& offsets) override {
    return serving([&] {
      return with_results_of_success(offsets, [&](auto* list) { return rd_kafka_commit(c_ptr(), list, 0); });
    });
  }
  RdKafka::ErrorCode commitSync(partition_vector& offsets, RdKafka::OffsetCommitCb* callback) override {
    return commit_and_wait(list_of(offsets).get(), callback);
  }
  RdKafka::ErrorCode commitSync(RdKafka::Message* message) override {
    return code_of(serving([&] { return rd_kafka_commit_message(c_ptr(), message ? message->c_ptr() : nullptr, 0); }));
  }
  RdKafka::ErrorCode commitAsync() override { return code_of(rd_kafka_commit(c_ptr(), nullptr, 1)); }
  RdKafka::ErrorCode commitAsync(const partition_vector& offsets) override {
    return code_of(rd_kafka_commit(c_ptr(), list_of(offsets).get(), 1));
  }
  RdKafka::ErrorCode commitAsync(RdKafka::Message* message) override {
    return code_of(rd_kafka_commit_message(c_ptr(), message ? message->c_ptr() : nullptr, 1));
  }
  RdKafka::ErrorCode committed(partition_vector& partitions, int timeout_ms) override {
    return with_results_of_success(partitions,
                                   [&](auto* list) { return rd_kafka_committed(c_ptr(), list, timeout_ms); });
  }
  RdKafka::ErrorCode position(partition_vector& partitions) override {
    return with_results(partitions, [&](auto* list) { return rd_kafka_position(c_ptr(), list); });
  }
  RdKafka::ErrorCode offsets_store(partition_vector& offsets) override {
    return with_results(offsets, [&](auto* list) { return rd_kafka_offsets_store(c_ptr(), list); });
  }
  RdKafka::ErrorCode seek(const RdKafka::TopicPartition& partition, int timeout_ms) override {
    // Without the leader epoch, which set_offset() leaves at that of another offset.
    const owned<rd_kafka_topic_t> topic(rd_kafka_topic_new(c_ptr(), partition.topic().c_str(), nullptr));
    if (!topic) return code_of(rd_kafka_last_error());
    return code_of(rd_kafka_seek(topic.get(), partition.partition(), partition.offset(), timeout_ms));
  }

 private:
  RdKafka::ErrorCode commit_and_wait(const rd_kafka_topic_partition_list_t* offsets,
                                     RdKafka::OffsetCommitCb* callback) {
    return code_of(serving([&] {
      return callback ? rd_kafka_commit_queue(c_ptr(), offsets, nullptr, report_commit, callback)
                      : rd_kafka_commit(c_ptr(), offsets, 0);
    }));
  }
};

/// Also if `conf` has the wrong type, which open() reports.
bool may_have_group(const RdKafka::Conf* conf) {
  std::string group;
  if (!conf) return false;
  if (!const_cast<RdKafka::Conf*>(conf)->c_ptr_global()) return true;
  return conf->get("group.id", group) == RdKafka::Conf::CONF_OK && !group.empty();
}

}  // namespace

}  // namespace kafka::rdkafka::cpp

RdKafka::KafkaConsumer::~KafkaConsumer() = default;

RdKafka::KafkaConsumer* RdKafka::KafkaConsumer::create(const Conf* conf, std::string& errstr) {
  using namespace kafka::rdkafka::cpp;
  if (!may_have_group(conf)) return errstr = "\"group.id\" must be configured", nullptr;
  auto out = std::make_unique<group_consumer>();
  if (!out->open(RD_KAFKA_CONSUMER, conf, errstr, out.get())) return nullptr;
  (void)rd_kafka_poll_set_consumer(out->c_ptr());  // it fails only without a group
  return out.release();
}
