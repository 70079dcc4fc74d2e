// SPDX-License-Identifier: Apache-2.0
#include "fake/broker_settings.hpp"

#include <algorithm>
#include <stdexcept>

namespace kafka::fake {

namespace {

using enum config_type;

constexpr config_key keys[] = {
    {"allow.everyone.if.no.acl.found", "", "false", boolean, "", INT64_MIN,
     "With an authorizer, whether everyone can access resources that have no ACLs."},
    {"authorizer.class.name", "", "", string, "", INT64_MIN,
     "Any value enables ACLs, which work as in Kafka's StandardAuthorizer. Unauthenticated clients are "
     "User:ANONYMOUS."},
    {"auto.create.topics.enable", "", "true", boolean, "", INT64_MIN,
     "Whether a Metadata request creates topics that do not exist."},
    {"connection.failed.authentication.delay.ms", "", "100", int32, "", 0,
     "The delay before the broker responds to a failed authentication and closes the connection."},
    {"default.replication.factor", "", "1", int32, "", 1,
     "The replication factor of topics that are created without one."},
    {"delete.topic.enable", "", "true", boolean, "", INT64_MIN, "Whether topics can be deleted."},
    {"group.consumer.heartbeat.interval.ms", "", "5000", int32, "", 1,
     "The heartbeat interval for groups that use the consumer protocol."},
    {"group.consumer.max.size", "", "2147483647", int32, "", 1,
     "The maximum number of members in a group that uses the consumer protocol."},
    {"group.consumer.session.timeout.ms", "", "45000", int32, "", 1,
     "The session timeout for groups that use the consumer protocol."},
    {"group.initial.rebalance.delay.ms", "", "3000", int32, "", 0,
     "How long an empty classic group waits for more members before its first rebalance."},
    {"group.max.session.timeout.ms", "", "1800000", int32, "", 1,
     "The longest session timeout that members of classic groups can request."},
    {"group.max.size", "", "2147483647", int32, "", 1, "The maximum number of members in a classic group."},
    {"group.min.session.timeout.ms", "", "6000", int32, "", 1,
     "The shortest session timeout that members of classic groups can request."},
    {"group.share.delivery.count.limit", "", "5", int32, "", 2,
     "The maximum number of delivery attempts per record in a share group."},
    {"group.share.heartbeat.interval.ms", "", "5000", int32, "", 1,
     "How often members of share groups send heartbeats."},
    {"group.share.max.delivery.count.limit", "", "10", int32, "", 2, "The highest value that a group can set."},
    {"group.share.max.heartbeat.interval.ms", "", "15000", int32, "", 1, "The highest value that a group can set."},
    {"group.share.max.partition.max.record.locks", "", "4000", int32, "", 100,
     "The highest value that a group can set."},
    {"group.share.max.record.lock.duration.ms", "", "60000", int32, "", 1000,
     "The highest value that a group can set."},
    {"group.share.max.session.timeout.ms", "", "60000", int32, "", 1, "The highest value that a group can set."},
    {"group.share.max.share.sessions", "", "2000", int32, "", 1, "The maximum number of share sessions per broker."},
    {"group.share.max.size", "", "200", int32, "", 1, "The maximum number of members in a share group."},
    {"group.share.min.delivery.count.limit", "", "2", int32, "", 2, "The lowest value that a group can set."},
    {"group.share.min.heartbeat.interval.ms", "", "5000", int32, "", 1, "The lowest value that a group can set."},
    {"group.share.min.partition.max.record.locks", "", "100", int32, "", 100, "The lowest value that a group can set."},
    {"group.share.min.record.lock.duration.ms", "", "15000", int32, "", 1000, "The lowest value that a group can set."},
    {"group.share.min.session.timeout.ms", "", "45000", int32, "", 1, "The lowest value that a group can set."},
    {"group.share.partition.max.record.locks", "", "2000", int32, "", 100,
     "How far a share group can read ahead of its oldest unacknowledged record."},
    {"group.share.record.lock.duration.ms", "", "30000", int32, "", 1000,
     "How long a member of a share group holds the lock on a record."},
    {"group.share.session.timeout.ms", "", "45000", int32, "", 1, "The session timeout for share groups."},
    {"num.partitions", "", "1", int32, "", 1, "The partition count of topics that are created without one."},
    {"offset.metadata.max.bytes", "", "4096", int32, "", INT64_MIN,
     "The maximum size of the metadata of a committed offset."},
    {"offsets.retention.check.interval.ms", "", "600000", int64, "", 1,
     "How often brokers check for expired offsets. This cluster removes them immediately."},
    {"offsets.retention.minutes", "", "10080", int32, "", 1, "How long committed offsets are retained."},
    {"offsets.topic.num.partitions", "", "50", int32, "", 1, "The partition count of __consumer_offsets."},
    {"producer.id.expiration.check.interval.ms", "", "600000", int32, "", 1,
     "How often brokers check for expired producer ids. This cluster removes them immediately."},
    {"producer.id.expiration.ms", "", "86400000", int32, "", 1,
     "How long a partition retains the state of an idle producer."},
    {"replica.selector.class", "", "", string, "", INT64_MIN,
     "The class that selects the replica that a consumer reads from."},
    {"socket.request.max.bytes", "", "104857600", int32, "", 1, "The maximum size of a request."},
    {"super.users", "", "", string, "", INT64_MIN,
     "The principals that have all permissions, separated by semicolons."},
    {"transaction.max.timeout.ms", "", "900000", int32, "", 1,
     "The longest transaction timeout that a producer can request."},
    {"transaction.remove.expired.transaction.cleanup.interval.ms", "", "3600000", int32, "", 1,
     "How often brokers check for expired transactional ids. This cluster removes them immediately."},
    {"transaction.state.log.num.partitions", "", "50", int32, "", 1, "The partition count of __transaction_state."},
    {"transactional.id.expiration.ms", "", "604800000", int32, "", 1,
     "How long an unused transactional id is retained."},
};

/// The key whose `member` is this name; null if there is none.
const config_key* find_in(std::span<const config_key> among, std::string_view config_key::* member,
                          std::string_view name) {
  const auto found = std::find_if(among.begin(), among.end(), [&](const auto& one) { return one.*member == name; });
  return found == among.end() ? nullptr : &*found;
}

}  // namespace

std::span<const config_key> broker_config_keys() noexcept {
  return keys;
}

std::optional<std::string> broker_value(const fake_cluster_options& options, const std::string& name) {
  if (const auto given = options.broker_configs.find(name); given != options.broker_configs.end()) return given->second;
  const config_key* const key = find_in(keys, &config_key::name, name);
  return key ? std::optional(std::string(key->standard)) : std::nullopt;
}

broker_settings::broker_settings(const std::map<std::string, std::string>& configs) {
  for (const auto& [name, value] : configs) {
    const config_key* topic_key = find_in(topic_config_keys(), &config_key::broker_name, name);
    const config_key* key = topic_key ? topic_key : find_in(keys, &config_key::name, name);
    if (!key) throw std::invalid_argument("fake cluster: unknown broker configuration '" + name + "'");
    config_key named = *key;
    named.name = name;
    if (auto problem = config_problem(named, value)) throw std::invalid_argument("fake cluster: " + *problem);
    if (topic_key) topic_defaults.insert_or_assign(std::string(topic_key->name), value);
  }
  const auto number = [&](const char* name, auto& into) {
    const auto found = configs.find(name);
    if (found != configs.end()) into = static_cast<std::remove_reference_t<decltype(into)>>(std::stoll(found->second));
  };
  const auto milliseconds = [&](const char* name, std::chrono::milliseconds& into) {
    std::int64_t count = into.count();
    number(name, count);
    into = std::chrono::milliseconds(count);
  };
  number("offset.metadata.max.bytes", offset_metadata_bytes_max);
  number("offsets.topic.num.partitions", offsets_topic_partitions);
  number("transaction.state.log.num.partitions", transactions_topic_partitions);
  std::int64_t minutes = std::chrono::duration_cast<std::chrono::minutes>(offsets_retention).count();
  number("offsets.retention.minutes", minutes);
  offsets_retention = std::chrono::minutes(minutes);
  milliseconds("group.initial.rebalance.delay.ms", groups.initial_rebalance_delay);
  milliseconds("group.min.session.timeout.ms", groups.session_timeout_min);
  milliseconds("group.max.session.timeout.ms", groups.session_timeout_max);
  number("group.max.size", groups.size_max);
  milliseconds("group.consumer.session.timeout.ms", groups.consumer_session_timeout);
  milliseconds("group.consumer.heartbeat.interval.ms", groups.consumer_heartbeat_interval);
  number("group.consumer.max.size", groups.consumer_size_max);
  milliseconds("connection.failed.authentication.delay.ms", failed_login_delay);
  milliseconds("producer.id.expiration.ms", producer_expiration);
  milliseconds("transactional.id.expiration.ms", transactional_id_expiration);
  milliseconds("transaction.max.timeout.ms", transaction_timeout_max);
  const auto deletes = configs.find("delete.topic.enable");
  topics_can_be_deleted = deletes == configs.end() || deletes->second == "true";
}

fake_cluster_options with_broker_configs(fake_cluster_options options) {
  const broker_settings checked(options.broker_configs);
  const auto given = [&](const char* name) {
    const auto found = options.broker_configs.find(name);
    return found == options.broker_configs.end() ? nullptr : &found->second;
  };
  if (const auto* text = given("auto.create.topics.enable")) options.auto_create_topics = *text == "true";
  if (const auto* text = given("num.partitions")) options.default_partitions = std::stoi(*text);
  if (const auto* text = given("default.replication.factor")) {
    options.default_replication_factor = static_cast<std::int16_t>(std::stoi(*text));
  }
  if (const auto* text = given("socket.request.max.bytes")) {
    options.request_bytes_max = static_cast<std::size_t>(std::stoll(*text));
  }
  return options;
}

}  // namespace kafka::fake
