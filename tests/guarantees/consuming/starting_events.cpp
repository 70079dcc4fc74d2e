// SPDX-License-Identifier: Apache-2.0
// The guarantees about offset_reset::latest. The records that exist before the first start are the past.
#include "guarantees/consuming/stage.hpp"

namespace kafka::test {
namespace {

void start_and_settle(stage& on) {
  on.start();
  pass(3s);
  on.catch_up();
}

void crash_application(stage& on) {
  on.disconnect();
  on.app().freeze();
}

/// The group waits for the session of the crashed member to end.
void start_after_crash(stage& on) {
  on.start();
  pass(on.times.session_timeout + 3s);
  on.catch_up();
}

/// In its first run, the application gets records of only one partition.
void run_once(stage& on) {
  start_and_settle(on);
  on.records.append({"orders", 0}, 3);
  on.catch_up();
  on.stop(on.app());
}

void restart_quietly(stage& on) {
  run_once(on);
  start_and_settle(on);
}

/// Like other clients, the application commits only partitions from which it has processed records.
void restart_with_few_offsets(stage& on) {
  pass(on.times.metadata_max_age + on.times.max_poll_interval);  // younger records may be those of added partitions
  on.config.auto_commit = on.config.commit_first_position = false;
  start_and_settle(on);
  on.records.append({"orders", 0}, 3);
  on.catch_up();
  pass(200ms);
  crash_application(on);
  on.records.allow_repeats();
  on.config.auto_commit = on.config.commit_first_position = true;
  start_after_crash(on);
}

void write_while_stopped(stage& on) {
  run_once(on);
  on.records.append_to_all(3);
  start_and_settle(on);
}

void write_after_crash(stage& on) {
  start_and_settle(on);
  crash_application(on);
  on.records.append_to_all(3);
  start_after_crash(on);
}

void grow_and_write(stage& on) {
  on.records.grow("orders", 3);
  on.records.append({"orders", 2}, 3);
}

void grow_while_running(stage& on) {
  start_and_settle(on);
  grow_and_write(on);
  on.catch_up();
}

void grow_while_stopped(stage& on) {
  start_and_settle(on);
  on.records.append_to_all(3);
  on.catch_up();
  on.stop(on.app());
  grow_and_write(on);
  start_and_settle(on);
}

constexpr event starting_table[] = {
    {"first_start", start_and_settle},
    {"quiet_restart", restart_quietly},
    {"few_offsets", restart_with_few_offsets},
    {"write_while_stopped", write_while_stopped},
    {"write_after_crash", write_after_crash},
    {"grow_while_running", grow_while_running, follows_topics},
    {"grow_while_stopped", grow_while_stopped, follows_topics},
};

}  // namespace

constexpr std::span<const event> starting_events = starting_table;

}  // namespace kafka::test
