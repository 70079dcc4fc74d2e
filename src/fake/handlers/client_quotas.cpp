// SPDX-License-Identifier: Apache-2.0
// AlterClientQuotas, 0 and 1 (KIP-546).
//
// DescribeClientQuotas, 0 and 1 (KIP-546).
#include "fake/handlers.hpp"

#include <algorithm>
#include <set>

#include "fake/cluster_state.hpp"
#include "fake/handlers/access.hpp"
#include "protocol/messages/client_quotas.hpp"

namespace kafka::fake {

namespace {

refusal alter_quota(call& one, const protocol::alter_client_quotas_request::entry& wanted, bool validate_only) {
  if (one.forced_error() != broker_errc::none) return {one.forced_error(), {}};
  if (!may(one, acl_operation::alter_configs, resource_type::cluster, whole_cluster))
    return {broker_errc::cluster_authorization_failed, "Cluster authorization failed."};
  std::vector<client_quotas::part> parts;
  parts.reserve(wanted.entity.size());
  for (const auto& part : wanted.entity) parts.emplace_back(part.entity_type, part.entity_name);
  std::map<std::string, std::optional<double>> values;
  for (const auto& op : wanted.ops) values[op.key] = op.remove ? std::nullopt : std::optional(op.value);
  return one.state().quotas().alter(parts, values, validate_only);
}

using quota_component = protocol::describe_client_quotas_request::component;

enum class quota_match : std::int8_t { exact = 0, standard = 1, any = 2 };

refusal check_component(const quota_component& one, std::set<std::string>& types) {
  const auto refused = [](std::string why) { return refusal{broker_errc::invalid_request, std::move(why)}; };
  if (one.entity_type.empty()) return refused("Invalid empty entity type.");
  if (!types.insert(one.entity_type).second)
    return refused("Entity type " + one.entity_type + " cannot appear more than once in the filter.");
  if (one.entity_type != quota_user && one.entity_type != quota_client_id && one.entity_type != quota_ip)
    return {broker_errc::unsupported_version, "Unsupported entity type " + one.entity_type};
  switch (static_cast<quota_match>(one.match_type)) {
    case quota_match::exact:
      return one.match ? refusal() : refused("Request specified MATCH_TYPE_EXACT, but set match string to null.");
    case quota_match::standard:
      return one.match ? refused("Request specified MATCH_TYPE_DEFAULT, but also specified a match string.")
                       : refusal();
    case quota_match::any:
      return one.match ? refused("Request specified MATCH_TYPE_SPECIFIED, but also specified a match string.")
                       : refusal();
  }
  return refused("Unknown match type " + std::to_string(one.match_type));
}

refusal check_components(const std::vector<quota_component>& components) {
  std::set<std::string> types;
  for (const quota_component& each : components) {
    if (refusal refused = check_component(each, types)) return refused;
  }
  if (types.contains(std::string(quota_ip)) && types.size() > 1) {
    return {broker_errc::invalid_request,
            "Invalid entity filter component combination. IP filter component should not be used with user or clientId "
            "filter component."};
  }
  return {};
}

bool is_quota_wanted(const protocol::describe_client_quotas_request& request, const client_quotas::entity& entity) {
  if (request.strict && entity.size() != request.components.size()) return false;
  return std::all_of(request.components.begin(), request.components.end(), [&](const quota_component& wanted) {
    const auto part = entity.find(wanted.entity_type);
    if (part == entity.end()) return false;
    return static_cast<quota_match>(wanted.match_type) == quota_match::any || part->second == wanted.match;
  });
}

}  // namespace

void handle_alter_client_quotas(call& one) {
  const auto& request = *one.as<protocol::alter_client_quotas_request>();
  protocol::alter_client_quotas_response response;
  for (const auto& wanted : request.entries) {
    const refusal refused = alter_quota(one, wanted, request.validate_only);
    auto& out = response.entries.emplace_back();
    out.error_message.reset();
    refused.write_to(out);
    for (const auto& part : wanted.entity) out.entity.push_back({part.entity_type, part.entity_name, {}});
  }
  one.answer(std::move(response));
}

void handle_describe_client_quotas(call& one) {
  const auto& request = *one.as<protocol::describe_client_quotas_request>();
  protocol::describe_client_quotas_response response;
  refusal refused{one.forced_error(), {}};
  if (!refused && !may(one, acl_operation::describe_configs, resource_type::cluster, whole_cluster))
    refused = {broker_errc::cluster_authorization_failed, "Cluster authorization failed."};
  if (!refused) refused = check_components(request.components);
  if (refused) {
    refused.write_to(response);
    response.entries.reset();
    return one.answer(std::move(response));
  }
  for (const auto& [entity, values] : one.state().quotas().all()) {
    if (!is_quota_wanted(request, entity)) continue;
    auto& out = response.entries->emplace_back();
    for (const auto& [type, name] : entity) out.entity.push_back({type, name, {}});
    for (const auto& [key, value] : values) out.values.push_back({key, value, {}});
  }
  one.answer(std::move(response));
}

}  // namespace kafka::fake
