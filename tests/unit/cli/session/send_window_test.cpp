// SPDX-License-Identifier: Apache-2.0
#include "cli/session/send_window.hpp"

#include <algorithm>
#include <cmath>
#include <deque>
#include <functional>
#include <utility>

#include "support/catch.hpp"

namespace kafka::cli {
namespace {

using namespace std::chrono_literals;

/// A property of the link by the seconds since the start.
using course = std::function<double(double)>;

course always(double value) {
  return [value](double) { return value; };
}
course changing(double before, double at, double after) {
  return [=](double now) { return now < at ? before : after; };
}

/// A file that goes through a window, a producer with five requests in flight, a link and a broker, in steps of 10 ms.
/// Times are in seconds and rates in bytes per second.
struct windowed_load {
  std::chrono::milliseconds delivery_timeout = 120s;
  std::uint64_t record_bytes = 1000;
  std::uint64_t total_bytes = 30'000'000;
  std::uint64_t request_bytes = 1'000'000;
  course bandwidth = always(1e9);
  course service_time = always(0);
  course round_trip = always(0.01);
  /// As in Kafka: ten seconds of it may be used at once, and the request that exceeds it is followed by a pause.
  double quota = 1e18;
  bool has_window = true;

  struct result {
    double elapsed = 0;
    double longest_wait = 0;
  };
  [[nodiscard]] result run() const;
};

windowed_load::result windowed_load::run() const {
  struct response {
    std::size_t records;
    double at;
    double pause;
  };
  send_window window(delivery_timeout);
  std::deque<double> pending;
  std::deque<response> in_flight;
  std::size_t unsent = 0;
  std::uint64_t finished = 0;
  std::chrono::milliseconds throttled{};
  double link_free_at = 0;
  double broker_free_at = 0;
  double quota_used_until = -10;
  result out;
  for (auto time = 0ms; finished * record_bytes < total_bytes; time += 10ms) {
    if (time > 3h) FAIL("the load does not end");
    const double now = out.elapsed = std::chrono::duration<double>(time).count();
    const send_window::clock::time_point clock(1h + time);
    for (; !in_flight.empty() && in_flight.front().at <= now; in_flight.pop_front()) {
      out.longest_wait = std::max(out.longest_wait, now - pending.front());
      pending.erase(pending.begin(), pending.begin() + static_cast<std::ptrdiff_t>(in_flight.front().records));
      finished += in_flight.front().records;
      throttled += std::chrono::milliseconds(std::llround(1000 * in_flight.front().pause));
      window.note_throttling(throttled, clock);
    }
    for (; (finished + pending.size()) * record_bytes < total_bytes && pending.size() * record_bytes < 32U << 20U &&
           (!has_window || !window.is_due() || window.has_room(finished, clock));
         ++unsent) {
      window.add(record_bytes);
      pending.push_back(now);
    }
    while (unsent > 0 && in_flight.size() < (finished == 0 ? 1U : 5U)) {
      const auto records = static_cast<std::size_t>(
          std::min<std::uint64_t>(unsent, (finished == 0 ? 1'000'000 : request_bytes) / record_bytes));
      // A batch that is not full waits while it may grow.
      if (records * record_bytes < request_bytes / 2 && in_flight.size() > 1) break;
      const auto bytes = static_cast<double>(records * record_bytes);
      unsent -= records;
      link_free_at = std::max(link_free_at, now);
      link_free_at += bytes / bandwidth(link_free_at);
      const double done = std::max(broker_free_at, link_free_at) + service_time(now);
      quota_used_until = std::max(quota_used_until, done - 10) + bytes / quota;
      broker_free_at = std::max(done, quota_used_until);
      in_flight.push_back({records, done + round_trip(now), broker_free_at - done});
    }
  }
  return out;
}

/// How much longer the load takes than if only the producer's buffer limits it.
double time_lost(windowed_load load) {
  const double windowed = load.run().elapsed;
  load.has_window = false;
  return windowed - load.run().elapsed;
}

TEST_CASE("a file fills a slow link, and its records wait for less than half of the delivery timeout") {
  const auto [rate, timeout] = GENERATE(table<double, std::chrono::milliseconds>(
      {{12'500, 120s}, {125'000, 120s}, {2e6, 120s}, {2e6, 7500ms}, {125'000, 5s}}));
  const windowed_load load{
      .delivery_timeout = timeout, .record_bytes = GENERATE(500U, 100'000U), .bandwidth = always(rate)};
  CAPTURE(rate, timeout.count(), load.record_bytes);
  const auto [elapsed, longest_wait] = load.run();
  CHECK(longest_wait < std::chrono::duration<double>(timeout).count() / 2);
  CHECK(elapsed < 1.02 * 30e6 / rate);
}

TEST_CASE("a file uses up a quota, and the burst that it allows at first does not make records expire") {
  const windowed_load load{.request_bytes = GENERATE(1'000'000U, 24'000'000U),
                           .round_trip = always(GENERATE(0.01, 0.3)),
                           .quota = GENERATE(8'000.0, 25'000.0, 60'000.0, 125'000.0, 220'000.0, 1e6)};
  CAPTURE(load.request_bytes, load.round_trip(0), load.quota);
  const auto [elapsed, longest_wait] = load.run();
  CHECK(longest_wait < 100);
  CHECK(elapsed < 1.02 * 30e6 / load.quota);
}

TEST_CASE(
    "with a distant or slow broker, the window costs a load about two responses, or less than a fifth of a long one") {
  const double time = GENERATE(0.1, 0.3, 1.0, 2.0);
  windowed_load load{.total_bytes = GENERATE(1'000'000U, 10'000'000U, 100'000'000U),
                     .request_bytes = GENERATE(1'000'000U, 4'000'000U)};
  const int kind = GENERATE(0, 1, 2);
  if (kind == 0) load.round_trip = always(time);
  if (kind == 1) load.round_trip = [time](double now) { return time * (0.7 + 0.3 * std::sin(1000 * now)); };
  if (kind == 2) load.service_time = always(time);
  CAPTURE(time, load.total_bytes, load.request_bytes, kind);
  CHECK(time_lost(load) < std::max(2.5 * time, load.run().elapsed / 6));
}

TEST_CASE("a load follows a link or broker that changes, and its records do not expire") {
  windowed_load load{.total_bytes = 100'000'000};
  const int kind = GENERATE(0, 1, 2, 3, 4);
  if (kind == 0) load.round_trip = changing(0.1, 1, 2);
  if (kind == 1) load.service_time = changing(0.1, 2, 3);
  if (kind == 2) load.service_time = changing(8, 60, 0.2);
  if (kind == 3) load.bandwidth = changing(1e6, 20, 125'000);
  if (kind == 4) load.bandwidth = changing(50'000, 30, 1e7);
  CAPTURE(kind);
  const auto [elapsed, longest_wait] = load.run();
  CHECK(longest_wait < 120);
  CHECK(time_lost(load) < 0.1 * elapsed);
}

TEST_CASE("after a pause of the input, the window has its first size again") {
  send_window window(120s);
  send_window::clock::time_point now(1h);
  std::uint64_t records = 0;
  const auto fill = [&] {
    const std::uint64_t finished = records;
    for (; !window.is_due() || window.has_room(finished, now); ++records) window.add(1000);
    return records - finished;
  };
  const std::uint64_t first = fill();
  now += 1ms;
  CHECK(fill() == 3 * first);
  now += 1min;
  CHECK(fill() == first);
}

}  // namespace
}  // namespace kafka::cli
