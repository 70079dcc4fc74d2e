// SPDX-License-Identifier: Apache-2.0
#include "random/frame/faults.hpp"

#include <algorithm>
#include <charconv>
#include <stdexcept>

#include <kafka/consumer.hpp>

#include "random/world/world.hpp"

namespace kafka::test {
namespace {

constexpr millis delay_max = 2500ms;

/// An error with which a broker may answer this request for a while.
broker_errc passing_error(api_key key) {
  using enum broker_errc;
  switch (key) {
    case api_key::produce:
      return one_of({not_leader_or_follower, not_enough_replicas, kafka_storage_error});
    case api_key::fetch:
    case api_key::list_offsets:
    case api_key::offset_for_leader_epoch:
    case api_key::share_fetch:
    case api_key::share_acknowledge:
      return not_leader_or_follower;
    case api_key::metadata:
      return leader_not_available;
    case api_key::find_coordinator:
      return coordinator_not_available;
    default:
      return one_of({not_coordinator, coordinator_not_available, coordinator_load_in_progress});
  }
}

}  // namespace

fake_cluster_options any_cluster() {
  fake_cluster_options out;
  out.compress_appended = true;
  out.nodes = between(1, 3);
  out.default_replication_factor = static_cast<std::int16_t>(out.nodes);
  out.auto_create_topics = false;
  out.broker_configs = {{"group.consumer.session.timeout.ms", std::to_string(group_session_timeout.count())},
                        {"group.consumer.heartbeat.interval.ms", "1000"}};
  note({"a cluster of ", out.nodes});
  return out;
}

void maybe_allow_short_stalls() {
  if (chance(50)) world::allow_stalls(std::chrono::nanoseconds(30ms).count());
}

bool is_injected_rejection(const error& failure) {
  return failure == broker_errc::topic_authorization_failed || failure == broker_errc::invalid_timestamp;
}

faults::faults(program_cluster& cluster, fault_plan plan, int calm_percent)
    : cluster_(cluster), nodes_(cluster.nodes()), plan_(std::move(plan)), is_calm_(chance(calm_percent)) {
  if (is_calm_) return;
  cluster.expect_faults();
  if (cluster.has_telemetry())
    plan_.requests.insert(plan_.requests.end(), {api_key::get_telemetry_subscriptions, api_key::push_telemetry});
  plan_.requests.push_back(api_key::metadata);
  if (!plan_.coordinated.empty()) plan_.requests.push_back(api_key::find_coordinator);
  thread_ = std::thread([this] {
    const millis pause_max = one_of({300ms, 1500ms, 4000ms});
    for (int left = between(1, 12); left > 0; --left) {
      if (is_healing_) return;
      pass(up_to(pause_max));
      disturb();
    }
  });
}

void faults::heal() {
  if (!thread_.joinable()) return;
  is_healing_ = true;
  thread_.join();
  for (const fake_cluster::control_id id : controls_) cluster_.remove_control(id);
  // Requests that wait on one connection are applied one after the other.
  if (plan_.applies_late) pass(2 * delay_max);
  note({"the faults end"});
}

void faults::begin_outage() {
  const api_key key = any_in(plan_.outages);
  const millis end = now() + up_to(15s);
  note({"fault: ", to_string(key), " fails until ", end});
  controls_.push_back(cluster_.control(key, [end, code = passing_error(key)](fake_request& request) {
    return now() < end ? request.fail(code) : request.pass();
  }));
}

void faults::expel_member(api_key heartbeat) {
  const auto expel = [](fake_request& request) {
    note({"fault: the coordinator does not know ", request.client_id()});
    return request.fail(broker_errc::unknown_member_id);
  };
  controls_.push_back(cluster_.control(heartbeat, expel, 1));
}

void faults::disturb() {
  if (!plan_.outages.empty() && chance(6)) return begin_outage();
  if (plan_.expels_with && chance(10)) return expel_member(*plan_.expels_with);
  const int node = between(1, nodes_);
  const topic_partition& where = any_in(plan_.partitions);
  switch (between(0, 9)) {
    case 0:
      note({"fault: node ", node, " stops"});
      cluster_.stop_node(node);
      pass(up_to(8s));
      note({"fault: node ", node, " starts"});
      return cluster_.start_node(node);
    case 1:
      note({"fault: node ", node, " drops its connections"});
      return cluster_.drop_connections(node);
    case 2:
      note({"fault: node ", node, " leads ", to_string(where)});
      return cluster_.move_leader(where.topic, where.partition, node, chance(50) ? 0ms : up_to(1s));
    case 3:
      if (plan_.coordinated.empty()) break;
      note({"fault: node ", node, " becomes coordinator"});
      return cluster_.set_coordinator(any_in(plan_.coordinated), node, up_to(1s));
    case 4:
      note({"fault: replication of ", to_string(where), " is held"});
      cluster_.hold_replication(where.topic, where.partition);
      pass(up_to(3s));
      return cluster_.hold_replication(where.topic, where.partition, false);
    default:
      break;
  }
  disturb_requests();
}

void faults::disturb_requests() {
  using enum fake_verdict::kind;
  const api_key key = chance(40) ? plan_.requests.front() : any_in(plan_.requests);
  fake_verdict verdict{
      one_of({fail, fail, drop_connection, swallow, apply_then_drop, apply_then_swallow, apply_then_delay}),
      passing_error(key), up_to(delay_max)};
  if (plan_.applies_late && chance(20)) verdict.what = one_of({delay, drop_then_apply});
  std::function<void()> on_rejection;
  if (key == api_key::produce && chance(15)) {
    verdict = {apply_then_fail, one_of({broker_errc::request_timed_out, broker_errc::not_enough_replicas_after_append,
                                        broker_errc::not_leader_or_follower})};
  } else if (key == api_key::produce && plan_.rejects_records && chance(20)) {
    verdict = {fail, one_of({broker_errc::topic_authorization_failed, broker_errc::invalid_timestamp})};
    on_rejection = plan_.on_rejection;
  }
  const bool is_quick = verdict.what == fail || verdict.what == drop_connection;
  const int times = is_quick ? one_of({1, 1, 2, 6}) : between(1, 2);
  const auto decide = [verdict, on_rejection](fake_request& request) {
    constexpr const char* names[] = {"pass",
                                     "fail",
                                     "delay",
                                     "drop_connection",
                                     "swallow",
                                     "apply_then_drop",
                                     "apply_then_swallow",
                                     "apply_then_delay",
                                     "apply_then_fail",
                                     "drop_then_apply"};
    note({"fault: ", to_string(request.key()), " of ", request.client_id(), " at node ", request.node(), ": ",
          names[static_cast<int>(verdict.what)], ", code ", static_cast<int>(verdict.code), ", ", verdict.duration});
    if (on_rejection) on_rejection();
    return verdict;
  };
  controls_.push_back(cluster_.control(key, decide, static_cast<std::size_t>(times)));
}

std::vector<record> committed_records(const program_cluster& cluster, const std::vector<topic_partition>& partitions) {
  consumer reader(
      {.bootstrap_servers = cluster.bootstrap_servers(), .connection = cluster.connection(), .read_committed = true});
  std::vector<assignment> all;
  all.reserve(partitions.size());
  for (const topic_partition& one : partitions) all.push_back({one.topic, one.partition, position::oldest()});
  reader.assign(all);
  const auto is_read = [&](const topic_partition& one) {
    return reader.position_of(one) >= cluster.end_offset(one.topic, one.partition);
  };
  std::vector<record> out;
  for (const millis end = now() + 30s; !std::ranges::all_of(partitions, is_read);) {
    if (now() > end) {
      broken("no-progress", {"a read_committed consumer does not reach the end"});
      break;
    }
    for (const record_view& found : reader.poll(200ms)) out.push_back(found.retain());
  }
  return out;
}

int number_in(std::string_view value) {
  int number = -1;
  std::from_chars(value.data(), value.data() + value.size(), number);
  return number;
}

std::vector<topic_partition> create_partitions(fake_cluster& cluster, const std::string& topic, int count) {
  try {
    cluster.create_topic(topic, count, {.configs = {{"compression.type", one_of({"producer", "snappy"})}}});
  } catch (const std::invalid_argument&) {
    return {};  // a node is stopped
  }
  note({"topic ", topic, " is created with ", count, " partitions"});
  std::vector<topic_partition> out;
  out.reserve(static_cast<std::size_t>(count));
  for (int partition = 0; partition < count; ++partition) out.push_back({topic, partition});
  return out;
}

}  // namespace kafka::test
