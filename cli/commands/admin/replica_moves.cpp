// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/admin/replica_moves.hpp"

#include <algorithm>

#include "cli/text/notice.hpp"

namespace kafka::cli {
namespace {

void erase_brokers(std::vector<std::int32_t>& from, const std::vector<std::int32_t>& brokers) {
  std::erase_if(from, [&](std::int32_t id) { return std::ranges::count(brokers, id) > 0; });
}

struct copied_replicas {
  std::size_t count = 0;
  std::optional<std::int64_t> bytes = 0;

  void add(std::optional<std::int64_t> size) {
    ++count;
    bytes = bytes && size ? std::optional(*bytes + *size) : std::nullopt;
  }
  [[nodiscard]] std::string text() const {
    const std::string replicas = std::to_string(count) + " replica(s)";
    if (!bytes) return replicas + " of unknown size";
    const std::int64_t tenths = (*bytes + 50'000) / 100'000;
    return replicas + ", " + std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + " MB";
  }
};

}  // namespace

moves_by_partition running_moves(admin_session& admin, error& unknown) {
  moves_by_partition out;
  for (const reassignment& each : admin->list_reassignments({}, unknown)) out.emplace(each.partition, each);
  if (unknown && unknown != client_errc::unsupported_version && unknown != broker_errc::cluster_authorization_failed)
    throw error(unknown);
  return out;
}

std::vector<topic_description> describe_after_moves(admin_session& admin, const std::string& command,
                                                    std::vector<std::string> names) {
  std::set<std::string> seen;
  std::erase_if(names, [&](const std::string& name) { return !seen.insert(name).second; });
  // In this order, a move that ends between the two requests leaves no old replica behind.
  error unknown;
  const moves_by_partition moves = running_moves(admin, unknown);
  std::vector<topic_description> topics = admin->describe_topics(names);
  std::size_t moving = 0;
  bool may_be_moving = false;
  for (topic_description& topic : topics) {
    for (partition_description& each : topic.partitions) {
      may_be_moving = may_be_moving || each.in_sync_replicas.size() < each.replicas.size();
      const auto found = moves.find({topic.name, each.partition});
      if (found == moves.end()) continue;
      each.replicas = found->second.replicas;
      erase_brokers(each.replicas, found->second.removing);
      ++moving;
    }
  }
  if (moving > 0)
    notice(std::to_string(moving) + " partition(s) are being reassigned, and count with their new replicas");
  if (unknown && may_be_moving)
    print_warning(command,
                  "if a partition is being reassigned, both its old and its new replicas count: " + unknown.message());
  return topics;
}

replicas_by_partition replicas_before(const std::vector<replica_placement>& plan,
                                      const std::vector<topic_description>& topics, const moves_by_partition& moves) {
  replicas_by_partition all, out;
  for (const topic_description& topic : topics) {
    for (const partition_description& each : topic.partitions) all[{topic.name, each.partition}] = each.replicas;
  }
  for (const auto& [where, move] : moves) erase_brokers(all[where] = move.replicas, move.adding);
  for (const replica_placement& each : plan) out.insert(all.extract(each.partition));
  return out;
}

std::vector<partition_result> start_reassignments(admin_session& admin, const std::vector<replica_placement>& plan) {
  error unknown;
  moves_by_partition moves = running_moves(admin, unknown);
  if (moves.empty()) return admin->alter_reassignments(plan);
  std::vector<std::int32_t> running;
  for (const node& each : admin->describe_cluster().brokers) running.push_back(each.id);
  std::vector<replica_placement> cancelled;
  for (const replica_placement& each : plan) {
    const auto move = moves.extract(each.partition);
    if (!move) continue;
    std::vector<std::int32_t>& target = move.mapped().replicas;
    std::vector<std::int32_t> doubtful = *each.replicas;
    erase_brokers(doubtful, running);
    erase_brokers(doubtful, target);
    if (!doubtful.empty()) continue;  // the controller may reject these brokers, and the move must then continue
    erase_brokers(target, move.mapped().removing);
    if (!std::ranges::is_permutation(target, *each.replicas)) cancelled.push_back({each.partition, std::nullopt});
  }
  if (!cancelled.empty()) {
    // If only new replicas are in sync, a move cannot be cancelled, and replacing it is the only way to change it.
    for (const partition_result& each : admin->alter_reassignments(cancelled)) {
      if (each.failure == broker_errc::no_reassignment_in_progress) continue;
      notice(each.failure ? "replacing a reassignment that cannot be cancelled: " + each.failure.message()
                          : "cancelled the earlier reassignment of " + to_string(each.partition));
    }
  }
  return admin->alter_reassignments(plan);
}

bool is_under_replicated(const std::string& topic, const partition_description& partition,
                         const moves_by_partition& moves) {
  std::vector<std::int32_t> behind = partition.replicas;
  erase_brokers(behind, partition.in_sync_replicas);
  if (const auto found = moves.find({topic, partition.partition}); found != moves.end())
    erase_brokers(behind, found->second.adding);
  return partition.leader < 0 || !behind.empty();
}

std::optional<std::int64_t> replica_sizes::of(const topic_partition& where, std::int32_t broker) const {
  if (!brokers.contains(broker)) return std::nullopt;
  const auto found = bytes.find({where, broker});
  return found == bytes.end() ? 0 : found->second;
}

replica_sizes sizes_of_replicas(const std::vector<log_directory>& directories) {
  replica_sizes out;
  for (const log_directory& each : directories) {
    if (each.failure) continue;
    out.brokers.insert(each.broker);
    for (const stored_replica& replica : each.replicas) out.bytes[{replica.partition, each.broker}] = replica.bytes;
  }
  return out;
}

void report_copies(admin_session& admin, const std::vector<replica_placement>& plan,
                   const replicas_by_partition& before) {
  if (notices_are_silent() || before.empty()) return;
  error unknown;
  const replica_sizes sizes = sizes_of_replicas(admin.for_details()->describe_log_dirs({}, unknown));
  copied_replicas total;
  std::map<std::int32_t, copied_replicas> by_broker;
  for (const replica_placement& each : plan) {
    const auto old = before.find(each.partition);
    if (old == before.end()) continue;
    std::optional<std::int64_t> size;
    for (const std::int32_t broker : old->second) size = std::max(size, sizes.of(each.partition, broker));
    for (const std::int32_t broker : *each.replicas) {
      if (std::ranges::count(old->second, broker) > 0) continue;
      total.add(size);
      by_broker[broker].add(size);
    }
  }
  notice(total.count == 0 ? "nothing to copy" : "to copy: " + total.text());
  for (const auto& [broker, copied] : by_broker) notice("  to broker " + std::to_string(broker) + ": " + copied.text());
}

}  // namespace kafka::cli
