// SPDX-License-Identifier: Apache-2.0
// Adds timeouts to operations in a coroutine, and distinguishes a timeout from other errors.
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/experimental/awaitable_operators.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <iostream>
#include <kafka/async.hpp>

namespace asio = boost::asio;
using asio::experimental::awaitable_operators::operator||;

/// With this token, operations return their error instead of throwing it.
constexpr auto as_result = asio::as_tuple(asio::use_awaitable);

asio::awaitable<void> send(kafka::async::producer& producer, const std::string& text) {
  const kafka::message record{.topic = "notes", .value = text};
  asio::steady_timer limit(co_await asio::this_coro::executor, std::chrono::seconds(20));
  kafka::error failure;
  const auto first = co_await (producer.async_send(record, failure, as_result) || limit.async_wait(as_result));
  if (failure) {  // `cancelled` if the timer expired first
    std::cout << "not sent: " << failure.what() << '\n';
  } else {
    std::cout << "sent: offset " << std::get<1>(std::get<0>(first)).offset << '\n';
  }
}

asio::awaitable<void> work(std::string brokers) {
  const auto executor = co_await asio::this_coro::executor;
  kafka::async::producer producer(executor, {.bootstrap_servers = brokers, .log = kafka::log_to_stderr});
  const auto begin = std::chrono::steady_clock::now();
  co_await send(producer, "milk");
  co_await send(producer, std::string(2'000'000, 'm'));
  const bool is_soon = std::chrono::steady_clock::now() - begin < std::chrono::seconds(20);
  std::cout << (is_soon ? "before" : "after") << " the timeout\n";

  kafka::async::consumer consumer(executor, {.bootstrap_servers = brokers, .log = kafka::log_to_stderr});
  consumer.assign({{.topic = "notes", .partition = 0, .from = kafka::position::at(1)}});
  // Give a poll its own timeout. Combining it with || could discard records.
  const kafka::records records = co_await consumer.async_poll(std::chrono::milliseconds(50));
  std::cout << (records.empty() ? "no new records" : "unexpected records") << '\n';
}

int main(int argc, char** argv) {
  asio::io_context context;
  int result = 0;
  asio::co_spawn(context, work(argc > 1 ? argv[1] : "127.0.0.1:9092"), [&](const std::exception_ptr& failure) {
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
