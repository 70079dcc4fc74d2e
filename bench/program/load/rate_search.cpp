// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/rate_search.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "bench/program/result/verdict.hpp"

namespace kafka::bench {
namespace {

constexpr double lowest_rate = 1;
constexpr double highest_rate = 1e9;
/// The ratio between the ends of the range that measurements aim for.
constexpr double range_wanted = 1.1;
/// The share of an estimated limit that is expected to hold.
constexpr double safe_share = 0.96;
constexpr std::uint32_t client_growth = 4;
/// A smaller ratio between two estimates from steps may be noise.
constexpr double clear_gain = 1.2;
constexpr std::size_t steps_max = 45;
constexpr std::ptrdiff_t measurements_max = 10;
constexpr std::size_t trials_max = 60;

/// Leaves no last increase that is too small to show a gain.
std::uint32_t grown(std::uint32_t clients, std::uint32_t most) {
  return 2 * client_growth * clients > most ? most : client_growth * clients;
}

/// Each further move in the same direction is twice as long.
double stride_after(std::size_t moves) {
  return std::min(std::pow(range_wanted, std::exp2(static_cast<double>(moves))), 4.0);
}

/// Whether the queues at the end, and the latencies, are no longer than the longest stall accounts for. An overload
/// causes stalls too, through large requests or a quota, but its records wait for several of them.
bool pause_explains(const run_result& run, const phase& tried) {
  if (tried.stall_seconds < 0.2 ||
      std::ranges::any_of(tried.brokers, [](const auto& each) { return each.second.throttle_ms != 0; }))
    return false;
  const double queued = (tried.waiting.back() + tried.backlog.back() / std::max(run.groups, 1U)) / tried.rate;
  const double longest = static_cast<double>(std::max(tried.until_acknowledged.max, tried.until_read.max)) / 1e9;
  return queued <= 1.1 * tried.stall_seconds + 0.1 && longest <= 2 * tried.stall_seconds + 0.1;
}

}  // namespace

double round_rate(double rate) {
  const double unit = std::pow(10, std::floor(std::log10(rate)) - 2);
  return std::round(rate / unit) * unit;
}

double searchable_rate(double records, double step_seconds, double seconds) {
  return records / (12 * step_seconds + 2 * seconds);
}

double overload_seconds(double trial_seconds, double longest_stall) {
  return 2 + std::min(longest_stall, trial_seconds / 6);
}

trial_outcome outcome_of(const run_result& run, const phase& tried) {
  if (is_acceptable(run, tried)) return trial_outcome::held;
  if (tried.failed != 0 || never_read(run, tried) != 0) return trial_outcome::rejected;
  const bool was_paused = pause_explains(run, tried);
  // Over the whole duration, pauses are part of the latency that the user has limited.
  if (was_paused && tried.kind == phase_kind::measure && !is_within_limits(run, tried)) return trial_outcome::rejected;
  if (was_paused) return trial_outcome::paused;
  return is_sustained(run, tried) ? trial_outcome::rejected : trial_outcome::overloaded;
}

rate_search::rate_search(const search_settings& settings)
    : settings_(settings),
      clients_(settings.first_clients),
      next_(make_trial(phase_kind::search, settings.first_rate)) {}

trial rate_search::make_trial(phase_kind kind, double rate) const {
  return {kind, round_rate(std::clamp(rate, lowest_rate, highest_rate)), clients_};
}

/// With the default times, this leaves 20 s of five minutes for the setup, the warm-up and the end.
double rate_search::seconds_left() const {
  return std::max(20 * settings_.step_seconds + 6 * settings_.seconds, 280.0) - trials_.back().elapsed;
}

void rate_search::report(trial_report seen) {
  pauses_in_a_row_ = seen.outcome == trial_outcome::paused ? pauses_in_a_row_ + 1 : 0;
  if (pauses_in_a_row_ > 3 && !is_measuring_)
    seen.outcome = trial_outcome::overloaded;  // the load itself may cause them
  trials_.push_back({*next_, seen});
  if (trials_.size() == trials_max || seconds_left() < 1.5 * settings_.step_seconds) return next_.reset();
  if (postponed_) {
    next_ = std::exchange(postponed_, std::nullopt);
    return;
  }
  next_ = is_measuring_ ? next_measurement() : next_step();
  if (const auto step = next_ ? step_before_budget_ends(*next_) : std::nullopt) postponed_ = std::exchange(next_, step);
}

// --- the evidence

std::size_t rate_search::held_from(double rate, std::optional<phase_kind> kind) const {
  return static_cast<std::size_t>(std::ranges::count_if(trials_, [&](const past_trial& each) {
    return each.clients == clients_ && each.kind == kind.value_or(each.kind) && each.outcome == trial_outcome::held &&
           each.rate >= rate;
  }));
}

std::vector<rate_search::past_trial> rate_search::failures_in(double above, double up_to,
                                                              std::optional<phase_kind> kind) const {
  std::vector<past_trial> found;
  for (const past_trial& each : trials_) {
    if (each.clients != clients_ || each.kind != kind.value_or(each.kind) || each.rate <= above || each.rate > up_to)
      continue;
    if (each.outcome == trial_outcome::overloaded || each.outcome == trial_outcome::rejected) found.push_back(each);
  }
  std::ranges::sort(found, {}, &past_trial::rate);
  return found;
}

rate_search::bracket rate_search::bracket_of(phase_kind kind) const {
  double held = 0;
  for (const past_trial& each : trials_) {
    if (each.clients != clients_ || each.kind != kind || each.outcome != trial_outcome::held) continue;
    if (kind == phase_kind::search || held_from(each.rate, kind) >= failures_in(0, each.rate, kind).size())
      held = std::max(held, each.rate);
  }
  return {held, failures_in(held, highest_rate, kind)};
}

search_answer rate_search::answer() const {
  search_answer found{.clients = clients_, .trials = static_cast<std::uint32_t>(trials_.size())};
  for (const past_trial& each : trials_) {
    if (each.kind != phase_kind::measure || each.outcome != trial_outcome::held) continue;
    // All steps together have one vote.
    const std::size_t votes =
        held_from(each.rate, phase_kind::measure) + std::min<std::size_t>(held_from(each.rate, phase_kind::search), 1);
    if (votes >= 2 && votes > failures_in(0, each.rate, phase_kind::measure).size())
      found.confirmed_rate = std::max(found.confirmed_rate, each.rate);
  }
  const double held =
      std::max(found.confirmed_rate, bracket_of(is_measuring_ ? phase_kind::measure : phase_kind::search).held);
  if (const auto failures = failures_in(held, highest_rate); failures.size() >= 2) found.failed_rate = failures[1].rate;
  // Measurements far above the steps show that the comparison of clients was disturbed.
  const bool enough = has_enough_clients_ && found.confirmed_rate < estimate_with_fewer_ * clear_gain * clear_gain;
  found.enough_producers = enough && settings_.most_clients.producers > fewer_clients_.producers;
  found.enough_members = enough && settings_.most_clients.members > fewer_clients_.members;
  return found;
}

// --- steps

std::optional<trial> rate_search::next_step() {
  const bracket known = bracket_of(phase_kind::search);
  const past_trial& last = trials_.back();
  if (trials_.size() >= steps_max || seconds_left() < 3 * settings_.seconds) {
    is_measuring_ = true;
    const double best = std::max(known.held, estimate_with_fewer_ * safe_share);
    return make_trial(phase_kind::measure, best > 0 ? best : last.reached * safe_share);
  }
  if (last.outcome == trial_outcome::paused) return make_trial(phase_kind::search, last.rate);
  if (known.failures.empty()) return make_trial(phase_kind::search, known.held * (estimate_with_fewer_ == 0 ? 4 : 3));
  const bool is_overload = !settings_.limits_latency && known.failures.front().outcome == trial_outcome::overloaded;
  return is_overload ? step_after_overload(known) : step_by_bisection(known);
}

/// Overloads the cluster until the two best throughputs agree. A disturbance can only lower one.
std::optional<trial> rate_search::step_after_overload(const bracket& known) {
  std::vector<past_trial> best = known.failures;
  std::ranges::sort(best, std::greater(), &past_trial::reached);
  if (best.size() >= 4 || (best.size() >= 2 && best[0].reached <= best[1].reached * clear_gain))
    return after_steps((best[0].reached + best[1].reached) / 2);
  return make_trial(phase_kind::search, 1.4 * std::max(best[0].reached, known.held));
}

std::optional<trial> rate_search::step_by_bisection(const bracket& known) {
  const past_trial& lowest = known.failures.front();
  if (known.held == 0 && estimate_with_fewer_ == 0 && lowest.rate > lowest_rate)
    return make_trial(phase_kind::search, lowest.rate / 4);
  if (known.held != 0 && lowest.rate > known.held * clear_gain)
    return make_trial(phase_kind::search, std::sqrt(known.held * lowest.rate));
  if (failures_in(known.held, lowest.rate * clear_gain).size() < 2) return make_trial(phase_kind::search, lowest.rate);
  return after_steps(std::sqrt(known.held * lowest.rate));
}

std::optional<trial> rate_search::after_steps(double estimate) {
  has_enough_clients_ = estimate < estimate_with_fewer_ * clear_gain;
  const client_counts more{grown(clients_.producers, settings_.most_clients.producers),
                           grown(clients_.members, settings_.most_clients.members)};
  if (estimate * clear_gain < estimate_with_fewer_) {
    clients_ = fewer_clients_;
    estimate = estimate_with_fewer_;
  } else if (estimate == 0) {
    return std::nullopt;
  } else if (!has_enough_clients_ && more != clients_) {
    fewer_clients_ = clients_;
    estimate_with_fewer_ = estimate;
    clients_ = more;
    return make_trial(phase_kind::search, estimate * (settings_.limits_latency ? range_wanted : 1.6));
  }
  is_measuring_ = true;
  return make_trial(phase_kind::measure, estimate * safe_share);
}

// --- measurements

double rate_search::seconds_to_measure() const {
  return settings_.seconds * range_wanted + (answer().is_conclusive() ? 0 : 2 * settings_.step_seconds);
}

std::optional<trial> rate_search::next_measurement() const {
  const bracket known = bracket_of(phase_kind::measure);
  const std::optional<double> rate = rate_to_measure(known);
  if (!rate) return std::nullopt;
  // Without a rate that has held, there is nothing to save the space for.
  if ((known.held == 0 || has_space_to_measure(*rate)) && seconds_to_measure() <= seconds_left() &&
      std::ranges::count(trials_, phase_kind::measure, &past_trial::kind) < measurements_max)
    return make_trial(phase_kind::measure, *rate);
  return closing_step(known);
}

std::optional<double> rate_search::rate_to_measure(const bracket& known) const {
  const past_trial& last = trials_.back();
  if (known.held == 0 && last.outcome == trial_outcome::paused) return last.rate * safe_share;
  // A pause can hide a slight overload, but not a clear one.
  if (known.failures.empty() && last.outcome == trial_outcome::paused) return last.rate * (range_wanted - 0.03);
  if (known.failures.empty())
    return known.held * stride_after(std::max<std::size_t>(held_from(0, phase_kind::measure), 2) - 2);

  const past_trial& lowest = known.failures.front();
  const double expected = lowest.outcome == trial_outcome::overloaded ? lowest.reached * safe_share : lowest.rate;
  if (known.held == 0) {
    if (lowest.rate <= lowest_rate) return std::nullopt;
    const double stride = stride_after(std::max<std::size_t>(known.failures.size(), 2) - 2);
    return std::clamp(expected, lowest.rate / 4, lowest.rate / stride);
  }
  if (lowest.rate > known.held * (range_wanted + 0.03)) {
    if (lowest.outcome != trial_outcome::overloaded) return std::sqrt(known.held * lowest.rate);
    return std::max(std::min(expected, lowest.rate / range_wanted), known.held * (range_wanted - 0.02));
  }
  if (failures_in(known.held, lowest.rate, phase_kind::measure).size() < 2) return lowest.rate;
  const std::size_t against = failures_in(0, known.held, phase_kind::measure).size();
  if (held_from(known.held, phase_kind::measure) <= std::max<std::size_t>(against, 1)) return known.held;
  return std::nullopt;
}

std::optional<trial> rate_search::closing_step(const bracket& known) const {
  const search_answer found = answer();
  if (known.held == 0 || found.is_conclusive()) return std::nullopt;
  const double rate = found.confirmed_rate < known.held ? known.held : known.held * clear_gain;
  const trial step = make_trial(phase_kind::search, rate);
  // Trying until the wanted outcome appears would prove nothing.
  const auto tries = std::ranges::count_if(
      trials_, [&](const past_trial& each) { return each.kind == step.kind && each.rate == step.rate; });
  if (tries >= 3 || rate * settings_.step_seconds > trials_.back().records_left) return std::nullopt;
  return step;
}

// --- the disk budget

bool rate_search::has_space_to_measure(double rate) const {
  return rate * (seconds_to_measure() + 2 * settings_.step_seconds) <= trials_.back().records_left;
}

bool rate_search::lacks_space() const {
  return !trials_.empty() && !has_space_to_measure(trials_.back().rate * range_wanted);
}

double rate_search::best_rate() const {
  double best = answer().confirmed_rate;
  if (best > 0) return best;
  for (auto held = trials_.begin(); held != trials_.end(); ++held) {
    const auto overturns = [&held](const past_trial& later) {
      return later.clients == held->clients && later.rate <= held->rate &&
             (later.outcome == trial_outcome::overloaded || later.outcome == trial_outcome::rejected);
    };
    if (held->outcome == trial_outcome::held && std::none_of(held, trials_.end(), overturns))
      best = std::max(best, held->rate);
  }
  return best;
}

double rate_search::records_to_continue() const {
  double rate = trials_.empty() ? settings_.first_rate : 0;
  for (const past_trial& each : trials_) rate = std::max(rate, each.reached);
  // Until the steps have ended, the limit may be far higher.
  return rate * (is_measuring_ ? 2 : 4) / searchable_rate(1, settings_.step_seconds, settings_.seconds);
}

std::optional<trial> rate_search::step_before_budget_ends(const trial& wanted) const {
  const double left = trials_.back().records_left;
  // A step that fails must leave room for this one.
  const bool is_step = wanted.kind == phase_kind::search;
  if (wanted.rate * (is_step ? 2 * settings_.step_seconds : settings_.seconds) <= left) return std::nullopt;
  const double worthwhile = best_rate() * range_wanted;
  double carried = 0;
  for (const past_trial& each : trials_) {
    if (each.outcome == trial_outcome::overloaded) carried = std::max(carried, each.reached * safe_share);
  }
  // The budget counts buffered records with more than their size.
  const double rate =
      std::min({wanted.rate, carried > worthwhile ? carried : wanted.rate, 0.85 * left / settings_.step_seconds});
  if (rate <= worthwhile || rate < lowest_rate || (is_step && rate == wanted.rate)) return std::nullopt;
  return make_trial(phase_kind::search, rate);
}

}  // namespace kafka::bench
