// SPDX-License-Identifier: Apache-2.0
#include "client/share/limit_lookup.hpp"

#include <charconv>

#include "protocol/messages/configs.hpp"

namespace kafka::client {

namespace {

constexpr std::int8_t broker_resource = 4;
constexpr std::int8_t group_resource = 32;
constexpr const char* group_limit_key = "share.delivery.count.limit";
/// Before Kafka 4.3, this broker setting applies to all groups.
constexpr const char* broker_limit_key = "group.share.delivery.count.limit";
/// How long the result of a lookup is used. An administrator can change the limit at any time.
constexpr std::chrono::minutes limit_lifetime{1};
/// A broker that does not respond holds up the fetches from the others for no longer than this.
constexpr std::chrono::seconds first_wait_max{2};

/// The group's delivery limit, or 0 if the response does not have it.
int limit_in(const protocol::describe_configs_response& response) {
  int own = 0;
  int common = 0;
  for (const auto& result : response.results) {
    if (result.error_code != 0 && result.resource_type == group_resource) return 0;
    for (const auto& one : result.configs) {
      if (!one.value || (one.name != group_limit_key && one.name != broker_limit_key)) continue;
      const std::string& text = *one.value;
      std::from_chars(text.data(), text.data() + text.size(), one.name == group_limit_key ? own : common);
    }
  }
  return own != 0 ? own : common;
}

}  // namespace

void limit_lookup::ask(const attached_machine::turn& core, std::int32_t node) {
  if (request_ != 0 || !context_.has_reached(context_.confirmed_until)) return;
  protocol::describe_configs_request request;
  request.resources.push_back({group_resource, context_.config.group_id, std::vector<std::string>{group_limit_key}});
  request.resources.push_back({broker_resource, std::to_string(node), std::vector<std::string>{broker_limit_key}});
  request_ = core.send(node, lane::control, remote(std::move(request)), context_.config.connection.request_timeout);
  asked_at_ = context_.now;
}

bool limit_lookup::holds_up_fetches() {
  return request_ != 0 && context_.confirmed_until == steady_time() && context_.link->known_limit() == 0 &&
         !context_.has_reached(asked_at_ + first_wait_max);
}

void limit_lookup::on_reply(reply& answer) {
  request_ = 0;
  const auto* const response = response_to<protocol::describe_configs_request>(answer.response);
  // Without a response, the last result stays: an outage must not hide which delivery is the last.
  if (response && !answer.failure) context_.link->confirmed_limit = limit_in(*response);
  context_.confirmed_until = context_.now + limit_lifetime;
}

}  // namespace kafka::client
