// SPDX-License-Identifier: Apache-2.0
// TLS with OAUTHBEARER authentication, using tokens supplied by the application. The cluster runs in this process.
#include <chrono>
#include <iostream>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>
#include <string>

namespace {

std::string fetch_token(const std::string& host) {
  return "token-for-" + host;
}

}  // namespace

int main() try {
  kafka::producer_config config;
  kafka::fake_cluster cluster({.security = {.protocol = kafka::security_protocol::sasl_ssl}});
  config.bootstrap_servers = cluster.bootstrap_servers();
  config.connection.security.ca_pem = cluster.ca_pem();

  config.connection.security.protocol = kafka::security_protocol::sasl_ssl;
  config.connection.security.mechanism = "OAUTHBEARER";
  config.connection.security.token_provider = [](const kafka::token_request& broker,
                                                 const kafka::token_answer& answer) {
    const std::string token = fetch_token(broker.host);
    answer({}, {.value = token, .expires = std::chrono::system_clock::now() + std::chrono::minutes(15)});
  };

  kafka::producer producer(config);
  std::cout << "offset " << producer.send("orders", "customer-7", "three apples").offset << '\n';
} catch (const kafka::error& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
