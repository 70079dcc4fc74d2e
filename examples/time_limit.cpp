// SPDX-License-Identifier: Apache-2.0
// Adds timeouts to operations in a coroutine, and distinguishes a timeout from other errors.
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <iostream>
#include <kafka/async.hpp>
#include <memory>

namespace asio = boost::asio;
using namespace std::chrono_literals;

/// With this token, operations return their error instead of throwing it.
constexpr auto as_result = asio::as_tuple(asio::use_awaitable);

asio::awaitable<void> send(kafka::async::producer& producer, const std::string& text) {
  const kafka::message record{.topic = "notes", .value = text};
  // Unlike ||, a cancellation slot keeps the result if the timer expires at the same moment. The timer's handler may
  // run after this coroutine has ended, so it shares the signal.
  const auto cancel = std::make_shared<asio::cancellation_signal>();
  asio::steady_timer limit(co_await asio::this_coro::executor, 20s);
  limit.async_wait([cancel](boost::system::error_code stopped) {
    if (!stopped) cancel->emit(asio::cancellation_type::terminal);
  });
  kafka::error failure;  // `cancelled` if the timer expires first
  const auto [code, sent] =
      co_await producer.async_send(record, failure, asio::bind_cancellation_slot(cancel->slot(), as_result));
  if (!failure) {
    std::cout << "sent: offset " << sent.offset << '\n';
  } else if (failure.outcome() == kafka::write_outcome::not_written) {
    std::cout << "not sent: " << failure.what() << '\n';
  } else {
    std::cout << "possibly sent: " << failure.what() << '\n';  // a cancellation does not take it out of its batch
  }
}

asio::awaitable<void> work(kafka::async::consumer& consumer, kafka::async::producer& producer) {
  const auto begin = std::chrono::steady_clock::now();
  co_await send(producer, "milk");
  co_await send(producer, std::string(2'000'000, 'm'));
  const bool is_soon = std::chrono::steady_clock::now() - begin < 20s;
  std::cout << (is_soon ? "before" : "after") << " the timeout\n";

  consumer.assign({{.topic = "notes", .partition = 0, .from = kafka::position::at(1)}});
  // Give a poll its own timeout. Combining it with || could discard records.
  const kafka::records records = co_await consumer.async_poll(50ms);
  std::cout << (records.empty() ? "no new records" : "unexpected records") << '\n';
}

int main(int argc, char** argv) try {
  const std::string brokers = argc > 1 ? argv[1] : "127.0.0.1:9092";
  asio::io_context context;
  kafka::async::producer producer(context, {.bootstrap_servers = brokers, .log = kafka::log_to_stderr});
  kafka::async::consumer consumer(context, {.bootstrap_servers = brokers, .log = kafka::log_to_stderr});
  std::exception_ptr thrown;
  asio::co_spawn(context, work(consumer, producer), [&](const std::exception_ptr& result) {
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
