// SPDX-License-Identifier: Apache-2.0
// Enriches Avro orders with their customer's country and the score of a slow service, exactly once and 1,000 at a time.
// The countries come from a compacted topic. An order that keeps failing goes to "orders-dlt". Runs until SIGTERM.
// Usage: enrich_orders BOOTSTRAP_SERVERS REGISTRY_URL
#include <boost/asio.hpp>
#include <iostream>
#include <kafka/async.hpp>
#include <kafka/async_serde.hpp>
#include <map>

namespace asio = boost::asio;

struct Order {
  std::string customer;
  double total = 0;
};
struct Verdict {
  std::string country;
  double risk = 0;
};
BOOST_DESCRIBE_STRUCT(Order, (), (customer, total))
BOOST_DESCRIBE_STRUCT(Verdict, (), (country, risk))

/// Stands in for a call of another service.
static asio::awaitable<double> score(const Order& order) {
  asio::steady_timer timer(co_await asio::this_coro::executor, std::chrono::milliseconds(20));
  co_await timer.async_wait(asio::use_awaitable);
  co_return order.total > 1000 ? 0.9 : 0.1;
}

int main(int argc, char** argv) try {
  if (argc != 3) return 2;
  asio::io_context context;  // with one thread, so the table needs no lock
  std::map<std::string, std::string> countries;
  kafka::async::consumer customers(context, {.bootstrap_servers = argv[1]});
  customers.assign_topics({"customers"}, kafka::position::oldest());
  const auto remember = [&](const kafka::record_view& record) -> asio::awaitable<void> {
    countries[record.key().str()] = record.value().str();
    if (record.value().is_null()) countries.erase(record.key().str());
    co_return;
  };

  kafka::registry::async_client schemas(context.get_executor(), {.url = argv[2]});
  const kafka::registry::async_avro_serde<Order> orders(schemas, {.topic = "orders"});
  const kafka::registry::async_avro_serde<Verdict> verdicts(schemas, {.auto_register = true, .topic = "verdicts"});
  kafka::transactional_processor_config config{.topics = {"orders"}};
  config.consumer = {.bootstrap_servers = argv[1], .group_id = "scoring", .group_instance_id = "scoring-1"};
  config.consumer.on_failure = {.attempts = 5, .dead_letters = kafka::dead_letters_to("orders-dlt")};
  config.producer = {.bootstrap_servers = argv[1], .transactional_id = "scoring-1"};
  kafka::async::transactional_processor processor(context, config);
  const auto enrich = [&](const kafka::record_view& record, kafka::transactional_output& out) -> asio::awaitable<void> {
    const Order order = co_await orders.async_deserialize(record);
    if (!countries.contains(order.customer)) throw std::runtime_error("unknown customer");  // a retry may find one
    Verdict verdict{countries.at(order.customer)};
    verdict.risk = co_await score(order);
    const std::string value = co_await verdicts.async_serialize(verdict);
    out.send({.topic = "verdicts", .key = record.key(), .value = value});
  };

  asio::signal_set signals(context, SIGTERM, SIGINT);
  signals.async_wait([&](boost::system::error_code, int) {
    customers.stop();
    processor.stop();
  });
  kafka::error failures[3];
  const auto serve = [&]() -> asio::awaitable<void> {
    const auto as_result = asio::as_tuple(asio::use_awaitable);
    const auto [code, is_loaded] = co_await customers.async_catch_up(remember, failures[0], as_result);
    if (is_loaded) {
      customers.async_run(remember, failures[0], [&](boost::system::error_code) { processor.stop(); });
      co_await processor.async_run(1000, enrich, failures[1], as_result);
      customers.stop();
    }
    co_await processor.async_close(failures[2], as_result);
    co_await customers.async_close(as_result);
    signals.cancel();
  };
  auto served = asio::co_spawn(context, serve, asio::use_future);
  context.run();
  served.get();
  for (const kafka::error& failure : failures) {
    if (failure) throw failure;
  }
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
