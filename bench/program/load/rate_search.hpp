// SPDX-License-Identifier: Apache-2.0
// The search for the highest sustainable rate, without clocks or clients. Rates are records per second.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <vector>

#include "bench/program/result/result.hpp"

namespace kafka::bench {

struct trial {
  /// `search` for a short step, or `measure` for the whole duration.
  phase_kind kind = phase_kind::search;
  double rate = 0;
  client_counts clients = {};
};

enum class trial_outcome : std::uint8_t {
  held,
  overloaded,  ///< a queue grew
  rejected,    ///< a latency limit was exceeded, or records failed or were lost
  paused,      ///< it did not hold, but a pause of the brokers explains that
};

struct trial_report {
  trial_outcome outcome = trial_outcome::held;
  /// The records that got through, divided by the time until the last of them did. After an overload, that is the
  /// capacity.
  double reached = 0;
  /// Seconds since the search began.
  double elapsed = 0;
  /// How many more records the disk budget allows.
  double records_left = std::numeric_limits<double>::infinity();
};

struct search_settings {
  double first_rate = 1000;
  double step_seconds = 5;
  double seconds = 30;
  client_counts first_clients = {1, 1};
  client_counts most_clients = {1, 1};
  bool limits_latency = false;
};

/// Chooses trials until two have held at one rate, and two have failed at a slightly higher one.
///
/// Short steps first estimate the limit, with more and more clients until that stops raising it. Steps can live on
/// caches and quota windows, so whole measurements then close in on it from both sides. For example, on a cluster that
/// carries 9,000: steps hold at 1,000 and 4,000, and only 9,000 get through at 16,000 and at 12,600. Four times the
/// clients get no more. Measurements then hold at 8,640, fail twice at 9,500, and hold again at 8,640.
class rate_search {
 public:
  explicit rate_search(const search_settings& settings);

  /// Nothing when the search has ended.
  [[nodiscard]] const std::optional<trial>& next() const noexcept { return next_; }
  /// Takes what happened in next().
  void report(trial_report seen);
  /// What the trials so far support.
  [[nodiscard]] search_answer answer() const;
  /// The confirmed rate, or else the highest that has held and not failed since, however briefly. 0 if there is none.
  [[nodiscard]] double best_rate() const;
  /// Whether the disk budget has no room for another measurement.
  [[nodiscard]] bool lacks_space() const;
  /// How many records a new search should be allowed, to get clearly further than this one.
  [[nodiscard]] double records_to_continue() const;

 private:
  struct past_trial : trial, trial_report {};
  struct bracket {
    /// The highest rate that has held and was not outvoted, or 0.
    double held = 0;
    /// The failures at higher rates, in ascending order.
    std::vector<past_trial> failures = {};
  };

  /// These count only trials with the present clients. Without a kind, both kinds count.
  [[nodiscard]] std::size_t held_from(double rate, std::optional<phase_kind> kind = {}) const;
  [[nodiscard]] std::vector<past_trial> failures_in(double above, double up_to,
                                                    std::optional<phase_kind> kind = {}) const;
  [[nodiscard]] bracket bracket_of(phase_kind kind) const;

  [[nodiscard]] std::optional<trial> next_step();
  [[nodiscard]] std::optional<trial> step_after_overload(const bracket& known);
  [[nodiscard]] std::optional<trial> step_by_bisection(const bracket& known);
  /// Ends the steps with the present clients, whose limit is about `estimate`.
  [[nodiscard]] std::optional<trial> after_steps(double estimate);
  [[nodiscard]] std::optional<trial> next_measurement() const;
  [[nodiscard]] std::optional<double> rate_to_measure(const bracket& known) const;
  /// Gets the missing evidence from a step, when no further measurement fits.
  [[nodiscard]] std::optional<trial> closing_step(const bracket& known) const;
  /// If the disk budget is about to end the search: a step that turns its estimate into a rate that has held.
  [[nodiscard]] std::optional<trial> step_before_budget_ends(const trial& wanted) const;
  [[nodiscard]] double seconds_to_measure() const;
  [[nodiscard]] bool has_space_to_measure(double rate) const;

  [[nodiscard]] trial make_trial(phase_kind kind, double rate) const;
  [[nodiscard]] double seconds_left() const;

  search_settings settings_;
  client_counts clients_;
  /// The clients before the last increase, and their limit. It is 0 before the first increase.
  client_counts fewer_clients_;
  double estimate_with_fewer_ = 0;
  bool has_enough_clients_ = false;
  bool is_measuring_ = false;
  int pauses_in_a_row_ = 0;
  std::vector<past_trial> trials_;
  std::optional<trial> next_;
  /// What follows step_before_budget_ends().
  std::optional<trial> postponed_;
};

/// The highest limit that a search can confirm if it may send so many records.
[[nodiscard]] double searchable_rate(double records, double step_seconds, double seconds);

/// Judges a trial whose queues have emptied.
[[nodiscard]] trial_outcome outcome_of(const run_result& run, const phase& tried);
/// A trial of this length is given up when the records of so many seconds wait.
[[nodiscard]] double overload_seconds(double trial_seconds, double longest_stall);

/// Rounds to three significant digits.
[[nodiscard]] double round_rate(double rate);

}  // namespace kafka::bench
