// SPDX-License-Identifier: Apache-2.0
// The phases of load_test at a given rate, with or without a backlog.
#include <algorithm>
#include <utility>

#include "bench/program/load/load_test.hpp"
#include "bench/program/units.hpp"

namespace kafka::bench {

void load_test::start_phase(phase_kind kind, std::int64_t start, std::optional<double> seconds, double rate) {
  const pacing times{.start = start,
                     .end = seconds ? start + nanoseconds_of(*seconds) : pacing::open,
                     .rate = rate,
                     .producers = clients_.producers};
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

}  // namespace kafka::bench
