// SPDX-License-Identifier: Apache-2.0
// Admin calls through the whole pure client against the fake cluster, in virtual time.
#include <set>

#include "fake/control.hpp"
#include "protocol/messages/topic_changes.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;
using test::admin_fixture;
using strings = std::vector<std::string>;
using topic_results = std::vector<topic_result>;

TEST_CASE_METHOD(admin_fixture, "topics are listed by name, in order") {
  create_topic("b");
  create_topic("a");
  REQUIRE(get<strings>(admin_calls::list_topics(false)) == strings{"a", "b"});
}

TEST_CASE("a topic is created with its partitions and can be used when the call returns") {
  admin_fixture self(3);
  const auto results = self.get<topic_results>(
      admin_calls::create_topics({{.name = "t", .partitions = 4, .replication_factor = 2}}, false));
  REQUIRE(results.size() == 1);
  REQUIRE_FALSE(results[0].failure);
  const auto reported = self.get<std::vector<topic_description>>(admin_calls::describe_topics({"t"}));
  REQUIRE(reported[0].partitions.size() == 4);
  for (const partition_description& partition : reported[0].partitions) {
    REQUIRE(partition.leader > 0);
    REQUIRE(partition.replicas.size() == 2);
    REQUIRE(partition.in_sync_replicas.size() == 2);
  }
}

TEST_CASE_METHOD(admin_fixture, "each of several topics has an outcome of its own") {
  create_topic("there");
  const auto results = get<topic_results>(admin_calls::create_topics(
      {{.name = "there", .partitions = 1}, {.name = "new", .partitions = 1}, {.name = "bad/name"}}, false));
  REQUIRE(results[0].failure == broker_errc::topic_already_exists);
  REQUIRE_FALSE(results[1].failure);
  REQUIRE(results[2].failure == broker_errc::invalid_topic_exception);
  for (const std::string part : {"CreateTopics", "127.0.0.1:9092", "topic there"}) {
    INFO(part);
    REQUIRE(results[0].failure.message().find(part) != std::string::npos);
  }
}

TEST_CASE_METHOD(admin_fixture, "a call that only validates changes nothing") {
  const auto results = get<topic_results>(admin_calls::create_topics({{.name = "t", .partitions = 1}}, true));
  REQUIRE_FALSE(results[0].failure);
  REQUIRE(get<strings>(admin_calls::list_topics(false)).empty());
}

TEST_CASE_METHOD(admin_fixture,
                 "a deleted topic is gone when the call returns, and deleting a missing topic reports an error") {
  create_topic("t");
  const auto results = get<topic_results>(admin_calls::delete_topics({"t", "never"}));
  REQUIRE_FALSE(results[0].failure);
  REQUIRE(results[1].failure == broker_errc::unknown_topic_or_partition);
  REQUIRE(get<strings>(admin_calls::list_topics(false)).empty());
}

TEST_CASE_METHOD(admin_fixture, "describing a missing topic reports an error and does not create it") {
  const auto reported = get<std::vector<topic_description>>(admin_calls::describe_topics({"t"}));
  REQUIRE(reported[0].name == "t");
  REQUIRE(reported[0].failure == broker_errc::unknown_topic_or_partition);
  REQUIRE(reported[0].failure.message().find("for topic t") != std::string::npos);
  REQUIRE(get<strings>(admin_calls::list_topics(false)).empty());
}

TEST_CASE_METHOD(admin_fixture, "creating many topics is split into requests that the controller accepts") {
  std::vector<std::size_t> counts;
  cluster.control(api_key::create_topics, [&](fake::call& one) {
    std::size_t records = 0;
    for (const auto& topic : one.as<protocol::create_topics_request>()->topics)
      records += 1 + static_cast<std::size_t>(topic.num_partitions);
    counts.push_back(records);
    return fake_verdict{};
  });
  std::vector<new_topic> topics;
  topics.reserve(30);
  for (int number = 0; number < 30; ++number)
    topics.push_back({.name = "t" + std::to_string(number), .partitions = 400, .replication_factor = 1});
  for (const topic_result& one : get<std::vector<topic_result>>(admin_calls::create_topics(topics, false)))
    CHECK_FALSE(one.failure);
  CHECK(counts.size() == 2);
  for (const std::size_t records : counts) CHECK(records <= 10'000);
}

TEST_CASE_METHOD(admin_fixture, "a topic change succeeds even if its response was lost") {
  using kind = fake_verdict::kind;
  for (const kind loss : {kind::apply_then_drop, kind::apply_then_swallow}) {
    cluster.control(api_key::create_topics, [loss](auto&) { return fake_verdict{loss, {}, {}}; }, 1);
    const auto made = get<topic_results>(admin_calls::create_topics({{.name = "t", .partitions = 1}}, false));
    INFO(made[0].failure.message());
    REQUIRE_FALSE(made[0].failure);
    REQUIRE(made[0].id == cluster.state().find_topic("t")->id);
    // Without a lost answer, it is somebody else's.
    REQUIRE(get<topic_results>(admin_calls::create_topics({{.name = "t", .partitions = 1}}, false))[0].failure ==
            broker_errc::topic_already_exists);
    cluster.control(api_key::delete_topics, [loss](auto&) { return fake_verdict{loss, {}, {}}; }, 1);
    REQUIRE_FALSE(get<topic_results>(admin_calls::delete_topics({"t"}))[0].failure);
    REQUIRE(get<topic_results>(admin_calls::delete_topics({"t"}))[0].failure ==
            broker_errc::unknown_topic_or_partition);
  }
}

TEST_CASE_METHOD(admin_fixture, "a topic is created although metadata left it out and the response was lost") {
  bool was_left_out = false;
  cluster.control(api_key::metadata, [&](fake::call& one) -> fake::verdict {
    const auto& topics = one.as<protocol::metadata_request>()->topics;
    if (was_left_out || !topics || topics->empty()) return {};
    was_left_out = true;
    return fake::verdict::edited<protocol::metadata_response>([](auto& response) { response.topics.clear(); });
  });
  cluster.control(
      api_key::create_topics, [](auto&) { return fake_verdict{fake_verdict::kind::apply_then_drop, {}, {}}; }, 1);
  const auto made = get<topic_results>(admin_calls::create_topics({{.name = "t", .partitions = 1}}, false));
  INFO(made[0].failure.message());
  REQUIRE_FALSE(made[0].failure);
  REQUIRE(was_left_out);
}

TEST_CASE_METHOD(admin_fixture, "a topic change succeeds even if the controller did not wait for it to complete") {
  cluster.control(
      api_key::create_topics,
      [](auto&) { return fake_verdict{fake_verdict::kind::apply_then_fail, broker_errc::request_timed_out, {}}; }, 1);
  REQUIRE_FALSE(get<topic_results>(admin_calls::create_topics({{.name = "t", .partitions = 1}}, false))[0].failure);
}

TEST_CASE_METHOD(admin_fixture, "empty or non-UTF-8 names are rejected immediately and individually") {
  create_topic("t");
  cluster.stop_node(1);
  const strings names{"", "a\xff"};
  for (const topic_result& one :
       get<topic_results>(admin_calls::create_topics({{.name = ""}, {.name = "a\xff"}}, false))) {
    REQUIRE(one.failure == client_errc::invalid_argument);
  }
  for (const topic_result& one : get<topic_results>(admin_calls::delete_topics(names))) {
    REQUIRE(one.failure == client_errc::invalid_argument);
  }
  for (const topic_description& one : get<std::vector<topic_description>>(admin_calls::describe_topics(names))) {
    REQUIRE(one.failure == client_errc::invalid_argument);
  }
  for (const offset_result& one : get<std::vector<offset_result>>(
           admin_calls::list_offsets({{"", 0}, {"a\xff", 0}, {"t", 0, position::at(-2)}}, false))) {
    REQUIRE(one.failure == client_errc::invalid_argument);
  }
  cluster.start_node(1);
  const auto mixed = get<topic_results>(admin_calls::delete_topics({"", "t"}));
  REQUIRE(mixed[0].failure == client_errc::invalid_argument);
  REQUIRE_FALSE(mixed[1].failure);
}

TEST_CASE("topic changes go to the current controller") {
  admin_fixture self(3);
  self.cluster.control(
      api_key::create_topics,
      [](auto&) { return fake_verdict{fake_verdict::kind::fail, broker_errc::not_controller, {}}; }, 2);
  const auto results = self.get<topic_results>(admin_calls::create_topics({{.name = "t", .partitions = 1}}, false));
  REQUIRE_FALSE(results[0].failure);
  REQUIRE(self.requests(api_key::create_topics) == 3);
}

TEST_CASE("offsets are requested from each partition's leader, including several lookups for one partition") {
  admin_fixture self(3);
  self.create_topic("t", 6, 1);
  for (std::int32_t index = 0; index < 6; ++index) {
    auto& to = self.partition("t", index);
    for (std::int32_t count = 0; count <= index; ++count) {
      to.log.append(fake::make_batch({{-1, 1000 + count, std::nullopt, "v", {}}}, {}, self.pool).span(),
                    to.leader_epoch, std::nullopt);
    }
    to.log.set_high_watermark(to.log.end_offset());
  }
  std::vector<assignment> queries;
  for (std::int32_t index = 0; index < 6; ++index) {
    queries.push_back({"t", index, position::oldest()});
    queries.push_back({"t", index, position::newest()});
    queries.push_back({"t", index, position::since(1002)});
    queries.push_back({"t", index, position::at(77)});
  }
  const auto results = self.get<std::vector<offset_result>>(admin_calls::list_offsets(queries, false));
  for (std::int32_t index = 0; index < 6; ++index) {
    const auto at = static_cast<std::size_t>(index) * 4;
    INFO("partition " << index);
    for (std::size_t query = 0; query < 4; ++query) REQUIRE_FALSE(results[at + query].failure);
    REQUIRE(results[at].offset == 0);
    REQUIRE(results[at + 1].offset == index + 1);
    REQUIRE(results[at + 2].offset == (index >= 2 ? 2 : -1));
    REQUIRE(results[at + 3].offset == 77);
  }
}

TEST_CASE_METHOD(admin_fixture, "offset lookups for missing topics or partitions fail only those items") {
  create_topic("t");
  const auto results = get<std::vector<offset_result>>(admin_calls::list_offsets(
      {{"t", 0, position::newest()}, {"t", 5, position::newest()}, {"no", 0, position::newest()}}, false));
  REQUIRE_FALSE(results[0].failure);
  REQUIRE(results[1].failure == broker_errc::unknown_topic_or_partition);
  REQUIRE(results[2].failure == broker_errc::unknown_topic_or_partition);
}

TEST_CASE_METHOD(admin_fixture, "a partition with a retriable error is retried until it succeeds") {
  create_topic("t");
  cluster.control(
      api_key::list_offsets,
      [](auto&) { return fake_verdict{fake_verdict::kind::fail, broker_errc::leader_not_available, {}}; }, 3);
  const auto results =
      get<std::vector<offset_result>>(admin_calls::list_offsets({{"t", 0, position::newest()}}, false));
  REQUIRE_FALSE(results[0].failure);
  REQUIRE(requests(api_key::list_offsets) == 4);
}

TEST_CASE_METHOD(admin_fixture, "a call to an unreachable cluster fails at its deadline and reports the cause") {
  cluster.stop_node(1);
  const auto done = call(admin_calls::list_topics(false), 10s);
  REQUIRE(done.failure == client_errc::timed_out);
  INFO(done.failure.message());
  REQUIRE(done.failure.message().find("127.0.0.1:9092") != std::string::npos);
  REQUIRE(done.failure.message().find("refused") != std::string::npos);
}

TEST_CASE_METHOD(admin_fixture, "the brokers of a cluster are described") {
  const auto reported = get<cluster_description>(admin_calls::describe_cluster());
  REQUIRE_FALSE(reported.cluster_id.empty());
  REQUIRE(reported.controller == 1);
  REQUIRE(reported.brokers.size() == 1);
  REQUIRE(reported.brokers[0].port == 9092);
}

TEST_CASE_METHOD(admin_fixture, "an idle connection is closed after nine minutes and opened again when it is needed") {
  (void)get<strings>(admin_calls::list_topics(false));
  REQUIRE(client.open() == 1);
  client.run_for(8min);
  REQUIRE(client.open() == 1);
  client.run_for(2min);
  REQUIRE(client.open() == 0);
  REQUIRE(client.log().empty());
  REQUIRE(get<strings>(admin_calls::list_topics(false)).empty());
}

}  // namespace
}  // namespace kafka::client
