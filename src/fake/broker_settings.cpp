// SPDX-License-Identifier: Apache-2.0
#include "fake/broker_settings.hpp"

#include <algorithm>
#include <stdexcept>

namespace kafka::fake {

namespace {

using enum config_type;

constexpr config_key keys[] = {
    {"allow.everyone.if.no.acl.found", "", "false", boolean, "", INT64_MIN,
     "With an authorizer: whether everybody may do what no rule is about."},
    {"authorizer.class.name", "", "", string, "", INT64_MIN,
     "Any name turns access control on, as Kafka's StandardAuthorizer has it. Clients without a login are "
     "User:ANONYMOUS."},
    {"auto.create.topics.enable", "", "true", boolean, "", INT64_MIN,
     "Whether a Metadata request creates the topics that it names."},
    {"connection.failed.authentication.delay.ms", "", "100", int32, "", 0,
     "How long after a refused login the answer is sent and the connection closed."},
    {"default.replication.factor", "", "1", int32, "", 1, "How many replicas topics have that do not say."},
    {"delete.topic.enable", "", "true", boolean, "", INT64_MIN, "Whether topics can be deleted."},
    {"group.consumer.heartbeat.interval.ms", "", "5000", int32, "", 1,
     "How often members of new-protocol groups send heartbeats."},
    {"group.consumer.max.size", "", "2147483647", int32, "", 1, "How many members a new-protocol group has at most."},
    {"group.consumer.session.timeout.ms", "", "45000", int32, "", 1,
     "After which silence a member of a new-protocol group is removed."},
    {"group.initial.rebalance.delay.ms", "", "3000", int32, "", 0,
     "How long an empty classic group waits for more members before its first rebalance."},
    {"group.max.session.timeout.ms", "", "1800000", int32, "", 1,
     "The longest session timeout that members of classic groups may ask for."},
    {"group.max.size", "", "2147483647", int32, "", 1, "How many members a classic group has at most."},
    {"group.min.session.timeout.ms", "", "6000", int32, "", 1,
     "The shortest session timeout that members of classic groups may ask for."},
    {"group.share.delivery.count.limit", "", "5", int32, "", 2, "How often a share group gets a record at most."},
    {"group.share.heartbeat.interval.ms", "", "5000", int32, "", 1,
     "How often members of share groups send heartbeats."},
    {"group.share.max.delivery.count.limit", "", "10", int32, "", 2, "The most that a group may set."},
    {"group.share.max.heartbeat.interval.ms", "", "15000", int32, "", 1, "The most that a group may set."},
    {"group.share.max.partition.max.record.locks", "", "4000", int32, "", 100, "The most that a group may set."},
    {"group.share.max.record.lock.duration.ms", "", "60000", int32, "", 1000, "The most that a group may set."},
    {"group.share.max.session.timeout.ms", "", "60000", int32, "", 1, "The most that a group may set."},
    {"group.share.max.share.sessions", "", "2000", int32, "", 1, "How many share sessions a broker has at most."},
    {"group.share.max.size", "", "200", int32, "", 1, "How many members a share group has at most."},
    {"group.share.min.delivery.count.limit", "", "2", int32, "", 2, "The least that a group may set."},
    {"group.share.min.heartbeat.interval.ms", "", "5000", int32, "", 1, "The least that a group may set."},
    {"group.share.min.partition.max.record.locks", "", "100", int32, "", 100, "The least that a group may set."},
    {"group.share.min.record.lock.duration.ms", "", "15000", int32, "", 1000, "The least that a group may set."},
    {"group.share.min.session.timeout.ms", "", "45000", int32, "", 1, "The least that a group may set."},
    {"group.share.partition.max.record.locks", "", "2000", int32, "", 100,
     "How far a share group may be ahead of its oldest open record."},
    {"group.share.record.lock.duration.ms", "", "30000", int32, "", 1000,
     "How long a member of a share group has a record."},
    {"group.share.session.timeout.ms", "", "45000", int32, "", 1,
     "After which silence a member of a share group is removed."},
    {"num.partitions", "", "1", int32, "", 1, "How many partitions topics have that do not say."},
    {"offset.metadata.max.bytes", "", "4096", int32, "", INT64_MIN, "The largest text beside a stored offset."},
    {"offsets.retention.check.interval.ms", "", "600000", int64, "", 1,
     "How often brokers look for offsets that are too old. Here they are gone at once."},
    {"offsets.retention.minutes", "", "10080", int32, "", 1, "How long stored offsets are kept."},
    {"offsets.topic.num.partitions", "", "50", int32, "", 1, "The partitions of __consumer_offsets."},
    {"producer.id.expiration.check.interval.ms", "", "600000", int32, "", 1,
     "How often brokers look for silent producers. Here they are forgotten at once."},
    {"producer.id.expiration.ms", "", "86400000", int32, "", 1, "After which silence a partition forgets a producer."},
    {"replica.selector.class", "", "", string, "", INT64_MIN, "Who chooses the replica that a consumer reads from."},
    {"socket.request.max.bytes", "", "104857600", int32, "", 1, "The largest request."},
    {"super.users", "", "", string, "", INT64_MIN, "Who may do everything, with semicolons between."},
    {"transaction.max.timeout.ms", "", "900000", int32, "", 1,
     "The longest timeout that a transactional producer may ask for."},
    {"transaction.remove.expired.transaction.cleanup.interval.ms", "", "3600000", int32, "", 1,
     "How often brokers look for transactional ids that nobody uses. Here they are forgotten at once."},
    {"transaction.state.log.num.partitions", "", "50", int32, "", 1, "The partitions of __transaction_state."},
    {"transactional.id.expiration.ms", "", "604800000", int32, "", 1,
     "How long a transactional id is remembered that nobody uses."},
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
    if (!key) throw std::invalid_argument("fake cluster: no broker configuration '" + name + "'");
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
