// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/commands/copy/copy_checks.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/range_scan.hpp"

namespace kafka::cli::copying {

/// By topic name, the errors that a retry would not resolve.
using topic_failures = std::map<std::string, error>;

/// The source or the target cluster. Calls throw kafka::error, with client_errc::closed after a signal. A call that
/// gets a `failed` map adds the permanent errors of single topics to that map instead of throwing, and its results for
/// those topics are missing or incomplete.
class copy_cluster {
 public:
  enum class up_to : std::uint8_t { high_watermark, last_stable };

  /// `name` becomes `role`, which names the cluster in errors. The arguments must outlive this.
  copy_cluster(const char* name, const cluster_options& selected, interrupts& interrupted);
  /// Describes the cluster, and stores the result in `description`.
  void connect();

  /// Returns a description for each name, in the same order. A topic that does not exist has no partitions.
  [[nodiscard]] std::vector<topic_description> describe(const std::vector<std::string>& names,
                                                        topic_failures* failed = nullptr);
  /// Returns the configuration of each topic, in the order of `names`. Without the DescribeConfigs permission, a
  /// topic's result has no entries.
  [[nodiscard]] std::vector<config_description> configs_of(const std::vector<std::string>& names,
                                                           topic_failures* failed = nullptr);

  [[nodiscard]] partition_spans logs_of(const std::vector<topic_partition>& partitions, up_to end,
                                        topic_failures* failed = nullptr);

  /// The configuration of a read_committed consumer that has no group and never resets its position by itself.
  [[nodiscard]] consumer_config reader_config() const;
  /// Passes the records of each span to `visit`, until `visit` returns false for that partition. Skips records that are
  /// deleted meanwhile. With `up_to::high_watermark`, includes the records of open and aborted transactions. If `kept`
  /// is given, the consumer is stored there, so that the next scan with the same `kept` needs no new connections.
  void scan(const partition_spans& spans, const record_visitor& visit, topic_failures* failed = nullptr,
            up_to end = up_to::last_stable, std::optional<consumer>* kept = nullptr);
  /// The same with the caller's consumer, which must have a scan_config().
  void scan_with(consumer& reader, const partition_spans& spans, const record_visitor& visit, topic_failures* failed);
  /// The offset of the first committed record of each span that has one.
  [[nodiscard]] std::map<topic_partition, std::int64_t> first_records(const partition_spans& spans,
                                                                      topic_failures* failed = nullptr);

  /// Throws client_errc::timed_out if `reader` has been unable to fetch some partition for as long as --timeout.
  void check_stalls(const consumer& reader) const;
  /// Waits 100 ms, as a backoff before a request is repeated.
  void pause() const;
  /// If `failure` is set, throws it with the cluster's role as its context.
  void check(const error& failure) const;
  /// Returns true if `failure` is not set. Otherwise adds it to `failed` under `topic` and returns false. Throws like
  /// check() instead if `failed` is null, or if the error is transient or client_errc::closed.
  bool passes(const error& failure, const std::string& topic, topic_failures* failed) const;

  const std::string role;
  const cluster_options& options;
  admin_session admin;
  cluster_description description;

 private:
  interrupts& interrupted_;
};

[[nodiscard]] topic_settings settings_in(const config_description& configs);

}  // namespace kafka::cli::copying
