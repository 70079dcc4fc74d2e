// SPDX-License-Identifier: Apache-2.0
#include "fake/kept_configs.hpp"

#include <algorithm>
#include <cstdlib>

#include "base/syntax/words.hpp"
#include "fake/share/share_settings.hpp"

namespace kafka::fake {

namespace {

using enum config_type;

// What Kafka 4.4.0 describes.
constexpr config_key group_keys[] = {
    {"consumer.assignment.interval.ms", "", "1000", int32},
    {"consumer.heartbeat.interval.ms", "", "5000", int32},
    {"consumer.session.timeout.ms", "", "45000", int32},
    {"errors.deadletterqueue.copy.record.enable", "", "false", boolean},
    {"errors.deadletterqueue.topic.name", "", "", string},
    {"share.assignment.interval.ms", "", "1000", int32},
    {"share.auto.offset.reset", "", "latest", string},
    {"share.delivery.count.limit", "", "5", int32},
    {"share.heartbeat.interval.ms", "", "5000", int32},
    {"share.isolation.level", "", "read_uncommitted", string, "read_committed,read_uncommitted"},
    {"share.partition.max.record.locks", "", "2000", int32},
    {"share.record.lock.duration.ms", "", "30000", int32},
    {"share.renew.acknowledge.enable", "", "true", boolean},
    {"share.session.timeout.ms", "", "45000", int32},
    {"streams.assignment.interval.ms", "", "1000", int32},
    {"streams.assignor.name", "", "sticky", string},
    {"streams.heartbeat.interval.ms", "", "5000", int32},
    {"streams.initial.rebalance.delay.ms", "", "3000", int32},
    {"streams.num.standby.replicas", "", "0", int32},
    {"streams.rack.aware.assignment.tags", "", "", list},
    {"streams.session.timeout.ms", "", "45000", int32},
};
constexpr config_key metrics_keys[] = {
    {"interval.ms", "", "300000", int32},
    {"match", "", "", list},
    {"metrics", "", "", list},
};
constexpr config_key logger_keys[] = {
    {"org.apache.kafka.server.logger.LoggingController", "", "ERROR", string},
    {"root", "", "ERROR", string},
};

constexpr std::string_view log_levels[] = {"DEBUG", "ERROR", "FATAL", "INFO", "TRACE", "WARN"};
constexpr std::string_view client_patterns[] = {"client_id",
                                                "client_instance_id",
                                                "client_software_name",
                                                "client_software_version",
                                                "client_source_address",
                                                "client_source_port"};

template <class Words>
bool is_among(const Words& words, std::string_view word) {
  return std::find(std::begin(words), std::end(words), word) != std::end(words);
}

kept_config_problem check_group(const config_key& key, const std::string& value, const fake_cluster_options& options) {
  if (auto problem = config_problem(key, value)) return {broker_errc::invalid_config, *std::move(problem)};
  if (key.name == "share.auto.offset.reset" && value != "earliest" && value != "latest" && !reset_duration(value))
    return {broker_errc::invalid_config, "Invalid value " + value + " for configuration share.auto.offset.reset"};
  if (key.name == "errors.deadletterqueue.topic.name" && value.starts_with("__"))
    return {broker_errc::invalid_config, "The name of a dead-letter topic must not begin with __"};
  // Other kinds of groups have the bounds that share groups have by default.
  const std::string rest(key.name.substr(key.name.find('.')));
  const fake_cluster_options usual;
  const fake_cluster_options& bounding = key.name.starts_with("share.") ? options : usual;
  const auto lower = broker_value(bounding, "group.share.min" + rest);
  const auto upper = broker_value(bounding, "group.share.max" + rest);
  if (!lower || !upper) return {};
  const std::int64_t least = std::stoll(*lower);
  const std::int64_t most = std::stoll(*upper);
  const std::int64_t wanted = std::strtoll(value.c_str(), nullptr, 10);
  if (wanted >= least && wanted <= most) return {};
  return {broker_errc::invalid_config, std::string(key.name) + " must be in the range " + std::to_string(least) +
                                           " to " + std::to_string(most) + " inclusive."};
}

kept_config_problem check_metrics(const config_key& key, const std::string& value) {
  if (auto problem = config_problem(key, value)) return {broker_errc::invalid_config, *std::move(problem)};
  if (key.name == "interval.ms") {
    const std::int64_t wanted = std::strtoll(value.c_str(), nullptr, 10);
    if (wanted >= 100 && wanted <= 3'600'000) return {};
    return {broker_errc::invalid_request,
            "Invalid value " + value + " for interval.ms, interval must be between 100 and 3600000 (1 hour)"};
  }
  if (key.name != "match" || value.empty()) return {};
  for (const std::string_view pattern : split_at(value, ',')) {
    if (!is_among(client_patterns, pattern.substr(0, pattern.find('='))) || pattern.find('=') == std::string_view::npos)
      return {broker_errc::invalid_config, "Illegal client matching pattern: " + std::string(pattern)};
  }
  return {};
}

}  // namespace

std::optional<kept_resource> kept_resource_of(std::int8_t type, std::string_view broker_version) noexcept {
  switch (static_cast<kept_resource>(type)) {
    case kept_resource::logger:
      return broker_version >= "2.8" ? std::optional(kept_resource::logger) : std::nullopt;
    case kept_resource::client_metrics:
      return broker_version >= "3.9" ? std::optional(kept_resource::client_metrics) : std::nullopt;
    case kept_resource::group:
      return broker_version >= "4" ? std::optional(kept_resource::group) : std::nullopt;
  }
  return std::nullopt;
}

std::span<const config_key> kept_config_keys(kept_resource type) noexcept {
  if (type == kept_resource::group) return group_keys;
  if (type == kept_resource::client_metrics) return metrics_keys;
  return logger_keys;
}

std::int8_t source_number(kept_resource type) noexcept {
  return type == kept_resource::group ? 8 : type == kept_resource::client_metrics ? 7 : 6;
}

kept_config_problem check_kept_config(kept_resource type, std::string_view name,
                                      const std::optional<std::string>& value, const fake_cluster_options& options) {
  const auto keys = kept_config_keys(type);
  const auto key = std::find_if(keys.begin(), keys.end(), [&](const config_key& one) { return one.name == name; });
  const std::string text(name);
  if (key == keys.end()) {
    if (type == kept_resource::logger) return {broker_errc::invalid_config, "Logger " + text + " does not exist!"};
    if (type == kept_resource::group) return {broker_errc::invalid_config, "Unknown group config name: " + text};
    return {broker_errc::invalid_request, "Unknown client metrics configuration: " + text};
  }
  if (!value) return {};
  if (type == kept_resource::group) return check_group(*key, *value, options);
  if (type == kept_resource::client_metrics) return check_metrics(*key, *value);
  if (is_among(log_levels, *value)) return {};
  return {broker_errc::invalid_config, "Cannot set the log level of " + text + " to " + *value +
                                           " as it is not a supported log level. Valid log levels are DEBUG, ERROR, "
                                           "FATAL, INFO, TRACE, WARN"};
}

}  // namespace kafka::fake
