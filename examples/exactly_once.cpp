// SPDX-License-Identifier: Apache-2.0
// Reads orders and writes invoices, exactly once. Each invoice is committed in the same transaction as its order's
// offset, so every order gets exactly one invoice even if the process crashes. You can run up to one instance per
// partition of `orders`, each with its own transactional id.
#include <iostream>
#include <kafka/consumer.hpp>
#include <kafka/producer.hpp>
#include <kafka/transactional_processor.hpp>
#include <stdexcept>
#include <string>

int main(int argc, char** argv) try {
  const std::string brokers = argc > 1 ? argv[1] : "127.0.0.1:9092";
  kafka::producer orders({.bootstrap_servers = brokers, .log = kafka::log_to_stderr});
  for (const char* order : {"apples", "pears", "plums"}) orders.send("orders", order, order);

  kafka::transactional_processor invoices(
      {.consumer = {.bootstrap_servers = brokers, .group_id = "invoicing", .log = kafka::log_to_stderr},
       .producer = {.bootstrap_servers = brokers, .transactional_id = "invoicing-0", .log = kafka::log_to_stderr},
       .topics = {"orders"}});
  std::stop_source stop;
  int calls = 0;
  const auto invoice = [&](const kafka::record_view& order, kafka::transactional_output& output) {
    const std::string text = "invoice for " + order.value().str();
    output.send({.topic = "invoices", .key = order.key(), .value = text, .headers = order.headers()});
    // The second order fails once. The output of that call is dropped, and its transaction is aborted.
    if (++calls == 2) throw std::runtime_error("out of paper");
    if (order.value().view() == "plums") stop.request_stop();
  };
  try {
    invoices.run(invoice, stop.get_token());
  } catch (const std::runtime_error& failure) {
    std::cout << failure.what() << ", retrying\n";
    invoices.run(invoice, stop.get_token());
  }
  if (const kafka::error failure = invoices.close()) throw failure;

  kafka::consumer check({.bootstrap_servers = brokers, .log = kafka::log_to_stderr});
  check.assign({{.topic = "invoices", .partition = 0, .from = kafka::position::oldest()}});
  std::size_t seen = 0;
  for (kafka::records some = check.poll(std::chrono::seconds(5)); !some.empty();
       some = check.poll(std::chrono::milliseconds(500))) {
    for (const kafka::record_view& record : some) std::cout << record.value().view() << '\n';
    seen += some.size();
  }
  std::cout << seen << " invoices\n";
  return seen == 3 ? 0 : 1;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
