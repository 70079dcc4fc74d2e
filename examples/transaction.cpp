// SPDX-License-Identifier: Apache-2.0
// Reads orders and writes invoices in transactions. Either all invoices of a transaction become visible or none do,
// even after a failure. Consumers with read_committed never see invoices from an aborted transaction.
#include <chrono>
#include <iostream>
#include <kafka/consumer.hpp>
#include <kafka/producer.hpp>
#include <string>

namespace {

/// Writes an invoice for each order. Returns false if the transaction was aborted, so that the caller can retry.
bool write_invoices(kafka::producer& producer, const kafka::records& orders) {
  kafka::error failure;
  producer.begin(failure);
  for (const kafka::record_view& order : orders) {
    if (failure) break;
    const std::string invoice = "invoice for " + order.value().str();
    try {
      producer.send({.topic = "invoices", .key = order.key(), .value = invoice, .headers = order.headers()},
                    kafka::detached);
    } catch (const kafka::error& refused) {
      failure = refused;
    }
  }
  // commit waits for every record. If it times out, the outcome is unknown and the only valid call is another commit.
  while (!failure) {
    producer.commit(failure);
    if (!failure) return true;
    if (failure == kafka::client_errc::timed_out && failure.retriable()) failure = {};
  }
  if (failure.severity() == kafka::error_class::fatal) throw failure;  // for example, another producer uses this id
  std::cerr << "aborting: " << failure.what() << '\n';
  producer.abort();
  return false;
}

}  // namespace

int main(int argc, char** argv) try {
  const std::string brokers = argc > 1 ? argv[1] : "127.0.0.1:9092";
  kafka::producer orders({.bootstrap_servers = brokers, .log = kafka::log_to_stderr});
  for (const char* order : {"apples", "pears", "plums"}) orders.send("orders", order, order);

  // Each instance needs its own transactional id. A new producer with the same id aborts any transaction that its
  // predecessor left open.
  kafka::producer producer(
      {.bootstrap_servers = brokers, .transactional_id = "invoices-0", .log = kafka::log_to_stderr});
  producer.init_transactions();

  kafka::consumer reader({.bootstrap_servers = brokers, .read_committed = true, .log = kafka::log_to_stderr});
  reader.assign({{.topic = "orders", .partition = 0, .from = kafka::position::oldest()}});
  std::size_t written = 0;
  while (written < 3) {
    const kafka::records read = reader.poll(std::chrono::seconds(1));
    if (read.empty()) continue;
    while (!write_invoices(producer, read)) {
    }
    written += read.size();
  }

  // This invoice is written in a transaction that is then aborted.
  producer.begin();
  producer.send("invoices", "melons", "invoice for melons, by mistake");
  producer.abort();

  kafka::consumer check({.bootstrap_servers = brokers, .read_committed = true, .log = kafka::log_to_stderr});
  check.assign({{.topic = "invoices", .partition = 0, .from = kafka::position::oldest()}});
  std::size_t seen = 0;
  for (kafka::records some = check.poll(std::chrono::seconds(5)); !some.empty();
       some = check.poll(std::chrono::milliseconds(500))) {
    for (const kafka::record_view& invoice : some) std::cout << invoice.value().view() << '\n';
    seen += some.size();
  }
  std::cout << seen << " invoices\n";
  return seen == 3 ? 0 : 1;
} catch (const kafka::error& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
