// SPDX-License-Identifier: Apache-2.0
// The service of async_loop.cpp on a thread pool. One strand protects the service's state, and computation runs on the
// pool's other threads. Three seconds after SIGTERM, the loop cancels a handler that is still waiting.
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/use_future.hpp>
#include <cassert>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <exception>
#include <future>
#include <iostream>
#include <kafka/async.hpp>
#include <stdexcept>
#include <string>

namespace {

namespace asio = boost::asio;
using namespace std::chrono_literals;

/// With this token, operations return their error instead of throwing it.
constexpr auto as_result = asio::as_tuple(asio::use_awaitable);

void report(const kafka::error& failure) {
  if (failure) std::cerr << failure.what() << '\n';
}

/// Stands for expensive work, which would delay the clients' heartbeats and requests if it ran on their strand.
asio::awaitable<std::string> render_invoice(kafka::bytes_view item) {
  if (item.is_null()) throw std::invalid_argument("the order has no item");
  co_return "invoice for " + item.str();
}

/// All private functions run on the strand. Join the pool before you destroy this object.
class billing {
 public:
  // async_run calls its handler on the consumer's executor, so the consumer must get the strand, not the pool.
  billing(asio::thread_pool& pool, const std::string& brokers)
      : strand_(asio::make_strand(pool)),
        producer_(strand_, {.bootstrap_servers = brokers, .linger = 0ms, .log = kafka::log_to_stderr}),
        consumer_(strand_, {.bootstrap_servers = brokers, .group_id = "billing", .stop_timeout = 3s}) {
    consumer_.subscribe({"orders"});
  }

  /// The result is the exit code.
  std::future<int> start() { return asio::co_spawn(strand_, run(), asio::use_future); }

 private:
  asio::awaitable<int> run() {
    signals_.async_wait([this](boost::system::error_code, int) { consumer_.stop(); });
    print_progress();
    const kafka::async::consumer::run_options options{.on_error = report};
    const auto handler = [this](const kafka::record_view& order) { return bill(order); };

    kafka::error loop_error, consumer_error, producer_error;
    co_await consumer_.async_run(options, handler, loop_error, as_result);
    co_await consumer_.async_close(3s, consumer_error, as_result);
    co_await producer_.async_close(1s, producer_error, as_result);

    is_closed_ = true;
    signals_.cancel();
    progress_timer_.cancel();
    for (const kafka::error& failure : {loop_error, consumer_error, producer_error}) report(failure);
    co_return loop_error || consumer_error || producer_error ? 1 : 0;
  }

  asio::awaitable<void> bill(const kafka::record_view& order) {
    const auto pool = strand_.get_inner_executor();
    const asio::cancellation_slot uncancelled;
    const std::string text = co_await asio::co_spawn(pool, render_invoice(order.value()),
                                                     asio::bind_cancellation_slot(uncancelled, asio::use_awaitable));
    const kafka::message invoice{.topic = "invoices", .key = order.key(), .value = text};
    kafka::error failure;
    co_await producer_.async_send(invoice, failure, as_result);
    if (failure) throw failure;
    assert(strand_.running_in_this_thread());
    ++billed_;
  }

  void print_progress() {
    progress_timer_.expires_after(1s);
    progress_timer_.async_wait([this](boost::system::error_code) {
      std::cout << billed_ << " orders billed\n" << std::flush;
      if (!is_closed_) print_progress();
    });
  }

  asio::strand<asio::thread_pool::executor_type> strand_;
  kafka::async::producer producer_;
  kafka::async::consumer consumer_;
  asio::signal_set signals_{strand_, SIGTERM, SIGINT};
  asio::steady_timer progress_timer_{strand_};
  std::uint64_t billed_ = 0;
  /// The timer checks this flag instead of its error code, because cancel() misses a wait that has just completed.
  bool is_closed_ = false;
};

}  // namespace

int main(int argc, char** argv) try {
  asio::thread_pool pool(4);
  billing service(pool, argc > 1 ? argv[1] : "127.0.0.1:9092");
  std::future<int> exit_code = service.start();
  pool.join();  // returns when both clients are closed
  return exit_code.get();
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
