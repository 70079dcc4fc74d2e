// SPDX-License-Identifier: Apache-2.0
// The dead letter that saves a share record which is retried on its last delivery, where a crash would lose it.
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>
#include <thread>
#include <vector>

#include "fake/share_policy_loop.hpp"
#include "support/wait_until.hpp"

namespace kafka::test {
namespace {

enum class retry_cause : std::uint8_t { outage, attempts_left, no_allowance };

/// A job that the policy retries.
struct retried_job : policy_loop {
  explicit retried_job(int used_deliveries) : policy_loop(5, used_deliveries) {
    if (cause == retry_cause::attempts_left) policy.attempts = 20;
    if (cause == retry_cause::no_allowance) policy = {.attempts = 1, .letter_allowance = 0};
    policy.backoff = policy.backoff_max = 500ms;
    write_letters();
  }
  /// Runs until the job's fourth call has succeeded. Returns how many letters existed at each call.
  std::vector<std::size_t> letters_at_calls(const std::function<void()>& in_second_call = [] {}) {
    std::vector<std::size_t> counts;
    REQUIRE_FALSE(run([&](const acquired_record& job) {
      counts.push_back(letters().size());
      if (counts.size() == 2) in_second_call();
      if (counts.size() == 4) return stop();
      if (cause == retry_cause::outage) throw error(client_errc::timed_out, "poison");
      poison(job);
    }));
    return counts;
  }

  const retry_cause cause = GENERATE(retry_cause::outage, retry_cause::attempts_left, retry_cause::no_allowance);
};

using letter_counts = std::vector<std::size_t>;

TEST_CASE("a record that fails on its last delivery has one letter before it is retried") {
  retried_job job(4);
  if (GENERATE(false, true)) job.hide_limit();
  const bool loses_lock = GENERATE(false, true);
  const auto drop = [&] {
    if (loses_lock) job.cluster.drop_connections(1);
  };
  std::atomic<int> lines = 0;
  job.log = [&](log_level level, std::string_view text) {
    if (level == log_level::error && text.ends_with("is saved in the dead-letter topic failed")) ++lines;
  };
  CHECK(job.letters_at_calls(drop) == letter_counts{0, 1, 1, 1});
  (void)job.close();
  CHECK(lines == 1);
  REQUIRE(job.letters().size() == 1);
  CHECK_THAT(header_of(job.letters()[0], "__dlq.errors.message"), Catch::Matchers::Contains("poison"));
}

TEST_CASE("a kept record that the group delivers again is processed once, and has one letter") {
  // A new leader knows only of released deliveries, so it makes the last one again.
  const bool moves_leader = GENERATE(false, true);
  policy_loop job(moves_leader ? 5 : 10, 4, 2);
  if (!moves_leader) job.hide_limit();
  const std::int32_t leader = job.cluster.leader("t", 0);
  const std::int32_t other_node = leader == 1 ? 2 : 1;
  job.write_letters();
  job.policy.backoff = job.policy.backoff_max = 3s;
  job.stops_at_decision = false;
  std::atomic<int> successes = 0;
  const auto handle = [&](const acquired_record&) {
    if (job.attempts.size() == 1 && moves_leader) job.cluster.move_leader("t", 0, other_node);
    if (job.attempts.size() == 1 && !moves_leader) job.cluster.drop_connections(leader);
    if (job.attempts.size() <= 2) throw error(client_errc::timed_out);
    ++successes;
  };
  job.start();
  const std::jthread watch([&] {
    (void)wait_until([&] { return successes > 1; }, 20s);
    job.stop();
  });
  REQUIRE_FALSE(job.run(handle));
  const int redelivery = moves_leader ? 5 : 6;
  CHECK(job.attempts == std::vector{5, redelivery, redelivery});
  CHECK(job.letters().size() == 1);
  CHECK(job.state().start_offset == 1);
}

TEST_CASE("closing reports no loss for a record in its handler that already has its letter") {
  policy_loop job(5, 4);
  job.write_letters();
  job.policy.backoff = job.policy.backoff_max = 500ms;
  error closed = client_errc::invalid_state;
  std::jthread closer;
  bool is_closing = false;
  const auto handle = [&](const acquired_record&) {
    if (job.attempts.size() == 1) throw error(client_errc::timed_out);
    if (job.is_asynchronous) {
      is_closing = true;
      job.asynchronous->async_close(closed, [&](boost::system::error_code) { is_closing = false; });
    } else {
      closer = std::jthread([&] { closed = job.close(); });
    }
  };
  (void)job.run(handle, /*awaits_token=*/true);
  while (is_closing) job.context.run_one();
  if (closer.joinable()) closer.join();
  CHECK(job.attempts.size() == 2);
  CHECK(closed == error());
  CHECK(job.letters().size() == 1);
}

TEST_CASE("a record that has a delivery left is retried without a letter") {
  retried_job job(3);
  if (GENERATE(false, true)) job.hide_limit();
  CHECK(job.letters_at_calls() == letter_counts{0, 0, 0, 0});
  CHECK(job.letters().empty());
}

TEST_CASE("the letter of a retried last delivery is written again after a failure, which is logged") {
  retried_job job(4);
  const auto refuse = [](fake_request& request) { return request.fail(broker_errc::topic_authorization_failed); };
  job.cluster.control(api_key::produce, refuse, 1);
  std::atomic<int> lines = 0;
  job.log = [&](log_level, std::string_view text) {
    if (text.find("could not be saved in the dead-letter topic failed") != std::string_view::npos) ++lines;
  };
  CHECK(job.letters_at_calls() == letter_counts{0, 0, 1, 1});
  CHECK_FALSE(job.close());
  CHECK(lines == 1);
  REQUIRE(job.problems.size() == 3);
  CHECK_THAT(job.problems[0].message(), Catch::Matchers::Contains("poison"));
  CHECK(job.state().start_offset == 1);
}

TEST_CASE("a slow letter delays neither the retries of a last delivery nor the stop") {
  retried_job job(4);
  job.cluster.control(api_key::produce, [](fake_request& request) { return request.delay(20s); });
  CHECK(job.letters_at_calls() == letter_counts{0, 0, 0, 0});
  CHECK(steady_clock::now() - job.times.at(0) < 10s);
  CHECK(job.state().start_offset == 1);
}

TEST_CASE("a last delivery that is given up after its retries gets no second letter") {
  policy_loop job(5, 4);
  job.policy.attempts = 7;
  job.write_letters();
  const std::chrono::milliseconds delay = GENERATE(0s, 3s);
  job.cluster.control(api_key::produce, [delay](fake_request& request) { return request.delay(delay); });
  REQUIRE_FALSE(job.run(poison));
  CHECK(job.problems.size() == 3);
  CHECK(job.problems.back() == client_errc::handler_failed);
  CHECK(job.attempts == std::vector{5, 6, 7});
  CHECK(job.letters().size() == 1);
  CHECK(job.state().start_offset == 1);
}

}  // namespace
}  // namespace kafka::test
