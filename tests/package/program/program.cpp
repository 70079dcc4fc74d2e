// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <iostream>
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>
#include <kafka/registry.hpp>

int main() {
  kafka::fake_cluster cluster;

  // The comparison also shows that both libraries use the same error category. No request is sent.
  kafka::error failure;
  (void)kafka::registry::client({.url = "http://" + cluster.bootstrap_servers()}).list_versions("", failure);
  if (failure != kafka::client_errc::invalid_argument) {
    std::cerr << "the registry client did not reject an empty subject\n";
    return 1;
  }

  kafka::producer producer({.bootstrap_servers = cluster.bootstrap_servers()});
  const kafka::delivery sent = producer.send("orders", "customer-7", "three apples");

  kafka::consumer consumer({.bootstrap_servers = cluster.bootstrap_servers()});
  consumer.assign({{.topic = "orders", .partition = sent.partition, .from = kafka::position::oldest()}});
  for (const kafka::record_view& record : consumer.poll(std::chrono::seconds(30))) {
    if (record.offset() == sent.offset && record.value().view() == "three apples") return 0;
  }
  std::cerr << "the record did not come back\n";
  return 1;
}
