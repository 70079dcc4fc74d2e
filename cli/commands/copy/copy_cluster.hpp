// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/commands/copy/copy_checks.hpp"
#include "cli/session/admin_session.hpp"

namespace kafka::cli::copying {

/// The offsets from `from` up to, not including, `to`.
struct offset_span {
  std::int64_t from = 0;
  std::int64_t to = 0;
};
using partition_spans = std::map<topic_partition, offset_span>;
/// By topic, the errors that waiting does not resolve.
using topic_failures = std::map<std::string, error>;

/// The source or the target cluster. Calls throw kafka::error, with client_errc::closed after a signal. If they get
/// `failed`, they add the lasting errors of single topics to it instead, and have no results for those partitions.
class copy_cluster {
 public:
  using record_visitor = std::function<bool(const topic_partition& where, const record_view& record)>;
  enum class up_to : std::uint8_t { high_watermark, last_stable };

  /// `name` becomes `role`, which names the cluster in errors. The arguments must outlive this.
  copy_cluster(const char* name, const cluster_options& selected, interrupts& interrupted);
  /// Sets `description`.
  void connect();

  /// In the order of the names. A topic that does not exist has no partitions.
  [[nodiscard]] std::vector<topic_description> describe(const std::vector<std::string>& names,
                                                        topic_failures* failed = nullptr);
  /// In the order of the names. Without the permission to describe them, a topic has no entries.
  [[nodiscard]] std::vector<config_description> configs_of(const std::vector<std::string>& names,
                                                           topic_failures* failed = nullptr);

  [[nodiscard]] partition_spans logs_of(const std::vector<topic_partition>& partitions, up_to end,
                                        topic_failures* failed = nullptr);

  /// For a consumer of committed records that has no group and never moves its position by itself.
  [[nodiscard]] consumer_config reader_config() const;
  /// Passes the records of each span to `visit`, until that returns false for the partition. Skips records that are
  /// deleted meanwhile. With `high_watermark`, includes those of open and aborted transactions. `kept` holds the
  /// consumer for the next such scan, which then needs no new connections.
  void scan(const partition_spans& spans, const record_visitor& visit, topic_failures* failed = nullptr,
            up_to end = up_to::last_stable, std::optional<consumer>* kept = nullptr);
  /// The offset of the first committed record of each span that has one.
  [[nodiscard]] std::map<topic_partition, std::int64_t> first_records(const partition_spans& spans,
                                                                      topic_failures* failed = nullptr);

  /// Throws client_errc::timed_out if a partition could not be read for --timeout.
  void check_stalls(const consumer& reader) const;
  /// Waits a moment before something is asked again.
  void pause() const;
  /// Throws `failure`, if it is one, with the cluster's role.
  void check(const error& failure) const;
  /// The same for an error of this topic. Returns whether there is none.
  bool passes(const error& failure, const std::string& topic, topic_failures* failed) const;

  const std::string role;
  const cluster_options& options;
  admin_session admin;
  cluster_description description;

 private:
  /// Moves a reader whose position was deleted to the oldest record. Returns false if that is not the problem.
  [[nodiscard]] bool skip_deleted(consumer& reader, const topic_partition& where);
  /// Reports a log that now ends before the span does, so that its scan would never end.
  bool has_shrunk(consumer& reader, topic_failures* failed, const topic_partition& where, offset_span wanted);

  interrupts& interrupted_;
};

[[nodiscard]] topic_settings settings_in(const config_description& configs);

/// Whether a consumer gets over this error of a poll by itself.
[[nodiscard]] bool is_transient(const error& failure) noexcept;

}  // namespace kafka::cli::copying
