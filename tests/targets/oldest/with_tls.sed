# SPDX-License-Identifier: Apache-2.0
# Makes the README's program take a properties file instead of an address.
/^int main/i\
#include <kafka/properties.hpp>\
template <class Config>\
Config loaded(const std::string& path, Config config) {\
  if (const kafka::error wrong = kafka::load_properties(path, config)) throw wrong;\
  return config;\
}
s/\{\.bootstrap_servers = brokers\}/loaded(brokers, kafka::producer_config{})/
s/consumer\(brokers, ("\w+"), ("\w+")\);/consumer(loaded(brokers, kafka::consumer_config{.group_id = \2})); consumer.subscribe({\1});/
