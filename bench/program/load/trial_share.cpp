// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/trial_share.hpp"

#include <algorithm>
#include <sstream>
#include <stdexcept>

#include "bench/program/result/result_file.hpp"

namespace kafka::bench {
namespace {

/// Joins the buckets that no limit separates, so each percentile stays on its side of each limit.
void keep_sides(distribution& times, const std::vector<latency_limit>& limits) {
  const auto exceeded = [&limits](std::uint64_t nanoseconds) {
    return std::ranges::count_if(
        limits, [&](const latency_limit& each) { return static_cast<double>(nanoseconds) / 1e9 > each.seconds; });
  };
  for (auto next = times.buckets.begin(); next != times.buckets.end();) {
    const auto lower = next++;
    if (next == times.buckets.end() || exceeded(lower->first) != exceeded(next->first)) continue;
    next->second += lower->second;
    times.buckets.erase(lower);
  }
}

}  // namespace

std::string figures_text(std::initializer_list<double> figures) {
  std::ostringstream text;
  text.precision(15);
  for (const double each : figures) text << each << ' ';
  return text.str();
}

std::vector<spread> combine_figures(const std::vector<std::string>& texts, std::size_t count) {
  std::vector<spread> all(count);
  for (const std::string& text : texts) {
    std::istringstream figures(text);
    for (spread& each : all) {
      double figure = 0;
      if (!(figures >> figure)) throw std::invalid_argument("a figure is missing");
      each = {each.sum + figure, std::min(each.least, figure), std::max(each.most, figure)};
    }
  }
  return all;
}

std::string trial_text(phase own, const std::vector<latency_limit>& limits) {
  keep_sides(own.until_acknowledged, limits);
  keep_sides(own.until_read, limits);
  std::erase_if(own.brokers, [](const auto& each) { return each.second.throttle_ms == 0; });
  for (auto& [node, figures] : own.brokers) figures = {.throttle_ms = figures.throttle_ms};
  return phase_json(own);
}

phase combine_trials(const std::vector<std::string>& texts) {
  phase all = parse_phase(texts.at(0));
  for (std::size_t index = 1; index < texts.size(); ++index)
    all.merge(parse_phase(texts[index]), static_cast<double>(index) / static_cast<double>(index + 1));
  return all;
}

}  // namespace kafka::bench
