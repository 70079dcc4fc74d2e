// SPDX-License-Identifier: Apache-2.0
// Finds problems of a copy in the topics' settings, offsets and stored progress. Does no IO.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/commands/copy/progress_page.hpp"

namespace kafka::cli::copying {

struct finding {
  /// What the user must do for the copy to proceed: nothing, pass --append, pass --force, or repair the cause.
  enum class needs : std::uint8_t { nothing, append, force, repair };
  needs remedy = needs::nothing;
  std::string text;
};
using findings = std::vector<finding>;

/// The effective configuration of a topic. Empty if it is not known.
using topic_settings = std::map<std::string, std::string>;

[[nodiscard]] std::string setting_of(const topic_settings& settings, const std::string& key);
/// The numeric value of a setting. INT64_MAX, which means no limit, if the setting is missing or negative.
[[nodiscard]] std::int64_t limit_of(const topic_settings& settings, const std::string& key);
[[nodiscard]] bool has_policy(const topic_settings& settings, std::string_view policy);
inline constexpr const char* future_limit_key = "message.timestamp.after.max.ms";
/// The limit that `key` sets, which is message.timestamp.after.max.ms or message.timestamp.before.max.ms. Falls back to
/// message.timestamp.difference.max.ms, which sets both limits before Kafka 3.6. INT64_MAX: no limit, which is always
/// the case for a topic with LogAppendTime.
[[nodiscard]] std::int64_t timestamp_limit(const topic_settings& settings, const std::string& key);

/// A setting that decides whether a topic accepts records as they are, and how long it keeps them.
struct keeping_setting {
  const char* key;
  /// The cleanup.policy without which it has no effect. Empty: it always applies.
  std::string_view policy = {};
};
/// A target of `copy` or `restore` gets its source's values of these, because another cluster may have other defaults.
/// The policy comes first, because others depend on it.
inline constexpr std::array<keeping_setting, 8> keeping_settings{{{"cleanup.policy"},
                                                                  {"delete.retention.ms", "compact"},
                                                                  {"max.message.bytes"},
                                                                  {future_limit_key},
                                                                  {"message.timestamp.type"},
                                                                  {"min.compaction.lag.ms", "compact"},
                                                                  {"retention.bytes", "delete"},
                                                                  {"retention.ms", "delete"}}};
/// Those of `keeping_settings` that a target takes from `source`. It omits LogAppendTime, which would replace the
/// timestamps, and the settings for compaction unless the source is compacted.
[[nodiscard]] topic_settings settings_to_inherit(const topic_settings& source);
/// Whether this setting makes the target reject, change or delete records that the source keeps. False if either value
/// is unknown.
[[nodiscard]] bool keeps_less(const keeping_setting& setting, const topic_settings& source,
                              const topic_settings& target);

/// Of the records that are known to need copying, in milliseconds; 0 if there is no such record.
struct record_ages {
  std::int64_t oldest = 0;
  /// The oldest one that the target would lose; see retention_rule.
  std::int64_t lost = 0;
};

/// Adds a finding for each setting with which the target may reject, change or delete copied records.
void check_settings(const std::string& target_name, const topic_settings& source, const topic_settings& target,
                    record_ages ages, findings& found);

/// The settings with which the target is more likely to lose or reject records than the source, or takes more space.
/// Each text is the rest of a sentence that begins with "the target NAME".
[[nodiscard]] std::vector<std::string> weaker_settings(const topic_settings& source, const topic_settings& target);

/// Why the target will one day delete records that the source keeps, as the rest of a sentence that begins with "the
/// target NAME". Empty if the target keeps records long enough, or if the settings are unknown.
[[nodiscard]] std::string earlier_deletion(const topic_settings& source, const topic_settings& target);

/// Whether the metadata of a committed `offset` may accompany it to the target. A client can store there which later
/// records it has processed, counted from that offset. The source's records are before `end`. `keeps_distances`: each
/// later record is as far from the offset as it was in the source.
[[nodiscard]] bool is_portable(std::string_view metadata, std::int64_t offset, std::int64_t end, bool keeps_distances);

/// Whether two topic ids differ. False if either id is unknown, as before Kafka 2.8.
[[nodiscard]] inline bool ids_differ(const uuid& one, const uuid& other) noexcept {
  return !one.is_zero() && !other.is_zero() && one != other;
}

/// The current offsets of a source partition and of its target partition. The ends are high watermarks.
struct partition_logs {
  std::string source_name;
  std::int64_t source_oldest = 0;
  std::int64_t source_end = 0;
  std::int64_t target_end = 0;
};

/// Returns the progress from which copying a partition continues, provided that the user accepts the problems that this
/// function adds to `found`. `stored` is the partition's last page in the progress topic. `fresh` is the progress with
/// which a new copy would begin under the current options.
[[nodiscard]] progress_page resume(const std::optional<progress_page>& stored, const progress_page& fresh,
                                   const partition_logs& logs, findings& found);

/// Adds a finding if the progress page shows that the copy has left out source records since the offset at which it
/// began.
void check_complete(const progress_page& page, const std::string& source_name, findings& found);

}  // namespace kafka::cli::copying
