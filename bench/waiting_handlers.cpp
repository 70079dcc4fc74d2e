// SPDX-License-Identifier: Apache-2.0
// waiting_handlers BROKERS TOPIC LOOP HANDLERS SECONDS: runs handlers that wait 20 ms each, and prints the records per
// second and the microseconds of CPU per record. It begins to count half a second after the first record. LOOP is
// async_run, run_parallel, or one of two without Kafka: timers, or timers_on_strand.
#include <atomic>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <chrono>
#include <ctime>
#include <functional>
#include <future>
#include <iostream>
#include <kafka/async.hpp>
#include <stdexcept>
#include <string>

namespace {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using std::chrono::steady_clock;

constexpr auto handler_time = 20ms;

/// Counts the finished handlers, and measures them from another thread.
class meter {
 public:
  void count() {
    if (finished_.fetch_add(1, std::memory_order_relaxed) == 0) first_.set_value();
  }

  /// Prints the result, and then calls `stop`.
  [[nodiscard]] std::future<void> measure(std::chrono::seconds duration, std::function<void()> stop) {
    return std::async(std::launch::async, [this, duration, stop = std::move(stop)] {
      if (first_.get_future().wait_for(1min) == std::future_status::ready) {
        wait(500ms);
        const sample begin = now();
        wait(duration);
        const sample end = now();
        const auto records = static_cast<double>(end.records - begin.records);
        std::cout << records / std::chrono::duration<double>(end.time - begin.time).count() << ' '
                  << 1e6 * static_cast<double>(end.cpu - begin.cpu) / CLOCKS_PER_SEC / records << '\n';
      }
      stop();
    });
  }

  /// Blocks the thread, as a call to another service would.
  static void wait(steady_clock::duration time) {
    std::promise<void> never;
    never.get_future().wait_for(time);
  }

 private:
  struct sample {
    std::size_t records;
    steady_clock::time_point time;
    std::clock_t cpu;
  };
  [[nodiscard]] sample now() const { return {finished_.load(), steady_clock::now(), std::clock()}; }

  std::atomic<std::size_t> finished_ = 0;
  std::promise<void> first_;
};

asio::awaitable<void> handle(meter& measured) {
  asio::steady_timer timer(co_await asio::this_coro::executor, handler_time);
  co_await timer.async_wait(asio::use_awaitable);
  measured.count();
}

asio::awaitable<void> handle_until(const std::atomic<bool>& is_over, meter& measured) {
  while (!is_over) co_await handle(measured);
}

}  // namespace

int main(int argc, char** argv) try {
  if (argc != 6) throw std::invalid_argument("usage: waiting_handlers BROKERS TOPIC LOOP HANDLERS SECONDS");
  const std::string loop = argv[3];
  const std::size_t handlers = std::stoul(argv[4]);
  const std::chrono::seconds duration(std::stoi(argv[5]));
  const kafka::consumer_config config{
      .bootstrap_servers = argv[1],
      .group_id = "waiting-" + std::to_string(std::chrono::system_clock::now().time_since_epoch().count()),
      .offset_reset = kafka::offset_reset::earliest};
  meter measured;
  asio::io_context context;
  if (loop == "async_run") {
    kafka::async::consumer consumer(context, config);
    consumer.subscribe({argv[2]});
    const auto result = measured.measure(duration, [&] { consumer.stop(); });
    consumer.async_run(
        handlers, [&](const kafka::record_view&) { return handle(measured); },
        [&](boost::system::error_code) { consumer.async_close(asio::detached); });
    context.run();
  } else if (loop == "run_parallel") {
    kafka::consumer consumer(config);
    consumer.subscribe({argv[2]});
    const auto result = measured.measure(duration, [&] { consumer.stop(); });
    consumer.run_parallel(handlers, [&](const kafka::record_view&) {
      meter::wait(handler_time);
      measured.count();
    });
    if (const kafka::error failure = consumer.close()) throw failure;
  } else if (loop == "timers" || loop == "timers_on_strand") {
    asio::any_io_executor executor = context.get_executor();
    if (loop == "timers_on_strand") executor = asio::make_strand(executor);
    std::atomic<bool> is_over = false;
    const auto result = measured.measure(duration, [&] { is_over = true; });
    for (std::size_t count = 0; count < handlers; ++count)
      asio::co_spawn(executor, handle_until(is_over, measured), asio::detached);
    context.run();
  } else {
    throw std::invalid_argument("unknown loop: " + loop);
  }
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
