// SPDX-License-Identifier: Apache-2.0
#include "client/progress/letter_allowance.hpp"

#include <chrono>
#include <vector>

#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

struct usual_allowance {
  /// Takes all letters that are left, or a thousand.
  int take_all() {
    int count = 0;
    while (count < 1000 && allowance.take(now)) ++count;
    return count;
  }

  letter_allowance allowance{failure_policy()};
  steady_time now = steady_time() + 1h;
  const error cause{client_errc::handler_failed, "the database is down"};
};

TEST_CASE_METHOD(usual_allowance, "each processed record gives back one of ten letters, and none is saved up") {
  allowance.on_processed(50);
  CHECK(take_all() == 10);
  allowance.on_processed();
  CHECK(take_all() == 1);
  allowance.on_processed(3);
  CHECK(take_all() == 3);
  allowance.on_processed(500);
  CHECK(take_all() == 10);
}

TEST_CASE_METHOD(usual_allowance, "each backoff_max gives back one letter, however often the allowance is asked") {
  REQUIRE(take_all() == 10);
  now += 9999ms;
  CHECK(take_all() == 0);
  now += 1ms;
  CHECK(take_all() == 1);
  now += 25s;
  CHECK(take_all() == 2);
  now += 5s;
  CHECK(take_all() == 1);
  now += 24h;
  CHECK(take_all() == 10);
}

TEST_CASE_METHOD(usual_allowance, "an earlier time from another thread neither gives nor takes letters") {
  REQUIRE(allowance.take(now));
  now -= 30s;
  CHECK(take_all() == 9);
  now += 39s;
  CHECK(take_all() == 0);
}

TEST_CASE("a policy sets the number of letters or lifts the limit, and a longer backoff replaces backoff_max") {
  const steady_time now = steady_time() + 1h;
  CHECK_FALSE(letter_allowance({.letter_allowance = 0}).take(now));

  letter_allowance unlimited({.letter_allowance = -1});
  for (int count = 0; count < 100; ++count) REQUIRE(unlimited.take(now));

  letter_allowance slow({.backoff = 60s, .letter_allowance = 1});
  CHECK(slow.take(now));
  CHECK_FALSE(slow.take(now + 59s));
  CHECK(slow.take(now + 60s));

  letter_allowance without_backoff({.backoff = 0ms, .backoff_max = 0ms, .letter_allowance = 1});
  CHECK(without_backoff.take(now));
  CHECK(without_backoff.take(now));
}

TEST_CASE_METHOD(usual_allowance, "a partition is stalled from its first held record until its last one is let go") {
  letter_allowance::hold first = allowance.hold_back({"t", 1}, cause, now);
  letter_allowance::hold second = allowance.hold_back({"t", 1}, client_errc::incompatible_record, now + 1s);
  first.reset();
  const std::vector<stall> stalls = allowance.stalls(now + 3s);
  REQUIRE(stalls.size() == 1);
  const auto& [partition, duration, last_error] = stalls[0];
  CHECK(partition == topic_partition{"t", 1});
  CHECK(duration == 3s);
  CHECK(last_error == client_errc::incompatible_record);
  second.reset();
  CHECK(allowance.stalls(now + 4s).empty());
}

TEST_CASE_METHOD(usual_allowance, "holding back is logged once a minute, with its cause and both remedies") {
  using Catch::Matchers::Contains;
  CHECK_FALSE(allowance.take_log_line());
  (void)allowance.hold_back({"t", 1}, cause, now);
  CHECK_THAT(allowance.take_log_line().value(), Contains("t-1") && Contains("the database is down") &&
                                                    Contains("classify") && Contains("letter_allowance"));
  (void)allowance.hold_back({"t", 2}, cause, now + 59s);
  CHECK_FALSE(allowance.take_log_line());
  (void)allowance.hold_back({"t", 3}, cause, now + 60s);
  CHECK_THAT(allowance.take_log_line().value(), Contains("t-3"));
}

TEST_CASE_METHOD(usual_allowance, "the log does not recommend classify for an incompatible record") {
  using Catch::Matchers::Contains;
  (void)allowance.hold_back({"t", 1}, client_errc::incompatible_record, now);
  CHECK_THAT(allowance.take_log_line().value(), Contains("malformed_record") && !Contains("classify"));
}

}  // namespace
}  // namespace kafka::client
