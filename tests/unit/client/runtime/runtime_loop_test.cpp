// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/runtime_loop.hpp"

#include <functional>
#include <future>
#include <string>
#include <thread>

#include "support/catch.hpp"

namespace kafka::client {
namespace {

/// A loop and its thread.
class attended_loop {
 public:
  explicit attended_loop(bool quiet = true) : quiet_(quiet) {}
  ~attended_loop() {
    loop.end();
    loop.attend();
    thread_.join();
  }

  /// Runs a handler from another thread and tells which thread that was.
  std::thread::id run_one(std::function<void()> handler = [] {}) {
    std::promise<std::thread::id> ran;
    loop.executor()->post([&] {
      handler();
      ran.set_value(std::this_thread::get_id());
    });
    loop.attend();
    return ran.get_future().get();
  }
  /// As a caller that comes back after each outcome: sooner or later the thread has stepped aside when it does.
  void run_here(const std::function<bool()>& begin, const std::function<bool()>& over) {
    while (!loop.run_here(begin, over)) (void)run_one([this] { loop.expect_call(); });
  }
  [[nodiscard]] std::thread::id thread() const { return thread_.get_id(); }

  runtime_loop loop;

 private:
  const bool quiet_;
  std::thread thread_{[this] { loop.run([this] { return quiet_; }); }};
};

TEST_CASE("a handler's post runs before a later post from another thread") {
  runtime_loop loop;
  std::string order;
  loop.executor()->post([&] {
    loop.executor()->post([&] { order += "first "; });
    std::thread([&] { loop.executor()->post([&] { order += "second"; }); }).join();
  });
  loop.end();
  loop.run([] { return false; });
  CHECK(order == "first second");
}

TEST_CASE("a caller that comes back runs the loop itself, until it has its outcome") {
  attended_loop tested;
  std::thread::id ran_by;
  bool ran_more = false;
  tested.run_here(
      [&] {
        tested.loop.executor()->post([&] { ran_by = std::this_thread::get_id(); });
        return true;
      },
      [&] { return ran_by != std::thread::id(); });
  REQUIRE(ran_by == std::this_thread::get_id());
  REQUIRE(tested.run_one([&] { ran_more = tested.loop.inside(); }) == tested.thread());
  REQUIRE(ran_more);
  REQUIRE_FALSE(tested.loop.inside());
}

TEST_CASE("a caller that could not begin leaves the loop to its thread") {
  attended_loop tested;
  bool refused = false;
  while (!refused) {
    (void)tested.run_one([&] { tested.loop.expect_call(); });
    REQUIRE_FALSE(tested.loop.run_here([&] { return !(refused = true); }, [] { return true; }));
  }
  REQUIRE(tested.run_one() == tested.thread());
}

TEST_CASE("the thread of a loop where something is under way does not step aside") {
  attended_loop tested(false);
  for (int call = 0; call < 100; ++call) {
    REQUIRE(tested.run_one([&] { tested.loop.expect_call(); }) == tested.thread());
    REQUIRE_FALSE(tested.loop.run_here([] { return true; }, [] { return true; }));
  }
}

TEST_CASE("what others post while a caller runs the loop is run by the caller, and later by the thread again") {
  attended_loop tested;
  std::thread::id first;
  tested.run_here(
      [&] {
        std::thread([&] {
          tested.loop.executor()->post([&] { first = std::this_thread::get_id(); });
          tested.loop.attend();
        }).join();
        return true;
      },
      [&] { return first != std::thread::id(); });
  REQUIRE(first == std::this_thread::get_id());
  REQUIRE(tested.run_one() == tested.thread());
}

TEST_CASE("a caller may stay in the loop for longer than its thread's patience") {
  attended_loop tested;
  const auto timer = tested.loop.executor()->make_timer();
  bool over = false;
  tested.run_here(
      [&] {
        timer->wait_until(std::chrono::steady_clock::now() + 5 * runtime_loop::patience, [&](bool) { over = true; });
        return true;
      },
      [&] { return over; });
  REQUIRE(tested.run_one() == tested.thread());
}

TEST_CASE("a caller in a loop that ends comes out of it") {
  attended_loop tested;
  tested.run_here([&] { return tested.loop.end(), true; }, [] { return false; });
  REQUIRE(tested.loop.has_ended());
}

}  // namespace
}  // namespace kafka::client
