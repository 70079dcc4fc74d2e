// SPDX-License-Identifier: Apache-2.0
// Waits while the database is down, and sends a bad record to a dead-letter topic. Any other failure gets four attempts
// first. Records with other keys are processed in the meantime. If the process exits at any point, the next one rereads
// the unfinished records.
#include <chrono>
#include <iostream>
#include <kafka/consumer.hpp>
#include <kafka/producer.hpp>
#include <mutex>
#include <stdexcept>
#include <string>

namespace {

struct database_down : std::runtime_error {
  database_down() : std::runtime_error("the database is down") {}
};

}  // namespace

int main(int argc, char** argv) try {
  const std::string brokers = argc > 1 ? argv[1] : "127.0.0.1:9092";
  kafka::producer producer({.bootstrap_servers = brokers, .log = kafka::log_to_stderr});
  producer.send("payments", "alice", "a sack of gold");
  producer.send("payments", "alice", "10");
  producer.send("payments", "bob", "20");

  kafka::consumer_config config{.bootstrap_servers = brokers, .group_id = "bank"};
  config.on_failure = {.attempts = 4, .dead_letters = kafka::dead_letters_to(producer, "payments.failed")};
  config.on_failure.classify = [](const kafka::handler_failure& failure) {
    if (failure.is<database_down>()) return kafka::failure_action::wait;                 // for as long as it takes
    if (failure.is<std::invalid_argument>()) return kafka::failure_action::dead_letter;  // at once, and never limited
    return failure.usual;
  };
  kafka::consumer payments(config);
  payments.subscribe({"payments"});
  std::mutex mutex;
  int inserts = 0;
  int booked = 0;
  const auto book = [&](const kafka::record_view& payment) {
    if (payment.value().view() == "a sack of gold") throw std::invalid_argument("not an amount");
    const std::lock_guard lock(mutex);
    if (++inserts == 1) throw database_down();
    std::cout << "booked " << payment.value().view() << '\n' << std::flush;  // before its offset is committed
    if (++booked == 2) payments.stop();
  };
  payments.run_parallel(8, book, {}, [](const kafka::error& failure) { std::cerr << failure.what() << '\n'; });
  if (const kafka::error failure = payments.close()) throw failure;

  kafka::consumer failed({.bootstrap_servers = brokers, .log = kafka::log_to_stderr});
  failed.assign({{.topic = "payments.failed", .partition = 0, .from = kafka::position::oldest()}});
  for (const kafka::records some = failed.poll(std::chrono::seconds(10)); const kafka::record_view& payment : some) {
    std::cout << "failed: " << payment.value().view() << ", "
              << payment.headers().find("__dlq.errors.message").value_or("") << '\n';
  }
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
