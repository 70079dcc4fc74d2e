// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <system_error>
#include <utility>

#include <kafka/fake_cluster.hpp>

#include "base/syntax/phrases.hpp"
#include "base/text.hpp"
#include "cli/commands/client_files.hpp"
#include "cli/commands/commands.hpp"
#include "cli/system/console.hpp"
#include "cli/system/descriptors.hpp"
#include "cli/text/integer.hpp"
#include "cli/text/line_reader.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/usage_error.hpp"
#include "system/random.hpp"

namespace kafka::cli {

namespace {

struct fake_options {
  std::uint16_t port = 9092;
  std::int32_t nodes = 1;
  /// KEY=VALUE of the brokers' configuration.
  std::vector<std::string> configs;
  /// As security.protocol.
  std::string protocol = "PLAINTEXT";
  /// NAME=PASSWORD.
  std::vector<std::string> users;
  /// The SASL mechanisms to offer; empty: all.
  std::vector<std::string> mechanisms;
  bool needs_client_certificate = false;
  /// The folder for what clients need; see write_client_files().
  std::string client_files;
  /// Standard input says which nodes to stop and to start.
  bool takes_commands = false;
  /// The round-trip time, as a duration.
  std::string delay = "0ms";
  /// [NODE:]API=DURATION.
  std::vector<std::string> service_times;
  /// [NODE:]BYTES.
  std::vector<std::string> bandwidths;
  /// [NODE:][API=]LEAST[..MOST].
  std::vector<std::string> latencies;
  bool has_registry = false;
  /// -1: not given.
  std::int32_t registry_port = -1;
};

/// Splits NAME=VALUE. `complaint` is the error if there is no name. It must not repeat a value that may be secret.
std::pair<std::string, std::string> split(const std::string& text, const std::string& complaint) {
  const std::size_t equals = text.find('=');
  if (equals == 0 || equals == std::string::npos) throw usage_error(complaint);
  return {text.substr(0, equals), text.substr(equals + 1)};
}

fake_security security_of(const fake_options& options) {
  fake_security out{.protocol = protocol_named(options.protocol)};
  const bool has_tls = out.protocol == security_protocol::ssl || out.protocol == security_protocol::sasl_ssl;
  const bool has_login =
      out.protocol == security_protocol::sasl_plaintext || out.protocol == security_protocol::sasl_ssl;
  if (!options.mechanisms.empty()) out.mechanisms = options.mechanisms;
  for (const std::string& each : options.users) {
    const auto [name, password] = split(each, "--user: expected name=password");
    out.users.insert_or_assign(name, password);
  }
  if (options.needs_client_certificate) out.client_auth = fake_client_auth::required;
  const bool only_tokens = out.mechanisms == std::vector<std::string>{"OAUTHBEARER"};
  if (out.users.empty() ? has_login && !only_tokens : !has_login) {
    throw usage_error(has_login ? "--protocol " + options.protocol + " requires --user name=password"
                                : "--user requires --protocol SASL_SSL or SASL_PLAINTEXT");
  }
  if (has_tls && options.client_files.empty()) {
    throw usage_error("--protocol " + options.protocol +
                      " requires --client-files DIRECTORY, so that clients can get the CA certificate");
  }
  if (!has_tls && options.needs_client_certificate)
    throw usage_error("--client-auth requires --protocol SSL or SASL_SSL");
  return out;
}

/// Splits [NODE:]REST. The node is 0 if there is none.
std::pair<std::int32_t, std::string> split_node(const std::string& text, const std::string& complaint) {
  const std::size_t colon = text.find(':');
  if (colon == std::string::npos) return {0, text};
  const auto node = parse_count<std::int32_t>(text.substr(0, colon));
  if (!node || *node == 0) throw usage_error(complaint);
  return {*node, text.substr(colon + 1)};
}

api_key api_named(const std::string& name, const std::string& option) {
  for (int number = 0; number <= INT8_MAX; ++number) {
    const auto key = static_cast<api_key>(number);
    if (to_string(key) != "Unknown" && to_lower(to_string(key)) == to_lower(name)) return key;
  }
  throw usage_error(option + ": \"" + name + "\" is not an API name such as Produce or OffsetCommit");
}

/// Zero needs no unit.
std::chrono::milliseconds duration_of(const std::string& text, const std::string& complaint) {
  const auto time = parse_duration(text == "0" ? "0ms" : text);
  if (!time) throw usage_error(complaint);
  return *time;
}

/// The range has dots, because with the colon of other ranges, 2:300ms could be a range or name a node.
void set_latency(fake_cluster& cluster, const std::string& text) {
  const std::string complaint =
      "--latency: \"" + text + "\" is not [NODE:][API=]DURATION[..DURATION], such as 80ms..320ms or 2:Produce=250ms";
  const auto [node, rest] = split_node(text, complaint);
  const bool has_api = rest.find('=') != std::string::npos;
  const auto [name, range] = has_api ? split(rest, complaint) : std::pair(std::string(), rest);
  const std::size_t dots = range.find("..");
  const auto least = duration_of(range.substr(0, dots), complaint);
  const auto most = dots == std::string::npos ? least : duration_of(range.substr(dots + 2), complaint);
  if (has_api) return cluster.set_latency(api_named(name, "--latency"), least, most, node);
  cluster.set_latency(least, most, node);
}

/// Later options override earlier ones.
void slow_down(fake_cluster& cluster, const fake_options& options) {
  for (const std::string& each : options.service_times) {
    const std::string complaint =
        "--service-time: \"" + each + "\" is not [NODE:]API=DURATION, such as Produce=200ms or 2:Fetch=1s";
    const auto [node, rest] = split_node(each, complaint);
    const auto [name, text] = split(rest, complaint);
    const api_key key = api_named(name, "--service-time");
    cluster.set_service_time(key, duration_of(text, complaint), node);
  }
  for (const std::string& each : options.latencies) set_latency(cluster, each);
  for (const std::string& each : options.bandwidths) {
    const std::string complaint =
        "--bandwidth: \"" + each + "\" is not [NODE:]BYTES per second, such as 125000 or 2:125000";
    const auto [node, rest] = split_node(each, complaint);
    const auto bytes = parse_integer<std::size_t>(rest);
    if (!bytes) throw usage_error(complaint);
    cluster.set_bandwidth(*bytes, node);
  }
}

fake_cluster start(const fake_options& options, const fake_security& security) {
  fake_cluster_options wanted{.nodes = options.nodes, .port = options.port, .security = security};
  // Clients that outlive a restart accept it as the same cluster, and see by the ids that its topics are new ones.
  wanted.cluster_id = "wVwCiewtSpGn7I5loY3rvg";
  wanted.seed = system::random_number<std::uint32_t>();
  wanted.registry = options.has_registry;
  if (options.registry_port >= 0 && !options.has_registry) throw usage_error("--registry-port requires --registry");
  const std::int32_t usual_port = options.port == 0 ? 0 : 8081;
  wanted.registry_port = static_cast<std::uint16_t>(options.registry_port >= 0 ? options.registry_port : usual_port);
  wanted.delay = duration_of(options.delay, "--delay: \"" + options.delay + "\" is not a duration such as 30ms");
  for (const std::string& each : options.configs) {
    auto [key, value] = split(each, "--config: \"" + each + "\" is not key=value");
    wanted.broker_configs.insert_or_assign(std::move(key), std::move(value));
  }
  try {
    fake_cluster cluster(wanted);
    slow_down(cluster, options);
    return cluster;
  } catch (const std::invalid_argument& refused) {
    throw usage_error(refused.what());
  }
}

void obey(fake_cluster& cluster, const std::string& line) {
  std::istringstream words(line);
  std::string what;
  std::int32_t node = 0;
  if (!(words >> what)) return;
  if ((what != "stop" && what != "start") || !(words >> node) || !(words >> std::ws).eof())
    return notice("\"" + line + "\" is not a valid command; expected stop NODE or start NODE, such as stop 1");
  try {
    what == "stop" ? cluster.stop_node(node) : cluster.start_node(node);
    notice("node " + std::to_string(node) + (what == "stop" ? " is stopped" : " is running"));
  } catch (const std::exception& problem) {
    notice(problem.what());
  }
}

/// Returns at the end of the input, or after a signal.
void obey_input(fake_cluster& cluster, const interrupts& interrupted) {
  fail_background_reads();
  descriptor_source input(input_descriptor, interrupted.stop(), "standard input");
  line_reader lines(input);
  while (!interrupted) {
    try {
      const auto line = lines.next();
      if (!line) return;
      obey(cluster, std::string(*line));
    } catch (const std::system_error&) {
      interrupted.wait_until(std::chrono::steady_clock::now() + std::chrono::seconds(1));
    }
  }
}

void run_fake(const fake_options& options, context& work) {
  const fake_security security = security_of(options);
  fake_cluster cluster = start(options, security);
  const std::string properties =
      options.client_files.empty() ? ""
                                   : write_client_files(cluster, security, options.has_registry, options.client_files);
  work.out.text += cluster.bootstrap_servers() + '\n';
  if (options.has_registry) work.out.text += cluster.registry_url() + '\n';
  work.out.flush();
  notice("started a fake cluster of " + counted(options.nodes, "node") + " in memory; press Ctrl-C to stop it");
  if (!properties.empty()) notice("wrote the client configuration to " + properties);
  if (options.takes_commands || has_own_terminal()) {
    notice("enter \"stop 1\" to stop node 1, and \"start 1\" to restart it");
    obey_input(cluster, work.interrupted);
  }
  work.interrupted.wait();
}

}  // namespace

void declare_fake(command_set& program) {
  const shared_options<fake_options> options;
  const command fake =
      program.add("fake", "Run an in-memory Kafka cluster for testing and print its addresses",
                  "Examples:\n"
                  "  kafka-cli fake --nodes 3 --port 9092\n"
                  "  kafka-cli fake --protocol SASL_SSL --user alice=sesame --client-files /tmp/alice\n"
                  "  kafka-cli topics list -F /tmp/alice/client.properties\n");
  fake.add("--port", options->port,
           "Port of node 1 (default: 9092). The other nodes use the following ports. Pass 0 to use any free ports.");
  fake.add("--nodes", options->nodes, "Number of nodes (default: 1)").between(1, 100);
  fake.flag("--registry", options->has_registry, "Also run a schema registry, and print its URL on a second line");
  fake.add("--registry-port", options->registry_port,
           "Port of the schema registry (default: 8081, or any free port with --port 0)")
      .between(0, 65535);
  fake.repeatable("--config", options->configs, "Set a broker property, as key=value (repeatable)");
  fake.add("--delay", options->delay, "Simulate a network with this round-trip time, such as 30ms (default: none)");
  fake.repeatable("--service-time", options->service_times,
                  "Make all nodes, or one, take this long for each request of an API, as [NODE:]API=DURATION, such as "
                  "Produce=200ms (repeatable)");
  fake.repeatable("--latency", options->latencies,
                  "Delay the responses of all nodes or one, for all APIs or one, by a fixed or random time while the "
                  "next requests are handled, as [NODE:][API=]DURATION[..DURATION], such as 80ms..320ms or "
                  "Produce=250ms (repeatable)");
  fake.repeatable("--bandwidth", options->bandwidths,
                  "Limit the link that all nodes share, or the link of one node, to this many bytes per second in each "
                  "direction, as [NODE:]BYTES (repeatable)");
  fake.add("--protocol", options->protocol, "Security protocol: PLAINTEXT (default), SSL, SASL_PLAINTEXT or SASL_SSL")
      .one_of_any_case({"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"});
  fake.repeatable(
      "--user", options->users,
      "Add a SASL user, as name=password (repeatable). Use only test passwords, because other users of this "
      "machine can see the command line.");
  fake.repeatable("--mechanism", options->mechanisms,
                  "Offer this SASL mechanism (repeatable; default: all). OAUTHBEARER accepts any token.")
      .one_of({"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"});
  fake.flag("--client-auth", options->needs_client_certificate, "Require a client certificate");
  fake.add("--client-files", options->client_files,
           "Write client.properties and the certificates it refers to into this directory. Pass that file to "
           "clients with -F.");
  fake.flag("--commands", options->takes_commands,
            "Read commands such as \"stop 1\" and \"start 1\" from standard input to stop and restart nodes. This "
            "is the default on a terminal.");
  fake.runs(run_fake, options);
}

}  // namespace kafka::cli
