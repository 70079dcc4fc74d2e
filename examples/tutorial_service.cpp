// SPDX-License-Identifier: Apache-2.0
// The tutorial's service: `billing [PROPERTIES [METRICS_FILE]]` writes an invoice for each order, until SIGTERM.
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <kafka/metric_list.hpp>
#include <kafka/properties.hpp>
#include <mutex>
#include <stop_token>
#include <string>
#include <system_error>
#include <thread>

#include "tutorial_billing.hpp"

namespace {

std::atomic<kafka::consumer*> to_stop = nullptr;

void on_signal(int) {
  if (kafka::consumer* const consumer = to_stop) consumer->stop();
}

/// Lets SIGTERM and Ctrl-C stop the consumer's loop while this object exists.
struct stopped_by_signals {
  explicit stopped_by_signals(kafka::consumer& consumer) {
    to_stop = &consumer;
    for (const int number : {SIGTERM, SIGINT}) std::signal(number, on_signal);
  }
  stopped_by_signals(const stopped_by_signals&) = delete;
  stopped_by_signals& operator=(const stopped_by_signals&) = delete;
  ~stopped_by_signals() { to_stop = nullptr; }
};

/// Renames a new file over the old one, so that a reader never sees half of it.
void replace_file(const std::string& path, const std::string& text) {
  const bool written = (std::ofstream(path + ".new", std::ios::binary) << text).flush().good();
  std::error_code failure;
  if (written) std::filesystem::rename(path + ".new", path, failure);
  if (!written || failure) std::cerr << "cannot write " << path << '\n';
}

void export_metrics(const kafka::consumer& consumer, const kafka::producer& producer, const std::string& path,
                    const std::stop_token& stop) {
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any pause;
  while (!stop.stop_requested()) {
    kafka::prometheus_writer writer;
    writer.add(consumer.metrics());
    writer.add(producer.metrics());
    replace_file(path, writer.text());
    pause.wait_for(lock, stop, std::chrono::seconds(1), [] { return false; });
  }
}

}  // namespace

int main(int argc, char** argv) try {
  const std::string file = argc > 1 ? argv[1] : "client.properties";
  kafka::producer_config output;
  if (const kafka::error failure = kafka::load_properties(file, output)) throw failure;
  kafka::producer producer(output);

  kafka::consumer_config input{.group_id = "billing", .offset_reset = kafka::offset_reset::earliest};
  if (const kafka::error failure = kafka::load_properties(file, input)) throw failure;
  kafka::consumer consumer(input);

  const stopped_by_signals signals(consumer);
  const std::jthread exporter([&](const std::stop_token& stop) {
    if (argc > 2) export_metrics(consumer, producer, argv[2], stop);
  });

  run_billing(consumer, producer);
  if (const kafka::error failure = consumer.close()) throw failure;
  if (const kafka::error failure = producer.close()) throw failure;
  return 0;
} catch (const kafka::error& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
