// SPDX-License-Identifier: Apache-2.0
// How load_test carries out the trials of a rate_search.
#include <algorithm>
#include <utility>

#include "bench/program/load/load_test.hpp"
#include "bench/program/result/verdict.hpp"
#include "bench/program/units.hpp"

namespace kafka::bench {

void load_test::run_search() {
  double first_rate = round_rate(std::clamp(1e6 / static_cast<double>(load_.size), 1.0, 1000.0));
  const std::int64_t start = in_seconds(load_.warm_up_seconds);
  result_.search = search_answer{.clients = clients_};
  if (nanoseconds_of(load_.warm_up_seconds) != 0) {
    const std::optional<trial_report> seen = try_rate(phase_kind::warm_up, load_.warm_up_seconds, first_rate);
    if (!seen) return;
    first_rate = std::min(first_rate, 2 * seen->reached);
  }
  rate_search search({.first_rate = first_rate,
                      .step_seconds = load_.step_seconds,
                      .seconds = load_.seconds,
                      .first_clients = clients_,
                      .most_clients = plan_.most_clients,
                      .limits_latency = !load_.limits.empty()});
  while (const std::optional<trial> next = search.next()) {
    if (next->clients != clients_) change_clients(next->clients);
    std::optional<trial_report> seen =
        try_rate(next->kind, next->kind == phase_kind::measure ? load_.seconds : load_.step_seconds, next->rate);
    if (!seen) break;
    seen->elapsed = seconds_between(start, load_time());
    seen->records_left = disks_->records_left(recorder_->counts());
    search.report(*seen);
  }
  result_.search = search.answer();
  const double confirmed = result_.search->confirmed_rate;
  for (phase& each : result_.phases) {
    if (each.kind == phase_kind::measure && confirmed > 0 && each.rate > confirmed) each.rejected = true;
  }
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
  if (must_end()) return std::nullopt;
  const std::int64_t start = in_seconds(0.01);
  listener_.on_notice(std::string(to_string(kind)) + ": " + rate_text(result_, rate));
  start_phase(kind, start, seconds, rate);
  phase& tried = result_.phases.back();
  tried.clients = clients_;
  const std::int64_t lost_before = recorder_->backlog();
  const double intended = intended_wait(plan_.clients, load_);
  tried.given_up = wait_until(start + nanoseconds_of(seconds), [&] {
    const std::int64_t unread = (recorder_->backlog() - lost_before) / std::max<std::int64_t>(result_.groups, 1);
    return static_cast<double>(recorder_->waiting() + unread) >
           rate * (overload_seconds(seconds, tried.stall_seconds) + intended) + 10;
  });
  const std::int64_t end = plan_.schedule.cut();
  if (tried.given_up) plan_.schedule.abandon();
  generator_->follow_schedule();
  wait_until(end);

  const double taken = seconds_between(start, std::max(empty_queues(tried), start + pacing::tick));
  tried.rejected = must_end() || !is_acceptable(result_, tried);
  if (must_end()) return std::nullopt;
  return trial_report{.outcome = outcome_of(result_, tried),
                      .reached = static_cast<double>(tried.until_acknowledged.count) / taken};
}

/// The next rate starts with empty queues, however long that takes, as long as records keep getting through.
std::int64_t load_test::empty_queues(const phase& tried) {
  std::int64_t last_progress = load_time();
  for (std::uint64_t through = 0; !must_end(); wait_until(in_seconds(0.05))) {
    recorder_->collect();
    const std::uint64_t before = std::exchange(through, tried.until_acknowledged.count + tried.until_read.count);
    if (through != before) last_progress = load_time();
    const bool all_sent = recorder_->waiting() <= 0;
    if (all_sent && never_read(result_, tried) == 0) break;
    // A record that the groups have passed is lost, unless it was overtaken and follows at once.
    const bool rest_is_lost =
        all_sent && recorder_->backlog() <= static_cast<std::int64_t>(recorder_->counts().skipped);
    if (seconds_between(last_progress, load_time()) >=
        std::min(rest_is_lost ? 2 : load_.drain_seconds, load_.drain_seconds))
      break;
  }
  if (recorder_->waiting() > 0 && !must_end())
    result_.failure = "no record was acknowledged for " + time_text(load_.drain_seconds) + " (--drain)";
  // What this rate took beyond a quota must not count against the next one.
  for (const std::int64_t deadline = in_seconds(300);
       !must_end() && generator_->is_throttled() && load_time() < deadline;) {
    wait_until(in_seconds(0.1));
    last_progress = load_time();
  }
  return last_progress;
}

}  // namespace kafka::bench
