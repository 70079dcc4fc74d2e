// SPDX-License-Identifier: Apache-2.0
// `kafka-bench run`: a load test of a cluster.
#include <algorithm>
#include <array>
#include <cstdio>
#include <exception>
#include <optional>

#include <kafka/fake_cluster.hpp>

#include "bench/program/arguments.hpp"
#include "bench/program/commands.hpp"
#include "bench/program/load/load_test.hpp"
#include "bench/program/load/omb_files.hpp"
#include "bench/program/load/sizing.hpp"
#include "bench/program/result/summary.hpp"
#include "bench/program/result/verdict.hpp"
#include "bench/program/result_outputs.hpp"
#include "bench/program/stop_signals.hpp"
#include "bench/program/units.hpp"
#include "bench/program/workload_options.hpp"
#include "cli/cluster_flags.hpp"
#include "cli/system/console.hpp"
#include "cli/text/escapes.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::bench {
namespace {

constexpr const char* run_examples =
    "Examples:\n"
    "  kafka-bench run -b kafka:9092 --html report.html\n"
    "  kafka-bench run -F client.properties --limit p99=50ms\n"
    "  kafka-bench run --embedded --rate 100MB -d 1m -o result.json\n"
    "  kafka-bench run workloads/simple-workload.yaml --driver kafka-latency.yaml\n"
    "The exit code is 0 if the rate was sustained within the limits and no record failed or was lost, 1 if not, 2 for "
    "a "
    "usage error, and 130 after Ctrl-C.\n";

struct run_request {
  std::string workload_file;
  std::string driver_file;
  cli::cluster_options cluster{.program = "kafka-bench"};
  std::string timeout = "10";
  bool embedded = false;
  bool dry_run = false;
  bool quiet = false;
  result_outputs outputs;
};

/// Prints a line per interval, and a heading from time to time.
class progress_printer {
 public:
  explicit progress_printer(const workload& load) : load_(load) {}

  void operator()(const progress& line) {
    if (lines_++ % 30 == 0)
      print({"time", "phase", "acked/s", "MB/s", "read/s", "ack p99", "read p99", "waiting", "backlog", "failed"});
    const interval& figures = line.figures;
    const double acknowledged = static_cast<double>(figures.acknowledged) / figures.seconds;
    const auto p99 = [](const distribution& of) { return of.count == 0 ? "-" : latency_text(of.seconds_at(0.99)); };
    print({time_text(line.time), line.kind ? std::string(to_string(*line.kind)) : "drain", number_text(acknowledged),
           number_text(acknowledged * static_cast<double>(load_.size) / 1e6),
           number_text(static_cast<double>(figures.read) / figures.seconds), p99(figures.until_acknowledged),
           p99(figures.until_read), count_text(static_cast<std::uint64_t>(line.waiting)),
           load_.processes == 1 ? count_text(static_cast<std::uint64_t>(line.backlog)) : "-",
           count_text(figures.failed)});
  }

 private:
  static void print(const std::array<std::string, 10>& cells) {
    constexpr std::array<std::size_t, 10> widths{7, 9, 11, 7, 11, 10, 10, 11, 11, 8};
    std::string text;
    for (std::size_t column = 0; column < cells.size(); ++column)
      text.append(widths[column] - std::min(widths[column] - 1, cells[column].size()), ' ') += cells[column];
    cli::notice(text);
  }

  const workload& load_;
  std::uint64_t lines_ = 0;
};

/// Starts three nodes, or as many as the workload has replicas, and points the options at them.
fake_cluster start_embedded_cluster(workload& load, cli::cluster_options& options, client_settings& defaults) {
  if (load.processes != 1) throw cli::usage_error("--embedded is limited to one process");
  if (!load.existing_topics.empty()) throw cli::usage_error("--topic: the embedded cluster starts without topics");
  for (const property& each : cli::overriding_properties(options)) {
    if (each.key == "bootstrap.servers" || each.key == "metadata.broker.list")
      throw cli::usage_error("--embedded excludes -X " + each.key);
  }
  if (load.replication > 16) throw cli::usage_error("the embedded cluster of a run is limited to 16 brokers");
  const std::int32_t nodes = std::max(static_cast<std::int32_t>(load.replication), 3);
  fit_to_brokers(load, static_cast<std::size_t>(nodes));
  // Its logs are in memory.
  if (std::ranges::find(load.topic_configs, std::string("retention.bytes"), &named_values::value_type::first) ==
      load.topic_configs.end()) {
    if (load.backlog_bytes > std::uint64_t{4} << 30U)
      throw cli::usage_error(
          "the embedded cluster keeps its logs in memory, so its backlog is limited to 4GiB: set --backlog");
    const std::uint64_t bytes = (std::uint64_t{1} << 30U) + 2 * load.backlog_bytes;
    load.topic_configs.emplace_back("retention.bytes", std::to_string(bytes / (load.topics * load.partitions)));
  }
  const auto threads_before = times_by_thread();
  fake_cluster cluster({.nodes = nodes,
                        .auto_create_topics = false,
                        .default_replication_factor = 3,
                        .check_records = false,
                        .recorded_requests_max = 0});
  load.cluster_threads.emplace();
  for (const auto& [id, used] : times_by_thread()) {
    if (!threads_before.contains(id)) load.cluster_threads->insert(id);
  }
  options.brokers = cluster.bootstrap_servers();
  options.default_profile.clear();
  defaults.producer.connection.security = defaults.consumer.connection.security =
      defaults.admin.connection.security = {};
  defaults.shown.emplace_back("cluster", "embedded");
  return cluster;
}

/// Returns the exit code. Deletes what the test has created, whatever happens.
int run_and_clean_up(load_test& test, const result_outputs& outputs) {
  int code = 0;
  std::exception_ptr failure;
  try {
    const run_result result = test.run();
    code = judge(result).passed ? 0 : 1;
    cli::notice("");
    outputs.write({&result, 1});
  } catch (const std::exception&) {
    failure = std::current_exception();
  }
  for (const std::string& each : test.clean_up()) {
    cli::write_message("kafka-bench run: " + cli::visible(each) + '\n');
    code = 1;
  }
  if (failure) std::rethrow_exception(failure);
  return code;
}

int run_workload(workload load, run_request wanted, client_settings defaults) {
  check(load);
  stop_signals stop;
  std::optional<fake_cluster> embedded;
  if (wanted.embedded) embedded = start_embedded_cluster(load, wanted.cluster, defaults);
  const client_settings clients = make_client_settings(wanted.cluster, load, std::move(defaults));
  wanted.outputs.check({wanted.workload_file, wanted.driver_file, wanted.cluster.properties_file,
                        load.sample ? load.sample->path() : ""});
  if (wanted.dry_run) {
    (void)make_payload(load);
    check_step(clients, load);
    if (!load.existing_topics.empty()) const run_topics checked(load, clients, stop.token());
    if (load.follows_cluster()) cli::notice("the run may round the partitions up to a multiple of the brokers");
    return print_text(settings_text(describe(clients, load))), 0;
  }
  if (load.sample && clients.producer.compression != compression::none &&
      load.sample->total_bytes() < clients.producer.batch_bytes_max)
    cli::print_warning(
        "kafka-bench: warning: the sample is smaller than batch.size, so its repetitions may compress too well");
  cli::notice("cluster: " + (embedded ? "embedded" : servers_text(clients.producer.bootstrap_servers)));
  const load_listener listener{
      .on_notice = [](const std::string& line) { cli::notice(line); },
      .on_names =
          [&](const std::string& prefix) {
            stop.set_last_words("kafka-bench run: topics and groups that begin with " + prefix + " may be left\n");
          },
      .on_interval = progress_printer(load),
      .on_warning = [](const std::string& line) { cli::print_warning("kafka-bench: warning: " + line); }};
  try {
    load_test test(load, clients, listener, stop.token());
    return stop.exit_code(run_and_clean_up(test, wanted.outputs));
  } catch (const error& failure) {
    if (!stop || !(failure == client_errc::closed || failure == client_errc::cancelled)) throw;
    cli::notice("kafka-bench run: interrupted before the load started");
    return stop.exit_code(1);
  }
}

}  // namespace

int run(int argc, char** argv) {
  run_request wanted;
  CLI::App app(
      "Measure what a cluster can carry. Creates topics and groups of its own, sends and reads records, accounts for "
      "each of them, and deletes the topics and groups again.",
      "kafka-bench run");
  app.footer(run_examples);
  app.add_option("WORKLOAD", wanted.workload_file,
                 "A workload file of the OpenMessaging Benchmark; options override it");
  app.add_option("--driver", wanted.driver_file, "A Kafka driver file of the OpenMessaging Benchmark")
      ->type_name("FILE");
  app.add_flag("--dry-run", wanted.dry_run, "Print the workload and the settings; connect only to check a --topic");
  app.option_defaults()->group("Cluster");
  cli::add_cluster_flags(app, wanted.cluster);
  app.add_flag("--embedded", wanted.embedded, "Run on an in-memory cluster inside this process")
      ->excludes("--brokers", "--command-config", "--profile");
  app.add_option("--timeout", wanted.timeout, "How long to wait for the first response of a broker (default: 10s)");
  cli::add_log_flag(app, wanted.cluster);
  const workload_options options(app);
  wanted.outputs.add_options(app);
  app.add_flag("-q,--quiet", wanted.quiet, "Print no progress")->group("Output");
  if (const auto code = parse(app, argc, argv)) return *code;

  if (wanted.quiet) cli::silence_notices();
  wanted.cluster = cli::selected_cluster(app, wanted.cluster);
  wanted.cluster.timeout = cli::timeout_of(wanted.timeout);
  wanted.cluster.timeout_given = app.count("--timeout") != 0;
  workload load;
  client_settings defaults;
  const auto warn = [](const std::vector<std::string>& warnings) {
    for (const std::string& each : warnings) cli::write_message("kafka-bench: warning: " + cli::visible(each) + '\n');
  };
  if (app.count("WORKLOAD") != 0) warn(read_omb_workload(wanted.workload_file, load));
  if (app.count("--driver") != 0) warn(read_omb_driver(wanted.driver_file, load, defaults));
  options.apply(load);
  fit_to_processes(load);
  if (load.sample && !load.sample->warning().empty()) warn({load.sample->warning()});
  if (wanted.dry_run) print_text(settings_text(describe(load)) + '\n');
  return run_workload(std::move(load), std::move(wanted), std::move(defaults));
}

}  // namespace kafka::bench
