// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include <kafka/fake_cluster.hpp>

#include "base/backoff.hpp"
#include "base/buffer_pool.hpp"
#include "base/time.hpp"
#include "fake/broker_settings.hpp"
#include "fake/broker_versions.hpp"
#include "fake/call.hpp"
#include "fake/client_quotas.hpp"
#include "fake/fetch_sessions.hpp"
#include "fake/groups/group_coordinator.hpp"
#include "fake/groups/group_offsets.hpp"
#include "fake/log/partition_log.hpp"
#include "fake/log/partition_transactions.hpp"
#include "fake/log/producer_state.hpp"
#include "fake/refusal.hpp"
#include "fake/security/access_rules.hpp"
#include "fake/security/sasl_server.hpp"
#include "fake/share/share_coordinator.hpp"
#include "fake/telemetry_receiver.hpp"
#include "fake/topic_settings.hpp"
#include "fake/transaction_coordinator.hpp"

namespace kafka::fake {

/// The kinds of keys of FindCoordinator.
enum class coordinator_type : std::int8_t { group = 0, transaction = 1, share = 2 };

/// A node as responses name it.
struct node_address {
  std::int32_t id = 0;
  std::string host;
  std::int32_t port = 0;
  std::optional<std::string> rack;
};

struct time_range {
  std::chrono::milliseconds least{};
  std::chrono::milliseconds most{};
};

struct node_state {
  std::int32_t id = 0;
  /// The address in Metadata.
  std::string host;
  std::int32_t port = 0;
  std::optional<std::string> rack;
  bool running = true;
  /// Whether Metadata lists the node. An unlisted node may still run.
  bool listed = true;
  /// Highest announced version, for APIs with a lower limit than the cluster's; -1: the API is not announced.
  std::map<api_key, std::int16_t> version_caps;
  /// How long the node takes for each request of an API.
  std::map<api_key, std::chrono::milliseconds> service_times;
  /// How much later its responses arrive: all of them (no key), and in addition those of an API.
  std::map<std::optional<api_key>, time_range> latencies;
  /// The nodes that served when this one stopped following the metadata; see cluster_state::hold_metadata().
  std::optional<std::vector<node_address>> held_nodes;
  fetch_sessions sessions;

  /// Whether clients can find the node, and so whether it may be a controller or a coordinator.
  [[nodiscard]] bool serves() const noexcept { return running && listed; }
};

/// The leader of a partition, as one node knows it.
struct leadership {
  std::int32_t leader = -1;
  std::int32_t epoch = 0;
};

struct partition_state {
  std::int32_t index = 0;
  /// -1: none is alive.
  std::int32_t leader = -1;
  std::int32_t leader_epoch = 0;
  std::vector<std::int32_t> replicas;
  std::vector<std::int32_t> in_sync;
  partition_log log;
  producer_states producers;
  partition_transactions transactions;
  /// The previous leader, which the other nodes report until `outdated_until`; see cluster_state::move_leader().
  leadership outdated;
  steady_time outdated_until = steady_time::min();
  /// By node, the leader when that node stopped following the metadata.
  std::map<std::int32_t, leadership> held_leaders;
  /// Signalled when a waiting Fetch or a waiting Produce with acks=all may be able to continue.
  event_id changed = 0;
  bool replication_held = false;
  /// Where the compacted part of the log ends, and where the newest segment began when compaction was last considered.
  std::int64_t clean_to = 0;
  std::int64_t cleaned_at = 0;
  /// The log ends of followers that are behind. All others are complete.
  std::map<std::int32_t, std::int64_t> follower_ends;
  /// Those of them that are being rebuilt. They know only the epochs of the records that they have copied.
  std::set<std::int32_t> rebuilding;
  /// For a mirror: the id of the source's topic, and the offset of each copy by its offset in the source.
  uuid mirror_of;
  std::map<std::int64_t, std::int64_t> mirrored;

  /// Where the log ends at a replica.
  [[nodiscard]] std::int64_t end_at(std::int32_t node) const noexcept;
  /// Where an epoch ends in the log of a replica, as in Kafka's LeaderEpochFileCache.endOffsetFor.
  [[nodiscard]] epoch_end end_of_epoch_at(std::int32_t node, std::int32_t epoch) const noexcept;
  [[nodiscard]] bool has_replica(std::int32_t node) const noexcept;
  [[nodiscard]] bool is_in_sync(std::int32_t node) const noexcept {
    return std::find(in_sync.begin(), in_sync.end(), node) != in_sync.end();
  }
  /// The leader that Metadata of `node` reports at this time.
  [[nodiscard]] leadership leader_known_to(std::int32_t node, steady_time now) const noexcept;
  /// Read_committed consumers may read up to here.
  [[nodiscard]] std::int64_t last_stable_offset() const noexcept;
};

struct topic_state {
  std::string name;
  uuid id;
  config_map configs;
  topic_settings settings;
  bool internal = false;
  /// By index. A deque, because partitions must not move when more are added.
  std::deque<partition_state> partitions;

  [[nodiscard]] partition_state* find_partition(std::int32_t index) noexcept;
};

/// A topic to be created, as CreateTopics describes it.
struct topic_plan {
  std::string name{};
  std::int32_t partitions = -1;
  std::int16_t replication_factor = -1;
  /// Replicas of each partition; overrides the two above.
  std::vector<std::pair<std::int32_t, std::vector<std::int32_t>>> assignments{};
  std::vector<std::pair<std::string, std::optional<std::string>>> configs{};
};

/// The effective value of a configuration key, and where it comes from.
struct config_in_force {
  std::string value;
  config_source source = config_source::standard;
};

class cluster_state;

/// What create_topic() created, or would create.
struct created_topic {
  uuid id;
  std::int32_t partitions = 0;
  std::int16_t replication_factor = 0;
  config_map configs;
};

/// Why these cannot be the replicas of a partition, if they cannot.
[[nodiscard]] refusal check_replicas(const std::vector<std::int32_t>& replicas, const cluster_state& state);

/// The state of a cluster without its connections: nodes, topics with their logs, producer ids. All handlers work on
/// it.
class cluster_state {
 public:
  explicit cluster_state(const fake_cluster_options& options);
  cluster_state(const cluster_state&) = delete;
  cluster_state& operator=(const cluster_state&) = delete;

  [[nodiscard]] const fake_cluster_options& options() const noexcept { return options_; }
  [[nodiscard]] const broker_settings& settings() const noexcept { return settings_; }
  [[nodiscard]] access_rules& access() noexcept { return access_; }
  /// The login settings and the passwords. Changes apply to logins that begin afterwards.
  [[nodiscard]] fake_security& security() noexcept { return options_.security; }
  [[nodiscard]] sasl_accounts& accounts() noexcept { return accounts_; }
  [[nodiscard]] client_quotas& quotas() noexcept { return quotas_; }
  [[nodiscard]] telemetry_receiver& telemetry() noexcept { return telemetry_; }
  /// What was set of a broker's configuration since the start, by node id; empty id: the default of all brokers. Kept
  /// and described, without other effects.
  [[nodiscard]] std::map<std::string, config_map>& dynamic_configs() noexcept { return dynamic_configs_; }
  /// What was set for a group, client metrics or a logger, by resource type and name; see kept_configs.hpp.
  [[nodiscard]] config_map& kept_configs(std::int8_t type, const std::string& name) {
    return kept_configs_[{type, name}];
  }
  void count_login() noexcept { ++login_count_; }
  /// Counts successful logins.
  [[nodiscard]] std::size_t login_count() const noexcept { return login_count_; }
  /// The effective value of `key` for a topic with the configuration `own`.
  [[nodiscard]] config_in_force topic_config(const config_key& key, const config_map& own) const;
  [[nodiscard]] const std::string& cluster_id() const noexcept { return cluster_id_; }

  // --- nodes

  [[nodiscard]] std::deque<node_state>& nodes() noexcept { return nodes_; }
  [[nodiscard]] const std::deque<node_state>& nodes() const noexcept { return nodes_; }
  /// Null if no node has this id.
  [[nodiscard]] node_state* find_node(std::int32_t id) noexcept;
  [[nodiscard]] bool is_running(std::int32_t id) const noexcept;
  /// The node with the lowest id of those that run and are listed; -1 if there is none.
  [[nodiscard]] std::int32_t controller() const noexcept;
  /// Sets the state of the node and elects leaders. The caller closes the node's connections.
  void set_running(node_state& node, bool running);
  /// While held, an existing node reports the nodes, addresses and leaders of the time when that began, and none of the
  /// topics and partitions that were created later, like a broker that has lost its controller. It still knows which
  /// partitions it leads, and handles all other requests as usual.
  void hold_metadata(std::int32_t node, bool held = true);
  /// The nodes that Metadata of an existing node lists.
  [[nodiscard]] std::vector<node_address> nodes_known_to(std::int32_t node) const;
  /// Whether Metadata of an existing node lists this partition.
  [[nodiscard]] bool is_known_to(std::int32_t node, const partition_state& partition) const;

  /// The versions of an API that this node announces: the common range of this implementation, the broker version and
  /// the node's cap. Empty for an API that the node does not know. The announced minimum may be lower than what is
  /// really supported.
  [[nodiscard]] std::optional<protocol::version_range> announced(std::int32_t node, api_key key) noexcept;
  [[nodiscard]] const broker_versions& versions() const noexcept { return versions_; }
  /// Nothing happens if there is no such feature.
  void set_feature(std::string_view name, std::int16_t level) noexcept;

  // --- topics

  [[nodiscard]] const std::map<std::string, topic_state, std::less<>>& topics() const noexcept { return topics_; }
  /// Null if there is none.
  [[nodiscard]] topic_state* find_topic(std::string_view name) noexcept;
  [[nodiscard]] topic_state* find_topic(const uuid& id) noexcept;
  [[nodiscard]] partition_state* find_partition(std::string_view topic, std::int32_t partition) noexcept;
  /// Checks everything that a controller checks, and creates the topic unless `validate_only`. `created` (if not null)
  /// gets what was or would be created.
  refusal create_topic(const topic_plan& plan, bool validate_only, created_topic* created = nullptr);
  /// Raises the number of partitions to `count`. `replicas` lists the replicas of each new partition.
  refusal add_partitions(std::string_view topic, std::int32_t count,
                         const std::optional<std::vector<std::vector<std::int32_t>>>& replicas, bool validate_only);
  /// Replaces the topic's own configuration with valid values.
  void set_configs(topic_state& topic, config_map configs);
  /// Creates the topic in which brokers store the offsets of groups, or the transactions. As in Kafka, it exists as
  /// soon as a client has asked for a coordinator of this type.
  void make_internal_topic(coordinator_type type);
  /// False if there is none of this name.
  bool delete_topic(std::string_view name);
  /// Increases whenever topics or partitions are created or deleted.
  [[nodiscard]] std::uint64_t topics_version() const noexcept { return topics_version_; }

  // --- partitions

  /// Appends a valid batch and updates everything that depends on it: epoch, time, producer, high watermark, retention.
  /// Returns the base offset.
  std::int64_t append(topic_state& topic, partition_state& partition, std::span<const std::byte> batch, instant now);
  /// Appends the marker that ends a producer's transaction on this partition, with the same updates.
  void append_marker(topic_state& topic, partition_state& partition, const protocol::producer_stamp& producer,
                     bool committed, instant now);
  /// Makes `node` the leader (-1: nobody), with the next epoch.
  void set_leader(partition_state& partition, std::int32_t node);
  /// Like set_leader(), but for `metadata_lag` all nodes except the new leader still report the old one in Metadata.
  /// The old leader refuses requests at once, and names the new one in its responses (KIP-951).
  void move_leader(partition_state& partition, std::int32_t to, std::chrono::milliseconds metadata_lag, instant now);
  /// Sets the in-sync replicas; the leader always is one. When replicas leave, nothing waits for them any more, so the
  /// whole log counts as replicated.
  void set_in_sync(partition_state& partition, const std::vector<std::int32_t>& nodes);
  /// Sets the replicas, each of them complete, as after a finished reassignment. If the leader is not among them, the
  /// first running replica becomes leader, with the next epoch.
  void set_replicas(partition_state& partition, const std::vector<std::int32_t>& nodes);
  void set_leader_epoch(partition_state& partition, std::int32_t epoch);
  void hold_replication(partition_state& partition, bool held);
  /// Deletes everything below `offset` (DeleteRecords, retention).
  void delete_before(partition_state& partition, std::int64_t offset);
  /// Compacts the log below `limit`, but not above the last stable offset; see clean_log().
  void compact(const topic_state& topic, partition_state& partition, std::int64_t limit, instant now);
  /// Deletes everything from `offset` on, as an unclean leader election does.
  void truncate_to(partition_state& partition, std::int64_t offset);
  /// Makes `node` the leader, with a log that ends at `offset`. Later records are lost, and the next epoch begins
  /// there.
  void elect_uncleanly(partition_state& partition, std::int32_t node, std::int64_t offset);
  /// Stops the log of a follower at `offset`, whatever is appended. -1: the follower has everything again.
  void set_follower_end(partition_state& partition, std::int32_t node, std::int64_t offset);
  /// See fake_cluster::rebuild_follower. `node` must be a follower.
  void rebuild_follower(partition_state& partition, std::int32_t node, std::int64_t offset);
  /// The replica from which a consumer in this rack should read; -1: the leader. Needs brokers that are configured with
  /// replica.selector.class RackAwareReplicaSelector (KIP-392).
  [[nodiscard]] std::int32_t preferred_replica(const partition_state& partition, std::string_view rack,
                                               std::int64_t offset) const noexcept;

  // --- coordinators and producer ids

  /// The node that coordinates a key; -1 if no node is available.
  [[nodiscard]] std::int32_t coordinator(coordinator_type type, std::string_view key) const noexcept;
  void set_coordinator(std::string_view key, std::int32_t node) {
    coordinators_.insert_or_assign(std::string(key), node);
    groups_.coordinators_changed();
  }

  [[nodiscard]] std::int64_t next_producer_id() noexcept { return next_producer_id_++; }
  /// Sets the id and epoch that the next successful InitProducerId returns.
  void choose_producer(std::int64_t producer_id, std::int16_t epoch) {
    chosen_producer_ = {broker_errc::none, producer_id, epoch};
  }
  [[nodiscard]] std::optional<producer_identity> take_chosen_producer() noexcept {
    return std::exchange(chosen_producer_, std::nullopt);
  }
  [[nodiscard]] transaction_coordinator& transactions() noexcept { return transactions_; }
  [[nodiscard]] group_offsets& offsets() noexcept { return offsets_; }
  [[nodiscard]] group_coordinator& groups() noexcept { return groups_; }
  [[nodiscard]] share_coordinator& shares() noexcept { return shares_; }

  // --- time

  /// When something happens next without a request: a transaction times out, markers are due, a group member expires.
  [[nodiscard]] steady_time deadline() const noexcept {
    return std::min({transactions_.deadline(), groups_.deadline(), shares_.deadline()});
  }
  void advance(instant now) {
    transactions_.advance(now);
    groups_.advance(now);
    shares_.advance(now);
  }

  // --- events

  [[nodiscard]] event_id make_event() noexcept { return next_event_++; }
  /// Runs the calls again that wait for this event.
  void signal(event_id event);
  [[nodiscard]] bool has_signals() const noexcept { return !signalled_.empty(); }
  [[nodiscard]] std::vector<event_id> take_signals() noexcept { return std::exchange(signalled_, {}); }

  // --- throttling

  void throttle(api_key key, std::chrono::milliseconds duration) { throttles_.insert_or_assign(key, duration); }
  [[nodiscard]] std::chrono::milliseconds throttle_of(api_key key) const noexcept;

  [[nodiscard]] buffer_pool& buffers() noexcept { return buffers_; }
  [[nodiscard]] random_source& random() noexcept { return random_; }
  [[nodiscard]] uuid random_uuid() noexcept;

 private:
  /// What follows every append: replication, retention, compaction, and waking the requests that wait.
  void after_append(const topic_state& topic, partition_state& partition, instant now);
  /// Compacts all but the newest segment when a new one has begun and enough of the log is dirty, as brokers do.
  void compact_if_due(const topic_state& topic, partition_state& partition, instant now);
  /// A running in-sync replica to lead the partition; -1 if there is none.
  void add_topic(topic_state&& made);
  [[nodiscard]] std::int32_t electable(const partition_state& partition) const noexcept;

  fake_cluster_options options_;
  broker_settings settings_;
  access_rules access_;
  sasl_accounts accounts_;
  client_quotas quotas_;
  telemetry_receiver telemetry_;
  std::map<std::string, config_map> dynamic_configs_;
  std::map<std::pair<std::int8_t, std::string>, config_map> kept_configs_;
  broker_versions versions_;
  random_source random_;
  std::string cluster_id_;
  std::deque<node_state> nodes_;
  std::map<std::string, topic_state, std::less<>> topics_;
  std::unordered_map<uuid, topic_state*> topics_by_id_;
  std::map<std::string, std::int32_t, std::less<>> coordinators_;
  transaction_coordinator transactions_{*this};
  group_offsets offsets_;
  group_coordinator groups_;
  share_coordinator shares_{*this};
  std::uint64_t topics_version_ = 1;
  std::map<api_key, std::chrono::milliseconds> throttles_;
  std::int64_t next_producer_id_ = 1000;
  std::optional<producer_identity> chosen_producer_;
  event_id next_event_ = 1;
  std::vector<event_id> signalled_;
  std::size_t next_first_replica_ = 0;
  buffer_pool buffers_;
  std::size_t login_count_ = 0;
};

}  // namespace kafka::fake
