// SPDX-License-Identifier: Apache-2.0
// Changes the password of a running producer.
#include <iostream>
#include <mutex>
#include <string>

#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>

int main() try {
  kafka::fake_cluster cluster(
      {.security = {.protocol = kafka::security_protocol::sasl_plaintext, .users = {{"shop", "first"}}}});
  std::mutex mutex;
  const std::string user = "shop";
  kafka::secret password("first");

  kafka::producer_config config{.bootstrap_servers = cluster.bootstrap_servers()};
  config.connection.security.protocol = kafka::security_protocol::sasl_plaintext;
  config.connection.security.mechanism = "PLAIN";
  config.connection.security.credentials_provider = [&] {
    const std::lock_guard lock(mutex);
    return kafka::sasl_credentials{.username = user, .password = password};
  };
  kafka::producer producer(config);
  std::cout << "offset " << producer.send("orders", "customer-7", "three apples").offset << '\n';

  cluster.set_password(user, kafka::secret("second"));
  cluster.drop_connections(1);
  {
    const std::lock_guard lock(mutex);
    password = kafka::secret("second");
  }
  std::cout << "offset " << producer.send("orders", "customer-7", "two pears").offset << '\n';
} catch (const kafka::error& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
