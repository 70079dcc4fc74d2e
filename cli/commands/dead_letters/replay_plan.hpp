// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "cli/commands/dead_letters/letter_checks.hpp"
#include "cli/session/retention_rule.hpp"

namespace kafka::cli::letters {

struct replay_options : change_options {
  /// An empty text selects the letters that name no group.
  std::optional<std::string> group = {};
  bool uses_current_time = false;
  bool force = false;
};

/// Decides what `replay` sends for each record. It sees all records before the first is sent, and again when it is.
class replay_plan {
 public:
  /// The arguments must outlive this.
  replay_plan(const replay_options& options, const std::string& group, admin_session& admin, const context& work);

  /// The record to send, which borrows from the arguments. Nothing for a letter of another group, or a record that is
  /// skipped. Throws kafka::error for one that is refused.
  [[nodiscard]] std::optional<message> select(const record_view& record, const std::optional<letter>& found);
  /// Adds a result of select() to the plan.
  void add(const message& record);
  /// Call it after the last add(). Throws if an origin would lose a record because of its timestamp, and warns of
  /// skipped records.
  void finish();

  /// The number of records for each partition.
  [[nodiscard]] std::map<topic_partition, std::int64_t> counts() const;

 private:
  struct partition_share {
    std::int64_t count = 0;
    /// The oldest timestamp other than -1.
    timestamp_ms oldest = INT64_MAX;
  };
  struct destination {
    std::int32_t partition_count = 0;
    bool is_compacted = false;
    /// Empty if they cannot be read.
    std::map<std::string, std::string> settings = {};
    std::map<std::int32_t, partition_share> partitions = {};
  };

  [[nodiscard]] const destination& destination_of(const topic_description& origin);
  void check_timestamps(const std::string& topic, const destination& to);

  const replay_options& options_;
  const std::string& group_;
  admin_session& admin_;
  std::string_view command_;
  letter_checks checks_;
  std::map<std::string, destination, std::less<>> destinations_;
  std::uint64_t ungrouped_count_ = 0;
  bool may_lack_headers_ = false;
};

}  // namespace kafka::cli::letters
