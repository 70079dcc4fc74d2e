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
#include "cli/session/topic_offsets.hpp"

namespace kafka::cli::copying {

/// The offsets from `from` up to, not including, `to`.
struct offset_span {
  std::int64_t from = 0;
  std::int64_t to = 0;
};
using partition_spans = std::map<topic_partition, offset_span>;

/// The source or the target cluster. Calls throw kafka::error, with client_errc::closed after a signal.
class copy_cluster {
 public:
  /// `role` names the cluster in errors. The arguments must outlive this.
  copy_cluster(const char* role, const cluster_options& selected, interrupts& interrupted);

  /// Nothing if the topic does not exist.
  [[nodiscard]] std::optional<topic_description> find_topic(const std::string& name);
  /// For a topic that has existed. Waits for a broker that does not know it yet, and throws std::runtime_error if it
  /// was deleted or recreated.
  [[nodiscard]] topic_description same_topic(const std::string& name, const uuid& id);
  /// Empty without the permission to describe them.
  [[nodiscard]] topic_settings settings_of(const std::string& topic);

  enum class up_to : std::uint8_t { high_watermark, last_stable };
  [[nodiscard]] partition_spans logs_of(const std::vector<topic_partition>& partitions, up_to end);

  /// For a consumer of committed records that has no group and never moves its position by itself.
  [[nodiscard]] consumer_config reader_config() const;
  /// Passes the committed records of each span to `visit`, until that returns false for the partition.
  void scan(const partition_spans& spans, const std::function<bool(const record_view&)>& visit);
  /// The offset of the first committed record of each span that has one.
  [[nodiscard]] std::map<topic_partition, std::int64_t> first_records(const partition_spans& spans);

  /// Throws client_errc::timed_out if a partition could not be read for --timeout.
  void check_stalls(const consumer& reader) const;
  /// Waits a moment before something is asked again.
  void pause() const;
  /// Throws `failure`, if it is one, with the cluster's role.
  void check(const error& failure) const;

  const cluster_options& options;
  admin_session admin;
  cluster_description description;

 private:
  const std::string role_;
  interrupts& interrupted_;
};

/// Whether a consumer gets over this error of a poll by itself.
[[nodiscard]] bool is_transient(const error& failure) noexcept;

}  // namespace kafka::cli::copying
