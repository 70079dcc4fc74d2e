// SPDX-License-Identifier: Apache-2.0
#include "bench/program/result/result.hpp"

#include <algorithm>
#include <stdexcept>

namespace kafka::bench {

std::string_view to_string(phase_kind kind) noexcept {
  constexpr std::array<std::string_view, 5> names{"warm-up", "search", "backlog", "catch-up", "measure"};
  return names[static_cast<std::size_t>(kind)];
}

void broker_figures::merge(const broker_figures& other) {
  if (address.empty()) address = other.address;
  records += other.records;
  batch_bytes += other.batch_bytes;
  bytes_sent += other.bytes_sent;
  bytes_fetched += other.bytes_fetched;
  requests_failed += other.requests_failed;
  throttle_ms += other.throttle_ms;
  produce_time.merge(other.produce_time);
}

void phase::add_counts(const phase& other) {
  due += other.due;
  failed += other.failed;
  until_acknowledged.merge(other.until_acknowledged);
  until_read.merge(other.until_read);
  accepted += other.accepted;
  acknowledged += other.acknowledged;
  read += other.read;
  rebalances += other.rebalances;
  late_seconds = std::max(late_seconds, other.late_seconds);
  for (const auto& [node, figures] : other.brokers) brokers[node].merge(figures);
}

void phase::merge(const phase& other, double own_weight) {
  seconds = std::max(seconds, other.seconds);
  given_up = given_up || other.given_up;
  rejected = rejected || other.rejected;
  add_counts(other);
  for (std::size_t part = 0; part < waiting.size(); ++part) {
    waiting[part] += other.waiting[part];
    backlog[part] += other.backlog[part];
  }
  if (other.stall_seconds > stall_seconds) {
    stall_seconds = other.stall_seconds;
    stall_start = other.stall_start;
  }
  cpu_seconds += other.cpu_seconds;
  if (std::max(other.busiest_thread, other.cpu_share) > std::max(busiest_thread, cpu_share))
    busiest_process = other.busiest_process;
  cpu_share = std::max(cpu_share, other.cpu_share);
  busiest_thread = std::max(busiest_thread, other.busiest_thread);
  cpu_wait = std::max(cpu_wait, other.cpu_wait);
  blocked = blocked * own_weight + other.blocked * (1 - own_weight);
}

void interval::merge(const interval& other) {
  due += other.due;
  acknowledged += other.acknowledged;
  failed += other.failed;
  unsent += other.unsent;
  read += other.read;
  until_acknowledged.merge(other.until_acknowledged);
  until_read.merge(other.until_read);
}

const phase* run_result::main_phase() const noexcept {
  const auto rank = [this](const phase& of) {
    return of.rejected ? 0 : search && of.rate == search->confirmed_rate ? 2 : 1;
  };
  const phase* found = nullptr;
  if (search && search->confirmed_rate == 0 && search->lower_bound > 0) {
    for (const phase& each : phases) {
      if (each.rate == search->lower_bound && !each.rejected && (!found || each.seconds >= found->seconds))
        found = &each;
    }
    if (found) return found;
  }
  for (const phase& each : phases) {
    if (each.kind == phase_kind::measure && (!found || rank(each) >= rank(*found))) found = &each;
  }
  if (found) return found;
  return phases.empty() ? nullptr : &phases.back();
}

std::string run_result::setting(std::string_view name) const {
  const auto found = std::ranges::find_if(settings, [name](const auto& each) { return each.first == name; });
  return found == settings.end() ? "" : found->second;
}

void run_result::add_errors(const std::map<std::string, error_count>& more) {
  for (const auto& [name, seen] : more) {
    errors.try_emplace(name, error_count{.first = seen.first}).first->second.count += seen.count;
  }
}

void run_result::join_intervals() {
  std::vector<interval> joined((timeline.size() + 1) / 2);
  for (std::size_t index = 0; index < timeline.size(); ++index) {
    joined[index / 2].merge(timeline[index]);
    joined[index / 2].seconds += timeline[index].seconds;
  }
  timeline = std::move(joined);
  interval_seconds *= 2;
}

void run_result::merge(run_result other) {
  for (const std::uint32_t index : other.indexes) {
    if (std::ranges::binary_search(indexes, index))
      throw std::invalid_argument("it contains process " + std::to_string(index) + " a second time");
  }
  while (interval_seconds * 1.5 < other.interval_seconds) join_intervals();
  while (other.interval_seconds * 1.5 < interval_seconds) other.join_intervals();
  if (id != other.id || processes != other.processes || groups != other.groups)
    throw std::invalid_argument("it belongs to another run");

  const double own_weight =
      static_cast<double>(indexes.size()) / static_cast<double>(indexes.size() + other.indexes.size());
  for (std::size_t index = 0; index < other.phases.size(); ++index) {
    if (index < phases.size()) {
      phases[index].merge(other.phases[index], own_weight);
    } else {
      phases.push_back(std::move(other.phases[index]));
    }
  }
  timeline.resize(std::max(timeline.size(), other.timeline.size()));
  for (std::size_t index = 0; index < other.timeline.size(); ++index) {
    timeline[index].merge(other.timeline[index]);
    timeline[index].seconds = std::max(timeline[index].seconds, other.timeline[index].seconds);
  }

  records.add(other.records);
  const std::uint64_t twice = std::min(ledger.merge(other.ledger), records.read);
  records.read -= twice;
  records.repeated += twice;
  add_errors(other.errors);
  read_too_early += other.read_too_early;
  peak_memory_bytes = std::max(peak_memory_bytes, other.peak_memory_bytes);
  interrupted = interrupted || other.interrupted;
  reached_disk_budget = reached_disk_budget || other.reached_disk_budget;
  cores = std::min(cores, other.cores);
  // A process that ended early may not have judged the last trial.
  if (search && other.search && other.search->trials < search->trials) search = other.search;
  if (failure.empty()) failure = std::move(other.failure);

  indexes.insert(indexes.end(), other.indexes.begin(), other.indexes.end());
  std::ranges::sort(indexes);
  if (!is_complete()) return;
  ledger.settle(groups, records);
  ledger = {};
}

}  // namespace kafka::bench
