// SPDX-License-Identifier: Apache-2.0
#include "client/produce/produce_flow.hpp"

#include <algorithm>
#include <chrono>
#include <deque>
#include <utility>

#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;
using std::chrono::milliseconds;

/// A broker that handles one request at a time, and a producer that has a request for it every 5 ms. A request of half
/// a megabyte or more is full.
struct modelled_broker {
  explicit modelled_broker(std::size_t requests_max = 5)
      : flow({30s, 1'000'000, 32U << 20U, requests_max, requests_max}) {}

  struct response {
    std::uint64_t request = 0;
    steady_time sent_at, arrives_at;
  };

  /// Returns the longest time until a response that arrived meanwhile.
  milliseconds run_for(milliseconds time) {
    steady_time::duration longest{};
    sent = 0;
    longest_pause = {};
    for (const steady_time end = now + time; now < end; now += 5ms) {
      for (; !pending.empty() && pending.front().arrives_at <= now; pending.pop_front()) {
        flow.on_ended(pending.front().request, produce_flow::ending::completed, now);
        longest = std::max(longest, now - pending.front().sent_at);
      }
      const bool is_small = request_bytes < 500'000;
      if (flow.next_request({}, is_small, now) > now || !flow.takes_bytes(0, request_bytes)) continue;
      flow.on_sent(++last_request, {1, is_small ? 1U : 0U, request_bytes}, now);
      longest_pause = std::max(longest_pause, now - std::exchange(last_sent_at, now));
      busy_until = std::max(busy_until, now) + service;
      pending.push_back({last_request, now, busy_until + round_trip});
      ++sent;
    }
    return std::chrono::duration_cast<milliseconds>(longest);
  }

  milliseconds service{}, round_trip{};
  std::size_t request_bytes = 100;
  produce_flow flow;
  steady_time now{1h}, busy_until{}, last_sent_at = now;
  steady_time::duration longest_pause{};
  std::deque<response> pending;
  std::uint64_t last_request = 0;
  int sent = 0;
};

struct broker_without_limit : modelled_broker {
  broker_without_limit() : modelled_broker(1000) {}
};

TEST_CASE_METHOD(modelled_broker, "a slow broker has one request waiting, however long that lasts") {
  service = GENERATE(100ms, 200ms, 1000ms, 3000ms);
  run_for(10 * service);
  CHECK(run_for(600s) <= 2 * service);
  CHECK(sent >= 600s / service - 1);
  CHECK(flow.service_time() == service);
}

TEST_CASE_METHOD(modelled_broker, "a slow broker does not count as distant if its first response takes longer") {
  service = 200ms;
  busy_until = now + 100ms;
  run_for(3s);
  CHECK(run_for(10s) <= 2 * service);
}

TEST_CASE_METHOD(modelled_broker, "a distant broker gets five requests per round trip, at equal distances") {
  round_trip = GENERATE(50ms, 100ms, 500ms);
  run_for(10 * round_trip);
  CHECK(run_for(100s) == round_trip);
  CHECK(sent == 5 * (100s / round_trip));
  CHECK(longest_pause == round_trip / 5);
}

TEST_CASE_METHOD(broker_without_limit,
                 "without a limit, a distant broker gets every request at once, and does not count as slow") {
  round_trip = GENERATE(30ms, 100ms, 500ms);
  run_for(10 * round_trip);
  CHECK(run_for(100s) == round_trip);
  CHECK(sent == 100s / 5ms);
  CHECK(flow.slowness(now) == 0ms);
}

TEST_CASE_METHOD(modelled_broker,
                 "closed batches gather briefly after a request that was not full, but not after a response") {
  const produce_flow::amount unfilled{1, 1, 250'000};
  flow.on_sent(1, unfilled, now);
  flow.on_ended(1, produce_flow::ending::completed, now += 960ms);
  flow.on_sent(2, unfilled, now += 1ms);
  CHECK(flow.next_request({}, false, now) == now + 30ms);
  CHECK(flow.next_request(unfilled, false, now) == now);
  flow.on_sent(3, unfilled, now += 959ms);
  flow.on_ended(2, produce_flow::ending::completed, now += 1ms);
  CHECK(flow.next_request({}, false, now) == now);
}

TEST_CASE_METHOD(modelled_broker, "a distant broker that becomes slow has five requests waiting, and then two") {
  round_trip = 100ms;
  run_for(10s);
  service = 500ms;
  CHECK(run_for(10s) <= 5 * service + round_trip);
  CHECK(run_for(60s) <= 4 * service);
  CHECK(flow.small_requests_limit() <= 2);
}

TEST_CASE_METHOD(broker_without_limit,
                 "a broker that becomes slow gets few requests, and is fast again after it recovers") {
  run_for(10s);
  service = 1s;
  CHECK(run_for(60s) <= 5 * service);
  CHECK(flow.slowness(now) >= service);
  service = 0ms;
  run_for(3s);
  CHECK(flow.slowness(now) <= 5ms);
}

TEST_CASE_METHOD(broker_without_limit, "a distant broker that stops gets few more requests than it had in flight") {
  round_trip = GENERATE(100ms, 300ms);
  run_for(10s);
  const std::size_t before = flow.in_flight().requests;
  service = 60s;
  run_for(5s);
  CHECK(flow.in_flight().requests <= before * 5 / 4 + 5);
}

TEST_CASE_METHOD(modelled_broker, "a broker that has moved further away gets five requests again") {
  round_trip = GENERATE(0ms, 20ms, 100ms, 150ms, 180ms);
  run_for(10s);
  round_trip = 300ms;
  run_for(25 * round_trip);
  run_for(10 * round_trip);
  CHECK(sent == 50);
}

TEST_CASE_METHOD(broker_without_limit, "a broker that has moved far away gets every request at once within seconds") {
  run_for(10s);
  round_trip = 200ms;
  run_for(3s);
  run_for(10s);
  CHECK(sent == 10s / 5ms);
}

TEST_CASE_METHOD(modelled_broker, "a broker that does not respond counts as slower and slower") {
  run_for(1s);
  service = 60s;
  run_for(5s);
  CHECK(flow.slowness(now) > 4s);
}

TEST_CASE_METHOD(modelled_broker, "the bytes in flight arrive well within the request timeout, and fill a fast link") {
  request_bytes = 1'000'000;
  SECTION("at 1 Mbit/s") {
    service = 8s;
    CHECK(run_for(600s) <= 16s);
    CHECK(sent >= 600 / 8);
  }
  SECTION("at 100 MB/s") {
    service = 10ms;
    round_trip = 100ms;
    run_for(2s);
    run_for(10s);
    CHECK(sent >= 990);
  }
}

TEST_CASE_METHOD(modelled_broker, "only a large request that timed out gets more time for its next attempt") {
  const auto [bytes, time] = GENERATE(std::pair{1'000'000U, 60s}, std::pair{1000U, 0s});
  CHECK(flow.transfer_time(bytes, true, now) == 0s);
  flow.on_sent(1, {1, 1, bytes}, now);
  flow.on_ended(1, produce_flow::ending::timed_out, now + 30s);
  CHECK(flow.transfer_time(bytes, true, now + 30s) == time);
  CHECK(flow.transfer_time(bytes, false, now + 30s) == 0s);
}

TEST_CASE_METHOD(modelled_broker, "after a slow transfer, only the requests that follow soon get more time") {
  flow.on_sent(1, {1, 1, 1'000'000}, now);
  flow.on_ended(1, produce_flow::ending::completed, now + 25s);
  CHECK(flow.transfer_time(1'000'000, false, now + 25s) == 50s);
  CHECK(flow.transfer_time(1'000'000, false, now + 60s) == 0s);
}

}  // namespace
}  // namespace kafka::client
