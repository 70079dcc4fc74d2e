// SPDX-License-Identifier: Apache-2.0
// The guarantee "seek and pause apply at once".
#include <algorithm>

#include "guarantees/consuming/stage.hpp"
#include "guarantees/promises.hpp"

namespace kafka::test {
namespace {

const topic_partition steered{"orders", 0};

/// How many records other threads may have taken but not yet begun.
std::size_t records_in_hand(const stage& on) {
  return on.has(is_parallel) ? parallel_threads - 1 : 0;
}

/// `before` records of the partition were begun before the seek.
void expect_next(stage& on, std::size_t before, std::int64_t target) {
  const std::size_t enough = before + records_in_hand(on) + 1;
  on.await(guarantee::seek_and_pause_apply_at_once,
           [&] { return on.records.begun(steered).size() >= enough ? "" : "no record follows the seek"; });
  const std::vector<std::int64_t> begun = on.records.begun(steered);
  const auto next = std::span(begun).first(enough).subspan(before);
  // In a parallel loop, the target's key may be busy in another partition, so the first record of any key may begin.
  const std::int64_t keys = on.has(is_parallel) ? std::int64_t{journal::key_count} : 1;
  if (std::ranges::none_of(next, [&](std::int64_t offset) { return offset >= target && offset < target + keys; }))
    broken(guarantee::seek_and_pause_apply_at_once, text(next.back(), " follows a seek to ", target));
  on.await(guarantee::seek_and_pause_apply_at_once, [&] {
    const std::vector<std::int64_t> later = on.records.begun(steered);
    return std::ranges::count(std::span(later).subspan(before), target) > 0 ? "" : "the seek's target never begins";
  });
}

void seek_and_check(stage& on, position to, std::int64_t target) {
  std::size_t before = 0;
  on.in_turn([&] {
    on.records.excuse_before(steered, target);
    on.app().client().seek(steered, to);
    before = on.records.begun(steered).size();
  });
  expect_next(on, before, target);
}

void seek_back(stage& on) {
  on.records.allow_repeats();
  on.records.allow_rewinds();
  seek_and_check(on, position::at(3), 3);
}

void seek_forward(stage& on) {
  on.records.append(steered, static_cast<int>(on.config.poll_records_max) + 30);
  const std::int64_t target = on.records.end_of(steered) - 5;
  seek_and_check(on, position::at(target), target);
}

void seek_by_time(stage& on) {
  on.records.allow_repeats();
  on.records.allow_rewinds();
  const timestamp_ms later = on.cluster().records(steered.topic, 0).back().timestamp + 50;
  const std::int64_t target = on.records.end_of(steered);
  on.records.append(steered, 10, later + 1);
  seek_and_check(on, position::since(later), target);
}

/// The group has a later offset for the partition.
void seek_in_listener(stage& on) {
  on.records.allow_repeats();
  on.records.allow_rewinds();
  on.in_turn([&] { on.read({"refunds"}); });
  on.await(guarantee::at_least_once,
           [&] { return on.app().owned().contains(steered) ? "the partition is not revoked" : ""; });
  const std::size_t before = on.records.begun(steered).size();
  on.app().on_next_assignment(steered, [&client = on.app().client()] { client.seek(steered, position::at(3)); });
  on.in_turn([&] { on.read({"orders", "refunds"}); });
  expect_next(on, before, 3);
}

void pause_during(stage& on, const std::function<void()>& meanwhile) {
  std::size_t before = 0;
  on.in_turn([&] {
    on.app().client().pause(steered);
    before = on.records.begun(steered).size();
  });
  meanwhile();
  pass(on.times.auto_commit_interval + 500ms);
  on.in_turn([&] {
    if (const std::size_t more = on.records.begun(steered).size() - before; more > records_in_hand(on))
      broken(guarantee::seek_and_pause_apply_at_once, text(more, " records of a paused partition are processed"));
    on.app().client().resume(steered);
  });
}

void pause_and_resume(stage& on) {
  pause_during(on, [] {});
}

void pause_while_leader_moves(stage& on) {
  pause_during(on, [&] { on.cluster().move_leader(steered.topic, 0, 3 - on.cluster().leader(steered.topic, 0)); });
}

void pause_and_seek(stage& on) {
  on.records.allow_repeats();
  on.records.allow_rewinds();
  const int before = on.records.times_processed(steered, 3);
  pause_during(on, [&] { on.in_turn([&] { on.app().client().seek(steered, position::at(3)); }); });
  on.await(guarantee::seek_and_pause_apply_at_once,
           [&] { return on.records.times_processed(steered, 3) == before + 1 ? "" : "the seek has no effect"; });
}

void pause_and_restart(stage& on) {
  on.in_turn([&] { on.app().client().pause(steered); });
  on.stop(on.app());
  on.start();
}

constexpr event steering_table[] = {
    {"seek_back", seek_back, steers},
    {"seek_forward", seek_forward, steers},
    {"pause", pause_and_resume, steers},
    {"pause_and_move_leader", pause_while_leader_moves, steers},
    {"pause_and_seek", pause_and_seek, steers},
    {"pause_and_restart", pause_and_restart, steers},
    {"seek_by_time", seek_by_time, steers},
    {.name = "seek_in_listener", .happen = seek_in_listener, .needs = steers | subscribes, .excluded = three_members},
};

}  // namespace

constexpr std::span<const event> steering_events = steering_table;

}  // namespace kafka::test
