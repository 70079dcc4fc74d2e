// SPDX-License-Identifier: Apache-2.0
#include "fake/cluster_state.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "base/fnv1a.hpp"
#include "base/sizes.hpp"
#include "fake/log/log_cleaner.hpp"
#include "fake/log/records.hpp"
#include "fake/security/login.hpp"
#include "protocol/api.hpp"

namespace kafka::fake {

namespace {

broker_versions versions_or_throw(const std::string& name) {
  auto found = versions_like(name);
  if (!found)
    throw std::invalid_argument("fake cluster: unknown broker version '" + name + "'; try 2.1, 2.8, 3.9, 4.3 or 4.4");
  return *std::move(found);
}

bool contains(const std::vector<std::int32_t>& nodes, std::int32_t node) noexcept {
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

sasl_accounts accounts_of(const fake_security& security) {
  sasl_accounts out{.passwords = security.users};
  out.judge = [check = security.check_token](std::string_view token,
                                             const std::map<std::string, std::string>& extensions) -> token_verdict {
    return {.user = check ? check(token, extensions) : "bearer"};
  };
  return out;
}

}  // namespace

bool partition_state::has_replica(std::int32_t node) const noexcept {
  return contains(replicas, node);
}

std::int64_t partition_state::end_at(std::int32_t node) const noexcept {
  const auto behind = node == leader ? follower_ends.end() : follower_ends.find(node);
  return behind == follower_ends.end() ? log.end_offset() : std::min(behind->second, log.end_offset());
}

epoch_end partition_state::end_of_epoch_at(std::int32_t node, std::int32_t epoch) const noexcept {
  if (!rebuilding.contains(node)) return log.end_of_epoch(epoch, leader_epoch);
  const std::int64_t end = end_at(node);
  const std::int32_t latest = end > log.start_offset() ? log.epoch_at(end - 1) : -1;
  if (epoch < 0 || epoch > latest) return {};
  return epoch == latest ? epoch_end{epoch, end} : log.end_of_epoch(epoch, leader_epoch);
}

leadership partition_state::leader_known_to(std::int32_t node, steady_time now) const noexcept {
  if (const auto held = held_leaders.find(node); node != leader && held != held_leaders.end()) return held->second;
  if (node != leader && now < outdated_until) return outdated;
  return {leader, leader_epoch};
}

std::int64_t partition_state::last_stable_offset() const noexcept {
  return std::max(log.start_offset(), transactions.last_stable_offset(log.high_watermark()));
}

partition_state* topic_state::find_partition(std::int32_t index) noexcept {
  if (index < 0 || static_cast<std::size_t>(index) >= partitions.size()) return nullptr;
  return &partitions[static_cast<std::size_t>(index)];
}

cluster_state::cluster_state(const fake_cluster_options& options)
    : options_(with_broker_configs(options)),
      settings_(options.broker_configs),
      access_(options.broker_configs),
      accounts_(accounts_of(options.security)),
      versions_(versions_or_throw(options.broker_version)),
      random_(options.seed),
      groups_(*this, settings_.groups) {
  if (options.nodes < 1) throw std::invalid_argument("fake cluster: at least one node is required");
  std::erase_if(options_.security.mechanisms,
                [&](const std::string& one) { return !make_sasl_server(one, accounts_, "nonce"); });
  if (needs_login(options.security) && options_.security.mechanisms.empty()) {
    throw std::invalid_argument("fake cluster: unsupported SASL mechanism; SCRAM requires KAFKA_WITH_TLS=ON");
  }
  const uuid drawn = random_uuid();
  cluster_id_ = options.cluster_id.empty() ? drawn.str() : options.cluster_id;
  for (std::int32_t id = 1; id <= options.nodes; ++id) {
    node_state& made = nodes_.emplace_back();
    made.id = id;
    made.host = options.host;
    made.port = options.port == 0 ? 9092 + id - 1 : options.port + id - 1;
    const auto index = static_cast<std::size_t>(id - 1);
    if (index < options.racks.size() && !options.racks[index].empty()) made.rack = options.racks[index];
  }
}

config_in_force cluster_state::topic_config(const config_key& key, const config_map& own) const {
  const auto given = own.find(key.name);
  if (given != own.end()) return {given->second, config_source::topic};
  const auto of_brokers = settings_.topic_defaults.find(key.name);
  if (of_brokers != settings_.topic_defaults.end()) return {of_brokers->second, config_source::static_broker};
  // Clusters with eligible leader replicas (KIP-966) have this key as a cluster-wide dynamic default.
  const bool is_of_cluster = key.name == "min.insync.replicas" && versions_.name >= "4";
  return {std::string(key.standard), is_of_cluster ? config_source::dynamic_default_broker : config_source::standard};
}

node_state* cluster_state::find_node(std::int32_t id) noexcept {
  if (id < 1 || static_cast<std::size_t>(id) > nodes_.size()) return nullptr;
  return &nodes_[static_cast<std::size_t>(id - 1)];
}

bool cluster_state::is_running(std::int32_t id) const noexcept {
  return id >= 1 && static_cast<std::size_t>(id) <= nodes_.size() && nodes_[static_cast<std::size_t>(id - 1)].running;
}

std::int32_t cluster_state::controller() const noexcept {
  const auto found = std::find_if(nodes_.begin(), nodes_.end(), [](const node_state& one) { return one.serves(); });
  return found == nodes_.end() ? -1 : found->id;
}

void cluster_state::set_feature(std::string_view name, std::int16_t level) noexcept {
  for (broker_feature& each : versions_.features) {
    if (each.name == name && std::exchange(each.finalized, level) != level) ++versions_.features_epoch;
  }
}

void cluster_state::set_running(node_state& node, bool running) {
  if (node.running == running) return;
  node.running = running;
  if (!running) node.sessions.clear();
  for (auto& [name, topic] : topics_) {
    for (auto& partition : topic.partitions) {
      if (!partition.has_replica(node.id)) continue;
      // The last in-sync replica stays in the list while it is down, because only it may become leader again.
      if (!running && partition.in_sync.size() > 1) std::erase(partition.in_sync, node.id);
      const bool catches_up = running && partition.leader >= 0 && !partition.rebuilding.contains(node.id);
      if (catches_up && !contains(partition.in_sync, node.id)) partition.in_sync.push_back(node.id);
      const bool orphaned = partition.leader == node.id && !running;
      if (orphaned || (running && partition.leader < 0)) {
        const std::int32_t elected = electable(partition);
        if (elected != partition.leader) set_leader(partition, elected);
      }
      signal(partition.changed);
    }
  }
  groups_.coordinators_changed();
}

void cluster_state::hold_metadata(std::int32_t node, bool held) {
  find_node(node)->held_nodes = held ? std::optional(nodes_known_to(node)) : std::nullopt;
  for (auto& [name, topic] : topics_) {
    for (auto& partition : topic.partitions) {
      if (held) {
        partition.held_leaders.try_emplace(node, leadership{partition.leader, partition.leader_epoch});
      } else {
        partition.held_leaders.erase(node);
      }
    }
  }
}

std::vector<node_address> cluster_state::nodes_known_to(std::int32_t node) const {
  if (const auto& held = nodes_.at(static_cast<std::size_t>(node - 1)).held_nodes) return *held;
  std::vector<node_address> out;
  for (const node_state& one : nodes_) {
    if (one.serves()) out.push_back({one.id, one.host, one.port, one.rack});
  }
  return out;
}

bool cluster_state::is_known_to(std::int32_t node, const partition_state& partition) const {
  return !nodes_.at(static_cast<std::size_t>(node - 1)).held_nodes || partition.held_leaders.contains(node);
}

std::int32_t cluster_state::electable(const partition_state& partition) const noexcept {
  for (const std::int32_t replica : partition.replicas) {
    if (is_running(replica) && contains(partition.in_sync, replica)) return replica;
  }
  return -1;
}

std::optional<protocol::version_range> cluster_state::announced(std::int32_t node, api_key key) noexcept {
  const protocol::api_spec* ours = protocol::find_api(key);
  auto range = versions_.announced(key);
  const node_state* asked = find_node(node);
  if (!ours || !range || !asked) return std::nullopt;
  const bool is_telemetry = key == api_key::get_telemetry_subscriptions || key == api_key::push_telemetry;
  if (is_telemetry && !telemetry_.subscription()) return std::nullopt;
  range->max = std::min(range->max, ours->stable_max);
  const auto cap = asked->version_caps.find(key);
  if (cap != asked->version_caps.end()) range->max = std::min(range->max, cap->second);
  if (range->max < range->min) return std::nullopt;
  return range;
}

topic_state* cluster_state::find_topic(std::string_view name) noexcept {
  const auto found = topics_.find(name);
  return found == topics_.end() ? nullptr : &found->second;
}

topic_state* cluster_state::find_topic(const uuid& id) noexcept {
  const auto found = topics_by_id_.find(id);
  return found == topics_by_id_.end() ? nullptr : found->second;
}

void cluster_state::add_topic(topic_state&& made) {
  std::string name = made.name;
  topic_state& kept = topics_.emplace(std::move(name), std::move(made)).first->second;
  topics_by_id_[kept.id] = &kept;
  ++topics_version_;
}

partition_state* cluster_state::find_partition(std::string_view topic, std::int32_t partition) noexcept {
  topic_state* found = find_topic(topic);
  return found ? found->find_partition(partition) : nullptr;
}

bool cluster_state::delete_topic(std::string_view name) {
  const auto found = topics_.find(name);
  if (found == topics_.end()) return false;
  for (const auto& partition : found->second.partitions) signal(partition.changed);
  offsets_.forget_topic(name);
  shares_.forget_topic(found->second.id);
  topics_by_id_.erase(found->second.id);
  topics_.erase(found);
  ++topics_version_;
  // Markers for its partitions need not wait any longer.
  transactions_.retry_markers();
  return true;
}

std::int64_t cluster_state::append(topic_state& topic, partition_state& partition, std::span<const std::byte> batch,
                                   instant now) {
  const protocol::record_batch_header header = protocol::read_batch_header(batch);
  const auto stamp = topic.settings.log_append_time ? std::optional(now.wall.time_since_epoch().count()) : std::nullopt;
  const std::int64_t base_offset = partition.log.append(batch, partition.leader_epoch, stamp);
  protocol::record_batch_header stored = header;
  if (stamp) stored.max_timestamp = *stamp;
  partition.producers.appended(stored, base_offset, now.steady);
  if (header.is_transactional()) partition.transactions.appended(header.producer_id, base_offset);
  after_append(topic, partition, now);
  return base_offset;
}

void cluster_state::after_append(const topic_state& topic, partition_state& partition, instant now) {
  if (!partition.replication_held) partition.log.set_high_watermark(partition.log.end_offset());
  if (topic.settings.retention_bytes >= 0 && topic.settings.deleted) {
    partition.log.keep_bytes(size_limit(topic.settings.retention_bytes));
    partition.transactions.delete_before(partition.log.start_offset());
  }
  if (topic.settings.compacted) compact_if_due(topic, partition, now);
  signal(partition.changed);
}

void cluster_state::compact_if_due(const topic_state& topic, partition_state& partition, instant now) {
  const std::int64_t active = partition.log.active_offset();
  if (active <= partition.cleaned_at) return;
  partition.cleaned_at = active;
  const auto bytes_from = [&](std::int64_t offset) {
    return static_cast<double>(partition.log.available(offset, active, SIZE_MAX));
  };
  const double dirty = bytes_from(partition.clean_to) / bytes_from(partition.log.start_offset());
  if (dirty >= topic.settings.min_cleanable_dirty_ratio) compact(topic, partition, active, now);
}

void cluster_state::compact(const topic_state& topic, partition_state& partition, std::int64_t limit, instant now) {
  const cleaning_rules rules{.now = now.wall.time_since_epoch().count(),
                             .delete_retention_ms = topic.settings.delete_retention_ms,
                             .min_lag_ms = topic.settings.min_compaction_lag_ms};
  partition.clean_to = clean_log(partition.log, partition.transactions, partition.producers,
                                 std::min(limit, partition.last_stable_offset()), rules, buffers_);
}

void cluster_state::append_marker(topic_state& topic, partition_state& partition,
                                  const protocol::producer_stamp& producer, bool committed, instant now) {
  const shared_bytes batch = make_marker(producer, committed, now.wall, buffers_);
  const std::int64_t offset = partition.log.append(batch, partition.leader_epoch, std::nullopt);
  partition.producers.fenced(producer.producer_id, producer.producer_epoch, now.steady);
  partition.transactions.ended(producer.producer_id, offset, committed);
  after_append(topic, partition, now);
}

void cluster_state::set_leader(partition_state& partition, std::int32_t node) {
  if (node >= 0 && !partition.has_replica(node)) partition.replicas.push_back(node);
  if (node >= 0 && !contains(partition.in_sync, node)) partition.in_sync.push_back(node);
  if (partition.rebuilding.erase(node) > 0) partition.follower_ends.erase(node);
  partition.leader = node;
  partition.outdated_until = steady_time::min();
  set_leader_epoch(partition, partition.leader_epoch + 1);
  if (node >= 0) transactions_.retry_markers();
}

void cluster_state::move_leader(partition_state& partition, std::int32_t to, std::chrono::milliseconds metadata_lag,
                                instant now) {
  const leadership before{partition.leader, partition.leader_epoch};
  set_leader(partition, to);
  if (metadata_lag.count() <= 0) return;
  partition.outdated = before;
  partition.outdated_until = now.steady + metadata_lag;
}

void cluster_state::set_in_sync(partition_state& partition, const std::vector<std::int32_t>& nodes) {
  const std::size_t before = partition.in_sync.size();
  partition.in_sync.clear();
  for (const std::int32_t replica : partition.replicas) {
    if (replica == partition.leader || contains(nodes, replica)) partition.in_sync.push_back(replica);
  }
  if (partition.in_sync.size() < before) partition.log.set_high_watermark(partition.log.end_offset());
  signal(partition.changed);
}

void cluster_state::set_replicas(partition_state& partition, const std::vector<std::int32_t>& nodes) {
  partition.replicas = nodes;
  partition.follower_ends.clear();
  partition.rebuilding.clear();
  partition.log.set_high_watermark(partition.log.end_offset());
  partition.in_sync.clear();
  std::copy_if(nodes.begin(), nodes.end(), std::back_inserter(partition.in_sync),
               [this](std::int32_t node) { return is_running(node); });
  if (partition.in_sync.empty()) partition.in_sync = {nodes.front()};
  if (!contains(nodes, partition.leader)) set_leader(partition, electable(partition));
  signal(partition.changed);
}

void cluster_state::set_leader_epoch(partition_state& partition, std::int32_t epoch) {
  partition.leader_epoch = epoch;
  partition.log.begin_epoch(epoch);
  signal(partition.changed);
}

void cluster_state::hold_replication(partition_state& partition, bool held) {
  partition.replication_held = held;
  if (!held) partition.log.set_high_watermark(partition.log.end_offset());
  signal(partition.changed);
}

void cluster_state::delete_before(partition_state& partition, std::int64_t offset) {
  partition.log.delete_before(offset);
  partition.transactions.delete_before(partition.log.start_offset());
  signal(partition.changed);
}

void cluster_state::truncate_to(partition_state& partition, std::int64_t offset) {
  partition.log.truncate_to(offset);
  partition.transactions.truncate_to(partition.log.end_offset());
  partition.producers.truncate_to(partition.log.end_offset());
  partition.clean_to = std::min(partition.clean_to, partition.log.end_offset());
  partition.cleaned_at = std::min(partition.cleaned_at, partition.log.end_offset());
  signal(partition.changed);
}

void cluster_state::elect_uncleanly(partition_state& partition, std::int32_t node, std::int64_t offset) {
  truncate_to(partition, offset);
  set_leader(partition, node);
}

void cluster_state::set_follower_end(partition_state& partition, std::int32_t node, std::int64_t offset) {
  if (offset < 0) {
    partition.follower_ends.erase(node);
    partition.rebuilding.erase(node);
  } else {
    partition.follower_ends.insert_or_assign(node, offset);
  }
  signal(partition.changed);
}

void cluster_state::rebuild_follower(partition_state& partition, std::int32_t node, std::int64_t offset) {
  set_follower_end(partition, node, offset);
  std::vector<std::int32_t> in_sync = partition.in_sync;
  std::erase(in_sync, node);
  if (offset >= 0) partition.rebuilding.insert(node);
  if (offset < 0 && is_running(node)) in_sync.push_back(node);
  set_in_sync(partition, in_sync);
}

std::int32_t cluster_state::preferred_replica(const partition_state& partition, std::string_view rack,
                                              std::int64_t offset) const noexcept {
  const auto selector = options_.broker_configs.find("replica.selector.class");
  if (selector == options_.broker_configs.end() || !selector->second.ends_with("RackAwareReplicaSelector")) return -1;
  std::int32_t best = -1;
  for (const node_state& node : nodes_) {
    const bool is_near = node.rack && *node.rack == rack && node.serves() && partition.has_replica(node.id);
    if (!is_near) continue;
    if (node.id == partition.leader) return -1;
    if (!partition.is_in_sync(node.id) || partition.end_at(node.id) < offset) continue;
    if (best < 0 || partition.end_at(node.id) > partition.end_at(best)) best = node.id;
  }
  return best;
}

std::int32_t cluster_state::coordinator(coordinator_type type, std::string_view key) const noexcept {
  const auto chosen = coordinators_.find(key);
  if (chosen != coordinators_.end() && is_running(chosen->second)) return chosen->second;
  std::vector<std::int32_t> running;
  for (const auto& node : nodes_) {
    if (node.serves()) running.push_back(node.id);
  }
  if (running.empty()) return -1;
  const std::uint64_t place = fnv1a_64(key) + static_cast<std::uint64_t>(type);
  return running[static_cast<std::size_t>(place % running.size())];
}

void cluster_state::signal(event_id event) {
  // Many appends often signal the same event in a row. One entry is enough.
  if (signalled_.empty() || signalled_.back() != event) signalled_.push_back(event);
}

std::chrono::milliseconds cluster_state::throttle_of(api_key key) const noexcept {
  const auto found = throttles_.find(key);
  return found == throttles_.end() ? std::chrono::milliseconds(0) : found->second;
}

uuid cluster_state::random_uuid() noexcept {
  uuid made;
  for (std::size_t half = 0; half < 2; ++half) {
    std::uint64_t bits = random_.next();
    for (std::size_t index = 0; index < 8; ++index, bits >>= 8U) {
      made.bytes[half * 8 + index] = static_cast<std::uint8_t>(bits);
    }
  }
  made.bytes[6] = static_cast<std::uint8_t>((made.bytes[6] & 0x0FU) | 0x40U);  // version 4
  made.bytes[8] = static_cast<std::uint8_t>((made.bytes[8] & 0x3FU) | 0x80U);  // variant 1
  return made;
}

}  // namespace kafka::fake
