// SPDX-License-Identifier: Apache-2.0

// Sends or reads with default settings, and prints when each record got through. It leaves all figures to the reader
// of its output, who can therefore stop it at any time.
#include <chrono>
#include <cstdio>
#include <string>
#include <utility>
#include <vector>

#include <kafka/consumer.hpp>
#include <kafka/producer.hpp>

#include "bench/program/arguments.hpp"
#include "bench/program/commands.hpp"
#include "bench/program/single/wall_clock.hpp"

namespace kafka::bench {
namespace {

struct trace_options {
  std::string brokers = "127.0.0.1:9092";
  std::string topic;
  std::string role = "producer";
  std::int64_t records = 1000;
  std::int64_t rate = 0;
  std::size_t size = 1000;
  std::string keys = "off";
  std::int32_t partitions = 1;
};

void print_record(std::int64_t number, std::int32_t partition, std::int64_t start) {
  std::printf("%lld %d %lld\n", static_cast<long long>(number), partition,
              static_cast<long long>((wall_ns() - start) / 1000));
}

int trace_sends(const trace_options& options, std::int64_t start) {
  constexpr std::int64_t tick_ms = 5;
  error first_failure;  // read only after close, which waits for the handler
  producer_config config{.bootstrap_servers = options.brokers};
  config.on_delivery = [&](const delivery_batch& batch) {
    if (!batch) {
      if (!first_failure) first_failure = batch.error();
      return;
    }
    for (const std::uint64_t number : batch.opaques())
      print_record(static_cast<std::int64_t>(number), batch.partition(), start);
    std::fflush(stdout);
  };
  producer sender(std::move(config));
  const std::string value(options.size, 'x');
  for (std::int64_t number = 0; number < options.records; ++number) {
    if (options.rate > 0) wait_until(start + number * 1000 / options.rate / tick_ms * tick_ms * 1'000'000);
    const std::string key = std::to_string(number);
    sender.send({.topic = options.topic,
                 .key = options.keys == "on" ? bytes_view(key) : bytes_view(),
                 .value = value,
                 .opaque = static_cast<std::uint64_t>(number)},
                detached);
  }
  if (const error failure = sender.close()) throw error(failure);
  if (first_failure) throw error(first_failure);
  return 0;
}

int trace_reads(const trace_options& options, std::int64_t start) {
  consumer reader(consumer_config{.bootstrap_servers = options.brokers});
  std::vector<assignment> partitions;
  partitions.reserve(static_cast<std::size_t>(options.partitions));
  for (std::int32_t each = 0; each < options.partitions; ++each)
    partitions.push_back({options.topic, each, position::oldest()});
  reader.assign(std::move(partitions));
  for (std::int64_t left = options.records; left > 0;) {
    error failure;
    for (const record_view& record : reader.poll(std::chrono::seconds(1), failure)) {
      print_record(record.offset(), record.partition(), start);
      --left;
    }
    std::fflush(stdout);
    if (failure && !failure.retriable()) throw error(failure);
  }
  return 0;
}

}  // namespace

int trace(int argc, char** argv) {
  trace_options options;
  CLI::App app("Sends or reads with default settings, and prints a line for each record that got through",
               "kafka-bench trace");
  app.option_defaults()->always_capture_default();
  app.add_option("-b,--brokers", options.brokers, "host:port,...")->envname("KAFKA_BROKERS");
  app.add_option("-t,--topic", options.topic, "The topic")->required();
  app.add_option("--role", options.role, "producer or consumer")->check(CLI::IsMember({"producer", "consumer"}));
  app.add_option("--records", options.records, "How many to send or read")->check(CLI::Range(1, 1'000'000'000));
  app.add_option("--rate", options.rate, "Records to send per second; 0: no limit")
      ->check(CLI::Range(0, 1'000'000'000));
  app.add_option("-s,--size", options.size, "Bytes of each value")->check(CLI::Range(0, 1 << 30));
  app.add_option("--keys", options.keys, "Whether a record's number is its key")->check(CLI::IsMember({"on", "off"}));
  app.add_option("--partitions", options.partitions, "How many partitions to read")->check(CLI::Range(1, 1'000'000));
  if (const auto code = parse(app, argc, argv)) return *code;
  return options.role == "producer" ? trace_sends(options, wall_ns()) : trace_reads(options, wall_ns());
}

}  // namespace kafka::bench
