// SPDX-License-Identifier: Apache-2.0
// Loads the client settings from a properties file, such as one supplied by a managed Kafka service.
#include <fstream>
#include <iostream>
#include <kafka/producer.hpp>
#include <kafka/properties.hpp>

int main(int argc, char** argv) try {
  std::ofstream("client.properties") << "bootstrap.servers=" << (argc > 1 ? argv[1] : "127.0.0.1:9092") << '\n'
                                     << "security.protocol=PLAINTEXT\n";

  kafka::producer_config config;
  if (const kafka::error wrong = kafka::load_properties("client.properties", config)) throw wrong;
  kafka::producer producer(config);

  std::cout << "offset " << producer.send("orders", "customer-7", "three apples").offset << '\n';
} catch (const kafka::error& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
