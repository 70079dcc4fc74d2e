// SPDX-License-Identifier: Apache-2.0
// Copies records between topics with coroutines. Everything runs on the main thread, and nothing blocks.
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <iostream>
#include <kafka/async.hpp>

namespace asio = boost::asio;
using namespace std::chrono_literals;

asio::awaitable<void> relay(kafka::async::consumer& consumer, kafka::async::producer& producer) {
  for (const char* word : {"one", "two", "three"}) {
    co_await producer.async_send({.topic = "in", .key = word, .value = word});
  }

  consumer.assign({{.topic = "in", .partition = 0, .from = kafka::position::oldest()}});
  std::size_t copied = 0;
  while (copied < 3) {
    const kafka::records records = co_await consumer.async_poll();
    for (const kafka::record_view& record : records) {
      const kafka::message copy{
          .topic = "out", .key = record.key(), .value = record.value(), .headers = record.headers()};
      while (!producer.try_send(copy)) co_await producer.async_room();
    }
    co_await producer.async_flush();  // throws unless every record was acknowledged
    copied += records.size();
  }
  std::cout << copied << " records relayed\n";
}

int main(int argc, char** argv) try {
  const std::string brokers = argc > 1 ? argv[1] : "127.0.0.1:9092";
  asio::io_context context;
  kafka::async::producer producer(context, {.bootstrap_servers = brokers, .log = kafka::log_to_stderr});
  kafka::async::consumer consumer(
      context,
      {.bootstrap_servers = brokers, .offset_reset = kafka::offset_reset::earliest, .log = kafka::log_to_stderr});
  std::exception_ptr thrown;
  asio::co_spawn(context, relay(consumer, producer), [&](const std::exception_ptr& result) {
    thrown = result;
    consumer.async_close(5s, asio::detached);
    producer.async_close(5s, asio::detached);
  });
  context.run();  // returns when both clients are closed
  if (thrown) std::rethrow_exception(thrown);
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
