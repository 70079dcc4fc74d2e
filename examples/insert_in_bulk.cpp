// SPDX-License-Identifier: Apache-2.0
// Writes records to a database in bulk, from a coroutine. A batch is committed only after its insert has succeeded.
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstddef>
#include <exception>
#include <iostream>
#include <kafka/async.hpp>
#include <kafka/producer.hpp>
#include <string>
#include <vector>

namespace {

namespace asio = boost::asio;

constexpr auto as_result = asio::as_tuple(asio::use_awaitable);
constexpr std::size_t click_count = 2000;

/// Stands for a database, which takes one round trip for any number of rows.
asio::awaitable<void> insert(std::vector<std::string>& table, const kafka::records& rows) {
  asio::steady_timer round_trip(co_await asio::this_coro::executor, std::chrono::milliseconds(5));
  co_await round_trip.async_wait(asio::use_awaitable);
  for (const kafka::record_view& row : rows) table.push_back(row.value().str());
}

asio::awaitable<void> store_clicks(kafka::async::consumer& consumer) {
  std::vector<std::string> table;
  const auto store = [&](const kafka::records& clicks) -> asio::awaitable<void> {
    co_await insert(table, clicks);
    if (table.size() >= click_count) consumer.stop();  // a service would do that on SIGTERM
  };
  const auto report = [](const kafka::error& failure) { std::cerr << failure.what() << '\n'; };
  const kafka::async::consumer::run_options options{.on_error = report};
  consumer.subscribe({"clicks"});

  kafka::error loop_error, close_error;
  co_await consumer.async_run_batches(options, store, loop_error, as_result);
  co_await consumer.async_close(close_error, as_result);
  if (loop_error) throw loop_error;
  if (close_error) throw close_error;
  std::cout << table.size() << " clicks inserted\n";
}

}  // namespace

int main(int argc, char** argv) try {
  const std::string brokers = argc > 1 ? argv[1] : "127.0.0.1:9092";
  kafka::producer producer({.bootstrap_servers = brokers});
  for (std::size_t number = 0; number < click_count; ++number) {
    producer.send({.topic = "clicks", .value = std::to_string(number)}, kafka::detached);
  }
  if (const kafka::error failure = producer.flush()) throw failure;

  asio::io_context context;
  kafka::async::consumer consumer(context, {.bootstrap_servers = brokers, .group_id = "warehouse"});
  asio::co_spawn(context, store_clicks(consumer), [](const std::exception_ptr& thrown) {
    if (thrown) std::rethrow_exception(thrown);
  });
  context.run();
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
