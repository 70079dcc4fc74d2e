// SPDX-License-Identifier: Apache-2.0
#include "cli/session/send_window.hpp"

#include <deque>
#include <functional>
#include <utility>

#include "support/catch.hpp"

namespace kafka::cli {
namespace {

using namespace std::chrono_literals;

/// A file that is sent through a window, in steps of 10 ms.
struct windowed_load {
  std::chrono::milliseconds delivery_timeout = 120s;
  std::uint64_t record_bytes = 1000;
  std::uint64_t total_bytes = 30'000'000;
  /// How many bytes brokers can have acknowledged by this time.
  std::function<double(double seconds)> capacity = [](double) { return 1e18; };
  std::chrono::milliseconds round_trip = 10ms;
  /// How much unused capacity is kept while nothing is pending.
  double burst = 1e18;

  std::chrono::milliseconds elapsed{};
  std::chrono::milliseconds longest_wait{};

  void run() {
    send_window window(delivery_timeout);
    std::deque<std::chrono::milliseconds> pending;
    std::uint64_t finished = 0;
    const auto seconds = [this] { return std::chrono::duration<double>(elapsed).count(); };
    for (double credit = 0, offered = 0; finished * record_bytes < total_bytes; elapsed += 10ms) {
      credit += capacity(seconds()) - std::exchange(offered, capacity(seconds()));
      while (!pending.empty() && pending.front() + round_trip <= elapsed &&
             credit >= static_cast<double>(record_bytes)) {
        credit -= static_cast<double>(record_bytes);
        longest_wait = std::max(longest_wait, elapsed - pending.front());
        pending.pop_front();
        ++finished;
      }
      if (pending.empty() && elapsed > 0ms) credit = std::min(credit, burst);
      while ((finished + pending.size()) * record_bytes < total_bytes &&
             (!window.is_due() || window.has_room(finished, send_window::clock::time_point(1h + elapsed)))) {
        window.add(record_bytes);
        pending.push_back(elapsed);
      }
      if (elapsed > 3h) FAIL("the load does not end");
    }
  }
};

TEST_CASE("a file fills a slow link, and its records wait for less than half of the delivery timeout") {
  const auto [rate, timeout] = GENERATE(table<double, std::chrono::milliseconds>(
      {{12'500, 120s}, {125'000, 120s}, {2e6, 120s}, {2e6, 7500ms}, {125'000, 5s}}));
  windowed_load load{.delivery_timeout = timeout, .record_bytes = GENERATE(500U, 100'000U), .burst = 0};
  load.capacity = [per_second = rate](double seconds) { return per_second * seconds; };
  load.run();
  CHECK(load.longest_wait < timeout / 2);
  CHECK(std::chrono::duration<double>(load.elapsed).count() < 1.02 * 30e6 / rate);
}

TEST_CASE("the burst that a quota allows at first does not make records expire") {
  windowed_load load{.capacity = [](double seconds) { return 125'000 * (10 + seconds); }};
  load.run();
  CHECK(load.longest_wait < 20s);
}

TEST_CASE("on a fast link, the window about doubles with every round trip, even if that takes seconds") {
  windowed_load load{.round_trip = GENERATE(100ms, 5000ms)};
  load.run();
  CHECK(load.elapsed < 9 * load.round_trip);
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
  CHECK(fill() == 2 * first);
  now += 1min;
  CHECK(fill() == first);
}

}  // namespace
}  // namespace kafka::cli
