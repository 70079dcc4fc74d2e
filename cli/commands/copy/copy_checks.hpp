// SPDX-License-Identifier: Apache-2.0
// What would go wrong in a copy. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/commands/copy/progress_page.hpp"

namespace kafka::cli::copying {

struct finding {
  /// What lets the copy go ahead.
  enum class needs : std::uint8_t { nothing, append, force, repair };
  needs remedy = needs::nothing;
  std::string text;
};
using findings = std::vector<finding>;

/// The effective configuration of a topic. Empty if it is not known.
using topic_settings = std::map<std::string, std::string>;

[[nodiscard]] std::string setting_of(const topic_settings& settings, const std::string& key);
/// The largest number if the setting is missing or negative.
[[nodiscard]] std::int64_t limit_of(const topic_settings& settings, const std::string& key);
[[nodiscard]] bool has_policy(const topic_settings& settings, const char* policy);
inline constexpr const char* future_limit_key = "message.timestamp.after.max.ms";
/// Like limit_of, for that setting or its counterpart for the past. Before Kafka 3.6, one setting has both limits.
[[nodiscard]] std::int64_t timestamp_limit(const topic_settings& settings, const std::string& key);
/// How long compaction spares overwritten records and tombstones.
inline constexpr std::array compaction_delays{"min.compaction.lag.ms", "delete.retention.ms"};

/// `age`: in milliseconds, of the oldest record that is known to be copied; 0 if there is none.
void check_settings(const std::string& target_name, const topic_settings& source, const topic_settings& target,
                    std::int64_t age, findings& found);

/// The settings with which the target is more likely to lose or reject records than the source, or takes more space.
/// Each text continues "the target NAME".
[[nodiscard]] std::vector<std::string> weaker_settings(const topic_settings& source, const topic_settings& target);

/// Why the target will one day delete records that the source keeps, in the same form. Empty if it will not.
[[nodiscard]] std::string earlier_deletion(const topic_settings& source, const topic_settings& target);

/// False if either is unknown, as before Kafka 2.8.
[[nodiscard]] inline bool ids_differ(const uuid& one, const uuid& other) noexcept {
  return !one.is_zero() && !other.is_zero() && one != other;
}

/// A partition's logs as they are now. The ends are high watermarks.
struct partition_logs {
  std::string source_name;
  std::int64_t source_oldest = 0;
  std::int64_t source_end = 0;
  std::int64_t target_end = 0;
};

/// The state with which a run starts if all findings are accepted. `fresh` is that of a first run with today's options.
[[nodiscard]] progress_page resume(const std::optional<progress_page>& stored, const progress_page& fresh,
                                   const partition_logs& logs, findings& found);

/// Adds a finding if runs have left out records between the copied ones.
void check_complete(const progress_page& page, const std::string& source_name, findings& found);

}  // namespace kafka::cli::copying
