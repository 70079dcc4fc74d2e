// SPDX-License-Identifier: Apache-2.0
// Tests application code without a broker, using a fake cluster that runs in this process.
#include <iostream>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>

int main() try {
  kafka::fake_cluster cluster({.nodes = 3});
  cluster.create_topic("orders", 1, {.replication_factor = 3});
  // Fail the first Produce request, as if the leader had moved.
  cluster.control(
      kafka::api_key::produce, [](auto& request) { return request.fail(kafka::broker_errc::not_leader_or_follower); },
      1);

  kafka::producer producer({.bootstrap_servers = cluster.bootstrap_servers(), .log = kafka::log_to_stderr});
  const kafka::delivery sent = producer.send("orders", "key", "value");
  std::cout << "offset " << sent.offset << " after a retry; the log contains "
            << cluster.records("orders", 0).at(0).value.value_or("null") << '\n';
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
