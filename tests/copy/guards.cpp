// SPDX-License-Identifier: Apache-2.0
// Scripts for coincidences that random migrations seldom draw. The seed only chooses the order of the threads.
#include <algorithm>

#include "copy/families.hpp"
#include "copy/migration.hpp"

namespace kafka::test {
namespace {

const topic_partition orders{"orders", 0};

void expect_exit(cli_process& run, int code, std::string_view phrase = {}) {
  if (run.wait(20s) != code || !run.said(phrase))
    broken("wrong-exit", {run.name, " should exit with ", code, " and say '", phrase, "'"});
}

void expect_copied(const migration& both, const std::vector<int>& numbers) {
  std::vector<int> found;
  std::string text;
  for (const record& each : both.copied(orders)) text += joined({" ", found.emplace_back(number_of(each.value))});
  if (found != numbers) broken("wrong-records", {"the target has the records", text});
}

/// The follower has not written to the partition before, so no sequence number reveals the truncation.
cli_process& follow_into_truncation(migration& both, words arguments) {
  both.create_source(orders.topic, 1);
  both.write(orders, 3);
  expect_exit(both.copy(arguments), 0);
  arguments.emplace_back("--follow");
  cli_process& follower = both.copy(arguments);
  pass(5s);
  both.target.elect_uncleanly(orders.topic, 0, 3 - both.target.leader(orders.topic, 0), 0);
  both.write(orders, 5);
  return follower;
}

/// The target gets the follower's request with three records, and appends them 20 seconds later.
void kill_with_request(migration& both) {
  cli_process& follower = both.copy({"orders", "--follow", "--no-transactions"});
  pass(3s);
  both.target.control(api_key::produce, [](fake_request& request) { return request.delay(20s); }, 1);
  both.write(orders, 3);
  pass(700ms);
  follower.end();
}

/// The next run copies the same records, and ends before they arrive again.
void kill_with_late_request(migration& both) {
  both.create_source(orders.topic, 1);
  kill_with_request(both);
  expect_exit(both.copy({"orders", "--no-transactions"}), 0);
  expect_copied(both, {0, 1, 2});
  pass(20s);
  expect_copied(both, {0, 1, 2, 0, 1, 2});
}

}  // namespace

void run_unlisted_records() {
  migration both({.nodes = 2}, {.nodes = 2});
  expect_exit(follow_into_truncation(both, {"orders"}), 1);
  expect_copied(both, {});
}

void run_truncated_target() {
  migration both({.nodes = 2}, {.nodes = 2});
  expect_exit(follow_into_truncation(both, {"orders", "--no-transactions"}), 1, "truncated or recreated");
}

void run_recreated_source() {
  for (int requests = 1;; ++requests) {
    migration both;
    both.create_source(orders.topic, 1);
    both.write(orders, 2);
    expect_exit(both.copy({"orders"}), 0);
    both.write(orders, 2);
    cli_process& run = both.copy({"orders"});
    if (!both.await_requests(requests, 3s, [&run] { run.suspend(); })) return expect_exit(run, 0);
    both.recreate_source(orders.topic);
    both.write(orders, 6);
    run.resume();
    if (run.wait() == 0) expect_copied(both, {0, 1, 2, 3});
    if (std::ranges::any_of(both.copied(orders), [](const record& each) { return number_of(each.value) > 3; }))
      return broken("mixed-sources", {run.name, " has continued in the new topic"});
  }
}

void run_new_codec() {
  migration both;
  both.create_source(orders.topic, 1);
  cli_process& follower = both.copy({"orders", "--follow"});
  pass(5s);
  follower.suspend();
  both.write(orders, 3, compression::gzip, 1000);
  expect_exit(both.copy({"orders"}), 0);
  follower.resume();
  expect_exit(follower, 1, "taken over");
  expect_copied(both, {0, 1, 2});
}

void run_idle_follower() {
  migration both;
  both.create_source(orders.topic, 1);
  cli_process& follower = both.copy({"orders", "--follow"});
  pass(5s);
  expect_exit(both.copy({"orders"}), 0);
  both.target.append(orders.topic, 0, {{.value = "0"}});
  pass(10s);
  if (follower.said("another writer")) broken("false-blame", {follower.name, " judges a target that it has lost"});
}

void run_abandoned_transaction() {
  migration both;
  both.create_source(orders.topic, 1);
  cli_process& follower = both.copy({"orders", "--follow", "--timeout", "2"});
  pass(5s);
  const auto outage = both.target.control(
      api_key::end_txn, [](fake_request& request) { return request.fail(broker_errc::coordinator_load_in_progress); });
  both.write(orders, 3);
  expect_exit(follower, 1);
  both.target.remove_control(outage);
  // Long before the transaction's timeout.
  expect_exit(both.copy({"orders"}), 0);
  expect_copied(both, {0, 1, 2});
}

void run_abandoned_request() {
  migration both;
  both.create_source(orders.topic, 1);
  both.copy({"--pattern", "orders", "--follow-new", "--no-transactions", "--timeout", "3"});
  pass(3s);
  both.target.control(api_key::produce, [](fake_request& request) { return request.delay(20s); }, 1);
  both.write(orders, 3);
  pass(1s);
  cli_process& next = both.copy({"orders", "--no-transactions"});
  pass(40s);
  expect_exit(next, 0, "waiting a moment");
  expect_copied(both, {0, 1, 2});
}

void run_late_request() {
  migration both;
  kill_with_late_request(both);
  cli_process& status = both.copy({"orders", "--status"});
  expect_exit(status, 0, "twice from offset 3");
  if (status.printed.find("\trepeated\t") == std::string::npos) broken("wrong-status", {status.printed});
  expect_exit(both.copy({"orders", "--no-transactions", "--cut-over"}), 1, "nothing was changed");
  expect_exit(both.copy({"orders", "--cut-over", "--force"}), 0, "twice from offset 3");
}

void run_late_request_in_cut_over() {
  migration both;
  both.create_source(orders.topic, 2);
  kill_with_request(both);
  both.write({orders.topic, 1}, 40);
  cli_process& run = both.copy({"orders", "--no-transactions", "--cut-over", "--rate=2"});
  pass(20s);
  expect_exit(run, 1, "twice from offset 3");
  expect_copied(both, {0, 1, 2, 0, 1, 2});
}

void run_late_request_after_range() {
  migration both;
  both.create_source(orders.topic, 1);
  both.write(orders, 2);
  kill_with_request(both);
  const words range{"orders", "--no-transactions", "-p", "0", "-o", ":2"};
  expect_exit(both.copy(range), 0);
  pass(20s);
  expect_copied(both, {0, 1, 2, 3, 4});
  for (const words& arguments : {range, words{"orders", "--status"}}) {
    cli_process& run = both.copy(arguments);
    expect_exit(run, 0);
    if (run.said("twice")) broken("false-blame", {run.name, " takes the only copies for repeats"});
  }
}

void run_finished_copy() {
  migration both;
  both.create_source(orders.topic, 1);
  both.write(orders, 3);
  expect_exit(both.copy({"orders", "--no-transactions"}), 0);
  both.target.append(orders.topic, 0, {{.value = "9"}});
  both.target.control(api_key::fetch, [id = both.target.topic_id(orders.topic).value().str()](fake_request& request) {
    if (request.body_json().find(id) != std::string::npos)
      broken("needless-fetch", {"the application's records are read"});
    return request.pass();
  });
  expect_exit(both.copy({"orders", "--no-transactions", "--cut-over"}), 0);
}

void run_killed_and_finished_copy() {
  migration both;
  both.create_source(orders.topic, 3);
  cli_process& follower = both.copy({"orders", "--follow", "--no-transactions"});
  pass(3s);
  follower.end();
  expect_exit(both.copy({"orders", "--no-transactions"}), 0);
  for (int partition = 0; partition < 3; ++partition) both.target.append(orders.topic, partition, {{.value = "9"}});
  both.target.control(api_key::fetch, [](fake_request& request) {
    if (request.body_json().find(R"("partition":2)") != std::string::npos)
      broken("needless-fetch", {"more than one partition of the application is read"});
    return request.pass();
  });
  expect_exit(both.copy({"orders", "--no-transactions", "--cut-over"}), 0);
}

void run_late_request_with_lag() {
  migration both;
  kill_with_late_request(both);
  both.write(orders, 1);
  expect_exit(both.copy({"orders", "--no-transactions"}), 1, "may be late repeats");
  expect_copied(both, {0, 1, 2, 0, 1, 2});
}

void run_overtaken_checks() {
  for (int requests = 1;; ++requests) {
    migration both;
    both.create_source(orders.topic, 1);
    both.create_target(orders.topic);
    both.write(orders, 2);
    cli_process& run = both.copy({"orders", "--dry-run"});
    if (!both.await_requests(requests, 3s, [&run] { run.suspend(); })) return expect_exit(run, 0);
    expect_exit(both.copy({"orders"}), 0);
    run.resume();
    expect_exit(run, 0);
  }
}

void run_overtaken_refusal() {
  for (int requests = 1;; ++requests) {
    migration both;
    both.create_source(orders.topic, 2);
    both.create_target(orders.topic);
    both.write({orders.topic, 1}, 2);
    producer other({.bootstrap_servers = both.target.bootstrap_servers(), .transactional_id = "other"});
    other.init_transactions();
    other.begin();
    other.send({.topic = orders.topic, .value = "9", .partition = 0}, detached);
    raise(other.flush());
    cli_process& run = both.copy({"orders", "--dry-run"});
    const bool is_suspended = both.await_requests(requests, 3s, [&run] { run.suspend(); });
    if (is_suspended) {
      expect_exit(both.copy({"orders", "-p", "1"}), 0);
      run.resume();
    }
    expect_exit(run, 1, "orders:0 has other records");
    if (!is_suspended) return;
  }
}

void run_recreated_target() {
  migration both;
  both.create_source(orders.topic, 1);
  both.write(orders, 3);
  both.commit_offset("g", orders, 2);
  both.source.control(api_key::offset_fetch, [&both](fake_request& request) {
    return both.target_has(orders) ? request.delay(6s) : request.pass();
  });
  cli_process& run = both.copy({"orders", "--groups=g"});
  pass(3s);
  expect_copied(both, {0, 1, 2});
  both.create_target(orders.topic);
  expect_exit(run, 1, "truncated or recreated");
  if (both.target.committed_offset("g", orders.topic, 0)) broken("group-skips", {"the group is past the target's end"});
}

void run_grown_target() {
  migration both;
  both.create_source(orders.topic, 1);
  both.write(orders, 2);
  expect_exit(both.copy({"orders"}), 0);
  both.add_partition(orders.topic);
  both.write(orders, 1);
  both.target.control(api_key::create_partitions, [](fake_request& request) { return request.delay(6s); }, 1);
  cli_process& run = both.copy({"orders"});
  pass(5s);
  both.target.add_partitions(orders.topic, 2);
  expect_exit(run, 0);
  expect_copied(both, {0, 1, 2});
}

}  // namespace kafka::test
