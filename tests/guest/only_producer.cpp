// SPDX-License-Identifier: Apache-2.0
// Never run: linked_parts.py reads its symbols.
#include <kafka/producer.hpp>

int main() {
  kafka::producer({.bootstrap_servers = "localhost:9092"}).send("orders", "customer-7", "three apples");
}
