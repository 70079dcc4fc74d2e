// SPDX-License-Identifier: Apache-2.0
// Never run: linked_parts.py reads its symbols.
#include <chrono>

#include <kafka/consumer.hpp>

int main() {
  kafka::consumer consumer({.bootstrap_servers = "localhost:9092"});
  consumer.subscribe({"orders"});
  consumer.run([](const kafka::record_view&) {});
  return consumer.poll(std::chrono::seconds(1)).empty() ? 1 : 0;
}
