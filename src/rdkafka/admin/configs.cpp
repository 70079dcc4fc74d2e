// SPDX-License-Identifier: Apache-2.0
// Settings of topics, brokers and groups.
#include <algorithm>
#include <cctype>
#include <list>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <kafka/admin.hpp>

#include "protocol/messages/configs.hpp"
#include "rdkafka/admin/administration.hpp"

struct rd_kafka_ConfigEntry_s : kafka::config_entry {
  bool is_synonym = false;
  std::vector<rd_kafka_ConfigEntry_s> synonyms = {};
  std::vector<const rd_kafka_ConfigEntry_s*> pointers = {};
};

struct rd_kafka_ConfigResource_s {
  rd_kafka_ResourceType_t type = RD_KAFKA_RESOURCE_UNKNOWN;
  std::string name;
  std::vector<kafka::config_change> changes;
  std::list<rd_kafka_ConfigEntry_t> entries;
  std::vector<const rd_kafka_ConfigEntry_t*> pointers;
  // Of results.
  rd_kafka_resp_err_t code = RD_KAFKA_RESP_ERR_NO_ERROR;
  std::string text;
};

using namespace kafka::rdkafka;
using kafka::client::admin_calls;

namespace {

/// The numbers of both enumerations are equal but for groups.
kafka::config_resource resource_of(const rd_kafka_ConfigResource_t& from) {
  using kind = kafka::config_resource::kind;
  return {from.type == RD_KAFKA_RESOURCE_GROUP ? kind::group : static_cast<kind>(from.type), from.name};
}

rd_kafka_ConfigResource_t result_of(const kafka::config_resource& from, const kafka::error& why) {
  rd_kafka_ConfigResource_t out;
  out.type = from.type == kafka::config_resource::kind::group ? RD_KAFKA_RESOURCE_GROUP
                                                              : static_cast<rd_kafka_ResourceType_t>(from.type);
  out.name = from.name;
  out.code = code_of(why);
  out.text = why.message();
  return out;
}

const rd_kafka_ConfigResource_t** resources_of(const rd_kafka_event_t* result, size_t* count) {
  return result_op::items_of<rd_kafka_ConfigResource_t>(result, count);
}

std::vector<kafka::config_resource> named_in(rd_kafka_ConfigResource_t** resources, size_t count) {
  return copy_all<kafka::config_resource>(resources, count, resource_of);
}

void add_change(rd_kafka_ConfigResource_t& to, const char* name, const char* value,
                kafka::config_change::operation what) {
  to.changes.push_back({name, value ? value : "", what});
  rd_kafka_ConfigEntry_t& entry = to.entries.emplace_back();
  entry.name = name;
  if (value) entry.value = value;
  to.pointers.push_back(&entry);
}

bool is_broker(const rd_kafka_ConfigResource_t* resource) {
  return resource->type == RD_KAFKA_RESOURCE_BROKER;
}

/// Fails the call unless it has resources, and its brokers are named by ids.
bool accepts(const admin_order& order, rd_kafka_ConfigResource_t** resources, size_t count) {
  const bool is_right =
      count > 0 && std::all_of(resources, resources + count, [](const rd_kafka_ConfigResource_t* one) {
        return !is_broker(one) || std::isdigit(static_cast<unsigned char>(one->name.front())) != 0;
      });
  if (!is_right)
    order.refuse("at least one resource is required, and the name of a broker resource must be a broker id");
  return is_right;
}

std::vector<kafka::config_alteration> alterations_of(rd_kafka_ConfigResource_t** resources, size_t count) {
  std::vector<kafka::config_alteration> out;
  out.reserve(count);
  for (size_t index = 0; index < count; ++index)
    out.push_back({resource_of(*resources[index]), resources[index]->changes});
  return out;
}

/// Brokers before 2.3 lack IncrementalAlterConfigs. With this, a call whose changes replace whole configurations is
/// repeated as AlterConfigs. That would clear the resources in `untouched`, so it does not name them.
void fall_back_to_alter_configs(kafka::client::admin_operation& call, std::set<kafka::config_resource> untouched) {
  using kafka::protocol::alter_configs_request;
  using kafka::protocol::incremental_alter_configs_request;
  const auto is_old = std::make_shared<bool>(false);
  call.amend_with([is_old, untouched = std::move(untouched)](auto& sent) {
    const auto* const changes = request_in<incremental_alter_configs_request>(sent);
    if (!changes || !*is_old) return;
    alter_configs_request whole{.validate_only = changes->validate_only};
    for (const auto& one : changes->resources) {
      if (untouched.contains({static_cast<kafka::config_resource::kind>(one.resource_type), one.resource_name}))
        continue;
      whole.resources.push_back({.resource_type = one.resource_type, .resource_name = one.resource_name});
      for (const auto& key : one.configs) {
        if (key.value) whole.resources.back().configs.push_back({.name = key.name, .value = key.value});
      }
    }
    sent.what.request = kafka::client::remote(std::move(whole));
  });
  call.inspect_with([is_old](kafka::client::reply& answer) {
    if (answer.failure == kafka::client_errc::unsupported_version && !std::exchange(*is_old, true))
      answer.failure = answer.failure.with_severity(kafka::error_class::retriable);
    auto* const response = kafka::client::response_to<alter_configs_request>(answer.response);
    if (!response) return;
    auto expected = std::make_shared<kafka::client::typed_call<incremental_alter_configs_request>>(
        incremental_alter_configs_request());
    expected->response.responses = std::move(response->responses);
    answer.response = kafka::client::remote_response{std::move(expected)};
  });
}

/// `refused`: for each resource, why it is to be left alone.
void alter(const admin_order& order, kafka::client::admin_call<std::vector<kafka::config_result>> call,
           const std::vector<kafka::error>& refused) {
  order.start(std::move(call), [refused](const std::vector<kafka::config_result>& from) {
    std::vector<rd_kafka_ConfigResource_t> out;
    out.reserve(from.size());
    for (const kafka::config_result& one : from)
      out.push_back(result_of(one.resource, refused[out.size()] ? refused[out.size()] : one.failure));
    return out;
  });
}

/// What a response says about a key beyond its value.
struct key_details {
  std::size_t place = 0;  // among the keys of its resource
  std::vector<rd_kafka_ConfigEntry_t> synonyms;
};
/// By resource and key.
using detail_table = std::map<std::pair<kafka::config_resource, std::string>, key_details>;

std::shared_ptr<detail_table> ask_for_details(kafka::client::admin_operation& call) {
  using kafka::protocol::describe_configs_request;
  auto out = std::make_shared<detail_table>();
  call.amend_with([](auto& sent) {
    if (auto* const request = request_in<describe_configs_request>(sent)) request->include_synonyms = true;
  });
  call.inspect_with([out](kafka::client::reply& answer) {
    const auto* const response = kafka::client::response_to<describe_configs_request>(answer.response);
    if (!response) return;
    for (const auto& resource : response->results) {
      std::size_t place = 0;
      for (const auto& config : resource.configs) {
        key_details& key = (*out)[{
            {static_cast<kafka::config_resource::kind>(resource.resource_type), resource.resource_name}, config.name}];
        key = {.place = place++, .synonyms = {}};
        for (const auto& one : config.synonyms)
          key.synonyms.push_back({{one.name, one.value, static_cast<kafka::config_source>(one.source)}, true});
      }
    }
  });
  return out;
}

constexpr const char* resource_names[] = {"UNKNOWN", "ANY", "TOPIC", "GROUP", "BROKER", "TRANSACTIONAL_ID"};
constexpr const char* pattern_names[] = {"UNKNOWN", "ANY", "MATCH", "LITERAL", "PREFIXED"};
constexpr const char* source_names[] = {"UNKNOWN_CONFIG",
                                        "DYNAMIC_TOPIC_CONFIG",
                                        "DYNAMIC_BROKER_CONFIG",
                                        "DYNAMIC_DEFAULT_BROKER_CONFIG",
                                        "STATIC_BROKER_CONFIG",
                                        "DEFAULT_CONFIG",
                                        "",
                                        "",
                                        "GROUP_CONFIG"};

template <class Names>
const char* word_of(const Names& names, int index) {
  return index >= 0 && static_cast<std::size_t>(index) < std::size(names) && *names[index] ? names[index]
                                                                                           : "UNSUPPORTED";
}

}  // namespace

const char* rd_kafka_ResourceType_name(rd_kafka_ResourceType_t type) {
  return word_of(resource_names, type);
}
const char* rd_kafka_ResourcePatternType_name(rd_kafka_ResourcePatternType_t type) {
  return word_of(pattern_names, type);
}
const char* rd_kafka_ConfigSource_name(rd_kafka_ConfigSource_t source) {
  return word_of(source_names, source);
}

const char* rd_kafka_ConfigEntry_name(const rd_kafka_ConfigEntry_t* entry) {
  return entry->name.c_str();
}
const char* rd_kafka_ConfigEntry_value(const rd_kafka_ConfigEntry_t* entry) {
  return entry->value ? entry->value->c_str() : nullptr;
}
rd_kafka_ConfigSource_t rd_kafka_ConfigEntry_source(const rd_kafka_ConfigEntry_t* entry) {
  return static_cast<rd_kafka_ConfigSource_t>(entry->source);
}
int rd_kafka_ConfigEntry_is_read_only(const rd_kafka_ConfigEntry_t* entry) {
  return entry->read_only ? 1 : 0;
}
int rd_kafka_ConfigEntry_is_default(const rd_kafka_ConfigEntry_t* entry) {
  return entry->source == kafka::config_source::standard ? 1 : 0;
}
int rd_kafka_ConfigEntry_is_sensitive(const rd_kafka_ConfigEntry_t* entry) {
  return entry->sensitive ? 1 : 0;
}
int rd_kafka_ConfigEntry_is_synonym(const rd_kafka_ConfigEntry_t* entry) {
  return entry->is_synonym ? 1 : 0;
}
const rd_kafka_ConfigEntry_t** rd_kafka_ConfigEntry_synonyms(const rd_kafka_ConfigEntry_t* entry, size_t* count) {
  return show(entry->pointers, count);
}

rd_kafka_ConfigResource_t* rd_kafka_ConfigResource_new(rd_kafka_ResourceType_t type, const char* name) {
  if (!name || !*name || static_cast<int>(type) < 0) return nullptr;
  auto* const out = new rd_kafka_ConfigResource_t;
  out->type = type;
  out->name = name;
  return out;
}
void rd_kafka_ConfigResource_destroy(rd_kafka_ConfigResource_t* resource) {
  delete resource;
}
void rd_kafka_ConfigResource_destroy_array(rd_kafka_ConfigResource_t** resources, size_t count) {
  delete_all(resources, count);
}
rd_kafka_resp_err_t rd_kafka_ConfigResource_set_config(rd_kafka_ConfigResource_t* resource, const char* name,
                                                       const char* value) {
  if (!name || !*name || !value) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  add_change(*resource, name, value, kafka::config_change::operation::set);
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
rd_kafka_error_t* rd_kafka_ConfigResource_add_incremental_config(rd_kafka_ConfigResource_t* resource, const char* name,
                                                                 rd_kafka_AlterConfigOpType_t what, const char* value) {
  const bool is_deletion = what == RD_KAFKA_ALTER_CONFIG_OP_TYPE_DELETE;
  if (!name || !*name) return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, "Config name is required");
  if (what < 0 || what >= RD_KAFKA_ALTER_CONFIG_OP_TYPE__CNT) {
    return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, "Invalid alter config operation type");
  }
  if (!is_deletion && !value) return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, "Config value is required");
  // The numbers of both enumerations are Kafka's.
  add_change(*resource, name, value, static_cast<kafka::config_change::operation>(what));
  return nullptr;
}
const rd_kafka_ConfigEntry_t** rd_kafka_ConfigResource_configs(const rd_kafka_ConfigResource_t* resource,
                                                               size_t* count) {
  *count = resource->pointers.size();
  return const_cast<const rd_kafka_ConfigEntry_t**>(resource->pointers.data());
}
rd_kafka_ResourceType_t rd_kafka_ConfigResource_type(const rd_kafka_ConfigResource_t* resource) {
  return resource->type;
}
const char* rd_kafka_ConfigResource_name(const rd_kafka_ConfigResource_t* resource) {
  return resource->name.c_str();
}
rd_kafka_resp_err_t rd_kafka_ConfigResource_error(const rd_kafka_ConfigResource_t* resource) {
  return resource->code;
}
const char* rd_kafka_ConfigResource_error_string(const rd_kafka_ConfigResource_t* resource) {
  return resource->code == RD_KAFKA_RESP_ERR_NO_ERROR ? nullptr : resource->text.c_str();
}

void rd_kafka_DescribeConfigs(rd_kafka_t* client, rd_kafka_ConfigResource_t** resources, size_t count,
                              const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
  const admin_order order(client, RD_KAFKA_EVENT_DESCRIBECONFIGS_RESULT, options, queue);
  if (!accepts(order, resources, count)) return;
  auto call = admin_calls::describe_configs(named_in(resources, count));
  const auto details = ask_for_details(*call.operation);
  order.start(std::move(call), [details](const std::vector<kafka::config_description>& from) {
    std::vector<rd_kafka_ConfigResource_t> out;
    out.reserve(from.size());
    for (const kafka::config_description& one : from) {
      rd_kafka_ConfigResource_t& made = out.emplace_back(result_of(one.resource, one.failure));
      std::vector<kafka::config_entry> entries = one.entries;  // sorted by name; programs expect the broker's order
      std::ranges::sort(entries, {}, [&](const auto& entry) { return (*details)[{one.resource, entry.name}].place; });
      for (const kafka::config_entry& entry : entries) {
        made.entries.push_back({entry, false, (*details)[{one.resource, entry.name}].synonyms});
        for (const auto& synonym : made.entries.back().synonyms) made.entries.back().pointers.push_back(&synonym);
      }
      made.pointers.reserve(made.entries.size());
      for (const rd_kafka_ConfigEntry_t& entry : made.entries) made.pointers.push_back(&entry);
    }
    return out;
  });
}
const rd_kafka_ConfigResource_t** rd_kafka_DescribeConfigs_result_resources(
    const rd_kafka_DescribeConfigs_result_t* result, size_t* count) {
  return resources_of(result, count);
}

void rd_kafka_IncrementalAlterConfigs(rd_kafka_t* client, rd_kafka_ConfigResource_t** resources, size_t count,
                                      const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
  admin_order order(client, RD_KAFKA_EVENT_INCREMENTALALTERCONFIGS_RESULT, options, queue);
  if (!accepts(order, resources, count)) return;
  if (has_duplicates(named_in(resources, count))) return order.refuse("duplicate resources are not allowed");
  for (size_t index = 0; index < count; ++index) {
    std::set<std::string> keys;
    for (const kafka::config_change& one : resources[index]->changes) {
      if (!keys.insert(one.name).second) return order.refuse(one.name + " is listed more than once");
    }
  }
  if (std::any_of(resources, resources + count, is_broker)) order.ignore_broker();
  alter(order, admin_calls::alter_configs(alterations_of(resources, count), order.options().validate_only),
        std::vector<kafka::error>(count));
}
const rd_kafka_ConfigResource_t** rd_kafka_IncrementalAlterConfigs_result_resources(
    const rd_kafka_IncrementalAlterConfigs_result_t* result, size_t* count) {
  return resources_of(result, count);
}

// Replaces all that was set for a resource: what it has now and the call does not name is deleted.
void rd_kafka_AlterConfigs(rd_kafka_t* client, rd_kafka_ConfigResource_t** resources, size_t count,
                           const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
  const admin_order order(client, RD_KAFKA_EVENT_ALTERCONFIGS_RESULT, options, queue);
  if (!accepts(order, resources, count)) return;
  const auto replace = [order,
                        named = alterations_of(resources, count)](const std::vector<kafka::config_description>& now) {
    std::vector<kafka::config_alteration> wanted = named;
    std::vector<kafka::error> refused;
    std::set<kafka::config_resource> untouched;
    for (const kafka::config_description& one : now) {
      auto& changes = wanted[refused.size()].changes;
      if (refused.emplace_back(one.failure)) {
        changes.clear();
        untouched.insert(one.resource);
      }
      const rd_kafka_ResourceType_t type = result_of(one.resource, {}).type;
      const auto own = static_cast<kafka::config_source>(
          type == RD_KAFKA_RESOURCE_TOPIC   ? RD_KAFKA_CONFIG_SOURCE_DYNAMIC_TOPIC_CONFIG
          : type == RD_KAFKA_RESOURCE_GROUP ? RD_KAFKA_CONFIG_SOURCE_GROUP_CONFIG
                                            : RD_KAFKA_CONFIG_SOURCE_DYNAMIC_BROKER_CONFIG);
      for (const kafka::config_entry& entry : one.entries) {
        if (entry.source != own || std::ranges::count(changes, entry.name, &kafka::config_change::name) > 0) continue;
        changes.push_back({entry.name, {}, kafka::config_change::operation::unset});
      }
    }
    auto call = admin_calls::alter_configs(std::move(wanted), order.options().validate_only);
    fall_back_to_alter_configs(*call.operation, std::move(untouched));
    alter(order, std::move(call), refused);
  };
  order.run(admin_calls::describe_configs(named_in(resources, count)), replace);
}
const rd_kafka_ConfigResource_t** rd_kafka_AlterConfigs_result_resources(const rd_kafka_AlterConfigs_result_t* result,
                                                                         size_t* count) {
  return resources_of(result, count);
}
