// SPDX-License-Identifier: Apache-2.0
// The core runs the machines of a producer and of a consumer through these interfaces. The implementations are named
// only in core_producer.cpp and core_consumer.cpp, so the linker leaves out the machines that a program does not use.
#pragma once

#include <iterator>
#include <vector>

#include "client/cluster/outages/stall_clock.hpp"
#include "client/core.hpp"

namespace kafka::client {

class telemetry_meter;

/// Moves the elements of `from` to the end of `to`.
template <class List>
void append_all(List& to, List&& from) {
  if (from.empty()) return;
  to.insert(to.end(), std::make_move_iterator(from.begin()), std::make_move_iterator(from.end()));
}

/// The result of a transaction call that is cancelled on a client without transactions.
[[nodiscard]] completed_transaction_call cancelled_call(operation_id operation);
/// Why a transaction call fails on a client without a transactional id.
[[nodiscard]] error lack_of_transactional_id();

class core::producer_part {
 public:
  virtual ~producer_part() = default;

  virtual void take(event::flush_requested& event, steady_time now) = 0;
  virtual void take(event::transaction_asked& event, steady_time now) = 0;
  virtual void take(event::transaction_cancelled& event, steady_time now) = 0;
  virtual void take(event::record_rejected& event, steady_time now) = 0;
  virtual void take(event::operation_cancelled& event, steady_time now) = 0;
  virtual void take(event::closed& event, steady_time now) = 0;

  /// Handles the replies for owner::producer and owner::transaction.
  virtual void on_reply(owner to, reply& answer, steady_time now) = 0;
  virtual void step(std::vector<outgoing>& out, steady_time now) = 0;
  /// Adds the results of the machines to the actions.
  virtual void collect() = 0;
  virtual void collect_flushes(steady_time now) = 0;
  /// Adds the batches that this step has completed to the telemetry metrics.
  virtual void measure(telemetry_meter& meter) const = 0;
  [[nodiscard]] virtual bool has_records() const = 0;
  virtual void check_stalls(steady_time now, steady_time::duration step, std::vector<found_stall>& found) = 0;
  [[nodiscard]] virtual steady_time deadline() const = 0;
};

class core::consumer_part {
 public:
  virtual ~consumer_part() = default;

  virtual void take(event::partitions_assigned& event, steady_time now) = 0;
  virtual void take(event::whole_topics_assigned& event, steady_time now) = 0;
  virtual void take(event::partitions_added& event, steady_time now) = 0;
  virtual void take(event::partitions_given_up& event, steady_time now) = 0;
  virtual void take(event::revocation_confirmed& event, steady_time now) = 0;
  virtual void take(event::topics_subscribed& event, steady_time now) = 0;
  virtual void take(event::user_polled& event, steady_time now) = 0;
  virtual void take(event::position_sought& event, steady_time now) = 0;
  virtual void take(event::partitions_paused& event, steady_time now) = 0;
  virtual void take(event::partition_stopped& event, steady_time now) = 0;
  virtual void take(event::group_left& event, steady_time now) = 0;
  virtual void take(event::operation_cancelled& event, steady_time now) = 0;
  virtual void take(event::closed& event, steady_time now) = 0;
  /// commit() and look_up() return false, and do nothing, if the consumer has no group.
  [[nodiscard]] virtual bool commit(event::commit_requested& event) = 0;
  [[nodiscard]] virtual bool look_up(event::stored_offsets_wanted& event) = 0;

  /// Handles the replies for owner::fetcher and owner::group. Replies for owner::admin are only inspected.
  virtual void on_reply(owner to, reply& answer, steady_time now) = 0;
  virtual void step(std::vector<outgoing>& out, steady_time now) = 0;
  /// Adds the results of fetching to the actions.
  virtual void collect() = 0;
  /// Adds the results of the group, and the completion of event::group_left, to the actions.
  virtual void collect_group(steady_time now) = 0;
  /// Caches the group's deadlines. Must be called after every step in which the group may have changed.
  virtual void note_group_deadlines() = 0;
  /// Adds the group's rebalances and assigned partitions to the telemetry metrics.
  virtual void measure(telemetry_meter& meter) = 0;
  /// Looks for problems that keep the consumer from its records.
  virtual void look_for_outages(steady_time now) = 0;
  /// Adds the name of the group to an outage that concerns it.
  virtual void name_group_in(outage& one) const = 0;
  [[nodiscard]] virtual bool has_work() const = 0;
  /// Before this time check_stalls() would find nothing.
  [[nodiscard]] virtual steady_time may_stall_from() const = 0;
  virtual void check_stalls(steady_time now, steady_time::duration step, std::vector<found_stall>& found) = 0;
  [[nodiscard]] virtual steady_time deadline() const = 0;
};

}  // namespace kafka::client
