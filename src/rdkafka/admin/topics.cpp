// SPDX-License-Identifier: Apache-2.0
// Topics: creating and deleting them, more partitions, deleting records, offsets, leaders.
#include <string>
#include <utility>
#include <vector>

#include <kafka/admin.hpp>

#include "rdkafka/admin/administration.hpp"
#include "rdkafka/admin/leaders.hpp"
#include "rdkafka/base/partitions.hpp"

struct rd_kafka_NewTopic_s : kafka::new_topic {};
struct rd_kafka_DeleteTopic_s {
  std::string name;
};
struct rd_kafka_NewPartitions_s : kafka::new_partitions {};
struct rd_kafka_DeleteRecords_s {
  std::vector<kafka::records_before> before;
};
struct rd_kafka_ElectLeaders_s {
  kafka::election kind = kafka::election::preferred;
  std::vector<kafka::topic_partition> partitions;
  bool is_selection = false;  // otherwise all partitions are meant
};
struct rd_kafka_ListOffsetsResultInfo_s {
  std::shared_ptr<rd_kafka_topic_partition_list_t> where;  // of one
  std::int64_t timestamp = -1;
};
struct rd_kafka_topic_partition_result_s {
  std::shared_ptr<rd_kafka_topic_partition_list_t> where;  // of one
  kafka::rdkafka::kept_error why;
};

using namespace kafka::rdkafka;
using kafka::client::admin_calls;

namespace {

/// An entry with its error, for the items that have one each.
std::shared_ptr<rd_kafka_topic_partition_list_t> entry_of(const kafka::topic_partition& where, std::int64_t offset,
                                                          const kafka::error& why) {
  list_ptr out(rd_kafka_topic_partition_list_new(1));
  rd_kafka_topic_partition_t& entry = add(*out, where);
  entry.offset = offset;
  entry.err = code_of(why);
  return {out.release(), list_deleter()};
}

/// `of_bad_name`: what a broker says of a name that the client does not even send.
auto topic_results(rd_kafka_resp_err_t of_bad_name) {
  return [of_bad_name](const std::vector<kafka::topic_result>& from) {
    std::vector<rd_kafka_topic_result_t> out;
    out.reserve(from.size());
    for (const kafka::topic_result& one : from) {
      const bool is_bad = one.failure == kafka::client_errc::invalid_argument;
      out.push_back({one.name, is_bad ? of_bad_name : code_of(one.failure), one.failure.message()});
    }
    return out;
  };
}

/// Runs a call about partitions. `convert` makes the items of the event from its result and the lookup of leaders.
template <class Result, class Convert>
void ask_leaders(const admin_order& order, kafka::client::admin_call<Result> call,
                 std::vector<kafka::topic_partition> partitions, const Convert& convert) {
  const auto leaders = leader_lookup::of(*call.operation, std::move(partitions));
  order.run(std::move(call), [order, leaders, convert](const Result& result) {
    // As in librdkafka, a lookup of the leaders that times out fails the whole call.
    const auto is_late = [](const auto& one) { return one.failure == kafka::client_errc::timed_out; };
    if (!leaders->found_some() && std::ranges::any_of(result, is_late))
      return order.refuse("Timed out waiting for the cluster", RD_KAFKA_RESP_ERR__TIMED_OUT);
    if (!leaders->found_none()) return order.finish(convert(result, *leaders));
    order.refuse("No leaders found: " + result.front().failure.message(), RD_KAFKA_RESP_ERR__NOENT);
  });
}

bool validates(const rd_kafka_AdminOptions_t* options) {
  return options && options->validate_only;
}

const rd_kafka_topic_result_t** topics_of(const rd_kafka_event_t* result, size_t* count) {
  return result_op::items_of<rd_kafka_topic_result_t>(result, count);
}

}  // namespace

rd_kafka_resp_err_t rd_kafka_topic_result_error(const rd_kafka_topic_result_t* result) {
  return result->code;
}
const char* rd_kafka_topic_result_error_string(const rd_kafka_topic_result_t* result) {
  return result->code == RD_KAFKA_RESP_ERR_NO_ERROR ? nullptr : result->text.c_str();
}
const char* rd_kafka_topic_result_name(const rd_kafka_topic_result_t* result) {
  return result->name.c_str();
}
const rd_kafka_topic_partition_t* rd_kafka_topic_partition_result_partition(
    const rd_kafka_topic_partition_result_t* result) {
  return &result->where->elems[0];
}
const rd_kafka_error_t* rd_kafka_topic_partition_result_error(const rd_kafka_topic_partition_result_t* result) {
  return result->why.get();
}

// --- creating topics

rd_kafka_NewTopic_t* rd_kafka_NewTopic_new(const char* topic, int num_partitions, int replication_factor, char* text,
                                           size_t text_size) {
  constexpr int replicas_max = 10'000;
  const char* const wrong = !topic                                            ? "Invalid topic name"
                            : num_partitions < -1 || num_partitions > 100'000 ? "num_partitions out of expected range"
                            : replication_factor < -1 || replication_factor > replicas_max
                                ? "replication_factor out of expected range"
                                : nullptr;
  if (wrong) {
    write_text(wrong, text, text_size);
    return nullptr;
  }
  auto* const out = new rd_kafka_NewTopic_t;
  out->name = topic;
  out->partitions = num_partitions;
  out->replication_factor = static_cast<std::int16_t>(replication_factor);
  return out;
}
void rd_kafka_NewTopic_destroy(rd_kafka_NewTopic_t* topic) {
  delete topic;
}
void rd_kafka_NewTopic_destroy_array(rd_kafka_NewTopic_t** topics, size_t count) {
  delete_all(topics, count);
}
rd_kafka_resp_err_t rd_kafka_NewTopic_set_config(rd_kafka_NewTopic_t* topic, const char* name, const char* value) {
  if (!name) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  topic->configs.emplace_back(name, value ? value : "");
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
rd_kafka_resp_err_t rd_kafka_NewTopic_set_replica_assignment(rd_kafka_NewTopic_t* topic, int32_t partition,
                                                             int32_t* broker_ids, size_t count, char* text,
                                                             size_t text_size) {
  if (topic->replication_factor != -1 || topic->partitions == -1 ||
      partition != static_cast<int32_t>(topic->replicas.size())) {
    write_text(
        "replicas must be assigned in partition order, starting at 0, and the topic must have a partition count and no "
        "replication factor",
        text, text_size);
    return RD_KAFKA_RESP_ERR__INVALID_ARG;
  }
  topic->replicas.emplace_back(broker_ids, broker_ids + count);
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
void rd_kafka_CreateTopics(rd_kafka_t* client, rd_kafka_NewTopic_t** topics, size_t count,
                           const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
  const admin_order order(client, RD_KAFKA_EVENT_CREATETOPICS_RESULT, options, queue);
  if (count == 0) return order.refuse("at least one topic is required");
  auto wanted = copy_all<kafka::new_topic>(topics, count);
  order.start(admin_calls::create_topics(std::move(wanted), validates(options)),
              topic_results(RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION));
}
const rd_kafka_topic_result_t** rd_kafka_CreateTopics_result_topics(const rd_kafka_CreateTopics_result_t* result,
                                                                    size_t* count) {
  return topics_of(result, count);
}

// --- deleting topics

rd_kafka_DeleteTopic_t* rd_kafka_DeleteTopic_new(const char* topic) {
  return new rd_kafka_DeleteTopic_t{topic};
}
void rd_kafka_DeleteTopic_destroy(rd_kafka_DeleteTopic_t* topic) {
  delete topic;
}
void rd_kafka_DeleteTopic_destroy_array(rd_kafka_DeleteTopic_t** topics, size_t count) {
  delete_all(topics, count);
}
void rd_kafka_DeleteTopics(rd_kafka_t* client, rd_kafka_DeleteTopic_t** topics, size_t count,
                           const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
  const admin_order order(client, RD_KAFKA_EVENT_DELETETOPICS_RESULT, options, queue);
  if (count == 0) return order.refuse("at least one topic is required");
  auto names = copy_all<std::string>(topics, count, &rd_kafka_DeleteTopic_t::name);
  order.start(admin_calls::delete_topics(std::move(names)), topic_results(RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART));
}
const rd_kafka_topic_result_t** rd_kafka_DeleteTopics_result_topics(const rd_kafka_DeleteTopics_result_t* result,
                                                                    size_t* count) {
  return topics_of(result, count);
}

// --- more partitions

rd_kafka_NewPartitions_t* rd_kafka_NewPartitions_new(const char* topic, size_t wanted, char* text, size_t text_size) {
  constexpr size_t partitions_max = 100'000;
  if (wanted < 1 || wanted > partitions_max) {
    write_text("new_total_cnt out of expected range", text, text_size);
    return nullptr;
  }
  auto* const out = new rd_kafka_NewPartitions_t;
  out->topic = topic;
  out->count = static_cast<std::int32_t>(wanted);
  return out;
}
void rd_kafka_NewPartitions_destroy(rd_kafka_NewPartitions_t* partitions) {
  delete partitions;
}
void rd_kafka_NewPartitions_destroy_array(rd_kafka_NewPartitions_t** partitions, size_t count) {
  delete_all(partitions, count);
}
rd_kafka_resp_err_t rd_kafka_NewPartitions_set_replica_assignment(rd_kafka_NewPartitions_t* partitions, int32_t index,
                                                                  int32_t* broker_ids, size_t count, char* text,
                                                                  size_t text_size) {
  if (index != static_cast<int32_t>(partitions->replicas.size())) {
    write_text("Partitions must be added in order, starting at 0", text, text_size);
    return RD_KAFKA_RESP_ERR__INVALID_ARG;
  }
  partitions->replicas.emplace_back(broker_ids, broker_ids + count);
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
void rd_kafka_CreatePartitions(rd_kafka_t* client, rd_kafka_NewPartitions_t** partitions, size_t count,
                               const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
  const admin_order order(client, RD_KAFKA_EVENT_CREATEPARTITIONS_RESULT, options, queue);
  if (count == 0) return order.refuse("at least one topic is required");
  auto wanted = copy_all<kafka::new_partitions>(partitions, count);
  order.start(admin_calls::create_partitions(std::move(wanted), validates(options)),
              topic_results(RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART));
}
const rd_kafka_topic_result_t** rd_kafka_CreatePartitions_result_topics(
    const rd_kafka_CreatePartitions_result_t* result, size_t* count) {
  return topics_of(result, count);
}

// --- deleting records

rd_kafka_DeleteRecords_t* rd_kafka_DeleteRecords_new(const rd_kafka_topic_partition_list_t* before) {
  auto* const out = new rd_kafka_DeleteRecords_t;
  for (int index = 0; index < before->cnt; ++index) {
    const rd_kafka_topic_partition_t& one = before->elems[index];
    out->before.push_back({partition_of(one), one.offset == RD_KAFKA_OFFSET_END ? -1 : one.offset});
  }
  return out;
}
void rd_kafka_DeleteRecords_destroy(rd_kafka_DeleteRecords_t* what) {
  delete what;
}
void rd_kafka_DeleteRecords_destroy_array(rd_kafka_DeleteRecords_t** what, size_t count) {
  delete_all(what, count);
}
void rd_kafka_DeleteRecords(rd_kafka_t* client, rd_kafka_DeleteRecords_t** what, size_t count,
                            const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
  const admin_order order(client, RD_KAFKA_EVENT_DELETERECORDS_RESULT, options, queue);
  std::vector<kafka::records_before> before;
  for (size_t index = 0; index < count; ++index) {
    before.insert(before.end(), what[index]->before.begin(), what[index]->before.end());
  }
  using one_list = std::shared_ptr<rd_kafka_topic_partition_list_t>;
  if (count != 1) return order.refuse("Exactly one DeleteRecords must be passed");
  if (before.empty() || has_duplicates(kafka::client::partitions_in(before)))
    return order.refuse("at least one partition is required, and duplicates are not allowed");
  const auto convert = [before](const std::vector<kafka::deleted_records>& from, const leader_lookup& leaders) {
    list_ptr out(rd_kafka_topic_partition_list_new(static_cast<int>(from.size())));
    for (std::size_t index = 0; index < from.size(); ++index) {
      const kafka::deleted_records& one = from[index];
      rd_kafka_topic_partition_t& entry = add(*out, one.partition);
      entry.offset = before[index].offset;
      entry.err = leaders.failure_of(one.partition);
      if (entry.err != RD_KAFKA_RESP_ERR_NO_ERROR) continue;
      entry.offset = one.oldest;
      entry.err = one.failure == kafka::client_errc::invalid_argument ? RD_KAFKA_RESP_ERR_OFFSET_OUT_OF_RANGE
                                                                      : code_of(one.failure);
    }
    rd_kafka_topic_partition_list_sort(out.get(), nullptr, nullptr);
    return std::vector<one_list>{one_list(out.release(), list_deleter())};
  };
  std::vector<kafka::records_before> possible = before;  // the call rejects the others without a lookup
  std::erase_if(possible, [](const auto& one) { return one.offset < -1; });
  ask_leaders(order, admin_calls::delete_records(before), kafka::client::partitions_in(possible), convert);
}
const rd_kafka_topic_partition_list_t* rd_kafka_DeleteRecords_result_offsets(
    const rd_kafka_DeleteRecords_result_t* result) {
  size_t count = 0;
  const auto** const all = result_op::items_of<std::shared_ptr<rd_kafka_topic_partition_list_t>>(result, &count);
  return count == 0 ? nullptr : all[0]->get();
}

// --- offsets by time

const rd_kafka_topic_partition_t* rd_kafka_ListOffsetsResultInfo_topic_partition(
    const rd_kafka_ListOffsetsResultInfo_t* info) {
  return &info->where->elems[0];
}
int64_t rd_kafka_ListOffsetsResultInfo_timestamp(const rd_kafka_ListOffsetsResultInfo_t* info) {
  return info->timestamp;
}
void rd_kafka_ListOffsets(rd_kafka_t* client, rd_kafka_topic_partition_list_t* partitions,
                          const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
  const admin_order order(client, RD_KAFKA_EVENT_LISTOFFSETS_RESULT, options, queue);
  std::vector<kafka::assignment> queries;
  for (int index = 0; index < partitions->cnt; ++index) {
    const rd_kafka_topic_partition_t& one = partitions->elems[index];
    const kafka::position from = one.offset == RD_KAFKA_OFFSET_SPEC_EARLIEST ? kafka::position::oldest()
                                 : one.offset == RD_KAFKA_OFFSET_SPEC_LATEST ? kafka::position::newest()
                                                                             : kafka::position::since(one.offset);
    if (!*one.topic || one.partition < 0 || one.offset < RD_KAFKA_OFFSET_SPEC_MAX_TIMESTAMP)
      return order.refuse("entry " + std::to_string(index) + " has an invalid topic, partition or offset");
    queries.push_back({one.topic, one.partition, from});
  }
  if (has_duplicates(partitions_of(partitions))) return order.refuse("duplicate partitions are not allowed");
  ask_leaders(
      order, admin_calls::list_offsets(std::move(queries), options && options->read_committed),
      partitions_of(partitions), [](const std::vector<kafka::offset_result>& from, const leader_lookup& leaders) {
        std::vector<rd_kafka_ListOffsetsResultInfo_t> out;
        out.reserve(from.size());
        for (const kafka::offset_result& one : from) {
          out.push_back(
              {entry_of({one.topic, one.partition}, one.failure ? RD_KAFKA_OFFSET_INVALID : one.offset, one.failure),
               one.timestamp});
          rd_kafka_topic_partition_set_leader_epoch(out.back().where->elems, one.leader_epoch);
          if (const auto code = leaders.failure_of({one.topic, one.partition})) out.back().where->elems->err = code;
        }
        return out;
      });
}
const rd_kafka_ListOffsetsResultInfo_t** rd_kafka_ListOffsets_result_infos(const rd_kafka_ListOffsets_result_t* result,
                                                                           size_t* count) {
  return result_op::items_of<rd_kafka_ListOffsetsResultInfo_t>(result, count);
}

// --- leaders

rd_kafka_ElectLeaders_t* rd_kafka_ElectLeaders_new(rd_kafka_ElectionType_t type,
                                                   rd_kafka_topic_partition_list_t* partitions) {
  return new rd_kafka_ElectLeaders_t{
      type == RD_KAFKA_ELECTION_TYPE_UNCLEAN ? kafka::election::unclean : kafka::election::preferred,
      partitions_of(partitions), partitions != nullptr};
}
void rd_kafka_ElectLeaders_destroy(rd_kafka_ElectLeaders_t* what) {
  delete what;
}
void rd_kafka_ElectLeaders(rd_kafka_t* client, rd_kafka_ElectLeaders_t* what, const rd_kafka_AdminOptions_t* options,
                           rd_kafka_queue_t* queue) {
  const admin_order order(client, RD_KAFKA_EVENT_ELECTLEADERS_RESULT, options, queue);
  if (has_duplicates(what->partitions)) return order.refuse("duplicate partitions are not allowed");
  if (what->is_selection && what->partitions.empty())
    return order.finish(std::vector<rd_kafka_topic_partition_result_t>());
  order.start(admin_calls::elect_leaders(what->kind, what->partitions),
              [](const std::vector<kafka::partition_result>& from) {
                std::vector<rd_kafka_topic_partition_result_t> out;
                out.reserve(from.size());
                for (const kafka::partition_result& one : from) {
                  out.push_back({entry_of(one.partition, -1, one.failure), one.failure});
                }
                return out;
              });
}
const rd_kafka_topic_partition_result_t** rd_kafka_ElectLeaders_result_partitions(
    const rd_kafka_ElectLeaders_result_t* result, size_t* count) {
  return result_op::items_of<rd_kafka_topic_partition_result_t>(result, count);
}
