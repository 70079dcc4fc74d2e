// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include <kafka/types.hpp>

#include "cli/session/admin_session.hpp"
#include "cli/text/moment.hpp"

namespace kafka::cli {

/// The value of a retention limit that leaves `margin` beyond what records need, so that the topic stays bounded.
[[nodiscard]] inline std::int64_t raised_limit(std::int64_t needed, std::int64_t margin) noexcept {
  return margin >= INT64_MAX - needed ? -1 : needed + margin;
}

/// Keeps `produce` from writing records that are already older than their topic's retention.ms, or otherwise too
/// old for it. It raises that limit only if the topic has not deleted any records yet: one that has depends on its
/// limit. Not thread-safe.
class retention_watch {
 public:
  /// `cluster` must outlive this. `codec` is the producer's.
  retention_watch(const cluster_options& cluster, std::string topic, compression codec, interrupts& interrupted);

  /// Whether a record with this timestamp needs keep().
  [[nodiscard]] bool is_due(timestamp_ms timestamp) const {
    return timestamp != -1 &&
           (timestamp < wall_clock_now() - kept_ms_ || (timestamp < 0 && !negative_refusal_.empty()));
  }
  /// Makes sure that the topic keeps such a record, or throws a std::exception with the remedy. `written` records of
  /// this command were delivered, and no others are on their way. Returns false if the topic does not exist: call it
  /// again when the record has created it.
  [[nodiscard]] bool keep(timestamp_ms timestamp, std::uint64_t written);

 private:
  /// Sets `kept_ms_`, `accepted_ms_` and `negative_refusal_`. Returns why the topic's settings are unknown.
  [[nodiscard]] error read_limit(admin_session& admin);
  [[nodiscard]] bool has_deleted_records(admin_session& admin) const;
  void raise(admin_session& admin, std::int64_t age);
  [[noreturn]] void refuse(const std::string& cause) const;

  const cluster_options& cluster_;
  std::string topic_;
  compression codec_;
  interrupts& interrupted_;
  /// An older record is a reason to ask the cluster. A pipe from a live topic has none, and needs no admin client.
  std::int64_t kept_ms_ = 60'000;
  /// The topic rejects older records.
  std::int64_t accepted_ms_ = INT64_MAX;
  /// Why the topic cannot take a timestamp before 1970. Empty if it can.
  std::string negative_refusal_;
  /// What the limit was last raised by, beyond the age of a record.
  std::optional<std::int64_t> margin_ms_;
  /// Whether the topic was missing when keep() last returned.
  bool was_missing_ = false;
};

}  // namespace kafka::cli
