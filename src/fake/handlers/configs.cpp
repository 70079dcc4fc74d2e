// SPDX-License-Identifier: Apache-2.0
// DescribeConfigs, 1 to 4, for all resources that brokers have. 1 has sources and synonyms, 3 types and
// documentation (KIP-569).
//
// IncrementalAlterConfigs, 0 and 1 (KIP-339). For all resources that brokers have.
#include "fake/handlers.hpp"

#include <algorithm>
#include <set>

#include "base/syntax/words.hpp"
#include "fake/cluster_state.hpp"
#include "fake/handlers/access.hpp"
#include "fake/kept_configs.hpp"
#include "protocol/messages/configs.hpp"

namespace kafka::fake {

namespace {

using protocol::describe_configs_request;
using wanted_resource = describe_configs_request::resource;
using described_resource = protocol::describe_configs_response::result;
using described_config = protocol::describe_configs_response::config;

namespace described_type {
constexpr std::int8_t topic = 2;
constexpr std::int8_t broker = 4;
}  // namespace described_type

struct value {
  std::string name;
  std::string text;
  config_source source = config_source::standard;
};

/// `values` begins with the effective value. The values that it overrides follow.
described_config describe(const describe_configs_request& request, const config_key& key,
                          const std::vector<value>& values, bool read_only) {
  described_config out;
  out.name = values.front().name;
  out.value = values.front().text;
  out.read_only = read_only;
  out.config_source = static_cast<std::int8_t>(values.front().source);
  out.config_type = static_cast<std::int8_t>(key.type);
  if (request.include_documentation) {
    out.documentation = std::string(key.documentation);
  } else {
    out.documentation.reset();
  }
  if (request.include_synonyms) {
    for (const auto& one : values) {
      if (one.name.empty()) continue;
      out.synonyms.push_back({one.name, one.text, static_cast<std::int8_t>(one.source), {}});
    }
  }
  return out;
}

bool is_wanted(const wanted_resource& wanted, std::string_view name) {
  // An empty list asks for all, as null does.
  const auto& keys = wanted.configuration_keys;
  return !keys || keys->empty() || std::find(keys->begin(), keys->end(), name) != keys->end();
}

/// The values of a broker's key: the configured one, if there is one, and then the default.
std::vector<value> broker_values(const cluster_state& state, const config_key& key, std::string_view name) {
  std::vector<value> out{{std::string(name), std::string(key.standard), config_source::standard}};
  const auto& configs = state.options().broker_configs;
  const auto given = configs.find(std::string(name));
  if (given != configs.end()) out.insert(out.begin(), {given->first, given->second, config_source::static_broker});
  return out;
}

/// These times come from other keys, in hours, unless they are set.
bool has_default(std::string_view broker_name) {
  return broker_name != "log.retention.ms" && broker_name != "log.roll.ms" && broker_name != "log.roll.jitter.ms";
}

void describe_topic(const cluster_state& state, const describe_configs_request& request, const wanted_resource& wanted,
                    const topic_state& topic, described_resource& out) {
  for (const auto& key : topic_config_keys()) {
    if (!is_wanted(wanted, key.name)) continue;
    const config_in_force now = state.topic_config(key, topic.configs);
    described_config made = describe(request, key, {{std::string(key.name), now.value, now.source}}, false);
    if (request.include_synonyms) {
      if (now.source != config_source::topic) made.synonyms.clear();
      if (!key.broker_name.empty()) {
        for (const value& one : broker_values(state, key, key.broker_name)) {
          if (one.source == config_source::standard && !has_default(one.name)) continue;
          made.synonyms.push_back({one.name, one.text, static_cast<std::int8_t>(one.source), {}});
        }
      }
    }
    out.configs.push_back(std::move(made));
  }
}

void describe_broker(call& one, const describe_configs_request& request, const wanted_resource& wanted,
                     described_resource& out) {
  const auto& options = one.state().options();
  const auto add = [&](const config_key& key, std::vector<value> values, bool read_only) {
    if (is_wanted(wanted, values.front().name)) out.configs.push_back(describe(request, key, values, read_only));
  };
  const auto fixed = [&](std::string_view name, std::string text, config_type type, std::string_view standard) {
    std::vector<value> values{{std::string(name), std::move(text), config_source::static_broker}};
    if (!standard.empty()) values.push_back({std::string(name), std::string(standard), config_source::standard});
    add({.name = name, .type = type}, std::move(values), true);
  };
  fixed("auto.create.topics.enable", options.auto_create_topics ? "true" : "false", config_type::boolean, "true");
  fixed("default.replication.factor", std::to_string(options.default_replication_factor), config_type::int32, "1");
  fixed("node.id", std::to_string(one.node()), config_type::int32, {});
  fixed("num.partitions", std::to_string(options.default_partitions), config_type::int32, "1");
  fixed("socket.request.max.bytes", std::to_string(options.request_bytes_max), config_type::int32, "104857600");
  for (const auto& key : broker_config_keys()) {
    const bool is_there =
        std::any_of(out.configs.begin(), out.configs.end(), [&](auto& known) { return known.name == key.name; });
    if (!is_there) add(key, broker_values(one.state(), key, key.name), true);
  }
  for (const auto& key : topic_config_keys()) {
    if (!key.broker_name.empty()) add(key, broker_values(one.state(), key, key.broker_name), false);
  }
  std::sort(out.configs.begin(), out.configs.end(), [](auto& left, auto& right) { return left.name < right.name; });
}

/// Adds what was set since the start, in place of other values.
void describe_changes(const config_map& configs, config_source source, const describe_configs_request& request,
                      const wanted_resource& wanted, described_resource& out) {
  for (const auto& [name, text] : configs) {
    if (!is_wanted(wanted, name)) continue;
    const auto known =
        std::find_if(out.configs.begin(), out.configs.end(), [&](auto& each) { return each.name == name; });
    if (known == out.configs.end()) {
      const config_key key{.name = name, .type = config_type::string};
      out.configs.push_back(describe(request, key, {{name, text, source}}, false));
    } else {
      known->value = text;
      known->config_source = static_cast<std::int8_t>(source);
      if (request.include_synonyms)
        known->synonyms.insert(known->synonyms.begin(), {name, text, static_cast<std::int8_t>(source), {}});
    }
  }
}

/// Loggers have no defaults: each value counts as set. A group's default is the broker's key of the same name.
void describe_kept(call& one, kept_resource type, const describe_configs_request& request,
                   const wanted_resource& wanted, described_resource& out) {
  const config_map& configs = one.state().kept_configs(wanted.resource_type, wanted.resource_name);
  const auto& of_brokers = one.state().options().broker_configs;
  for (const config_key& key : kept_config_keys(type)) {
    if (!is_wanted(wanted, key.name)) continue;
    const std::string name(key.name);
    value now{name, std::string(key.standard)};
    const auto given = type == kept_resource::group ? of_brokers.find("group." + name) : of_brokers.end();
    if (given != of_brokers.end()) now = {name, given->second, config_source::static_broker};
    const auto set = configs.find(key.name);
    if (set != configs.end()) now.text = set->second;
    described_config made = describe(request, key, {now}, false);
    if (set != configs.end() || type == kept_resource::logger) {
      made.config_source = source_number(type);
      for (auto& synonym : made.synonyms) synonym.source = made.config_source;
    }
    out.configs.push_back(std::move(made));
  }
}

described_resource describe_resource(call& one, const describe_configs_request& request,
                                     const wanted_resource& wanted) {
  described_resource out;
  out.resource_type = wanted.resource_type;
  out.resource_name = wanted.resource_name;
  const auto refuse = [&](broker_errc code, std::string message) {
    out.error_code = static_cast<std::int16_t>(code);
    out.error_message = std::move(message);
    return out;
  };
  if (one.forced_error() != broker_errc::none) return refuse(one.forced_error(), {});
  if (wanted.resource_type == described_type::topic) {
    if (!may_use_topic(one, acl_operation::describe_configs, wanted.resource_name))
      return refuse(broker_errc::topic_authorization_failed, "Topic authorization failed.");
    const topic_state* topic = one.state().find_topic(std::string_view(wanted.resource_name));
    if (!topic) {
      return refuse(broker_errc::unknown_topic_or_partition, {});
    }
    describe_topic(one.state(), request, wanted, *topic, out);
    return out;
  }
  if (wanted.resource_type == described_type::broker) {
    auto& changes = one.state().dynamic_configs();
    // Only the broker itself knows its configuration. An empty name asks for what was set for all brokers.
    if (wanted.resource_name.empty()) {
      describe_changes(changes[""], config_source::dynamic_default_broker, request, wanted, out);
      return out;
    }
    if (wanted.resource_name != std::to_string(one.node())) {
      return refuse(broker_errc::invalid_request, "Unexpected broker id, expected " + std::to_string(one.node()) +
                                                      " or empty string, but received " + wanted.resource_name);
    }
    describe_broker(one, request, wanted, out);
    describe_changes(changes[""], config_source::dynamic_default_broker, request, wanted, out);
    describe_changes(changes[wanted.resource_name], config_source::dynamic_broker, request, wanted, out);
    return out;
  }
  if (const auto kept = kept_resource_of(wanted.resource_type, one.state().versions().name)) {
    const bool is_group = *kept == kept_resource::group;
    if (!may(one, acl_operation::describe_configs, is_group ? resource_type::group : resource_type::cluster,
             is_group ? std::string_view(wanted.resource_name) : whole_cluster)) {
      return refuse(is_group ? broker_errc::group_authorization_failed : broker_errc::cluster_authorization_failed, {});
    }
    if (*kept == kept_resource::logger && wanted.resource_name != std::to_string(one.node())) {
      return refuse(broker_errc::invalid_request, "Unexpected broker id, expected " + std::to_string(one.node()) +
                                                      " but received " + wanted.resource_name);
    }
    describe_kept(one, *kept, request, wanted, out);
    return out;
  }
  return refuse(broker_errc::invalid_request, "Unsupported resource type: " + std::to_string(wanted.resource_type));
}

using altered_resource = protocol::incremental_alter_configs_request::resource;
using altered_config = protocol::incremental_alter_configs_request::config;

constexpr std::int8_t topic_type = 2;
constexpr std::int8_t broker_type = 4;

enum class operation : std::int8_t { set = 0, remove = 1, append = 2, subtract = 3 };

std::string changed_list(std::string_view before, std::string_view change, operation what) {
  std::vector<std::string> elements = words_of(before, ",");
  for (const std::string& each : words_of(change, ",")) {
    const auto found = std::find(elements.begin(), elements.end(), each);
    if (what == operation::append && found == elements.end()) elements.push_back(each);
    if (what == operation::subtract && found != elements.end()) elements.erase(found);
  }
  return join_list(elements, ",");
}

refusal check_request(const altered_resource& resource) {
  std::string without_value;
  std::set<std::string_view> names;
  for (const altered_config& one : resource.configs) {
    if (!names.insert(one.name).second) return {broker_errc::invalid_request, "Error due to duplicate config keys"};
    if (one.value || static_cast<operation>(one.config_operation) == operation::remove) continue;
    without_value += (without_value.empty() ? "" : ", ") + one.name;
  }
  if (without_value.empty()) return {};
  return {broker_errc::invalid_request, "Null value not supported for : " + without_value};
}

/// Applies one change to `configs`, the topic's own.
refusal apply(const cluster_state& state, const altered_config& change, config_map& configs) {
  const auto what = static_cast<operation>(change.config_operation);
  const config_key* key = find_topic_config(change.name);
  if (what == operation::remove) {
    configs.erase(change.name);
    return {};
  }
  std::string value = *change.value;
  if (what == operation::append || what == operation::subtract) {
    if (!key || key->type != config_type::list) {
      return {broker_errc::invalid_config, std::string("Can't ") + (what == operation::append ? "APPEND" : "SUBTRACT") +
                                               " to key " + change.name + " because its type is not LIST."};
    }
    value = changed_list(state.topic_config(*key, configs).value, value, what);
  }
  if (!key) return {broker_errc::invalid_config, "Unknown topic config name: " + change.name};
  const bool since_4 = state.versions().name >= "4";
  if (auto problem = config_problem(since_4 ? key->since_4() : *key, value))
    return {broker_errc::invalid_config, *std::move(problem)};
  configs.insert_or_assign(change.name, std::move(value));
  return {};
}

/// Brokers accept keys that they do not know, because plug-ins may. What was fixed at the start stays so.
refusal alter_broker(call& one, const altered_resource& resource, bool validate_only) {
  constexpr std::string_view fixed[] = {"broker.id", "log.dirs", "node.id", "process.roles"};
  if (!may(one, acl_operation::alter_configs, resource_type::cluster, whole_cluster))
    return {broker_errc::cluster_authorization_failed, "Cluster authorization failed."};
  config_map configs = one.state().dynamic_configs()[resource.resource_name];
  for (const altered_config& change : resource.configs) {
    const auto what = static_cast<operation>(change.config_operation);
    if (std::find(std::begin(fixed), std::end(fixed), change.name) != std::end(fixed))
      return {broker_errc::invalid_request, "Cannot update these configs dynamically: Set(" + change.name + ")"};
    if (what == operation::remove) {
      configs.erase(change.name);
    } else {
      std::string& value = configs[change.name];
      value = what == operation::set ? *change.value : changed_list(value, *change.value, what);
    }
  }
  if (!validate_only) one.state().dynamic_configs()[resource.resource_name] = std::move(configs);
  return {};
}

/// Why the client may not change these.
refusal check_kept(const call& one, kept_resource type, const std::string& name) {
  if (type == kept_resource::group)
    return may(one, acl_operation::alter_configs, resource_type::group, name)
               ? refusal()
               : refusal{broker_errc::group_authorization_failed, "Group authorization failed."};
  if (!may(one, acl_operation::alter_configs, resource_type::cluster, whole_cluster))
    return {broker_errc::cluster_authorization_failed, "Cluster authorization failed."};
  if (type == kept_resource::logger && name != std::to_string(one.node()))
    return {broker_errc::invalid_request,
            "Unexpected broker id, expected " + std::to_string(one.node()) + " but received " + name};
  return {};
}

refusal alter_kept(call& one, kept_resource type, const altered_resource& resource, bool validate_only) {
  if (refusal refused = check_kept(one, type, resource.resource_name)) return refused;
  config_map& kept = one.state().kept_configs(resource.resource_type, resource.resource_name);
  config_map configs = kept;
  for (const altered_config& change : resource.configs) {
    const auto what = static_cast<operation>(change.config_operation);
    std::optional<std::string> value;
    if (what == operation::set) value = change.value;
    if (what == operation::append || what == operation::subtract)
      value = changed_list(configs[change.name], *change.value, what);
    if (auto problem = check_kept_config(type, change.name, value, one.state().options());
        problem.code != broker_errc::none)
      return {problem.code, std::move(problem.message)};
    if (value) {
      configs.insert_or_assign(change.name, *std::move(value));
    } else {
      configs.erase(change.name);
    }
  }
  if (!validate_only) kept = std::move(configs);
  return {};
}

refusal alter(call& one, const altered_resource& resource, bool is_duplicate, bool validate_only) {
  if (one.forced_error() != broker_errc::none) return {one.forced_error(), {}};
  if (is_duplicate) return {broker_errc::invalid_request, "Each resource must appear at most once."};
  if (refusal refused = check_request(resource)) return refused;
  if (resource.resource_type == broker_type) return alter_broker(one, resource, validate_only);
  if (const auto kept = kept_resource_of(resource.resource_type, one.state().versions().name))
    return alter_kept(one, *kept, resource, validate_only);
  if (resource.resource_type != topic_type)
    return {broker_errc::invalid_request, "Unsupported resource type: " + std::to_string(resource.resource_type)};
  if (!may_use_topic(one, acl_operation::alter_configs, resource.resource_name))
    return {broker_errc::topic_authorization_failed, "Topic authorization failed."};
  topic_state* topic = one.state().find_topic(std::string_view(resource.resource_name));
  if (!topic) {
    return {broker_errc::unknown_topic_or_partition, "The topic '" + resource.resource_name + "' does not exist."};
  }
  config_map configs = topic->configs;
  for (const altered_config& change : resource.configs) {
    if (refusal refused = apply(one.state(), change, configs)) return refused;
  }
  if (!validate_only) one.state().set_configs(*topic, std::move(configs));
  return {};
}

}  // namespace

void handle_describe_configs(call& one) {
  const auto& request = *one.as<describe_configs_request>();
  protocol::describe_configs_response response;
  for (const auto& wanted : request.resources) response.results.push_back(describe_resource(one, request, wanted));
  one.answer(std::move(response));
}

void handle_incremental_alter_configs(call& one) {
  const auto& request = *one.as<protocol::incremental_alter_configs_request>();
  std::map<std::pair<std::int8_t, std::string_view>, std::size_t> counts;
  for (const auto& resource : request.resources) ++counts[{resource.resource_type, resource.resource_name}];
  protocol::incremental_alter_configs_response response;
  for (const auto& resource : request.resources) {
    std::size_t& count = counts[{resource.resource_type, resource.resource_name}];
    if (count == 0) continue;  // answered already
    const refusal refused = alter(one, resource, count > 1, request.validate_only);
    count = 0;
    auto& answered = response.responses.emplace_back();
    answered.resource_type = resource.resource_type;
    answered.resource_name = resource.resource_name;
    answered.error_message.reset();
    refused.write_to(answered);
  }
  one.answer(std::move(response));
}

}  // namespace kafka::fake
