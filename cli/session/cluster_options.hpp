// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/properties.hpp>

namespace kafka::cli {

/// The texts of the files that were read for the configuration, by path.
struct texts_read {
  std::mutex mutex;
  std::map<std::string, std::string> by_path;
  /// The warnings about settings that were printed. A command may make several clients.
  std::set<std::string> warnings;
};

/// The options that all commands that connect to a cluster share.
struct cluster_options {
  /// Comma-separated `host[:port]`; empty: those of the properties file or the profile, else `default_brokers`, else
  /// 127.0.0.1:9092.
  std::string brokers = {};
  /// `key=value`, in the given order. They override everything else.
  std::vector<std::string> properties = {};
  /// A properties file; empty: none.
  std::string properties_file = {};
  /// How long to wait for brokers to answer before the command fails.
  std::chrono::milliseconds timeout = std::chrono::seconds(10);
  /// The lowest level of log messages that go to standard error: `debug`, `info`, `warning`, `error`. Empty: none do.
  std::string log_level = {};
  /// The value of KAFKA_BROKERS. Only used if neither the command line nor a file names brokers.
  std::string default_brokers = {};
  /// Whether the user set `timeout`. It then also ends commands that would otherwise wait for brokers to come back.
  bool timeout_given = false;
  /// The name of the profile on the command line; empty: none. Excludes `properties_file`.
  std::string profile = {};
  /// The value of KAFKA_PROFILE. Only used if the command line names neither a profile nor a properties file.
  std::string default_profile = {};
  /// Shared by all copies, so that a run reads each file once: a pipe is empty the second time.
  std::shared_ptr<texts_read> texts = std::make_shared<texts_read>();
  /// Entries of broker.address.map. If there are any, they replace those of the properties file.
  std::vector<std::string> address_map = {};
  /// Replaces socks5.proxy of the properties file; an empty text turns the proxy off.
  std::optional<std::string> socks5_proxy = {};
  /// The name of the program, for warnings and as the default client.id.
  std::string program = "kafka-cli";
};

/// The properties file that the command line or a variable names. Empty: none.
[[nodiscard]] std::string properties_file_of(const cluster_options& options);
/// The properties of `-X`. Throws usage_error.
[[nodiscard]] std::vector<property> overriding_properties(const cluster_options& options);

/// Adds the port 9092 to each `host` and `[v6]` without one.
[[nodiscard]] std::string with_ports(std::string_view brokers);

/// Throws usage_error for `-X` without `=`, and for a key that no client of the command accepts. Every command has an
/// admin client; some also have a producer or a consumer.
void check_properties(const cluster_options& options, bool with_producer, bool with_consumer);

/// Lets the first client of a command fail as soon as no bootstrap server works, unless the user set a timeout. Later
/// clients wait: the address was right.
void give_up_soon(const cluster_options& options, connection_config& config);

/// Applies what overrides everything else: the properties of `-X`. Also adds missing ports and sets the log handler.
/// Throws usage_error.
void apply_last(const cluster_options& options, producer_config& config);
void apply_last(const cluster_options& options, consumer_config& config);

/// Whether any kind of client has this property.
[[nodiscard]] bool is_known_key(std::string_view key);

/// The configuration for a client of that kind. Throws usage_error for an invalid value or an unreadable file.
[[nodiscard]] producer_config make_producer_config(const cluster_options& options,
                                                   std::chrono::milliseconds default_linger = producer_config().linger);
[[nodiscard]] consumer_config make_consumer_config(const cluster_options& options);
[[nodiscard]] admin_config make_admin_config(const cluster_options& options);
/// The same with other defaults, which the file and the command line override.
[[nodiscard]] producer_config make_config(const cluster_options& options, producer_config defaults);
[[nodiscard]] consumer_config make_config(const cluster_options& options, consumer_config defaults);
[[nodiscard]] admin_config make_config(const cluster_options& options, admin_config defaults);

}  // namespace kafka::cli
