// SPDX-License-Identifier: Apache-2.0
// failure_policy::letter_allowance, and the size and linger of dead letters, in the loops of share consumers.
#include <algorithm>
#include <atomic>
#include <thread>

#include "fake/share_policy_loop.hpp"
#include "support/wait_until.hpp"

namespace kafka::test {
namespace {

/// Thirty jobs, with one attempt for each.
struct thirty_jobs : policy_loop {
  thirty_jobs() {
    cluster.append("t", 0, std::vector(29, fake_record{.value = "v"}));
    policy.attempts = 1;
    write_letters();
    stops_at_decision = false;
  }
  /// Runs the loop until `script` has returned on another thread.
  error run_during(const std::function<void(const acquired_record&)>& handler, const std::function<void()>& script) {
    start();
    const std::jthread watch([&] {
      script();
      stop();
    });
    return run(handler);
  }
  static void pass(std::chrono::milliseconds time) {
    (void)wait_until([] { return false; }, time);
  }
  void await_end() const {
    (void)wait_until([&] { return state().start_offset == 30; }, 30s);
  }
};

TEST_CASE_METHOD(thirty_jobs, "in an outage a share loop writes ten letters, and keeps the other records locked") {
  std::atomic<int> log_lines = 0;
  log = [&](log_level level, std::string_view text) {
    if (level == log_level::error && text.find("letter_allowance") != std::string_view::npos) ++log_lines;
  };
  std::atomic<bool> is_mended = false;
  const auto handle = [&](const acquired_record& job) {
    if (!is_mended) poison(job);
  };
  std::vector<std::size_t> letter_counts;
  std::vector<job_state> held;
  std::vector<stall> stalls;
  std::vector<stall> later_stalls;
  REQUIRE_FALSE(run_during(handle, [&] {
    pass(9s);
    letter_counts.push_back(letters().size());
    pass(40s);
    letter_counts.push_back(letters().size());
    held = state().records;
    stalls = metrics().stalls;
    is_mended = true;
    await_end();
    pass(1s);
    later_stalls = metrics().stalls;
  }));
  CHECK(letter_counts.at(0) == 10);
  CHECK(letter_counts.at(1) >= 13);
  CHECK(letter_counts.at(1) <= 14);
  CHECK(std::cmp_equal(std::ranges::count(held, job_state{job_status::acquired, 1}), 30 - letter_counts.at(1)));
  REQUIRE(stalls.size() == 1);
  CHECK(stalls[0].partition == topic_partition{"t", 0});
  CHECK(later_stalls.empty());
  CHECK(log_lines == 1);
  CHECK(state().start_offset == 30);
  CHECK(letters().size() == letter_counts.at(1));
  CHECK_FALSE(close());
}

TEST_CASE_METHOD(thirty_jobs, "without on_error, a share loop logs each letter, but only one retry a second") {
  has_error_handler = false;
  std::atomic<std::size_t> lines = 0;
  log = [&](log_level, std::string_view text) {
    if (text.find(" at offset ") != std::string_view::npos) ++lines;
  };
  REQUIRE_FALSE(run_during(poison, [] { pass(4s); }));
  CHECK(letters().size() == 10);
  CHECK(attempts.size() > 100);
  CHECK(lines > 10 + 10);
  CHECK(lines <= 10 + 14);
}

TEST_CASE_METHOD(thirty_jobs, "each record that a share loop processes allows one more letter") {
  policy.letter_allowance = 1;
  policy.backoff_max = 1h;
  const bool accepts = GENERATE(false, true);
  const auto handle = [&](const acquired_record& job) {
    if (job.offset() % 2 == 0) poison(job);
    if (accepts) job.accept();
  };
  REQUIRE_FALSE(run_during(handle, [&] { await_end(); }));
  CHECK(letters().size() == 15);
}

TEST_CASE_METHOD(thirty_jobs, "the good jobs that are done while bad ones back off allow their letters") {
  policy.attempts = 3;
  policy.backoff = 500ms;
  policy.backoff_max = 1h;
  const auto handle = [&](const acquired_record& job) {
    if (job.offset() % 2 == 0) poison(job);
  };
  REQUIRE_FALSE(run_during(handle, [&] { await_end(); }));
  CHECK(letters().size() == 15);
}

TEST_CASE_METHOD(thirty_jobs, "a bad job whose first attempt was another member's also reserves its letter") {
  REQUIRE(member().poll(30s).size() == 30);
  policy.attempts = 4;
  policy.backoff = 500ms;
  policy.backoff_max = 1h;
  const auto handle = [&](const acquired_record& job) {
    if (job.offset() % 2 == 0) poison(job);
  };
  REQUIRE_FALSE(run_during(handle, [&] { await_end(); }));
  CHECK(attempts.at(0) == 2);
  CHECK(letters().size() == 15);
}

TEST_CASE_METHOD(thirty_jobs, "a rejection needs no allowance, but a release does") {
  const decision what = GENERATE(decision::reject, decision::release);
  REQUIRE_FALSE(run_during([&](const acquired_record& job) { (void)job.decide(what); }, [] { pass(9s); }));
  CHECK(letters().size() == (what == decision::reject ? 30 : 10));
}

TEST_CASE_METHOD(thirty_jobs, "a share record that is held back backs off even if its policy retries at once") {
  policy.backoff = 0ms;
  REQUIRE_FALSE(run_during(poison, [] { pass(1s); }));
  CHECK(attempts.size() <= 10 + (20 * 4));
}

TEST_CASE("a share loop that ends releases a record that it holds back, or saves what may be its last delivery") {
  const bool may_be_last = GENERATE(false, true);
  policy_loop jobs(5, may_be_last ? 1 : 0);
  if (may_be_last) jobs.hide_limit();
  jobs.policy = {.attempts = 1, .backoff = 1min, .letter_allowance = 0};
  jobs.write_letters();
  jobs.stop_at_problem = true;
  std::atomic<bool> was_held_back = false;
  jobs.log = [&](log_level, std::string_view text) {
    if (text.find("letter_allowance") != std::string_view::npos) was_held_back = true;
  };
  REQUIRE_FALSE(jobs.run(poison));
  REQUIRE_FALSE(jobs.close());
  CHECK(was_held_back);
  CHECK(jobs.letters().size() == (may_be_last ? 1 : 0));
  CHECK(steady_clock::now() - jobs.times.at(0) < 2s);
  if (!may_be_last) CHECK(jobs.state().records == std::vector{job_state{job_status::available, 1}});
  CHECK(jobs.metrics().stalls.empty());
}

TEST_CASE("a share loop writes a letter of 2 MB, and does not wait for linger") {
  policy_loop jobs;
  jobs.cluster.create_topic("large", 1, {.configs = {{"max.message.bytes", "9000000"}}});
  jobs.cluster.append("t", 0, {{.value = std::string(2'000'000, 'v')}});
  jobs.writer = producer({.bootstrap_servers = jobs.cluster.bootstrap_servers(), .linger = 20s});
  jobs.policy = {.attempts = 1, .dead_letters = dead_letters_to(jobs.writer, "large")};
  jobs.stops_at_decision = false;
  REQUIRE_FALSE(jobs.run([&](const acquired_record& job) {
    if (job.offset() == 1) jobs.stop();
    poison(job);
  }));
  CHECK(steady_clock::now() - jobs.times.at(0) < 5s);
  CHECK(jobs.cluster.records("large", 0).size() == 2);
}

}  // namespace
}  // namespace kafka::test
