// SPDX-License-Identifier: Apache-2.0
#include "client/share/share_failure_rules.hpp"

#include <map>
#include <stdexcept>
#include <string>

#include "support/catch.hpp"

namespace kafka::client {
namespace {

/// One character for each delivery_stage, from `first` to `last`: re`j`ected, `r`eleased, released after a `b`ackoff,
/// kept for the `n`ext or the `s`ame attempt or for the next l`o`op, or a `L`etter and a rejection, or a `l`etter and a
/// release.
std::string fates(policy_decision verdict, member_phase phase, bool has_letters) {
  const std::map<record_action, char> signs{{record_action::reject, 'j'},
                                            {record_action::release, 'r'},
                                            {record_action::release_after_backoff, 'b'},
                                            {record_action::keep_for_next_attempt, 'n'},
                                            {record_action::keep_for_same_attempt, 's'},
                                            {record_action::keep_for_next_loop, 'o'},
                                            {record_action::letter_then_reject, 'L'},
                                            {record_action::letter_then_release, 'l'}};
  std::string out;
  for (const delivery_stage stage : {delivery_stage::first, delivery_stage::early, delivery_stage::next_may_be_last,
                                     delivery_stage::may_be_last, delivery_stage::last})
    out += signs.at(action_for(verdict, stage, phase, has_letters));
  return out;
}

TEST_CASE("a delivery counts as the last by the brokers' limit, and as a possible last one by the lowest limit") {
  using enum delivery_stage;
  const auto [configured, confirmed, deliveries, stage] =
      GENERATE(table<int, int, int, delivery_stage>({{0, 5, 1, first},
                                                     {0, 5, 3, early},
                                                     {0, 5, 4, next_may_be_last},
                                                     {0, 5, 5, last},
                                                     {0, 5, 6, last},
                                                     {0, 0, 1, next_may_be_last},
                                                     {0, 0, 2, may_be_last},
                                                     {0, 0, 9, may_be_last},
                                                     {3, 0, 3, last},
                                                     {3, 5, 3, may_be_last},
                                                     {5, 3, 3, last}}));
  delivery_limit limit(configured);
  limit.confirm(confirmed);
  CHECK(limit.stage_of(deliveries) == stage);
}

TEST_CASE("a failure policy releases no share record whose delivery may be the last without its letter") {
  using enum policy_decision;
  using enum member_phase;
  CHECK(fates(retry, running, true) == "bnnnn");
  CHECK(fates(retry, stopping, true) == "bnnnL");
  CHECK(fates(retry, stopping, false) == "bnnnn");
  CHECK(fates(wait, running, true) == "sssss");
  CHECK(fates(wait, stopping, true) == "ssssL");
  CHECK(fates(end_loop, running, true) == "rrooL");
  CHECK(fates(end_loop, running, false) == "rrroo");
  CHECK(fates(defer, stopping, true) == "bbboL");
  CHECK(fates(defer, closed, true) == "bbblL");
  CHECK(fates(defer, closed, false) == "bbboo");
  CHECK(fates(dead_letter, running, true) == "LLLLL");
  CHECK(fates(reject, running, false) == "jjjjj");
  CHECK(fates(redeliver, running, false) == "bbbbb");
}

TEST_CASE("by default, a share record gets as many attempts as its group allows deliveries") {
  const auto [attempts, limit, last_attempt] = GENERATE(table<int, int, int>({{0, 3, 3}, {0, 0, 5}, {7, 3, 7}}));
  const failure_policy policy{.attempts = attempts, .dead_letters = {"failed"}};
  letter_allowance allowance(policy);
  const record_view record;
  const letter_cause cause{std::make_exception_ptr(std::runtime_error("poison")), {}};
  const int expected = delivery_limit(limit).expected();
  const auto verdict_at = [&](int attempt) {
    return judge_unfinished({record, handler_end::failed, cause, attempt}, policy, allowance, expected,
                            member_phase::running)
        .verdict;
  };
  CHECK(verdict_at(last_attempt - 1) == policy_decision::retry);
  CHECK(verdict_at(last_attempt) == policy_decision::dead_letter);
}

}  // namespace
}  // namespace kafka::client
