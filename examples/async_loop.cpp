// SPDX-License-Identifier: Apache-2.0
// A consumer group member with async_run, which commits each record after its coroutine has returned. On SIGTERM or an
// error, the service commits the finished records and leaves the group. It stops within seconds, even during an outage.
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <chrono>
#include <csignal>
#include <exception>
#include <iostream>
#include <kafka/async.hpp>
#include <string>

namespace {

namespace asio = boost::asio;
using namespace std::chrono_literals;

/// With this token, operations return their error instead of throwing it.
constexpr auto as_result = asio::as_tuple(asio::use_awaitable);

void report(const kafka::error& failure) {
  if (failure) std::cerr << failure.what() << '\n';
}

/// Returns the exit code.
asio::awaitable<int> run_billing(kafka::async::consumer& consumer, kafka::async::producer& producer) {
  const auto bill = [&](const kafka::record_view& order) -> asio::awaitable<void> {
    const kafka::message invoice{.topic = "invoices", .key = order.key(), .value = order.value()};
    kafka::error failure;
    co_await producer.async_send(invoice, failure, as_result);  // waits for the acknowledgement
    if (failure) throw failure;                                 // ends the loop without committing this order
  };
  const kafka::async::consumer::run_options options{.on_error = report};
  consumer.subscribe({"orders"});

  kafka::error loop_error, consumer_error, producer_error;
  co_await consumer.async_run(options, bill, loop_error, as_result);
  co_await consumer.async_close(3s, consumer_error, as_result);
  co_await producer.async_close(1s, producer_error, as_result);

  for (const kafka::error& failure : {loop_error, consumer_error, producer_error}) report(failure);
  co_return loop_error || consumer_error || producer_error ? 1 : 0;
}

}  // namespace

int main(int argc, char** argv) try {
  const std::string brokers = argc > 1 ? argv[1] : "127.0.0.1:9092";
  asio::io_context context;
  asio::signal_set signals(context, SIGTERM, SIGINT);
  // The handler waits for each invoice, so no other record could join a lingering batch. The log names unreachable
  // brokers.
  kafka::async::producer producer(context, {.bootstrap_servers = brokers, .linger = 0ms, .log = kafka::log_to_stderr});
  kafka::async::consumer consumer(context, {.bootstrap_servers = brokers, .group_id = "billing", .stop_timeout = 3s});
  signals.async_wait([&](boost::system::error_code, int) { consumer.stop(); });
  int exit_code = 1;
  asio::co_spawn(context, run_billing(consumer, producer), [&](const std::exception_ptr& thrown, int code) {
    if (thrown) std::rethrow_exception(thrown);
    signals.cancel();
    exit_code = code;
  });
  context.run();
  return exit_code;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
