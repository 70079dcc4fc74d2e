// SPDX-License-Identifier: Apache-2.0
#include "bench/program/result/verdict.hpp"

#include "bench/program/page/page.hpp"
#include "bench/program/result/summary.hpp"
#include "support/catch.hpp"

namespace kafka::bench {
namespace {

using Catch::Matchers::Contains;

/// 1,000 records per second for 10 s, acknowledged after 5 ms and read after 8 ms.
run_result steady_result() {
  run_result run{.record_bytes = 1000, .groups = 1};
  phase measured{
      .seconds = 10, .rate = 1000, .due = 10'000, .accepted = 10'000, .acknowledged = 10'000, .read = 10'000};
  measured.until_acknowledged.add(5'000'000, 10'000);
  measured.until_read.add(8'000'000, 10'000);
  measured.waiting.fill(5);
  for (const std::int32_t node : {1, 2, 3}) measured.brokers[node].produce_time.add(2'000'000, 100);
  run.phases.push_back(measured);
  return run;
}

/// By 5% of the rate.
void make_grow(phase::trend& queue) {
  for (std::size_t tenth = 0; tenth < queue.size(); ++tenth) queue[tenth] = 50.0 * static_cast<double>(tenth);
}

TEST_CASE("a rate is sustained, without findings, however long its constant queues are") {
  run_result run = steady_result();
  run.phases[0].waiting.fill(1500);
  run.phases[0].waiting[0] = 500;
  const verdict found = judge(run);
  CHECK(found.passed);
  CHECK(found.headline == "The rate of 1,000 records/s (1 MB/s) was sustained.");
  CHECK(found.findings.empty());
}

TEST_CASE("a phase that the disk budget has ended is not blamed on the cluster") {
  run_result run = steady_result();
  run.searched = GENERATE(false, true);
  run.failure = "it reached its disk budget";
  run.reached_disk_budget = true;
  run.phases[0].due += 100;
  CHECK(!judge(run).passed);
  CHECK_THAT(judge(run).headline, Contains("The disk budget ended"));
  CHECK_THAT(summary_text(run), !Contains("not sustained") && !Contains("waited for the brokers"));
}

TEST_CASE("a rate whose queue grows is not sustained, and the verdict says what was seen") {
  run_result run = steady_result();
  phase& measured = run.phases[0];
  make_grow(measured.waiting);
  std::string expected = "waited for the brokers";
  SECTION("the brokers") {}
  SECTION("a busy thread") {
    measured.busiest_thread = 0.97;
    expected = "The generator was short of CPU: its busiest thread used 97%";
  }
  SECTION("a thread that got no core") {
    measured.accepted -= 400;
    expected = "generator's own CPU";
  }
  SECTION("full buffers at the very end") {
    measured.accepted -= 400;
    measured.blocked = 0.04;
  }
  SECTION("a quota") {
    measured.brokers[2].throttle_ms = 4000;
    expected = "Broker 2 enforced a quota";
  }
  SECTION("one broker") {
    measured.brokers[3].produce_time.add(300'000'000, 200);
    expected = "Broker 3 was slow";
  }
  SECTION("the consumers") {
    std::swap(measured.waiting, measured.backlog);
    expected = "The consumers fell behind";
  }
  CHECK(!judge(run).passed);
  CHECK_THAT(summary_text(run), Contains("was not sustained") && Contains(expected));
}

TEST_CASE("a search says that its threads waited for a core only if they did so in a trial that failed") {
  run_result run = steady_result();
  run.searched = true;
  run.phases[0].cpu_wait = 0.4;
  run.phases.push_back({.rate = 1200, .given_up = true, .rejected = true, .cpu_wait = 0.02});
  CHECK_THAT(summary_text(run), !Contains("short of CPU"));
  run.phases[1].cpu_wait = 0.6;
  CHECK(judge(run).passed);
  CHECK_THAT(judge(run).findings.at(0), Contains("At 1,200 records/s") && Contains("waited for a core for 60%"));
}

TEST_CASE("a verdict names idle and unevenly loaded brokers, and a search does so in its headline") {
  run_result run = steady_result();
  for (const std::int32_t node : {1, 2, 3}) run.phases[0].brokers[node].records = 2500;
  CHECK(judge(run).findings.empty());
  run.phases[0].brokers[2].records = 5000;
  for (const std::int32_t node : {1, 2, 3, 4, 5, 6, 9}) run.cluster.brokers[node] = "host-" + std::to_string(node);
  CHECK_THAT(html_report({&run, 1}), Contains("by brokers 4 to 6, 9.") && Contains("host-9") &&
                                         Contains("broker 2 got up to 2 times as many records as brokers 1, 3."));
  run.searched = true;
  CHECK_THAT(judge(run).headline, Contains("Only 3 of 7 brokers"));
}

TEST_CASE("a comparison says so if the runs had different partitions") {
  std::vector runs(2, steady_result());
  runs[0].settings = runs[1].settings = {{"partitions per topic", "12"}};
  CHECK_THAT(comparison_text(runs), !Contains("partitions"));
  runs[1].settings[0].second = "30";
  for (const std::string& text : {comparison_text(runs), html_report(runs)})
    CHECK_THAT(text, Contains("different numbers of partitions per topic (A: 12; B: 30)"));
}

TEST_CASE("a generator that has used up its cores says how many machines twice the rate needs") {
  run_result run = steady_result();
  run.cores = 8;
  run.phases[0].rate = 0;
  run.phases[0].blocked = 1;
  run.phases[0].cpu_seconds = 72;
  run.phases[0].cpu_share = 0.9;
  CHECK_THAT(summary_text(run), Contains("For 2,000 records/s (2 MB/s), the generator needs about 3 machines with 8") &&
                                    !Contains("waited for the brokers"));
}

TEST_CASE("a queue that has recovered before the end does not fail a rate") {
  run_result run = steady_result();
  run.phases[0].waiting[8] = 450;
  CHECK(judge(run).passed);
}

TEST_CASE("the result of a search is its last accepted measurement") {
  run_result run = steady_result();
  run.searched = true;
  run.phases.push_back({.rate = 1200, .given_up = true, .rejected = true});
  CHECK(judge(run).passed);
  CHECK_THAT(judge(run).headline, Contains("rate is 1,000 records/s"));
}

TEST_CASE("a search passes only with a narrow range, and explains its upper end and not an overturned step") {
  run_result run = steady_result();
  run.searched = true;
  run.search = search_answer{.confirmed_rate = 1000, .failed_rate = 1100};
  for (const double rate : {250.0, 1100.0, 4000.0})
    run.phases.push_back({.rate = rate, .given_up = true, .rejected = true});
  CHECK(judge(run).passed);
  CHECK_THAT(summary_text(run), Contains("1,100 records/s (1.1 MB/s) failed repeatedly") && Contains("At 1,100") &&
                                    !Contains("At 250") && Contains("try more --producers"));
  run.search->enough_producers = run.search->enough_members = true;
  CHECK_THAT(summary_text(run), !Contains("may be the limit"));
  run.search->failed_rate = GENERATE(0.0, 4000.0);
  CHECK(!judge(run).passed);
  CHECK_THAT(judge(run).headline, Contains("inconclusive"));
}

TEST_CASE("lost records are called lost, and are no backlog of the consumers") {
  run_result run = steady_result();
  make_grow(run.phases[0].backlog);
  run.records.lost = 450;
  run.phases[0].until_read = {};
  run.phases[0].until_read.add(8'000'000, 9550);
  CHECK_THAT(summary_text(run),
             Contains("not sustained. 450 acknowledged records were lost") && !Contains("fell behind"));
}

TEST_CASE("records that only the readers got late are a finding") {
  run_result run = steady_result();
  run.phases[0].until_read.add(8'000'000'000);
  CHECK_THAT(judge(run).findings.at(0), Contains("the longest time until read was 8 s"));
}

TEST_CASE("a search does not confirm a rate whose measurement it gave up") {
  run_result run = steady_result();
  run.searched = run.phases[0].given_up = true;
  CHECK(!judge(run).passed);
  CHECK_THAT(summary_text(run), !Contains("The highest sustainable rate") && Contains("given up"));
}

TEST_CASE("records that never got through make the rate unsustained and the highest percentiles infinite") {
  run_result run = steady_result();
  run.phases[0].due += 50;
  CHECK(!judge(run).sustained);
  CHECK(seconds_until_read(run, run.phases[0], 0.99) == 0.008);
  CHECK(!seconds_until_read(run, run.phases[0], 0.999));
  CHECK_THAT(summary_text(run), Contains("never"));
}

TEST_CASE("a sustained run fails if it misses a limit, loses a record or is cut short") {
  run_result run = steady_result();
  run.limits = {{.seconds = 0.006, .until_acknowledged = true}, {.share = 1, .seconds = 0.008}};
  run.rate_min = 1000;
  REQUIRE(judge(run).passed);
  std::string expected;
  SECTION("latency") {
    run.limits[0].until_acknowledged = false;
    expected = "p99 until read was 8 ms, and may be 6 ms";
  }
  SECTION("rate") {
    run.rate_min = 1001;
    expected = "must be 1,001 records/s";
  }
  SECTION("a loss during the warm-up") {
    run.records.lost = 1;
    expected = "Lost after the acknowledgement: 1 record.";
  }
  SECTION("an error with control characters") {
    run.failure = "\x1b[2J";
    expected = "ended early: \\x1b[2J";
  }
  CHECK(!judge(run).passed);
  CHECK_THAT(summary_text(run), Contains(expected));
}

}  // namespace
}  // namespace kafka::bench
