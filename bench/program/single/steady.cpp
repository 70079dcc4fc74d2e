// SPDX-License-Identifier: Apache-2.0

// A service that is not flat out: records at a given rate, and a group member that reads them.
#include <optional>
#include <string>
#include <vector>

#include <kafka/admin.hpp>

#include "bench/program/arguments.hpp"
#include "bench/program/commands.hpp"
#include "bench/program/single/cluster_choice.hpp"
#include "bench/program/single/interruption.hpp"
#include "bench/program/single/producer_options.hpp"
#include "bench/program/single/quantities.hpp"
#include "bench/program/single/report.hpp"
#include "bench/program/single/steady_link.hpp"
#include "bench/program/single/steady_roles.hpp"
#include "bench/program/single/wall_clock.hpp"
#include "cli/system/stop_sources.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::bench {
namespace {

struct steady_options {
  cluster_choice cluster;
  std::string role = "both";
  steady_load load;
  std::string rate = "2000";
  std::int32_t partitions = 12;
  std::string group;
  int linger_ms = 5;
  int fetch_wait_ms = 500;
  std::string assignor = "range";
  bool shares = false;
  bool events = false;
  bool json = false;
  bool is_child = false;
};

producer_config steady_producer_config(const steady_options& options, const CLI::App& app) {
  const std::chrono::milliseconds linger(options.linger_ms);
  const std::chrono::milliseconds timeout = ms_of(ns_of(options.load.timeout_seconds));
  const producer_config defaults{.client_id = "kafka-bench", .linger = linger, .max_block = timeout};
  return options.cluster.configure(defaults, [&](producer_config& config) {
    if (app.count("--linger-ms") != 0) config.linger = linger;
    if (app.count("--timeout") != 0) config.max_block = timeout;
  });
}

consumer_config steady_consumer_config(const steady_options& options, const CLI::App& app) {
  const consumer_config defaults{.client_id = "kafka-bench",
                                 .group_id = options.group.empty() ? options.load.topic : options.group,
                                 .assignors = options.assignor,
                                 .fetch_wait_max = std::chrono::milliseconds(options.fetch_wait_ms),
                                 .offset_reset = offset_reset::earliest};
  return options.cluster.configure(defaults, [&](consumer_config& config) {
    if (app.count("--assignor") != 0) config.assignors = defaults.assignors;
    if (app.count("--fetch-wait-ms") != 0) config.fetch_wait_max = defaults.fetch_wait_max;
  });
}

steady_context context_of(const steady_options& options, std::stop_token stop) {
  static fine_histogram latencies;  // not on the heap, so that only the used pages are resident
  const auto notify = [&options](std::string_view name) {
    // A failure shows when the results are printed. This may be a callback of the client, which must not throw.
    if (options.events) (void)try_print_now(std::string(name) + '\n');
  };
  return {latencies, notify, std::move(stop)};
}

int play_consumer(const consumer_config& config, const steady_options& options, const stop_signals& signals,
                  producer_link* link) {
  std::stop_source stop = cli::make_stop_source();
  const std::stop_callback on_signal(signals.token(), [&stop] { stop.request_stop(); });
  if (link) link->listen(stop);
  int code = 0;
  std::optional<after_stop> leaves;
  consume_steadily(config, options.load, context_of(options, stop.get_token()), link,
                   [&](const steady_report& measured) {
                     code = finish(measured, options.json);
                     leaves.emplace(stop.get_token(), grace_time, [&] { cli::exit_at_once(signals.exit_code(code)); });
                   });
  return code;
}

/// Creates the topic, unless it exists.
void create_steady_topic(const producer_config& config, const steady_options& options, const std::stop_token& stop) {
  admin creator({.bootstrap_servers = config.bootstrap_servers,
                 .connection = config.connection,
                 .api_timeout = ms_of(ns_of(options.load.timeout_seconds)),
                 .log = config.log});
  const after_stop closer = close_after_stop(creator, stop, {});
  const error failure =
      creator.create_topics({{.name = options.load.topic, .partitions = options.partitions}}).at(0).failure;
  if (failure && failure != broker_errc::topic_already_exists) throw error(failure);
}

/// Produces until the end, a signal, or the end of the consumer.
steady_report produce_for(consumer_process& child, const producer_config& config, const steady_options& options,
                          const std::stop_token& interrupted) {
  std::stop_source stop = cli::make_stop_source();
  const std::stop_callback on_signal(interrupted, [&stop] { stop.request_stop(); });
  const std::jthread forwarder([&](const std::stop_token& produced) {
    try {
      if (child.forward(produced)) return;
    } catch (const std::system_error&) {  // NOLINT(bugprone-empty-catch): printing the results fails in the same way
    }
    stop.request_stop();
  });
  return produce_steadily(config, options.load, context_of(options, stop.get_token()));
}

int play_both(const producer_config& config, const steady_options& options, std::vector<std::string> arguments,
              const std::stop_token& stop) {
  create_steady_topic(config, options, stop);
  consumer_process child(std::move(arguments), options.cluster.files());
  if (!child.await_ready(stop)) return std::max(child.finish({}, stop), 1);
  const steady_report sent = produce_for(child, config, options, stop);
  const int code = finish(sent, options.json);
  // After a failure, the consumer need not measure to the end.
  std::stop_source hurry = cli::make_stop_source();
  const std::stop_callback on_signal(stop, [&hurry] { hurry.request_stop(); });
  if (!sent.error.empty() && (sent.end.usage - sent.start.usage).seconds < options.load.seconds) hurry.request_stop();
  return std::max(code, child.finish({sent.records + sent.missing, sent.records}, hurry.get_token()));
}

void add_options(CLI::App& app, steady_options& options) {
  steady_load& load = options.load;
  options.cluster.add_to(app);
  app.option_defaults()->always_capture_default();
  app.add_option("-t,--topic", load.topic, "The topic; records of earlier runs are skipped")->required();
  app.add_option("--role", options.role, "producer, consumer, or both in two processes")
      ->check(CLI::IsMember({"both", "producer", "consumer"}));
  app.add_option("--partitions", options.partitions, "Partitions of the topic, if --role both creates it")
      ->transform(as_count(1, 1e6));
  app.add_option("--rate", options.rate, "Records per second on average, such as 10k, or bytes, such as 5MB/s");
  app.add_option("--seconds", load.seconds, "How long to measure, such as 30 or 2m")->transform(as_seconds(0));
  app.add_option("--warm-up", load.warm_up_seconds, "Seconds between the first record and the measurement")
      ->transform(as_seconds(0));
  app.add_option("-s,--size", load.size, "Bytes of each value, such as 1KiB")
      ->transform(as_bytes(sizeof(std::int64_t)));
  app.add_option("--payload", load.payload, payload_help);
  app.add_option("--tick-us", load.tick_us, "Records are due at multiples of this time; 0: at any time")
      ->transform(as_microseconds(0, 1e6));
  app.add_option("--seed", load.seed, "Decides the times and the keys");
  app.add_option("--burst", load.burst, "Records to send as fast as possible when the measurement starts")
      ->transform(as_count(0));
  app.add_option("--linger-ms", options.linger_ms, "The producer's linger.ms")
      ->transform(as_whole_milliseconds(0, 1e6));
  app.add_option("-g,--group", options.group, "The consumer's group; default: the name of the topic");
  app.add_option("--fetch-wait-ms", options.fetch_wait_ms, "The consumer's fetch.max.wait.ms")
      ->transform(as_whole_milliseconds(0, 1e6));
  app.add_option("--assignor", options.assignor, "The consumer's assignor")
      ->check(CLI::IsMember({"range", "cooperative-sticky"}));
  app.add_flag("--run", load.runs, "The consumer calls run instead of poll");
  app.add_flag("--share", options.shares, "With --role consumer: call run as a member of a share group")
      ->excludes("--run", "--assignor");
  app.add_option("--timeout", load.timeout_seconds, "Seconds to wait for the first record, and for the last ones")
      ->transform(as_seconds(0.001));
  app.add_flag("--events", options.events,
               "Print the lines \"assigned\", \"first_record\" and \"burst\" at those steps");
  app.add_flag("--json", options.json, "Print one JSON object for each role instead of tables");
  app.add_flag(child_flag, options.is_child)->group("");
}

}  // namespace

int steady(int argc, char** argv) {
  steady_options options;
  CLI::App app("Records at a given rate: CPU, requests, memory and latency of a producer and a group member",
               "kafka-bench steady");
  add_options(app, options);
  if (const auto code = parse(app, argc, argv)) return *code;
  if (options.shares && options.role != "consumer") throw cli::usage_error("--share needs --role consumer");
  options.load.rate = rate_option(options.rate, options.load.size, 0.001);

  std::optional<producer_link> link;
  if (options.is_child) {
    cli::silence_notices();  // the parent has printed the warnings
    link.emplace(options.cluster.files());
  }
  options.cluster.select(app, options.role != "consumer", options.role != "producer");
  // With both roles, the parent checks the consumer's settings before it creates the topic.
  const consumer_config consuming =
      options.role == "producer" ? consumer_config{} : steady_consumer_config(options, app);
  if (options.shares) {
    return run_until_signal([&](const stop_signals& signals) {
      return finish(share_steadily(consuming, options.load, context_of(options, signals.token())), options.json);
    });
  }
  if (link || options.role == "consumer") {
    return run_until_signal([&](const stop_signals& signals) {
      return play_consumer(consuming, options, signals, link ? &*link : nullptr);
    });
  }
  const producer_config producing = steady_producer_config(options, app);
  return run_until_signal([&](const stop_signals& signals) {
    if (options.role == "both") return play_both(producing, options, {argv, argv + argc}, signals.token());
    return finish(produce_steadily(producing, options.load, context_of(options, signals.token())), options.json);
  });
}

}  // namespace kafka::bench
