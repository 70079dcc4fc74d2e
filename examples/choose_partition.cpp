// SPDX-License-Identifier: Apache-2.0
// Three ways to choose the partition of a record: by number, by key, and with a custom partitioner.
#include <iostream>
#include <kafka/admin.hpp>
#include <kafka/partitioner.hpp>
#include <kafka/producer.hpp>

int main(int argc, char** argv) try {
  const std::string brokers = argc > 1 ? argv[1] : "127.0.0.1:9092";
  kafka::admin admin({.bootstrap_servers = brokers, .log = kafka::log_to_stderr});
  for (const kafka::topic_result& topic : admin.create_topics({{.name = "payments", .partitions = 4}})) {
    if (topic.failure && topic.failure != kafka::broker_errc::topic_already_exists) throw topic.failure;
  }

  // An explicit partition takes precedence.
  kafka::producer producer({.bootstrap_servers = brokers, .log = kafka::log_to_stderr});
  std::cout << "explicit: " << producer.send({.topic = "payments", .value = "1 EUR", .partition = 3}).partition << '\n';

  // Records with the same key go to the same partition, so they stay in order. Kafka's Java producer would choose the
  // same partition. murmur2_partition computes it without sending a record.
  const kafka::delivery keyed = producer.send("payments", "customer-7", "2 EUR");
  std::cout << "by key: "
            << (keyed.partition == kafka::murmur2_partition("customer-7", 4) ? "same as Java" : "different") << '\n';

  // To match librdkafka's default partitioner, set .partitioner = kafka::partitioning::consistent_random.

  // A custom partitioner: large payments get their own partition. It runs on the sending thread and must not block.
  kafka::producer_config config{.bootstrap_servers = brokers, .log = kafka::log_to_stderr};
  config.custom_partitioner = [](const kafka::message& payment, std::int32_t count, std::span<const std::int32_t>) {
    if (payment.value.size() > 10 || count == 1) return 0;
    return 1 + kafka::murmur2_partition(payment.key, count - 1);
  };
  kafka::producer sorting(config);
  std::cout << "large: " << sorting.send("payments", "customer-7", "1000000000 EUR").partition << '\n';
  std::cout << "small: " << (sorting.send("payments", "customer-7", "3 EUR").partition > 0 ? "not 0" : "also 0")
            << '\n';
  return 0;
} catch (const kafka::error& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
