// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/outages/outage_reporter.hpp"

#include "client/cluster/outages/stall_clock.hpp"
#include "support/catch.hpp"
#include "unit/start_time.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;
using subject = outage::subject;

using test::start;

error moved(const std::string& broker) {
  return {broker_errc::not_leader_or_follower, "Fetch to " + broker};
}

TEST_CASE("a problem is reported once after it has persisted, and so is its end") {
  outage_reporter watch;
  const error why(broker_errc::coordinator_load_in_progress);
  watch.observe(subject::group, why, start);
  CHECK(watch.take(start + 4s).empty());
  REQUIRE(watch.take(start + 5s).size() == 1);
  watch.observe(subject::group, why, start + 1h);
  CHECK(watch.take(start + 1h).empty());
  watch.observe(subject::group, error(), start + 2h);
  const std::vector<outage> over = watch.take(start + 2h);
  REQUIRE(over.size() == 1);
  CHECK_FALSE(over[0].why);
}

TEST_CASE("a problem counts as reported from its report until it ends") {
  outage_reporter watch;
  watch.observe(subject::brokers, error(client_errc::connect_failed), start);
  CHECK_FALSE(watch.has_reported(subject::brokers));
  REQUIRE(watch.take(start + 2s).size() == 1);
  CHECK(watch.has_reported(subject::brokers));
  CHECK_FALSE(watch.has_reported(subject::group));
  watch.observe(subject::brokers, error(), start + 3s);
  CHECK_FALSE(watch.has_reported(subject::brokers));
}

TEST_CASE("an outage that was reported is reported once more when authentication turns out to be the cause") {
  outage_reporter watch;
  watch.observe(subject::brokers, error(client_errc::connection_lost), start);
  REQUIRE(watch.take(start + 2s).size() == 1);
  watch.observe(subject::brokers, error(client_errc::authentication_failed), start + 3s);
  const std::vector<outage> again = watch.take(start + 3s);
  REQUIRE(again.size() == 1);
  CHECK(again[0].why == client_errc::authentication_failed);
  watch.observe(subject::brokers, error(client_errc::connection_lost), start + 4s);
  watch.observe(subject::brokers, error(client_errc::authentication_failed), start + 5s);
  CHECK(watch.take(start + 1h).empty());
}

TEST_CASE("a problem that has already persisted is reported immediately") {
  outage_reporter watch;
  watch.observe(subject::group, error(client_errc::timed_out), start, true);
  CHECK(watch.take(start).size() == 1);
}

TEST_CASE("a repeated request reports the problem again, but not earlier than the first time") {
  outage_reporter watch;
  watch.observe(subject::topics, {{"t", error(broker_errc::unknown_topic_or_partition)}}, start);
  REQUIRE(watch.take(start + 2s).size() == 1);
  watch.ask_again(start + 10s);
  CHECK(watch.take(start + 11s).empty());
  CHECK(watch.take(start + 12s).size() == 1);
}

TEST_CASE("a stall ends when the last reported partition makes progress") {
  outage_reporter watch;
  watch.observe(subject::stalled, {{"t-0", moved("b1")}, {"t-1", moved("b1")}}, start);
  REQUIRE(watch.take(start).size() == 1);
  watch.observe(subject::stalled, {{"t-1", moved("b1")}}, start + 1s);
  CHECK(watch.take(start + 1s).empty());
  watch.observe(subject::stalled, outage_reporter::findings{}, start + 2s);
  const std::vector<outage> over = watch.take(start + 2s);
  REQUIRE(over.size() == 1);
  CHECK_FALSE(over[0].why);
}

TEST_CASE("partitions that are stalled for the same reason are reported in one error") {
  outage_reporter watch;
  watch.observe(subject::stalled, {{"t-0", moved("one")}, {"t-1", moved("two")}, {"t-2", moved("one")}}, start);
  const std::vector<outage> reported = watch.take(start);
  REQUIRE(reported.size() == 2);
  CHECK(reported[0].why == broker_errc::not_leader_or_follower);
  CHECK(reported[0].why.cause() == "no progress in t-0, t-2: Fetch to one");
  CHECK(reported[1].why.cause() == "no progress in t-1: Fetch to two");
  watch.observe(subject::stalled, outage_reporter::findings(), start + 1s);
  CHECK(watch.take(start + 1s).size() == 1);
}

TEST_CASE("a stall lasts from check to check, and any progress ends it") {
  stall_clock clock;
  clock.check(true, 0, 1s);
  CHECK(clock.lasts() == 0s);
  clock.check(true, 0, 1s);
  clock.check(true, 0, 1s);
  CHECK(clock.lasts() == 2s);
  SECTION("nothing is waited for any more") {
    clock.check(false, 0, 1s);
    clock.check(true, 0, 1s);
  }
  SECTION("something went on") {
    clock.check(true, 1, 1s);
  }
  CHECK(clock.lasts() == 0s);
}

TEST_CASE("time during which the process was suspended does not count as a stall") {
  stall_clock clock;
  clock.check(true, 0, 1s);
  clock.check(true, 0, 1h);
  CHECK(clock.lasts() == 2s);
}

}  // namespace
}  // namespace kafka::client
