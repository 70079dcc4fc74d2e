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

/// Clients learn of a change from the responses to their other requests, and not from a periodic refresh.
constexpr timing rare_metadata{.metadata_max_age = 5min};

/// A cluster of two nodes with input topics, and the applications that read them. At first they read `orders` (two
/// partitions) and `refunds`, but not `returns`. Each partition begins with `first_records` offsets. Three members also
/// read the three partitions of `parcels`, so that each has work.
class stage {
 public:
  static constexpr int first_records = 30;
  static constexpr const char* rack_of_second_node = "near";

  stage(const way& how, const mode& assigned_by, unsigned variants, const timing& times, bool has_login);

  [[nodiscard]] bool has(trait wanted) const { return (traits_of(way_, mode_) & wanted) != 0; }
  [[nodiscard]] bool has(variant wanted) const { return (variants_ & wanted) != 0; }
  /// The cluster that runs now.
  [[nodiscard]] fake_cluster& cluster() { return records.cluster(); }
  /// The instance of the application to which the event happens.
  [[nodiscard]] member& app() { return *instances_[focus_]; }
  [[nodiscard]] const std::vector<member*>& instances() const { return instances_; }
  /// The moves that the instances have reported.
  [[nodiscard]] std::vector<position_move> moves() const;
  /// Starts each instance that does not run. A successor has the same transactional id and instance id.
  void start();
  /// Waits until the group has divided all partitions among the running members.
  void settle();
  /// Makes the owner of this partition the app(), after the end of any rebalance that the event has not caused.
  void focus_on(const topic_partition& partition);
  /// Starts another member of the group.
  member& start_neighbour();
  void stop(member& one);
  void stop_all();
  /// From now on, the application finishes no record, and the cluster does not respond to it.
  void crash();
  /// A second cluster, whose nodes are stopped. The applications that start from now on know its addresses too.
  fake_cluster& add_standby();
  /// Stops the first cluster, and starts the second.
  void fail_over();
  /// The applications that start from now on retry failed records, and then write dead letters.
  void set_failure_policy();
  /// Changes the topics that applications read. Call it in a turn.
  void read(const std::vector<std::string>& topics);
  /// Changes the topics that are expected, and that applications read from their next start on.
  void expect(const std::vector<std::string>& topics);
  [[nodiscard]] std::vector<std::string> topics() const { return topics_; }

  /// These add a few records, so that the application comes to the action, and wait for its end.
  void while_processing(const std::function<void()>& action);
  void in_turn(const std::function<void()>& action);
  /// Runs `delay`, in which a record takes longer than max_poll_interval. docs/transactions.md: before Kafka 4.0, a
  /// transaction that times out meanwhile fences its producer, so the application is then started again.
  void outlast(const std::function<void()>& delay);

  /// Waits until `problem` returns an empty string. Otherwise reports it, and ends the cell.
  void await(std::string_view promised, const std::function<std::string()>& problem, std::optional<millis> limit = {});
  /// Waits until all records are processed.
  void catch_up();
  void await_commits();
  /// Adds records, and checks that they are processed and committed, while the application runs and when it closes.
  [[noreturn]] void finish();

  const timing times;
  fake_cluster first_cluster;
  journal records;
  /// For the applications that start from now on.
  consumer_config config;
  /// They call this on their thread, after they have assigned or subscribed and before their first poll.
  std::function<void(member&)> before_loop;
  /// Whether their handlers take a stop token.
  bool takes_tokens = false;
  /// The guarantee that is broken if a record is not processed.
  std::string_view completeness;
  /// The start of several members, or an earlier event, may have begun a rebalance.
  bool may_be_rebalancing = false;

 private:
  member& start(const std::string& id);
  void write_first_records();
  [[nodiscard]] producer transactional_writer();
  [[nodiscard]] std::string unsettled() const;
  [[nodiscard]] std::vector<std::string> committed_values(std::string_view topic);

  const way& way_;
  const mode& mode_;
  unsigned variants_;
  std::vector<std::string> topics_;
  std::optional<fake_cluster> standby_;
  std::optional<producer> letter_writer_;
  std::deque<member> members_;
  std::vector<member*> instances_;
  std::size_t focus_ = 0;
};

enum event_property : unsigned {
  logs_in = 1U << 0U,
  has_mirror = 1U << 1U,
  /// The group gets partitions for which it has no offsets.
  adds_logs = 1U << 2U,
  /// It depends on its own timing, so it follows no other event.
  comes_first = 1U << 3U,
  /// It removes partitions that other events use.
  comes_last = 1U << 4U,
};

/// Something that an application does or meets.
struct event {
  std::string_view name;
  void (*happen)(stage& on);
  /// The traits that the way and mode must have.
  unsigned needs = 0;
  unsigned properties = 0;
  /// Unless the cell has default settings.
  timing times = {};
  /// The variants with which it meets every way and mode, where these are not the simplest.
  unsigned usual = 0;
  unsigned excluded = 0;
};

/// Each scenario has its own events.
extern const std::span<const event> reading_events, steering_events, starting_events, moving_events, stalling_events,
    misleading_events, failing_events;

}  // namespace kafka::test
