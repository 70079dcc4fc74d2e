// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/sizing.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

namespace kafka::bench {
namespace {

/// For a process with few cores. Each client has a buffer that an overload fills.
constexpr std::uint64_t clients_per_topic_max = 16;
constexpr std::uint64_t clients_of_a_kind_max = 64;
/// For each broker. Rounding up the partitions of many topics would multiply them, and the topics spread by themselves.
constexpr std::uint64_t leaders_max = 100;

std::uint64_t next_multiple(std::uint64_t least, std::uint64_t of) {
  return (least + of - 1) / of * of;
}

}  // namespace

void fit_to_brokers(workload& load, std::size_t brokers) {
  const std::uint64_t even = next_multiple(load.partitions, brokers);
  if (load.follows_cluster() && load.topics * even <= leaders_max * brokers) load.partitions = even;
}

void fit_to_processes(workload& load) {
  if (load.pace != pace::search || load.processes < 2) return;
  const auto clients_for = [&load](std::uint64_t owners) {
    return owners <= clients_of_a_kind_max ? load.processes : next_multiple(load.processes, owners) / owners;
  };
  if (!load.producers_given) load.producers = clients_for(load.topic_count());
  if (!load.members_given && load.groups != 0) load.members = clients_for(load.topic_count() * load.groups);
}

bool controller_places_evenly(const std::vector<node>& brokers) {
  std::set<std::optional<std::string>> racks;
  for (const node& each : brokers) racks.insert(each.rack);
  return racks.size() < 2 || racks.size() == brokers.size();
}

std::vector<std::vector<std::int32_t>> place_replicas(const std::vector<node>& brokers, std::size_t partitions,
                                                      const std::vector<std::int32_t>& first) {
  if (first.empty() || first.size() > brokers.size()) return {};
  const auto start = static_cast<std::size_t>(std::ranges::find(brokers, first[0], &node::id) - brokers.begin());
  std::vector<std::vector<std::int32_t>> placed(partitions - 1);
  std::map<std::int32_t, std::size_t> followed;
  for (std::size_t index = 1; index < first.size(); ++index) ++followed[first[index]];
  for (std::size_t partition = 1; partition < partitions; ++partition) {
    const node& leader = brokers[(start + partition) % brokers.size()];
    std::vector<std::int32_t>& replicas = placed[partition - 1] = {leader.id};
    std::map<std::optional<std::string>, std::size_t> in_rack{{leader.rack, 1}};
    while (replicas.size() < first.size()) {
      const node& follower = *std::ranges::min_element(brokers, {}, [&](const node& each) {
        return std::tuple(std::ranges::count(replicas, each.id), in_rack[each.rack], followed[each.id]);
      });
      replicas.push_back(follower.id);
      ++in_rack[follower.rack];
      ++followed[follower.id];
    }
  }
  return placed;
}

client_counts most_clients(const workload& load, std::uint32_t partitions,
                           const std::function<bool(client_counts)>& fits) {
  client_counts most = load.clients();
  if (load.pace != pace::search) return most;
  // Producers have equal shares of the rate, so each thread should have as many as the others.
  const std::uint64_t threads = load.threads != 0 ? load.threads : load.cores;
  const std::uint64_t last = next_multiple(clients_per_topic_max, threads);
  const std::uint64_t of_a_kind_max = std::max(clients_of_a_kind_max, threads);
  const bool adds_producers = !load.producers_given && load.producers % load.processes == 0;
  for (std::uint64_t own = 1; own < last;) {
    own = std::min(2 * own, last);
    const auto count = static_cast<std::uint32_t>(own * load.processes);
    client_counts more = most;
    if (adds_producers && load.topic_count() * own <= of_a_kind_max && count <= UINT16_MAX)
      more.producers = std::max(most.producers, count);
    if (!load.members_given && load.groups != 0 && load.topic_count() * load.groups * own <= of_a_kind_max)
      more.members = std::max(most.members, std::min(count, partitions));
    if (fits(more)) most = more;
  }
  return most;
}

}  // namespace kafka::bench
