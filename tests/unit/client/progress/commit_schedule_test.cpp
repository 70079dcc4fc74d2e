// SPDX-License-Identifier: Apache-2.0
#include "client/progress/commit_schedule.hpp"

#include "support/catch.hpp"
#include "unit/start_time.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

struct scheduled_commits {
  scheduled_commits() {
    config.auto_commit = true;
    config.auto_commit_interval = 5s;
    config.loop_commit_interval = 1s;
    config.session_timeout = 45s;
  }
  /// Begins a loop that commits at `start`, and whose next commit is held back.
  void hold_a_commit() {
    schedule.begin_loop(true, start);
    REQUIRE(schedule.on_progress(true, start).commits);
    schedule.on_commit_sent(start);
    REQUIRE(schedule.on_progress(true, start + 1ms).wake_by == start + 1s);
  }

  const steady_time start = test::start;
  consumer_config config;
  commit_schedule schedule{config};
};

TEST_CASE_METHOD(scheduled_commits, "the first poll commits, and then the first one after each auto_commit_interval") {
  CHECK(schedule.take_periodic(start));
  CHECK_FALSE(schedule.take_periodic(start + 4999ms));
  CHECK(schedule.is_periodic_due(start + 5s));
  CHECK(schedule.take_periodic(start + 7s));
  CHECK_FALSE(schedule.is_periodic_due(start + 11999ms));
  CHECK(schedule.is_periodic_due(start + 12s));
}

TEST_CASE_METHOD(scheduled_commits, "without auto_commit, only a loop that commits has periodic commits") {
  config.auto_commit = false;
  CHECK_FALSE(schedule.is_periodic_due(start));
  schedule.begin_loop(false, start);
  CHECK_FALSE(schedule.is_periodic_due(start + 1h));
  CHECK_FALSE(schedule.on_progress(true, start + 1h).commits);
  schedule.end_loop(start + 1h);

  schedule.begin_loop(true, start + 2h);
  CHECK_FALSE(schedule.is_periodic_due(start + 2h + 4999ms));
  CHECK(schedule.is_periodic_due(start + 2h + 5s));
  schedule.end_loop(start + 3h);
  CHECK_FALSE(schedule.is_periodic_due(start + 4h));
}

TEST_CASE_METHOD(scheduled_commits, "a long loop_commit_interval stretches the period only while its loop runs") {
  config.loop_commit_interval = 60s;
  schedule.begin_loop(true, start);
  CHECK(schedule.take_periodic(start));
  CHECK_FALSE(schedule.is_periodic_due(start + 59s));
  CHECK(schedule.is_periodic_due(start + 60s));
  schedule.end_loop(start + 10s);
  CHECK_FALSE(schedule.is_periodic_due(start + 14999ms));
  CHECK(schedule.is_periodic_due(start + 15s));
}

TEST_CASE_METHOD(scheduled_commits, "renewals are four seconds apart, and auto_commit needs none") {
  CHECK_FALSE(schedule.take_renewal(start));
  config.auto_commit = false;
  CHECK(schedule.take_renewal(start));
  const steady_time first = schedule.renewal_round();
  CHECK_FALSE(schedule.take_renewal(start + 3999ms));
  CHECK(schedule.renewal_round() == first);
  CHECK(schedule.take_renewal(start + 4s));
  CHECK(schedule.renewal_round() != first);
}

TEST_CASE_METHOD(scheduled_commits, "the first poll of a period sets the time of the overdue commit") {
  REQUIRE(schedule.take_periodic(start));
  REQUIRE(schedule.overdue_after_poll(start + 1s) == start + 6100ms);
  CHECK(schedule.set_overdue(start + 6100ms));
  CHECK_FALSE(schedule.overdue_after_poll(start + 2s));
  REQUIRE(schedule.take_periodic(start + 5s));
  CHECK(schedule.overdue_after_poll(start + 6s) == start + 11100ms);
}

TEST_CASE_METHOD(scheduled_commits, "an overdue commit is made once, and only an earlier time wakes the strand") {
  CHECK(schedule.deadline() == never);
  CHECK_FALSE(schedule.take_overdue(start + 1h));
  CHECK(schedule.set_overdue(start + 2s));
  CHECK(schedule.set_overdue(start + 1s));
  CHECK_FALSE(schedule.set_overdue(start + 3s));
  CHECK(schedule.deadline() == start + 3s);
  CHECK_FALSE(schedule.take_overdue(start + 2999ms));
  CHECK(schedule.take_overdue(start + 3s));
  CHECK_FALSE(schedule.take_overdue(start + 3s));
  CHECK(schedule.deadline() == never);
}

TEST_CASE_METHOD(scheduled_commits, "a loop's commit is held back until loop_commit_interval after its last one") {
  hold_a_commit();
  const commit_schedule::action again = schedule.on_progress(true, start + 999ms);
  CHECK_FALSE(again.commits);
  CHECK(again.wake_by == never);
  CHECK(schedule.set_overdue(start + 2s));
  CHECK(schedule.deadline() == start + 1s);
  CHECK_FALSE(schedule.is_held_due(start + 999ms));
  CHECK(schedule.is_held_due(start + 1s));
  CHECK(schedule.on_progress(true, start + 1s).commits);
  CHECK_FALSE(schedule.take_held());
}

TEST_CASE_METHOD(scheduled_commits, "without new progress, no commit is held back") {
  schedule.begin_loop(true, start);
  schedule.on_commit_sent(start);
  const commit_schedule::action next = schedule.on_progress(false, start + 1ms);
  CHECK_FALSE(next.commits);
  CHECK(next.wake_by == never);
  CHECK(schedule.deadline() == never);
}

TEST_CASE_METHOD(scheduled_commits, "a rebalance postpones a held commit, but does not revive one that was made") {
  hold_a_commit();
  schedule.postpone_held(start + 1s);
  CHECK(schedule.deadline() == start + 1100ms);
  CHECK(schedule.take_held());
  schedule.postpone_held(start + 1100ms);
  CHECK(schedule.deadline() == never);
}

TEST_CASE_METHOD(scheduled_commits, "the end of an interval lets one commit pass, and a transaction all") {
  hold_a_commit();
  schedule.end_interval();
  CHECK(schedule.on_progress(true, start + 2ms).commits);
  schedule.on_commit_sent(start + 2ms);
  CHECK(schedule.on_progress(true, start + 3ms).wake_by == start + 1002ms);

  CHECK(schedule.stop_holding());
  CHECK_FALSE(schedule.stop_holding());
  CHECK(schedule.on_progress(true, start + 4ms).commits);
  schedule.on_commit_sent(start + 4ms);
  CHECK(schedule.on_progress(true, start + 5ms).commits);
}

TEST_CASE_METHOD(scheduled_commits, "no commit stays held back after its loop") {
  hold_a_commit();
  schedule.end_loop(start + 2ms);
  CHECK(schedule.deadline() == never);
  CHECK_FALSE(schedule.on_progress(true, start + 1s).commits);
}

TEST_CASE_METHOD(scheduled_commits, "a loop's fifth open commit is deferred until one of the others has ended") {
  config.loop_commit_interval = 0s;
  schedule.begin_loop(true, start);
  CHECK_FALSE(schedule.has_open_commits());
  for (int count = 0; count < 4; ++count) {
    REQUIRE(schedule.on_progress(true, start).commits);
    schedule.on_commit_sent(start);
  }
  CHECK(schedule.has_open_commits());
  CHECK_FALSE(schedule.take_deferred());
  CHECK_FALSE(schedule.on_progress(true, start + 1h).commits);
  CHECK(schedule.deadline() == never);
  schedule.on_commit_ended();
  CHECK(schedule.take_deferred());
  CHECK_FALSE(schedule.take_deferred());
  CHECK(schedule.on_progress(true, start + 1h).commits);
}

TEST_CASE_METHOD(scheduled_commits, "each loop reports one commit timeout per session_timeout") {
  schedule.begin_loop(true, start);
  CHECK(schedule.take_timeout_report(start));
  CHECK_FALSE(schedule.take_timeout_report(start + 44999ms));
  CHECK(schedule.take_timeout_report(start + 45s));
  schedule.end_loop(start + 46s);
  schedule.begin_loop(true, start + 46s);
  CHECK(schedule.take_timeout_report(start + 46s));
}

}  // namespace
}  // namespace kafka::client
