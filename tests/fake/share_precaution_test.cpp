// SPDX-License-Identifier: Apache-2.0
// The dead letter that saves a share record which is retried on its last delivery, where a crash would lose it.
#include <cstddef>
#include <cstdint>
#include <vector>

#include "fake/share_policy_loop.hpp"

namespace kafka::test {
namespace {

enum class retry_cause : std::uint8_t { outage, attempts_left, no_allowance };

/// A job that the policy retries.
struct retried_job : policy_loop {
  explicit retried_job(int used_deliveries) : policy_loop(5, used_deliveries) {
    if (cause == retry_cause::attempts_left) policy.attempts = 20;
    if (cause == retry_cause::no_allowance) policy = {.attempts = 1, .letter_allowance = 0};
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
  CHECK(job.letters_at_calls(drop) == letter_counts{0, 1, 1, 1});
  REQUIRE(job.letters().size() == 1);
  CHECK_THAT(header_of(job.letters()[0], "__dlq.errors.message"), Catch::Matchers::Contains("poison"));
}

TEST_CASE("a record that has a delivery left is retried without a letter") {
  retried_job job(3);
  if (GENERATE(false, true)) job.hide_limit();
  CHECK(job.letters_at_calls() == letter_counts{0, 0, 0, 0});
  CHECK(job.letters().empty());
}

TEST_CASE("the letter of a retried last delivery is written again after a failure, which on_error gets") {
  retried_job job(4);
  const auto refuse = [](fake_request& request) { return request.fail(broker_errc::topic_authorization_failed); };
  job.cluster.control(api_key::produce, refuse, 1);
  CHECK(job.letters_at_calls() == letter_counts{0, 0, 1, 1});
  REQUIRE(job.problems.size() == 3);
  CHECK(job.problems[0] == broker_errc::topic_authorization_failed);
  CHECK(job.state().start_offset == 1);
}

TEST_CASE("a last delivery that is given up after its retries gets no second letter") {
  policy_loop job(5, 4);
  job.policy.attempts = 7;
  job.write_letters();
  REQUIRE_FALSE(job.run(poison));
  CHECK(job.attempts == std::vector{5, 6, 7});
  CHECK(job.letters().size() == 1);
  CHECK(job.state().start_offset == 1);
}

}  // namespace
}  // namespace kafka::test
