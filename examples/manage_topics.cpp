// SPDX-License-Identifier: Apache-2.0
// Creates, lists, describes, reconfigures and deletes topics.
#include <iostream>
#include <kafka/admin.hpp>

int main(int argc, char** argv) try {
  kafka::admin admin({.bootstrap_servers = argc > 1 ? argv[1] : "127.0.0.1:9092", .log = kafka::log_to_stderr});

  const auto created = admin.create_topics({
      {.name = "orders", .partitions = 3, .replication_factor = 1, .configs = {{"retention.ms", "3600000"}}},
      {.name = "not/a/topic", .partitions = 1},
  });
  for (const kafka::topic_result& one : created) {
    std::cout << one.name << ": " << (one.failure ? one.failure.what() : "created") << '\n';
  }
  if (created.at(0).failure) return 1;  // an existing topic must not be changed and deleted below
  for (const std::string& name : admin.list_topics()) std::cout << "topic: " << name << '\n';

  const kafka::topic_description orders = admin.describe_topics({"orders"}).at(0);
  if (orders.failure) std::cerr << orders.failure.what() << '\n';
  for (const kafka::partition_description& partition : orders.partitions) {
    std::cout << "partition " << partition.partition << " led by node " << partition.leader << '\n';
  }
  const auto offsets = admin.list_offsets({{"orders", 0, kafka::position::newest()}});
  if (offsets.at(0).failure) {
    std::cerr << offsets.at(0).failure.what() << '\n';
  } else {
    std::cout << "partition 0 ends at " << offsets.at(0).offset << '\n';
  }

  const kafka::config_resource topic{kafka::config_resource::kind::topic, "orders"};
  for (const kafka::config_result& one : admin.alter_configs({{topic, {{"retention.ms", "86400000"}}}})) {
    if (one.failure) std::cerr << to_string(one.resource) << ": " << one.failure.what() << '\n';
  }
  const kafka::config_description settings = admin.describe_configs({topic}).at(0);
  if (settings.failure) std::cerr << settings.failure.what() << '\n';
  for (const kafka::config_entry& entry : settings.entries) {
    if (entry.source == kafka::config_source::topic) std::cout << entry.name << '=' << entry.value.value_or("") << '\n';
  }

  for (const kafka::topic_result& result : admin.delete_topics({"orders"})) {
    if (result.failure) std::cerr << result.failure.what() << '\n';
  }
  std::cout << admin.list_topics().size() << " topics left\n";
  return 0;
} catch (const kafka::error& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
