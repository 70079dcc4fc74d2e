// SPDX-License-Identifier: Apache-2.0
#include "bench/program/page/run_charts.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>

#include "bench/program/page/chart.hpp"
#include "bench/program/page/markup.hpp"
#include "bench/program/page/run_tables.hpp"
#include "bench/program/result/verdict.hpp"
#include "bench/program/units.hpp"

namespace kafka::bench::html {
namespace {

using run_list = std::span<const run_result>;

/// A kind of line. A comparison leaves it out if it has no `compared` classes.
struct figure {
  std::string name;
  const char* alone;
  const char* compared = nullptr;
  /// False if the title of a comparison names it instead of the legend.
  bool is_listed = true;
};

void add_line(chart& to, run_list runs, std::size_t index, const figure& what, std::vector<point> points) {
  if (points.empty()) return;
  if (runs.size() == 1) {
    to.lines.push_back({what.name, what.alone, std::move(points)});
  } else if (what.compared) {
    to.lines.push_back({run_label(runs, index), colour(index)});
    to.lines.push_back({"", colour(index) + ' ' + what.compared, std::move(points)});
    if (what.is_listed) to.lines.push_back({what.name, std::string("plain ") + what.compared});
  }
}

/// In the legend, the runs come before the kinds of line.
std::string finished(chart& what) {
  const auto is_plain = [](const series& each) { return each.classes.starts_with("plain"); };
  std::vector<series> plain;
  std::ranges::copy_if(what.lines, std::back_inserter(plain), is_plain);
  std::erase_if(what.lines, is_plain);
  what.lines.insert(what.lines.end(), plain.begin(), plain.end());
  return drawn(what);
}

chart latency_chart(chart made, std::string title, std::string note) {
  made.title = std::move(title);
  made.note = std::move(note);
  made.y_unit = "latency (logarithmic)";
  made.is_latency = true;
  return made;
}

series limit_line(const run_result& run, const latency_limit& limit, double right, mark end) {
  return {"limit: " + limit_name(run, limit) + ' ' + time_text(limit.seconds),
          "plain limit dotted",
          {{0, limit.seconds}, {right, limit.seconds, end}}};
}

/// A short last interval is joined to the one before, because its rates would be noise.
std::vector<interval> intervals_of(const run_result& run) {
  std::vector<interval> all = run.timeline;
  if (all.size() >= 2 && all.back().seconds < run.interval_seconds / 2) {
    interval& before = all[all.size() - 2];
    before.merge(all.back());
    before.seconds += all.back().seconds;
    all.pop_back();
  }
  return all;
}

/// The charts with the time on their x axis.
class time_charts {
 public:
  explicit time_charts(run_list runs) : runs_(runs) {
    double longest = 0;
    for (const run_result& run : runs) {
      intervals_.push_back(intervals_of(run));
      longest = std::max(longest, static_cast<double>(run.timeline.size()) * run.interval_seconds);
    }
    unit_ = longest <= 600 ? 1 : longest <= 3 * 3600 ? 60 : 3600;
    blank_.x_unit = std::string(unit_ == 1 ? "seconds" : unit_ == 60 ? "minutes" : "hours") + " since the start";
    const auto alike = [longest](const phase& one, const phase& other) {
      return one.kind == other.kind && std::abs(one.start - other.start) <= longest / 100;
    };
    // Runs with different phases have no marks, which would be wrong for some of them.
    if (!std::ranges::all_of(runs,
                             [&](const auto& run) { return std::ranges::equal(run.phases, runs[0].phases, alike); }))
      return;
    for (std::size_t at = 0; at < runs[0].phases.size(); ++at) {
      const phase& first = runs[0].phases[at];
      double seconds = 0;
      for (const run_result& run : runs) seconds = std::max(seconds, run.phases[at].seconds);
      blank_.bands.push_back({first.start / unit_, (first.start + seconds) / unit_, std::string(to_string(first.kind)),
                              first.kind != phase_kind::measure});
    }
  }

  [[nodiscard]] std::string throughput() const {
    chart made = blank_;
    made.title = "Throughput";
    made.y_unit = "records/s";
    for (std::size_t index = 0; index < runs_.size(); ++index) {
      const auto add = [&](const figure& what, std::uint64_t interval::* count, double divisor = 1) {
        add_line(made, runs_, index, what, points(index, 0.5, [&](const interval& each) -> std::optional<double> {
                   if (each.seconds <= 0) return std::nullopt;
                   return static_cast<double>(each.*count) / each.seconds / divisor;
                 }));
      };
      add({"due", "broad"}, &interval::due);
      add({"acknowledged", "c0", ""}, &interval::acknowledged);
      if (runs_[index].has_reading())
        add({"read per group", "c1 dashed", "dashed"}, &interval::read, runs_[index].groups);
      if (std::ranges::any_of(intervals_[index], [](const interval& each) { return each.failed != 0; }))
        add({"failed", "c3 dotted", "dotted"}, &interval::failed);
    }
    return finished(made);
  }

  [[nodiscard]] std::string latency(bool until_read) const {
    const std::string outcome = until_read ? "read" : "acknowledged";
    chart made = latency_chart(blank_, (runs_.size() == 1 ? "Latency until " : "p99 latency until ") + outcome,
                               "Of the records that were " + outcome + " in each interval. In a gap, there were none.");
    for (std::size_t index = 0; index < runs_.size(); ++index) {
      if (until_read && !runs_[index].has_reading()) continue;
      const auto add = [&](const figure& what, double share) {
        add_line(made, runs_, index, what, points(index, 0.5, [&](const interval& each) {
                   return (until_read ? each.until_read : each.until_acknowledged).seconds_at(share);
                 }));
      };
      add({"max", "c3 thin"}, 1);
      add({"p99", "c0", "", false}, 0.99);
      add({"p50", "c2 dashed"}, 0.5);
    }
    return finished(made);
  }

  [[nodiscard]] std::string backlog() const {
    chart made = blank_;
    made.title = "Backlog";
    made.note = "Records wait for the brokers from the time at which they are due until their acknowledgement.";
    if (std::ranges::any_of(runs_, &run_result::has_reading))
      made.note += " The backlog of the consumers is the sum over the groups.";
    if (std::ranges::any_of(runs_, [](const run_result& run) { return run.records.lost != 0; }))
      made.note += " It includes the lost records.";
    made.y_unit = "records";
    made.y_top_min = 4;
    for (std::size_t index = 0; index < runs_.size(); ++index) {
      const auto add = [&](const figure& what, auto change) {
        double sum = 0;
        std::vector<point> line =
            points(index, 1, [&](const interval& each) { return std::max(sum += change(each), 0.0); });
        if (!line.empty()) line.insert(line.begin(), {0, 0.0});
        add_line(made, runs_, index, what, std::move(line));
      };
      const auto real = [](std::uint64_t count) { return static_cast<double>(count); };
      add({"waiting for the brokers", "c0", ""}, [&](const interval& each) {
        return real(each.due) - real(each.acknowledged) - real(each.failed) - real(each.unsent);
      });
      if (!runs_[index].has_reading()) continue;
      add({"waiting for the consumers", "c1 dashed", "dashed"},
          [&](const interval& each) { return real(each.acknowledged) * runs_[index].groups - real(each.read); });
    }
    return finished(made);
  }

 private:
  /// One point for each interval of a run, at a share of the interval's length.
  template <typename Value>
  [[nodiscard]] std::vector<point> points(std::size_t index, double share, Value value) const {
    std::vector<point> line;
    line.reserve(intervals_[index].size());
    for (const interval& each : intervals_[index]) {
      const double begin = static_cast<double>(line.size()) * runs_[index].interval_seconds;
      line.push_back({(begin + share * each.seconds) / unit_, value(each)});
    }
    return line;
  }

  run_list runs_;
  std::vector<std::vector<interval>> intervals_;
  /// In seconds.
  int unit_ = 1;
  chart blank_;
};

}  // namespace

std::string charts_over_time(run_list runs) {
  const time_charts charts(runs);
  return charts.throughput() + charts.latency(false) + charts.latency(true) + charts.backlog();
}

std::string percentile_chart(run_list runs) {
  chart made = latency_chart({.x_unit = "percentile (%)", .x_labels = {"0", "90", "99", "99.9", "99.99", "99.999"}},
                             "Latency by percentile",
                             "Of all records that were due in the measurement, or else in the last phase.");
  // x is the number of nines. The axis ends with the maximum, where the records allow no finer percentile.
  double most = 100;
  for (const run_result& run : runs) {
    if (const phase* main = run.main_phase()) most = std::max(most, static_cast<double>(main->due));
  }
  const int nines = std::min(static_cast<int>(std::ceil(std::log10(most))), 6);
  made.x_labels.resize(static_cast<std::size_t>(nines));
  made.x_labels.emplace_back("max");
  for (std::size_t index = 0; index < runs.size(); ++index) {
    const run_result& run = runs[index];
    const phase* const main = run.main_phase();
    if (!main || main->due == 0) continue;
    constexpr int steps = 40;
    std::vector<point> acknowledged;
    std::vector<point> read;
    for (int step = 0; step <= nines * steps; ++step) {
      const double x = static_cast<double>(step) / steps;
      const double share = step == nines * steps ? 1 : 1 - std::pow(10.0, -x);
      acknowledged.push_back({x, seconds_until_acknowledged(*main, share).value_or(never)});
      read.push_back({x, seconds_until_read(run, *main, share).value_or(never)});
    }
    add_line(made, runs, index, {"until acknowledged", "c0", ""}, std::move(acknowledged));
    if (run.has_reading()) add_line(made, runs, index, {"until read", "c1 dashed", "dashed"}, std::move(read));
    for (const latency_limit& limit : run.limits)
      made.lines.push_back(limit_line(run, limit, limit.share < 1 ? -std::log10(1 - limit.share) : nines, mark::dot));
  }
  return finished(made);
}

std::string search_chart(run_list runs) {
  chart made =
      latency_chart({.x_unit = "requested rate (records/s)"}, "Latency against rate",
                    "The steps of the search. A step is accepted if its rate was sustained within all limits.");
  for (std::size_t index = 0; index < runs.size(); ++index) {
    const run_result& run = runs[index];
    if (!run.searched) continue;
    latency_limit shown = run.limits.empty() ? latency_limit{} : run.limits.front();
    if (!run.has_reading()) shown.until_acknowledged = true;
    std::vector<point> steps;
    for (const phase& each : run.phases) {
      if (each.kind == phase_kind::warm_up || each.due == 0) continue;
      const std::optional<double> seconds = shown.until_acknowledged ? seconds_until_acknowledged(each, shown.share)
                                                                     : seconds_until_read(run, each, shown.share);
      steps.push_back({each.rate > 0 ? each.rate : acknowledged_rate(each), seconds.value_or(never),
                       is_acceptable(run, each) ? mark::dot : mark::cross});
    }
    if (steps.empty()) continue;
    std::ranges::sort(steps, {}, &point::x);
    const double right = steps.back().x;
    // The runs may have limits for different percentiles, so each line has a name of its own.
    const std::string prefix = runs.size() == 1 ? "" : run_label(runs, index) + ": ";
    made.lines.push_back({prefix + limit_name(run, shown), colour(index) + " thin", std::move(steps)});
    if (!run.limits.empty() && limit_name(run, run.limits.front()) == limit_name(run, shown))
      made.lines.push_back(limit_line(run, shown, right, mark::none));
  }
  made.lines.push_back({.name = "accepted", .classes = "plain", .shape = mark::dot});
  made.lines.push_back({.name = "rejected", .classes = "plain", .shape = mark::cross});
  return finished(made);
}

}  // namespace kafka::bench::html
