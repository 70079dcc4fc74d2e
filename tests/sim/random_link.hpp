// SPDX-License-Identifier: Apache-2.0
// Links that a seed decides, and the comparison of a client on them with one that follows a fixed rule.
#pragma once

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <iostream>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "base/backoff.hpp"
#include "fake/control.hpp"
#include "sim/seeds.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::test {

using fine_time = std::chrono::duration<double>;

[[nodiscard]] inline std::chrono::milliseconds whole_ms(fine_time time) {
  return std::chrono::round<std::chrono::milliseconds>(time);
}

struct dice {
  /// Each order of magnitude is equally likely.
  [[nodiscard]] double between(double least, double most) { return least * std::pow(most / least, random.unit()); }
  [[nodiscard]] bool one_in(std::uint64_t count) { return random.below(count) == 0; }
  template <class Value>
  [[nodiscard]] Value one_of(std::initializer_list<Value> values) {
    return *std::next(values.begin(), static_cast<std::ptrdiff_t>(random.below(values.size())));
  }

  random_source random;
};

/// Each seed, and whether it also draws unusual settings. A seed that once failed runs both ways.
inline std::vector<std::pair<std::uint64_t, bool>> with_tuning(const seeds& tried) {
  std::vector<std::pair<std::uint64_t, bool>> out;
  for (const std::uint64_t seed : tried) {
    if (seed % 3 == 0 || tried.once_failed(seed)) out.emplace_back(seed, false);
    if (seed % 3 != 0 || tried.once_failed(seed)) out.emplace_back(seed, true);
  }
  return out;
}

/// The way to the brokers, and how they work, for some time.
struct link_phase {
  fine_time distance{};
  /// Each response takes up to this much longer.
  fine_time jitter{};
  /// Bytes per second.
  double bandwidth = 0;
  /// What a broker needs for a request: from `work` to `work_most`.
  fine_time work{};
  fine_time work_most{};
  /// It works on all requests of a connection at once.
  bool overlaps = false;

  /// The longest time for a small request that finds no queue.
  [[nodiscard]] fine_time round_trip() const { return distance + jitter + work_most; }

  void draw_distance(dice& draw) {
    distance = fine_time(draw.between(0.001, 0.4));
    jitter = draw.one_in(2) ? fine_time() : std::min(distance * draw.between(0.1, 4), fine_time(0.3));
  }
  void draw_bandwidth(dice& draw) { bandwidth = draw.one_in(2) ? 1e9 : draw.between(125e3, 1e8); }
  void draw_work(dice& draw) {
    work_most = fine_time(draw.one_in(3) ? 0 : draw.between(0.005, 1));
    work = draw.one_in(2) ? work_most : work_most * draw.between(0.2, 1);
    overlaps = draw.one_in(3);
  }
};

/// One to three phases. Each differs from the one before in distance, bandwidth or the brokers' work, or in several.
class random_link {
 public:
  explicit random_link(dice& draw) : nodes(draw.one_of({1, 1, 3})), work_seed_(draw.random.next()) {
    link_phase next;
    for (std::uint64_t left = 1 + draw.random.below(3); left > 0; --left) {
      const std::uint64_t changed = phases.empty() ? 7 : 1 + draw.random.below(7);
      if ((changed & 1U) != 0) next.draw_distance(draw);
      if ((changed & 2U) != 0) next.draw_bandwidth(draw);
      if ((changed & 4U) != 0) next.draw_work(draw);
      phases.push_back(next);
      include(next);
    }
  }

  /// These phases, to one node.
  random_link(std::vector<link_phase> given, fine_time time_of_each)
      : nodes(1), phases(std::move(given)), phase_time(time_of_each), work_seed_(1) {
    for (const link_phase& one : phases) include(one);
  }

  /// Puts the phase into effect that `elapsed` lies in, and returns when the next one begins.
  fine_time follow(fine_time elapsed, fake::cluster& cluster, simulated_client& client, api_key worked_on) {
    const auto index = std::min(static_cast<std::size_t>(elapsed / phase_time + 1e-9), phases.size() - 1);
    if (std::exchange(current_, index) != index) {
      const link_phase& now = phases[index];
      client.set_round_trip(whole_ms(now.distance));
      client.set_bandwidth(static_cast<std::size_t>(now.bandwidth));
      cluster.set_latency(std::nullopt, {{}, whole_ms(now.jitter)});
      cluster.set_latency(
          worked_on, now.overlaps ? fake::time_range{whole_ms(now.work), whole_ms(now.work_most)} : fake::time_range());
    }
    return index + 1 == phases.size() ? fine_time::max() : phase_time * (index + 1);
  }
  /// For a control function: holds a request up, and with it the later ones of its connection.
  [[nodiscard]] fake::verdict work() {
    const link_phase& now = phases[current_];
    const auto time = whole_ms(now.work + (now.work_most - now.work) * work_seed_.unit());
    if (now.overlaps || time.count() == 0) return {};
    return fake_verdict{fake_verdict::kind::delay, {}, time};
  }
  [[nodiscard]] std::string describe() const {
    std::ostringstream out;
    out << nodes << " nodes, phases of " << phase_time.count() << " s";
    for (const link_phase& one : phases) {
      out << "\n  distance " << whole_ms(one.distance).count() << " ms, jitter " << whole_ms(one.jitter).count()
          << " ms, " << one.bandwidth << " B/s, work " << whole_ms(one.work).count() << " to "
          << whole_ms(one.work_most).count() << (one.overlaps ? " ms, overlapping" : " ms");
    }
    return out.str();
  }

  std::int32_t nodes;
  std::vector<link_phase> phases;
  /// The worst of all phases.
  fine_time round_trip{};
  double bandwidth = 1e9;
  fine_time phase_time{1};

 private:
  void include(const link_phase& one) {
    round_trip = std::max(round_trip, one.round_trip());
    bandwidth = std::min(bandwidth, one.bandwidth);
  }

  random_source work_seed_;
  std::size_t current_ = SIZE_MAX;
};

/// How a load went.
struct load_result {
  /// From its start until its last record was done.
  fine_time time{};
  /// Of the records that count, from when they were due.
  std::vector<fine_time> waits;

  [[nodiscard]] fine_time p90() {
    if (waits.empty()) return {};
    const auto place = waits.begin() + static_cast<std::ptrdiff_t>(waits.size() * 9 / 10);
    std::ranges::nth_element(waits, place);
    return *place;
  }
};

/// Requires that the client is at most 20% worse than the referee, and prints the ratios of all seeds.
class referee_record {
 public:
  /// The allowances are subtracted from the client's times.
  void compare(load_result own, load_result fixed, fine_time time_allowance, fine_time wait_allowance) {
    CAPTURE(own.time.count(), fixed.time.count(), time_allowance.count());
    CAPTURE(own.p90().count(), fixed.p90().count(), wait_allowance.count());
    CHECK(throughput_.add(own.time, fixed.time, time_allowance) <= 1.2);
    if (!fixed.waits.empty()) CHECK(wait_.add(own.p90(), fixed.p90(), wait_allowance) <= 1.2);
  }
  void print() {
    throughput_.print("time");
    wait_.print("p90 wait");
  }

 private:
  struct ratios {
    double add(fine_time own, fine_time fixed, fine_time allowance) {
      fixed = std::max(fixed, fine_time(1e-3));
      plain.push_back(own / fixed);
      worst = std::max(worst, (own - allowance) / fixed);
      return (own - allowance) / fixed;
    }
    void print(const char* name) {
      if (plain.empty()) return;
      std::ranges::sort(plain);
      std::cout << name << " against the fixed rule: median " << plain[plain.size() / 2] << ", p99 "
                << plain[plain.size() * 99 / 100] << ", worst " << plain.back() << ", worst after the allowance "
                << worst << '\n';
    }

    std::vector<double> plain;
    double worst = 0;
  };

  ratios throughput_;
  ratios wait_;
};

}  // namespace kafka::test
