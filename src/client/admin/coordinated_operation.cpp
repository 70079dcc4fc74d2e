// SPDX-License-Identifier: Apache-2.0
#include "client/admin/coordinated_operation.hpp"

#include <set>
#include <utility>

#include "client/cluster/coordinator_advice.hpp"

namespace kafka::client {

namespace {

/// The newest version of FindCoordinator with a single key.
constexpr std::int16_t one_key_until = 3;

}  // namespace

coordinated_operation::coordinated_operation(std::vector<std::string> groups, std::size_t batch_max, coordinated kind)
    : admin_operation(groups.size()), kind_(kind), groups_(std::move(groups)) {
  set_weight_max(batch_max);
  refuse_each();
  std::map<std::string, std::size_t> named;
  for (std::size_t item = 0; item < groups_.size(); ++item) {
    turns_.push_back(named[groups_[item]]++);
    const bool may_be_empty = kind_ == coordinated::group;
    if (error bad = may_be_empty ? check_text(noun(), groups_[item]) : check_name(noun(), groups_[item]))
      complete(item, std::move(bad));
  }
}

void coordinated_operation::refuse_nameless() {
  for (std::size_t item = 0; item < groups_.size(); ++item) {
    if (groups_[item].empty()) complete(item, check_name(noun(), groups_[item]));
  }
}

const char* coordinated_operation::noun() const noexcept {
  return kind_ == coordinated::group ? "group" : "transactional id";
}

std::string coordinated_operation::name_of(std::size_t item) const {
  return std::string(noun()) + ' ' + groups_[item];
}

// --- finding coordinators --------------------------------------------------------------------------------------------

std::optional<std::int32_t> coordinated_operation::node_of(std::size_t item) const {
  const auto found = coordinators_.find(groups_[item]);
  return found != coordinators_.end() ? std::optional(found->second.id) : std::nullopt;
}

admin_operation::question coordinated_operation::look_up(const items& wanted) {
  protocol::find_coordinator_request request;
  request.key_type = static_cast<std::int8_t>(kind_);
  if (finds_one_at_a_time_) {
    request.key = groups_[wanted.front()];
    return {std::move(request), one_key_until};
  }
  std::set<std::string> keys;
  for (const std::size_t item : wanted) keys.insert(groups_[item]);
  request.coordinator_keys.assign(keys.begin(), keys.end());
  return {std::move(request)};
}

bool coordinated_operation::finds_another_way(const items& asked, bool looks_up) {
  if (!looks_up) return finds_another_way(asked);
  set_lookup_max(1);
  return !std::exchange(finds_one_at_a_time_, true);
}

void coordinated_operation::on_found(reply& answer, const items& wanted) {
  const auto* response = get_if<protocol::find_coordinator_response>(&answer.response);
  if (!response) return;
  std::map<std::string, items> by_group;
  for (const std::size_t item : wanted) by_group[groups_[item]].push_back(item);
  if (response->coordinators.empty()) {
    return on_coordinator(by_group.begin()->second, response->error_code, response->error_message,
                          {response->node_id, response->host, response->port, std::nullopt}, answer.broker);
  }
  for (const auto& coordinator : response->coordinators) {
    const auto named = by_group.find(coordinator.key);
    if (named == by_group.end()) continue;
    on_coordinator(named->second, coordinator.error_code, coordinator.error_message,
                   {coordinator.node_id, coordinator.host, coordinator.port, std::nullopt}, answer.broker);
  }
}

void coordinated_operation::on_coordinator(const items& wanted, std::int16_t code,
                                           const std::optional<std::string>& message, const node& found,
                                           const std::string& broker) {
  const std::string& group = groups_[wanted.front()];
  error why;
  if (code != 0) {
    const bool says_more = message && *message != "NONE";
    why = {static_cast<broker_errc>(code),
           context_of("FindCoordinator", broker, group, says_more ? message : std::nullopt)};
  } else if (found.id < 0) {
    why = {broker_errc::coordinator_not_available,
           context_of("FindCoordinator", broker, group, "the response contains no coordinator")};
  } else {
    coordinators_[group] = found;
  }
  why = with_coordinator_advice(
      why, kind_ == coordinated::group ? group_coordinator_advice : transaction_coordinator_advice);
  for (const std::size_t item : wanted) {
    if (!why) {
      go_on(item);
    } else if (why.retriable()) {
      retry(item, why);
    } else {
      complete(item, why);
    }
  }
}

// --- asking them -----------------------------------------------------------------------------------------------------

std::size_t coordinated_operation::find(const items& asked, const std::string& group) const {
  for (const std::size_t item : asked) {
    if (awaits_answer(item) && groups_[item] == group) return item;
  }
  return size();
}

node coordinated_operation::coordinator(std::size_t item) const {
  const auto found = coordinators_.find(groups_[item]);
  return found != coordinators_.end() ? found->second : node{};
}

void coordinated_operation::ask_again(std::size_t item, const error& why) {
  forget_node(item);
  retry(item, why);
}

std::string coordinated_operation::context_of(const char* request, const std::string& broker, const std::string& group,
                                              const std::optional<std::string>& message) const {
  return with_message(std::string(request) + " to " + broker + " for " + noun() + " " + group, message);
}

bool coordinated_operation::served(std::size_t item, std::int16_t code, const std::string& context) {
  if (code == 0) return true;
  const error why(static_cast<broker_errc>(code), context);
  if (why.retriable()) {
    ask_again(item, why);
  } else {
    complete(item, why);
  }
  return false;
}

}  // namespace kafka::client
