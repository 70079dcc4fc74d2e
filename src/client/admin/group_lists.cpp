// SPDX-License-Identifier: Apache-2.0
// list_groups: a broker lists only the groups that it coordinates, so the request goes to all brokers.
#include <algorithm>
#include <map>

#include "client/admin/broker_sweep.hpp"
#include "protocol/kafka_releases.hpp"
#include "protocol/messages/group_lists.hpp"

namespace kafka::client {

namespace {

constexpr std::int16_t states_since = 4;
constexpr std::int16_t types_since = 5;

template <class Value>
bool passes(const std::vector<Value>& filter, Value value) {
  return filter.empty() || std::find(filter.begin(), filter.end(), value) != filter.end();
}

/// The filters are applied here, because a broker refuses a filter with states or types that it does not know.
class groups_listing : public broker_sweep {
 public:
  explicit groups_listing(group_filter filter) : filter_(std::move(filter)) {}

  group_list result(const error& unfinished) {
    group_list out;
    for (auto& [name, listing] : groups_) out.groups.push_back(std::move(listing));
    out.failures = failures(unfinished);
    return out;
  }

 private:
  any_request ask_broker() const override { return remote(protocol::list_groups_request{}); }

  error take(reply& answer, std::int32_t id) override {
    auto* listed = response_to<protocol::list_groups_request>(answer.response);
    if (!listed) return {client_errc::malformed_response, answer.broker};
    if (listed->error_code != 0)
      return {static_cast<broker_errc>(listed->error_code), "ListGroups to " + answer.broker};
    if (!filter_.states.empty() && answer.version < states_since) {
      return {client_errc::unsupported_version, "ListGroups to " + answer.broker +
                                                    ": the broker does not report group states; that " +
                                                    protocol::requirement_of(api_key::list_groups, states_since)};
    }
    take(*listed, answer.version, id);
    return {};
  }

  void take(protocol::list_groups_response& listed, std::int16_t version, std::int32_t coordinator) {
    for (auto& one : listed.groups) {
      group_listing out;
      out.group_id = std::move(one.group_id);
      out.protocol_type = std::move(one.protocol_type);
      out.coordinator = coordinator;
      out.state = parse_group_state(one.group_state).value_or(group_state::unknown);
      // Brokers that do not return the type have only classic groups.
      out.type =
          version < types_since ? group_type::classic : parse_group_type(one.group_type).value_or(group_type::unknown);
      if (passes(filter_.states, out.state) && passes(filter_.types, out.type)) groups_[out.group_id] = std::move(out);
    }
  }

  group_filter filter_;
  std::map<std::string, group_listing> groups_;
};

}  // namespace

admin_call<group_list> admin_calls::list_groups(group_filter filter) {
  return prepare<groups_listing>(std::move(filter));
}

}  // namespace kafka::client

kafka::group_list kafka::admin::list_groups(const group_filter& filter) {
  return run(client::admin_calls::list_groups(filter));
}
kafka::group_list kafka::admin::list_groups(const group_filter& filter, error& failure) {
  return run(client::admin_calls::list_groups(filter), &failure);
}
