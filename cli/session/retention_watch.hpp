// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <stdexcept>
#include <string>

#include <kafka/config.hpp>
#include <kafka/record.hpp>

#include "cli/session/retention_rule.hpp"
#include "cli/text/moment.hpp"

namespace kafka::cli {

/// Says that a topic would lose a record because of its timestamp, and what to do.
class refused_timestamp : public std::runtime_error {
 public:
  refused_timestamp(const message& record, const std::string& text) : runtime_error(text), opaque(record.opaque) {}
  /// That of the record.
  std::uint64_t opaque;
};

/// Applies retention_rule to the records of one producer for one topic. If this producer has created the topic, it
/// raises the limit instead. What it cannot find out causes a warning. Not thread-safe.
class retention_watch {
 public:
  /// `cluster` must outlive this.
  retention_watch(const cluster_options& cluster, std::string topic, const producer_config& producer,
                  interrupts& interrupted);

  /// Throws refused_timestamp if a record of the input is certain to be refused. Call it before anything is sent.
  /// `next` returns the records in order, and then null. It is called only while a partition could lose a record.
  /// `only` is the partition of all records, if they have the same one.
  void preview(const std::function<const message*()>& next, std::optional<std::int32_t> only);

  /// Whether a record with this timestamp needs admit().
  [[nodiscard]] bool is_due(timestamp_ms timestamp) const {
    return timestamp != -1 && (timestamp < wall_clock_now() - kept_ms_ || is_refused_as_negative(timestamp));
  }
  /// Returns whether the record may be sent, by what is known already. Otherwise it needs check(). If any partition
  /// will do for the record, but only some would keep it, this chooses one of those.
  [[nodiscard]] bool admit(message& record);
  /// Like admit(), but asks the cluster, and throws refused_timestamp or kafka::error. `written` records of this
  /// producer were delivered, and no others are on their way. If the topic is missing, it first lets the brokers create
  /// it, as the record would.
  void check(message& record, std::uint64_t written);

 private:
  /// Who has created the topic.
  enum class origin : std::uint8_t {
    others,
    /// The controller has confirmed that it did not exist before the first record.
    missing,
    this_producer,
  };

  [[nodiscard]] bool is_refused_as_negative(timestamp_ms timestamp) const {
    return timestamp < 0 && !negative_refusal_.empty();
  }
  /// Reads the topic's partitions and settings. Returns why they are unknown.
  [[nodiscard]] error read_topic(admin_session& admin);
  /// Like read_topic(), but waits for a broker that does not know an existing topic yet, and notes a missing one.
  [[nodiscard]] error find_topic(admin_session& admin, bool should_exist);
  [[nodiscard]] bool is_own_topic(admin_session& admin, std::uint64_t written);
  /// Whether the topic has all its records, and at most `count`.
  [[nodiscard]] bool has_only(admin_session& admin, std::uint64_t count) const;
  [[nodiscard]] error raise(admin_session& admin, std::int64_t age);
  /// Brokers apply a setting a moment after the controller has accepted it. Until then, they could delete a record.
  void await_limit(admin_session& admin, std::int64_t kept_ms);
  /// Nothing if the partitioner may choose any.
  [[nodiscard]] std::optional<std::int32_t> partition_of(const message& record) const;
  [[nodiscard]] bool is_lost(const message& record, const retention_rule& rule) const;
  /// `age` is that of the oldest record that the remedy should keep.
  [[nodiscard]] std::string describe_loss(const message& record, std::int64_t age) const;
  void warn_once(const std::string& unknown, const error& why);

  const cluster_options& cluster_;
  std::string topic_;
  compression codec_;
  partitioning partitioner_;
  bool may_create_topic_;
  interrupts& interrupted_;

  origin origin_ = origin::others;
  uuid id_;
  std::int32_t partitions_ = 0;
  bool has_own_settings_ = false;
  /// An older record is a reason to ask the cluster. A pipe from a live topic has none, and needs no admin client.
  std::int64_t kept_ms_ = 60'000;
  /// The topic rejects older records.
  std::int64_t accepted_ms_ = INT64_MAX;
  /// Why the topic cannot take a timestamp before 1970. Empty if it can.
  std::string negative_refusal_;
  /// Exists once an overdue record has needed it.
  std::optional<retention_rule> rule_;
  std::size_t placed_ = 0;
  /// What the limit was last raised by, beyond the age of a record.
  std::optional<std::int64_t> margin_ms_;
  bool has_warned_ = false;
};

}  // namespace kafka::cli
