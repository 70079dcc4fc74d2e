// SPDX-License-Identifier: Apache-2.0
#include "client/admin/broker_sweep.hpp"

#include <algorithm>
#include <utility>

namespace kafka::client {

broker_sweep::broker_sweep(std::vector<std::int32_t> only) : admin_operation(1), only_(std::move(only)) {
  refuse_each();
}

std::optional<std::int32_t> broker_sweep::node_of(std::size_t item) const {
  return item == 0 ? any_node : brokers_[item - 1].who.id;
}

admin_operation::question broker_sweep::ask(const items& asked) {
  if (asked.front() == 0) return {metadata_of({})};
  return {ask_broker()};
}

void broker_sweep::on_answer(reply& answer, const items& asked) {
  const std::size_t item = asked.front();
  if (item == 0) {
    if (const auto* response = get_if<protocol::metadata_response>(&answer.response)) on_metadata(*response);
    return;
  }
  const error why = take(answer, brokers_[item - 1].who.id);
  why.retriable() ? retry(item, why) : complete(item, why);
}

void broker_sweep::forget_node(std::size_t item) {
  if (item != 0) reopen(0);
}

void broker_sweep::add(node who, error why) {
  brokers_.push_back({std::move(who)});
  add_item();
  if (why) complete(brokers_.size(), std::move(why));
}

void broker_sweep::on_metadata(const protocol::metadata_response& response) {
  if (response.brokers.empty()) return retry(0, {client_errc::no_brokers, "the Metadata response lists no brokers"});
  complete(0);
  const auto find = [&](std::int32_t id) {
    return std::find_if(response.brokers.begin(), response.brokers.end(),
                        [id](auto& one) { return one.node_id == id; });
  };
  bool lost = false;
  for (std::size_t item = 1; item < size(); ++item) {
    known_broker& broker = brokers_[item - 1];
    if (!is_open(item) || find(broker.who.id) != response.brokers.end()) continue;
    broker.gone = lost = true;
    complete(item);
  }
  // The groups, transactions or replicas of a broker that has left may have moved to brokers that have already
  // responded, so send the request to those brokers again.
  for (std::size_t item = 1; lost && item < size(); ++item) {
    const known_broker& broker = brokers_[item - 1];
    if (!broker.gone && !broker.who.host.empty()) reopen(item);
  }
  const auto is_new = [&](std::int32_t id) {
    return std::none_of(brokers_.begin(), brokers_.end(), [id](auto& one) { return one.who.id == id && !one.gone; });
  };
  if (only_.empty()) {
    for (const auto& one : response.brokers) {
      if (is_new(one.node_id)) add({one.node_id, one.host, one.port, one.rack});
    }
    return;
  }
  for (const std::int32_t id : only_) {
    if (!is_new(id)) continue;
    const auto found = find(id);
    if (found != response.brokers.end()) {
      add({id, found->host, found->port, found->rack});
    } else {
      add({id, {}, 0, {}},
          {client_errc::invalid_argument, "broker " + std::to_string(id) + " is down or does not exist"});
    }
  }
}

std::vector<broker_failure> broker_sweep::failures(const error& unfinished) const {
  std::vector<broker_failure> out;
  for (std::size_t item = 1; item < size(); ++item) {
    const known_broker& broker = brokers_[item - 1];
    if (broker.gone) continue;
    if (error why = outcome(item, unfinished)) out.push_back({broker.who, std::move(why)});
  }
  std::sort(out.begin(), out.end(), [](auto& left, auto& right) { return left.broker.id < right.broker.id; });
  return out;
}

}  // namespace kafka::client
