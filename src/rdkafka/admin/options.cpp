// SPDX-License-Identifier: Apache-2.0
// Options of administration, and the events of its results.
#include "client/runtime/inherited.hpp"
#include "rdkafka/admin/administration.hpp"
#include "rdkafka/cluster/cluster_client.hpp"

#include <kafka/group_admin.hpp>

namespace kafka::rdkafka {

void begin_call(rd_kafka_t& client, std::shared_ptr<client::admin_operation> operation, int timeout_ms,
                const std::function<void(client::completed_call, bool)>& done) {
  const std::chrono::milliseconds limit(timeout_ms < 0 ? INT32_MAX : timeout_ms);
  const auto over = [done, end = client::after(limit)](client::completed_call result) {
    done(std::move(result), std::chrono::steady_clock::now() >= end);
  };
  try {
    client::admin_engine& engine = cluster_client::of(client).administration();
    // Not the handle's origin: if the parent has made no such call, a child has an engine of its own.
    client::throw_if_inherited(engine.origin);
    engine.call(std::move(operation), over, limit);
  } catch (const error& why) {
    done({0, nullptr, why}, false);
  }
}

admin_order::admin_order(rd_kafka_t* client, rd_kafka_event_type_t type, const rd_kafka_AdminOptions_t* options,
                         const rd_kafka_queue_t* queue)
    : client_(client),
      type_(type),
      options_(options ? *options : rd_kafka_AdminOptions_t()),
      to_(queue ? queue->to : client->main) {
  if (!options) options_.timeout_ms = static_cast<int>(client->conf->texts.number("socket.timeout.ms"));
}

void admin_order::run(std::shared_ptr<client::admin_operation> operation,
                      const std::function<void(const std::shared_ptr<void>&)>& then) const {
  if (!options_.broker) return send(std::move(operation), options_.timeout_ms, then);
  operation->amend_with([broker = *options_.broker](client::admin_operation::addressed& sent) {
    if (!sent.looks_up) sent.node = broker;
  });
  // Only metadata have the address of that broker. If they fail, so does the call, with its own result.
  begin_call(*client_, metadata_call(client::metadata_of({})).operation, options_.timeout_ms,
             [order = *this, operation, then, end = until(options_.timeout_ms)](const client::completed_call&, bool) {
               const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - std::chrono::steady_clock::now());
               order.send(operation, static_cast<int>(std::clamp<std::int64_t>(left.count(), 0, INT32_MAX)), then);
             });
}

void admin_order::send(std::shared_ptr<client::admin_operation> operation, int timeout_ms,
                       const std::function<void(const std::shared_ptr<void>&)>& then) const {
  // These tell of each group, broker or partition whether it answered in time.
  const bool is_itemized = type_ == RD_KAFKA_EVENT_DELETEGROUPS_RESULT ||
                           type_ == RD_KAFKA_EVENT_DESCRIBECONSUMERGROUPS_RESULT ||
                           type_ == RD_KAFKA_EVENT_LISTCONSUMERGROUPS_RESULT ||
                           type_ == RD_KAFKA_EVENT_DELETERECORDS_RESULT || type_ == RD_KAFKA_EVENT_LISTOFFSETS_RESULT;
  begin_call(*client_, std::move(operation), timeout_ms,
             [order = *this, then, is_itemized](const client::completed_call& over, bool is_late) {
               if (over.failure && !(is_late && is_itemized))
                 return order.refuse(over.failure.message(),
                                     is_late ? RD_KAFKA_RESP_ERR__TIMED_OUT : code_of(over.failure));
               if (is_late && !is_itemized)
                 return order.refuse("Timed out waiting for the cluster", RD_KAFKA_RESP_ERR__TIMED_OUT);
               if (over.failure && order.type_ == RD_KAFKA_EVENT_LISTCONSUMERGROUPS_RESULT)
                 return then(std::make_shared<group_list>(group_list{{}, {{{}, over.failure}}}));
               then(over.result);
             });
}

}  // namespace kafka::rdkafka

using namespace kafka::rdkafka;

namespace {

constexpr const char* not_for_this_call =
    "this option does not apply to the operation that the options were created for";

bool is_for(const rd_kafka_AdminOptions_t* options, std::initializer_list<rd_kafka_admin_op_t> calls) {
  return options->call == RD_KAFKA_ADMIN_OP_ANY || std::ranges::find(calls, options->call) != calls.end();
}

rd_kafka_resp_err_t refuse_option(const char* why, char* text, size_t text_size) {
  write_text(why, text, text_size);
  return RD_KAFKA_RESP_ERR__INVALID_ARG;
}

}  // namespace

rd_kafka_AdminOptions_t* rd_kafka_AdminOptions_new(rd_kafka_t* client, rd_kafka_admin_op_t for_api) {
  if (for_api < RD_KAFKA_ADMIN_OP_ANY || for_api >= RD_KAFKA_ADMIN_OP__CNT) return nullptr;
  auto* const out = new rd_kafka_AdminOptions_t;
  out->call = for_api;
  out->timeout_ms = static_cast<int>(client->conf->texts.number("socket.timeout.ms"));
  return out;
}
void rd_kafka_AdminOptions_destroy(rd_kafka_AdminOptions_t* options) {
  delete options;
}
rd_kafka_resp_err_t rd_kafka_AdminOptions_set_request_timeout(rd_kafka_AdminOptions_t* options, int timeout_ms,
                                                              char* text, size_t text_size) {
  constexpr int timeout_max = 3'600'000;
  if (timeout_ms < -1 || timeout_ms > timeout_max) {
    write_text("Expected a timeout between -1 and 3600000 ms", text, text_size);
    return RD_KAFKA_RESP_ERR__INVALID_ARG;
  }
  options->timeout_ms = timeout_ms < 0 ? timeout_max : timeout_ms;
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
rd_kafka_resp_err_t rd_kafka_AdminOptions_set_operation_timeout(rd_kafka_AdminOptions_t* options, int timeout_ms,
                                                                char* text, size_t text_size) {
  if (!is_for(options,
              {RD_KAFKA_ADMIN_OP_CREATETOPICS, RD_KAFKA_ADMIN_OP_DELETETOPICS, RD_KAFKA_ADMIN_OP_CREATEPARTITIONS,
               RD_KAFKA_ADMIN_OP_DELETERECORDS, RD_KAFKA_ADMIN_OP_LISTOFFSETS, RD_KAFKA_ADMIN_OP_ELECTLEADERS})) {
    return refuse_option(not_for_this_call, text, text_size);
  }
  // Calls wait for what they change in any case, within the timeout of the request.
  if (timeout_ms >= -1) return RD_KAFKA_RESP_ERR_NO_ERROR;
  write_text("Expected a timeout of -1 or more", text, text_size);
  return RD_KAFKA_RESP_ERR__INVALID_ARG;
}
rd_kafka_resp_err_t rd_kafka_AdminOptions_set_validate_only(rd_kafka_AdminOptions_t* options, int yes, char* text,
                                                            size_t text_size) {
  if (!is_for(options, {RD_KAFKA_ADMIN_OP_CREATETOPICS, RD_KAFKA_ADMIN_OP_CREATEPARTITIONS,
                        RD_KAFKA_ADMIN_OP_ALTERCONFIGS, RD_KAFKA_ADMIN_OP_INCREMENTALALTERCONFIGS})) {
    return refuse_option(not_for_this_call, text, text_size);
  }
  options->validate_only = yes != 0;
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
rd_kafka_resp_err_t rd_kafka_AdminOptions_set_broker(rd_kafka_AdminOptions_t* options, int32_t broker, char* text,
                                                     size_t text_size) {
  if (broker < 0) return refuse_option("the broker id must not be negative", text, text_size);
  options->broker = broker;
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
rd_kafka_error_t* rd_kafka_AdminOptions_set_require_stable_offsets(rd_kafka_AdminOptions_t* options, int yes) {
  if (!is_for(options, {RD_KAFKA_ADMIN_OP_LISTCONSUMERGROUPOFFSETS})) {
    return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, not_for_this_call);
  }
  options->require_stable = yes != 0;
  return nullptr;
}
rd_kafka_error_t* rd_kafka_AdminOptions_set_include_authorized_operations(rd_kafka_AdminOptions_t* options, int yes) {
  if (!is_for(options, {RD_KAFKA_ADMIN_OP_DESCRIBECONSUMERGROUPS, RD_KAFKA_ADMIN_OP_DESCRIBECLUSTER,
                        RD_KAFKA_ADMIN_OP_DESCRIBETOPICS})) {
    return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, not_for_this_call);
  }
  options->wants_operations = yes != 0;
  return nullptr;
}
rd_kafka_error_t* rd_kafka_AdminOptions_set_isolation_level(rd_kafka_AdminOptions_t* options,
                                                            rd_kafka_IsolationLevel_t value) {
  if (!is_for(options, {RD_KAFKA_ADMIN_OP_LISTOFFSETS})) {
    return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, not_for_this_call);
  }
  if (value != RD_KAFKA_ISOLATION_LEVEL_READ_COMMITTED && value != RD_KAFKA_ISOLATION_LEVEL_READ_UNCOMMITTED)
    return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, "invalid isolation level");
  options->read_committed = value == RD_KAFKA_ISOLATION_LEVEL_READ_COMMITTED;
  return nullptr;
}
rd_kafka_error_t* rd_kafka_AdminOptions_set_match_consumer_group_states(rd_kafka_AdminOptions_t* options,
                                                                        const rd_kafka_consumer_group_state_t* states,
                                                                        size_t count) {
  if (!is_for(options, {RD_KAFKA_ADMIN_OP_LISTCONSUMERGROUPS})) {
    return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, not_for_this_call);
  }
  std::vector<kafka::group_state> wanted;
  for (size_t index = 0; index < count; ++index) {
    const char* const name = rd_kafka_consumer_group_state_name(states[index]);
    if (!name) return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, "Only a valid state is allowed");
    wanted.push_back(kafka::parse_group_state(name).value_or(kafka::group_state::unknown));
  }
  if (has_duplicates(wanted)) return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, "duplicate states are not allowed");
  options->states = std::move(wanted);
  return nullptr;
}
rd_kafka_error_t* rd_kafka_AdminOptions_set_match_consumer_group_types(rd_kafka_AdminOptions_t* options,
                                                                       const rd_kafka_consumer_group_type_t* types,
                                                                       size_t count) {
  if (!is_for(options, {RD_KAFKA_ADMIN_OP_LISTCONSUMERGROUPS})) {
    return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, not_for_this_call);
  }
  std::vector<kafka::group_type> wanted;
  for (size_t index = 0; index < count; ++index) {
    const char* const name = rd_kafka_consumer_group_type_name(types[index]);
    if (!name || types[index] == RD_KAFKA_CONSUMER_GROUP_TYPE_UNKNOWN)
      return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, "Only a valid type is allowed");
    wanted.push_back(kafka::parse_group_type(name).value_or(kafka::group_type::unknown));
  }
  if (has_duplicates(wanted)) return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, "duplicate types are not allowed");
  options->types = std::move(wanted);
  return nullptr;
}
void rd_kafka_AdminOptions_set_opaque(rd_kafka_AdminOptions_t* options, void* opaque) {
  options->opaque = opaque;
}

// The event itself is the result.
#define KAFKA_RESULT(name, event_type)                                                        \
  const rd_kafka_##name##_result_t* rd_kafka_event_##name##_result(rd_kafka_event_t* event) { \
    return event && event->type() == RD_KAFKA_EVENT_##event_type##_RESULT ? event : nullptr;  \
  }
KAFKA_RESULT(CreateTopics, CREATETOPICS)
KAFKA_RESULT(DeleteTopics, DELETETOPICS)
KAFKA_RESULT(CreatePartitions, CREATEPARTITIONS)
KAFKA_RESULT(AlterConfigs, ALTERCONFIGS)
KAFKA_RESULT(IncrementalAlterConfigs, INCREMENTALALTERCONFIGS)
KAFKA_RESULT(DescribeConfigs, DESCRIBECONFIGS)
KAFKA_RESULT(DeleteRecords, DELETERECORDS)
KAFKA_RESULT(ListConsumerGroups, LISTCONSUMERGROUPS)
KAFKA_RESULT(DescribeConsumerGroups, DESCRIBECONSUMERGROUPS)
KAFKA_RESULT(DescribeTopics, DESCRIBETOPICS)
KAFKA_RESULT(DescribeCluster, DESCRIBECLUSTER)
KAFKA_RESULT(DeleteGroups, DELETEGROUPS)
KAFKA_RESULT(DeleteConsumerGroupOffsets, DELETECONSUMERGROUPOFFSETS)
KAFKA_RESULT(CreateAcls, CREATEACLS)
KAFKA_RESULT(DescribeAcls, DESCRIBEACLS)
KAFKA_RESULT(DeleteAcls, DELETEACLS)
KAFKA_RESULT(ListConsumerGroupOffsets, LISTCONSUMERGROUPOFFSETS)
KAFKA_RESULT(AlterConsumerGroupOffsets, ALTERCONSUMERGROUPOFFSETS)
KAFKA_RESULT(ListOffsets, LISTOFFSETS)
KAFKA_RESULT(DescribeUserScramCredentials, DESCRIBEUSERSCRAMCREDENTIALS)
KAFKA_RESULT(AlterUserScramCredentials, ALTERUSERSCRAMCREDENTIALS)
KAFKA_RESULT(ElectLeaders, ELECTLEADERS)
