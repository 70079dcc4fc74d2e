// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/record.hpp>
#include <kafka/types.hpp>

#include "cli/commands/command.hpp"
#include "cli/commands/schemas/schema_options.hpp"
#include "cli/session/cluster_options.hpp"

namespace kafka::cli {

struct produce_options {
  cluster_options cluster;
  std::string topic;
  std::optional<std::int32_t> partition;
  std::optional<std::string> key;
  /// Send one record with this value, instead of one per line.
  std::optional<std::string> value;
  /// Splits a line into key and value at its first occurrence; escapes are resolved already. Empty: lines are values.
  std::string key_delimiter;
  /// Empty keys and values are sent as null.
  bool empty_is_null = false;
  std::vector<std::pair<std::string, std::optional<std::string>>> headers;
  std::optional<kafka::compression> compression;
  /// Files to read; `-` is standard input. Empty: standard input.
  std::vector<std::string> files;
  /// Lines are what `consume --json` writes.
  bool json = false;
  /// The input is what `consume --csv` writes or a spreadsheet saves.
  bool csv = false;
  /// Records go to the partition that their JSON or CSV names.
  bool keep_partition = false;
  /// The timestamps of JSON and CSV are ignored.
  bool uses_current_time = false;
  /// The program that turns values into what is sent; see value_program.
  std::optional<std::string> encoder;
  /// Records per second.
  std::optional<double> rate;
  /// Separates records instead of a line feed; escapes are resolved already.
  std::optional<std::string> delimiter;
  /// Each file is one record.
  bool whole_files = false;
  schema_options schemas;
  /// For `restore`: the topic of each file, so that one producer serves them all. Empty: `topic`.
  std::vector<std::string> topics_of_files;
  /// For `restore`: is called for each record of the input, in order, and returns whether to omit it. May be null.
  std::function<bool(const message&)> omits;
  /// A partition gets no record after one that has failed, so that another run can continue there. Retention,
  /// timestamps and partitions are not checked, because `restore` has done that.
  bool is_restore = false;
};

/// Lets the brokers judge how large a record may be, unless the user set a limit. Brokers take requests of at most 100
/// MiB by default. Azure Event Hubs closes connections instead of refusing records, so that its limit stays.
void lift_size_limit(producer_config& config);

/// The work of the command `produce`.
void produce(const produce_options& options, context& work);

}  // namespace kafka::cli
