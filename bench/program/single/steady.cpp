// SPDX-License-Identifier: Apache-2.0

// A service that is not flat out: records at a given rate, and a group member that reads them.
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <string>
#include <system_error>
#include <vector>

#include <kafka/admin.hpp>
#include <kafka/properties.hpp>

#include "bench/program/arguments.hpp"
#include "bench/program/commands.hpp"
#include "bench/program/single/steady_roles.hpp"

namespace kafka::bench {
namespace {

struct steady_options {
  std::string brokers = "127.0.0.1:9092";
  std::string role = "both";
  steady_load load;
  std::int32_t partitions = 12;
  std::string group;
  int linger_ms = 5;
  int fetch_wait_ms = 500;
  std::string assignor = "range";
  std::vector<std::string> properties;
  bool events = false;
  bool json = false;
};

/// With both roles, each takes the properties that it knows.
template <class Config>
void set_steady_properties(Config& config, const steady_options& options, const auto& other_role) {
  for (const std::string_view each : options.properties) {
    const std::size_t equals = each.find('=');
    if (equals == std::string_view::npos) throw error(client_errc::invalid_config, "-X takes key=value");
    const std::string_view key = each.substr(0, equals);
    if (options.role == "both" && !has_property(config, key) && has_property(other_role, key)) continue;
    if (const error failure = set_property(config, key, each.substr(equals + 1))) throw failure;
  }
}

producer_config steady_producer_config(const steady_options& options) {
  producer_config config{.bootstrap_servers = options.brokers,
                         .client_id = "kafka-bench",
                         .linger = std::chrono::milliseconds(options.linger_ms)};
  set_steady_properties(config, options, consumer_config{});
  return config;
}

consumer_config steady_consumer_config(const steady_options& options) {
  consumer_config config{.bootstrap_servers = options.brokers,
                         .client_id = "kafka-bench",
                         .group_id = options.group.empty() ? options.load.topic : options.group,
                         .assignors = options.assignor,
                         .fetch_wait_max = std::chrono::milliseconds(options.fetch_wait_ms),
                         .offset_reset = offset_reset::earliest};
  set_steady_properties(config, options, producer_config{});
  return config;
}

void print_now(const std::string& text) {
  if (std::fputs(text.c_str(), stdout) < 0 || std::fflush(stdout) != 0) {
    throw std::system_error(errno, std::generic_category(), "standard output");
  }
}

/// Runs produce_steadily or consume_steadily and prints the results.
template <class Config>
void play(auto role, const Config& config, const steady_options& options, const steady_event& also_notify = {}) {
  static fine_histogram latencies;  // not on the heap, so that only the used pages are resident
  const steady_report measured = role(config, options.load, latencies, [&](std::string_view name) {
    if (options.events) {
      std::printf("%.*s\n", static_cast<int>(name.size()), name.data());
      std::fflush(stdout);
    }
    if (also_notify) also_notify(name);
  });
  print_now(options.json ? json_line(measured) + '\n' : table(measured));
}

/// Creates the topic, unless it exists.
void create_steady_topic(const producer_config& config, const steady_options& options) {
  admin creator({.bootstrap_servers = config.bootstrap_servers,
                 .connection = config.connection,
                 .api_timeout = std::chrono::ceil<std::chrono::milliseconds>(
                     std::chrono::duration<double>(options.load.timeout_seconds))});
  const error failure =
      creator.create_topics({{.name = options.load.topic, .partitions = options.partitions}}).at(0).failure;
  if (failure && failure != broker_errc::topic_already_exists) throw error(failure);
}

/// The consumer runs in a child process, so that each role has its own CPU time and memory. The producer starts when
/// the consumer has its partitions.
int play_both(const steady_options& options) {
  const producer_config producing = steady_producer_config(options);
  const consumer_config consuming = steady_consumer_config(options);
  create_steady_topic(producing, options);
  int assigned[2];
  if (::pipe(assigned) != 0) throw std::system_error(errno, std::generic_category(), "pipe");
  const pid_t child = ::fork();
  if (child < 0) throw std::system_error(errno, std::generic_category(), "fork");
  if (child == 0) {
    play(consume_steadily, consuming, options, [&assigned](std::string_view name) {
      if (name == "assigned" && ::write(assigned[1], "a", 1) != 1) std::perror("kafka-bench steady: pipe");
    });
    return 0;
  }
  ::close(assigned[1]);
  int status = 0;
  try {
    char byte = 0;
    if (::read(assigned[0], &byte, 1) == 1) play(produce_steadily, producing, options);
  } catch (...) {
    ::kill(child, SIGTERM);
    ::waitpid(child, &status, 0);
    throw;
  }
  ::waitpid(child, &status, 0);
  return WIFEXITED(status) ? WEXITSTATUS(status) : 1;
}

}  // namespace

int steady(int argc, char** argv) {
  steady_options options;
  steady_load& load = options.load;
  CLI::App app("Records at a given rate: CPU, requests, memory and latency of a producer and a group member",
               "kafka-bench steady");
  app.option_defaults()->always_capture_default();
  const auto seconds = CLI::Range(0.0, 1e6);
  app.add_option("-b,--brokers", options.brokers, "host:port,...")->envname("KAFKA_BROKERS");
  app.add_option("-t,--topic", load.topic, "The topic; it should be new or empty")->required();
  app.add_option("--role", options.role, "producer, consumer, or both in two processes")
      ->check(CLI::IsMember({"both", "producer", "consumer"}));
  app.add_option("--partitions", options.partitions, "Partitions of the topic, if --role both creates it")
      ->check(CLI::Range(1, 1'000'000));
  app.add_option("--rate", load.rate, "Records per second, on average")->check(CLI::Range(0.001, 1e9));
  app.add_option("--seconds", load.seconds, "How long to measure")->check(seconds);
  app.add_option("--warm-up", load.warm_up_seconds, "Seconds between the first record and the measurement")
      ->check(seconds);
  app.add_option("-s,--size", load.size, "Bytes of each value")
      ->check(CLI::Range(sizeof(std::int64_t), std::size_t{1} << 30U));
  app.add_option("--tick-us", load.tick_us, "Records are due at multiples of this time; 0: at any time")
      ->check(CLI::Range(0, 1'000'000));
  app.add_option("--seed", load.seed, "Decides the times and the keys");
  app.add_option("--burst", load.burst, "Records to send as fast as possible when the measurement starts");
  app.add_option("--linger-ms", options.linger_ms, "The producer's linger.ms")->check(CLI::Range(0, 1'000'000));
  app.add_option("-g,--group", options.group, "The consumer's group; default: the name of the topic");
  app.add_option("--fetch-wait-ms", options.fetch_wait_ms, "The consumer's fetch.max.wait.ms")
      ->check(CLI::Range(0, 1'000'000));
  app.add_option("--assignor", options.assignor, "The consumer's assignor")
      ->check(CLI::IsMember({"range", "cooperative-sticky"}));
  app.add_option("--timeout", load.timeout_seconds, "Seconds to wait for the first record and the last response")
      ->check(CLI::Range(0.001, 1e6));
  app.add_option("-X", options.properties, "key=value: any property of the clients (docs/configuration.md)");
  app.add_flag("--events", options.events,
               "Print the lines \"assigned\", \"first_record\" and \"burst\" at those steps");
  app.add_flag("--json", options.json, "Print one JSON object for each role instead of tables");
  if (const auto code = parse(app, argc, argv)) return *code;

  if (options.role == "both") return play_both(options);
  if (options.role == "producer") {
    play(produce_steadily, steady_producer_config(options), options);
  } else {
    play(consume_steadily, steady_consumer_config(options), options);
  }
  return 0;
}

}  // namespace kafka::bench
