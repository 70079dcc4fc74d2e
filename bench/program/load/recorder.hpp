// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "bench/program/load/cpu_meter.hpp"
#include "bench/program/load/generator.hpp"
#include "bench/program/result/result.hpp"

namespace kafka::bench {

/// One interval of a run in progress.
struct progress {
  /// The end of the interval, in seconds since the start.
  double time = 0;
  /// Nothing between phases and after the last one.
  std::optional<phase_kind> kind = {};
  /// Unlike the timeline's, its latencies have full precision.
  interval figures = {};
  /// As in `phase`, at the end of the interval.
  std::int64_t waiting = 0;
  std::int64_t backlog = 0;
};

/// Follows the schedule and the generator, and writes the phases, the timeline and the counts of a result.
class recorder {
 public:
  recorder(const plan& shared, generator& source, run_result& into, std::function<void(const progress&)> on_interval);

  /// Call it for each phase that is added to the schedule. The first one starts the timeline.
  void add_phase(phase_kind kind, const pacing& times);
  /// Looks at the counters. Call it again at the returned time.
  std::int64_t sample();
  /// Brings the result up to date, except for the timeline.
  void collect();
  /// Ends the timeline.
  void finish();

  /// As of the last sample.
  [[nodiscard]] const totals& counts() const noexcept { return counts_; }
  [[nodiscard]] std::int64_t waiting() const noexcept { return waiting_; }
  [[nodiscard]] std::int64_t backlog() const noexcept;
  /// When a record was last acknowledged or read.
  [[nodiscard]] std::int64_t last_delivery() const noexcept { return last_delivery_; }
  /// The first error that no retry fixes, as of the last collect().
  [[nodiscard]] const error& fatal() const noexcept { return fatal_; }

 private:
  struct queue_sample {
    std::int64_t time;
    double waiting;
    double backlog;
  };
  struct thread_usage {
    std::int64_t time = 0;
    double cpu_seconds = 0;
    double blocked_seconds = 0;
  };

  /// Without flat-out phases.
  [[nodiscard]] std::uint64_t scheduled_by(std::int64_t time) const;
  void add(const tally& seen);
  void watch_queues(std::int64_t now, bool progressed);
  void end_phase(const pacing& times);
  void end_interval(std::int64_t end, bool has_figures);

  const plan& shared_;
  generator& source_;
  run_result& result_;
  std::function<void(const progress&)> on_interval_;
  std::int64_t start_ = 0;
  totals counts_;
  std::int64_t waiting_ = 0;
  std::int64_t last_progress_ = 0;
  std::int64_t last_delivery_ = 0;
  error fatal_;

  /// The first phase that has not ended, and whether it has begun.
  std::size_t phase_ = 0;
  bool in_phase_ = false;
  /// What the members have read of the next phase, which another process has begun before this one heard of it.
  phase ahead_;
  std::vector<queue_sample> queues_;
  std::int64_t queue_spacing_ = 0;
  std::vector<thread_usage> usage_;
  std::vector<thread_usage> usage_at_start_;
  cpu_meter cpu_;

  std::uint64_t intervals_ = 0;
  interval latest_;
  totals collected_;
  totals reported_;
  std::uint64_t due_reported_ = 0;
};

}  // namespace kafka::bench
