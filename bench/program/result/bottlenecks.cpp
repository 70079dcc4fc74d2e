// SPDX-License-Identifier: Apache-2.0
#include "bench/program/result/bottlenecks.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include "bench/program/result/verdict.hpp"
#include "bench/program/units.hpp"

namespace kafka::bench {
namespace {

/// A ratio between two brokers' records. It is below that of four partitions to three.
constexpr double uneven_ratio = 1.3;
/// With fewer on the busiest broker, a few batches make the difference.
constexpr std::uint64_t comparable_records = 200;
/// The share of a machine's cores to plan with.
constexpr double planned_cpu_share = 0.7;

/// By broker, without the idle ones.
std::map<std::int32_t, std::uint64_t> records_by_broker(const phase& of) {
  std::map<std::int32_t, std::uint64_t> loaded;
  for (const auto& [node, figures] : of.brokers) {
    if (figures.records != 0) loaded[node] = figures.records;
  }
  return loaded;
}

/// `broker 4`, `brokers 1, 2, 5 to 9`. The ids ascend.
std::string broker_list(const std::vector<std::int64_t>& ids) {
  std::string text = ids.size() == 1 ? "broker " : "brokers ";
  for (std::size_t first = 0; first < ids.size(); ++first) {
    text += (first == 0 ? "" : ", ") + std::to_string(ids[first]);
    std::size_t last = first;
    while (last + 1 < ids.size() && ids[last + 1] == ids[last] + 1) ++last;
    if (last >= first + 2) text += " to " + std::to_string(ids[first = last]);
  }
  return text;
}

}  // namespace

std::string loaded_brokers_text(const run_result& run, const phase& of) {
  const std::size_t loaded = records_by_broker(of).size();
  // Files of older releases have only the number.
  const double all = run.cluster.brokers.empty() ? parse_count(run.setting("brokers")).value_or(0)
                                                 : static_cast<double>(run.cluster.brokers.size());
  if (loaded == 0 || static_cast<double>(loaded) >= all) return {};
  return "Only " + count_text(loaded) + " of " + number_text(all) + " brokers got records from the producers.";
}

std::string idle_brokers_text(const run_result& run, const phase& of) {
  if (loaded_brokers_text(run, of).empty()) return {};
  const auto loaded = records_by_broker(of);
  std::vector<std::int64_t> idle;
  for (const auto& [node, address] : run.cluster.brokers) {
    if (!loaded.contains(node)) idle.push_back(node);
  }
  return "No record was acknowledged by " + (idle.empty() ? "some brokers" : broker_list(idle)) +
         ". To load the whole cluster, each broker must lead a partition that gets records.";
}

std::string uneven_load_text(const phase& of) {
  const auto loaded = records_by_broker(of);
  if (loaded.empty()) return {};
  const auto [least, most] = std::ranges::minmax_element(loaded, {}, [](const auto& each) { return each.second; });
  const double ratio = static_cast<double>(most->second) / static_cast<double>(least->second);
  if (ratio < uneven_ratio || most->second < comparable_records) return {};
  std::vector<std::int64_t> busier;
  std::vector<std::int64_t> others;
  for (const auto& [node, records] : loaded)
    (2 * records > least->second + most->second ? busier : others).push_back(node);
  return "The load was uneven: " + broker_list(busier) + " got up to " + number_text(std::round(ratio * 10) / 10) +
         " times as many records as " + broker_list(others) +
         ". Check the partitions' leaders, and the keys if there are any.";
}

std::string machines_text(const run_result& run, const phase& of) {
  if (run.cores == 0 || of.acknowledged == 0 || of.cpu_seconds <= 0 || !run.is_complete()) return {};
  const double next = run.searched || of.rate == 0 ? 2 * acknowledged_rate(of) : of.rate;
  const double cores = next * of.cpu_seconds / static_cast<double>(of.acknowledged);
  const double machines = std::ceil(cores / (run.cores * planned_cpu_share));
  return "For " + rate_text(run, next) + ", the generator needs about " + number_text(machines) +
         (machines == 1 ? " machine" : " machines") + " with " + count_text(run.cores) +
         (run.cores == 1 ? " free core" : " free cores") +
         (machines > run.processes ? " (--processes " + number_text(machines) + ")."
                                   : ", and enough producers, members or compression.threads to use them.");
}

std::string disk_budget_text(const search_answer& found) {
  if (found.disk_budget_needed <= 0) return {};
  std::string size = bytes_text(found.disk_budget_needed);
  std::erase_if(size, [](char each) { return each == ' ' || each == ','; });
  return "To search further, repeat the run with --disk-budget " + size +
         (found.disks_too_small
              ? ". The brokers lack the space for that, so free some first, or shorten --duration and --step."
              : ". Each replica needs that space.");
}

std::string different_partitions_text(std::span<const run_result> runs) {
  std::set<std::string> different;
  std::string list;
  for (std::size_t index = 0; index < runs.size(); ++index) {
    const std::string count = runs[index].setting("partitions per topic");
    if (count.empty()) continue;
    different.insert(count);
    list.append(list.empty() ? "" : "; ").append(1, static_cast<char>('A' + index)).append(": ").append(count);
  }
  if (different.size() < 2) return {};
  return "The runs had different numbers of partitions per topic (" + list +
         "), which alone can change the rate and the latency.";
}

}  // namespace kafka::bench
