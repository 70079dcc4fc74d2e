// SPDX-License-Identifier: Apache-2.0
// describe_configs and alter_configs. Requests about the configuration of one broker go to that broker. Requests about
// all other resources go to any broker.
#include <algorithm>
#include <map>
#include <set>

#include "base/text.hpp"
#include "client/admin/operation.hpp"
#include "protocol/messages/configs.hpp"

namespace kafka::client {

namespace {

using resource_kind = config_resource::kind;

/// The broker that must get the request about this resource, or `any_node`. Returns nullopt if the name of a broker
/// resource is not a node id.
std::optional<std::int32_t> broker_of(const config_resource& resource) {
  const bool is_of_broker = resource.type == resource_kind::broker || resource.type == resource_kind::broker_logger;
  if (!is_of_broker || resource.name.empty()) return any_node;
  const auto node = parse_integer<std::int32_t>(resource.name);
  return node >= 0 ? node : std::nullopt;
}

error check(const config_resource& resource) {
  if (resource.type == resource_kind::topic) return check_name("topic", resource.name);
  if (!broker_of(resource)) return {client_errc::invalid_argument, "\"" + resource.name + "\" is not a node id"};
  return check_text("resource", resource.name);
}

class resource_operation : public admin_operation {
 protected:
  explicit resource_operation(std::vector<config_resource> resources)
      : admin_operation(resources.size()), resources_(std::move(resources)) {
    for (std::size_t item = 0; item < size(); ++item) {
      if (error bad = check(resources_[item])) complete(item, std::move(bad));
    }
  }

  /// For each resource, its indexes in `resources_`. A request lists a resource only once, even if the caller named it
  /// twice.
  using named_resources = std::map<config_resource, items>;
  [[nodiscard]] named_resources by_resource(const items& asked) const {
    named_resources out;
    for (const std::size_t item : asked) out[resources_[item]].push_back(item);
    return out;
  }

  /// Applies the broker's result for one resource to each entry of `resources_` that names that resource. Returns the
  /// indexes of the entries that are now complete, with or without an error; none if the resource will be retried.
  items conclude(const named_resources& asked, std::int8_t type, const std::string& name, std::int16_t code,
                 const std::optional<std::string>& message, const std::string& context) {
    const auto found = asked.find({static_cast<resource_kind>(type), name});
    if (found == asked.end()) return {};
    const auto errc = static_cast<broker_errc>(code);
    const error why(errc, with_message(context + " for " + to_string(found->first), message));
    const bool again = why && why.retriable() && errc != broker_errc::unknown_topic_or_partition;
    for (const std::size_t item : found->second) again ? retry(item, why) : complete(item, why);
    return again ? items() : found->second;
  }

  [[nodiscard]] std::string name_of(std::size_t item) const final { return to_string(resources_[item]); }

  std::vector<config_resource> resources_;

 private:
  /// A request can go to a specific broker only after a Metadata response has listed that broker.
  std::optional<std::int32_t> node_of(std::size_t item) const final {
    const std::int32_t node = *broker_of(resources_[item]);
    return node == any_node || brokers_.contains(node) ? std::optional(node) : std::nullopt;
  }
  void forget_node(std::size_t item) final { brokers_.erase(*broker_of(resources_[item])); }

  void on_found(reply& answer, const items& wanted) final {
    const auto* response = get_if<protocol::metadata_response>(&answer.response);
    if (!response) return;
    for (const auto& one : response->brokers) brokers_.insert(one.node_id);
    for (const std::size_t item : wanted) {
      if (node_of(item)) {
        go_on(item);
      } else {
        complete(item,
                 {client_errc::invalid_argument, "broker " + resources_[item].name + " is down or does not exist"});
      }
    }
  }

  std::set<std::int32_t> brokers_;
};

class configs_description : public resource_operation {
 public:
  explicit configs_description(std::vector<config_resource> resources)
      : resource_operation(std::move(resources)), entries_(resources_.size()) {}

  std::vector<config_description> result(const error& unfinished) {
    std::vector<config_description> out;
    out.reserve(resources_.size());
    for (std::size_t index = 0; index < resources_.size(); ++index)
      out.push_back({resources_[index], std::move(entries_[index]), outcome(index, unfinished)});
    return out;
  }

 private:
  question ask(const items& asked) override {
    protocol::describe_configs_request request;
    for (const auto& [resource, named] : by_resource(asked)) {
      request.resources.push_back({static_cast<std::int8_t>(resource.type), resource.name, std::nullopt, {}});
    }
    return {remote(std::move(request))};
  }

  void on_answer(reply& answer, const items& asked) override {
    auto* response = response_to<protocol::describe_configs_request>(answer.response);
    if (!response) return;
    const named_resources named = by_resource(asked);
    for (auto& one : response->results) {
      const items done = conclude(named, one.resource_type, one.resource_name, one.error_code, one.error_message,
                                  "DescribeConfigs to " + answer.broker);
      if (done.empty()) continue;
      std::vector<config_entry> entries;
      entries.reserve(one.configs.size());
      for (auto& config : one.configs) {
        entries.push_back({std::move(config.name), std::move(config.value),
                           static_cast<config_source>(config.config_source), config.read_only, config.is_sensitive,
                           static_cast<config_value_type>(config.config_type)});
      }
      std::sort(entries.begin(), entries.end(), [](auto& left, auto& right) { return left.name < right.name; });
      for (const std::size_t index : done) entries_[index] = entries;
    }
  }

  std::vector<std::vector<config_entry>> entries_;
};

std::vector<config_resource> resources_of(const std::vector<config_alteration>& alterations) {
  std::vector<config_resource> out;
  out.reserve(alterations.size());
  for (const config_alteration& one : alterations) out.push_back(one.resource);
  return out;
}

class configs_alteration : public resource_operation {
 public:
  configs_alteration(std::vector<config_alteration> alterations, bool validate_only)
      : resource_operation(resources_of(alterations)),
        alterations_(std::move(alterations)),
        validate_only_(validate_only) {}

  std::vector<config_result> result(const error& unfinished) { return results<config_result>(resources_, unfinished); }

 private:
  /// A request may list a resource only once, so all changes of the same resource are merged, in the caller's order.
  question ask(const items& asked) override {
    protocol::incremental_alter_configs_request request;
    request.validate_only = validate_only_;
    for (auto& [resource, named] : by_resource(asked)) {
      auto& altered = request.resources.emplace_back();
      altered.resource_type = static_cast<std::int8_t>(resource.type);
      altered.resource_name = resource.name;
      std::ranges::sort(named);
      for (const std::size_t item : named) {
        for (const config_change& change : alterations_[item].changes) {
          auto& config = altered.configs.emplace_back();
          config.name = change.name;
          config.config_operation = static_cast<std::int8_t>(change.what);
          config.value = change.what == config_change::operation::unset ? std::nullopt : std::optional(change.value);
        }
      }
    }
    return {remote(std::move(request))};
  }

  void on_answer(reply& answer, const items& asked) override {
    auto* response = response_to<protocol::incremental_alter_configs_request>(answer.response);
    if (!response) return;
    const named_resources named = by_resource(asked);
    for (const auto& one : response->responses) {
      (void)conclude(named, one.resource_type, one.resource_name, one.error_code, one.error_message,
                     "IncrementalAlterConfigs to " + answer.broker);
    }
  }

  std::vector<config_alteration> alterations_;
  bool validate_only_;
};

}  // namespace

admin_call<std::vector<config_description>> admin_calls::describe_configs(std::vector<config_resource> resources) {
  return prepare<configs_description>(std::move(resources));
}
admin_call<std::vector<config_result>> admin_calls::alter_configs(std::vector<config_alteration> alterations,
                                                                  bool validate_only) {
  return prepare<configs_alteration>(std::move(alterations), validate_only);
}

}  // namespace kafka::client

std::vector<kafka::config_description> kafka::admin::describe_configs(const std::vector<config_resource>& resources) {
  return run(client::admin_calls::describe_configs(resources));
}
std::vector<kafka::config_description> kafka::admin::describe_configs(const std::vector<config_resource>& resources,
                                                                      error& failure) {
  return run(client::admin_calls::describe_configs(resources), &failure);
}
std::vector<kafka::config_result> kafka::admin::alter_configs(const std::vector<config_alteration>& alterations,
                                                              bool validate_only) {
  return run(client::admin_calls::alter_configs(alterations, validate_only));
}
std::vector<kafka::config_result> kafka::admin::alter_configs(const std::vector<config_alteration>& alterations,
                                                              bool validate_only, error& failure) {
  return run(client::admin_calls::alter_configs(alterations, validate_only), &failure);
}
