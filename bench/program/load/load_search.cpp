// SPDX-License-Identifier: Apache-2.0
// How load_test carries out the trials of a rate_search.
#include <algorithm>
#include <cmath>
#include <stdexcept>
#include <tuple>
#include <utility>

#include "bench/program/load/load_test.hpp"
#include "bench/program/result/verdict.hpp"
#include "bench/program/units.hpp"

namespace kafka::bench {

void load_test::run_search() {
  search_start_ = in_seconds(load_.warm_up_seconds);
  search_settings settings{.first_rate = round_rate(std::clamp(1e6 / static_cast<double>(load_.size), 1.0, 1000.0)),
                           .step_seconds = load_.step_seconds,
                           .seconds = load_.seconds,
                           .first_clients = clients_,
                           .most_clients = plan_.most_clients,
                           .limits_latency = !load_.limits.empty()};
  rate_search search(settings);
  is_searching_ = true;
  try {
    if (nanoseconds_of(load_.warm_up_seconds) != 0) {
      if (const auto seen = try_rate(phase_kind::warm_up, load_.warm_up_seconds, settings.first_rate))
        settings.first_rate = std::min(settings.first_rate, 2 * seen->reached);
      search = rate_search(settings);
    }
    run_trials(search);
  } catch (const std::invalid_argument& wrong) {
    result_.failure = std::string("the figures of another process are unreadable: ") + wrong.what();
  }
  is_searching_ = false;
  result_.search = search.answer();
  const double confirmed = result_.search->confirmed_rate;
  for (phase& each : result_.phases) {
    if (each.kind == phase_kind::measure && confirmed > 0 && each.rate > confirmed) each.rejected = true;
  }
  if (result_.reached_disk_budget || (!must_end() && !result_.search->is_conclusive() && search.lacks_space()))
    advise_on_budget(search);
}

void load_test::run_trials(rate_search& search) {
  while (const std::optional<trial> next = search.next()) {
    if (next->clients != clients_) change_clients(next->clients);
    const std::optional<trial_report> seen =
        try_rate(next->kind, next->kind == phase_kind::measure ? load_.seconds : load_.step_seconds, next->rate);
    if (!seen) break;
    search.report(*seen);
  }
}

void load_test::advise_on_budget(const rate_search& search) {
  const totals& counts = recorder_->counts();
  const auto written = static_cast<double>(counts.batch_bytes);
  const double record_bytes = counts.acknowledged == 0 || written == 0
                                  ? load_.mean_record_bytes()
                                  : written / static_cast<double>(counts.acknowledged);
  const double needed =
      std::max({search.records_to_continue() * record_bytes, 2 * written * static_cast<double>(load_.processes),
                2 * static_cast<double>(load_.disk_bytes), 1e6});
  const double unit = std::pow(10, std::floor(std::log10(needed)) - 1);
  search_answer& found = *result_.search;
  found.lower_bound = search.best_rate();
  found.disk_budget_needed = std::ceil(needed / unit) * unit;
  found.disks_too_small = found.disk_budget_needed > disks_->budget().largest_possible();
}

void load_test::change_clients(client_counts wanted) {
  listener_.on_notice("producers per topic: " + count_text(wanted.producers) +
                      (load_.groups == 0 ? "" : ", members per group: " + count_text(wanted.members)));
  clients_ = wanted;
  set_value(result_.settings, "producers per topic", count_text(wanted.producers));
  if (load_.groups != 0) set_value(result_.settings, "members per group", count_text(wanted.members));
  try {
    generator_->set_clients(wanted);
    set_up([&] { return unready_member(); });
  } catch (const std::exception& failure) {  // the figures so far are still worth a result
    pass_time(load_time());
    if (!must_end()) result_.failure = failure.what();
  }
}

std::optional<trial_report> load_test::try_rate(phase_kind kind, double seconds, double rate) {
  const std::int64_t start = agree_on_start(seconds, rate);
  if (must_end()) return std::nullopt;
  listener_.on_notice(std::string(to_string(kind)) + ": " + rate_text(result_, rate));
  start_phase(kind, start, seconds, rate);
  phase& tried = result_.phases.back();
  tried.clients = clients_;
  tried.rejected = true;
  tried.given_up = is_overloaded(tried, start, seconds);
  const std::int64_t end = plan_.schedule.cut();
  if (tried.given_up) plan_.schedule.abandon();
  generator_->follow_schedule();
  wait_until(end);

  const std::int64_t emptied = std::max(empty_queues(tried), start + pacing::tick);
  const auto figures =
      combine({seconds_between(0, start), seconds_between(start, emptied), seconds_between(search_start_, load_time()),
               std::min(disks_->records_left(recorder_->counts()), 1e30)});
  const std::vector<std::string> parts = exchange(trial_text(tried, load_.limits));
  if (parts.empty()) return std::nullopt;
  const auto [started, taken, elapsed, left] = std::tie(figures[0], figures[1], figures[2], figures[3]);
  const phase whole = combine_trials(parts);
  trial_outcome outcome = outcome_of({.groups = result_.groups, .limits = load_.limits}, whole);
  // If a process began much later than the others, the cluster did not get the whole rate for long enough.
  if (outcome == trial_outcome::held && started.most - started.least > std::max(seconds / 5, 1.0))
    outcome = trial_outcome::paused;
  tried.rejected = outcome != trial_outcome::held;
  return trial_report{.outcome = outcome,
                      .reached = static_cast<double>(whole.until_acknowledged.count) / taken.most,
                      .elapsed = elapsed.most,
                      .records_left = left.least * static_cast<double>(load_.processes)};
}

bool load_test::is_overloaded(const phase& tried, std::int64_t start, double seconds) {
  const std::int64_t end = start + nanoseconds_of(seconds);
  const auto queued = [this, before = recorder_->backlog()] {
    const std::int64_t unread = (recorder_->backlog() - before) / std::max<std::int64_t>(result_.groups, 1);
    return static_cast<double>(recorder_->waiting() + unread);
  };
  const auto allowed = [&] {
    return tried.rate * (overload_seconds(seconds, tried.stall_seconds) + intended_wait(plan_.clients, load_)) + 10;
  };
  if (!team_) return wait_until(end, [&] { return queued() > allowed(); });

  // A process reads the records of all, so only the sum of the queues at the same moment shows what is unread. Its
  // producers it can judge alone, even while the overload holds up the others' figures.
  const std::uint64_t producers = load_.topic_count() * clients_.producers;
  const double own_share = static_cast<double>(load_.own_share(producers)) / static_cast<double>(producers);
  const std::string given_up = std::to_string(exchanges_) + "/";
  const auto queue_at = [&given_up](int second) { return given_up + std::to_string(second); };
  int next_sent = 1;
  int next_summed = 1;
  const bool too_many = wait_until(end, [&] {
    for (; seconds_between(start, load_time()) >= next_sent; ++next_sent)
      team_->share(queue_at(next_sent), figures_text({queued()}));
    if (const std::vector<std::string> queues = team_->take(queue_at(next_summed)); !queues.empty()) {
      ++next_summed;
      if (combine_figures(queues, 1)[0].sum > allowed()) return true;
    }
    return team_->is_shared(given_up) || static_cast<double>(recorder_->waiting()) > allowed() * own_share + 10;
  });
  if (too_many) team_->share(given_up, "");
  return too_many;
}

/// The next rate starts with empty queues, however long that takes, as long as records keep getting through.
std::int64_t load_test::empty_queues(const phase& tried) {
  const double pause = team_ ? 0.2 : 0.05;
  std::int64_t last_progress = load_time();
  for (; !must_end(); wait_until(in_seconds(pause))) {
    recorder_->collect();
    last_progress = std::max(last_progress, recorder_->last_delivery());
    const auto figures = combine({static_cast<double>(recorder_->waiting()),
                                  static_cast<double>(tried.until_acknowledged.count * load_.groups) -
                                      static_cast<double>(tried.until_read.count),
                                  seconds_between(last_progress, load_time())});
    if (figures.empty()) break;
    const auto [waiting, unread, idle] = std::tie(figures[0], figures[1], figures[2]);
    const bool all_sent = waiting.most <= 0;
    if (all_sent && unread.sum <= 0) break;
    // A record that the groups have passed is lost, unless it was overtaken and follows at once, or another process
    // read it before a rebalance.
    const bool rest_is_lost =
        all_sent && !team_ && recorder_->backlog() <= static_cast<std::int64_t>(recorder_->counts().skipped);
    if (idle.least < std::min(rest_is_lost ? 2 : load_.drain_seconds, load_.drain_seconds)) continue;
    if (recorder_->waiting() > 0) {
      result_.failure = "no record" + (team_ ? " of process " + std::to_string(load_.index) : "") +
                        " was acknowledged for " + time_text(load_.drain_seconds) + " (--drain)";
    }
    break;
  }
  // What this rate took beyond a quota must not count against the next one.
  for (const std::int64_t deadline = in_seconds(300);; last_progress = load_time()) {
    const auto throttled = combine({generator_->is_throttled() && load_time() < deadline ? 1.0 : 0.0});
    if (throttled.empty() || throttled[0].most == 0) return last_progress;
    wait_until(in_seconds(2 * pause));
  }
}

}  // namespace kafka::bench
