// SPDX-License-Identifier: Apache-2.0
#include "bench/program/result/result_file.hpp"

#include <random>

#include "bench/program/files.hpp"
#include "bench/program/page/page.hpp"
#include "bench/program/result/summary.hpp"
#include "bench/program/result/verdict.hpp"
#include "support/catch.hpp"
#include "support/source_folder.hpp"

namespace kafka::bench {
namespace {

using Catch::Matchers::Contains;

/// Never change these files: they are what version 1 wrote, in a run of two processes.
std::string stored_part(int index) {
  return read_whole_file(source_folder() + "/tests/bench/results/version-1-part-" + std::to_string(index) + ".json",
                         1U << 20U);
}

/// Without the summary, whose sentences may change.
std::string figures_of(const std::string& json) {
  return json.substr(json.find("\"title\":"));
}

TEST_CASE("results of version 1 are read whole, and merge in any order") {
  for (const int index : {0, 1})
    CHECK(figures_of(result_json(parse_result(stored_part(index)))) == figures_of(stored_part(index)));
  const int first = GENERATE(0, 1);
  run_result run = parse_result(stored_part(first));
  CHECK(!run.is_complete());
  CHECK_THROWS_WITH(run.merge(run), Contains("a second time"));
  run.merge(parse_result(stored_part(1 - first)));
  CHECK(run.records == accounts{.due = 40, .acknowledged = 40, .read = 40});
  CHECK(run.main_phase()->until_read.count == 40);
  CHECK(judge(run).passed);
}

TEST_CASE("the range of a search and the clients of its phases are stored") {
  const run_result run{.phases = {{.clients = {4, 3}}}, .search = search_answer{900, 990, {4, 3}, true, false}};
  const run_result again = parse_result(result_json(run));
  CHECK((again.search == run.search && again.phases.at(0).clients == run.phases[0].clients));
}

TEST_CASE("timelines of different lengths are merged by time") {
  run_result run{.processes = 2, .timeline = std::vector<interval>(5, {.seconds = 1, .due = 10})};
  run.merge({.processes = 2, .indexes = {1}, .interval_seconds = 2, .timeline = {{.seconds = 2, .due = 1}}});
  REQUIRE(run.timeline.size() == 3);
  CHECK(run.timeline[0].due == 21);
  CHECK(run.timeline[2].seconds == 1);
}

TEST_CASE("a title with quotes, control characters and invalid UTF-8 stays a valid JSON text") {
  CHECK(parse_result(result_json({.title = "\"\\\n\x01\xFFé"})).title == "\"\\\n\x01\xEF\xBF\xBDé");
}

TEST_CASE("a file that is no result of a known version is rejected with the reason") {
  const auto changed = [](const std::string& old, const std::string& now) {
    std::string text = stored_part(0);
    return parse_result(text.replace(text.find(old), old.size(), now));
  };
  CHECK_THROWS_WITH(parse_result(stored_part(0).substr(0, 500)), Contains("not JSON"));
  CHECK_THROWS_WITH(parse_result("[]"), Contains("not a result"));
  CHECK_THROWS_WITH(changed("\"version\":1", "\"version\":2"), Contains("has version 2"));
  CHECK_THROWS_WITH(changed("\"kind\":\"measure\"", "\"kind\":\"rest\""), Contains("phases: kind: expected"));
  CHECK_THROWS_WITH(changed("\"groups\":1", "\"groups\":-1"), Contains("groups: expected a number"));
  CHECK_THROWS_WITH(changed("\"indexes\":[0]", "\"indexes\":[2]"), Contains("indexes"));
}

TEST_CASE("a result with damaged numbers is rejected or shown") {
  std::mt19937 random(1);
  const std::string original = stored_part(0);
  int shown = 0;
  for (int round = 0; round < 300; ++round) {
    std::string text = original;
    const std::size_t at = text.find_first_of("0123456789", random() % text.size());
    if (at != std::string::npos) text.insert(at, std::array{"-", "9999999999999", "1e300", "0.", "1e-9"}[random() % 5]);
    try {
      run_result run = parse_result(text);
      run.merge(parse_result(stored_part(1)));
      shown += summary_text(run).empty() || html_report({&run, 1}).empty() ? 0 : 1;
    } catch (const std::invalid_argument&) {
    }
  }
  CHECK(shown > 50);
}

}  // namespace
}  // namespace kafka::bench
