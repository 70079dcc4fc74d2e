// SPDX-License-Identifier: Apache-2.0
#include "cli/session/outage.hpp"

#include <vector>

#include "support/catch.hpp"

using kafka::broker_state;
using kafka::cli::outage;
using namespace std::chrono_literals;

namespace {

/// Looks ten times a second, as the watch does.
struct watching {
  outage seen{1500ms};
  outage::clock::time_point now{1h};

  /// What the looks of so much time said, but for nothing.
  std::vector<outage::news> look(std::chrono::milliseconds time, const outage::signs& signs) {
    std::vector<outage::news> out;
    for (const auto end = now + time; now < end;) {
      now += 100ms;
      if (const outage::news news = seen.look(signs, now); news != outage::news::none) out.push_back(news);
    }
    return out;
  }
};

using all_news = std::vector<outage::news>;

}  // namespace

TEST_CASE("an outage is reported once when it begins and once when it ends") {
  watching one;
  CHECK(one.look(10s, {.answers = 1, .awaited = true}) == all_news{outage::news::began});
  CHECK(one.seen.lasts());
  CHECK(one.seen.length() > 9s);
  CHECK(one.look(10s, {.answers = 2, .awaited = false}) == all_news{outage::news::ended});
  CHECK_FALSE(one.seen.lasts());
}

TEST_CASE("after a failed connection, less than a second of silence counts as an outage") {
  watching one;
  CHECK(one.look(1s, {.answers = 1, .awaited = true}).empty());
  CHECK_FALSE(one.seen.has_failure());
  watching other;
  (void)other.look(100ms, {.answers = 1, .awaited = true});
  CHECK(other.look(1s, {.answers = 1, .awaited = true, .failures = 1}) == all_news{outage::news::began});
  CHECK(other.seen.has_failure());
}

TEST_CASE("a connection failure right after a response still counts as a failure") {
  watching one;
  (void)one.look(100ms, {.answers = 1, .awaited = true});
  (void)one.look(100ms, {.answers = 2, .awaited = true, .failures = 1});
  CHECK(one.look(1s, {.answers = 2, .awaited = true, .failures = 1}) == all_news{outage::news::began});
  CHECK(one.seen.has_failure());
}

TEST_CASE("there is no outage while no response is awaited") {
  watching one;
  CHECK(one.look(1h, {.answers = 5, .awaited = false, .failures = 3}).empty());
}

TEST_CASE("slow responses are not an outage") {
  watching one;
  for (std::uint64_t answers = 1; answers < 100; ++answers)
    REQUIRE(one.look(1s, {.answers = answers, .awaited = true}).empty());
}

TEST_CASE("time during which the process was suspended does not count as an outage") {
  watching one;
  (void)one.look(100ms, {.answers = 1, .awaited = true});
  one.now += 1h;
  CHECK(one.look(1s, {.answers = 1, .awaited = true}).empty());
}

TEST_CASE("the cause of an outage follows the state of the brokers") {
  watching one;
  one.look(2s, {.awaited = true});
  CHECK(one.seen.why() == broker_state::fine);
  one.look(30s, {.awaited = true, .state = broker_state::slow});
  CHECK(one.seen.why() == broker_state::slow);
  one.look(100ms, {.awaited = true, .state = broker_state::unreachable});
  CHECK(one.seen.why() == broker_state::unreachable);
  // A new connection alone does not end it.
  one.look(30s, {.awaited = true});
  CHECK(one.seen.why() == broker_state::unreachable);
}

TEST_CASE("the pause of a quota is no outage, and its warning is no failure") {
  watching one;
  CHECK(one.look(60s, {.awaited = true, .state = broker_state::throttled, .failures = 1}).empty());
  CHECK(one.look(1s, {.awaited = true, .failures = 1}).empty());
  CHECK(one.look(1s, {.awaited = true, .failures = 1}) == all_news{outage::news::began});
}

TEST_CASE("the response of a slow broker is only late until a request fails") {
  watching one;
  one.look(3s, {.awaited = true, .state = broker_state::slow});
  CHECK(one.seen.is_only_late());
  one.look(1s, {.awaited = true, .state = broker_state::slow, .requests_failed = 1});
  CHECK_FALSE(one.seen.is_only_late());
}

TEST_CASE("brokers are not unreachable while the first connection takes a few seconds") {
  watching one;
  one.look(4s, {.awaited = true, .state = std::nullopt});
  CHECK(one.seen.why() == broker_state::fine);
  SECTION("they are slow if it succeeds and the wait goes on") {
    one.look(3s, {.awaited = true});
    CHECK(one.seen.why() == broker_state::slow);
  }
  SECTION("they are unreachable if it takes longer") {
    one.look(3s, {.awaited = true, .state = std::nullopt});
    CHECK(one.seen.why() == broker_state::unreachable);
  }
}

TEST_CASE("a failed login counts for an outage only until the next response") {
  watching one;
  (void)one.look(100ms, {.answers = 1, .awaited = true});
  (void)one.look(1s, {.answers = 2, .awaited = true, .logins_failed = 1});
  CHECK(one.seen.has_failed_login());
  (void)one.look(1s, {.answers = 3, .awaited = true, .logins_failed = 1});
  CHECK_FALSE(one.seen.has_failed_login());
}

TEST_CASE("the time in which no response is due is no outage, even after it has ended") {
  watching one;
  (void)one.look(100ms, {.answers = 1, .awaited = true});
  const outage::signs deleted{
      .answers = 1, .awaited = true, .rests = true, .state = broker_state::unreachable, .failures = 1};
  CHECK(one.look(10s, deleted).empty());
  CHECK(one.look(1s, {.answers = 1, .awaited = true, .failures = 1}).empty());
}
