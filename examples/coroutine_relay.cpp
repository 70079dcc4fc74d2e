// SPDX-License-Identifier: Apache-2.0
// Copies records between topics with coroutines. Everything runs on the main thread, and nothing blocks.
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <iostream>
#include <kafka/async.hpp>

namespace asio = boost::asio;

asio::awaitable<void> relay(std::string brokers) {  // by value, because a coroutine outlives temporaries
  const auto executor = co_await asio::this_coro::executor;
  kafka::async::producer producer(executor, {.bootstrap_servers = brokers, .log = kafka::log_to_stderr});
  for (const char* word : {"one", "two", "three"}) {
    co_await producer.async_send({.topic = "in", .key = word, .value = word});
  }

  kafka::async::consumer consumer(executor, {.bootstrap_servers = brokers, .log = kafka::log_to_stderr});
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

int main(int argc, char** argv) {
  asio::io_context context;
  int result = 0;
  asio::co_spawn(context, relay(argc > 1 ? argv[1] : "127.0.0.1:9092"), [&](std::exception_ptr failure) {
    try {
      if (failure) std::rethrow_exception(failure);
    } catch (const std::exception& thrown) {
      std::cerr << thrown.what() << '\n';
      result = 1;
    }
  });
  context.run();
  return result;
}
