// SPDX-License-Identifier: Apache-2.0
// Whatever code a coordinator answers with, once, three times or for a while: its member does not end, does not ask
// without a pause, and reads on when the answers are good again. With each protocol.
#include <algorithm>
#include <limits>
#include <memory>
#include <numeric>
#include <set>
#include <vector>

#include "fake/control.hpp"
#include "support/client_fixtures.hpp"
#include "support/simulated_member.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;

constexpr int first_code = -1;
constexpr int last_code = 135;

/// A group of one member, which polls ten times a second.
class answered_member : public cluster_fixture {
 public:
  explicit answered_member(bool is_modern) : cluster_fixture(options()), network(cluster) {
    create_topic("t");
    config.group_id = std::string("g");
    config.offset_reset = offset_reset::earliest;
    config.auto_commit_interval = 500ms;
    if (is_modern) {
      config.group_protocol = group_protocol::consumer;
    } else {
      config.heartbeat_interval = 500ms;
      config.session_timeout = 6s;
    }
    member = std::make_unique<simulated_member>(network, config, 7, "m");
    member->subscribe({"t"});
  }
  static fake_cluster_options options() {
    fake_cluster_options out = nodes(1);
    out.broker_configs = {{"group.initial.rebalance.delay.ms", "0"}, {"group.consumer.heartbeat.interval.ms", "500"}};
    return out;
  }
  void write_one() {
    fake::partition_state& to = partition("t");
    const std::vector<fake_record> made(1, {-1, 1000, std::nullopt, std::string("v"), {}});
    to.log.append(fake::make_batch(made, network.now().wall, pool).span(), to.leader_epoch, std::nullopt);
    to.log.set_high_watermark(to.log.end_offset());
    cluster.state().signal(to.changed);
    network.pump();
  }
  void pass(std::chrono::milliseconds duration) {
    for (const steady_time end = network.now().steady + duration; network.now().steady < end;) {
      (void)network.run_until(
          [&] {
            member->service();
            return false;
          },
          100ms);
      member->poll();
      for (const auto& [where, offset] : member->take_processed()) read_up_to = std::max(read_up_to, offset + 1);
    }
  }
  [[nodiscard]] bool reads_within(std::chrono::milliseconds limit) {
    write_one();
    const std::int64_t end = partition("t").log.end_offset();
    for (auto passed = 0ms; read_up_to < end && passed < limit; passed += 100ms) pass(100ms);
    return read_up_to == end;
  }

  consumer_config config;
  simulated_network network;
  std::unique_ptr<simulated_member> member;
  std::int64_t read_up_to = 0;
};

/// After these the group is not the member's any more; see the tests of both kinds of member.
bool is_final(api_key key, broker_errc code) {
  if (code == broker_errc::fenced_instance_id) return key != api_key::find_coordinator;
  if (key != api_key::consumer_group_heartbeat) return false;
  const std::set<broker_errc> refusals{
      broker_errc::unreleased_instance_id, broker_errc::group_max_size_reached,     broker_errc::invalid_request,
      broker_errc::unsupported_assignor,   broker_errc::invalid_regular_expression, broker_errc::unsupported_version,
      broker_errc::group_id_not_found};
  return refusals.contains(code);
}

std::vector<api_key> questions(bool is_modern) {
  if (is_modern) {
    return {api_key::find_coordinator, api_key::consumer_group_heartbeat, api_key::offset_fetch,
            api_key::offset_commit};
  }
  return {api_key::find_coordinator, api_key::join_group,   api_key::sync_group,
          api_key::heartbeat,        api_key::offset_fetch, api_key::offset_commit};
}

/// Has the member join anew while the coordinator answers so.
fake::control_id answer_with(answered_member& self, api_key key, broker_errc code, std::size_t times) {
  const auto control = self.cluster.control(
      key, [code](fake::call&) { return fake_verdict{fake_verdict::kind::fail, code, {}}; }, times);
  if (key == api_key::find_coordinator) {  // so that it is asked for again
    const api_key joining = self.config.group_protocol == group_protocol::consumer ? api_key::consumer_group_heartbeat
                                                                                   : api_key::join_group;
    self.cluster.control(
        joining, [](fake::call&) { return fake_verdict{fake_verdict::kind::fail, broker_errc::not_coordinator, {}}; },
        1);
  }
  self.member->subscribe({});
  self.pass(200ms);
  self.member->subscribe({"t"});
  return control;
}

TEST_CASE("a member recovers from every coordinator error code, returned once, three times or for a while") {
  const bool is_modern = GENERATE(false, true);
  const std::size_t times = GENERATE(1U, 3U, std::numeric_limits<std::size_t>::max());
  // Few make a difference for the first answers.
  std::vector<int> codes{-1, 14, 15, 16, 22, 25, 27, 30};
  if (times > 3) {
    codes.resize(last_code - first_code + 1);
    std::iota(codes.begin(), codes.end(), first_code);
  }
  std::size_t turn = 0;
  for (const api_key key : questions(is_modern)) {
    answered_member self(is_modern);
    for (const int number : codes) {
      const auto code = static_cast<broker_errc>(number);
      if (code == broker_errc::none || is_final(key, code)) continue;
      if (times > 3 && turn++ % 4 != 0) continue;  // each question has its share
      CAPTURE(is_modern, static_cast<int>(key), number, times);
      const std::size_t before = self.cluster.requests().size();
      const auto control = answer_with(self, key, code, times);
      self.pass(1s);
      REQUIRE(self.cluster.requests().size() - before < 100);
      self.cluster.remove_control(control);
      REQUIRE(self.reads_within(30s));
    }
  }
}

TEST_CASE("an error that a coordinator keeps returning is reported once") {
  const bool is_modern = GENERATE(false, true);
  const broker_errc code = GENERATE(broker_errc::unknown_server_error, broker_errc::group_authorization_failed,
                                    broker_errc::coordinator_not_available, broker_errc::coordinator_load_in_progress);
  for (const api_key key : questions(is_modern)) {
    if (key == api_key::offset_commit) continue;  // its caller hears of it
    CAPTURE(is_modern, static_cast<int>(key), static_cast<int>(code));
    answered_member self(is_modern);
    (void)answer_with(self, key, code, std::numeric_limits<std::size_t>::max());
    self.pass(20s);
    const auto reported = self.member->process().take(&client::actions::outages);
    REQUIRE(reported.size() == 1);
    REQUIRE(reported[0].about == client::outage::subject::group);
    REQUIRE(reported[0].why == code);
  }
}

TEST_CASE("a member with a truncated SyncGroup assignment joins again and reads") {
  answered_member self(false);
  const auto cut_short = [](auto&) {
    return fake::verdict::edited<protocol::sync_group_response>(
        [](auto& all) { all.assignment = all.assignment.slice(0, 7); });
  };
  self.cluster.control(api_key::sync_group, cut_short, 1);
  REQUIRE(self.reads_within(30s));
  CHECK(self.requests(api_key::sync_group) == 2);
  CHECK_FALSE(self.member->failure());
}

TEST_CASE("a member with a commit queued on its connection does not send it after it is cancelled") {
  const bool cancels = GENERATE(false, true);
  answered_member self(false);
  self.member->subscribe({});
  simulated_client& process = self.member->process();
  const auto commit_offset = [&](client::operation_id operation, std::int64_t offset) {
    process.post(client::event::commit_requested{operation, {{{"t", 0}, {offset, -1, {}}}}});
    process.run_for(1s);
  };
  const auto stored = [&] {
    const auto* found = self.cluster.state().offsets().find("g", {"t", 0});
    return found ? found->offset : -1;
  };
  commit_offset(1, 10);
  REQUIRE(stored() == 10);
  process.set_cut_off(true);
  commit_offset(2, 20);
  if (cancels) process.post(client::event::operation_cancelled{2});
  process.set_cut_off(false);
  process.run_for(5s);
  CHECK(stored() == (cancels ? 10 : 20));
  commit_offset(3, 30);
  CHECK(stored() == 30);
}

}  // namespace
}  // namespace kafka::test
