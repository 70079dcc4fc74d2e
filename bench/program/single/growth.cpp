// SPDX-License-Identifier: Apache-2.0

// What a client costs that has many topics or partitions and little to do. bench/growth runs it for several numbers.
#include <chrono>
#include <cstdio>
#include <string>

#include <kafka/consumer.hpp>
#include <kafka/producer.hpp>

#include "bench/program/arguments.hpp"
#include "bench/program/commands.hpp"
#include "bench/program/stopwatch.hpp"

namespace kafka::bench {
namespace {

struct growth_options {
  std::string brokers = "127.0.0.1:9092";
  std::string topic;
  unsigned topics = 0;
  double seconds = 5;
};

double cpu_since(const process_usage& before) {
  const process_usage used = process_usage::now() - before;
  return used.cpu_user_seconds + used.cpu_system_seconds;
}

/// One record to each of many topics that the producer does not know.
int send_to_new_topics(const growth_options& options) {
  producer sender({.bootstrap_servers = options.brokers, .log = log_to_stderr});
  const process_usage before = process_usage::now();
  for (unsigned number = 0; number < options.topics; ++number) {
    const std::string topic = options.topic + "-" + std::to_string(number);
    sender.enqueue({.topic = topic, .value = "x"}, [](const delivery_result& result) {
      if (!result) std::fprintf(stderr, "kafka-bench growth: %s\n", result.error().what());
    });
  }
  if (const error failure = sender.flush()) throw failure;
  std::printf("{\"topics_cpu_s\":%.4f}\n", cpu_since(before));
  return 0;
}

/// A new member of a new group: until its first record, then polls that bring nothing, then a few records a second.
int read_as_group(const growth_options& options) {
  const process_usage before = process_usage::now();
  consumer reader({.bootstrap_servers = options.brokers,
                   .group_id = "growth-" + std::to_string(std::chrono::steady_clock::now().time_since_epoch().count()),
                   .offset_reset = offset_reset::earliest,
                   .log = log_to_stderr});
  reader.subscribe({options.topic});
  while (reader.poll(std::chrono::seconds(1)).empty()) continue;
  const double joined = cpu_since(before);
  while (!reader.poll(std::chrono::seconds(1)).empty()) continue;

  constexpr int polls = 20'000;
  const process_usage idle = process_usage::now();
  for (int count = 0; count < polls; ++count) (void)reader.poll(std::chrono::milliseconds(0));
  const double poll_seconds = cpu_since(idle) / polls;

  std::printf("ready\n");  // bench/growth sends records now
  std::fflush(stdout);
  while (reader.poll(std::chrono::seconds(1)).empty()) continue;
  const process_usage quiet = process_usage::now();
  std::size_t records = 0;
  while (records == 0 || (process_usage::now() - quiet).seconds < options.seconds) {
    records += reader.poll(std::chrono::milliseconds(100)).size();
  }
  std::printf("{\"group_cpu_s\":%.4f,\"empty_poll_us\":%.3f,\"record_cpu_ms\":%.4f,\"records\":%zu}\n", joined,
              poll_seconds * 1e6, cpu_since(quiet) * 1e3 / static_cast<double>(records), records);
  return 0;
}

}  // namespace

int growth(int argc, char** argv) {
  growth_options options;
  CLI::App app("Measure the overhead of many mostly idle topics or partitions; see bench/growth", "kafka-bench growth");
  app.add_option("-b,--brokers", options.brokers, "host:port,...")->envname("KAFKA_BROKERS")->capture_default_str();
  app.add_option("-t,--topic", options.topic, "Topic to read or, with --topics, the name prefix of the new topics")
      ->required();
  app.add_option("--topics", options.topics, "Instead of reading, send one record to each of this many topics");
  app.add_option("--seconds", options.seconds, "How long to read records, in seconds")->capture_default_str();
  if (const auto code = parse(app, argc, argv)) return *code;
  return options.topics != 0 ? send_to_new_topics(options) : read_as_group(options);
}

}  // namespace kafka::bench
