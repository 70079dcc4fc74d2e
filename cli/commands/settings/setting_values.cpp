// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/settings/setting_values.hpp"

#include <algorithm>
#include <set>

#include "base/syntax/words.hpp"
#include "base/text.hpp"
#include "cli/text/integer.hpp"
#include "system/number.hpp"

namespace kafka::cli::settings {
namespace {

enum class direction : std::uint8_t { any, lower, on, off };

struct guarded_setting {
  std::string_view key;
  direction harmful;
  std::string_view risk;
};

constexpr guarded_setting guarded_settings[] = {
    {"cleanup.policy", direction::any, "another cleanup policy can delete records"},
    {"delete.retention.ms", direction::lower, "tombstones can be deleted sooner"},
    {"max.compaction.lag.ms", direction::lower, "compaction can delete records sooner"},
    {"min.compaction.lag.ms", direction::lower, "compaction can delete records sooner"},
    {"min.insync.replicas", direction::lower, "fewer failures can lose acknowledged records"},
    {"remote.log.delete.on.disable", direction::on, "records in remote storage can be deleted"},
    {"remote.storage.enable", direction::off, "records in remote storage can be deleted"},
    {"retention.bytes", direction::lower, "less retention can delete records"},
    {"retention.ms", direction::lower, "less retention can delete records"},
    {"unclean.leader.election.enable", direction::on, "an election can lose acknowledged records"},
};

struct broker_synonym {
  std::string_view key;
  std::string_view at_broker;
  std::int64_t factor = 1;
};

/// In the order of precedence. Most other settings have the same name at the broker, with or without `log.`.
constexpr broker_synonym broker_synonyms[] = {
    {"delete.retention.ms", "log.cleaner.delete.retention.ms"},
    {"max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms"},
    {"max.message.bytes", "message.max.bytes"},
    {"min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio"},
    {"min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms"},
    {"retention.ms", "log.retention.ms"},
    {"retention.ms", "log.retention.minutes", 60'000},
    {"retention.ms", "log.retention.hours", 3'600'000},
    {"segment.ms", "log.roll.ms"},
    {"segment.ms", "log.roll.hours", 3'600'000},
};

std::string_view bare(std::string_view text) {
  return trimmed(text, " \t\r\n");
}

std::string_view without_plus(std::string_view number) {
  number = bare(number);
  return number.substr(number.starts_with('+') ? 1 : 0);
}

std::set<std::string> element_set(std::string_view list) {
  std::set<std::string> out;
  for (const std::string_view each : split_at(list, ',')) out.emplace(bare(each));
  return out;
}

/// A negative value means that there is no limit.
std::int64_t limit_of(const std::optional<std::string>& text, std::int64_t if_unknown) {
  const std::int64_t limit = text ? parse_integer(without_plus(*text)).value_or(if_unknown) : if_unknown;
  return limit < 0 ? INT64_MAX : limit;
}

bool may_go(direction way, const std::optional<std::string>& before, const std::optional<std::string>& after) {
  if (way == direction::any) return true;
  if (way == direction::lower) return limit_of(after, 0) < limit_of(before, INT64_MAX);
  const auto may_be = [](const std::optional<std::string>& text, bool value) {
    return !text || equal_ignoring_case(bare(*text), "true") == value;
  };
  return may_be(before, way == direction::off) && may_be(after, way == direction::on);
}

}  // namespace

std::string normalized_list(std::string_view text) {
  return join_list(split_at(text, ','), ",", bare);
}

bool is_same_value(config_value_type type, std::string_view left, std::string_view right) {
  if (bare(left) == bare(right)) return true;
  const auto integer = parse_integer(without_plus(left));
  const auto other_integer = parse_integer(without_plus(right));
  const auto decimal = system::parse_double(without_plus(left));
  using enum config_value_type;
  if (type == unknown) {  // before Kafka 2.6
    const bool is_flag = equal_ignoring_case(bare(left), "true") || equal_ignoring_case(bare(left), "false");
    type = integer && other_integer ? int64 : decimal ? float64 : is_flag ? boolean : list;
  }
  switch (type) {
    case boolean:
      return equal_ignoring_case(bare(left), bare(right));
    case int16:
    case int32:
    case int64:
      return integer && integer == other_integer;
    case float64:
      return decimal && decimal == system::parse_double(without_plus(right));
    case list:  // the order has no meaning in any list of a topic
      return element_set(left) == element_set(right);
    default:
      return false;
  }
}

std::string_view risk_of_change(std::string_view key, const std::optional<std::string>& before,
                                const std::optional<std::string>& after) {
  for (const guarded_setting& each : guarded_settings) {
    if (each.key == key && may_go(each.harmful, before, after)) return each.risk;
  }
  return {};
}

const config_entry* find_entry(const std::vector<config_entry>& entries, std::string_view name) {
  for (const config_entry& each : entries) {
    if (each.name == name) return &each;
  }
  return nullptr;
}

std::optional<std::string> broker_default(const std::vector<config_entry>& broker, const std::string& key) {
  for (const broker_synonym& each : broker_synonyms) {
    const config_entry* entry = each.key == key ? find_entry(broker, each.at_broker) : nullptr;
    if (!entry || !entry->value) continue;
    if (each.factor == 1) return entry->value;
    const auto count = parse_integer<std::int32_t>(*entry->value);
    if (!count) return std::nullopt;
    return std::to_string(*count < 0 ? -1 : *count * each.factor);
  }
  const config_entry* entry = find_entry(broker, "log." + key);
  if (!entry) entry = find_entry(broker, key);
  return entry ? entry->value : std::nullopt;
}

}  // namespace kafka::cli::settings
