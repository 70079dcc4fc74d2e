// SPDX-License-Identifier: Apache-2.0
// A consumer group member with async_run, which commits each record after its coroutine has returned. On SIGTERM, it
// finishes the current record and leaves the group.
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <csignal>
#include <exception>
#include <iostream>
#include <kafka/async.hpp>
#include <string>

namespace {

namespace asio = boost::asio;

asio::awaitable<void> run_billing(kafka::async::consumer& consumer, kafka::async::producer& producer) {
  const auto bill = [&](const kafka::record_view& order) -> asio::awaitable<void> {
    const kafka::message invoice{.topic = "invoices", .key = order.key(), .value = order.value()};
    co_await producer.async_send(invoice);  // waits for the acknowledgement
  };
  const kafka::async::consumer::run_options options{
      .on_error = [](const kafka::error& failure) { std::cerr << failure.what() << '\n'; }};
  consumer.subscribe({"orders"});
  co_await consumer.async_run(options, bill);  // until consumer.stop()
  co_await consumer.async_close();
  co_await producer.async_close();
}

}  // namespace

int main(int argc, char** argv) try {
  const std::string brokers = argc > 1 ? argv[1] : "127.0.0.1:9092";
  asio::io_context context;
  kafka::async::producer producer(context, {.bootstrap_servers = brokers});
  kafka::async::consumer consumer(
      context, {.bootstrap_servers = brokers, .group_id = "billing", .offset_reset = kafka::offset_reset::earliest});
  asio::signal_set signals(context, SIGTERM, SIGINT);
  signals.async_wait([&](boost::system::error_code, int) { consumer.stop(); });
  asio::co_spawn(context, run_billing(consumer, producer), [](const std::exception_ptr& failure) {
    if (failure) std::rethrow_exception(failure);
  });
  context.run();
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
