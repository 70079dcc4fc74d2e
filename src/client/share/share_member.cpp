// SPDX-License-Identifier: Apache-2.0
#include "client/share/share_member.hpp"

#include <algorithm>

#include "client/cluster/coordinator_advice.hpp"

namespace kafka::client {

namespace {

using namespace std::chrono_literals;

/// The member stops trying to leave its group after this time, and the coordinator removes it when its session times
/// out.
constexpr auto leave_wait_max = 3s;
constexpr std::chrono::milliseconds heartbeat_pause_min = 100ms;
constexpr std::chrono::milliseconds heartbeat_timeout_min = 10s;
/// The newest version of FindCoordinator with a single key.
constexpr std::int16_t single_key_until = 3;
/// A cluster's first assignment waits for the creation of the share coordinator's topic, which takes seconds.
constexpr std::chrono::seconds first_assignment_timeout{10};

bool lacks_share_groups(const error& why) noexcept {
  return why == client_errc::unsupported_version || why == broker_errc::unsupported_version;
}

/// Whether the coordinator does not know the member any longer, so that it must join again.
bool ends_membership(const error& why) noexcept {
  return why == broker_errc::unknown_member_id || why == broker_errc::fenced_member_epoch ||
         why == broker_errc::group_id_not_found;
}

}  // namespace

void share_member::subscribe(std::set<std::string> topics) {
  if (topics == topics_) return;
  topics_ = std::move(topics);
  subscribed_at_ = context_.now;
  if (topics_.empty()) assignment_.clear();
  has_changed_ = true;
  was_assigned_ = !assignment_.empty();
  needs_full_heartbeat_ = true;
  send_at_ = context_.now;
  failure_ = {};
}

void share_member::end_membership() noexcept {
  epoch_ = joining_epoch;
  may_be_registered_ = false;
  needs_full_heartbeat_ = true;
}

// --- requests

void share_member::step(const attached_machine::turn& core) {
  if (has_left()) return;
  if (topics_.empty() && context_.due_or_schedule(subscribed_at_ + leave_wait_max)) return end_membership();
  if (request_ != 0 || !context_.due_or_schedule(send_at_)) return;
  if (coordinator_ == no_coordinator) {
    find_coordinator(core);
  } else {
    send_heartbeat(core);
  }
}

std::chrono::milliseconds share_member::request_timeout() const noexcept {
  // Short enough to find the next coordinator before the member's session expires.
  const std::chrono::milliseconds two_heartbeats = std::max(heartbeat_timeout_min, 2 * heartbeat_interval_);
  return std::min(context_.config.connection.request_timeout, two_heartbeats);
}

void share_member::find_coordinator(const attached_machine::turn& core) {
  protocol::find_coordinator_request request{.key = context_.config.group_id};
  request_ = core.send(any_node, lane::control, std::move(request), request_timeout());
  core.out.back().version_max = single_key_until;
}

void share_member::send_heartbeat(const attached_machine::turn& core) {
  const consumer_config& config = context_.config;
  const bool leaves = topics_.empty();
  sent_epoch_ = leaves ? leaving_epoch : epoch_;
  protocol::share_group_heartbeat_request request{config.group_id, context_.member_id, sent_epoch_};
  if (needs_full_heartbeat_ && !leaves) {
    request.subscribed_topic_names.emplace(topics_.begin(), topics_.end());
    if (!config.client_rack.empty()) request.rack_id = config.client_rack;
  }
  needs_full_heartbeat_ = false;
  may_be_registered_ = true;
  request_ = core.send(coordinator_, lane::group, remote(std::move(request)), request_timeout());
}

// --- responses

std::vector<node> share_member::on_reply(reply& answer) {
  request_ = 0;
  if (answer.failure) {
    on_failure(answer.failure);
    return {};
  }
  if (const auto* const found = get_if<protocol::find_coordinator_response>(&answer.response))
    return on_coordinator_response(*found, answer);
  on_heartbeat_response(*response_to<protocol::share_group_heartbeat_request>(answer.response), answer);
  return {};
}

std::vector<node> share_member::on_coordinator_response(const protocol::find_coordinator_response& response,
                                                        const reply& answer) {
  std::int16_t code = response.error_code;
  if (code == 0) {
    if (response.node_id >= 0 && !response.host.empty()) {
      coordinator_ = response.node_id;
      return {{response.node_id, response.host, response.port, std::nullopt}};
    }
    code = static_cast<std::int16_t>(broker_errc::coordinator_not_available);
  }
  const error why = context_.error_of(code, {}, api_key::find_coordinator, answer);
  on_failure(with_coordinator_advice(why, group_coordinator_advice));
  return {};
}

void share_member::on_heartbeat_response(const protocol::share_group_heartbeat_response& response,
                                         const reply& answer) {
  if (response.error_code != 0) {
    on_failure(context_.error_of(response.error_code, response.error_message, api_key::share_group_heartbeat, answer));
  } else if (sent_epoch_ == leaving_epoch) {
    end_membership();
  } else if (response.member_epoch <= 0) {
    on_failure({client_errc::malformed_response,
                "ShareGroupHeartbeat to " + answer.broker + ": the response contains no member epoch"});
  } else {
    on_heartbeat_accepted(response);
  }
}

void share_member::on_heartbeat_accepted(const protocol::share_group_heartbeat_response& response) {
  if (epoch_ == joining_epoch) {
    context_.log(log_level::info, "joined share group " + context_.config.group_id + " as " + context_.member_id);
    subscribed_at_ = context_.now;
  } else {
    // Joining does not count as a success, or a member that is fenced right afterwards would never back off.
    failures_ = 0;
  }
  failure_ = {};
  const bool is_new_epoch = response.member_epoch != epoch_;
  epoch_ = response.member_epoch;
  heartbeat_interval_ = std::chrono::milliseconds(response.heartbeat_interval_ms);

  if (response.assignment && !topics_.empty()) {
    has_changed_ = true;
    assignment_.clear();
    for (const auto& topic : response.assignment->topic_partitions) {
      for (const std::int32_t partition : topic.partitions) assignment_.emplace(topic.topic_id, partition);
    }
  }
  if (!assignment_.empty()) was_assigned_ = true;

  // A subscription that has changed during the request is sent at once.
  if (!needs_full_heartbeat_) send_at_ = context_.now + time_to_next_heartbeat();
  // The coordinator sends an assignment only once, and may have sent it in response to an earlier heartbeat that
  // arrived late. A heartbeat with all fields requests it again.
  if (is_new_epoch && !response.assignment) needs_full_heartbeat_ = true;
}

std::chrono::milliseconds share_member::time_to_next_heartbeat() const noexcept {
  // The coordinator needs about a second to assign new members and topics, and the usual heartbeat interval is five
  // seconds. So heartbeats are more frequent just after the member has joined or subscribed.
  auto pause = std::chrono::floor<std::chrono::milliseconds>(context_.now - subscribed_at_);
  if (assignment_.empty()) pause /= 10;
  return std::max(heartbeat_pause_min, std::min(heartbeat_interval_, pause));
}

// --- failures

bool share_member::is_permanent(const error& why) const noexcept {
  if (lacks_share_groups(why)) return true;
  // Joining creates the group, unless a group of another kind has its id.
  if (why == broker_errc::group_id_not_found) return coordinator_ != no_coordinator && sent_epoch_ == joining_epoch;
  return why == broker_errc::group_max_size_reached || why == broker_errc::invalid_request ||
         why == broker_errc::invalid_group_id || why == client_errc::value_not_encodable;
}

void share_member::on_failure(const error& why) {
  if (is_permanent(why)) return on_rejected(why);
  failure_ = why;
  needs_full_heartbeat_ = true;
  send_at_ = context_.back_off(failures_);
  if (ends_membership(why)) {
    end_membership();
  } else if (why != broker_errc::coordinator_load_in_progress) {
    coordinator_ = no_coordinator;
  }
}

void share_member::on_rejected(const error& why) {
  // A member that is leaving anyway has nothing to report.
  if (!topics_.empty()) {
    context_.out.rejection = why;
    if (lacks_share_groups(why)) {
      context_.out.rejection = why.with_context(
          "share groups require Kafka 4.2 or later, with the feature share.version set to 1 or higher");
    }
  }
  subscribe({});
  end_membership();
}

error share_member::why_unassigned() const {
  if (was_assigned_) return {};
  // If the member has not joined, last_failure() is the cause.
  if (epoch_ == joining_epoch || failure_) return {};
  if (context_.now - subscribed_at_ < first_assignment_timeout) return {};
  return with_coordinator_advice({broker_errc::coordinator_not_available,
                                  "the group has assigned no partitions, for which it needs a share coordinator"},
                                 share_coordinator_advice);
}

}  // namespace kafka::client
