// SPDX-License-Identifier: Apache-2.0
// Moves a share group record that fails on every attempt to a dead-letter topic, without blocking the other records.
#include <iostream>
#include <kafka/kafka.hpp>
#include <stdexcept>

int main(int argc, char** argv) try {
  const std::string brokers = argc > 1 ? argv[1] : "127.0.0.1:9092";
  kafka::admin admin({.bootstrap_servers = brokers});
  for (const kafka::topic_result& topic :
       admin.create_topics({{.name = "sums", .partitions = 1}, {.name = "dlq.sums", .partitions = 1}})) {
    if (topic.failure && topic.failure != kafka::broker_errc::topic_already_exists) throw topic.failure;
  }
  kafka::producer producer({.bootstrap_servers = brokers});
  for (const char* sum : {"20", "a sack of gold", "10"}) producer.send("sums", "alice", sum);
  // This follows the sends, because a broker may not know a topic right after its creation.
  for (const kafka::partition_result& result : admin.alter_share_group_offsets("bookkeepers", {{{"sums", 0}, 0}})) {
    if (result.failure && result.failure != kafka::broker_errc::non_empty_group) throw result.failure;
  }

  kafka::consumer_config config{.bootstrap_servers = brokers, .group_id = "bookkeepers"};
  config.on_failure.dead_letters = kafka::dead_letters_to(producer, "dlq.sums");
  kafka::share_consumer sums(config);
  sums.subscribe({"sums"});
  const int attempts = kafka::delivery_count_limit(admin, "bookkeepers");
  int total = 0;
  int calls = 0;
  const auto book = [&](const kafka::acquired_record& sum) {
    if (++calls == 2 + attempts) sums.stop();
    total += std::stoi(sum.value().str());
  };
  const auto report = [](const kafka::error& failure) { std::cerr << failure.what() << '\n'; };
  sums.run(book, {}, report);
  std::cout << "booked " << total << '\n';
  if (const kafka::error failure = sums.close()) throw failure;
  if (sums.metrics().rejected == 0) throw std::runtime_error("the dead letter was not written");

  kafka::consumer letters({.bootstrap_servers = brokers});
  letters.assign_topics({"dlq.sums"}, kafka::position::oldest());
  for (const kafka::record_view& letter : letters.poll(std::chrono::seconds(30))) {
    std::cout << "failed: " << letter.value().view() << '\n';
    for (const kafka::header& one : letter.headers()) std::cout << one.key << '=' << one.value.view() << '\n';
  }
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
