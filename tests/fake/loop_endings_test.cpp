// SPDX-License-Identifier: Apache-2.0
// Stop tokens and stop_timeout in each loop of a group, and what the parallel loops do about slow keys and backlogs.
#include <atomic>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>

#include "fake/any_loop.hpp"
#include "fake/async_scene.hpp"
#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;
using task = boost::asio::awaitable<void>;

task wait_for(std::chrono::milliseconds time) {
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor, time);
  co_await timer.async_wait(boost::asio::use_awaitable);
}

TEST_CASE_METHOD(any_loop, "a stop triggers the token of a handler that blocks, whose record is then read again") {
  with_each_loop();
  const bool throws = GENERATE(false, true);
  CAPTURE(+how, throws);
  takes_token = true;
  handler = [&](const record_view& record, const std::stop_token& token) {
    if (record.value() != "a2") return;
    until([&] { return token.stop_requested(); });
    if (throws) throw std::runtime_error("interrupted");
  };
  append({"a1"});
  start();
  REQUIRE(until([&] { return stored() == 1; }));
  append({"a2", "a3"});
  REQUIRE(until([&] { return calls("a2") == 1; }));
  const auto stopped = std::chrono::steady_clock::now();
  finish();
  CHECK(std::chrono::steady_clock::now() - stopped < 1s);
  CHECK(result == error());
  CHECK(stored() == 1);
  if (is_processor()) CHECK(values_in("copy") == values{"a1"});
}

TEST_CASE_METHOD(any_loop,
                 "a revocation or a loss triggers the token of a handler that blocks, and the next is fresh") {
  with_each_loop();
  const bool is_lost = GENERATE(false, true);
  CAPTURE(+how, is_lost);
  takes_token = true;
  config.session_timeout = 6s;  // the group still waits for the lost member
  std::atomic<int> triggered = 0;
  handler = [&](const record_view&, const std::stop_token& token) {
    if (triggered == 0) triggered += until([&] { return token.stop_requested(); });
  };
  append({"a1"});
  start();
  REQUIRE(until([&] { return calls("a1") == 1; }));
  if (is_lost) {
    cluster.control(
        api_key::heartbeat, [](fake_request& request) { return request.fail(broker_errc::unknown_member_id); }, 1);
  } else {
    consumer other = member();
    (void)other.poll(1s);
  }
  REQUIRE(until([&] { return triggered == 1; }, 2s));
  CHECK(until([&] { return stored() == 1; }));
  CHECK(calls("a1") == 2);
  finish();
}

TEST_CASE_METHOD(async_scene, "a revocation triggers only its own tokens, and the partitions that stay go on") {
  protocol = group_protocol::consumer;
  const bool is_async = GENERATE(false, true);
  for (const std::int32_t partition : {0, 1}) cluster.append("t", partition, {{.key = std::to_string(partition)}});
  std::atomic<int> slow = 0;
  std::atomic<int> moved = -1;
  std::atomic<int> triggered = 0;
  std::atomic<bool> is_over = false;
  const auto keeps_waiting = [&](const record_view& record, const std::stop_token& token) {
    if (token.stop_requested() && !is_over && moved.exchange(record.partition()) != record.partition()) ++triggered;
    return !is_over;
  };
  std::atomic<int> quick = 0;
  std::optional<async::consumer> reader;
  std::jthread threads;
  if (is_async) {
    reader.emplace(context, settings()).subscribe({"t"});
    const auto each = [&](const record_view& record, const std::stop_token& token) -> task {
      if (record.offset() > 0) co_return void(++quick);
      for (++slow; keeps_waiting(record, token);) co_await wait_for(10ms);
    };
    reader->async_run(4, each, new_call().handler());
  } else {
    threads = std::jthread([&](const std::stop_token& stop) {
      const auto each = [&](const record_view& record, const std::stop_token& token) {
        if (record.offset() > 0) return void(++quick);
        ++slow;
        until([&] { return !keeps_waiting(record, token); });
      };
      member().run_parallel(4, each, stop);
    });
  }
  CHECK(run_until([&] { return slow == 2; }));
  consumer other = member();
  CHECK(run_until([&] { return (void)other.poll(1ms), moved >= 0; }));
  const auto begun = std::chrono::steady_clock::now();
  for (const std::int32_t partition : {0, 1}) cluster.append("t", partition, {{.key = "quick"}});
  CHECK(run_until([&] { return quick == 1; }));
  CHECK(std::chrono::steady_clock::now() - begun < 2s);
  CHECK(triggered == 1);
  CHECK(other.assigned().empty());
  is_over = true;
  CHECK(run_until([&] { return (void)other.poll(1ms), other.assigned().size() == 1; }));
}

TEST_CASE_METHOD(any_loop, "a processor that is stopped during a commit starts no further handler") {
  how = processor;
  handler = [](const record_view&, const std::stop_token&) { pass(150ms); };  // the transaction is then due
  std::atomic<bool> is_committing = false;
  cluster.control(
      api_key::end_txn, [&](fake_request& request) { return is_committing = true, request.delay(500ms); }, 1);
  append({"a1", "a2"});
  start();
  REQUIRE(until([&] { return is_committing.load(); }));
  finish();
  CHECK(result == error());
  CHECK(handled() == values{"a1"});
  CHECK(stored() == 1);
}

TEST_CASE_METHOD(any_loop, "at stop_timeout, finished records are committed although a thread's handler is stuck") {
  how = GENERATE(run, run_parallel);
  const bool fails = how == run_parallel && GENERATE(false, true);
  CAPTURE(+how, fails);
  config.loop_commit_interval = 1h;
  config.stop_timeout = 2s;
  handler = [&](const record_view& record, const std::stop_token&) {
    if (record.value() == "stuck") until([&] { return is_released.load(); });
    if (record.value() == "fails") throw std::runtime_error("out of paper");
  };
  append({"a1"});
  start();
  REQUIRE(until([&] { return stored() == 1; }));
  append({"a2", "stuck"});
  REQUIRE(until([&] { return calls("stuck") == 1; }));
  fails ? append({"fails"}, 1) : stop();
  pass(1s);
  CHECK(stored() == 1);
  CHECK(until([&] { return stored() == 2; }, 2s));
  CHECK_FALSE(has_ended);
}

TEST_CASE_METHOD(async_scene, "at stop_timeout, async_run cancels its handlers, whose records get no letter") {
  const auto [concurrency, fails] = GENERATE(table<int, bool>({{1, false}, {4, false}, {4, true}}));
  CAPTURE(concurrency, fails);
  cluster.create_topic("dead");
  producer writer(producing());
  consumer_config config = settings();
  config.stop_timeout = 2s;
  config.on_failure.dead_letters = dead_letters_to(writer, "dead");
  cluster.append("t", 0, {{.value = "protected"}, {.value = "stuck"}});
  bool is_stuck = false;
  const auto each = [&](const record_view& record) -> task {
    if (record.value() == "fails") throw error(client_errc::authentication_failed);
    if (record.value() == "protected") {
      co_await boost::asio::this_coro::throw_if_cancelled(false);
      co_return co_await boost::asio::this_coro::reset_cancellation_state(boost::asio::disable_cancellation());
    }
    is_stuck = true;
    for (int turn = 0; turn < 2; ++turn) {
      try {
        co_await wait_for(1h);  // the second throws at once, unless that was turned off
      } catch (const boost::system::system_error&) {
        if (turn == 1) throw;
      }
    }
  };
  async::consumer reader(context, config);
  reader.subscribe({"t"});
  call& loop = new_call();
  reader.async_run(concurrency, each, loop.failure, loop.handler());
  REQUIRE(run_until([&] { return is_stuck; }));
  const auto stopped = std::chrono::steady_clock::now();
  fails ? void(cluster.append("t", 1, {{.value = "fails"}})) : reader.stop();
  CHECK(await(loop).failure.code() == (fails ? error(client_errc::authentication_failed) : error()).code());
  CHECK(std::chrono::steady_clock::now() - stopped >= 2s);
  CHECK(std::chrono::steady_clock::now() - stopped < 3s);
  CHECK(run_until([&] { return stored() == 1; }));
  CHECK(cluster.end_offset("dead", 0) == 0);
}

TEST_CASE_METHOD(any_loop, "a stuck key holds up its partition once the stored progress is full, and nothing repeats") {
  with_both_parallel_loops();
  const int period = GENERATE(2, 5);
  CAPTURE(+how, period);
  values all{"a!"};
  for (int index = 1; index < 3000; ++index) all.push_back((index % period == 0 ? "a" : "b") + std::to_string(index));
  append(all);
  config.on_failure = {.attempts = 2, .backoff = 1h};
  handler = [&](const record_view& record, const std::stop_token&) {
    if (record.offset() == 0 && !is_released) throw std::runtime_error("not yet");
  };
  start();
  pass(5s);
  CHECK(handled().size() > 300);
  CHECK(handled().size() < 2000);
  finish();
  is_released = true;
  start();
  REQUIRE(until([&] { return stored() == 3000; }));
  CHECK(handled().size() == 3000);
}

TEST_CASE("one large record does not let the backlogs of its topic fill the prefetch budget of a parallel loop") {
  fake_cluster cluster;
  cluster.create_topic("busy", 32);
  cluster.append("busy", 0, {{.value = std::string(200'000, 'v')}});
  const std::vector<fake_record> batch(8, {.value = std::string(1000, 'v')});
  for (int count = 0; count < 32 * 60; ++count) cluster.append("busy", count % 32, batch);
  consumer reader({.bootstrap_servers = cluster.bootstrap_servers(), .prefetch_bytes_max = 8 << 20});
  reader.assign_topics({"busy"}, position::oldest());
  std::atomic<int> handled = 0;
  std::size_t used = 0;
  reader.run_parallel(2, [&](const record_view&) {
    any_loop::pass(5ms);
    if (++handled != 400) return;
    used = reader.metrics().prefetch_bytes_used;
    reader.stop();
  });
  CHECK(used < 6 << 20);
}

TEST_CASE_METHOD(any_loop, "a backlog does not delay the record of a quiet partition in the parallel loops") {
  with_both_parallel_loops();
  CAPTURE(+how);
  config.processing_order = processing_order::none;
  config.prefetch_bytes_max = 1 << 20;
  for (int batch = 0; batch < 300; ++batch) append(values(100, std::string(100, 'b')));
  handler = [](const record_view&, const std::stop_token&) { pass(1ms); };
  start();
  REQUIRE(until([&] { return stored() > 1000; }));
  append({"quiet"}, 1);
  CHECK(until([&] { return calls("quiet") == 1; }, 300ms));
  finish();
  CHECK(stored() < 20'000);
}

}  // namespace
}  // namespace kafka
