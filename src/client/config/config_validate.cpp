// SPDX-License-Identifier: Apache-2.0
// The checks that no single row of the configuration table can make: whether members fit each other, and what was built
// in.
#include <algorithm>

#include "base/redact.hpp"
#include "base/syntax/words.hpp"
#include "client/config/bootstrap_servers.hpp"
#include "client/config/config_table.hpp"
#include "client/config/consumer_group_versions.hpp"
#include "client/config/jaas.hpp"
#include "client/config/plaintext_settings.hpp"
#include "client/config/route_settings.hpp"
#include "group/assignors/assignor_kind.hpp"
#include "protocol/compression/compression.hpp"
#include "protocol/version_limits.hpp"

namespace kafka::client {
namespace {

error invalid(std::string cause) {
  return error(client_errc::invalid_config, std::move(cause));
}

template <class Config>
error check_servers(const Config& config) {
  std::vector<node> parsed;
  if (error failure = parse_bootstrap_servers(config.bootstrap_servers, parsed)) return failure;
  return check_plaintext(config.connection.security, config.bootstrap_servers);
}

error check_compression(const producer_config& config) {
  if (!protocol::compression_supported(config.compression))
    return protocol::compression_unsupported(config.compression).with_context("compression.type");
  if (!config.compression_level) return {};
  const protocol::compression_levels levels = protocol::compression_level_range(config.compression);
  const bool takes_level = levels.min != 0 || levels.max != 0;
  const std::int32_t level = *config.compression_level;
  // librdkafka takes up to 12 for each codec.
  const std::int32_t most = std::max(levels.max, 12);
  if (takes_level && level != -1 && (level < levels.min || level > most)) {
    return invalid("compression.level: " + std::to_string(level) + " is outside " + std::to_string(levels.min) +
                   " ... " + std::to_string(levels.max) + ", the range for " +
                   std::string(to_string(config.compression)));
  }
  return {};
}

error check_idempotence(const producer_config& config) {
  if (!config.transactional_id.empty() && !is_idempotent(config))
    return invalid(
        "transactional.id: transactions need idempotence, which requires acks=all and at most 5 requests in flight");
  if (config.idempotence != idempotence::on) return {};
  if (config.acks != acks::all)
    return invalid("acks: idempotence needs acks=all; set enable.idempotence=false to use another value");
  if (config.in_flight_max > 5)
    return invalid("max.in.flight.requests.per.connection: " + std::to_string(config.in_flight_max) +
                   " is too high; idempotence allows at most 5, because brokers remember only the last five batches");
  return {};
}

/// Refuses what Java refuses: settings of one group protocol together with the other.
error check_group_protocol(const consumer_config& config) {
  const consumer_config standard;
  if (config.group_protocol == group_protocol::classic && !config.remote_assignor.empty())
    return invalid("group.remote.assignor: needs group.protocol=consumer");
  if (config.group_protocol != group_protocol::consumer) return {};
  protocol::version_limits limits;
  if (error failure = limits.add(config.connection.api_versions_max)) return failure;
  for (const auto& [key, version] : consumer_group_versions) {
    if (limits.capped(key, version) < version)
      return invalid("api.max.versions: group.protocol=consumer needs version " + std::to_string(version) + " of " +
                     std::string(to_string(key)));
  }
  const auto refused = [](std::string_view key) {
    return invalid(std::string(key) + ": cannot be set with group.protocol=consumer, where the broker controls it");
  };
  if (config.session_timeout != standard.session_timeout) return refused("session.timeout.ms");
  if (config.heartbeat_interval != standard.heartbeat_interval) return refused("heartbeat.interval.ms");
  if (config.assignors != standard.assignors || config.custom_assignor) return refused("partition.assignment.strategy");
  return {};
}

error check_group(const consumer_config& config) {
  if (config.group_id.empty()) {
    if (!config.group_instance_id.empty()) return invalid("group.instance.id: needs group.id");
    return {};
  }
  if (error failure = check_group_protocol(config)) return failure;
  if (config.heartbeat_interval >= config.session_timeout)
    return invalid("heartbeat.interval.ms: " + std::to_string(config.heartbeat_interval.count()) +
                   " must be less than session.timeout.ms, or the session would expire between heartbeats");
  const std::vector<std::string> names = assignor_names(config);
  for (const std::string& name : names) {
    if (group::assignor_kind_of(name) == group::assignor_kind::unknown)
      return invalid("partition.assignment.strategy: unknown assignor \"" + quotable(name) + "\"");
  }
  if (names.empty() && !config.custom_assignor)
    return invalid("partition.assignment.strategy: must list at least one assignor");
  return {};
}

}  // namespace

void warn_of_setting(const log_handler& log, std::string_view line) noexcept {
  try {
    log ? log(log_level::warning, line) : log_to_stderr(log_level::warning, line);
  } catch (...) {  // NOLINT(bugprone-empty-catch): there is nowhere else to report it
  }
}

std::optional<std::int32_t> compression_level_for(compression codec, const producer_config& config) {
  // librdkafka's -1 means the codec's default level, and what is too high means the highest.
  if (config.compression_level && config.compression_level != -1)
    return std::min(*config.compression_level, protocol::compression_level_range(codec).max);
  switch (codec) {
    case compression::gzip:
      return config.gzip_level;
    case compression::lz4:
      // Java's default, 9, means its fast compressor; any other level is one of the slow compressor, which starts at 3
      // here.
      if (!config.lz4_level || config.lz4_level == 9) return std::nullopt;
      return std::clamp(*config.lz4_level, 3, 12);
    case compression::zstd:
      return config.zstd_level;
    case compression::none:
    case compression::snappy:
      break;
  }
  return std::nullopt;
}

std::size_t response_limit(const consumer_config& config) {
  const consumer_config standard;
  const std::size_t limit = config.connection.response_bytes_max;
  if (limit != standard.connection.response_bytes_max) return limit;
  // The room that the defaults leave for one large batch.
  const std::size_t room = limit - static_cast<std::size_t>(standard.fetch_bytes_max);
  constexpr std::size_t most = std::numeric_limits<std::int32_t>::max();
  return std::max(limit, std::min(most, static_cast<std::size_t>(config.fetch_bytes_max) + room));
}

std::vector<std::string> assignor_names(const consumer_config& config) {
  const std::vector<std::string_view> names = list_items(config.assignors, " ");
  return {names.begin(), names.end()};
}

error validate(const security_config& config) {
  if (error failure = check_rows(config)) return failure;
  const bool logs_in =
      config.protocol == security_protocol::sasl_plaintext || config.protocol == security_protocol::sasl_ssl;
  if (logs_in && config.mechanism.empty() && !uses_kerberos(config))
    return invalid(
        "sasl.mechanism: security.protocol requires SASL authentication, so set a mechanism: PLAIN, SCRAM-SHA-256, "
        "SCRAM-SHA-512, OAUTHBEARER or GSSAPI");
  return {};
}

error validate(const connection_config& config) {
  if (error failure = check_rows(config)) return failure;
  route_settings routes;
  if (error failure = read_route_settings(config, routes)) return failure;
  if (error failure = protocol::version_limits().add(config.api_versions_max)) return failure;
  return validate(config.security);
}

error validate(const producer_config& config) {
  if (error failure = check_rows(config)) return failure;
  if (error failure = validate(config.connection)) return failure;
  if (error failure = check_servers(config)) return failure;
  // Java also requires room for request.timeout.ms, because it cannot give up a request in flight. This client can.
  if (config.delivery_timeout < config.linger)
    return invalid("delivery.timeout.ms: " + std::to_string(config.delivery_timeout.count()) +
                   " must be at least linger.ms, or records would time out before they are sent");
  if (error failure = check_idempotence(config)) return failure;
  return check_compression(config);
}

error validate(const consumer_config& config) {
  if (error failure = check_rows(config)) return failure;
  if (error failure = validate(config.connection)) return failure;
  if (error failure = check_servers(config)) return failure;
  if (config.fetch_wait_max >= config.connection.request_timeout)
    return invalid("fetch.max.wait.ms: " + std::to_string(config.fetch_wait_max.count()) +
                   " must be less than request.timeout.ms, or every idle fetch would time out");
  if (config.poll_records_min > config.poll_records_max)
    return invalid("min.poll.records: " + std::to_string(config.poll_records_min) +
                   " must not exceed max.poll.records, which is " + std::to_string(config.poll_records_max));
  if (error failure = check_group(config)) return failure;
  if (static_cast<std::size_t>(config.fetch_bytes_max) > response_limit(config))
    return invalid("fetch.max.bytes: " + std::to_string(config.fetch_bytes_max) +
                   " must not exceed receive.message.max.bytes, or full responses would be rejected");
  return {};
}

error validate(const admin_config& config) {
  if (error failure = check_rows(config)) return failure;
  if (error failure = validate(config.connection)) return failure;
  return check_servers(config);
}

}  // namespace kafka::client
