// SPDX-License-Identifier: Apache-2.0
// Producers in one process that a test controls line by line: `open NAME FILE`, `send NAME TOPIC`, `close NAME`. Prints
// one line per command, `ok` or the error. Logs and the purposes of new threads go to standard error.
#include <chrono>
#include <cstdio>
#include <iostream>
#include <map>
#include <sstream>
#include <string>
#include <utility>

#include <kafka/producer.hpp>
#include <kafka/properties.hpp>

namespace {

void print_log(std::string_view line) {
  std::fprintf(stderr, "%.*s\n", static_cast<int>(line.size()), line.data());
}

void run(const std::string& line, std::map<std::string, kafka::producer>& producers) {
  std::string command;
  std::string name;
  std::string argument;
  std::istringstream(line) >> command >> name >> argument;
  if (command == "open") {
    kafka::producer_config config;
    config.log = [](kafka::log_level, std::string_view text) { print_log(text); };
    config.connection.on_thread_start = [](std::string_view purpose) { print_log("thread " + std::string(purpose)); };
    if (const kafka::error failure = kafka::load_properties(argument, config)) throw failure;
    producers.emplace(name, kafka::producer(std::move(config)));
  } else if (command == "send") {
    producers.at(name).send(argument, "key", "value");
  } else {
    const kafka::error failure = producers.at(name).close(std::chrono::seconds(0));
    producers.erase(name);
    if (failure) throw failure;
  }
}

}  // namespace

int main() {
  std::map<std::string, kafka::producer> producers;
  for (std::string line; std::getline(std::cin, line);) {
    try {
      run(line, producers);
      std::cout << "ok" << std::endl;
    } catch (const kafka::error& failure) {
      std::cout << failure.what() << std::endl;
    }
  }
  return 0;
}
