// SPDX-License-Identifier: Apache-2.0
// ListGroups, 0 to 5: the groups that this node coordinates. 4 adds a filter by state (KIP-518), 5 one by type
// (KIP-848). Both ignore case.
//
// DeleteGroups, 0 to 3: deletes groups of all kinds with their offsets, if they have no members. 3 adds an error
// message, which brokers leave null for the errors that this cluster returns.
#include "fake/handlers.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "fake/handlers/groups.hpp"
#include "protocol/messages/group_lists.hpp"

namespace kafka::fake {

namespace {

bool passes(const std::vector<std::string>& filter, const std::string& value) {
  return filter.empty() ||
         std::any_of(filter.begin(), filter.end(), [&](const auto& one) { return equal_ignoring_case(one, value); });
}

protocol::list_groups_response::group listing_of(cluster_state& state, const std::string& name) {
  group_coordinator& groups = state.groups();
  protocol::list_groups_response::group out;
  out.group_id = name;
  if (const classic_group* classic = groups.find_classic(name)) {
    out.protocol_type = classic->protocol_type();
    out.group_state = name_of(classic->phase());
    out.group_type = "classic";
  } else if (const consumer_group* consumer = groups.find_consumer(name)) {
    out.protocol_type = "consumer";
    out.group_state = consumer->phase_name();
    out.group_type = "consumer";
  } else if (const share_group* share = state.shares().find(name)) {
    out.protocol_type = out.group_type = "share";
    out.group_state = share->phase_name();
  }
  return out;
}

}  // namespace

void handle_list_groups(call& one) {
  const auto& request = *one.as<protocol::list_groups_request>();
  group_coordinator& groups = one.state().groups();
  protocol::list_groups_response response;
  response.error_code = number_of(one.forced_error());
  if (one.forced_error() != broker_errc::none) return one.answer(std::move(response));
  std::set<std::string> names = groups.names();
  for (const auto& [name, group] : one.state().shares().groups()) names.insert(name);
  for (const auto& name : names) {
    const broker_errc refused = groups.check_node(name, one.node(), one.now());
    if (refused == broker_errc::not_coordinator) continue;
    if (refused != broker_errc::none) {
      // The node does not know all its groups yet.
      response.groups.clear();
      response.error_code = number_of(refused);
      break;
    }
    auto listed = listing_of(one.state(), name);
    if (passes(request.states_filter, listed.group_state) && passes(request.types_filter, listed.group_type)) {
      response.groups.push_back(std::move(listed));
    }
  }
  one.answer(std::move(response));
}

void handle_delete_groups(call& one) {
  const auto& request = *one.as<protocol::delete_groups_request>();
  protocol::delete_groups_response response;
  for (const auto& name : request.groups_names) {
    broker_errc code = refusal_of_group(one, name, acl_operation::remove);
    share_coordinator& shares = one.state().shares();
    if (code == broker_errc::none) code = shares.find(name) ? shares.remove(name) : one.state().groups().remove(name);
    response.results.push_back({name, number_of(code), {}, {}});
  }
  one.answer(std::move(response));
}

}  // namespace kafka::fake
