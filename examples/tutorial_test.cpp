// SPDX-License-Identifier: Apache-2.0
// The tutorial's test: an order gets one invoice, although the broker's first acknowledgement is lost. A record that is
// no order becomes a dead letter.
#include <kafka/avro_serde.hpp>
#include <kafka/fake_cluster.hpp>

#include "tutorial_billing.hpp"

int main() try {
  kafka::fake_cluster cluster({.registry = true});
  kafka::registry::client registry({.url = cluster.registry_url()});
  const kafka::registry::avro_serde<Order> orders(registry, {.auto_register = true, .topic = "orders"});
  cluster.create_topic("orders");
  cluster.append("orders", 0, {{.key = "order-1", .value = orders.serialize(Order{"apples"})}});
  cluster.append("orders", 0, {{.key = "order-2", .value = "not Avro"}});
  cluster.control(kafka::api_key::produce, [](auto& request) { return request.apply_then_drop(); }, 1);

  asio::io_context context;
  kafka::registry::async_client schemas(context.get_executor(), {.url = cluster.registry_url()});
  kafka::async::producer producer(context, {.bootstrap_servers = cluster.bootstrap_servers()});
  kafka::async::consumer consumer(
      context, {.bootstrap_servers = cluster.bootstrap_servers(),
                .group_id = "billing",
                .on_partition_end = [&](const kafka::topic_partition&, std::int64_t) { consumer.stop(); },
                .on_failure = billing_policy(producer)});
  auto billed = asio::co_spawn(context, run_billing(consumer, producer, schemas), asio::use_future);
  context.run();

  const bool passed = billed.get() && cluster.records("invoices", 0).size() == 1 &&
                      cluster.records("orders-dead", 0).size() == 1 &&
                      cluster.committed_offset("billing", "orders", 0) == 2;
  std::cout << (passed ? "passed" : "failed") << '\n';
  return passed ? 0 : 1;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
