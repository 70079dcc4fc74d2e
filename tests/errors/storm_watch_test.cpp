// SPDX-License-Identifier: Apache-2.0
// What watches all simulated clients finds a storm, and nothing else.
#include "support/storm_watch.hpp"

#include <chrono>

#include "protocol/messages/classic_members.hpp"
#include "support/catch.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;

/// Asks `count` times with this pause, as another member each time; `changing`: so are the answers.
std::string watch_repeating(std::size_t count, std::chrono::milliseconds pause, bool changing = false) {
  storm_watch watch;
  steady_time now{1h};
  std::string verdict;
  for (std::size_t number = 0; number < count && verdict.empty(); ++number) {
    protocol::heartbeat_request request;
    request.group_id = "g";
    request.member_id = "member" + std::to_string(number);
    request.generation_id = static_cast<std::int32_t>(number);
    protocol::heartbeat_response response;
    response.error_code = static_cast<std::int16_t>(changing ? number : 25);
    net::request sent;
    sent.id = number + 1;
    sent.key = api_key::heartbeat;
    sent.version = 4;
    protocol::encoded_message answer;
    REQUIRE_FALSE(protocol::encode(request, 4, sent.body));
    REQUIRE_FALSE(protocol::encode(response, 4, answer));
    watch.sent(sent, "broker:9092", now);
    verdict = watch.answered(sent.id, answer.flatten(), now);
    now += pause;
  }
  return verdict;
}

TEST_CASE("the storm watch flags identical requests and responses even if the member id changes") {
  const std::string verdict = watch_repeating(100, 1ms);
  for (const char* part : {"Heartbeat v4", "broker:9092", "\"groupId\":\"g\"", "\"errorCode\":25"}) {
    INFO(part);
    CHECK(verdict.find(part) != std::string::npos);
  }
}

TEST_CASE("the storm watch ignores changing responses and requests that back off") {
  CHECK(watch_repeating(100, 1ms, true).empty());
  CHECK(watch_repeating(100, 60ms).empty());
}

}  // namespace
}  // namespace kafka::test
