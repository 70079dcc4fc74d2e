// SPDX-License-Identifier: Apache-2.0
#include "bench/program/result/summary.hpp"

#include <algorithm>
#include <functional>

#include "base/syntax/words.hpp"
#include "bench/program/result/bottlenecks.hpp"
#include "bench/program/result/verdict.hpp"
#include "bench/program/units.hpp"
#include "cli/text/escapes.hpp"

namespace kafka::bench {
namespace {

using text_row = std::vector<std::string>;

/// The first column is aligned to the left, and so are all if they are not `numbers`.
std::string aligned(std::vector<text_row> rows, bool numbers = true) {
  std::vector<std::size_t> widths;
  for (text_row& row : rows) {
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t column = 0; column < row.size(); ++column) {
      row[column] = cli::visible(row[column]);
      widths[column] = std::max(widths[column], std::min<std::size_t>(row[column].size(), 200));
    }
  }
  std::string text;
  for (const text_row& row : rows) {
    for (std::size_t column = 0; column < row.size(); ++column) {
      const std::string padding(widths[column] - std::min(widths[column], row[column].size()), ' ');
      text += (column == 0 ? "" : "  ") + (numbers && column != 0 ? padding + row[column] : row[column] + padding);
    }
    text.erase(text.find_last_not_of(' ') + 1) += '\n';
  }
  return text;
}

std::string verdict_text(const run_result& run) {
  const verdict found = judge(run);
  std::string text = found.headline + '\n';
  for (const std::string& each : found.findings) text += "- " + cli::visible(each) + '\n';
  return text;
}

std::string latency_table(const run_result& run, const phase& of) {
  std::vector<text_row> rows{{"latency"}, {"until acknowledged"}, {"until read"}};
  for (const auto& [name, share] : shown_percentiles) {
    rows[0].emplace_back(name);
    rows[1].push_back(latency_text(seconds_until_acknowledged(of, share)));
    rows[2].push_back(latency_text(seconds_until_read(run, of, share)));
  }
  if (!run.has_reading()) rows.pop_back();
  return aligned(std::move(rows));
}

/// For a search, this is the curve of latency against rate.
std::string phase_table(const run_result& run) {
  std::vector<const phase*> phases;
  for (const phase& each : run.phases) {
    if (each.kind != phase_kind::warm_up) phases.push_back(&each);
  }
  if (phases.size() < 2) return {};
  if (run.searched) std::ranges::sort(phases, {}, [](const phase* each) { return std::pair(each->rate, each->start); });
  std::vector<text_row> rows{{"phase", "time", "due/s", "acked/s", "read/s", "ack p99", "read p50", "read p99"}};
  if (run.search) rows[0].insert(rows[0].end(), {"due MB/s", "producers"});
  for (const phase* each : phases) {
    rows.push_back({std::string(to_string(each->kind)), time_text(each->seconds),
                    each->rate > 0 ? number_text(each->rate) : "max", number_text(acknowledged_rate(*each)),
                    number_text(read_rate(*each)), latency_text(seconds_until_acknowledged(*each, 0.99))});
    for (const double share : {0.5, 0.99})
      rows.back().push_back(run.has_reading() ? latency_text(seconds_until_read(run, *each, share)) : "-");
    if (run.search) rows.back().push_back(number_text(each->rate * static_cast<double>(run.record_bytes) / 1e6));
    if (run.search) rows.back().push_back(count_text(each->clients.producers));
    if (run.searched && !is_acceptable(run, *each)) rows.back().push_back(rejection_text(run, *each));
  }
  return aligned(std::move(rows)) + '\n';
}

std::string cores_text(const phase& of) {
  return number_text(of.seconds > 0 ? of.cpu_seconds / of.seconds : 0);
}

/// A row for each setting that differs: its name, and its value in each run.
std::vector<text_row> different_settings(std::span<const run_result> runs) {
  std::vector<text_row> rows;
  std::map<std::string_view, std::size_t> row_of;
  for (std::size_t index = 0; index < runs.size(); ++index) {
    for (const auto& [name, value] : runs[index].settings) {
      const auto [found, is_new] = row_of.try_emplace(name, rows.size());
      if (is_new) rows.emplace_back(runs.size() + 1, "-").front() = name;
      rows[found->second][index + 1] = value;
    }
  }
  std::erase_if(rows, [](const text_row& row) {
    return std::adjacent_find(row.begin() + 1, row.end(), std::not_equal_to()) == row.end();
  });
  return rows;
}

}  // namespace

std::string summary_text(const run_result& run) {
  std::string text = phase_table(run);
  if (const phase* const main = run.main_phase()) {
    const accounts& all = run.records;
    std::vector<text_row> rows{{"acknowledged", rate_text(run, acknowledged_rate(*main))}};
    if (run.groups != 0) rows.push_back({"read", rate_text(run, read_rate(*main))});
    if (const auto ratio = compression_ratio(run, *main))
      rows.push_back({"compression", number_text(*ratio) + " to 1"});
    const std::string cluster = join_list(cluster_texts(run.cluster), ", ");
    if (!cluster.empty()) rows.push_back({"measured on", cluster});
    rows.push_back(
        {"generator", cores_text(*main) + " cores, " + bytes_text(static_cast<double>(run.peak_memory_bytes))});
    rows.push_back({"all records", count_text(all.due) + " due: " + count_text(all.acknowledged) + " acknowledged, " +
                                       count_text(all.failed) + " failed, " + count_text(all.unsent) + " unsent"});
    if (run.has_reading()) {
      rows.push_back({"", count_text(all.read) + " read, " + count_text(all.lost + all.truncated) + " lost, " +
                              count_text(all.repeated) + " repeated, " + count_text(all.out_of_order) +
                              " out of order, " + count_text(all.unread) + " unread"});
    }
    if (main->due != 0) text += latency_table(run, *main) + '\n';
    text += aligned(std::move(rows), false) + '\n';
  }
  return text + verdict_text(run);
}

std::string comparison_text(std::span<const run_result> runs) {
  std::vector<text_row> rows{{""}};
  std::string verdicts;
  if (const std::string caution = different_partitions_text(runs); !caution.empty())
    verdicts = '\n' + cli::visible(caution) + '\n';
  for (const run_result& run : runs) {
    const std::string label(1, static_cast<char>('A' + rows[0].size() - 1));
    rows[0].push_back(label);
    verdicts += "\n" + label + ": " + cli::visible(run.title) + "\n" + verdict_text(run);
  }
  const auto add = [&](const std::string& name, bool is_of_reading,
                       const std::function<std::string(const run_result&, const phase&)>& cell) {
    rows.push_back({name});
    for (const run_result& run : runs)
      rows.back().push_back(run.main_phase() && (!is_of_reading || run.has_reading()) ? cell(run, *run.main_phase())
                                                                                      : "-");
  };
  add("sustained", false, [](auto& run, auto& of) { return is_sustained(run, of) ? "yes" : "no"; });
  add("acknowledged, records/s", false, [](auto&, auto& of) { return number_text(acknowledged_rate(of)); });
  add("acknowledged, bytes/s", false,
      [](auto& run, auto& of) { return bytes_text(acknowledged_rate(of) * static_cast<double>(run.record_bytes)); });
  add("read, records/s", true, [](auto&, auto& of) { return number_text(read_rate(of)); });
  for (const named_percentile& each : shown_percentiles) {
    add(std::string(each.name) + " until acknowledged", false,
        [&each](auto&, auto& of) { return latency_text(seconds_until_acknowledged(of, each.share)); });
  }
  for (const named_percentile& each : shown_percentiles) {
    add(std::string(each.name) + " until read", true,
        [&each](auto& run, auto& of) { return latency_text(seconds_until_read(run, of, each.share)); });
  }
  add("compression ratio", false, [](auto& run, auto& of) {
    const auto ratio = compression_ratio(run, of);
    return ratio ? number_text(*ratio) : "-";
  });
  add("failed", false, [](auto& run, auto&) { return count_text(run.records.failed); });
  add("lost", true, [](auto& run, auto&) { return count_text(run.records.lost + run.records.truncated); });
  add("generator's cores", false, [](auto&, auto& of) { return cores_text(of); });

  std::vector<text_row> settings = different_settings(runs);
  settings.insert(settings.begin(), rows[0]);
  settings[0][0] = "different settings";
  return aligned(std::move(rows)) + (settings.size() > 1 ? '\n' + aligned(std::move(settings), false) : "") + verdicts;
}

std::string settings_text(const std::vector<std::pair<std::string, std::string>>& settings) {
  std::vector<text_row> rows;
  rows.reserve(settings.size());
  for (const auto& [name, value] : settings) rows.push_back({name, value});
  return aligned(std::move(rows), false);
}

}  // namespace kafka::bench
