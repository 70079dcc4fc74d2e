// SPDX-License-Identifier: Apache-2.0
// What comes out of the core.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/metrics.hpp>

#include "base/time.hpp"
#include "client/admin/admin_requests.hpp"
#include "client/cluster/cluster_view.hpp"
#include "client/cluster/outages/outage_reporter.hpp"
#include "client/cluster/telemetry_source.hpp"
#include "client/cluster/wire.hpp"
#include "client/consume/assignment_change.hpp"
#include "client/consume/consume_messages.hpp"
#include "client/produce/produce_messages.hpp"
#include "system/compiler.hpp"

namespace kafka::client {

namespace action {
/// The metadata of topics has changed. The engine passes it on to the threads that send. The view belongs to the core:
/// whoever handles the action copies what it needs before the next step.
struct publish_view {
  const cluster_view* view = nullptr;
  /// The names of the topics that have changed or were removed. No value if all may have changed.
  std::optional<std::vector<std::string>> changed;
};
/// core::last_failure() has changed. The errors of waiting callers name it as their cause. An empty error means that
/// the failure is over.
struct report_last_failure {
  error why;
  /// No broker accepts this client: callers need not wait any longer.
  bool is_refusal = false;
};
struct complete_flush {
  operation_id operation = 0;
  error failure;
};
struct change_group {
  assignment_change news;
  std::int32_t generation = -1;
  std::string member_id;
  /// Only the generation and the member id are reported, and `news` is empty.
  bool renamed = false;

  [[nodiscard]] bool is_loss() const noexcept { return news.what == group::membership_news::kind::lost; }
};
/// Newly found partitions of the topics in event::whole_topics_assigned. The engine starts reading them with
/// event::partitions_added.
struct find_partitions {
  std::vector<found_partition> partitions;
  std::uint64_t assignment = 0;
};
/// The consumer has failed over to another cluster. Partitions with an offset are stopped. A group member loses its
/// assigned partitions, and the engine restarts manually assigned ones with start_cause::failover.
struct replace_cluster {
  /// See cluster_view::cluster_number.
  std::uint64_t number = 0;
  /// For position_move::cause.
  error cause;
};
}  // namespace action

/// What a step of the core asks of its surroundings. The driver first carries out the network_actions, and then passes
/// all actions to the engine, because the engine runs the application's callbacks, which may close the client.
///
/// The engine processes each list from the front. It begins with the topics, the causes of failures and the metrics, so
/// that a callback finds them up to date. A transaction fails after its records, and before the calls that wait for it.
/// The driver itself completes `instance_ids`, after the engine has run.
struct actions : network_actions {
  std::vector<action::publish_view> view;                 ///< At most one.
  std::vector<action::report_last_failure> reachability;  ///< At most one.
  std::vector<broker_condition> brokers;                  ///< For the metrics.
  std::vector<observed_request> requests;                 ///< For the metrics.
  std::vector<std::vector<stall>> stalls;                 ///< For the metrics: at most one, all present stalls.
  std::vector<completed_batch> batches;                   ///< Records that were written, or failed.
  std::vector<error> transaction_failure;                 ///< At most one. Sends fail until the next transaction.
  std::vector<completed_transaction_call> transaction_calls;
  std::vector<fetched> fetches;
  std::vector<action::replace_cluster> new_cluster;  ///< At most one. `fetches` come from the former cluster.
  std::vector<action::find_partitions> found;        ///< At most one.
  std::vector<outage> outages;
  std::vector<action::change_group> group_changes;
  std::optional<steady_time::duration> rebalance_time;  ///< For the metrics: a rebalance has ended.
  std::vector<group::offsets::committed> commits;
  std::vector<completed_lookup> look_ups;
  std::vector<completed_call> calls;
  std::vector<action::complete_flush> flushes;
  std::vector<instance_id_result> instance_ids;
  bool left_group = false;  ///< event::group_left has completed.
  /// group_session::is_settled after `group_changes`. Empty in steps that do not concern the group.
  std::optional<bool> is_settled;
  /// With left_group: why offsets were dropped that were still to be committed.
  error uncommitted;

  /// Calls the function for each list, with that list of all the given structs.
  template <class Function, class... Actions>
  static void for_each_list(const Function& function, Actions&... of) {
    function(of.log...);
    function(of.close...);
    function(of.open...);
    function(of.postpone...);
    function(of.send...);
    function(of.view...);
    function(of.reachability...);
    function(of.brokers...);
    function(of.requests...);
    function(of.stalls...);
    function(of.batches...);
    function(of.transaction_failure...);
    function(of.transaction_calls...);
    function(of.fetches...);
    function(of.new_cluster...);
    function(of.found...);
    function(of.outages...);
    function(of.group_changes...);
    function(of.commits...);
    function(of.look_ups...);
    function(of.calls...);
    function(of.flushes...);
    function(of.instance_ids...);
  }
  void clear() {
    // Nearly all lists are empty. Inlined, their destructors would spread these checks over many cache lines.
    const auto clear_list = [](auto& list) KAFKA_NEVER_INLINE_LAMBDA { list.clear(); };
    for_each_list([&](auto& list) { list.empty() ? void() : clear_list(list); }, *this);
    rebalance_time.reset();
    is_settled.reset();
    if (left_group) uncommitted = {};
    left_group = false;
  }
};

}  // namespace kafka::client
