// SPDX-License-Identifier: Apache-2.0
// `guarded_poll_loop BROKERS TOPIC FAILING` is a poll loop with a close_guard and automatic commits. It prints the
// topic's values up to "last", and throws at the value FAILING. The group has the name of the topic.
#include <chrono>
#include <iostream>
#include <kafka/consumer.hpp>
#include <stdexcept>
#include <string>

int main(int argc, char** argv) try {
  if (argc != 4) return 2;
  kafka::consumer consumer({.bootstrap_servers = argv[1],
                            .group_id = argv[2],
                            .poll_records_max = 10,
                            .offset_reset = kafka::offset_reset::earliest,
                            .log = kafka::log_to_stderr});
  const kafka::close_guard closing(consumer);
  consumer.subscribe({argv[2]});
  while (true) {
    const kafka::records records = consumer.poll(std::chrono::seconds(1));
    for (const kafka::record_view& record : records) {
      if (record.value().view() == argv[3]) throw std::runtime_error("cannot process " + record.value().str());
      std::cout << record.value().view() << '\n';
      if (record.value().view() == "last") return 0;
    }
  }
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
