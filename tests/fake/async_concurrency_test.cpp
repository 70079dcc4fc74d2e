// SPDX-License-Identifier: Apache-2.0
// async::consumer::async_run with a concurrency.
#include <algorithm>
#include <atomic>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <stdexcept>

#include "fake/async_scene.hpp"
#include "support/heap_watch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

/// A member whose handlers wait while their offset is in `held`.
struct concurrent_loop : async_scene {
  using task = boost::asio::awaitable<void>;
  using offsets = std::vector<std::int64_t>;

  concurrent_loop() {
    config.fetch_wait_max = 10ms;
    config.log = [](log_level, std::string_view) {};
  }

  /// One record for each letter, which is its key.
  void append(std::string_view keys, std::int32_t partition = 0) {
    std::vector<fake_record> batch;
    for (const char key : keys) batch.push_back({.key = std::string(1, key), .value = "v"});
    cluster.append("t", partition, batch);
  }
  /// Records with keys of their own, in batches of 100.
  void append_many(int count, const std::string& value = "v") {
    std::vector<fake_record> batch;
    for (int index = 0; index < count; ++index) {
      batch.push_back({.key = std::to_string(index), .value = value});
      if (batch.size() == 100 || index + 1 == count) cluster.append("t", 0, std::exchange(batch, {}));
    }
  }

  async::consumer& join() {
    if (!reader) {
      reader.emplace(context, config);
      reader->subscribe({"t"});
    }
    return *reader;
  }
  call& run(std::size_t concurrency = 4) {
    call& out = new_call();
    join().async_run(concurrency, [this](const record_view& one) { return handle(one); }, out.failure, out.handler());
    return out;
  }
  task handle(const record_view& one) {
    const std::int64_t offset = one.offset();
    started.push_back(offset);
    boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
    while (held.contains(offset)) {
      timer.expires_after(10ms);
      co_await timer.async_wait(boost::asio::use_awaitable);
    }
    const auto action = actions.extract(offset);
    if (action) co_await action.mapped()();
    handled.push_back(one.value() == "v" ? one.offset() : -1);
  }
  static task wait(std::chrono::milliseconds time) {
    boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor, time);
    co_await timer.async_wait(boost::asio::use_awaitable);
  }

  void run_for(std::chrono::milliseconds time) {
    context.restart();
    context.run_for(time);
  }
  void await_handled(std::size_t count) {
    REQUIRE(run_until([&] { return handled.size() >= count; }));
  }
  void await_stored(std::int64_t offset) {
    REQUIRE(run_until([&] { return stored() == offset; }));
  }
  void close() {
    call& closing = new_call();
    reader->async_close(closing.handler());
    CHECK_FALSE(await(closing).code);
  }
  /// The offsets that run_parallel gets when it takes over, until the record at `last`.
  offsets take_over(std::int64_t last) {
    offsets out;
    consumer next = member();
    next.run_parallel(1, [&](const record_view& one) {
      out.push_back(one.offset());
      if (one.offset() == last) next.stop();
    });
    CHECK_FALSE(next.close());
    return out;
  }
  /// Adds a member that only polls, so that the group rebalances. It takes all partitions if this member is expelled.
  void add_member() {
    other.emplace(context, settings());
    other->subscribe({"t"});
    other->async_poll([](boost::system::error_code, const records&) {});
  }

  consumer_config config = settings();
  std::set<std::int64_t> held;
  std::map<std::int64_t, std::function<task()>> actions;
  offsets started;
  offsets handled;
  std::optional<async::consumer> reader;
  std::optional<async::consumer> other;
};

// --- order and commits

TEST_CASE_METHOD(concurrent_loop, "a slow handler of a concurrent async_run delays only its key and the commit") {
  with_both_protocols();
  config = settings();
  append("abcbdb");
  held = {1};
  call& loop = run();
  await_stored(1);
  run_for(2s);
  CHECK(handled == offsets{0, 2, 4});
  CHECK(stored() == 1);
  const std::vector<stall> slow = reader->metrics().slow_handlers;
  REQUIRE(slow.size() == 1);
  CHECK(mentions(slow[0].last_error, "offset 1"));
  held = {};
  await_stored(6);
  CHECK(handled == offsets{0, 2, 4, 1, 3, 5});
  reader->wakeup();
  append("a");
  await_stored(7);
  reader->stop();
  CHECK_FALSE(await(loop).code);
  CHECK_FALSE(await(run()).code);
}

TEST_CASE_METHOD(concurrent_loop, "async_run keeps as many handlers in progress as its concurrency, and no more") {
  append_many(20'000);
  std::size_t running = 0;
  std::size_t most = 0;
  std::size_t count = 0;
  std::chrono::steady_clock::time_point begun;
  const auto work = [&](const record_view&) -> task {
    if (most == 0) begun = std::chrono::steady_clock::now();
    most = std::max(most, ++running);
    co_await wait(1s);
    --running;
    ++count;
  };
  config.prefetch_bytes_max = 1 << 20;  // the partition is suspended and resumed several times
  join().async_run(2000, work, new_call().handler());
  while (count < 20'000) context.run_one();
  CHECK(most == 2000);
  CHECK(std::chrono::steady_clock::now() - begun < 11s);
}

TEST_CASE_METHOD(concurrent_loop, "processing_order decides which records of both parallel loops wait for a slow one") {
  using enum processing_order;
  const auto [order, passing] =
      GENERATE(table<processing_order, offsets>({{key, {1, 3}}, {partition, {}}, {none, {1, 2, 3, 4}}}));
  config.processing_order = order;
  cluster.append(
      "t", 0, {{.value = "v"}, {.key = "a", .value = "v"}, {.value = "v"}, {.key = "a", .value = "v"}, {.value = "v"}});
  if (GENERATE(true, false)) {
    held = {0};
    run(2);
    REQUIRE(run_until([&] { return !started.empty(); }));
    run_for(1s);
    held = {};
    await_handled(5);
  } else {
    std::mutex mutex;
    consumer blocking = member(config);
    blocking.run_parallel(2, [&](const record_view& one) {
      if (one.offset() == 0) until([] { return false; }, 1s);
      const std::lock_guard lock(mutex);
      handled.push_back(one.offset());
      if (handled.size() == 5) blocking.stop();
    });
  }
  CHECK(offsets(handled.begin(), std::ranges::find(handled, 0)) == passing);
}

TEST_CASE_METHOD(concurrent_loop, "with the order partition, a slow handler does not delay other partitions") {
  config.processing_order = processing_order::partition;
  append("ab");
  append("ab", 1);
  const auto work = [](const record_view& one) { return wait(one.partition() == 0 ? 1h : 0h); };
  join().async_run(4, work, new_call().handler());
  CHECK(run_until([&] { return stored(1) == 2; }));
  CHECK(stored(0) <= 0);
}

TEST_CASE_METHOD(concurrent_loop, "a commit in a concurrent handler does not pass an unfinished record") {
  append("abc");
  held = {1};
  actions[2] = [this] { return reader->async_commit(); };
  run();
  await_handled(2);
  CHECK(stored() == 1);
}

TEST_CASE_METHOD(concurrent_loop, "a concurrent async_run skips what run_parallel has processed beyond its commit") {
  append("abcad");
  consumer first = member();
  std::atomic<int> others = 0;
  const auto work = [&](const record_view& one) {
    if (one.offset() != 0) return void(++others);
    until([&] { return others == 3; });
    throw std::runtime_error("out of paper");
  };
  CHECK_THROWS(first.run_parallel(2, work));
  CHECK_FALSE(first.close());
  run();
  await_stored(5);
  CHECK(handled == offsets{0, 3});
}

// --- the end

TEST_CASE_METHOD(concurrent_loop, "stop and a partial cancellation finish the running handlers and start no others") {
  const bool stops = GENERATE(true, false);
  append("aabcd");
  held = {0, 2};
  call& loop = run(2);
  REQUIRE(run_until([&] { return started.size() == 2; }));
  stops ? reader->stop() : loop.cancel(boost::asio::cancellation_type::partial);
  run_for(1s);
  CHECK_FALSE(loop.is_over);
  held = {};
  CHECK(await(loop).code == (stops ? boost::system::error_code() : boost::asio::error::operation_aborted));
  CHECK(started == offsets{0, 2});
  await_stored(1);
  std::int64_t first = -1;
  reader->async_poll([&](boost::system::error_code, const records& found) { first = found.begin()->offset(); });
  REQUIRE(run_until([&] { return first >= 0; }));
  CHECK(first == 1);
}

TEST_CASE_METHOD(concurrent_loop, "after stop, a concurrent async_run leaves its gaps to the next owner") {
  append("aab");
  held = {0};
  call& loop = run();
  await_handled(1);
  reader->stop();
  run_for(1s);
  held = {};
  CHECK_FALSE(await(loop).code);
  CHECK(handled == offsets{2, 0});
  close();
  append("c");
  CHECK(take_over(3) == offsets{1, 3});
}

TEST_CASE_METHOD(concurrent_loop, "a terminal cancellation ends all handlers, and only their records come again") {
  append("abcbd");
  held = {1, 2};
  call& loop = run();
  await_handled(2);
  if (GENERATE(true, false)) loop.cancel(boost::asio::cancellation_type::partial);
  run_for(100ms);
  const auto cancelled = std::chrono::steady_clock::now();
  loop.cancel();
  CHECK(await(loop).code == boost::asio::error::operation_aborted);
  CHECK(std::chrono::steady_clock::now() - cancelled < 4s);
  CHECK(started == offsets{0, 1, 2, 4});
  held = {};
  run();
  await_stored(5);
  CHECK(handled == offsets{0, 4, 1, 2, 3});
}

TEST_CASE_METHOD(concurrent_loop, "a handler that disables cancellation does not protect later handlers") {
  append("aa");
  actions[0] = []() -> task {
    co_await boost::asio::this_coro::reset_cancellation_state(boost::asio::disable_cancellation());
  };
  held = {1};
  call& loop = run();
  await_handled(1);
  loop.cancel();
  CHECK(await(loop).code == boost::asio::error::operation_aborted);
}

TEST_CASE_METHOD(concurrent_loop,
                 "async_close cancels concurrent handlers, and the next owner skips finished records") {
  append("abcbd");
  held = {1};
  call& loop = run();
  await_handled(3);
  close();
  CHECK(await(loop).failure == client_errc::closed);
  CHECK(stored() == 1);
  append("e");
  CHECK(take_over(5) == offsets{1, 3, 5});
}

TEST_CASE_METHOD(concurrent_loop, "a concurrent handler may await async_close, which cancels only the others") {
  append("abc");
  held = {1};
  actions[2] = [this] { return reader->async_close(); };
  CHECK(await(run()).failure == client_errc::closed);
  CHECK(handled == offsets{0, 2});
  CHECK(stored() == 1);
}

TEST_CASE_METHOD(concurrent_loop, "destroying the consumer cancels concurrent handlers, also from one of them") {
  append("abac");
  held = {0};
  const bool is_inside = GENERATE(true, false);
  if (is_inside) actions[1] = [this]() -> task { co_return reader.reset(); };
  call& loop = run();
  await_handled(1);
  reader.reset();
  CHECK(await(loop).failure == client_errc::closed);
  CHECK(started == (is_inside ? offsets{0, 1} : offsets{0, 1, 3}));
}

TEST_CASE_METHOD(concurrent_loop, "destroying the context destroys concurrent handlers that own the consumer") {
  append("abab");
  std::weak_ptr<async::consumer> watched;
  {
    boost::asio::io_context own;
    const auto owned = std::make_shared<async::consumer>(own, config);
    watched = owned;
    owned->subscribe({"t"});
    const auto work = [this, owned](const record_view& one) {
      started.push_back(one.offset());
      return wait(1h);
    };
    owned->async_run(4, work, [](boost::system::error_code) {});
    while (started.size() < 2) own.run_one();
  }
  CHECK(watched.expired());
}

TEST_CASE_METHOD(concurrent_loop,
                 "a concurrent handler that throws ends the loop after the others, and blocks its key") {
  append("abbcd");
  held = {0, 1, 3};
  actions[1] = []() -> task { throw std::runtime_error("out of paper"); };
  call& loop = run(3);
  REQUIRE(run_until([&] { return started.size() == 3; }));
  held = {0, 3};
  run_for(1s);
  CHECK_FALSE(loop.is_over);
  held = {};
  CHECK(await(loop).failure == client_errc::handler_failed);
  CHECK(mentions(loop.failure, "offset 1 of t-0: out of paper"));
  CHECK(started == offsets{0, 1, 3});
  close();
  CHECK(take_over(4) == offsets{1, 2, 4});
}

TEST_CASE_METHOD(concurrent_loop, "no further handler starts after one has thrown without suspending") {
  append("abcd");
  actions[0] = []() -> task { throw std::runtime_error("out of paper"); };
  CHECK(await(run()).failure == client_errc::handler_failed);
  CHECK(started == offsets{0});
}

TEST_CASE_METHOD(concurrent_loop, "an on_error that throws ends a concurrent async_run after its handlers") {
  config.commit_first_position = false;
  cluster.control(api_key::offset_commit,
                  [](fake_request& request) { return request.fail(broker_errc::offset_metadata_too_large); });
  append("ab");
  actions[1] = [] { return wait(3s); };
  call& loop = new_call();
  join().async_run(
      {.on_error = [](const error& problem) { throw problem; }, .concurrency = 2},
      [this](const record_view& one) { return handle(one); }, loop.failure, loop.handler());
  CHECK(await(loop).failure == broker_errc::offset_metadata_too_large);
  CHECK(handled == offsets{0, 1});
}

// --- rebalances

TEST_CASE_METHOD(concurrent_loop, "a revocation waits for concurrent handlers, and follows their commit") {
  append("aabcd");
  held = {0, 2};
  std::optional<offsets> at_revocation;
  config.on_rebalance.on_revoked = [&](const auto&) { at_revocation = at_revocation.value_or(handled); };
  run(2);
  REQUIRE(run_until([&] { return started.size() == 2; }));
  add_member();
  run_for(2s);
  CHECK_FALSE(at_revocation);
  held = {};
  REQUIRE(run_until([&] { return at_revocation.has_value(); }));
  std::ranges::sort(*at_revocation);
  CHECK(*at_revocation == offsets{0, 2});
  CHECK(run_until([&] { return stored() >= 1; }));
}

TEST_CASE_METHOD(concurrent_loop, "a handler that never returns delays a rebalance, but does not end the membership") {
  config.max_poll_interval = 9s;
  append("ab");
  held = {0};
  int revoked = 0;
  int lost = 0;
  config.on_rebalance.on_revoked = [&](const auto&) { ++revoked; };
  config.on_rebalance.on_lost = [&](const auto&) { ++lost; };
  run();
  await_handled(1);
  run_for(20s);
  add_member();
  run_for(5s);
  CHECK(revoked == 0);
  REQUIRE(run_until([&] { return reader->assigned().size() == 1; }));
  CHECK(revoked == 1);
  CHECK(lost == 0);
  CHECK(stored() == 0);
}

TEST_CASE_METHOD(concurrent_loop, "lost partitions start no more records, and on_lost follows their handlers") {
  append("aab");
  held = {0};
  std::optional<offsets> at_loss;
  config.on_rebalance.on_lost = [&](const auto&) { at_loss = handled; };
  run();
  await_handled(1);
  cluster.control(
      api_key::heartbeat, [](fake_request& request) { return request.fail(broker_errc::unknown_member_id); }, 1);
  run_for(2s);
  CHECK_FALSE(at_loss);
  held = {};
  REQUIRE(run_until([&] { return at_loss.has_value(); }));
  CHECK(*at_loss == offsets{2, 0});
}

TEST_CASE_METHOD(concurrent_loop, "async_close does not wait for the handlers that a revocation waits for") {
  append("aba");
  held = {0};
  call& loop = run();
  await_handled(1);
  add_member();
  run_for(1s);
  close();
  CHECK(await(loop).failure == client_errc::closed);
  CHECK(handled == offsets{1});
}

// --- seeks and pauses

TEST_CASE_METHOD(concurrent_loop, "a concurrent handler that seeks to its record loses no earlier unfinished one") {
  append("aab");
  held = {0};
  actions[2] = [this]() -> task {
    co_await wait(50ms);
    reader->seek({"t", 0}, position::at(2));
  };
  run();
  await_handled(2);
  CHECK(started == offsets{0, 2, 2});  // the first 0 still blocks its key
  held = {};
  await_stored(3);
  CHECK(handled == offsets{2, 2, 0, 0, 1});
}

TEST_CASE_METHOD(concurrent_loop,
                 "a concurrent handler that seeks forward skips records, even to one that is running") {
  append("aab");
  held = {2};
  actions[0] = [this]() -> task {
    co_await wait(50ms);
    reader->seek({"t", 0}, position::at(2));
  };
  run();
  await_stored(2);
  held = {};
  await_stored(3);
  CHECK(handled == offsets{0, 2, 2});
}

TEST_CASE_METHOD(concurrent_loop, "a paused partition starts no records, and repeats none when it is resumed") {
  append("aab");
  held = {0};
  run();
  await_handled(1);
  reader->pause({{"t", 0}});
  held = {};
  await_stored(1);
  run_for(1s);
  CHECK(handled == offsets{2, 0});
  reader->resume({{"t", 0}});
  await_stored(3);
  CHECK(handled == offsets{2, 0, 1});
}

// --- the executor, arguments and memory

TEST_CASE_METHOD(concurrent_loop, "a concurrent async_run commits even if its slow handlers never suspend") {
  append_many(400);
  std::size_t count = 0;
  const auto work = [&](const record_view&) -> task {
    until([] { return false; }, 20ms);
    ++count;
    co_return;
  };
  join().async_run(1000, work, new_call().handler());
  REQUIRE(run_until([&] { return stored() > 0; }));
  CHECK(count < 200);
}

TEST_CASE_METHOD(concurrent_loop, "a concurrent handler may end on another executor") {
  append("aaa");
  const auto work = [this](const record_view& one) -> task {
    // Only on the loop's strand does a commit without offsets send anything.
    if (one.offset() == 2) {
      co_await reader->async_commit();
      handled.push_back(stored());
    }
    co_await boost::asio::post(boost::asio::bind_executor(context, boost::asio::use_awaitable));
  };
  join().async_run(2, work, new_call().handler());
  await_stored(3);
  CHECK(handled == offsets{2});
}

TEST_CASE_METHOD(concurrent_loop,
                 "the executor of a concurrent handler outlives the loop, and tracks work on request") {
  namespace asio = boost::asio;
  append("a");
  asio::any_io_executor kept;
  actions[0] = [&]() -> task { kept = co_await asio::this_coro::executor; };
  call& loop = run();
  await_handled(1);
  close();
  await(loop);
  context.run();
  bool has_run = false;
  asio::post(kept, [&] { has_run = true; });
  auto tracking = asio::prefer(kept, asio::execution::outstanding_work.tracked);
  run_for(1s);
  CHECK(has_run);
  CHECK_FALSE(context.stopped());
  tracking = nullptr;
  CHECK(context.stopped());
}

TEST_CASE_METHOD(concurrent_loop, "async_run rejects a concurrency below 1, and empty braces still mean no options") {
  append("ab");
  const auto work = [this](const record_view& one) { return handle(one); };
  for (const int concurrency : {0, -1}) {
    call& refused = new_call();
    join().async_run(concurrency, work, refused.failure, refused.handler());
    CHECK(await(refused).failure == client_errc::invalid_argument);
  }
  held = {0};
  call& loop = new_call();
  reader->async_run({}, work, loop.handler());
  REQUIRE(run_until([&] { return !started.empty(); }));
  run_for(1s);
  CHECK(started == offsets{0});
  CHECK(await(run()).failure == client_errc::invalid_state);
}

TEST_CASE_METHOD(concurrent_loop, "records that wait for concurrent handlers stay within prefetch_bytes_max") {
  const auto [count, size] = GENERATE(table<int, std::size_t>({{300'000, 1}, {10'000, 4000}}));
  append_many(count, std::string(size, 'v'));
  config.prefetch_bytes_max = 8 << 20;
  config.processing_order = processing_order::partition;
  held = {0};
  const support::heap_watch heap;
  run(1000);
  REQUIRE(run_until([&] { return !started.empty(); }));
  run_for(5s);
  CHECK(reader->position_of({"t", 0}) < count / 4);
  CHECK(heap.peak() < 2 * config.prefetch_bytes_max);
}

TEST_CASE_METHOD(concurrent_loop, "a concurrent async_run reads little ahead while all its handlers have work") {
  append_many(20'000);
  const auto work = [this](const record_view& one) {
    started.push_back(one.offset());
    return wait(1h);
  };
  join().async_run(100, work, new_call().handler());
  REQUIRE(run_until([&] { return !started.empty(); }));
  run_for(2s);
  CHECK(reader->position_of({"t", 0}) <= 300 + static_cast<std::int64_t>(config.poll_records_max));
}

TEST_CASE_METHOD(concurrent_loop, "a concurrent async_run polls again as soon as its handlers have freed the memory") {
  // One batch keeps more memory than is allowed, so the loop is full after each poll.
  constexpr std::size_t total = 20'000;
  cluster.append("t", 0, std::vector<fake_record>(total, {.value = std::string(40, 'v')}));
  config.prefetch_bytes_max = 1 << 20;
  config.poll_records_max = 100;
  std::size_t count = 0;
  const auto work = [&](const record_view&) -> task { co_return void(++count); };
  join().async_run(100, work, new_call().handler());
  while (count == 0) context.run_one();
  const auto begun = std::chrono::steady_clock::now();
  while (count < total) context.run_one();
  CHECK(std::chrono::steady_clock::now() - begun < 2s);
}

TEST_CASE_METHOD(concurrent_loop, "the polls of a concurrent async_run grow with the number of its partitions") {
  constexpr std::int32_t partitions = 2000;
  cluster.create_topic("wide", partitions);
  for (std::int32_t partition = 0; partition < partitions; ++partition)
    cluster.append("wide", partition, std::vector<fake_record>(10, {.value = "v"}));
  reader.emplace(context, config);
  reader->subscribe({"wide"});
  run();
  await_handled(std::size_t{10} * partitions);
  CHECK(reader->metrics().poll_records.max == partitions);
}

TEST_CASE_METHOD(concurrent_loop,
                 "a loop whose memory is full does not copy its small waiting records again and again") {
  constexpr std::int32_t partitions = 400;
  cluster.create_topic("wide", partitions);
  for (std::int32_t index = 0; index < 40 * partitions; ++index)
    cluster.append("wide", index % partitions, std::vector<fake_record>(1, {.value = "v"}));
  config.prefetch_bytes_max = 1 << 20;
  config.fetch_bytes_max = 64 << 10;
  reader.emplace(context, config);
  reader->subscribe({"wide"});
  const auto work = [this](const record_view& one) {
    started.push_back(one.offset());
    return wait(1h);
  };
  reader->async_run(2, work, new_call().handler());
  REQUIRE(run_until([&] { return !started.empty(); }));
  run_for(5s);
  const support::heap_watch heap;
  run_for(1s);
  CHECK(heap.allocations() < 20'000);
}

TEST_CASE_METHOD(concurrent_loop, "metrics name the longest running concurrent handler of each partition") {
  append("abcd");
  append("efgh", 1);
  held = {1, 2};
  run(8);
  await_handled(4);
  CHECK(reader->metrics().slow_handlers.empty());
  run_for(2s);
  const std::vector<stall> slow = reader->metrics().slow_handlers;
  REQUIRE(slow.size() == 2);
  CHECK(mentions(slow[0].last_error, "offset 1"));
  CHECK(mentions(slow[1].last_error, "offset 1"));
}

TEST_CASE_METHOD(concurrent_loop, "a concurrent async_run does not allocate for each record") {
  cluster.append("t", 0, std::vector<fake_record>(20'000, {.value = "v"}));
  std::size_t count = 0;
  const auto work = [&](const record_view&) -> task { co_return void(++count); };
  join().async_run(100, work, new_call().handler());
  while (count == 0) context.run_one();
  const support::heap_watch heap;
  while (count < 20'000) context.run_one();
  CHECK(heap.allocations() < 5000);
}

}  // namespace
}  // namespace kafka
