// SPDX-License-Identifier: Apache-2.0
#include "cli/session/outage.hpp"

#include <vector>

#include "support/catch.hpp"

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

TEST_CASE("with heartbeats alone, an outage begins when a connection failed and the next one got no response") {
  watching one;
  CHECK(one.look(1h, {.answers = 1, .awaited = true, .pause = 5s}).empty());
  const outage::signs failed{.answers = 1, .awaited = true, .failures = 1, .pause = 5s};
  CHECK(one.look(5s, failed).empty());
  CHECK(one.look(1s, failed) == all_news{outage::news::began});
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

TEST_CASE("silent brokers are slow while they answer probes, and unreachable when they no longer do") {
  watching one;
  one.look(500ms, {.awaited = true});
  CHECK_FALSE(one.seen.needs_probe());
  one.look(1500ms, {.awaited = true});
  CHECK(one.seen.needs_probe());
  CHECK(one.seen.why() == outage::cause::unknown);
  for (std::uint64_t probes = 1; probes < 10; ++probes) {
    one.look(3s, {.awaited = true, .probes = probes});
    CHECK(one.seen.why() == outage::cause::slow);
  }
  one.look(1s, {.awaited = true, .probes = 9});
  CHECK(one.seen.why() == outage::cause::unreachable);
}

TEST_CASE("after a failed connection, brokers are unreachable without a probe") {
  watching one;
  one.look(1s, {.awaited = true, .failures = 1, .is_cut_off = true});
  CHECK(one.seen.why() == outage::cause::unreachable);
  CHECK_FALSE(one.seen.needs_probe());
}

TEST_CASE("the pause of a quota is no outage, unless a connection fails meanwhile") {
  watching one;
  CHECK(one.look(60s, {.awaited = true, .failures = 1, .is_throttled = true}).empty());
  CHECK(one.look(1s, {.awaited = true, .failures = 1}).empty());
  CHECK(one.look(1s, {.awaited = true, .failures = 2, .is_cut_off = true, .is_throttled = true}) ==
        all_news{outage::news::began});
}

TEST_CASE("the response of a slow broker is only late until a request fails") {
  watching one;
  one.look(2s, {.awaited = true});
  one.look(1s, {.awaited = true, .probes = 1});
  CHECK(one.seen.is_only_late());
  one.look(1s, {.awaited = true, .probes = 2, .requests_failed = 1});
  CHECK_FALSE(one.seen.is_only_late());
}

TEST_CASE("brokers are not unreachable while the first connection takes a few seconds") {
  watching one;
  one.look(4s, {.awaited = true, .is_connecting = true});
  CHECK(one.seen.why() == outage::cause::unknown);
  CHECK_FALSE(one.seen.needs_probe());
  SECTION("they are slow if it succeeds") {
    one.look(2s, {.awaited = true});
    CHECK(one.seen.why() == outage::cause::unknown);
    one.look(1s, {.awaited = true, .probes = 1});
    CHECK(one.seen.why() == outage::cause::slow);
  }
  SECTION("they are unreachable as soon as it fails") {
    one.look(100ms, {.awaited = true, .failures = 1, .is_connecting = true});
    CHECK(one.seen.why() == outage::cause::unreachable);
  }
  SECTION("they are unreachable if it takes longer") {
    one.look(1500ms, {.awaited = true, .is_connecting = true});
    CHECK(one.seen.why() == outage::cause::unreachable);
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

TEST_CASE("if no response is due, a warning is no outage while brokers respond to probes") {
  watching one;
  outage::signs idle{.answers = 1, .awaited = true, .pause = 5s, .brokers = {1}};
  (void)one.look(200ms, idle);
  idle.failures = 1;
  for (int step = 0; step < 300; ++step) {
    if (one.seen.needs_probe()) ++idle.probes;
    REQUIRE(one.look(100ms, idle).empty());
  }
  CHECK(idle.probes == 1);
}

TEST_CASE("brokers are slow if a member cannot join its group although they respond to probes") {
  watching one;
  outage::signs joining{.answers = 1, .awaited = true, .pause = 5s, .brokers = {1}, .is_stalled = true};
  (void)one.look(200ms, joining);
  joining.failures = 1;
  for (int step = 0; step < 100; ++step) {
    if (one.seen.needs_probe()) ++joining.probes;
    (void)one.look(100ms, joining);
  }
  CHECK(one.seen.lasts());
  CHECK(one.seen.why() == outage::cause::slow);
}

TEST_CASE("the time in which brokers only lack a topic is no outage, even after the stall has ended") {
  watching one;
  (void)one.look(100ms, {.answers = 1, .awaited = true});
  const outage::signs deleted{
      .answers = 1, .awaited = true, .failures = 1, .is_cut_off = true, .is_stalled = true, .lacks_topics = true};
  CHECK(one.look(10s, deleted).empty());
  CHECK(one.look(1s, {.answers = 1, .awaited = true, .failures = 1}).empty());
}
