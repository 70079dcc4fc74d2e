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

}  // namespace

void share_member::subscribe(std::set<std::string> topics) {
  if (topics == topics_) return;
  topics_ = std::move(topics);
  if (topics_.empty()) assignment_.clear();
  has_changed_ = sends_all_ = true;
  was_assigned_ = !assignment_.empty();
  send_at_ = subscribed_at_ = context_.now;
  failure_ = {};
}

void share_member::end_membership() noexcept {
  epoch_ = 0;
  may_be_known_ = false;
  sends_all_ = true;
}

void share_member::step(const attached_machine::turn& core) {
  if (topics_.empty() && may_be_known_ && context_.has_reached(subscribed_at_ + leave_wait_max)) end_membership();
  if (is_gone() || request_ != 0 || !context_.has_reached(send_at_)) return;
  const consumer_config& config = context_.config;
  // The timeout is short enough to find the next coordinator before the member's session expires.
  const auto timeout = std::min(config.connection.request_timeout, std::max(heartbeat_timeout_min, 2 * interval_));
  if (coordinator_ < 0) {
    request_ = core.send(any_node, lane::control, protocol::find_coordinator_request{.key = config.group_id}, timeout);
    core.out.back().version_max = single_key_until;
    return;
  }
  sent_epoch_ = topics_.empty() ? -1 : epoch_;
  protocol::share_group_heartbeat_request request{config.group_id, context_.member_id, sent_epoch_};
  if (std::exchange(sends_all_, false) && !topics_.empty()) {
    request.subscribed_topic_names.emplace(topics_.begin(), topics_.end());
    if (!config.client_rack.empty()) request.rack_id = config.client_rack;
  }
  may_be_known_ = true;
  request_ = core.send(coordinator_, lane::group, remote(std::move(request)), timeout);
}

std::vector<node> share_member::on_reply(reply& answer) {
  request_ = 0;
  if (answer.failure) {
    on_failure(answer.failure);
  } else if (const auto* const found = get_if<protocol::find_coordinator_response>(&answer.response)) {
    if (found->error_code == 0 && found->node_id >= 0 && !found->host.empty()) {
      coordinator_ = found->node_id;
      return {{found->node_id, found->host, found->port, std::nullopt}};
    }
    const auto code =
        found->error_code != 0 ? found->error_code : static_cast<std::int16_t>(broker_errc::coordinator_not_available);
    on_failure(with_coordinator_advice(context_.error_of(code, {}, api_key::find_coordinator, answer),
                                       group_coordinator_advice));
  } else if (const auto* const beat = response_to<protocol::share_group_heartbeat_request>(answer.response);
             beat->error_code != 0) {
    on_failure(context_.error_of(beat->error_code, beat->error_message, api_key::share_group_heartbeat, answer));
  } else if (sent_epoch_ < 0) {
    end_membership();
  } else if (beat->member_epoch <= 0) {
    on_failure({client_errc::malformed_response,
                "ShareGroupHeartbeat to " + answer.broker + ": the response contains no member epoch"});
  } else {
    on_heartbeat(*beat);
  }
  return {};
}

void share_member::on_heartbeat(const protocol::share_group_heartbeat_response& response) {
  if (epoch_ == 0) {
    context_.out.log.push_back(
        {log_level::info, "joined share group " + context_.config.group_id + " as " + context_.member_id});
    subscribed_at_ = context_.now;
  } else {
    failures_ = 0;
  }
  failure_ = {};
  const bool is_new_epoch = std::exchange(epoch_, response.member_epoch) != response.member_epoch;
  interval_ = std::chrono::milliseconds(response.heartbeat_interval_ms);
  if (response.assignment && !topics_.empty()) {
    has_changed_ = true;
    assignment_.clear();
    for (const auto& topic : response.assignment->topic_partitions) {
      for (const std::int32_t partition : topic.partitions) assignment_.emplace(topic.topic_id, partition);
    }
  }
  was_assigned_ = was_assigned_ || !assignment_.empty();
  // The coordinator needs about a second to assign new members and topics, and the usual heartbeat interval is five
  // seconds. So heartbeats are more frequent just after the member has joined or subscribed.
  const auto early =
      std::chrono::floor<std::chrono::milliseconds>(context_.now - subscribed_at_) / (assignment_.empty() ? 10 : 1);
  if (!sends_all_) send_at_ = context_.now + std::max(heartbeat_pause_min, std::min(interval_, early));
  // The coordinator sends an assignment only once, and may have sent it in response to an earlier heartbeat that
  // arrived late. A heartbeat with all fields requests it again.
  if (is_new_epoch && !response.assignment) sends_all_ = true;
}

error share_member::why_unassigned() const {
  // A cluster's first assignment waits for the creation of the share coordinator's topic, which takes seconds.
  constexpr std::chrono::seconds patience{10};
  if (was_assigned_ || epoch_ == 0 || failure_ || context_.now - subscribed_at_ < patience) return {};
  return with_coordinator_advice({broker_errc::coordinator_not_available,
                                  "the group has assigned no partitions, for which it needs a share coordinator"},
                                 share_coordinator_advice);
}

void share_member::on_failure(const error& why) {
  const bool was_heartbeat = coordinator_ >= 0;
  const bool is_unsupported = why == client_errc::unsupported_version || why == broker_errc::unsupported_version;
  // Joining creates the group, unless a group of another kind has its id.
  const bool is_taken = why == broker_errc::group_id_not_found && was_heartbeat && sent_epoch_ == 0;
  // These errors end the subscription and are reported to the application. All other errors are retried.
  const bool is_final = is_unsupported || is_taken || why == broker_errc::group_max_size_reached ||
                        why == broker_errc::invalid_request || why == broker_errc::invalid_group_id ||
                        why == client_errc::value_not_encodable;
  if (is_final) {
    if (!topics_.empty())
      context_.out.refusal =
          is_unsupported
              ? why.with_context(
                    "share groups require Kafka 4.2 or later, with the feature share.version set to 1 or higher")
              : why;
    subscribe({});
    return end_membership();
  }
  failure_ = why;
  sends_all_ = true;
  send_at_ = context_.after_failure(failures_);
  if (why == broker_errc::unknown_member_id || why == broker_errc::fenced_member_epoch ||
      why == broker_errc::group_id_not_found) {
    end_membership();
  } else if (why != broker_errc::coordinator_load_in_progress) {
    coordinator_ = -1;
  }
}

}  // namespace kafka::client
