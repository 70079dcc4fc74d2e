// SPDX-License-Identifier: Apache-2.0
// Members of groups of both protocols: some records to read and to store under the fault, some more after it, then the
// end.
#include "errors/error_table.hpp"
#include "support/client_fixtures.hpp"
#include "support/simulated_member.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;

fake_cluster_options with_quick_groups() {
  fake_cluster_options out = nodes(1);
  out.broker_configs = {{"group.initial.rebalance.delay.ms", "0"},
                        {"group.consumer.session.timeout.ms", "6000"},
                        {"group.consumer.heartbeat.interval.ms", "1000"}};
  return out;
}

consumer_config member_settings(group_protocol protocol, offset_reset reset) {
  consumer_config out;
  out.group_id = "g";
  out.group_protocol = protocol;
  out.offset_reset = reset;
  out.auto_commit_interval = 300ms;
  out.connection.request_timeout = 3s;
  if (protocol == group_protocol::classic) {
    out.session_timeout = 6s;
    out.heartbeat_interval = 1s;
  }
  return out;
}

class group_under_fault : public cluster_fixture {
 public:
  static constexpr std::int32_t partitions = 2;

  explicit group_under_fault(group_protocol protocol, rule_set rules = rule_set::native,
                             offset_reset reset = offset_reset::latest)
      : cluster_fixture(with_quick_groups()),
        network_(cluster),
        member_(network_, member_settings(protocol, reset), 17, "member", consumer_rules_of(rules)) {
    create_topic("t", partitions);
    member_.process().on_storm([this](const std::string& text) { storm_ = text.substr(0, text.find('\n')); });
    write();
  }

  std::string run(const fault& what) {
    const bool at_the_end = what.key == api_key::leave_group;
    what.limit_version(cluster);
    if (!at_the_end) what.apply_to(cluster);
    member_.subscribe({"t"});
    const bool in_time = pass(10s);
    if (what.key == api_key::heartbeat || what.key == api_key::consumer_group_heartbeat) keep_polling(4s);
    cluster.remove_all_controls();
    write();
    const bool goes_on = pass(30s);
    if (!storm_.empty()) return storm_;
    if (!goes_on)
      return member_.failure() ? "is the end of the member" : "does not go on when the answers are good again";
    if (!what.lasts() && !in_time) return "takes more than ten seconds to get over it";
    if (at_the_end) what.apply_to(cluster);
    member_.close();
    const bool left = network_.run_until(
        [this] {
          member_.service();
          return member_.has_left();
        },
        10s);
    return left ? storm_ : "does not leave";
  }

 private:
  void write() {
    for (std::int32_t index = 0; index < partitions; ++index) {
      fake::partition_state& to = partition("t", index);
      to.log.append(fake::make_batch({{-1, 1000, std::nullopt, "text", {}}}, network_.now().wall, pool).span(),
                    to.leader_epoch, std::nullopt);
      to.log.set_high_watermark(to.log.end_offset());
      cluster.state().signal(to.changed);
    }
  }
  [[nodiscard]] bool is_done() {
    for (std::int32_t index = 0; index < partitions; ++index) {
      const std::int64_t end = partition("t", index).log.end_offset();
      for (std::int64_t offset = 0; offset < end; ++offset) {
        if (!processed_.contains({{"t", index}, offset})) return false;
      }
      const fake::committed_offset* stored = cluster.state().offsets().find("g", {"t", index});
      if (!stored || stored->offset != end) return false;
    }
    return true;
  }
  void keep_polling(std::chrono::milliseconds duration) {
    for (const steady_time end = network_.now().steady + duration; network_.now().steady < end;) {
      member_.poll();
      for (auto& one : member_.take_processed()) processed_.insert(std::move(one));
      network_.run_for(100ms);
    }
  }
  /// Polls until everything is read and stored, at most for so long.
  bool pass(std::chrono::milliseconds limit) {
    const steady_time end = network_.now().steady + limit;
    while (network_.now().steady < end) {
      member_.poll();
      for (auto& one : member_.take_processed()) processed_.insert(std::move(one));
      if (is_done()) return true;
      network_.run_for(100ms);
    }
    return false;
  }

  simulated_network network_;
  simulated_member member_;
  std::set<std::pair<topic_partition, std::int64_t>> processed_;
  std::string storm_;
};

void try_group(api_key key, protocol::version_range versions, group_protocol protocol,
               const std::vector<exception>& known = {}, answer_with how = nullptr) {
  try_every_code(key, versions, [&](const fault& what) { return group_under_fault(protocol).run(what); }, known, how);
}

/// For the requests that the rules affect: those of sessions and offsets.
void try_both_rules(api_key key, protocol::version_range versions, group_protocol protocol,
                    const std::vector<exception>& known = {}, answer_with how = nullptr) {
  const rule_set rules = each_rule_set();
  INFO(rules_name(rules));
  try_every_code(
      key, versions, [&](const fault& what) { return group_under_fault(protocol, rules).run(what); }, known, how);
}

const exception ends_the_member{"is the end of the member", is({broker_errc::fenced_instance_id}),
                                "another member has taken its place"};
/// As for Java's member of such a group.
const exception ends_new_member{
    "is the end of the member",
    is({broker_errc::fenced_instance_id, broker_errc::unreleased_instance_id, broker_errc::unsupported_version,
        broker_errc::invalid_request, broker_errc::group_id_not_found, broker_errc::group_max_size_reached,
        broker_errc::unsupported_assignor, broker_errc::invalid_regular_expression}),
    "the group does not take this member as it is configured"};
const exception awaits_the_lost{"takes more than ten seconds", is({broker_errc::unknown_member_id}),
                                "each new member waits for the session of the one before it to end"};

/// With `latest`, a member of the C++ API reads all offsets of its group before it joins, and that request gets the
/// errors. In the other cases, the lookup for its assignment gets them.
void try_offset_fetch(protocol::version_range versions, group_protocol protocol) {
  try_group(api_key::offset_fetch, versions, protocol);
  for (const rule_set rules : {rule_set::native, rule_set::librdkafka}) {
    INFO(rules_name(rules));
    std::vector known{ends_the_member};
    if (rules == rule_set::native && protocol == group_protocol::classic) known.push_back(awaits_the_lost);
    try_every_code(
        api_key::offset_fetch, versions,
        [&](const fault& what) { return group_under_fault(protocol, rules, offset_reset::earliest).run(what); }, known);
  }
}

/// The error stands at each partition.
fake::verdict partitions_of_offset_fetch(broker_errc code) {
  return fake::verdict::edited<protocol::offset_fetch_response>([code](protocol::offset_fetch_response& response) {
    const auto refuse = [code](auto& topics) {
      for (auto& topic : topics) {
        for (auto& one : topic.partitions) {
          one.error_code = static_cast<std::int16_t>(code);
          one.committed_offset = -1;
        }
      }
    };
    refuse(response.topics);
    for (auto& group : response.groups) refuse(group.topics);
  });
}

/// The error stands at the member.
fake::verdict members_of_leave_group(broker_errc code) {
  return fake::verdict::edited<protocol::leave_group_response>([code](protocol::leave_group_response& response) {
    for (auto& one : response.members) one.error_code = static_cast<std::int16_t>(code);
  });
}

TEST_CASE("members of classic groups handle every error code in FindCoordinator responses") {
  try_group(api_key::find_coordinator, {0, 6}, group_protocol::classic);
}
TEST_CASE("group members handle FindCoordinator responses that contain no coordinator") {
  for (const group_protocol protocol : {group_protocol::classic, group_protocol::consumer}) {
    try_silence(
        api_key::find_coordinator, 6, [&](const fault& what) { return group_under_fault(protocol).run(what); },
        [](broker_errc) { return fake::verdict::answer(protocol::find_coordinator_response()); });
  }
}
TEST_CASE("members of classic groups handle every error code in JoinGroup responses") {
  try_group(api_key::join_group, {0, 9}, group_protocol::classic, {ends_the_member});
}
TEST_CASE("members of classic groups handle every error code in SyncGroup responses") {
  try_group(api_key::sync_group, {0, 5}, group_protocol::classic, {ends_the_member, awaits_the_lost});
}
TEST_CASE("members of classic groups handle every error code in Heartbeat responses") {
  try_both_rules(api_key::heartbeat, {0, 4}, group_protocol::classic, {ends_the_member});
}
TEST_CASE("members of classic groups handle every error code in OffsetFetch responses") {
  try_offset_fetch({1, 10}, group_protocol::classic);
}
TEST_CASE("members of classic groups handle every error code in OffsetFetch responses for a partition") {
  try_both_rules(api_key::offset_fetch, {2, 10}, group_protocol::classic, {}, partitions_of_offset_fetch);
}
TEST_CASE("members of classic groups handle every error code in OffsetCommit responses") {
  try_both_rules(api_key::offset_commit, {2, 10}, group_protocol::classic, {ends_the_member, awaits_the_lost});
}
TEST_CASE("members of classic groups leave regardless of the LeaveGroup error code") {
  try_group(api_key::leave_group, {0, 5}, group_protocol::classic);
}
TEST_CASE("members of classic groups leave regardless of the per-member LeaveGroup error code") {
  try_group(api_key::leave_group, {3, 5}, group_protocol::classic, {}, members_of_leave_group);
}
TEST_CASE("members of consumer protocol groups handle every error code in FindCoordinator responses") {
  try_group(api_key::find_coordinator, {0, 6}, group_protocol::consumer);
}
TEST_CASE("members of consumer protocol groups handle every error code in ConsumerGroupHeartbeat responses") {
  try_group(api_key::consumer_group_heartbeat, {0, 1}, group_protocol::consumer, {ends_new_member});
}
TEST_CASE("members of consumer protocol groups handle every error code in OffsetFetch responses") {
  try_offset_fetch({9, 10}, group_protocol::consumer);
}
TEST_CASE("members of consumer protocol groups handle every error code in OffsetCommit responses") {
  try_both_rules(api_key::offset_commit, {9, 10}, group_protocol::consumer, {ends_the_member});
}

}  // namespace
}  // namespace kafka::test
