// SPDX-License-Identifier: Apache-2.0
// ConsumerGroupHeartbeat, 0 and 1 (KIP-848). Since 1, members choose their id (KIP-1082) and may subscribe to a
// pattern. ShareGroupHeartbeat, 1 (KIP-932).
#include "protocol/messages/group_members.hpp"
#include "fake/handlers.hpp"
#include "fake/handlers/groups.hpp"

namespace kafka::fake {

void handle_consumer_group_heartbeat(call& one) {
  const auto& request = *one.as<protocol::consumer_group_heartbeat_request>();
  protocol::consumer_group_heartbeat_response response;
  refusal refused{refusal_of_consumer_group(one, request.group_id), {}};
  if (!refused) refused = consumer_group::check(request, one.version());
  if (!refused) refused = one.state().groups().heartbeat(request, one.header().client_id, one.now(), response);
  refused.write_to(response);
  one.answer(std::move(response));
}

void handle_share_group_heartbeat(call& one) {
  const auto& request = *one.as<protocol::share_group_heartbeat_request>();
  const auto topics = request.subscribed_topic_names.value_or(std::vector<std::string>());
  const bool joins = request.member_epoch == 0;
  share_coordinator& shares = one.state().shares();
  protocol::share_group_heartbeat_response response;
  refusal refused{refusal_of_share_group(one, request.group_id, acl_operation::read)};
  if (request.group_id.empty() || request.member_id.empty() || request.member_epoch < -1 || (joins && topics.empty()))
    refused = {broker_errc::invalid_request};
  for (const std::string& topic : topics) {
    if (!refused && !may_use_topic(one, acl_operation::describe, topic))
      refused = {broker_errc::topic_authorization_failed};
  }
  if (!refused) refused = shares.require(request.group_id, joins);
  if (!refused)
    refused = shares.find(request.group_id)->heartbeat(request, one.header().client_id, one.now(), response);
  refused.write_to(response);
  one.answer(std::move(response));
}

}  // namespace kafka::fake
