// SPDX-License-Identifier: Apache-2.0
// A search on a cluster that is a queue with a known capacity. Its trials are judged by the rules of a real run.
#pragma once

#include <algorithm>
#include <array>
#include <cmath>
#include <random>
#include <utility>

#include "bench/program/load/rate_search.hpp"
#include "bench/program/load/trial_share.hpp"

namespace kafka::bench {

/// Rates are records per second.
struct simulated_cluster {
  static constexpr double unlimited = 1e18;

  double capacity = 10'000;
  double per_producer = unlimited;
  double per_member = unlimited;
  /// Over a window of ten seconds, as in Kafka, so a burst may exceed it.
  double quota = unlimited;
  double pause_seconds = 0;
  double pause_period = 12;
  /// If only one of several brokers pauses, a run sees no stall.
  bool pauses_show = true;
  /// Each second's capacity differs by up to this share.
  double jitter = 0;
  /// Above this rate, the latency is over the user's limit.
  double latency_knee = unlimited;
  double disk_records = unlimited;
  /// Of the generator.
  std::uint32_t machines = 1;
  double per_machine = unlimited;

  [[nodiscard]] double speed(client_counts clients) const {
    return std::min({capacity, per_producer * clients.producers, per_member * clients.members, per_machine * machines});
  }
  [[nodiscard]] double limit(client_counts clients) const {
    return std::min({speed(clients) * (1 - pause_seconds / pause_period), quota, latency_knee});
  }
};

class simulated_search {
 public:
  static constexpr client_counts most_clients{16, 12};

  simulated_search(const simulated_cluster& cluster, std::uint32_t seed)
      : cluster_(cluster), random_(seed), pause_offset_(share() * cluster.pause_period) {
    if (cluster.latency_knee < simulated_cluster::unlimited) run_.limits = {{.share = 0.5, .seconds = 50}};
  }

  search_answer run(client_counts most = most_clients) {
    client_counts clients{cluster_.machines, cluster_.machines};
    rate_search& search = search_ =
        rate_search({.first_clients = clients, .most_clients = most, .limits_latency = !run_.limits.empty()});
    while (search.next()) {
      const trial next = *search.next();
      for (const double rebalanced = seconds() + 3; next.clients != clients && seconds() < rebalanced;)
        serve(0, clients);
      clients = next.clients;
      // Several machines need a second to exchange their figures.
      for (const double agreed = seconds() + 1; cluster_.machines > 1 && seconds() < agreed;) serve(0, clients);
      const trial_report seen = attempt(next);
      if (seen.records_left < 0) break;
      search.report(seen);
    }
    return search.answer();
  }

  [[nodiscard]] double seconds() const { return static_cast<double>(ticks_) * tick; }
  [[nodiscard]] const rate_search& state() const { return search_; }
  [[nodiscard]] double written() const { return written_; }

 private:
  static constexpr double tick = 0.1;

  double share() { return static_cast<double>(random_()) / 0x1p32; }

  /// Advances the time by a tick. Returns how many of the waiting records get through.
  double serve(double waiting, client_counts clients) {
    double& this_second = window_[ticks_ / 10 % window_.size()];
    if (ticks_++ % 10 == 0) {
      speed_share_ = 1 + cluster_.jitter * (2 * share() - 1);
      in_window_ -= std::exchange(this_second, 0);
    }
    if (std::fmod(seconds() + pause_offset_, cluster_.pause_period) < cluster_.pause_seconds) return 0;
    const double possible = std::min(waiting, cluster_.speed(clients) * speed_share_ * tick);
    const double served = std::min(possible, std::max(cluster_.quota * 10 - in_window_, 0.0));
    was_throttled_ = was_throttled_ || served < possible;
    this_second += served;
    in_window_ += served;
    written_ += served;
    return served;
  }

  trial_report attempt(const trial& wanted) {
    const std::size_t length = wanted.kind == phase_kind::measure ? 300 : 50;
    phase tried{.kind = wanted.kind, .rate = wanted.rate};
    const double start = seconds();
    double waiting = 0, through = 0, stall = 0, longest = 0;
    was_throttled_ = false;
    for (std::size_t at = 0; (at < length && !tried.given_up) || waiting > 0; ++at) {
      const bool is_sending = at < length && !tried.given_up;
      if (is_sending) waiting += wanted.rate * tick;
      const double served = serve(waiting, wanted.clients);
      waiting -= served;
      through += served;
      longest = std::max(longest, seconds() - start - through / wanted.rate);
      stall = served == 0 && cluster_.pauses_show ? stall + tick : 0;
      tried.stall_seconds = std::max(tried.stall_seconds, stall);
      if (!is_sending) continue;
      tried.seconds += tick;
      tried.waiting[at * 10 / length] += waiting * 10 / static_cast<double>(length);
      tried.given_up =
          waiting > wanted.rate * overload_seconds(static_cast<double>(length) * tick, tried.stall_seconds);
      if (tried.given_up) tried.waiting.back() = waiting;
    }
    if (wanted.rate > cluster_.latency_knee) longest = 100;
    tried.due = static_cast<std::uint64_t>(through / cluster_.machines);
    tried.until_acknowledged.add(static_cast<std::uint64_t>(longest * 1e9), tried.due);
    if (was_throttled_) tried.brokers[1].throttle_ms = 1;
    if (cluster_.machines > 1) {
      for (double& each : tried.waiting) each /= cluster_.machines;
      tried = combine_trials(std::vector(cluster_.machines, trial_text(tried, run_.limits)));
    }
    return {outcome_of(run_, tried), through / (seconds() - start), seconds(), cluster_.disk_records - written_};
  }

  simulated_cluster cluster_;
  std::mt19937 random_;
  double pause_offset_;
  run_result run_;
  rate_search search_{search_settings{}};
  std::size_t ticks_ = 0;
  double speed_share_ = 1;
  std::array<double, 10> window_{};
  double in_window_ = 0;
  bool was_throttled_ = false;
  double written_ = 0;
};

}  // namespace kafka::bench
