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

void seek_and_check(stage& on, std::int64_t target) {
  std::size_t before = 0;
  on.in_turn([&] {
    on.records.excuse_before(steered, target);
    on.app().client().seek(steered, target);
    before = on.records.begun(steered).size();
  });
  const std::size_t enough = before + records_in_hand(on) + 1;
  on.await(guarantee::seek_and_pause_apply_at_once,
           [&] { return on.records.begun(steered).size() >= enough ? "" : "no record follows the seek"; });
  const std::vector<std::int64_t> begun = on.records.begun(steered);
  const auto next = std::span(begun).first(enough).subspan(before);
  if (std::ranges::count(next, target) == 0)
    broken(guarantee::seek_and_pause_apply_at_once, text(next.back(), " follows a seek to ", target));
}

void seek_back(stage& on) {
  on.records.allow_repeats();
  on.records.allow_rewinds();
  seek_and_check(on, 3);
}

void seek_forward(stage& on) {
  on.records.append(steered, 40);
  seek_and_check(on, on.records.end_of(steered) - 5);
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
  pause_during(on, [&] { on.cluster.move_leader(steered.topic, 0, 3 - on.cluster.leader(steered.topic, 0)); });
}

void pause_and_seek(stage& on) {
  on.records.allow_repeats();
  on.records.allow_rewinds();
  pause_during(on, [&] { on.in_turn([&] { on.app().client().seek(steered, 3); }); });
  on.await(guarantee::seek_and_pause_apply_at_once,
           [&] { return std::ranges::count(on.records.begun(steered), 3) == 2 ? "" : "the seek has no effect"; });
}

void pause_and_restart(stage& on) {
  on.in_turn([&] { on.app().client().pause(steered); });
  on.stop(on.app());
  on.start();
}

constexpr event steering_table[] = {
    {"seek_back", seek_back, steers},           {"seek_forward", seek_forward, steers},
    {"pause", pause_and_resume, steers},        {"pause_and_move_leader", pause_while_leader_moves, steers},
    {"pause_and_seek", pause_and_seek, steers}, {"pause_and_restart", pause_and_restart, steers},
};

}  // namespace

constexpr std::span<const event> steering_events = steering_table;

}  // namespace kafka::test
