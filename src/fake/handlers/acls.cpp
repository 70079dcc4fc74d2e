// SPDX-License-Identifier: Apache-2.0
// CreateAcls, 1 to 3. Needs an authorizer: the brokers' configuration authorizer.class.name.
//
// DeleteAcls, 1 to 3: deletes all rules that match a filter, and returns them.
//
// DescribeAcls, 1 to 3: the rules that match a filter, grouped by resource.
#include "fake/handlers.hpp"

#include <algorithm>

#include "fake/handlers/access.hpp"
#include "protocol/messages/acls.hpp"

namespace kafka::fake {

namespace {

refusal refusal_of(const call& one, const protocol::create_acls_request::acl& wanted) {
  if (one.forced_error() != broker_errc::none) return {one.forced_error(), {}};
  if (!one.state().access().enabled()) return {broker_errc::security_disabled, "No Authorizer is configured."};
  if (!may(one, acl_operation::alter, resource_type::cluster, whole_cluster)) {
    return {broker_errc::cluster_authorization_failed, {}};
  }
  const auto type = static_cast<resource_type>(wanted.resource_type);
  if (type == resource_type::cluster && wanted.resource_name != whole_cluster) {
    return {broker_errc::invalid_request,
            "The only valid name for the CLUSTER resource is " + std::string(whole_cluster)};
  }
  if (wanted.resource_name.empty()) return {broker_errc::invalid_request, "Invalid empty resource name"};
  return {};
}

/// Why a request that names a filter fails.
refusal refusal_of_filter(const call& one) {
  if (one.forced_error() != broker_errc::none) return {one.forced_error(), {}};
  if (!one.state().access().enabled()) return {broker_errc::security_disabled, "No Authorizer is configured."};
  return {};
}

template <class Filter>
access_filter filter_in(const Filter& wanted) {
  return {.type = static_cast<resource_type>(wanted.resource_type_filter),
          .name = wanted.resource_name_filter,
          .pattern = static_cast<acl_pattern>(wanted.pattern_type_filter),
          .principal = wanted.principal_filter,
          .host = wanted.host_filter,
          .operation = static_cast<acl_operation>(wanted.operation),
          .permission = static_cast<acl_permission>(wanted.permission_type)};
}

}  // namespace

void handle_create_acls(call& one) {
  protocol::create_acls_response response;
  for (const auto& wanted : one.as<protocol::create_acls_request>()->creations) {
    auto& out = response.results.emplace_back();
    if (const refusal refused = refusal_of(one, wanted)) {
      refused.write_to(out);
      continue;
    }
    one.state().access().add({.type = static_cast<resource_type>(wanted.resource_type),
                              .name = wanted.resource_name,
                              .pattern = static_cast<acl_pattern>(wanted.resource_pattern_type),
                              .principal = wanted.principal,
                              .host = wanted.host,
                              .operation = static_cast<acl_operation>(wanted.operation),
                              .permission = static_cast<acl_permission>(wanted.permission_type)});
  }
  one.answer(std::move(response));
}

void handle_delete_acls(call& one) {
  protocol::delete_acls_response response;
  access_rules& access = one.state().access();
  for (const auto& wanted : one.as<protocol::delete_acls_request>()->filters) {
    auto& out = response.filter_results.emplace_back();
    out.error_message.reset();
    const refusal refused = refusal_of_filter(one);
    refused.write_to(out);
    if (refused) continue;
    const auto gone = access.remove(filter_in(wanted));
    for (const access_rule& rule : gone) {
      out.matching_acls.push_back({.error_message = std::nullopt,
                                   .resource_type = static_cast<std::int8_t>(rule.type),
                                   .resource_name = rule.name,
                                   .pattern_type = static_cast<std::int8_t>(rule.pattern),
                                   .principal = rule.principal,
                                   .host = rule.host,
                                   .operation = static_cast<std::int8_t>(rule.operation),
                                   .permission_type = static_cast<std::int8_t>(rule.permission),
                                   .unknown_tagged_fields = {}});
    }
  }
  one.answer(std::move(response));
}

void handle_describe_acls(call& one) {
  const auto& wanted = *one.as<protocol::describe_acls_request>();
  const access_rules& access = one.state().access();
  protocol::describe_acls_response response;
  const refusal refused = refusal_of_filter(one);
  refused.write_to(response);
  if (refused) return one.answer(std::move(response));
  const access_filter filter = filter_in(wanted);
  auto& resources = response.resources;
  for (const access_rule& rule : access.all()) {
    if (!filter.matches(rule)) continue;
    const auto type = static_cast<std::int8_t>(rule.type);
    const auto pattern = static_cast<std::int8_t>(rule.pattern);
    auto about = std::find_if(resources.begin(), resources.end(), [&](const auto& known) {
      return known.resource_type == type && known.resource_name == rule.name && known.pattern_type == pattern;
    });
    if (about == resources.end()) about = resources.insert(about, {type, rule.name, pattern, {}, {}});
    about->acls.push_back({rule.principal,
                           rule.host,
                           static_cast<std::int8_t>(rule.operation),
                           static_cast<std::int8_t>(rule.permission),
                           {}});
  }
  one.answer(std::move(response));
}

}  // namespace kafka::fake
