// SPDX-License-Identifier: Apache-2.0
#include "bench/program/page/page.hpp"

#include <algorithm>
#include <limits>
#include <sstream>
#include <stdexcept>

#include "base/syntax/utf8.hpp"
#include "bench/program/result/verdict.hpp"
#include "support/catch.hpp"

using Catch::Matchers::Contains;
using kafka::bench::html_report;
using kafka::bench::phase_kind;
using kafka::bench::run_result;

namespace {

/// Adds a phase of 4 s in which two groups read every record after twice the time until its acknowledgement.
void add_phase(run_result& run, phase_kind kind, std::uint64_t rate, std::uint64_t milliseconds) {
  kafka::bench::phase made{.kind = kind,
                           .start = static_cast<double>(run.timeline.size()),
                           .seconds = 4,
                           .rate = static_cast<double>(rate),
                           .due = 4 * rate,
                           .acknowledged = 4 * rate,
                           .read = 8 * rate};
  kafka::bench::interval second{.seconds = 1, .due = rate, .acknowledged = rate, .read = 2 * rate};
  second.until_acknowledged.add(milliseconds * 1'000'000, rate);
  second.until_read.add(milliseconds * 2'000'000, 2 * rate);
  for (int count = 0; count < 4; ++count) {
    run.timeline.push_back(second);
    made.until_acknowledged.merge(second.until_acknowledged);
    made.until_read.merge(second.until_read);
  }
  made.brokers[7] = {.address = "one:9092", .records = 4 * rate, .produce_time = made.until_acknowledged};
  run.phases.push_back(made);
  run.records.due += made.due;
  run.records.acknowledged += made.acknowledged;
  run.records.read += made.read;
}

run_result healthy_run(std::string title = "healthy") {
  run_result run{.title = std::move(title),
                 .started_ms = 1'795'508'130'000,
                 .settings = {{"acks", "all"}, {"linger.ms", "5"}},
                 .record_bytes = 100,
                 .groups = 2};
  add_phase(run, phase_kind::warm_up, 500, 9);
  add_phase(run, phase_kind::measure, 1500, 3);
  return run;
}

std::string page_of(const run_result& run) {
  return html_report({&run, 1});
}

/// From the first `begin` up to the next `end`; empty if there is none.
std::string part_of(const std::string& text, const std::string& begin, const std::string& end) {
  const std::size_t found = text.find(begin);
  if (found == std::string::npos) return {};
  const std::size_t from = found + begin.size();
  return text.substr(from, text.find(end, from) - from);
}

std::string card_of(const std::string& page, const std::string& title) {
  return part_of(page, "<h2>" + title + "</h2>", "</section>");
}

std::size_t occurrences(const std::string& text, const std::string& wanted) {
  std::size_t count = 0;
  for (std::size_t at = text.find(wanted); at != std::string::npos; at = text.find(wanted, at + 1)) ++count;
  return count;
}

/// The path data of the line with these classes.
std::string path_of(const std::string& card, const std::string& classes) {
  return part_of(part_of(card, "<g class=\"" + classes + "\">", "</g>"), " d=\"", "\"");
}

/// The values of a line, as a reader would take them from an axis from 0 to `top`.
std::vector<long> values_of(const std::string& card, const std::string& classes, long top) {
  std::istringstream path(path_of(card, classes));
  std::vector<long> values;
  char command = 0;
  for (long x = 0, y = 0; path >> command >> x >> y;) values.push_back(((10'000 - y) * top + 5000) / 10'000);
  return values;
}

}  // namespace

TEST_CASE("the page of a run has its verdict, figures, brokers and settings, and loads nothing") {
  const run_result run = healthy_run();
  const std::string page = page_of(run);
  CHECK_THAT(page, Contains("Passed") && Contains(judge(run).headline) && Contains("2026-11-24 08:15 UTC"));
  CHECK_THAT(card_of(page, "Latency"), Contains("<td>p99</td><td>3 ms</td><td>6 ms</td>"));
  CHECK_THAT(card_of(page, "Records"),
             Contains("<td>due</td><td>8,000</td>") && Contains("<td>read</td><td>16,000</td>"));
  CHECK_THAT(card_of(page, "Brokers"), Contains("one:9092</td><td>6,000</td>"));
  CHECK_THAT(card_of(page, "Settings"), Contains("<td>acks</td><td>all</td>"));
  CHECK_THAT(card_of(page, "Throughput"), Contains(">warm-up<") && Contains(">measure<"));
  CHECK(card_of(page, "Phases").empty());
  CHECK(card_of(page, "Latency against rate").empty());
  CHECK_THAT(page, Contains("Content-Security-Policy\" content=\"default-src 'none'"));
  for (const char* loading : {"<script", "src=", "href=", "url(", "@import"}) CHECK_THAT(page, !Contains(loading));
}

TEST_CASE("the page shows a stall as no throughput, a gap in the latency and a backlog") {
  run_result run = healthy_run();
  run.timeline[5] = {.seconds = 1, .due = 1500, .failed = 200, .unsent = 100};
  run.timeline[6].acknowledged += 1200;
  run.timeline[7].read += 2400;
  const std::string page = page_of(run);
  const std::string throughput = card_of(page, "Throughput");
  REQUIRE_THAT(throughput, Contains(">3k<"));
  CHECK(values_of(throughput, "c0", 3000) == std::vector<long>{500, 500, 500, 500, 1500, 0, 2700, 1500});
  CHECK(values_of(throughput, "c1 dashed", 3000) == std::vector<long>{500, 500, 500, 500, 1500, 0, 1500, 2700});
  CHECK(values_of(throughput, "c3 dotted", 3000) == std::vector<long>{0, 0, 0, 0, 0, 200, 0, 0});
  const std::string latency = path_of(card_of(page, "Latency until read"), "c0");
  CHECK(occurrences(latency, "M") == 2);
  CHECK(occurrences(latency, "L") == 5);
  const std::string backlog = card_of(page, "Backlog");
  REQUIRE_THAT(backlog, Contains(">2.5k<"));
  CHECK(values_of(backlog, "c0", 2500) == std::vector<long>{0, 0, 0, 0, 0, 0, 1200, 0, 0});
  CHECK(values_of(backlog, "c1 dashed", 2500) == std::vector<long>{0, 0, 0, 0, 0, 0, 0, 2400, 0});
}

TEST_CASE("the page explains an acknowledged rate below the sustained one") {
  run_result run = healthy_run();
  const auto explanation = Contains("still on their way");
  CHECK_THAT(page_of(run), !explanation);
  kafka::bench::phase& measured = run.phases.back();
  measured.acknowledged -= 100;
  CHECK_THAT(page_of(run),
             Contains("<dd>1,475</dd>") && Contains("below the sustained 1,500 records/s") && explanation);

  SECTION("but not if the gap is too small to be shown") {
    measured.acknowledged = measured.due - 1;
  }
  SECTION("but not if a record never arrived") {
    ++measured.due;
  }
  SECTION("but not flat out") {
    measured.rate = 0;
  }
  SECTION("but not for one of two processes") {
    run.processes = 2;
  }
  CHECK_THAT(page_of(run), !explanation);
}

TEST_CASE("the page draws no spike for a very short last interval") {
  run_result run = healthy_run();
  run.timeline.push_back({.seconds = 1e-6, .acknowledged = 300});
  CHECK(values_of(card_of(page_of(run), "Throughput"), "c0", 2000).back() == 1800);
}

TEST_CASE("the page shows a percentile among the records that never arrived as never") {
  run_result run = healthy_run();
  run.limits = {{.share = 0.999, .seconds = 0.05}};
  CHECK_THAT(card_of(page_of(run), "Latency by percentile"),
             Contains("limit: p99.9 until read 50 ms") && !Contains("never"));
  ++run.phases.back().due;
  const std::string page = page_of(run);
  CHECK_THAT(page, Contains("Not passed"));
  CHECK_THAT(card_of(page, "Latency"), Contains("<td>max</td><td class=\"bad\">never</td>"));
  const std::string curve = card_of(page, "Latency by percentile");
  CHECK_THAT(curve, Contains("y=\"4.50%\" dx=\"-7\" dy=\"4\" class=\"y bad\">never<"));
  CHECK(path_of(curve, "c0").ends_with("L10000 450"));
}

TEST_CASE("the page claims nothing about reading without groups or without all processes") {
  run_result run = healthy_run();
  SECTION("no groups") {
    run.groups = 0;
    CHECK_THAT(card_of(page_of(run), "Records"), !Contains("read") && !Contains("lost"));
  }
  SECTION("one of two processes") {
    run.processes = 2;
    CHECK_THAT(card_of(page_of(run), "Records"), Contains("<td>lost</td><td>unknown</td>"));
  }
  CHECK_THAT(page_of(run), Contains("until acknowledged") && !Contains("until read") &&
                               !Contains("waiting for the consumers") && !Contains("read per group"));
}

TEST_CASE("the page of a search tells accepted from rejected steps") {
  run_result run{.groups = 2, .limits = {{.seconds = 0.05}}, .searched = true};
  add_phase(run, phase_kind::warm_up, 100, 3);
  add_phase(run, phase_kind::search, 1000, 3);
  add_phase(run, phase_kind::search, 2000, 40);
  add_phase(run, phase_kind::measure, 1500, 5);
  const std::string page = page_of(run);
  const std::string steps = part_of(card_of(page, "Latency against rate"), "<g class=\"c0 thin\">", "</g>");
  CHECK(occurrences(steps, "<circle") == 2);
  CHECK(occurrences(steps, "cross") == 1);
  CHECK_THAT(part_of(steps, "<svg x=\"100.00%\"", "</svg>"), Contains("cross"));
  CHECK_THAT(card_of(page, "Phases"), Contains("<td>2,000</td><td class=\"bad\">over a limit</td>"));
}

TEST_CASE("a comparison overlays the runs and highlights only the settings that differ") {
  std::vector runs{healthy_run("before"), healthy_run("after")};
  runs[1].settings = {{"extra", "1"}, {"linger.ms", "5"}, {"acks", "1"}};
  runs[1].records.lost = 1;
  const std::string page = html_report(runs);
  CHECK_THAT(card_of(page, "Side by side"), Contains("before</th>") && Contains("after</th>") &&
                                                Contains(">passed</td><td class=\"bad\">not passed<"));
  CHECK_THAT(page, Contains("Lost after the acknowledgement"));
  CHECK(occurrences(page, "<h2>Brokers of ") == 2);
  const std::string throughput = card_of(page, "Throughput");
  for (const char* line : {"c0 dashed", "c1 dashed"}) CHECK(values_of(throughput, line, 2000).size() == 8);
  CHECK_THAT(throughput, Contains(">warm-up<"));
  CHECK_THAT(card_of(page, "Settings"), Contains("<td>linger.ms</td><td>5</td><td>5</td>") &&
                                            Contains("\"differs\">acks<") && Contains("\"differs\">extra<"));
  runs[1].phases[1].start = 2;
  CHECK_THAT(card_of(html_report(runs), "Throughput"), !Contains(">warm-up<"));
}

TEST_CASE("a page takes one to eight runs") {
  CHECK_THROWS_AS(html_report({}), std::invalid_argument);
  CHECK_THAT(html_report(std::vector(8, healthy_run())), Contains("Comparison of 8 runs"));
  CHECK_THROWS_AS(html_report(std::vector(9, healthy_run())), std::invalid_argument);
}

TEST_CASE("every text of a result stays text on the page") {
  const std::string text = std::string("<b x=\"'&") + '\0' + "\x1b\xC2\x9B\xFF\xC3\xA9\xE2\x82";
  run_result run = healthy_run(text);
  run.id = run.program = run.failure = run.phases.back().brokers[7].address = text;
  run.settings = {{text, text}};
  run.errors[text] = {1, text};
  run.searched = true;
  const std::string shown = "&#60;b x=&#34;&#39;&#38;\\x00\\x1b\\xc2\\x9b\\xff\xC3\xA9\\xe2\\x82";
  CHECK(occurrences(page_of(run), shown) == 9);
  for (const std::string& page : {page_of(run), html_report(std::vector(2, run))}) {
    CHECK(occurrences(page, "b x=") == occurrences(page, shown));
    CHECK(kafka::is_utf8(page));
  }
}

TEST_CASE("the page leaves out what a result does not have, and shows a single interval as a dot") {
  const std::string empty = page_of({});
  CHECK_THAT(empty, Contains("Nothing was measured.") && !Contains("<svg"));
  run_result run = healthy_run();
  run.timeline.resize(1);
  CHECK_THAT(part_of(card_of(page_of(run), "Throughput"), "<g class=\"c0\">", "</g>"), Contains("<circle"));
  run.phases.back() = {};
  CHECK_THAT(page_of(run), !Contains(">never<"));
}

TEST_CASE("the axes of the page fit rates below one per second, high rates and hours") {
  run_result run{.interval_seconds = 64};
  run.timeline.assign(run_result::intervals_max, {.seconds = 64, .acknowledged = 16});
  CHECK_THAT(card_of(page_of(run), "Throughput"), Contains(">0.25<") && Contains(">8<") && Contains("hours since"));
  run.timeline.back().acknowledged = 64 * 24'000'000ULL;
  CHECK_THAT(card_of(page_of(run), "Throughput"), Contains(">25M<"));
}

TEST_CASE("absurd numbers give a page of the usual size whose lines stay in their charts") {
  const double number = GENERATE(0.0, -1.0, 5e-324, 1e-30, 1.7e308, -1.7e308);
  const double seconds = GENERATE(1.0, 5e-324, 1.7e308);
  constexpr std::uint64_t most = std::numeric_limits<std::uint64_t>::max();
  run_result run = healthy_run();
  run.started_ms = std::numeric_limits<std::int64_t>::max();
  run.searched = true;
  run.interval_seconds = number;
  run.limits = {{.share = number, .seconds = number}, {.seconds = seconds}};
  for (auto& each : run.phases) {
    each.start = each.rate = each.cpu_seconds = number;
    each.seconds = seconds;
    each.due = most;
  }
  for (auto& each : run.timeline) {
    each.seconds = seconds;
    each.due = each.read = most;
    each.until_read.add(most);
    each.until_acknowledged.add(0, 1'000'000);
  }
  const std::string page = page_of(run);
  CHECK(page.size() < 50'000);
  for (const char* title : {"Throughput", "Latency until read", "Backlog", "Latency by percentile"}) {
    const std::string card = card_of(page, title);
    CHECK_THAT(card, !Contains(" x=\"-") && !Contains(" y=\"-") && !Contains("width=\"-"));
    const std::string path = path_of(card, "c0");
    CHECK_THAT(path, Contains("M") && !Contains("-"));
    CHECK(std::ranges::all_of(values_of(card, "c0", 10'000), [](long value) { return value >= 0; }));
  }
}
