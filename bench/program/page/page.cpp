// SPDX-License-Identifier: Apache-2.0
#include "bench/program/page/page.hpp"

#include <stdexcept>

#include "base/syntax/iso_time.hpp"
#include "bench/program/page/markup.hpp"
#include "bench/program/page/page_style.hpp"
#include "bench/program/page/run_charts.hpp"
#include "bench/program/page/run_tables.hpp"
#include "bench/program/result/bottlenecks.hpp"
#include "bench/program/result/verdict.hpp"
#include "bench/program/units.hpp"

namespace kafka::bench {
namespace html {
namespace {

/// `2026-11-24 08:15 UTC`; empty unless it is between 1970 and 9999.
std::string start_text(std::int64_t milliseconds) {
  if (milliseconds <= 0 || milliseconds >= 253'402'300'800'000) return {};
  std::string time;
  append_iso_time(time, milliseconds);
  return time.substr(0, 10) + ' ' + time.substr(11, 5) + " UTC";
}

std::string origin(const run_result& run) {
  std::string out;
  for (const std::string& each : {start_text(run.started_ms), run.program, run.id.empty() ? "" : "run " + run.id,
                                  run.processes > 1 ? count_text(run.processes) + " processes" : ""}) {
    if (!each.empty()) out += text_element("li", each);
  }
  for (const std::string& each : cluster_texts(run.cluster)) out += text_element("li", each);
  return element("ul", out, "origin");
}

/// `heading` is markup.
std::string verdict_card(const run_result& run, const std::string& heading) {
  const verdict found = judge(run);
  std::string out = heading + element("p", found.passed ? "&#10003; Passed" : "&#10007; Not passed", "badge") +
                    text_element("p", found.headline, "headline");
  std::string findings;
  for (const std::string& each : found.findings) findings += text_element("li", each);
  if (!findings.empty()) out += element("ul", findings, "findings");
  return element("section", out, found.passed ? "verdict passed" : "verdict failed") + '\n';
}

std::string report_body(std::span<const run_result> runs) {
  const run_result& run = runs.front();
  return origin(run) + verdict_card(run, "") + key_figures(run) + search_chart(runs) +
         element("div", latency_table(run) + accounts_table(runs), "columns") + charts_over_time(runs) +
         percentile_chart(runs) + phase_table(run, "") + broker_table(run, "") + settings_table(runs);
}

std::string comparison_body(std::span<const run_result> runs) {
  std::string verdicts;
  std::string details;
  for (std::size_t index = 0; index < runs.size(); ++index) {
    const run_result& run = runs[index];
    const std::string name = run_label(runs, index);
    verdicts += verdict_card(run, text_element("h2", name, "run " + colour(index)) + origin(run));
    details += phase_table(run, " of " + name) + broker_table(run, " of " + name);
  }
  const std::string caution = different_partitions_text(runs);
  return (caution.empty() ? "" : text_element("p", caution)) + element("div", verdicts, "columns") +
         comparison_table(runs) + accounts_table(runs) + search_chart(runs) + charts_over_time(runs) +
         percentile_chart(runs) + details + settings_table(runs);
}

}  // namespace
}  // namespace html

std::string html_report(std::span<const run_result> runs) {
  if (runs.empty() || runs.size() > compared_runs_max) {
    throw std::invalid_argument("a report shows 1 to " + std::to_string(compared_runs_max) + " runs, not " +
                                std::to_string(runs.size()));
  }
  std::string title = runs.size() == 1 ? runs.front().title : "Comparison of " + std::to_string(runs.size()) + " runs";
  if (title.empty()) title = "Kafka load test";
  const std::string body = runs.size() == 1 ? html::report_body(runs) : html::comparison_body(runs);
  return R"(<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'">
<meta name="viewport" content="width=device-width, initial-scale=1">
)" + html::text_element("title", title) +
         html::element("style", html::page_style) + "\n</head>\n" +
         html::element("body", html::element("main", html::text_element("h1", title) + body)) + "\n</html>\n";
}

}  // namespace kafka::bench
