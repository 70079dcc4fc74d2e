// SPDX-License-Identifier: Apache-2.0
#include "client/engine/sending/outage_watch.hpp"

#include "client/cluster/broker_directory.hpp"
#include "client/engine/sending/waiting_records.hpp"
#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

/// One record waits for buffer space.
struct watched_backlog {
  watched_backlog() { waiting.add(std::make_shared<waiting_record>(message{.topic = "t"}, nullptr)); }

  bool is_outage_after(std::chrono::milliseconds time) {
    watch.check(waiting, true, brokers, now);
    for (const steady_time end = now + time; now < end;) {
      now += outage_watch::check_interval;
      watch.check(waiting, true, brokers, now);
    }
    return !watch.outage_of("t").empty();
  }
  void fail(std::int32_t node_id, client_errc why = client_errc::connect_failed) {
    REQUIRE(brokers.acquire(node_id, lane::control, now, out) == broker_directory::state::connecting);
    brokers.closed(out.open.back().connection, error(why), now, out);
  }

  steady_time now{1h};
  broker_directory brokers{{}, {{-1, "a", 1, {}}, {-2, "b", 2, {}}}, 7};
  network_actions out;
  waiting_records waiting;
  outage_watch watch;
};

TEST_CASE_METHOD(watched_backlog, "a full buffer is an outage only after eight seconds without an acknowledgement") {
  CHECK_FALSE(is_outage_after(7s));
  watch.on_delivery();
  CHECK_FALSE(is_outage_after(7s));
  CHECK(is_outage_after(1s));
  watch.on_delivery();
  CHECK_FALSE(is_outage_after(0s));
}

TEST_CASE_METHOD(watched_backlog, "a busy executor or a throttling broker causes no outage") {
  CHECK_FALSE(is_outage_after(1s));
  now += 30s;
  CHECK_FALSE(is_outage_after(1s));
  brokers.throttled({-1, lane::produce}, now, now + 30s, out);
  CHECK_FALSE(is_outage_after(35s));
  CHECK(is_outage_after(5s));
}

TEST_CASE_METHOD(watched_backlog, "failed connections are an outage at once only if no broker can be reached now") {
  fail(-1);
  CHECK_FALSE(is_outage_after(0s));
  SECTION("the other broker fails too") {
    fail(-2);
    CHECK(is_outage_after(0s));
    CHECK(is_outage_after(2s));
  }
  SECTION("it only loses a connection") {
    fail(-2, client_errc::connection_lost);
    CHECK_FALSE(is_outage_after(0s));
  }
  SECTION("it is only slow") {
    fail(-2, client_errc::request_timed_out);
    CHECK_FALSE(is_outage_after(0s));
  }
  SECTION("both failed long ago") {
    fail(-2);
    now += 1min;
    CHECK_FALSE(is_outage_after(1s));
  }
}

}  // namespace
}  // namespace kafka::client
