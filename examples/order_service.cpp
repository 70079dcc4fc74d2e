// SPDX-License-Identifier: Apache-2.0
// Scores Avro orders with a slow service, 200 at a time, and writes a verdict for each. An order that is unreadable, or
// fails five times, goes to "orders-dlt". After SIGTERM, the program ends within ten seconds.
// Usage: order_service BOOTSTRAP_SERVERS REGISTRY_URL
#include <boost/asio.hpp>
#include <iostream>
#include <kafka/async.hpp>
#include <kafka/async_serde.hpp>

namespace asio = boost::asio;
using namespace std::chrono_literals;

struct Order {
  kafka::uuid id;
  kafka::decimal total;
};
struct Verdict {
  kafka::uuid order;
  double risk = 0;
};
BOOST_DESCRIBE_STRUCT(Order, (), (id, total))
BOOST_DESCRIBE_STRUCT(Verdict, (), (order, risk))

/// Stands in for a call of another service, which cannot score negative totals.
static asio::awaitable<double> score(const Order& order) {
  asio::steady_timer timer(co_await asio::this_coro::executor, 20ms);
  co_await timer.async_wait(asio::use_awaitable);
  if (order.total < kafka::decimal()) throw std::runtime_error("the scoring service has failed");
  co_return order.total > kafka::decimal(1000, 0) ? 0.9 : 0.1;
}

int main(int argc, char** argv) try {
  if (argc != 3) return 2;
  asio::io_context context;
  kafka::registry::async_client schemas(context.get_executor(), {.url = argv[2]});
  const kafka::registry::async_avro_serde<Order> orders(schemas, {.topic = "orders"});
  const kafka::registry::async_avro_serde<Verdict> verdicts(schemas, {.auto_register = true, .topic = "verdicts"});
  kafka::async::producer producer(context, {.bootstrap_servers = argv[1], .log = kafka::log_to_stderr});
  kafka::consumer_config config{.bootstrap_servers = argv[1], .group_id = "scoring"};
  config.on_failure = {.attempts = 5, .dead_letters = kafka::dead_letters_to(producer, "orders-dlt")};
  config.stop_timeout = 5s;
  kafka::async::consumer consumer(context, config);
  consumer.subscribe({"orders"});

  const auto judge = [&](const kafka::record_view& record) -> asio::awaitable<void> {
    if (record.value().is_null()) co_return;  // a tombstone
    const Order order = co_await orders.async_deserialize(record);
    const Verdict verdict{order.id, co_await score(order)};
    const std::string value = co_await verdicts.async_serialize(verdict);
    const kafka::message result{.topic = "verdicts", .key = record.key(), .value = value};
    co_await producer.async_send(result);
  };
  asio::signal_set signals(context, SIGTERM, SIGINT);
  signals.async_wait([&](boost::system::error_code, int) { consumer.stop(); });
  kafka::error failures[3];
  const auto serve = [&]() -> asio::awaitable<void> {
    const auto as_result = asio::as_tuple(asio::use_awaitable);
    co_await consumer.async_run(200, judge, failures[0], as_result);
    co_await consumer.async_close(3s, failures[1], as_result);
    co_await producer.async_close(1s, failures[2], as_result);
    signals.cancel();
  };
  auto served = asio::co_spawn(context, serve, asio::use_future);
  context.run();
  served.get();
  for (const kafka::error& failure : failures) {
    if (failure) throw failure;
  }
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
