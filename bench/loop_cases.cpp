// SPDX-License-Identifier: Apache-2.0
// loop_cases BROKERS TOPIC CASE LOOP HANDLERS: measures one situation of a consumer's loop, and prints one number.
// bench/concurrency fills the topics, and names the cases and their units. LOOP is run, run_batches, run_parallel or
// async_run, and for `backlog` one of the sequential loops. With the headers of a release that has no failure policy,
// only the cases `quiet` and `cpu` exist.
#include <algorithm>
#include <atomic>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <functional>
#include <future>
#include <iostream>
#include <kafka/async.hpp>
#include <kafka/consumer.hpp>
#include <kafka/producer.hpp>
#include <stdexcept>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

namespace {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using std::chrono::steady_clock;

void wait(steady_clock::duration time) {
  std::promise<void> never;
  never.get_future().wait_for(time);
}

void await(const std::function<bool()>& is_done, steady_clock::duration interval = 1ms) {
  for (const auto until = steady_clock::now() + 2min; !is_done(); wait(interval)) {
    if (steady_clock::now() > until) throw std::runtime_error("the loop makes no progress");
  }
}

double milliseconds_of(steady_clock::duration time) {
  return std::chrono::duration<double, std::milli>(time).count();
}

struct scene {
  /// Runs a member until the thread is destroyed. Its handler waits for `time`, and then calls `handle`.
  template <class Handle>
  [[nodiscard]] std::jthread start(std::chrono::milliseconds time, Handle handle) const {
    return std::jthread([own = *this, time, handle](const std::stop_token& stop) {
      own.loop == "async_run" ? own.run_coroutines(time, handle, stop) : own.run_threads(time, handle, stop);
    });
  }

  template <class Handle>
  void run_threads(std::chrono::milliseconds time, const Handle& handle, const std::stop_token& stop) const {
    kafka::consumer consumer(config);
    consumer.subscribe(topics);
    const auto each = [&](const kafka::record_view& record) {
      if (time > 0ms) wait(time);
      handle(record);
    };
    const auto ignore = [](const kafka::error&) {};
    const auto all = [&](const kafka::records& batch) { std::ranges::for_each(batch, each); };
    if (loop == "run") return consumer.run(each, stop, ignore);
    if (loop == "run_batches") return consumer.run_batches(all, stop, ignore);
    consumer.run_parallel(handlers, each, stop, ignore);
  }

  template <class Handle>
  void run_coroutines(std::chrono::milliseconds time, const Handle& handle, const std::stop_token& stop) const {
    asio::io_context context;
    kafka::async::consumer consumer(context, config);
    consumer.subscribe(topics);
    const auto each = [&](const kafka::record_view& record) -> asio::awaitable<void> {
      if (time > 0ms) {
        asio::steady_timer timer(co_await asio::this_coro::executor, time);
        co_await timer.async_wait(asio::use_awaitable);
      }
      handle(record);
    };
    const std::stop_callback stopping(stop, [&] { consumer.stop(); });
    consumer.async_run({[](const kafka::error&) {}, handlers}, each,
                       [&](boost::system::error_code) { consumer.async_close(asio::detached); });
    context.run();
  }

  kafka::consumer_config config;
  std::vector<std::string> topics;
  std::string loop;
  std::size_t handlers = 1;
};

/// The longest time in which one of twenty records of the topic "quiet" gets from its send to the end of its handler.
double quiet(scene on) {
  kafka::producer producer({.bootstrap_servers = on.config.bootstrap_servers, .linger = 0ms});
  on.topics.emplace_back("quiet");
  std::atomic<std::int64_t> handled = -1;
  std::atomic<std::size_t> others = 0;
  const std::jthread member = on.start(5ms, [&](const kafka::record_view& record) {
    record.topic() == "quiet" ? void(handled = record.offset()) : void(++others);
  });
  await([&] { return others > 1000; });
  steady_clock::duration longest{};
  for (int turn = 0; turn < 20; ++turn, wait(100ms)) {
    const auto sent = steady_clock::now();
    const std::int64_t offset = producer.send("quiet", "key", "value").offset;
    await([&] { return handled >= offset; });
    longest = std::max(longest, steady_clock::now() - sent);
  }
  return milliseconds_of(longest);
}

/// Nanoseconds of CPU time for each of a million records, whose handler does nothing.
double cpu(const scene& on) {
  constexpr std::size_t first = 200'000;
  constexpr std::size_t count = 1'000'000;
  std::atomic<std::size_t> handled = 0;
  std::atomic<std::clock_t> begun = 0;
  std::promise<std::clock_t> ended;
  const std::jthread member = on.start(0ms, [&](const kafka::record_view&) {
    const std::size_t before = handled.fetch_add(1, std::memory_order_relaxed);
    if (before == first) begun = std::clock();
    if (before == first + count) ended.set_value(std::clock());
  });
  const std::clock_t end = ended.get_future().get();
  return 1e9 * static_cast<double>(end - begun) / CLOCKS_PER_SEC / count;
}

#if __has_include(<kafka/failure_policy.hpp>)

/// The longest pause, in milliseconds, of a partition that stays while a second member joins. With `fails`, the first
/// record of each partition waits 120 s for its retry. Its key is its own.
double join(scene on, bool fails) {
  on.config.group_protocol = kafka::group_protocol::consumer;
  on.config.on_failure = {.attempts = 2, .backoff = 120s, .backoff_max = 120s};
  on.config.processing_order = kafka::processing_order::none;
  const auto fail_first = [fails](const kafka::record_view& record) {
    if (fails && record.offset() == 0) throw std::runtime_error("not now");
  };
  std::atomic<steady_clock::time_point> last = steady_clock::time_point();
  std::atomic<bool> has_joined = false;
  const std::jthread first =
      on.start(5ms, [&](const kafka::record_view& record) { fail_first(record), last = steady_clock::now(); });
  await([&] { return last.load() != steady_clock::time_point(); });
  wait(1s);
  const std::jthread second =
      on.start(5ms, [&](const kafka::record_view& record) { fail_first(record), has_joined = true; });
  steady_clock::duration longest{};
  await([&] { return longest = std::max(longest, steady_clock::now() - last.load()), has_joined.load(); });
  return milliseconds_of(longest);
}

/// Records a second with handlers of 20 ms, of which one in a hundred fails.
double flaky(scene on) {
  on.config.on_failure.attempts = 10;
  std::atomic<std::size_t> calls = 0;
  std::atomic<std::size_t> handled = 0;
  const std::jthread member = on.start(20ms, [&](const kafka::record_view&) {
    if (++calls % 100 == 0) throw std::runtime_error("not now");
    ++handled;
  });
  await([&] { return handled > 0; });
  wait(500ms);
  const std::size_t before = handled;
  const auto begun = steady_clock::now();
  wait(3s);
  return 1e3 * static_cast<double>(handled - before) / milliseconds_of(steady_clock::now() - begun);
}

/// Microseconds of CPU time for each record, if this many fail once and then all wait for their retry at the same time.
double waiting(scene on, std::size_t count) {
  on.config.on_failure = {.attempts = 10, .backoff = 5s};
  on.config.processing_order = kafka::processing_order::none;
  on.config.prefetch_bytes_max = std::size_t{256} << 20U;
  std::atomic<std::size_t> calls = 0;
  const std::clock_t begun = std::clock();
  const std::jthread member = on.start(0ms, [&](const kafka::record_view&) {
    if (++calls <= count) throw std::runtime_error("not now");
  });
  await([&] { return calls >= 2 * count; }, 50ms);
  return 1e6 * static_cast<double>(std::clock() - begun) / CLOCKS_PER_SEC / static_cast<double>(count);
}

/// Nanoseconds of CPU time for each record of a whole topic, which a consumer without a group only counts.
double backlog(scene on) {
  on.config.group_id.clear();
  std::int64_t left = 0;
  {
    kafka::consumer asking(on.config);
    for (const auto& [where, end] : asking.end_offsets(asking.partitions_of(on.topics.front()))) left += end;
  }
  const auto count = static_cast<double>(left);
  const auto handle = [&](auto& consumer, const kafka::record_view&) {
    if (--left == 0 && !on.loop.ends_with("catch_up")) consumer.stop();
  };
  const auto handle_all = [&](auto& consumer, const kafka::records& batch) {
    for (const kafka::record_view& record : batch) handle(consumer, record);
  };

  const std::clock_t begun = std::clock();
  if (on.loop.starts_with("async_")) {
    asio::io_context context;
    kafka::async::consumer consumer(context, on.config);
    consumer.assign_topics(on.topics, kafka::position::oldest());
    const auto each = [&](const kafka::record_view& one) -> asio::awaitable<void> { co_return handle(consumer, one); };
    const auto all = [&](const kafka::records& some) -> asio::awaitable<void> { co_return handle_all(consumer, some); };
    const auto close = [&](boost::system::error_code, auto...) { consumer.async_close(asio::detached); };
    if (on.loop == "async_run") consumer.async_run(each, close);
    if (on.loop == "async_run_batches") consumer.async_run_batches(all, close);
    if (on.loop == "async_catch_up") consumer.async_catch_up(each, close);
    context.run();
  } else {
    kafka::consumer consumer(on.config);
    consumer.assign_topics(on.topics, kafka::position::oldest());
    const auto each = [&](const kafka::record_view& one) { handle(consumer, one); };
    if (on.loop == "run") consumer.run(each);
    if (on.loop == "run_batches") consumer.run_batches([&](const kafka::records& some) { handle_all(consumer, some); });
    if (on.loop == "catch_up") consumer.catch_up(each);
  }
  if (left != 0) throw std::runtime_error(on.loop + " has not read the whole topic");
  return 1e9 * static_cast<double>(std::clock() - begun) / CLOCKS_PER_SEC / count;
}

/// The calls of run_batches for each 500 of 100,000 records, if one of them is bad and becomes a letter after three
/// attempts.
double halving(scene on) {
  constexpr std::size_t count = 100'000;
  constexpr std::int64_t period = 500;
  kafka::producer writer({.bootstrap_servers = on.config.bootstrap_servers});
  on.config.on_failure = {.attempts = 3, .backoff = 1ms, .dead_letters = kafka::dead_letters_to(writer, "letters")};
  kafka::consumer consumer(on.config);
  consumer.subscribe(on.topics);
  std::size_t calls = 0;
  std::size_t inserted = 0;
  const auto insert = [&](const kafka::records& batch) {
    ++calls;
    for (const kafka::record_view& record : batch) {
      // The position changes from one period to the next.
      const std::int64_t bad = (record.offset() / period * 173 + record.partition()) % period;
      if (record.offset() % period == bad) throw std::runtime_error("a row is invalid");
    }
    inserted += batch.size();
    if (inserted >= count) consumer.stop();
  };
  consumer.run_batches(insert, {}, [](const kafka::error&) {});
  return static_cast<double>(calls * period) / static_cast<double>(inserted);
}

#endif

double measure(scene on, const std::string& name) {
  if (name == "quiet") return quiet(on);
  if (name == "cpu") return cpu(on);
#if __has_include(<kafka/failure_policy.hpp>)
  if (name == "join" || name == "join-retries") return join(on, name != "join");
  if (name == "backlog") return backlog(on);
  if (name == "flaky") return flaky(on);
  if (name == "halving") return halving(on);
  if (name.starts_with("waiting-")) return waiting(on, std::stoul(name.substr(name.find('-') + 1)));
  on.config.on_failure.attempts = 5;
  if (name == "cpu-policy") return cpu(on);
#endif
  throw std::invalid_argument("unknown case: " + name);
}

}  // namespace

int main(int argc, char** argv) try {
  if (argc != 6) throw std::invalid_argument("usage: loop_cases BROKERS TOPIC CASE LOOP HANDLERS");
  const kafka::consumer_config config{
      .bootstrap_servers = argv[1],
      .group_id = "cases-" + std::to_string(std::chrono::system_clock::now().time_since_epoch().count()),
      .offset_reset = kafka::offset_reset::earliest};
  std::cout << measure({config, {argv[2]}, argv[4], std::stoul(argv[5])}, argv[3]) << '\n';
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
