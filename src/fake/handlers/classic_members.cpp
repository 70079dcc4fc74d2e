// SPDX-License-Identifier: Apache-2.0
// JoinGroup, 0 to 9. Waits until the group has a new generation.
// - 1 adds a timeout for rebalances. Since 4, new members first get their id (KIP-394).
// - 5 adds static members (KIP-345), 7 the protocol type in the response (KIP-559), 8 a reason, 9 skip_assignment.
//
// SyncGroup, 0 to 5. Waits for the leader's request. 3 adds static members, 5 the protocol in both directions
// (KIP-559).
//
// Heartbeat, 0 to 4. 3 adds static members.
//
// LeaveGroup, 0 to 5. Since 3, several members may leave, static ones by instance id alone (KIP-345). 5 adds reasons.
#include "fake/handlers.hpp"

#include <algorithm>

#include "fake/handlers/groups.hpp"
#include "fake/pending_answer.hpp"
#include "protocol/messages/classic_members.hpp"

namespace kafka::fake {

namespace {

/// In versions in which the protocol name may be null, it is null instead of empty.
protocol::join_group_response with_null_name(const call& one, protocol::join_group_response answer) {
  constexpr std::int16_t nullable_since = 7;
  if (one.version() >= nullable_since && answer.protocol_name && answer.protocol_name->empty()) {
    answer.protocol_name.reset();
  }
  return answer;
}

constexpr std::int16_t members_since = 3;

}  // namespace

void handle_join_group(call& one) {
  using response = protocol::join_group_response;
  const auto& request = *one.as<protocol::join_group_request>();
  const auto refuse = [&](broker_errc code) {
    response out;
    out.error_code = number_of(code);
    out.member_id = request.member_id;
    return out;
  };
  if (one.forced_error() != broker_errc::none) return one.answer(with_null_name(one, refuse(one.forced_error())));
  const auto begin = [&](const pending_join& pending) {
    const broker_errc refused =
        refusal_of_consumer_group(one, request.group_id, acl_operation::read, broker_errc::inconsistent_group_protocol);
    if (refused != broker_errc::none) return pending->complete(refuse(refused));
    one.state().groups().join(request, one.version(), one.header().client_id, pending, one.now());
  };
  answer_later<response>(one, begin, [&](const response& answer) { return with_null_name(one, answer); });
}

void handle_sync_group(call& one) {
  using response = protocol::sync_group_response;
  const auto& request = *one.as<protocol::sync_group_request>();
  const auto refuse = [](broker_errc code) {
    response out;
    out.error_code = number_of(code);
    return out;
  };
  if (one.forced_error() != broker_errc::none) return one.answer(refuse(one.forced_error()));
  answer_later<response>(one, [&](const pending_sync& pending) {
    const broker_errc refused = refusal_of_group(one, request.group_id);
    if (refused != broker_errc::none) return pending->complete(refuse(refused));
    one.state().groups().sync(request, one.version(), pending, one.now());
  });
}

void handle_heartbeat(call& one) {
  const auto& request = *one.as<protocol::heartbeat_request>();
  broker_errc code = refusal_of_group(one, request.group_id);
  if (code == broker_errc::none) {
    code = one.state().groups().heartbeat(request.group_id, {request.member_id, &request.group_instance_id},
                                          request.generation_id, one.now());
  } else if (code == broker_errc::coordinator_load_in_progress && one.forced_error() == broker_errc::none) {
    // Sessions start again when the group is loaded, so the member loses nothing.
    code = broker_errc::none;
  }
  protocol::heartbeat_response response;
  response.error_code = number_of(code);
  one.answer(std::move(response));
}

void handle_leave_group(call& one) {
  const auto& request = *one.as<protocol::leave_group_request>();
  group_coordinator& groups = one.state().groups();
  protocol::leave_group_response response;
  broker_errc refused = refusal_of_group(one, request.group_id);
  if (refused == broker_errc::none && request.group_id.empty()) refused = broker_errc::invalid_group_id;
  response.error_code = number_of(refused);
  if (refused != broker_errc::none) return one.answer(std::move(response));
  if (one.version() < members_since) {
    const broker_errc code = groups.leave(request.group_id, {request.member_id, nullptr});
    response.error_code = number_of(code);
  }
  for (const auto& member : request.members) {
    const broker_errc code = groups.leave(request.group_id, {member.member_id, &member.group_instance_id});
    response.members.push_back({member.member_id, member.group_instance_id, number_of(code), {}});
  }
  const bool somebody_left = one.version() < members_since ? response.error_code == 0
                                                           : std::any_of(
                                                                 response.members.begin(), response.members.end(),
                                                                 [](auto& left) { return left.error_code == 0; });
  if (somebody_left) groups.after_leave(request.group_id, one.now());
  one.answer(std::move(response));
}

}  // namespace kafka::fake
