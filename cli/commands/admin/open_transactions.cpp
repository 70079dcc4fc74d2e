// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/admin/open_transactions.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "cli/session/topic_offsets.hpp"

namespace kafka::cli {
namespace {

/// By producer id.
std::map<std::int64_t, std::string> transactional_ids_of(admin_session& admin,
                                                         const std::vector<open_transaction>& open,
                                                         std::vector<error>& failed) {
  std::set<std::int64_t> producers;
  for (const open_transaction& each : open) producers.insert(each.producer.producer_id);
  error failure;
  const transaction_list list =
      admin->list_transactions({.producer_ids = {producers.begin(), producers.end()}}, failure);
  for (const broker_failure& each : list.failures)
    failed.push_back(each.failure.with_context("the transactions of " + to_string(each.broker) + " are missing"));
  std::map<std::int64_t, std::string> out;
  for (const transaction_listing& each : list.transactions) out[each.producer_id] = each.transactional_id;
  if (!failure && out.size() < producers.size())
    failure = why_incomplete(admin, "__transaction_state", "the transactions");
  if (failure) failed.push_back(failure);
  return out;
}

}  // namespace

std::vector<open_transaction> find_open_transactions(admin_session& admin,
                                                     const std::vector<topic_partition>& partitions,
                                                     std::vector<error>& failed) {
  // A partition can have thousands of producers, so this bounds the responses.
  constexpr std::ptrdiff_t together = 1000;
  std::vector<open_transaction> out;
  for (auto at = partitions.begin(); at != partitions.end();) {
    const auto begin = std::exchange(at, at + std::min(together, partitions.end() - at));
    error failure;
    for (const partition_producers& partition : admin->describe_producers({begin, at}, failure)) {
      if (partition.failure == client_errc::unsupported_version) failure = partition.failure;
      if (partition.failure && !failure) failed.push_back(partition.failure);
      for (const active_producer& each : partition.producers) {
        if (each.transaction_start >= 0) out.push_back({partition.partition, each});
      }
    }
    if (!failure) continue;
    failed.push_back(failure);
    break;
  }
  return out;
}

void ask_coordinators(admin_session& admin, std::vector<open_transaction>& open, std::vector<error>& failed) {
  if (open.empty()) return;
  const std::size_t failed_before = failed.size();
  const std::map<std::int64_t, std::string> ids = transactional_ids_of(admin, open, failed);
  const bool has_all_ids = failed.size() == failed_before;
  std::vector<std::string> names;
  names.reserve(ids.size());
  for (const auto& [producer_id, name] : ids) names.push_back(name);
  std::map<std::string, transaction_description> descriptions;
  error failure;
  for (const transaction_description& each : admin->describe_transactions(names, failure)) {
    if (!each.failure || each.failure == broker_errc::transactional_id_not_found) {
      descriptions.emplace(each.transactional_id, each);
    } else {
      failed.push_back(each.failure);
    }
  }
  if (failure) failed.push_back(failure);
  for (open_transaction& each : open) {
    const auto id = ids.find(each.producer.producer_id);
    if (id == ids.end()) {
      each.is_untracked = has_all_ids;
      continue;
    }
    each.transactional_id = id->second;
    const auto found = descriptions.find(id->second);
    if (found == descriptions.end()) continue;
    // A coordinator lists a partition until it has written the marker there.
    each.is_untracked = std::ranges::count(found->second.partitions, each.partition) == 0;
    if (!each.is_untracked) each.started = found->second.started;
  }
}

}  // namespace kafka::cli
