// SPDX-License-Identifier: Apache-2.0
#include "client/engine/sending/declared_topics.hpp"

#include "producer_parts.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

TEST_CASE_METHOD(producer_parts, "a declared topic opens only after its waiting run was appended or revoked") {
  declared_topics declared(routes, records, pool);
  declared_topic& topic = declared.declare("t", {}, [](auto&&...) { return 0; });
  const auto run = declared.keep(topic, {.topic = "t", .timestamp = 1}, {1}, {});
  REQUIRE(run);
  CHECK_FALSE(declared.keep(topic, {.topic = "t", .timestamp = 1, .partition = 7}, {2}, {}));
  publish("t", 1);
  declared.follow_routes({});
  REQUIRE(topic.known_queues());
  CHECK_FALSE(topic.open_queues());

  const bool is_revoked = GENERATE(false, true);
  if (is_revoked) run->permit.revoke();
  const auto failed =
      declared.append_run(*run, *topic.known_queues(), [](auto&&...) { return error(client_errc::cancelled); });
  REQUIRE(failed.size() == (is_revoked ? 2 : 1));
  CHECK(failed.back().failure == client_errc::invalid_argument);
  CHECK(failed.back().batch->notes.at(0)[0] == 2);
  CHECK(records.appended() == (is_revoked ? 0 : 1));
  declared_topics::end_run(*run);
  CHECK(topic.open_queues());
}

TEST_CASE_METHOD(producer_parts, "a rejected declared topic is looked up at intervals until it recovers") {
  declared_topics declared(routes, records, pool);
  publish("t", 1, broker_errc::topic_authorization_failed);
  declared_topic& topic = declared.declare("t", {}, nullptr);
  CHECK_FALSE(topic.known_queues());
  CHECK(declared_topics::take_look_up(topic, steady_time(1s)));
  CHECK_FALSE(declared_topics::take_look_up(topic, steady_time(2s)));
  CHECK(declared_topics::take_look_up(topic, steady_time(4s)));
  publish("t", 1);
  declared.follow_routes(std::vector<std::string>{"t"});
  CHECK_FALSE(topic.failure());
  CHECK(topic.open_queues());
}

}  // namespace
}  // namespace kafka::client
