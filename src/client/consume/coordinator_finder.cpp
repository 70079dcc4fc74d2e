// SPDX-License-Identifier: Apache-2.0
#include "client/consume/coordinator_finder.hpp"

#include <utility>

#include "client/cluster/coordinator_advice.hpp"

namespace kafka::client {

std::optional<protocol::find_coordinator_request> coordinator_finder::next_request(const std::string& group_id,
                                                                                   steady_time now) {
  if (now < deadline()) return std::nullopt;
  is_in_flight_ = true;
  protocol::find_coordinator_request request;
  request.key = group_id;
  return request;
}

std::optional<node> coordinator_finder::on_reply(const reply& answer, steady_time now) {
  is_in_flight_ = false;
  const auto* found = get_if<protocol::find_coordinator_response>(&answer.response);
  error why = answer.failure;
  if (!why && !found) why = {client_errc::malformed_response, "FindCoordinator to " + answer.broker};
  if (!why && found->error_code != 0) {
    why = with_coordinator_advice({static_cast<broker_errc>(found->error_code), "FindCoordinator to " + answer.broker},
                                  group_coordinator_advice);
  }
  if (!why && (found->node_id < 0 || found->host.empty())) {
    why = {client_errc::malformed_response,
           "FindCoordinator to " + answer.broker + ": the response contains no coordinator"};
  }
  if (why) {
    retry(std::move(why), now);
    return std::nullopt;
  }
  last_failure_ = {};
  node_id_ = found->node_id;
  return node{found->node_id, found->host, found->port, std::nullopt};
}

void coordinator_finder::on_lost(const error& why, steady_time now) {
  if (!is_known()) return;
  node_id_ = -1;
  retry(why, now);
}

void coordinator_finder::retry(error why, steady_time now) {
  retry_at_ = now + pause_.wait(failures_++, random_);
  last_failure_ = std::move(why);
}

}  // namespace kafka::client
