// SPDX-License-Identifier: Apache-2.0
#include "client/consume/topics/topic_id_gate.hpp"

#include "support/catch.hpp"
#include "unit/start_time.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

TEST_CASE("offsets wait for the coordinator's topic id, and at most two seconds if it differs") {
  protocol::metadata_response response;
  response.brokers.emplace_back().host = "h";
  auto& topic = response.topics.emplace_back();
  topic.name = "t";
  topic.topic_id = uuid{{1}};
  topic.partitions.emplace_back();
  steady_time now = test::start;
  metadata known({}, false, 1);
  known.want("t", never, now);
  REQUIRE(known.next_request(1, now));
  reply first;
  first.version = 12;
  first.response = protocol::metadata_response(response);
  known.on_reply(first, now);

  topic_id_gate gate;
  const auto admits = [&] { return gate.admits({"t", "unknown"}, [](auto&) { return false; }, known, now); };
  const auto admits_after = [&](const protocol::metadata_response* reported) {
    REQUIRE_FALSE(admits());
    REQUIRE(gate.take_request());
    CHECK_FALSE(admits());
    CHECK_FALSE(gate.take_request());
    CHECK(gate.opens_at() == never);
    gate.on_response(reported, now);
    return reported && admits();
  };
  admits_after(nullptr);
  CHECK(admits_after(&response));
  topic.topic_id = uuid{{2}};
  for (const bool is_open : {false, false, true}) {
    now += 1100ms;
    CHECK(admits_after(&response) == is_open);
  }
}

}  // namespace
}  // namespace kafka::client
