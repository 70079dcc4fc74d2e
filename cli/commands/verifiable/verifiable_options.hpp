// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>

#include <kafka/types.hpp>

#include "cli/commands/command.hpp"
#include "cli/session/cluster_options.hpp"
#include "cli/session/profiles.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {

struct verifiable_producer_options {
  /// The options that all commands share. `cluster.brokers` overrides `bootstrap_servers`.
  cluster_options cluster = {};
  std::string bootstrap_servers = {};
  std::string topic = {};
  /// Negative: no limit.
  std::int64_t messages_max = -1;
  /// Messages per second; negative: as many as possible.
  std::int64_t throughput = -1;
  kafka::acks acks = kafka::acks::all;
  /// A Java properties file, which overrides `bootstrap_servers` and `acks`. Empty: none.
  std::string properties_file = {};
  /// The timestamp of the first message; the others advance with real time. Negative: messages get the time when they
  /// are sent.
  timestamp_ms create_time = -1;
  std::optional<std::int64_t> value_prefix = {};
  std::optional<std::int64_t> repeating_keys = {};
};

struct verifiable_consumer_options {
  /// The options that all commands share. `cluster.brokers` overrides `bootstrap_servers`.
  cluster_options cluster = {};
  std::string bootstrap_servers = {};
  std::string topic = {};
  std::string group_id = {};
  /// `classic` or `consumer`; empty: what the file says, else classic.
  std::string group_protocol = {};
  /// The server-side assignor of the protocol `consumer`. Empty: the coordinator chooses.
  std::string group_remote_assignor = {};
  std::string group_instance_id = {};
  /// Negative: no limit.
  std::int64_t messages_max = -1;
  /// Milliseconds; unset: the library's.
  std::optional<std::int64_t> session_timeout = {};
  bool verbose = false;
  bool auto_commit = false;
  std::string reset_policy = "earliest";
  std::string assignment_strategy = "org.apache.kafka.clients.consumer.RangeAssignor";
  /// A Java properties file, which the other options here override; empty: none.
  std::string properties_file = {};
};

struct verifiable_share_options {
  cluster_options cluster = {};
  std::string bootstrap_servers = {};
  std::string topic = {};
  std::string group_id = {};
  /// Of acknowledgements that succeeded. Negative: no limit.
  std::int64_t messages_max = -1;
  bool verbose = false;
  std::string acknowledgement_mode = "auto";
  /// Words of decisions. Empty: accept everything.
  std::vector<std::string> pattern = {};
  /// Empty: the group's setting stays.
  std::string reset_strategy = {};
  std::string properties_file = {};
};

/// The verifiable commands accept the name of a cluster like all commands, and like Kafka's own tools. They ignore
/// KAFKA_PROFILE, as they ignore KAFKA_BROKERS: test harnesses say everything on the command line. Throws usage_error
/// if there is no cluster.
template <class Options>
void name_cluster(Options& options) {
  const auto names_servers = [](const std::string& each) { return each.starts_with("bootstrap.servers="); };
  if (!options.cluster.profile.empty()) {
    // A profile names brokers itself, and an option that names others wins over it.
    if (options.cluster.brokers.empty()) options.cluster.brokers = options.bootstrap_servers;
    options.cluster.properties_file = existing_profile(options.cluster.profile);
  } else if (options.bootstrap_servers.empty() && options.cluster.brokers.empty() &&
             std::none_of(options.cluster.properties.begin(), options.cluster.properties.end(), names_servers)) {
    throw usage_error("--bootstrap-server is required");
  }
  if (options.cluster.properties_file.empty()) return;
  if (!options.properties_file.empty())
    throw usage_error("--command-config cannot be used with --config-file or --profile");
  options.properties_file = options.cluster.properties_file;
}

/// Runs a verifiable tool. Like Kafka's own one, it ends with 1 after any error.
template <class Tool, class Options>
void run_tool(const Options& options, context& work) {
  try {
    Tool(options, work).run();
  } catch (const error& failure) {
    throw std::runtime_error(failure.what());
  }
}

}  // namespace kafka::cli
