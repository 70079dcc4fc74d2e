// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>

#include <CLI/CLI.hpp>
#include <kafka/config.hpp>

#include "cli/session/cluster_options.hpp"

namespace kafka::bench {

/// The options of kafka-cli that select a cluster, and the configurations that follow from them. Each of these
/// overrides those before it: the benchmark's defaults, the properties file, the benchmark's options, -X.
///
/// A file may be that of an application. So its group.id, group.instance.id, auto.offset.reset and transactional.id are
/// ignored. The functions throw cli::usage_error.
class cluster_choice {
 public:
  /// Adds the options. This object must outlive the parsing.
  void add_to(CLI::App& app);
  /// Call this after parsing, with the clients that the benchmark has.
  void select(const CLI::App& app, bool with_producer, bool with_consumer);

  /// `given` sets what the options on the command line stand for.
  [[nodiscard]] producer_config configure(const producer_config& defaults,
                                          const std::function<void(producer_config&)>& given = {}) const;
  [[nodiscard]] consumer_config configure(const consumer_config& defaults,
                                          const std::function<void(consumer_config&)>& given = {}) const;

  /// The files that were read, by path. A file that is in here is not read again.
  [[nodiscard]] std::map<std::string, std::string>& files() const { return options_.texts->by_path; }

 private:
  /// Prints the cluster once. Throws if KAFKA_PROFILE has selected it although KAFKA_BROKERS names another.
  void confirm(const std::string& servers) const;

  cli::cluster_options options_;
  mutable std::string confirmed_;
};

}  // namespace kafka::bench
