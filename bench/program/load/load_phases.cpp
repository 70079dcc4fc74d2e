// SPDX-License-Identifier: Apache-2.0
// The phases of load_test: a fixed rate, a backlog and the search for the highest rate.
#include <algorithm>
#include <utility>

#include "bench/program/load/load_test.hpp"
#include "bench/program/load/rate_search.hpp"
#include "bench/program/result/verdict.hpp"
#include "bench/program/units.hpp"

namespace kafka::bench {
namespace {

/// A search gives up a rate when this many seconds' worth of records wait.
constexpr double overload_seconds = 2;

}  // namespace

void load_test::start_phase(phase_kind kind, std::int64_t start, std::optional<double> seconds, double rate) {
  const pacing times{.start = start, .end = seconds ? start + nanoseconds_of(*seconds) : pacing::open, .rate = rate};
  recorder_->add_phase(kind, times);
  plan_.schedule.add(times);
  generator_->follow_schedule();
  next_sample_ = std::min(next_sample_, start);
}

void load_test::run_fixed(std::int64_t start) {
  const double rate = load_.pace == pace::fixed ? load_.rate : 0;
  if (nanoseconds_of(load_.warm_up_seconds) != 0) start_phase(phase_kind::warm_up, start, load_.warm_up_seconds, rate);
  start += nanoseconds_of(load_.warm_up_seconds);
  if (load_.backlog_bytes != 0) start = run_backlog(start, rate);
  if (must_end()) return;
  start_phase(phase_kind::measure, start, load_.seconds, rate);
  wait_until(start + nanoseconds_of(load_.seconds));
}

/// Returns the time at which the consumers have caught up.
std::int64_t load_test::run_backlog(std::int64_t start, double rate) {
  // Waits until `distance` is 0 or less, for as long as it keeps reaching new lows.
  const auto approach = [this, rate](const char* otherwise, const std::function<double()>& distance) {
    const double patience = std::max(load_.drain_seconds * 2, rate > 0 ? 2 / rate : 0);
    for (double lowest = distance(); lowest > 0; lowest = distance()) {
      if (wait_until(in_seconds(patience), [&] { return distance() < lowest; })) continue;
      if (!must_end()) result_.failure = otherwise + (" for " + time_text(patience));
      break;
    }
    return plan_.schedule.cut();
  };
  const double wanted = static_cast<double>(load_.backlog_bytes) / static_cast<double>(load_.size);
  const auto backlog = [this] { return static_cast<double>(recorder_->backlog()); };

  start_phase(phase_kind::backlog, start, std::nullopt, rate);
  wait_until(start);
  generator_->pause_members(true);
  start = approach("the backlog did not grow", [&] { return wanted - backlog(); });
  if (!must_end()) start_phase(phase_kind::catch_up, start, std::nullopt, rate);
  wait_until(start);
  generator_->pause_members(false);
  if (must_end()) return start;
  // Some records are always on their way. Those that retention has deleted are never read, but they are no backlog.
  const double in_transit = std::min(std::max(1000.0, rate * static_cast<double>(load_.groups) * 0.1), wanted / 10);
  const double level = std::max(in_transit, wanted * (1 - load_.backlog_drain_share));
  if (load_.backlog_drain_share == 0) return plan_.schedule.cut();
  return approach("the consumers did not reduce their backlog",
                  [&] { return backlog() - static_cast<double>(recorder_->counts().skipped) - level; });
}

void load_test::run_search() {
  rate_search search(round_rate(std::clamp(1e6 / static_cast<double>(load_.size), 1.0, 1000.0)));
  if (nanoseconds_of(load_.warm_up_seconds) != 0 &&
      !try_rate(phase_kind::warm_up, load_.warm_up_seconds, *search.next()))
    return;
  const auto follow = [this](auto& rates, phase_kind kind, double seconds) {
    while (rates.next() && try_rate(kind, seconds, *rates.next())) {
      const phase& tried = result_.phases.back();
      const double read = load_.groups == 0 ? acknowledged_rate(tried) : read_rate(tried) / result_.groups;
      rates.report(!tried.rejected, std::min(acknowledged_rate(tried), read));
    }
  };
  follow(search, phase_kind::search, load_.step_seconds);
  rate_confirmation confirmation(must_end() ? 0 : search.best());
  follow(confirmation, phase_kind::measure, load_.seconds);
}

bool load_test::try_rate(phase_kind kind, double seconds, double rate) {
  // What the previous rate took beyond a quota must not count against this one.
  for (const std::int64_t deadline = in_seconds(300); generator_->is_throttled() && load_time() < deadline;) {
    if (wait_until(in_seconds(0.1)); must_end()) return false;
  }
  const std::int64_t start = in_seconds(0.01);
  listener_.on_notice(std::string(to_string(kind)) + ": " + rate_text(result_, rate));
  start_phase(kind, start, seconds, rate);
  phase& tried = result_.phases.back();
  const std::int64_t lost_before = recorder_->backlog();
  const double overload = rate * (overload_seconds + intended_wait(plan_.clients, load_)) + 10;
  tried.given_up = wait_until(start + nanoseconds_of(seconds), [&] {
    const std::int64_t unread = (recorder_->backlog() - lost_before) / std::max<std::int64_t>(result_.groups, 1);
    return static_cast<double>(recorder_->waiting() + unread) > overload;
  });
  const std::int64_t end = plan_.schedule.cut();
  if (tried.given_up) plan_.schedule.abandon();
  generator_->follow_schedule();
  wait_until(end);

  // The next rate starts with empty queues, however long that takes, as long as records keep getting through.
  std::uint64_t through = 0;
  for (std::int64_t deadline = in_seconds(load_.drain_seconds); !must_end() && load_time() < deadline;) {
    recorder_->collect();
    if (recorder_->waiting() <= 0 && tried.until_read.count >= tried.until_acknowledged.count * load_.groups) break;
    const std::uint64_t before = std::exchange(through, tried.until_acknowledged.count + tried.until_read.count);
    if (through != before) deadline = in_seconds(load_.drain_seconds);
    wait_until(in_seconds(0.05));
  }
  if (recorder_->waiting() > 0 && !must_end())
    result_.failure = "no record was acknowledged for " + time_text(load_.drain_seconds) + " (--drain)";
  tried.rejected = must_end() || !is_acceptable(result_, tried);
  return !must_end();
}

}  // namespace kafka::bench
