// SPDX-License-Identifier: Apache-2.0
// Handles the responses to a group's requests.
#include <optional>
#include <type_traits>

#include "client/cluster/outages/outage_reporter.hpp"
#include "client/consume/group_session.hpp"

namespace kafka::client {

namespace {

group::member_response member_response_of(any_response& answer) {
  return visit(
      [](auto& typed) -> group::member_response {
        if constexpr (std::is_constructible_v<group::member_response, decltype(std::move(typed))>) {
          return std::move(typed);
        } else {
          return {};
        }
      },
      answer);
}

/// The error of a whole response, also one that the member gets over.
error refusal_in(const reply& answer) {
  return visit(
      [&](const auto& typed) -> error {
        if constexpr (requires { typed.error_code, typed.api; }) {
          const auto code = static_cast<broker_errc>(typed.error_code);
          if (code != broker_errc::none) return {code, std::string(to_string(typed.api.key)) + " to " + answer.broker};
        }
        return {};
      },
      answer.response);
}

}  // namespace

std::vector<node> group_session::on_coordinator(const reply& answer, steady_time now) {
  std::optional<node> found = coordinator_.on_reply(answer, now);
  if (!found) {
    const error& why = coordinator_.last_failure();
    // An error that somebody must fix, such as a missing ACL or a refused login, is reported to the waiting calls at
    // once.
    const bool is_refusal = answer.failure ? why == client_errc::authentication_failed : needs_help(why);
    if (is_refusal && !why.retriable()) fail_waiting(why);
    return {};
  }
  // A JoinGroup may wait at the former coordinator for minutes, in vain.
  if (member_asks_.node != coordinator_.node_id()) {
    forget_member_request({client_errc::connection_lost, "the group's coordinator has changed"}, now);
  }
  if (!protocol_chosen_ && !member_->is_gone()) {
    protocol_chosen_ = true;
    if (answer.consumer_groups) use(group_protocol::consumer, now);
  }
  return {std::move(*found)};
}

void group_session::forget_member_request(const error& why, steady_time now) {
  if (in_flight_.erase(member_asks_.id) == 0) return;
  (void)member_->on_reply({}, why, "node " + std::to_string(member_asks_.node), now);
}

bool group_session::turns_classic(const reply& answer) const {
  if (config_.group_protocol != group_protocol::automatic || protocol_ != group_protocol::consumer) return false;
  if (member_->generation() >= 0 || member_->is_gone() || assignment_.is_leaving()) return false;
  if (answer.failure == client_errc::unsupported_version) return true;
  const auto* beat = get_if<protocol::consumer_group_heartbeat_response>(&answer.response);
  const auto code = beat ? static_cast<broker_errc>(beat->error_code) : broker_errc::none;
  return code == broker_errc::unsupported_version || code == broker_errc::group_id_not_found;
}

bool group_session::on_member(reply& answer, steady_time now) {
  if (turns_classic(answer)) {
    use(group_protocol::classic, now);
    return false;
  }
  if (answer.failure == client_errc::value_not_encodable) subscription_.on_pattern_unsupported();
  return member_->on_reply(member_response_of(answer.response), answer.failure, answer.broker, now);
}

std::vector<node> group_session::on_reply(reply& answer, steady_time now) {
  const auto sent = in_flight_.find(answer.id);
  if (sent == in_flight_.end()) return {};
  const asked what = sent->second.what;
  in_flight_.erase(sent);
  if (!answer.failure) commits_by_id_ = answer.commits_by_id;
  if (what == asked::status) {
    stalls_.on_status(answer.failure ? std::nullopt : status_in(answer.response, member_->member_id()), awaited_in());
    return {};
  }
  if (error refused = refusal_in(answer)) stalls_.on_refusal(std::move(refused));
  bool moved = false;
  group::offsets::answered stored;
  // A commit without a generation was for manually assigned partitions. A refusal is final then: no newer generation
  // could repeat the commit.
  const bool speaks_for_now =
      commit_generation_ < 0 || (member_->is_stable() && member_->generation() == commit_generation_);
  switch (what) {
    case asked::coordinator:
      return on_coordinator(answer, now);
    case asked::member:
      moved = on_member(answer, now);
      break;
    case asked::commit:
      stored = offsets_.on_commit(get_if<protocol::offset_commit_response>(&answer.response), answer.failure,
                                  answer.broker, speaks_for_now, now);
      break;
    case asked::ids_for_commit:
    case asked::ids_for_lookup:
      moved = static_cast<bool>(answer.failure);
      (what == asked::ids_for_commit ? commit_gate_ : lookup_gate_)
          .on_response(moved ? nullptr : get_if<protocol::metadata_response>(&answer.response), now);
      if (!moved) return {};  // any broker responds to this, so it does not confirm the coordinator
      break;
    case asked::status:
      break;
    case asked::fetch:
      stored = offsets_.on_fetch(get_if<protocol::offset_fetch_response>(&answer.response), answer.failure,
                                 answer.broker, now);
      break;
  }
  if (answer.failure == client_errc::authentication_failed && !answer.failure.retriable()) fail_waiting(answer.failure);
  if (stored.topics_changed) subscription_.on_unknown_topic_id();
  if (stored.refused != broker_errc::none) member_->on_commit_refused(stored.refused, now);
  if (moved || stored.coordinator_moved) {
    coordinator_.on_lost(answer.failure, now);
  } else {
    coordinator_.on_confirmed();
  }
  return {};
}

}  // namespace kafka::client
