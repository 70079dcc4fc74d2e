// SPDX-License-Identifier: Apache-2.0
#include "bench/program/result/verdict.hpp"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "bench/program/result/bottlenecks.hpp"
#include "bench/program/units.hpp"

namespace kafka::bench {
namespace {

using sentences = std::vector<std::string>;

/// From this share on, a thread or a machine has no CPU to spare.
constexpr double saturated = 0.85;

void add_unless_empty(sentences& to, std::string sentence) {
  if (!sentence.empty()) to.push_back(std::move(sentence));
}

/// Whether the run has only some of the figures by which a search has judged its trials.
bool is_part_of_search(const run_result& run) {
  return run.searched && !run.is_complete();
}

double real(std::uint64_t count) {
  return static_cast<double>(count);
}

std::string counted(std::uint64_t count, const char* noun) {
  return count_text(count) + " " + noun + (count == 1 ? "" : "s");
}

std::string percent_text(double share) {
  return count_text(static_cast<std::uint64_t>(std::clamp(share, 0.0, 1e6) * 100 + 0.5)) + "%";
}

/// Whether a queue is clearly longer in the last fifth of a phase than it was in an earlier one, and has not recovered
/// in the last tenth. The first fifth does not count, because a constant latency fills the queue then. `gone` records
/// are in its figures without waiting for anything.
bool grows(const phase::trend& queue, double records_per_second, double seconds, double gone = 0) {
  const auto fifth = [&queue](std::size_t index) { return (queue[2 * index] + queue[2 * index + 1]) / 2; };
  const double allowed = records_per_second * std::clamp(seconds * 0.015, 0.05, 1.0) + 2;
  return std::min(fifth(4), queue.back()) - std::min({fifth(1), fifth(2), fifth(3)}) > allowed + gone;
}

/// A process of several sends only its share.
double offered_rate(const phase& of) {
  return of.seconds > 0 ? real(of.due) / of.seconds : 0;
}

std::uint64_t never_acknowledged(const phase& of) {
  return of.due - std::min(of.due, of.until_acknowledged.count);
}

bool producers_fell_behind(const phase& of) {
  return never_acknowledged(of) > of.failed || (of.rate > 0 && grows(of.waiting, offered_rate(of), of.seconds));
}

std::uint64_t lost_in(const run_result& run, const phase& of) {
  return std::min(never_read(run, of), run.records.lost);
}

bool consumers_fell_behind(const run_result& run, const phase& of) {
  return run.has_reading() && of.kind != phase_kind::backlog &&
         grows(of.backlog, offered_rate(of) * run.groups, of.seconds, real(lost_in(run, of)));
}

std::optional<double> limited_latency(const run_result& run, const phase& of, const latency_limit& limit) {
  return limit.until_acknowledged || run.groups == 0 ? seconds_until_acknowledged(of, limit.share)
                                                     : seconds_until_read(run, of, limit.share);
}

bool exceeds(const run_result& run, const phase& of, const latency_limit& limit) {
  if (!limit.until_acknowledged && run.groups != 0 && !run.is_complete()) return false;
  const std::optional<double> seconds = limited_latency(run, of, limit);
  return !seconds || *seconds > limit.seconds;
}

std::string broker_name(std::int32_t node, const broker_figures& figures) {
  return "Broker " + std::to_string(node) + (figures.address.empty() ? "" : " (" + figures.address + ")");
}

void explain_brokers(const phase& of, sentences& to) {
  std::vector<double> medians;
  for (const auto& [node, figures] : of.brokers) {
    if (const auto median = figures.produce_time.seconds_at(0.5)) medians.push_back(*median);
  }
  std::ranges::sort(medians);
  const double usual = medians.empty() ? 0 : medians[(medians.size() - 1) / 2];
  for (const auto& [node, figures] : of.brokers) {
    const std::string name = broker_name(node, figures);
    const double median = figures.produce_time.seconds_at(0.5).value_or(0);
    if (figures.throttle_ms != 0) {
      to.push_back(name + " enforced a quota: it throttled the clients for " +
                   time_text(real(figures.throttle_ms) / 1e3) + " in total.");
    } else if (median > 3 * usual && median > usual + 0.02) {
      to.push_back(name + " was slow: its median time per Produce request was " + time_text(median) +
                   ", and that of the others " + time_text(usual) + ".");
    }
    if (figures.requests_failed != 0)
      to.push_back(name + " did not respond to " + counted(figures.requests_failed, "request") + ".");
  }
}

/// Whether the generator or the cluster held the producers back.
void explain_sending(const run_result& run, const phase& of, sentences& to) {
  const bool at_limit = of.rate == 0 || producers_fell_behind(of);
  const double waiting = std::max(of.waiting.back(), 0.0);
  // Producers take records for as long as their buffers have room.
  const double overdue = real(of.due) - real(of.accepted);
  const bool generator_was_late =
      of.rate == 0 ? of.blocked < 0.1 : overdue > waiting / 2 && overdue > 2 * of.blocked * real(of.due);
  if (of.cpu_wait >= 0.1 && (of.rate == 0 || !is_acceptable(run, of))) {
    to.push_back("The generator's machine was short of CPU: a thread waited for a core for " +
                 percent_text(of.cpu_wait) + " of the time. With free cores, the result may be better.");
  }
  const std::string who =
      of.busiest_process ? "Process " + std::to_string(*of.busiest_process) + " of the generator" : "The generator";
  bool lacked_cpu = true;
  if (of.cpu_share >= saturated) {
    to.push_back(who + " was short of CPU: it used " + percent_text(of.cpu_share) + " of its cores.");
  } else if (of.busiest_thread >= saturated) {
    to.push_back(who + " was short of CPU: its busiest thread used " + percent_text(of.busiest_thread) +
                 " of a core. More producers, members, threads or processes may reach a higher rate.");
  } else if (at_limit && of.accepted != 0 && generator_was_late) {
    // A failure also holds records back.
    if (run.failure.empty())
      to.push_back(
          "The producers' buffers had room, so the generator's own CPU was probably the limit. Its busiest thread "
          "got " +
          percent_text(of.busiest_thread) + " of a core.");
  } else {
    // A thread that always runs or waits for a core is the limit too, even if it fills the buffers by compressing
    // slowly.
    lacked_cpu = of.cpu_wait >= 0.1 && of.busiest_thread + of.cpu_wait >= saturated;
  }
  if (lacked_cpu) {
    if (run.failure.empty() && (of.rate == 0 || !is_acceptable(run, of))) add_unless_empty(to, machines_text(run, of));
  } else if (at_limit && of.due != 0) {
    to.push_back("The producers waited for the brokers or the network: " + number_text(waiting) +
                 " records had no acknowledgement near the end, and the generator's busiest thread used " +
                 percent_text(of.busiest_thread) + " of a core.");
  }
}

/// What held the phase back, or disturbed it.
void explain(const run_result& run, const phase& of, sentences& to) {
  if (run.is_cut_short(of)) return explain_brokers(of, to);
  explain_sending(run, of, to);
  if (consumers_fell_behind(run, of)) {
    to.push_back("The consumers fell behind: they read " + number_text(read_rate(of) / run.groups) +
                 " records/s per group, and their backlog grew to " + number_text(of.backlog.back()) + " records.");
  }
  if (of.given_up)
    to.push_back("The rate was given up after " + time_text(of.seconds) + ", because too many records waited.");
  if (of.late_seconds >= 0.5)
    to.push_back("The generator itself was held up for " + time_text(of.late_seconds) +
                 ", which counts in the latencies.");
  const distribution& latencies = run.has_reading() ? of.until_read : of.until_acknowledged;
  const double longest = real(latencies.max) / 1e9;
  const double median = latencies.seconds_at(0.5).value_or(0);
  if (of.stall_seconds < 1 && longest >= 1 && longest >= 3 * median) {
    to.push_back("Some records were held up: the longest time until " +
                 std::string(run.has_reading() ? "read" : "acknowledged") + " was " + time_text(longest) +
                 ", and the median " + time_text(median) + ".");
  }
  if (of.stall_seconds >= 1) {
    to.push_back("No record was acknowledged for " + time_text(of.stall_seconds) + ", from second " +
                 number_text(of.stall_start) + " on.");
  }
  explain_brokers(of, to);
  if (of.rebalances != 0) to.push_back("Members got a new assignment " + counted(of.rebalances, "time") + ".");
  for (const latency_limit& limit : run.limits) {
    if (!exceeds(run, of, limit)) continue;
    const std::optional<double> seconds = limited_latency(run, of, limit);
    to.push_back("Limit exceeded: " + limit_name(run, limit) + " was " + (seconds ? time_text(*seconds) : "infinite") +
                 ", and may be " + time_text(limit.seconds) + ".");
  }
}

void explain_accounts(const run_result& run, sentences& to) {
  const accounts& all = run.records;
  const auto note = [&to](std::uint64_t count, const char* what) {
    if (count != 0) to.push_back(std::string(what) + ": " + counted(count, "record") + ".");
  };
  note(all.lost, "Lost after the acknowledgement");
  note(all.truncated, "Read, and then lost in a truncation of the log");
  note(all.failed, "Failed");
  // A search gives up each rate that is too high.
  if (!run.searched) note(all.unsent, "Due, but never sent");
  note(all.unread, "Unread at the end");
  note(all.repeated, "Read again");
  note(all.out_of_order, "Out of order");
  note(all.foreign, "Skipped, because something else wrote them");
  if (!all.exact)
    to.emplace_back("There were so many gaps that the numbers of lost and repeated records are estimates.");
  if (run.read_too_early != 0) {
    to.push_back("The clocks of the machines differ, so the times until read are wrong: " +
                 counted(run.read_too_early, "record") + " seemed to be read before they were due.");
  }
  for (const auto& [name, seen] : run.errors)
    to.push_back("Error of a " + name.substr(0, name.find(' ')) + " (" + counted(seen.count, "time") +
                 "): " + seen.first);
}

/// The trial that shows what limited a search: the lowest failure above its rate, and the last one of several.
const phase* limiting_phase(const run_result& run, const phase& main) {
  const double held = is_acceptable(run, main) ? main.rate : 0;
  const double failed = run.search ? run.search->failed_rate : 0;
  const phase* lowest = nullptr;
  for (const phase& each : run.phases) {
    if (each.kind == phase_kind::warm_up || each.clients != main.clients || is_acceptable(run, each)) continue;
    if (run.is_cut_short(each)) continue;
    if (each.rate > held && each.rate >= failed && (!lowest || each.rate <= lowest->rate)) lowest = &each;
  }
  return lowest;
}

void explain_clients(const run_result& run, const search_answer& found, const phase& limiting, sentences& to) {
  const bool by_consumers = consumers_fell_behind(run, limiting);
  const bool by_producers = producers_fell_behind(limiting);
  std::string options = !found.enough_producers && (by_producers || !by_consumers) ? "--producers" : "";
  if (run.groups != 0 && !found.enough_members && (by_consumers || !by_producers)) {
    // A further member would get no partition.
    const bool is_full = found.clients.members >= parse_count(run.setting("partitions per topic")).value_or(1e18);
    options.append(options.empty() ? "" : " and ").append(is_full ? "--partitions" : "--members");
  }
  to.push_back("The search used " + counted(found.clients.producers, "producer") + " per topic" +
               (run.groups == 0 ? "" : " and " + counted(found.clients.members, "member") + " per group") +
               (options.empty() ? ". Adding clients had stopped raising the rate."
                                : ". They or their connections may be the limit: try more " + options + "."));
}

void explain_search(const run_result& run, const phase& main, sentences& to) {
  const phase* const limiting = limiting_phase(run, main);
  if (!limiting) return;
  sentences above;
  if (limiting != &main) explain(run, *limiting, above);
  if (const std::uint64_t lost = lost_in(run, *limiting))
    above.push_back("The cluster lost " + counted(lost, "acknowledged record") + ".");
  if (limiting->failed != 0) above.push_back(counted(limiting->failed, "record") + " failed.");
  for (const std::string& each : above) to.push_back("At " + number_text(limiting->rate) + " records/s: " + each);
  if (run.search && run.search->confirmed_rate > 0) explain_clients(run, *run.search, *limiting, to);
}

std::string headline_of_search(const run_result& run, const phase& last) {
  const std::string highest = "The highest sustainable rate" +
                              std::string(run.limits.empty() ? "" : " within the limits") + " is " +
                              rate_text(run, last.rate);
  if (run.search && run.search->lower_bound > 0 && !run.search->is_conclusive()) {
    return "The disk budget ended the search. The cluster carries at least " + rate_text(run, run.search->lower_bound) +
           (run.search->confirmed_rate > 0 ? "."
                                           : ", which held for " + time_text(last.seconds) + " but is not confirmed.");
  }
  if (run.search && run.search->confirmed_rate > 0) {
    const std::string failed = rate_text(run, run.search->failed_rate);
    if (run.search->is_conclusive()) return highest + "; " + failed + " failed repeatedly.";
    return "The search is inconclusive: " + rate_text(run, last.rate) + " held, but no " +
           (run.search->failed_rate > 0 ? "rate below " + failed : "higher rate") + " failed repeatedly.";
  }
  if (last.kind == phase_kind::measure && !last.rejected && is_acceptable(run, last))
    return run.search ? "The search is inconclusive: " + rate_text(run, last.rate) +
                            " held, but other trials did not confirm it."
                      : highest + ".";
  double best = 0;
  for (const phase& each : run.phases) {
    if (each.kind == phase_kind::search && is_acceptable(run, each)) best = std::max(best, each.rate);
  }
  if (best == 0 && run.reached_disk_budget) return "The disk budget ended the search before any rate had held.";
  if (best == 0)
    return "The search found no sustainable rate" + std::string(run.limits.empty() ? "." : " within the limits.");
  return "The search confirmed no rate. The highest that held for a short step was " + rate_text(run, best) + ".";
}

std::string headline_of(const run_result& run, const phase& of, bool sustained) {
  if (run.searched) return headline_of_search(run, of);
  const std::string reached = rate_text(run, acknowledged_rate(of));
  if (run.is_cut_short(of))
    return "The disk budget ended the run before it had an answer. Until then, the brokers acknowledged " + reached +
           ".";
  const std::string when = of.kind == phase_kind::measure ? "" : " in the phase " + std::string(to_string(of.kind));
  if (of.rate == 0)
    return "Flat out, the brokers acknowledged " + reached + when + (sustained ? "." : ", but that was not sustained.");
  const std::string wanted = run.is_complete() ? "The rate of " + rate_text(run, of.rate)
                                               : "This share of the rate, " + rate_text(run, offered_rate(of)) + ",";
  if (!sustained && lost_in(run, of) != 0) return wanted + " was not sustained" + when + ".";
  if (!sustained) {
    return wanted + " was not sustained" + when + ": " +
           (producers_fell_behind(of) ? "the producers fell behind, and the brokers acknowledged " + reached + "."
            : consumers_fell_behind(run, of) ? "the consumers fell behind."
                                             : "not every record got through.");
  }
  return wanted + " was sustained" + when + (of.stall_seconds >= 1 ? " on average, but with a stall." : ".");
}

}  // namespace

std::optional<double> seconds_until_acknowledged(const phase& of, double share) {
  return of.until_acknowledged.seconds_at(share, of.due);
}

std::optional<double> seconds_until_read(const run_result& run, const phase& of, double share) {
  return of.until_read.seconds_at(share, run.is_complete() ? of.due * run.groups : 0);
}

std::string latency_text(std::optional<double> seconds) {
  return seconds ? time_text(*seconds) : "never";
}

double acknowledged_rate(const phase& of) {
  return of.seconds > 0 ? real(of.acknowledged) / of.seconds : 0;
}

double read_rate(const phase& of) {
  return of.seconds > 0 ? real(of.read) / of.seconds : 0;
}

std::optional<double> compression_ratio(const run_result& run, const phase& of) {
  double before = 0;
  double after = 0;
  for (const auto& [node, figures] : of.brokers) {
    before += real(figures.records) * run.uncompressed_record_bytes;
    after += real(figures.batch_bytes);
  }
  return before > 0 && after > 0 ? std::optional(before / after) : std::nullopt;
}

std::vector<std::string> cluster_texts(const cluster_facts& cluster) {
  std::vector<std::string> all;
  if (!cluster.id.empty()) all.push_back("cluster " + cluster.id);
  if (!cluster.version.empty()) all.push_back("Kafka " + cluster.version);
  if (cluster.replication_factor != 0) all.push_back("replication factor " + count_text(cluster.replication_factor));
  if (cluster.min_in_sync_replicas != 0)
    all.push_back("min.insync.replicas " + count_text(cluster.min_in_sync_replicas));
  return all;
}

std::string rate_text(const run_result& run, double records_per_second) {
  return number_text(records_per_second) + " records/s (" + bytes_text(records_per_second * real(run.record_bytes)) +
         "/s)";
}

std::string limit_name(const run_result& run, const latency_limit& limit) {
  std::array<char, 32> name{"max"};
  if (limit.share < 1) std::snprintf(name.data(), name.size(), "p%.10g", limit.share * 100);
  return name.data() + std::string(limit.until_acknowledged || run.groups == 0 ? " until acknowledged" : " until read");
}

bool is_sustained(const run_result& run, const phase& of) {
  if (is_part_of_search(run) && !of.rejected) return true;
  if (of.due == 0 && (of.rate == 0 || run.is_complete())) return false;
  if (of.given_up || never_acknowledged(of) != 0 || producers_fell_behind(of) || consumers_fell_behind(run, of))
    return false;
  return !run.has_reading() || of.until_read.count >= of.due * run.groups;
}

std::uint64_t never_read(const run_result& run, const phase& of) {
  const std::uint64_t expected = of.until_acknowledged.count * run.groups;
  return expected - std::min(expected, of.until_read.count);
}

bool is_within_limits(const run_result& run, const phase& of) {
  return std::ranges::none_of(run.limits, [&](const latency_limit& each) { return exceeds(run, of, each); });
}

bool is_acceptable(const run_result& run, const phase& of) {
  if (is_part_of_search(run)) return !of.rejected;
  return is_sustained(run, of) && is_within_limits(run, of);
}

std::string rejection_text(const run_result& run, const phase& of) {
  if (run.is_cut_short(of)) return "ended early";
  if (is_part_of_search(run)) return "rejected";
  return is_sustained(run, of) ? "over a limit" : "not sustained";
}

verdict judge(const run_result& run) {
  verdict found;
  if (run.interrupted) found.findings.emplace_back("The run was interrupted.");
  if (!run.failure.empty()) found.findings.push_back("The run ended early: " + run.failure);
  if (run.search) add_unless_empty(found.findings, disk_budget_text(*run.search));
  if (!run.is_complete()) {
    found.findings.push_back("These are the figures of " + count_text(run.indexes.size()) + " of " +
                             count_text(run.processes) + " processes. Merge all with kafka-bench report.");
  }
  const phase* const main = run.main_phase();
  if (!main) {
    found.headline = "Nothing was measured.";
    explain_accounts(run, found.findings);
    return found;
  }
  found.sustained = is_sustained(run, *main);
  found.headline = headline_of(run, *main, found.sustained);
  if (const std::uint64_t lost = run.records.lost + run.records.truncated)
    found.headline += " " + counted(lost, "acknowledged record") + (lost == 1 ? " was lost." : " were lost.");
  const bool acceptable = is_acceptable(run, *main) && (!run.search || run.search->is_conclusive());
  if (const std::string loaded = loaded_brokers_text(run, *main); !loaded.empty() && (run.searched || main->rate == 0))
    found.headline += " " + loaded;
  add_unless_empty(found.findings, idle_brokers_text(run, *main));
  add_unless_empty(found.findings, uneven_load_text(*main));
  explain(run, *main, found.findings);
  if (run.searched) explain_search(run, *main, found.findings);
  if (const double ratio = compression_ratio(run, *main).value_or(1); ratio >= 20) {
    found.findings.push_back("The records compress " + number_text(ratio) +
                             " to 1, which real data rarely does: the brokers got only " +
                             bytes_text(acknowledged_rate(*main) * run.uncompressed_record_bytes / ratio) +
                             "/s. Use a large --sample of your own.");
  }
  // A requested rate that was sustained counts in full, although the phase ends with records in flight.
  const double reached = main->rate > 0 && found.sustained ? main->rate : acknowledged_rate(*main);
  const bool too_slow = run.is_complete() && reached < run.rate_min;
  if (too_slow) {
    found.findings.push_back("Limit missed: the rate was " + rate_text(run, reached) + ", and must be " +
                             rate_text(run, run.rate_min) + ".");
  }
  explain_accounts(run, found.findings);
  const accounts& all = run.records;
  found.passed = main->kind == phase_kind::measure && acceptable && !too_slow && !run.interrupted &&
                 run.failure.empty() && all.failed + all.lost + all.truncated + all.unread == 0;
  return found;
}

}  // namespace kafka::bench
