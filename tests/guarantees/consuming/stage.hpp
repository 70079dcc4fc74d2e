// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/fake_cluster.hpp>

#include "guarantees/consuming/journal.hpp"
#include "guarantees/consuming/member.hpp"
#include "guarantees/consuming/way.hpp"

namespace kafka::test {

/// The timeouts of a cell. Virtual time is free, but each heartbeat and fetch costs processor time.
struct timing {
  millis heartbeat_interval = 500ms;
  millis session_timeout = 6s;
  millis max_poll_interval = 10s;
  millis auto_commit_interval = 2s;
  millis fetch_wait_max = 500ms;
  millis metadata_max_age = 2s;
  millis retry_backoff_max = 1s;
};

/// A cluster of two nodes with input topics, and the applications that read them. At first they read `orders` (two
/// partitions) and `refunds`, but not `returns`. Each partition begins with `first_records` records.
class stage {
 public:
  static constexpr int first_records = 30;
  static constexpr const char* rack_of_second_node = "near";

  stage(const way& how, const mode& assigned_by, const timing& times, bool has_login);

  [[nodiscard]] bool has(trait wanted) const { return (traits_of(way_, mode_) & wanted) != 0; }
  /// The application that was started last in the first place.
  [[nodiscard]] member& app() { return *app_; }
  /// Starts the application, or its successor, which has the same transactional id.
  void start();
  /// Starts another member of the group.
  member& start_neighbour();
  void stop(member& one);
  /// From now on, the cluster does not respond to the application.
  void disconnect();
  /// A second cluster, whose nodes are stopped. The applications that start from now on know its addresses too.
  fake_cluster& add_standby();
  /// Stops the first cluster, and starts the second.
  void fail_over();
  /// Changes the topics that applications read. Call it in a turn.
  void read(const std::vector<std::string>& topics);

  /// These add a few records, so that the application comes to the action, and wait for its end.
  void while_processing(const std::function<void()>& action);
  void in_turn(const std::function<void()>& action);

  /// Waits until `problem` returns an empty string. Otherwise reports it, and ends the cell.
  void await(std::string_view promised, const std::function<std::string()>& problem, millis limit = 90s);
  /// Waits until all records are processed.
  void catch_up();
  /// Adds records, and checks that they are processed and committed, while the application runs and when it closes.
  [[noreturn]] void finish();

  const timing times;
  fake_cluster cluster;
  journal records;
  /// For the applications that start from now on.
  consumer_config config;
  /// The guarantee that is broken if a record is not processed.
  std::string_view completeness;

 private:
  member& start(const std::string& transactional_id);
  [[nodiscard]] std::vector<std::string> committed_outputs();

  const way& way_;
  const mode& mode_;
  std::vector<std::string> topics_{"orders", "refunds"};
  std::optional<fake_cluster> standby_;
  std::deque<member> members_;
  member* app_ = nullptr;
};

/// Something that an application does or meets.
struct event {
  std::string_view name;
  void (*happen)(stage& on);
  /// The traits that the way and mode must have.
  unsigned needs = 0;
  timing times = {};
  bool has_login = false;
};

/// Each scenario has its own events.
extern const std::span<const event> reading_events, steering_events, starting_events, moving_events, stalling_events,
    misleading_events;

}  // namespace kafka::test
