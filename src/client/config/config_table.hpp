// SPDX-License-Identifier: Apache-2.0
// The table of all settings. Each row has Java's key, the member, its range, and a sentence about it. Properties,
// validation and docs/configuration.md all come from this table. A test fails if a member has no row. Keys without a
// member of their own are in property_names.hpp.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <variant>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/error.hpp>
#include <kafka/types.hpp>

namespace kafka::client {

/// A word that a property accepts, and the value that it stands for.
struct config_word {
  std::string_view text;
  std::int64_t value;
};

/// The value of a word that leaves an optional member unset.
inline constexpr std::int64_t config_unset = std::numeric_limits<std::int64_t>::min();

/// A number in consumer_config::on_failure.
template <class Value>
using policy_member = Value failure_policy::*;

/// The member of `Config` that a row describes.
template <class Config>
using config_member = std::variant<
    std::string Config::*, secret Config::*, std::chrono::milliseconds Config::*, std::size_t Config::*,
    std::int32_t Config::*, std::optional<std::int32_t> Config::*, double Config::*, bool Config::*,
    oauth_grant Config::*, assertion_algorithm Config::*, metadata_authentication Config::*,
    security_protocol Config::*, token_provider Config::*, credentials_provider Config::*, metadata_recovery Config::*,
    address_family Config::*, kafka::acks Config::*, kafka::compression Config::*, kafka::partitioning Config::*,
    kafka::idempotence Config::*, offset_reset Config::*, kafka::group_protocol Config::*, log_handler Config::*,
    partition_function Config::*, delivery_batch_handler Config::*, produce_observer Config::*,
    request_observer Config::*, send_hook Config::*, std::shared_ptr<kafka::assignor> Config::*,
    rebalance_listener Config::*, partition_end_handler Config::*, position_move_handler Config::*,
    work_executor Config::*, thread_start_handler Config::*, std::optional<std::chrono::milliseconds> Config::*,
    kafka::processing_order Config::*, defaulted<bool, true> Config::*, policy_member<std::int32_t>,
    policy_member<std::chrono::milliseconds>>;

template <class Config>
struct config_row {
  /// Empty: the member has no text form and is set in code.
  std::string_view key;
  std::string_view name;
  config_member<Config> member;
  /// The meaning of the member, in one sentence.
  std::string_view doc;
  /// The range of numbers, both ends included: in the unit of the key (milliseconds, seconds, bytes), or for fractions
  /// in thousandths.
  std::int64_t min = 0;
  std::int64_t max = 0;
  /// For values that are written as words. If a value has several words, the first one is printed. An optional number
  /// has one word, for "unset", whose value is outside the range.
  std::span<const config_word> words = {};
  /// Who defined the key, if it is not Java's.
  std::string_view origin = {};
  /// Words that are also accepted but not documented: those of librdkafka, and numbers that have another meaning in
  /// Java.
  std::span<const config_word> other_words = {};
  /// For times: the key's unit in milliseconds.
  std::int64_t unit = 1;
  /// White space around the text is part of the value.
  bool is_verbatim = false;
  /// For names of files: the properties that take the text of such a file. Users mix them up, and the text may be a
  /// key.
  std::string_view text_keys = {};
};

/// What one alternative of a config_member points to.
template <class Config, class Value, class Owner>
[[nodiscard]] auto* member_of(Config& config, Value Owner::* member) noexcept {
  if constexpr (!std::is_same_v<Owner, failure_policy>) {
    return &(config.*member);
  } else if constexpr (requires { config.on_failure; }) {
    return &(config.on_failure.*member);
  } else {
    return static_cast<Value*>(nullptr);  // only a consumer has such rows
  }
}

/// The rows of a struct's own members: security_config, connection_config, producer_config, consumer_config,
/// admin_config. The members `connection` and `security` have no rows, because their structs have rows of their own.
template <class Config>
[[nodiscard]] std::span<const config_row<Config>> config_rows() noexcept;
template <>
std::span<const config_row<security_config>> config_rows() noexcept;
template <>
std::span<const config_row<connection_config>> config_rows() noexcept;
template <>
std::span<const config_row<producer_config>> config_rows() noexcept;
template <>
std::span<const config_row<consumer_config>> config_rows() noexcept;
template <>
std::span<const config_row<admin_config>> config_rows() noexcept;

/// Null if there is no such key.
template <class Config>
[[nodiscard]] const config_row<Config>* find_config_row(std::string_view key) noexcept;

/// Parses `text` into the row's member. Errors: invalid_config, naming key and range; the member then stays as it was.
template <class Config>
[[nodiscard]] error set_member(const config_row<Config>& row, Config& config, std::string_view text);

/// The member's value in the form that set_member reads; nothing for a row without a key, and for secrets.
template <class Config>
[[nodiscard]] std::optional<std::string> member_text(const config_row<Config>& row, const Config& config);

/// Whether the row's member has the same value in both. Functions cannot be compared: what counts is whether they are
/// set.
template <class Config>
[[nodiscard]] bool same_member(const config_row<Config>& row, const Config& left, const Config& right);

/// The values that a row accepts, as text for people: `0 ... 2147483647`, `all, 0, 1`; empty if any value is accepted.
template <class Config>
[[nodiscard]] std::string range_text(const config_row<Config>& row);

/// Checks that each of the struct's own members is in its range, regardless of the others.
template <class Config>
[[nodiscard]] error check_rows(const Config& config);

/// The longest wait that the protocol can express, 24 days.
inline constexpr std::chrono::milliseconds longest_wait{std::numeric_limits<std::int32_t>::max()};

/// Shortens waits above `longest_wait` to that, including those of the connection.
template <class Config>
void bound_waits(Config& config);

/// Whether the producer writes with sequence numbers.
[[nodiscard]] inline bool is_idempotent(const producer_config& config) noexcept {
  if (config.idempotence == idempotence::automatic) return config.acks == acks::all && config.in_flight_max <= 5;
  return config.idempotence == idempotence::on;
}

/// consumer_config::offset_reset, with what `automatic` stands for.
[[nodiscard]] inline offset_reset effective_reset(const consumer_config& config) noexcept {
  if (config.offset_reset != offset_reset::automatic) return config.offset_reset;
  return config.group_id.empty() ? offset_reset::latest : offset_reset::earliest;
}

/// The largest response that the client accepts. If receive.message.max.bytes has its default, it grows with
/// fetch.max.bytes, since Java's consumers have no such limit.
[[nodiscard]] std::size_t response_limit(const consumer_config& config);
template <class Config>
[[nodiscard]] std::size_t response_limit(const Config& config) {
  return config.connection.response_bytes_max;
}

/// Logs a warning about a setting. Without a handler it goes to standard error, because the program would otherwise
/// silently do something else than its settings say.
void warn_of_setting(const log_handler& log, std::string_view line) noexcept;

/// The level for protocol::compress; nothing: the codec's default.
[[nodiscard]] std::optional<std::int32_t> compression_level_for(compression codec, const producer_config& config);

/// The names in partition.assignment.strategy.
[[nodiscard]] std::vector<std::string> assignor_names(const consumer_config& config);

/// Checks that each member is in its range, and that the members fit each other. Errors: invalid_config, naming the
/// key, or unsupported_feature for a codec that was not built in.
[[nodiscard]] error validate(const security_config& config);
[[nodiscard]] error validate(const connection_config& config);
[[nodiscard]] error validate(const producer_config& config);
[[nodiscard]] error validate(const consumer_config& config);
[[nodiscard]] error validate(const admin_config& config);

}  // namespace kafka::client
