// SPDX-License-Identifier: Apache-2.0
// The guarantee "moves are reported". The application has processed all records when the event begins.
#include "guarantees/consuming/stage.hpp"
#include "guarantees/promises.hpp"

namespace kafka::test {
namespace {

const topic_partition moved{"refunds", 0};

void expect_move(stage& on, std::int64_t to, std::error_code cause) {
  on.catch_up();
  const std::vector<position_move> moves = on.app().moves();
  const std::uint64_t counted = on.app().client().metrics().positions_moved;
  if (moves.size() != 1 || counted != 1)
    return broken(guarantee::moves_are_reported, text(moves.size(), " moves are reported and ", counted, " counted"));
  const position_move& move = moves.front();
  if (move.partition != moved || move.from != stage::first_records || move.to != to || move.cause.code() != cause) {
    broken(guarantee::moves_are_reported,
           text(move.partition, " is said to move from ", move.from, " to ", move.to, " because of ", move.cause));
  }
}

void write_and_expire(stage& on) {
  on.records.append(moved, 30);
  on.records.excuse_before(moved, 50);
  on.cluster.delete_records_before(moved.topic, 0, 50);
}

void expire_while_running(stage& on) {
  const auto outage =
      on.cluster.control(api_key::fetch, [](fake_request& request) { return request.drop_connection(); });
  pass(2 * on.times.fetch_wait_max);
  write_and_expire(on);
  on.cluster.remove_control(outage);
  expect_move(on, 50, error(broker_errc::offset_out_of_range).code());
}

void expire_while_stopped(stage& on) {
  on.stop(on.app());
  write_and_expire(on);
  on.start();
  expect_move(on, 50, error(broker_errc::offset_out_of_range).code());
}

void truncate_log(stage& on) {
  pass(1s);
  on.records.truncate(moved, 3 - on.cluster.leader(moved.topic, 0), 20);
  on.records.append(moved, 15);
  expect_move(on, 20, client_errc::log_truncated);
}

void replace_topic(stage& on) {
  pass(1s);
  on.records.delete_topic(moved.topic);
  on.records.grow(moved.topic, 1);
  on.records.append(moved, 40);
  on.catch_up();
  // If the group assigns the new topic's partition, that has a first position.
  if (on.app().assignments_of(moved) <= 1) expect_move(on, 0, client_errc::topic_recreated);
}

void move_nothing(stage& on) {
  on.cluster.move_leader(moved.topic, 0, 3 - on.cluster.leader(moved.topic, 0));
  on.cluster.delete_records_before(moved.topic, 0, stage::first_records);
  on.records.append_to_all(5);
  on.catch_up();
  if (!on.app().moves().empty() || on.app().client().metrics().positions_moved != 0)
    broken(guarantee::moves_are_reported, "a move is reported, but no position has moved");
}

constexpr event moving_table[] = {
    {"retention", expire_while_running}, {"retention_while_stopped", expire_while_stopped},
    {"truncation", truncate_log},        {"recreation", replace_topic},
    {"no_move", move_nothing},
};

}  // namespace

constexpr std::span<const event> moving_events = moving_table;

}  // namespace kafka::test
