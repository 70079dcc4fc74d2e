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
  if (!on.app().moves().empty()) broken(guarantee::no_needless_repeats, "a position has moved");
}

void rebuild_follower(stage& on) {
  on.cluster.move_leader(misled.topic, 0, 1);
  on.config.client_rack = stage::rack_of_second_node;
  on.start();
  on.catch_up();
  pass(1s);
  on.cluster.rebuild_follower(misled.topic, 0, 2, 10);
  expect_no_move(on);
}

void copy_offsets(stage& on) {
  constexpr std::int64_t copied = 10;
  on.records.excuse_before(misled, copied);
  const group_offset foreign[] = {{.partition = misled, .offset = copied, .leader_epoch = 52}};
  consumer({.bootstrap_servers = on.cluster.bootstrap_servers(), .group_id = group_name}).commit(foreign);
  on.start();
  expect_no_move(on);
  if (const std::int64_t first = on.records.begun(misled).front(); first < copied)
    broken(guarantee::no_needless_repeats, text(misled, " is read from ", first, ", before the group's offset"));
}

void fail_over_when_committed(stage& on) {
  fake_cluster& mirror = on.add_standby();
  on.start();
  on.catch_up();
  on.await(guarantee::commits_keep_up, [&] { return on.records.uncommitted(); });
  mirror.mirror_from(on.cluster);
  if (on.has(transacts)) on.records.allow_repeats();  // the first transaction in the mirror may be aborted
  on.fail_over();
  expect_no_move(on);
}

/// The application has processed more than the mirror's offsets say, and has more records in hand.
void fail_over_with_backlog(stage& on) {
  fake_cluster& mirror = on.add_standby();
  on.records.allow_repeats();
  on.records.allow_rewinds();
  on.start();
  on.catch_up();
  on.await(guarantee::commits_keep_up, [&] { return on.records.uncommitted(); });
  on.records.append(misled, 400);
  mirror.mirror_from(on.cluster);
  on.await(guarantee::at_least_once, [&] {
    return on.records.progress_of(misled) > stage::first_records + 20 ? "" : "the application does not read on";
  });
  on.fail_over();
  on.catch_up();
  on.await(guarantee::commits_keep_up, [&] { return on.records.uncommitted(); });
  if (std::ranges::count(on.records.begun(misled), 0) > 1)
    broken(guarantee::no_needless_repeats, text(misled, " is read again from its beginning"));
  if (std::ranges::count(on.records.begun(misled), stage::first_records + 10) < 2)
    broken(guarantee::commits_follow_processing,
           text(misled, " does not continue at the group's offset in the mirror"));
  const auto is_failover = [](const position_move& move) {
    return move.partition == misled && move.to < move.from && move.cause == broker_errc::inconsistent_cluster_id;
  };
  if (std::ranges::none_of(on.app().moves(), is_failover))
    broken(guarantee::moves_are_reported, text("the move of ", misled, " is not reported"));
}

void reject_logins(stage& on) {
  on.start();
  on.catch_up();
  on.completeness = guarantee::rejected_logins_are_retried;
  reject_logins_briefly(on.cluster);
  expect_no_move(on);
}

constexpr event misleading_table[] = {
    {"rebuilt_follower", rebuild_follower},
    {"copied_offsets", copy_offsets},
    {"failover", fail_over_when_committed},
    {"failover_with_backlog", fail_over_with_backlog},
    {.name = "rejected_logins", .happen = reject_logins, .has_login = true},
};

}  // namespace

constexpr std::span<const event> misleading_events = misleading_table;

}  // namespace kafka::test
