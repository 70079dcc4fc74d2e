// SPDX-License-Identifier: Apache-2.0
// Prints the metrics of two clients for Prometheus. A service returns this text from its /metrics endpoint, and
// answers a readiness probe with is_ready.
#include <iostream>
#include <kafka/kafka.hpp>
#include <string>

std::string scrape(const kafka::producer& producer, const kafka::consumer& consumer) {
  kafka::prometheus_writer writer;
  writer.add(producer.metrics(), {{"region", "north"}});
  writer.add(consumer.metrics(), {{"region", "north"}});
  return writer.text();
}

bool is_ready(const kafka::consumer& consumer) {
  const kafka::consumer_metrics now = consumer.metrics();
  return !now.brokers.empty() && now.stalls.empty();
}

void log_slow_request(const kafka::request_observation& request) {
  if (request.api == kafka::api_key::produce && request.duration > std::chrono::seconds(1)) {
    std::cerr << request.broker.host << " took " << request.duration.count() << " microseconds\n";
  }
}

int main(int argc, char** argv) try {
  const std::string brokers = argc > 1 ? argv[1] : "127.0.0.1:9092";
  kafka::producer producer(
      {.bootstrap_servers = brokers, .client_id = "shop", .connection = {.on_request = log_slow_request}});
  for (const char* fruit : {"apple", "pear", "plum"}) producer.send("orders", nullptr, fruit);

  kafka::consumer consumer(
      {.bootstrap_servers = brokers, .client_id = "billing", .offset_reset = kafka::offset_reset::earliest});
  consumer.assign({{.topic = "orders", .partition = 0, .from = kafka::position::oldest()}});
  while (consumer.poll(std::chrono::seconds(1)).empty()) {
    std::cerr << (is_ready(consumer) ? "waiting for records\n" : "not ready\n");
  }

  std::cout << scrape(producer, consumer);
  return 0;
} catch (const kafka::error& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
