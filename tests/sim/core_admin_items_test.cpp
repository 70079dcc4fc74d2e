// SPDX-License-Identifier: Apache-2.0
// Admin calls of which one item goes wrong: the others have their results, and it has a cause of its own.
#include "fake/control.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;
using test::admin_fixture;
using verdict = fake_verdict::kind;
using topic_results = std::vector<topic_result>;

/// Three brokers, and a topic with one partition on each. The first two have leaders.
struct half_led_topic : admin_fixture {
  half_led_topic() : admin_fixture(3) {
    create_topic("t", 3);
    for (std::int32_t index = 0; index < 3; ++index) places.push_back({"t", index});
  }
  void stop_last() {
    cluster.stop_node(partition("t", 2).leader);
    client.nudge();
  }
  /// The broker accepts requests and never answers.
  void hang(std::int32_t node) {
    for (const api_key key : {api_key::metadata, api_key::list_offsets, api_key::delete_records, api_key::list_groups,
                              api_key::describe_configs, api_key::find_coordinator}) {
      cluster.control(key, [node](fake::call& one) {
        return fake_verdict{one.node() == node ? verdict::swallow : verdict::pass, {}, {}};
      });
    }
  }
  template <class Result>
  Result within(std::chrono::milliseconds timeout, admin_call<Result> what) {
    completed_call done = call(std::move(what), timeout);
    INFO(done.failure.message());
    REQUIRE_FALSE(done.failure);
    return admin_call<Result>::take(done.result);
  }
  /// The first two items succeeded. The last one has run out of time, and says what it waited for.
  template <class Result>
  void check(const std::vector<Result>& reported, const std::vector<std::string>& causes) {
    REQUIRE(reported.size() == 3);
    INFO(reported[0].failure << '\n' << reported[1].failure << '\n' << reported[2].failure);
    CHECK_FALSE(reported[0].failure);
    CHECK_FALSE(reported[1].failure);
    CHECK(reported[2].failure == client_errc::timed_out);
    for (const std::string& cause : causes) CHECK(reported[2].failure.message().find(cause) != std::string::npos);
  }
  [[nodiscard]] std::vector<assignment> ends() const {
    std::vector<assignment> out;
    out.reserve(places.size());
    for (const topic_partition& where : places) out.push_back({where.topic, where.partition, position::newest()});
    return out;
  }

  std::vector<topic_partition> places;
};

TEST_CASE_METHOD(half_led_topic, "a partition without a leader does not delay the results for other partitions") {
  stop_last();
  const std::vector<std::string> causes{"LEADER_NOT_AVAILABLE", "t-2"};
  check(within<std::vector<offset_result>>(5s, admin_calls::list_offsets(ends(), false)), causes);
  check(within<std::vector<deleted_records>>(
            5s, admin_calls::delete_records({{places[0], 0}, {places[1], 0}, {places[2], 0}})),
        causes);
  check(within<std::vector<partition_producers>>(5s, admin_calls::describe_producers(places)), causes);
  for (const std::int32_t index : {0, 1}) {
    partition("t", index).transactions.appended(77, 0);
    partition("t", index).producers.fenced(77, 3);
  }
  const std::vector<hanging_transaction> open{{places[0], 77, 4, 0}, {places[1], 77, 4, 0}, {places[2], 77, 4, 0}};
  check(within<std::vector<partition_result>>(5s, admin_calls::abort_transactions(open)), causes);
}

TEST_CASE_METHOD(half_led_topic,
                 "an unresponsive broker is named in its error and does not delay results from other brokers") {
  const std::int32_t silent = partition("t", 2).leader;
  hang(silent);
  const std::string name = "(id " + std::to_string(silent) + ")";
  check(within<std::vector<offset_result>>(8s, admin_calls::list_offsets(ends(), false)), {"ListOffsets", name, "t-2"});
  const auto groups = within<group_list>(8s, admin_calls::list_groups({}));
  REQUIRE(groups.failures.size() == 1);
  CHECK(groups.failures[0].broker.id == silent);
  CHECK(groups.failures[0].failure.message().find("ListGroups") != std::string::npos);
  std::vector<config_resource> brokers;
  for (const std::int32_t node : {partition("t", 0).leader, partition("t", 1).leader, silent})
    brokers.push_back({config_resource::kind::broker, std::to_string(node)});
  check(within<std::vector<config_description>>(8s, admin_calls::describe_configs(brokers)), {"DescribeConfigs", name});
}

TEST_CASE_METHOD(half_led_topic, "an item that must be retried does not wait for an unresponsive broker") {
  hang(partition("t", 2).leader);
  const std::int32_t moving = partition("t", 0).leader;
  cluster.control(
      api_key::list_offsets,
      [moving](fake::call& one) {
        const bool refuses = one.node() == moving;
        return fake_verdict{refuses ? verdict::fail : verdict::pass, broker_errc::not_leader_or_follower, {}};
      },
      2);
  check(within<std::vector<offset_result>>(8s, admin_calls::list_offsets(ends(), false)), {"ListOffsets"});
}

TEST_CASE_METHOD(half_led_topic, "a value that cannot be encoded fails only its own item") {
  using kind = config_resource::kind;
  std::vector<config_alteration> wanted;
  for (int number = 0; number < 20; ++number) {
    create_topic("c" + std::to_string(number));
    wanted.push_back({{kind::topic, "c" + std::to_string(number)}, {{"retention.ms", "5000"}}});
  }
  wanted[13].changes[0].value = std::string(40'000, '1');
  const auto reported = get<std::vector<config_result>>(admin_calls::alter_configs(wanted, false));
  for (std::size_t item = 0; item < reported.size(); ++item) {
    INFO(item << ": " << reported[item].failure);
    CHECK((reported[item].failure == client_errc::value_not_encodable) == (item == 13));
    CHECK(static_cast<bool>(reported[item].failure) == (item == 13));
  }
  const auto offsets = get<std::vector<offset_result>>(admin_calls::list_offsets(
      {{"t", 0, position::newest()}, {std::string(40'000, 'x'), 0, position::newest()}}, false));
  CHECK_FALSE(offsets[0].failure);
  CHECK(offsets[1].failure == client_errc::invalid_argument);
}

TEST_CASE_METHOD(half_led_topic, "adding partitions completes when the new partitions have leaders") {
  stop_last();
  const steady_time before = client.now().steady;
  const auto made = get<topic_results>(admin_calls::create_partitions({{.topic = "t", .count = 5}}, false));
  CHECK_FALSE(made.at(0).failure);
  CHECK(client.now().steady - before < 2s);
  CHECK(cluster.state().find_topic("t")->partitions.size() == 5);
}

TEST_CASE_METHOD(admin_fixture,
                 "a user who may create a topic but not describe it gets the controller's response immediately") {
  cluster.state().access() = fake::access_rules(std::map<std::string, std::string>{{"authorizer.class.name", "any"}});
  cluster.state().access().add({acl_resource::topic, "t", acl_pattern::literal, std::string(fake::anonymous), "*",
                                acl_operation::create, acl_permission::allow});
  const steady_time before = client.now().steady;
  const auto made = get<topic_results>(admin_calls::create_topics({{.name = "t", .partitions = 1}}, false));
  CHECK_FALSE(made.at(0).failure);
  CHECK(client.now().steady - before < 1s);
}

TEST_CASE_METHOD(admin_fixture,
                 "a call does not keep waiting for a topic that another client creates or deletes meanwhile") {
  create_topic("t");
  const auto on_metadata_after = [this](api_key change, std::function<void()> what) {
    cluster.control(api_key::metadata, [this, change, what = std::move(what)](fake::call&) {
      if (requests(change) > 0) what();
      return fake_verdict{};
    });
  };
  on_metadata_after(api_key::delete_topics, [this] {
    if (!cluster.state().find_topic("t")) create_topic("t");
  });
  const steady_time before = client.now().steady;
  CHECK_FALSE(get<topic_results>(admin_calls::delete_topics({"t"})).at(0).failure);
  CHECK(client.now().steady - before < 1s);
  CHECK(cluster.state().find_topic("t"));
  cluster.remove_all_controls();
  on_metadata_after(api_key::create_topics, [this] { (void)cluster.state().delete_topic("brief"); });
  CHECK_FALSE(
      get<topic_results>(admin_calls::create_topics({{.name = "brief", .partitions = 1}}, false)).at(0).failure);
  CHECK(client.now().steady - before < 20s);
}

TEST_CASE_METHOD(admin_fixture, "a deletion whose response was lost does not delete a new topic with the same name") {
  create_topic("t");
  const uuid first = cluster.state().find_topic("t")->id;
  cluster.control(api_key::delete_topics, [](auto&) { return fake_verdict{verdict::apply_then_drop, {}, {}}; }, 1);
  cluster.control(api_key::metadata, [this](fake::call&) {
    if (!cluster.state().find_topic("t")) create_topic("t");
    return fake_verdict{};
  });
  CHECK_FALSE(get<topic_results>(admin_calls::delete_topics({"t"})).at(0).failure);
  REQUIRE(cluster.state().find_topic("t"));
  CHECK(cluster.state().find_topic("t")->id != first);
  CHECK(requests(api_key::delete_topics) == 2);
}

TEST_CASE_METHOD(admin_fixture, "creating an existing topic still fails after a lost response") {
  create_topic("t");
  cluster.control(api_key::create_topics, [](auto&) { return fake_verdict{verdict::apply_then_drop, {}, {}}; }, 1);
  const auto made = get<topic_results>(admin_calls::create_topics({{.name = "t", .partitions = 1}}, false));
  CHECK(made.at(0).failure == broker_errc::topic_already_exists);
  cluster.control(api_key::delete_topics, [](auto&) { return fake_verdict{verdict::apply_then_drop, {}, {}}; }, 1);
  CHECK(get<topic_results>(admin_calls::delete_topics({"never"})).at(0).failure ==
        broker_errc::unknown_topic_or_partition);
}

TEST_CASE_METHOD(admin_fixture, "fencing producers uses the request timeout as the transaction timeout") {
  std::int32_t asked = 0;
  cluster.control(api_key::init_producer_id, [&](fake::call& one) {
    asked = one.as<protocol::init_producer_id_request>()->transaction_timeout_ms;
    return fake_verdict{};
  });
  CHECK_FALSE(get<std::vector<fenced_producer>>(admin_calls::fence_producers({"x"})).at(0).failure);
  CHECK(asked == 30'000);
}

TEST_CASE_METHOD(admin_fixture, "deleting records fails for a compact-only topic and succeeds for other topics") {
  create_topic("state");
  create_topic("events");
  (void)get<std::vector<config_result>>(
      admin_calls::alter_configs({{{config_resource::kind::topic, "state"}, {{"cleanup.policy", "compact"}}}}, false));
  const auto gone =
      get<std::vector<deleted_records>>(admin_calls::delete_records({{{"state", 0}, -1}, {{"events", 0}, -1}}));
  CHECK(gone[0].failure == broker_errc::policy_violation);
  CHECK_FALSE(gone[1].failure);
}

TEST_CASE_METHOD(admin_fixture, "incomplete ACLs are rejected, and the others are created") {
  cluster.state().access() =
      fake::access_rules({{"authorizer.class.name", "any"}, {"allow.everyone.if.no.acl.found", "true"}});
  acl_binding good{.name = "t", .principal = "User:a"};
  acl_binding open = good;
  open.operation = acl_operation::any;
  const auto made = get<std::vector<acl_result>>(admin_calls::create_acls({open, good}));
  CHECK(made[0].failure == client_errc::invalid_argument);
  CHECK_FALSE(made[1].failure);
  CHECK(call(admin_calls::describe_acls({.operation = acl_operation::unknown})).failure ==
        client_errc::invalid_argument);
}

}  // namespace
}  // namespace kafka::client
