// SPDX-License-Identifier: Apache-2.0
// Consumer groups and their offsets.

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <kafka/admin.hpp>

#include "base/text.hpp"
#include "rdkafka/admin/administration.hpp"
#include "rdkafka/admin/node.hpp"
#include "rdkafka/base/partitions.hpp"

using shared_list = std::shared_ptr<const rd_kafka_topic_partition_list_t>;

struct rd_kafka_ConsumerGroupListing_s : kafka::group_listing {};
struct rd_kafka_MemberAssignment_s {
  shared_list partitions;
};
struct rd_kafka_MemberDescription_s {
  kafka::described_member from;
  rd_kafka_MemberAssignment_t assignment;
  rd_kafka_MemberAssignment_t target;
};
struct rd_kafka_ConsumerGroupDescription_s {
  kafka::group_description from;
  rd_kafka_Node_t coordinator;
  std::vector<rd_kafka_MemberDescription_t> members;
  kafka::rdkafka::kept_error why;
  kafka::rdkafka::authorized_operations operations;
};
struct rd_kafka_group_result_s {
  std::string name;
  kafka::rdkafka::kept_error why;
  shared_list partitions;
};
/// A group and partitions of it: the argument of the calls for offsets.
struct group_and_partitions {
  std::string group;
  std::shared_ptr<rd_kafka_topic_partition_list_t> partitions;
};
struct rd_kafka_DeleteGroup_s : group_and_partitions {};
struct rd_kafka_ListConsumerGroupOffsets_s : group_and_partitions {};
struct rd_kafka_AlterConsumerGroupOffsets_s : group_and_partitions {};
struct rd_kafka_DeleteConsumerGroupOffsets_s : group_and_partitions {};

using namespace kafka::rdkafka;
using kafka::client::admin_calls;

namespace {

constexpr const char* state_names[] = {"Unknown", "PreparingRebalance", "CompletingRebalance", "Stable", "Dead",
                                       "Empty"};
constexpr const char* type_names[] = {"Unknown", "Consumer", "Classic"};

template <class Names>
int index_of(const Names& names, const char* name) {
  const auto found = std::find_if(std::begin(names), std::end(names),
                                  [name](const char* one) { return name && kafka::equal_ignoring_case(one, name); });
  return found == std::end(names) ? 0 : static_cast<int>(found - std::begin(names));
}

rd_kafka_consumer_group_state_t state_of(kafka::group_state state) {
  return rd_kafka_consumer_group_state_code(std::string(kafka::to_string(state)).c_str());
}
rd_kafka_consumer_group_type_t type_of(kafka::group_type type) {
  return rd_kafka_consumer_group_type_code(std::string(kafka::to_string(type)).c_str());
}

/// A group without members of its own: only its offsets are used.
bool is_simple(const std::string& protocol_type) {
  return protocol_type.empty();
}

shared_list shared(list_ptr list) {
  return {list.release(), list_deleter()};
}

template <class Argument>
Argument* make_argument(const char* group, const rd_kafka_topic_partition_list_t* partitions) {
  auto* const out = new Argument;
  out->group = group;
  if (partitions) out->partitions = {rd_kafka_topic_partition_list_copy(partitions), list_deleter()};
  return out;
}

const rd_kafka_group_result_t** groups_of(const rd_kafka_event_t* result, size_t* count) {
  return result_op::items_of<rd_kafka_group_result_t>(result, count);
}

/// The result for one group, with an entry for each partition, sorted.
template <class Items, class Entry>
std::vector<rd_kafka_group_result_t> result_of(const std::string& group, const Items& items, Entry entry) {
  list_ptr list(rd_kafka_topic_partition_list_new(static_cast<int>(items.size())));
  for (const auto& one : items) entry(one, *list);
  rd_kafka_topic_partition_list_sort(list.get(), nullptr, nullptr);
  return {{group, {}, shared(std::move(list))}};
}

void add_offset(const kafka::group_offset_result& from, rd_kafka_topic_partition_list_t& to) {
  rd_kafka_topic_partition_t& entry = add(to, from.stored.partition);
  entry.offset = from.stored.offset < 0 ? RD_KAFKA_OFFSET_INVALID : from.stored.offset;
  entry.err = code_of(from.failure);
  rd_kafka_topic_partition_set_leader_epoch(&entry, from.stored.leader_epoch);
  if (!from.stored.metadata.empty()) set_metadata(entry, from.stored.metadata);
}

void ask_for_operations(kafka::client::admin_operation& call,
                        const std::shared_ptr<std::map<std::string, authorized_operations>>& out) {
  using namespace kafka::protocol;
  call.amend_with([](auto& sent) {
    if (auto* const classic = get_if<describe_groups_request>(&sent.what.request))
      classic->include_authorized_operations = true;
    if (auto* const modern = request_in<consumer_group_describe_request>(sent))
      modern->include_authorized_operations = true;
  });
  call.inspect_with([out](kafka::client::reply& answer) {
    const auto keep = [&](const auto* response) {
      if (!response) return;
      for (const auto& one : response->groups) (*out)[one.group_id] = authorized_operations(one.authorized_operations);
    };
    keep(get_if<describe_groups_response>(&answer.response));
    keep(kafka::client::response_to<consumer_group_describe_request>(answer.response));
  });
}

/// The one item of the result of a listing.
struct listed_groups {
  std::vector<rd_kafka_ConsumerGroupListing_t> groups;
  std::vector<kept_error> errors;
  std::vector<const rd_kafka_ConsumerGroupListing_t*> group_pointers;
  std::vector<const rd_kafka_error_t*> error_pointers;
};

/// `states`: those that are wanted; empty: all. As in librdkafka, that does not apply to brokers that report no states.
std::vector<listed_groups> listing_of(const kafka::group_list& from, const std::vector<kafka::group_state>& states) {
  std::vector<listed_groups> out(1);
  listed_groups& all = out.front();
  for (const kafka::group_listing& one : from.groups) {
    if (!states.empty() && one.state != kafka::group_state::unknown && std::ranges::count(states, one.state) == 0)
      continue;
    if (is_simple(one.protocol_type) || one.protocol_type == "consumer") all.groups.push_back({one});
  }
  for (const auto& one : all.groups) all.group_pointers.push_back(&one);
  for (const auto& one : from.failures) all.error_pointers.push_back(all.errors.emplace_back(one.failure).get());
  return out;
}

}  // namespace

const char* rd_kafka_consumer_group_state_name(rd_kafka_consumer_group_state_t state) {
  return state >= 0 && state < RD_KAFKA_CONSUMER_GROUP_STATE__CNT ? state_names[state] : nullptr;
}
rd_kafka_consumer_group_state_t rd_kafka_consumer_group_state_code(const char* name) {
  return static_cast<rd_kafka_consumer_group_state_t>(index_of(state_names, name));
}
const char* rd_kafka_consumer_group_type_name(rd_kafka_consumer_group_type_t type) {
  return type >= 0 && type < RD_KAFKA_CONSUMER_GROUP_TYPE__CNT ? type_names[type] : nullptr;
}
rd_kafka_consumer_group_type_t rd_kafka_consumer_group_type_code(const char* name) {
  return static_cast<rd_kafka_consumer_group_type_t>(index_of(type_names, name));
}

const rd_kafka_error_t* rd_kafka_group_result_error(const rd_kafka_group_result_t* result) {
  return result->why.get();
}
const char* rd_kafka_group_result_name(const rd_kafka_group_result_t* result) {
  return result->name.c_str();
}
const rd_kafka_topic_partition_list_t* rd_kafka_group_result_partitions(const rd_kafka_group_result_t* result) {
  return result->partitions.get();
}

// --- listing

void rd_kafka_ListConsumerGroups(rd_kafka_t* client, const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
  const admin_order order(client, RD_KAFKA_EVENT_LISTCONSUMERGROUPS_RESULT, options, queue);
  order.start(admin_calls::list_groups({.types = order.options().types}),
              [states = order.options().states](const kafka::group_list& from) { return listing_of(from, states); });
}
const rd_kafka_ConsumerGroupListing_t** rd_kafka_ListConsumerGroups_result_valid(
    const rd_kafka_ListConsumerGroups_result_t* result, size_t* count) {
  const listed_groups** const all = result_op::items_of<listed_groups>(result, count);
  return all ? show(all[0]->group_pointers, count) : nullptr;
}
const rd_kafka_error_t** rd_kafka_ListConsumerGroups_result_errors(const rd_kafka_ListConsumerGroups_result_t* result,
                                                                   size_t* count) {
  const listed_groups** const all = result_op::items_of<listed_groups>(result, count);
  return all ? show(all[0]->error_pointers, count) : nullptr;
}
const char* rd_kafka_ConsumerGroupListing_group_id(const rd_kafka_ConsumerGroupListing_t* group) {
  return group->group_id.c_str();
}
int rd_kafka_ConsumerGroupListing_is_simple_consumer_group(const rd_kafka_ConsumerGroupListing_t* group) {
  return is_simple(group->protocol_type) ? 1 : 0;
}
rd_kafka_consumer_group_state_t rd_kafka_ConsumerGroupListing_state(const rd_kafka_ConsumerGroupListing_t* group) {
  return state_of(group->state);
}
rd_kafka_consumer_group_type_t rd_kafka_ConsumerGroupListing_type(const rd_kafka_ConsumerGroupListing_t* group) {
  return type_of(group->type);
}

// --- describing

void rd_kafka_DescribeConsumerGroups(rd_kafka_t* client, const char** groups, size_t count,
                                     const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
  const admin_order order(client, RD_KAFKA_EVENT_DESCRIBECONSUMERGROUPS_RESULT, options, queue);
  const std::vector<std::string> names(groups, groups + count);
  if (names.empty() || has_duplicates(names))
    return order.refuse("at least one group is required, and duplicates are not allowed");
  auto call = admin_calls::describe_groups(names);
  const auto allowed = std::make_shared<std::map<std::string, authorized_operations>>();
  if (order.options().wants_operations) ask_for_operations(*call.operation, allowed);
  order.start(std::move(call), [allowed](const std::vector<kafka::group_description>& from) {
    std::vector<rd_kafka_ConsumerGroupDescription_t> out;
    out.reserve(from.size());
    for (const kafka::group_description& one : from) {
      auto& made = out.emplace_back(
          rd_kafka_ConsumerGroupDescription_t{one, {one.coordinator}, {}, one.failure, (*allowed)[one.group_id]});
      // Programs know a group that does not exist as a dead one.
      if (one.failure == kafka::broker_errc::group_id_not_found) {
        made.why = {};
        made.from.state = kafka::group_state::dead;
        made.from.type = kafka::group_type::classic;
      }
      made.members.reserve(one.members.size());
      for (const kafka::described_member& member : one.members) {
        made.members.push_back({member,
                                {shared(list_of(member.assignment))},
                                {member.target ? shared(list_of(*member.target)) : nullptr}});
      }
    }
    return out;
  });
}
const rd_kafka_ConsumerGroupDescription_t** rd_kafka_DescribeConsumerGroups_result_groups(
    const rd_kafka_DescribeConsumerGroups_result_t* result, size_t* count) {
  return result_op::items_of<rd_kafka_ConsumerGroupDescription_t>(result, count);
}
const char* rd_kafka_ConsumerGroupDescription_group_id(const rd_kafka_ConsumerGroupDescription_t* group) {
  return group->from.group_id.c_str();
}
const rd_kafka_error_t* rd_kafka_ConsumerGroupDescription_error(const rd_kafka_ConsumerGroupDescription_t* group) {
  return group->why.get();
}
int rd_kafka_ConsumerGroupDescription_is_simple_consumer_group(const rd_kafka_ConsumerGroupDescription_t* group) {
  return is_simple(group->from.protocol_type) ? 1 : 0;
}
const char* rd_kafka_ConsumerGroupDescription_partition_assignor(const rd_kafka_ConsumerGroupDescription_t* group) {
  return group->from.assignor.c_str();
}
const rd_kafka_AclOperation_t* rd_kafka_ConsumerGroupDescription_authorized_operations(
    const rd_kafka_ConsumerGroupDescription_t* group, size_t* count) {
  return group->operations.show(count);
}
rd_kafka_consumer_group_state_t rd_kafka_ConsumerGroupDescription_state(
    const rd_kafka_ConsumerGroupDescription_t* group) {
  return state_of(group->from.state);
}
rd_kafka_consumer_group_type_t rd_kafka_ConsumerGroupDescription_type(
    const rd_kafka_ConsumerGroupDescription_t* group) {
  return type_of(group->from.type);
}
const rd_kafka_Node_t* rd_kafka_ConsumerGroupDescription_coordinator(const rd_kafka_ConsumerGroupDescription_t* group) {
  return &group->coordinator;
}
size_t rd_kafka_ConsumerGroupDescription_member_count(const rd_kafka_ConsumerGroupDescription_t* group) {
  return group->members.size();
}
const rd_kafka_MemberDescription_t* rd_kafka_ConsumerGroupDescription_member(
    const rd_kafka_ConsumerGroupDescription_t* group, size_t index) {
  return index < group->members.size() ? &group->members[index] : nullptr;
}
const char* rd_kafka_MemberDescription_client_id(const rd_kafka_MemberDescription_t* member) {
  return member->from.client_id.c_str();
}
const char* rd_kafka_MemberDescription_group_instance_id(const rd_kafka_MemberDescription_t* member) {
  return member->from.instance_id ? member->from.instance_id->c_str() : nullptr;
}
const char* rd_kafka_MemberDescription_consumer_id(const rd_kafka_MemberDescription_t* member) {
  return member->from.member_id.c_str();
}
const char* rd_kafka_MemberDescription_host(const rd_kafka_MemberDescription_t* member) {
  return member->from.host.c_str();
}
const rd_kafka_MemberAssignment_t* rd_kafka_MemberDescription_assignment(const rd_kafka_MemberDescription_t* member) {
  return &member->assignment;
}
const rd_kafka_MemberAssignment_t* rd_kafka_MemberDescription_target_assignment(
    const rd_kafka_MemberDescription_t* member) {
  return member->target.partitions ? &member->target : nullptr;
}
const rd_kafka_topic_partition_list_t* rd_kafka_MemberAssignment_partitions(
    const rd_kafka_MemberAssignment_t* assignment) {
  return assignment->partitions.get();
}

// --- deleting

rd_kafka_DeleteGroup_t* rd_kafka_DeleteGroup_new(const char* group) {
  return make_argument<rd_kafka_DeleteGroup_t>(group, nullptr);
}
void rd_kafka_DeleteGroup_destroy(rd_kafka_DeleteGroup_t* group) {
  delete group;
}
void rd_kafka_DeleteGroup_destroy_array(rd_kafka_DeleteGroup_t** groups, size_t count) {
  delete_all(groups, count);
}
void rd_kafka_DeleteGroups(rd_kafka_t* client, rd_kafka_DeleteGroup_t** groups, size_t count,
                           const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
  const admin_order order(client, RD_KAFKA_EVENT_DELETEGROUPS_RESULT, options, queue);
  auto names = copy_all<std::string>(groups, count, &rd_kafka_DeleteGroup_t::group);
  if (names.empty() || has_duplicates(names))
    return order.refuse("at least one group is required, and duplicates are not allowed");
  order.start(admin_calls::delete_groups(std::move(names)), [](const std::vector<kafka::group_result>& from) {
    std::vector<rd_kafka_group_result_t> out;
    out.reserve(from.size());
    for (const kafka::group_result& one : from) {
      out.push_back({one.group_id, one.failure, nullptr});
    }
    return out;
  });
}
const rd_kafka_group_result_t** rd_kafka_DeleteGroups_result_groups(const rd_kafka_DeleteGroups_result_t* result,
                                                                    size_t* count) {
  return groups_of(result, count);
}

// --- offsets

rd_kafka_ListConsumerGroupOffsets_t* rd_kafka_ListConsumerGroupOffsets_new(
    const char* group, const rd_kafka_topic_partition_list_t* partitions) {
  return make_argument<rd_kafka_ListConsumerGroupOffsets_t>(group, partitions);
}
void rd_kafka_ListConsumerGroupOffsets_destroy(rd_kafka_ListConsumerGroupOffsets_t* what) {
  delete what;
}
void rd_kafka_ListConsumerGroupOffsets_destroy_array(rd_kafka_ListConsumerGroupOffsets_t** what, size_t count) {
  delete_all(what, count);
}
void rd_kafka_ListConsumerGroupOffsets(rd_kafka_t* client, rd_kafka_ListConsumerGroupOffsets_t** what, size_t count,
                                       const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
  const admin_order order(client, RD_KAFKA_EVENT_LISTCONSUMERGROUPOFFSETS_RESULT, options, queue);
  std::vector<kafka::group_query> queries;
  queries.reserve(count);
  for (size_t index = 0; index < count; ++index) {
    kafka::group_query& query = queries.emplace_back();
    query.group_id = what[index]->group;
    if (what[index]->partitions) query.partitions = partitions_of(what[index]->partitions.get());
  }
  if (count != 1) return order.refuse("Exactly one ListConsumerGroupOffsets must be passed");
  if (const auto named = partitions_of(what[0]->partitions.get());
      what[0]->partitions && (named.empty() || has_duplicates(named)))
    return order.refuse("the partition list must not be empty or contain duplicates");
  order.run(admin_calls::list_group_offsets(std::move(queries), options && options->require_stable),
            [order](const std::vector<kafka::group_offsets>& from) {
              const kafka::group_offsets& group = from.front();
              if (group.failure) return order.refuse(group.failure.message(), code_of(group.failure));
              order.finish(result_of(group.group_id, group.offsets, add_offset));
            });
}
const rd_kafka_group_result_t** rd_kafka_ListConsumerGroupOffsets_result_groups(
    const rd_kafka_ListConsumerGroupOffsets_result_t* result, size_t* count) {
  return groups_of(result, count);
}

rd_kafka_AlterConsumerGroupOffsets_t* rd_kafka_AlterConsumerGroupOffsets_new(
    const char* group, const rd_kafka_topic_partition_list_t* partitions) {
  return make_argument<rd_kafka_AlterConsumerGroupOffsets_t>(group, partitions);
}
void rd_kafka_AlterConsumerGroupOffsets_destroy(rd_kafka_AlterConsumerGroupOffsets_t* what) {
  delete what;
}
void rd_kafka_AlterConsumerGroupOffsets_destroy_array(rd_kafka_AlterConsumerGroupOffsets_t** what, size_t count) {
  delete_all(what, count);
}
void rd_kafka_AlterConsumerGroupOffsets(rd_kafka_t* client, rd_kafka_AlterConsumerGroupOffsets_t** what, size_t count,
                                        const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
  const admin_order order(client, RD_KAFKA_EVENT_ALTERCONSUMERGROUPOFFSETS_RESULT, options, queue);
  if (count != 1 || !what[0]->partitions) return order.refuse("Exactly one AlterConsumerGroupOffsets must be passed");
  std::vector<kafka::group_offset> offsets;
  const rd_kafka_topic_partition_list_t& wanted = *what[0]->partitions;
  offsets.reserve(static_cast<std::size_t>(wanted.cnt));
  for (int index = 0; index < wanted.cnt; ++index) offsets.push_back(offset_of(wanted.elems[index]));
  if (offsets.empty() || has_duplicates(partitions_of(&wanted)))
    return order.refuse("at least one partition is required, and duplicates are not allowed");
  if (std::ranges::any_of(offsets, [](const auto& one) { return one.offset < 0; }))
    return order.refuse("offsets must not be negative");
  order.start(admin_calls::alter_group_offsets(what[0]->group, std::move(offsets)),
              [group = what[0]->group](const std::vector<kafka::group_offset_result>& from) {
                return result_of(group, from, add_offset);
              });
}
const rd_kafka_group_result_t** rd_kafka_AlterConsumerGroupOffsets_result_groups(
    const rd_kafka_AlterConsumerGroupOffsets_result_t* result, size_t* count) {
  return groups_of(result, count);
}

rd_kafka_DeleteConsumerGroupOffsets_t* rd_kafka_DeleteConsumerGroupOffsets_new(
    const char* group, const rd_kafka_topic_partition_list_t* partitions) {
  return make_argument<rd_kafka_DeleteConsumerGroupOffsets_t>(group, partitions);
}
void rd_kafka_DeleteConsumerGroupOffsets_destroy(rd_kafka_DeleteConsumerGroupOffsets_t* what) {
  delete what;
}
void rd_kafka_DeleteConsumerGroupOffsets_destroy_array(rd_kafka_DeleteConsumerGroupOffsets_t** what, size_t count) {
  delete_all(what, count);
}
void rd_kafka_DeleteConsumerGroupOffsets(rd_kafka_t* client, rd_kafka_DeleteConsumerGroupOffsets_t** what, size_t count,
                                         const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
  const admin_order order(client, RD_KAFKA_EVENT_DELETECONSUMERGROUPOFFSETS_RESULT, options, queue);
  if (count != 1 || !what[0]->partitions) return order.refuse("Exactly one DeleteConsumerGroupOffsets must be passed");
  const auto finish = [order, group = what[0]->group](const std::vector<kafka::partition_result>& from) {
    // Brokers say this of the whole request.
    const kafka::error why = from.empty() ? kafka::error() : from.front().failure;
    if (why == kafka::broker_errc::group_id_not_found || why == kafka::broker_errc::group_authorization_failed ||
        why == kafka::broker_errc::invalid_group_id || why == kafka::broker_errc::non_empty_group)
      return order.refuse(why.message(), code_of(why));
    order.finish(result_of(group, from, [](const kafka::partition_result& one, rd_kafka_topic_partition_list_t& to) {
      add(to, one.partition).err = code_of(one.failure);
    }));
  };
  order.run(admin_calls::delete_group_offsets(what[0]->group, partitions_of(what[0]->partitions.get())), finish);
}
const rd_kafka_group_result_t** rd_kafka_DeleteConsumerGroupOffsets_result_groups(
    const rd_kafka_DeleteConsumerGroupOffsets_result_t* result, size_t* count) {
  return groups_of(result, count);
}
