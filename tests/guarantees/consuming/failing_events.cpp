// SPDX-License-Identifier: Apache-2.0
// Loops with a failure policy, whose handlers fail or are stopped. The journal checks order, commits and letters.
#include <algorithm>
#include <atomic>

#include "guarantees/consuming/stage.hpp"
#include "guarantees/promises.hpp"

namespace kafka::test {
namespace {

const topic_partition troubled{"orders", 0};
/// See journal::append_planned.
constexpr std::string_view mixed_failures = "..f.oP..w.Fo..p.m.oo";

bool takes_batches(const stage& on) {
  return !on.has(finishes_each_record) && !on.has(transacts);
}

/// A failure repeats the other records of its batch, but not those of its transaction.
void allow_repeats_of_batches(stage& on) {
  if (takes_batches(on)) on.records.allow_repeats();
}

void add_failures(stage& on) {
  allow_repeats_of_batches(on);
  for (const topic_partition& partition : on.records.expected_partitions())
    on.records.append_planned(partition, mixed_failures);
}

void await_failure(stage& on, std::int64_t offset) {
  on.await(on.completeness, [&] { return on.records.failures_of(troubled, offset) > 0 ? "" : "no handler fails"; });
}

void meet_failures(stage& on) {
  add_failures(on);
  on.catch_up();
}

void let_happen_by_name(stage& on, std::string_view name) {
  std::ranges::find(reading_events, name, &event::name)->happen(on);
}

/// That event of the scenario `reading` happens while records wait for their retries.
void fail_during(stage& on, std::string_view name) {
  const std::int64_t first = on.records.end_of(troubled);
  add_failures(on);
  await_failure(on, first + static_cast<std::int64_t>(mixed_failures.find('f')));
  let_happen_by_name(on, name);
  on.catch_up();
}

/// The brokers reject all letters for a while.
void reject_letters(stage& on) {
  on.catch_up();
  if (on.has(transacts)) on.records.allow_repeats();
  for (member* one : on.instances()) one->allow_failed_letters();
  const auto outage = on.cluster().control(
      api_key::produce, [](fake_request& request) { return request.fail(broker_errc::topic_authorization_failed); });
  add_failures(on);
  const auto has_ended = [&] { return std::ranges::any_of(on.instances(), &member::has_failed_letter); };
  // A processor may be told first that its other output is rejected, which it retries.
  if (!pass_until(has_ended, 5s) && !on.has(transacts))
    broken(guarantee::at_least_once, "a letter cannot be written, but the loop goes on");
  on.cluster().remove_control(outage);
  on.catch_up();
}

/// A record waits for two minutes. That holds up neither other partitions, nor a rebalance, nor a stop.
void wait_long(stage& on) {
  on.config.on_failure.backoff = on.config.on_failure.backoff_max = 2min;
  on.stop_all();
  on.start();
  on.focus_on(troubled);
  on.catch_up();
  allow_repeats_of_batches(on);
  const std::int64_t offset = on.records.end_of(troubled);
  on.records.append_planned(troubled, "p..");
  await_failure(on, offset);
  const topic_partition other{"refunds", 0};
  const auto read_other = [&] {
    on.records.append(other, 5);
    const auto is_read = [&] { return on.records.progress_of(other) == on.records.end_of(other); };
    on.await(guarantee::partitions_are_independent, [&] { return is_read() ? "" : "a retry holds it up"; }, 20s);
  };
  read_other();
  on.config.on_failure.backoff = 100ms;
  member* const neighbour = on.has(subscribes) && on.has(one_member) ? &on.start_neighbour() : nullptr;
  if (neighbour) {
    const auto has_share = [&] { return neighbour->owned().empty() ? "a retry holds up a rebalance" : ""; };
    on.await(guarantee::partitions_are_independent, has_share, 20s);
    read_other();
  }
  const auto began = std::chrono::steady_clock::now();
  on.stop_all();
  if (std::chrono::steady_clock::now() > began + 30s) broken(guarantee::stops_take_effect, "a retry holds up a stop");
  if (neighbour) on.stop(*neighbour);
  on.start();
  on.catch_up();
}

/// The busy key waits, while the others get as far ahead as the stored progress can describe.
void restart_behind_busy_key(stage& on) {
  on.config.on_failure.backoff = on.config.on_failure.backoff_max = 2min;
  on.stop_all();
  on.start();
  on.focus_on(troubled);
  std::string plan = "f";
  while (plan.size() < 2400) plan += ".o";
  on.records.append_planned(troubled, plan);
  pass(10s);
  on.config.on_failure.backoff = 100ms;
  on.stop_all();
  on.start();
  on.catch_up();
}

/// The application is stopped while a transaction ends, or while a commit is on its way.
void stop_in_slow_commit(stage& on) {
  on.focus_on(troubled);
  on.catch_up();
  on.await_commits();
  // The commit is due in the middle of a poll's records.
  on.app().at_record(troubled, on.records.end_of(troubled) + 1, [] { pass(150ms); });
  on.records.append(troubled, 8);
  std::atomic<bool> has_arrived = false;
  const auto delay = [&](fake_request& request) { return has_arrived = true, request.delay(500ms); };
  const auto control = on.cluster().control(on.has(transacts) ? api_key::end_txn : api_key::offset_commit, delay);
  on.await(guarantee::commits_keep_up, [&] { return has_arrived ? "" : "nothing is committed"; });
  on.stop(on.app());
  on.cluster().remove_control(control);
  on.start();
}

/// A handler waits until `cause` has triggered its token. It then gives up its record, by returning or by throwing.
void interrupt(stage& on, bool throws, const std::function<void()>& cause) {
  on.records.allow_repeats();
  on.takes_tokens = true;
  on.config.on_failure.attempts = 1;
  on.stop_all();
  on.start();
  on.focus_on(troubled);
  on.catch_up();
  std::atomic<bool> has_begun = false, has_ended = false;
  on.app().at_record(troubled, on.records.end_of(troubled), [&] {
    has_begun = true;
    if (!pass_until([] { return member::token().stop_requested(); }, on.times.max_poll_interval / 2))
      broken(guarantee::stops_take_effect, "the handler's token is not triggered");
    has_ended = true;
    if (throws) throw bad_record();
    throw unfinished_record();
  });
  on.records.append(troubled, 3);
  on.await(on.completeness, [&] { return has_begun ? "" : "the application processes no more records"; });
  cause();
  (void)pass_until([&] { return has_ended.load(); }, on.times.max_poll_interval);
  on.catch_up();
  // With a token, any stop may repeat a record.
  on.takes_tokens = false;
  on.config.on_failure.attempts = attempts_max;
  on.stop_all();
  on.start();
}

template <bool Throws>
void interrupt_by_stop(stage& on) {
  interrupt(on, Throws, [&] { let_happen_by_name(on, "restart"); });
}

/// For an eager assignor, which revokes all partitions.
template <bool Throws>
void interrupt_by_revocation(stage& on) {
  member* neighbour = nullptr;
  interrupt(on, Throws, [&] { neighbour = &on.start_neighbour(); });
  on.stop(*neighbour);
}

/// A handler outlasts stop_timeout. A coroutine is then cancelled, and a thread finishes its record.
void exceed_stop_timeout(stage& on) {
  on.config.stop_timeout = 500ms;
  on.stop_all();
  on.start();
  on.focus_on(troubled);
  on.catch_up();
  const std::int64_t slow = on.records.end_of(troubled) + 2;
  std::atomic<bool> has_begun = false;
  on.app().at_record(troubled, slow, [&] {
    has_begun = true;
    pass(2s);
    if (on.has(finishes_each_record) && on.records.committed(troubled) != slow)
      broken(guarantee::commits_keep_up, "the finished records are not committed at the stop's deadline");
    if (!on.has(has_coroutines)) return;
    if (!takes_batches(on)) throw unfinished_record();
    // A cancellation ends the handler in the middle of its batch, which then comes again.
    allow_repeats_of_batches(on);
    throw bad_record();
  });
  on.records.append_planned(troubled, ".....");
  on.await(on.completeness, [&] { return has_begun ? "" : "the application processes no more records"; });
  let_happen_by_name(on, "restart");
  on.catch_up();
}

constexpr unsigned eager_loop = has_handler | is_default_mode;

constexpr event failing_table[] = {
    {"failures", meet_failures, has_handler},
    {"failures_restart", [](stage& on) { fail_during(on, "restart"); }, has_handler},
    {"failures_crash", [](stage& on) { fail_during(on, "crash"); }, has_handler},
    {"failures_neighbour", [](stage& on) { fail_during(on, "neighbour"); }, has_handler | subscribes},
    {"failures_restart_brokers", [](stage& on) { fail_during(on, "restart_brokers"); }, has_handler},
    {"rejected_letters", reject_letters, has_handler},
    {"long_backoff", wait_long, has_handler},
    {"busy_key_restart", restart_behind_busy_key, is_parallel | subscribes},
    {"stop_in_slow_commit", stop_in_slow_commit, has_handler},
    {"token_at_stop", interrupt_by_stop<false>, has_handler},
    {"throw_at_stop", interrupt_by_stop<true>, has_handler},
    {.name = "token_at_revocation",
     .happen = interrupt_by_revocation<false>,
     .needs = eager_loop,
     .excluded = default_settings},
    {.name = "throw_at_revocation",
     .happen = interrupt_by_revocation<true>,
     .needs = eager_loop,
     .excluded = default_settings},
    {"stop_timeout", exceed_stop_timeout, has_handler},
};

}  // namespace

constexpr std::span<const event> failing_events = failing_table;

}  // namespace kafka::test
