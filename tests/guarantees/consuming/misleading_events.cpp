// SPDX-License-Identifier: Apache-2.0
// Events that look like a truncated log, a recreated topic or a wrong password, and are not. Each starts the
// application.
#include <algorithm>

#include <kafka/consumer.hpp>

#include "guarantees/consuming/stage.hpp"
#include "guarantees/login.hpp"
#include "guarantees/promises.hpp"

namespace kafka::test {
namespace {

const topic_partition misled{"refunds", 0};

void expect_no_move(stage& on) {
  on.records.append_to_all(5);
  on.catch_up();
  if (!on.moves().empty()) broken(guarantee::no_needless_repeats, "a position has moved");
}

void rebuild_follower(stage& on) {
  on.cluster().move_leader(misled.topic, 0, 1);
  on.config.client_rack = stage::rack_of_second_node;
  on.start();
  on.catch_up();
  pass(1s);
  on.cluster().rebuild_follower(misled.topic, 0, 2, 10);
  expect_no_move(on);
}

void copy_offsets(stage& on) {
  constexpr std::int64_t copied = 10;
  on.records.excuse_before(misled, copied);
  const group_offset foreign[] = {{.partition = misled, .offset = copied, .leader_epoch = 52}};
  consumer({.bootstrap_servers = on.cluster().bootstrap_servers(), .group_id = group_name}).commit(foreign);
  on.start();
  expect_no_move(on);
  if (const std::int64_t first = on.records.begun(misled).front(); first < copied)
    broken(guarantee::no_needless_repeats, text(misled, " is read from ", first, ", before the group's offset"));
}

/// Returns the mirror, which lacks the group's offsets.
fake_cluster& start_with_standby(stage& on) {
  fake_cluster& mirror = on.add_standby();
  on.start();
  on.focus_on(misled);
  on.catch_up();
  on.await_commits();
  if (on.has(transacts)) on.records.allow_repeats();  // the first transaction in the mirror may be aborted
  return mirror;
}

void expect_move_back(stage& on) {
  if (on.has(three_members)) return;  // for another member, it is the partition's first position
  const auto is_failover = [](const position_move& move) {
    return move.partition == misled && move.to < move.from && move.cause == broker_errc::inconsistent_cluster_id;
  };
  if (std::ranges::none_of(on.moves(), is_failover))
    broken(guarantee::moves_are_reported, text("the move of ", misled, " is not reported"));
}

void fail_over_when_committed(stage& on) {
  start_with_standby(on).mirror_from(on.cluster());
  on.fail_over();
  if (on.has(whole_mirror) && on.has(plain_input) && on.has(one_member)) return expect_no_move(on);
  on.records.append_to_all(stage::first_records);
  on.catch_up();
  expect_move_back(on);
}

/// The application has processed more than the mirror's offsets say, and has more records in hand.
void fail_over_with_backlog(stage& on) {
  constexpr int backlog = 400;
  on.records.allow_repeats();
  on.records.allow_rewinds();
  fake_cluster& mirror = start_with_standby(on);
  on.records.append(misled, backlog);
  mirror.mirror_from(on.cluster());
  on.await(guarantee::at_least_once, [&] {
    return on.records.progress_of(misled) > stage::first_records + 20 ? "" : "the application does not read on";
  });
  const int before = on.records.times_processed(misled, stage::first_records - 1);
  on.fail_over();
  on.catch_up();
  on.await_commits();
  const std::int64_t copied_offset = on.records.end_of(misled) - backlog;
  if (on.records.times_processed(misled, copied_offset - 1) > before)
    broken(guarantee::no_needless_repeats, text(misled, " is read again from before the group's offset"));
  if (on.records.times_processed(misled, copied_offset + 10) < 2)
    broken(guarantee::commits_follow_processing,
           text(misled, " does not continue at the group's offset in the mirror"));
  expect_move_back(on);
}

/// The application keeps its own offsets, and its listener seeks to one of the old cluster.
void fail_over_and_seek_in_listener(stage& on) {
  start_with_standby(on).mirror_from(on.cluster());
  on.app().on_next_assignment(
      misled, [&client = on.app().client()] { client.seek(misled, position::at(stage::first_records)); });
  on.fail_over();
  on.records.append_to_all(stage::first_records);
  on.catch_up();
}

/// The application has asked for the group's offset of a partition, has assigned that, and has never committed it.
void fail_over_after_assigning_offset(stage& on) {
  const topic_partition idle{"returns", 0};
  fake_cluster& mirror = on.add_standby();
  on.records.allow_repeats();
  on.records.allow_rewinds();  // the other partitions' last copies have another leader epoch than their offsets
  on.records.excuse_before(idle, stage::first_records);
  const group_offset earlier[] = {{.partition = idle, .offset = stage::first_records}};
  consumer({.bootstrap_servers = on.cluster().bootstrap_servers(), .group_id = group_name}).commit(earlier);
  on.config.auto_commit = false;
  on.start();
  on.in_turn([&] {
    on.app().client().query_offsets(idle, 5s);
    on.app().client().assign(
        {{"orders", 0}, {"orders", 1}, {"refunds", 0}, {idle.topic, 0, position::at(stage::first_records)}});
  });
  pass(3s);
  mirror.mirror_from(on.cluster());
  on.fail_over();
  const std::int64_t copied_offset = on.records.end_of(idle);
  on.expect({"orders", "refunds", idle.topic});
  on.records.append_to_all(15);
  on.catch_up();
  if (on.records.times_processed(idle, copied_offset - 1) > 0)
    broken(guarantee::no_needless_repeats, text(idle, " is read from before the group's offset in the mirror"));
  on.stop_all();
  on.config.auto_commit = true;
  on.start();
}

void reject_logins(stage& on) {
  on.start();
  on.catch_up();
  on.completeness = guarantee::rejected_logins_are_retried;
  reject_logins_briefly(on.cluster());
  expect_no_move(on);
}

constexpr event misleading_table[] = {
    {"rebuilt_follower", rebuild_follower},
    {"copied_offsets", copy_offsets},
    {"failover", fail_over_when_committed, 0, has_mirror},
    {"failover_with_backlog", fail_over_with_backlog, 0, has_mirror},
    {"failover_and_seek",
     fail_over_and_seek_in_listener,
     has_cpp_consumer | subscribes,
     has_mirror,
     {},
     shifted_mirror,
     three_members},
    {"failover_after_assign", fail_over_after_assigning_offset, assigns_partitions, has_mirror, {}, shifted_mirror},
    {"rejected_logins", reject_logins, 0, logs_in},
};

}  // namespace

constexpr std::span<const event> misleading_events = misleading_table;

}  // namespace kafka::test
