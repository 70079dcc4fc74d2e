// SPDX-License-Identifier: Apache-2.0
// Descriptions of the cluster and of its topics.
#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <kafka/admin.hpp>

#include "rdkafka/admin/administration.hpp"
#include "rdkafka/admin/node.hpp"

using nodes = std::vector<const rd_kafka_Node_t*>;

struct rd_kafka_Uuid_s {
  std::int64_t most = 0;
  std::int64_t least = 0;
  std::string text;
};
struct rd_kafka_TopicCollection_s {
  std::vector<std::string> names;
};
struct rd_kafka_TopicPartitionInfo_s {
  std::int32_t partition = 0;
  const rd_kafka_Node_t* leader = nullptr;
  nodes in_sync;
  nodes replicas;
};
struct rd_kafka_TopicDescription_s {
  std::string name;
  rd_kafka_Uuid_t id;
  bool is_internal = false;
  std::vector<rd_kafka_TopicPartitionInfo_t> partitions;
  std::vector<const rd_kafka_TopicPartitionInfo_t*> pointers;
  kafka::rdkafka::kept_error why;
  kafka::rdkafka::authorized_operations operations;
  /// The brokers that the partitions point to.
  std::shared_ptr<const std::vector<rd_kafka_Node_t>> brokers;
};

using namespace kafka::rdkafka;

namespace {

/// What a description of the cluster has.
struct described_cluster {
  std::string id;
  std::int32_t controller = -1;
  std::shared_ptr<const std::vector<rd_kafka_Node_t>> brokers;
  nodes pointers;
  authorized_operations operations;
};

const rd_kafka_Node_t* find(const std::vector<rd_kafka_Node_t>& all, std::int32_t id) {
  const auto found = std::find_if(all.begin(), all.end(), [id](const auto& one) { return one.id == id; });
  return found == all.end() ? nullptr : &*found;
}

/// Replicas on brokers that are away are among them, without an address.
std::shared_ptr<const std::vector<rd_kafka_Node_t>> nodes_of(const kafka::protocol::metadata_response& from) {
  auto out = std::make_shared<std::vector<rd_kafka_Node_t>>();
  for (const auto& one : from.brokers) out->push_back({{one.node_id, one.host, one.port, one.rack}});
  for (const auto& topic : from.topics) {
    for (const auto& partition : topic.partitions) {
      for (const std::int32_t id : partition.replica_nodes) {
        if (!find(*out, id)) out->push_back({{id, {}, 0, {}}});
      }
    }
  }
  return out;
}

rd_kafka_Uuid_t uuid_of(const kafka::uuid& from) {
  rd_kafka_Uuid_t out;
  std::uint64_t halves[2] = {};
  for (std::size_t index = 0; index < from.bytes.size(); ++index) {
    halves[index / 8] = halves[index / 8] << 8U | from.bytes[index];
  }
  out.most = static_cast<std::int64_t>(halves[0]);
  out.least = static_cast<std::int64_t>(halves[1]);
  out.text = from.str();
  // Not Kafka's alphabet, but the standard one.
  std::ranges::replace(out.text, '-', '+');
  std::ranges::replace(out.text, '_', '/');
  return out;
}

rd_kafka_TopicDescription_t description_of(const kafka::topic_description& from,
                                           std::shared_ptr<const std::vector<rd_kafka_Node_t>> brokers) {
  rd_kafka_TopicDescription_t out;
  out.name = from.name;
  out.id = uuid_of(from.id);
  out.is_internal = from.internal;
  out.why = from.failure;
  out.partitions.reserve(from.partitions.size());
  for (const kafka::partition_description& one : from.partitions) {
    rd_kafka_TopicPartitionInfo_t& made = out.partitions.emplace_back();
    made.partition = one.partition;
    made.leader = find(*brokers, one.leader);
    for (const std::int32_t id : one.replicas) made.replicas.push_back(find(*brokers, id));
    for (const std::int32_t id : one.in_sync_replicas) made.in_sync.push_back(find(*brokers, id));
  }
  for (const rd_kafka_TopicPartitionInfo_t& one : out.partitions) out.pointers.push_back(&one);
  out.brokers = std::move(brokers);
  return out;
}

const described_cluster* cluster_of(const rd_kafka_event_t* result) {
  size_t count = 0;
  const described_cluster** const all = result_op::items_of<described_cluster>(result, &count);
  return count == 0 ? nullptr : all[0];
}

}  // namespace

int rd_kafka_Node_id(const rd_kafka_Node_t* node) {
  return node->id;
}
const char* rd_kafka_Node_host(const rd_kafka_Node_t* node) {
  return node->host.c_str();
}
uint16_t rd_kafka_Node_port(const rd_kafka_Node_t* node) {
  return static_cast<uint16_t>(node->port);
}
const char* rd_kafka_Node_rack(const rd_kafka_Node_t* node) {
  return node->rack ? node->rack->c_str() : nullptr;
}

rd_kafka_Uuid_t* rd_kafka_Uuid_new(int64_t most, int64_t least) {
  kafka::uuid id;
  for (std::size_t index = 0; index < 8; ++index) {
    id.bytes[index] = static_cast<std::uint8_t>(static_cast<std::uint64_t>(most) >> (56 - 8 * index));
    id.bytes[index + 8] = static_cast<std::uint8_t>(static_cast<std::uint64_t>(least) >> (56 - 8 * index));
  }
  return new rd_kafka_Uuid_t(uuid_of(id));
}
rd_kafka_Uuid_t* rd_kafka_Uuid_copy(const rd_kafka_Uuid_t* id) {
  return new rd_kafka_Uuid_t(*id);
}
void rd_kafka_Uuid_destroy(rd_kafka_Uuid_t* id) {
  delete id;
}
const char* rd_kafka_Uuid_base64str(const rd_kafka_Uuid_t* id) {
  return id->text.c_str();
}
int64_t rd_kafka_Uuid_most_significant_bits(const rd_kafka_Uuid_t* id) {
  return id->most;
}
int64_t rd_kafka_Uuid_least_significant_bits(const rd_kafka_Uuid_t* id) {
  return id->least;
}

// --- the cluster

void rd_kafka_DescribeCluster(rd_kafka_t* client, const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
  const admin_order order(client, RD_KAFKA_EVENT_DESCRIBECLUSTER_RESULT, options, queue);
  kafka::protocol::metadata_request request = kafka::client::metadata_of({});
  request.include_cluster_authorized_operations = order.options().wants_operations;
  order.start(metadata_call(std::move(request)), [](const kafka::protocol::metadata_response& from) {
    described_cluster out{from.cluster_id.value_or(""),
                          from.controller_id,
                          nodes_of(from),
                          {},
                          authorized_operations(from.cluster_authorized_operations)};
    for (const rd_kafka_Node_t& one : *out.brokers) out.pointers.push_back(&one);
    return std::vector<described_cluster>{std::move(out)};
  });
}
const rd_kafka_Node_t** rd_kafka_DescribeCluster_result_nodes(const rd_kafka_DescribeCluster_result_t* result,
                                                              size_t* count) {
  *count = 0;
  const described_cluster* const cluster = cluster_of(result);
  return cluster ? show(cluster->pointers, count) : nullptr;
}
const rd_kafka_AclOperation_t* rd_kafka_DescribeCluster_result_authorized_operations(
    const rd_kafka_DescribeCluster_result_t* result, size_t* count) {
  *count = 0;
  const described_cluster* const cluster = cluster_of(result);
  return cluster ? cluster->operations.show(count) : nullptr;
}
const rd_kafka_Node_t* rd_kafka_DescribeCluster_result_controller(const rd_kafka_DescribeCluster_result_t* result) {
  const described_cluster* const cluster = cluster_of(result);
  return cluster ? find(*cluster->brokers, cluster->controller) : nullptr;
}
const char* rd_kafka_DescribeCluster_result_cluster_id(const rd_kafka_DescribeCluster_result_t* result) {
  const described_cluster* const cluster = cluster_of(result);
  return cluster ? cluster->id.c_str() : nullptr;
}

// --- topics

rd_kafka_TopicCollection_t* rd_kafka_TopicCollection_of_topic_names(const char** topics, size_t count) {
  return new rd_kafka_TopicCollection_t{{topics, topics + count}};
}
void rd_kafka_TopicCollection_destroy(rd_kafka_TopicCollection_t* topics) {
  delete topics;
}
void rd_kafka_DescribeTopics(rd_kafka_t* client, const rd_kafka_TopicCollection_t* topics,
                             const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
  const admin_order order(client, RD_KAFKA_EVENT_DESCRIBETOPICS_RESULT, options, queue);
  if (has_duplicates(topics->names) || std::ranges::count(topics->names, std::string()) > 0)
    return order.refuse("topic names must be unique and not empty");
  if (topics->names.empty()) return order.finish(std::vector<rd_kafka_TopicDescription_t>());
  kafka::protocol::metadata_request request = kafka::client::metadata_of(topics->names);
  request.include_topic_authorized_operations = order.options().wants_operations;
  order.start(metadata_call(std::move(request)),
              [names = topics->names](const kafka::protocol::metadata_response& from) {
                const auto brokers = nodes_of(from);
                auto described = kafka::client::topics_in(from, "the cluster");
                std::map<std::string, authorized_operations> allowed;
                for (const auto& one : from.topics)
                  allowed.emplace(one.name.value_or(""), one.topic_authorized_operations);
                std::vector<rd_kafka_TopicDescription_t> out;
                out.reserve(names.size());
                for (const std::string& name : names)
                  out.emplace_back(description_of(described[name], brokers)).operations = allowed[name];
                return out;
              });
}
const rd_kafka_TopicDescription_t** rd_kafka_DescribeTopics_result_topics(
    const rd_kafka_DescribeTopics_result_t* result, size_t* count) {
  return result_op::items_of<rd_kafka_TopicDescription_t>(result, count);
}
const char* rd_kafka_TopicDescription_name(const rd_kafka_TopicDescription_t* topic) {
  return topic->name.c_str();
}
const rd_kafka_Uuid_t* rd_kafka_TopicDescription_topic_id(const rd_kafka_TopicDescription_t* topic) {
  return &topic->id;
}
int rd_kafka_TopicDescription_is_internal(const rd_kafka_TopicDescription_t* topic) {
  return topic->is_internal ? 1 : 0;
}
const rd_kafka_error_t* rd_kafka_TopicDescription_error(const rd_kafka_TopicDescription_t* topic) {
  return topic->why.get();
}
const rd_kafka_AclOperation_t* rd_kafka_TopicDescription_authorized_operations(const rd_kafka_TopicDescription_t* topic,
                                                                               size_t* count) {
  return topic->operations.show(count);
}
const rd_kafka_TopicPartitionInfo_t** rd_kafka_TopicDescription_partitions(const rd_kafka_TopicDescription_t* topic,
                                                                           size_t* count) {
  return show(topic->pointers, count);
}
int rd_kafka_TopicPartitionInfo_partition(const rd_kafka_TopicPartitionInfo_t* partition) {
  return partition->partition;
}
const rd_kafka_Node_t* rd_kafka_TopicPartitionInfo_leader(const rd_kafka_TopicPartitionInfo_t* partition) {
  return partition->leader;
}
const rd_kafka_Node_t** rd_kafka_TopicPartitionInfo_isr(const rd_kafka_TopicPartitionInfo_t* partition, size_t* count) {
  return show(partition->in_sync, count);
}
const rd_kafka_Node_t** rd_kafka_TopicPartitionInfo_replicas(const rd_kafka_TopicPartitionInfo_t* partition,
                                                             size_t* count) {
  return show(partition->replicas, count);
}
