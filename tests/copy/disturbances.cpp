// SPDX-License-Identifier: Apache-2.0
#include "copy/disturbances.hpp"

#include <algorithm>

namespace kafka::test {
namespace {

broker_errc transient_error(api_key key) {
  switch (key) {
    case api_key::produce:
    case api_key::fetch:
    case api_key::list_offsets:
      return broker_errc::not_leader_or_follower;
    case api_key::metadata:
      return broker_errc::leader_not_available;
    default:
      return one_of({broker_errc::not_coordinator, broker_errc::coordinator_load_in_progress});
  }
}

}  // namespace

disturbances::disturbances(fake_cluster& cluster, const char* role, int nodes, std::vector<api_key> requests)
    : cluster_(cluster), role_(role), nodes_(nodes), requests_(std::move(requests)) {}

void disturbances::feel_for(millis time) {
  felt_until_ = std::max(felt_until_, now() + time);
}

void disturbances::disturb_requests() {
  using enum fake_verdict::kind;
  const api_key key = chance(40) ? requests_.front() : any_in(requests_);
  const auto fault =
      one_of<std::pair<fake_verdict::kind, const char*>>({{fail, "fails"},
                                                          {drop_connection, "is lost with its connection"},
                                                          {delay, "is applied late"},
                                                          {apply_then_drop, "loses its response and connection"},
                                                          {apply_then_swallow, "gets no response"},
                                                          {apply_then_delay, "gets a late response"}});
  const fake_verdict verdict{fault.first, transient_error(key), up_to(1500ms)};
  const auto decide = [this, verdict, text = fault.second](fake_request& request) {
    if (!is_from_command(request)) return request.pass();
    note({"fault: ", to_string(request.key()), " at node ", request.node(), " of the ", role_, " ", text});
    feel_for(verdict.duration);
    return verdict;
  };
  controls_.push_back(cluster_.control(key, decide, static_cast<std::size_t>(between(1, 2))));
}

void disturbances::slow_down() {
  const int node = between(1, nodes_);
  const millis time = one_of({300ms, 1500ms, 6000ms, 12'000ms}), end = now() + up_to(20s) + 2s;
  controls_.push_back(cluster_.control(api_key::produce, [this, node, time, end](fake_request& request) {
    if (request.node() != node || now() >= end) return request.pass();
    note({"fault: node ", node, " of the ", role_, " appends after ", time});
    feel_for(time);
    return request.delay(time);
  }));
}

void disturbances::delay_append(millis time) {
  const auto delay = [this, time](fake_request& request) {
    note({"fault: node ", request.node(), " of the ", role_, " appends after ", time});
    feel_for(time);
    return request.delay(time);
  };
  controls_.push_back(cluster_.control(api_key::produce, delay, 1));
}

void disturbances::disturb_node(const topic_partition& where) {
  const int node = between(1, nodes_);
  const std::string name = joined({"fault: node ", node, " of the ", role_});
  if (chance(30)) {
    note({name, " stops"});
    cluster_.stop_node(node);
    pass(up_to(8s));
    note({name, " starts"});
    cluster_.start_node(node);
  } else if (chance(50)) {
    note({name, " drops its connections"});
    cluster_.drop_connections(node);
  } else {
    note({name, " leads ", to_string(where)});
    cluster_.move_leader(where.topic, where.partition, node);
  }
  feel_for(0ms);
}

void disturbances::heal(millis early) {
  for (const fake_cluster::control_id id : std::exchange(controls_, {})) cluster_.remove_control(id);
  pass(felt_until_ + 100ms - early - now());
}

}  // namespace kafka::test
