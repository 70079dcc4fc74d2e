// SPDX-License-Identifier: Apache-2.0
// What goes into the core.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/error.hpp>

#include "base/compact_variant.hpp"
#include "base/time.hpp"
#include "client/cluster/wire.hpp"
#include "client/consume/assignment_change.hpp"
#include "client/consume/consume_messages.hpp"
#include "client/consume/topic_pattern.hpp"
#include "client/produce/produce_messages.hpp"

namespace kafka::client {

class admin_operation;

/// Events from the application and from the driver. The events of connections are net::connection_event.
namespace event {
/// Time passed, or another thread has left work for a machine.
struct tick {};
/// New connections are waiting for something that they need, such as a token for their login. `why` says for what. An
/// empty error means that the wait is over.
struct login_awaited {
  error why;
  /// Whether an attempt to get what the connections need has failed. If not, the attempt is only slow.
  bool has_failed = false;
};
/// The password or the certificate files are no longer those of the last attempt to connect, which was rejected.
struct credentials_changed {};
/// Replaces the bootstrap servers; there may be none.
struct bootstrap_changed {
  std::vector<node> servers;
  /// Requests metadata at once, although no call is waiting for it.
  bool connects = false;
  /// A broker has accepted another client with the same settings.
  bool was_accepted = false;
  /// See broker_directory::rebootstrap_quickly().
  bool rebootstraps_quickly = false;
};
struct admin_call_started {
  operation_id operation = 0;
  std::shared_ptr<admin_operation> call;
  steady_time deadline = never;
};
/// The caller no longer needs the result of a call or a flush. Queued requests that only this call needs are dropped
/// where possible.
struct operation_cancelled {
  operation_id operation = 0;
};
/// Cancels a transaction call, which the core need not have seen yet. The call is completed with `cancelled`, and with
/// the outcome of the transaction so far.
struct transaction_cancelled {
  operation_id operation = 0;
};
/// A record of the open transaction failed before it was in a batch.
struct record_rejected {
  error why;
};
/// A caller waits until `until` for the topic to become known. The result arrives as a change of the cluster_view.
struct topic_wanted {
  std::string topic;
  steady_time until = never;
};
/// Requests a notification when all records that were sent before have their results.
struct flush_requested {
  operation_id operation = 0;
  /// When to report that the flush timed out.
  steady_time deadline = never;
  /// The flush waits only for batches with lower ids. Later batches were begun after the call.
  std::uint64_t before = UINT64_MAX;
};
struct transaction_asked {
  operation_id operation = 0;
  transaction_call::any call;
  steady_time deadline = never;
  /// If a stop has been requested when the core takes this event, the call is cancelled before it can send anything.
  std::stop_token stop = {};
};
struct partitions_assigned {
  std::vector<fetch_start> partitions;
};
/// The consumer reads all partitions of these topics; see whole_topics. This replaces an earlier assignment by
/// partitions_assigned.
struct whole_topics_assigned {
  std::vector<std::string> topics;
  /// Identifies this assignment in action::find_partitions.
  std::uint64_t assignment = 0;
};
struct position_sought {
  fetch_start to;
};
/// Adds partitions to those that are fetched, for example because the group has assigned them or whole_topics has found
/// them. The opposite is partitions_given_up.
struct partitions_added {
  std::vector<fetch_start> partitions;
  /// If set, applies to the topics of these partitions instead of consumer_config::offset_reset.
  std::optional<offset_reset> reset = {};
};
struct topics_subscribed {
  std::set<std::string> topics;
  /// If set: subscribes to all topics whose names match, instead.
  std::string pattern = {};
  /// If set, the client uses this function instead of `pattern` whenever the client, and not the coordinator, matches
  /// topics.
  topic_matcher matcher = {};
};
struct user_polled {};
struct commit_requested {
  operation_id operation = 0;
  group::offsets::positions what;
  steady_time deadline = never;
  /// For group members: the ownership id that each partition had when the application read its records.
  ownership_ids heard = {};
  /// See group::offsets::renew.
  bool is_renewal = false;
};
struct partitions_given_up {
  std::vector<topic_partition> partitions;
  /// The group has revoked these partitions, and waits for this event. The member confirms the revocation once all
  /// pending commits have completed, including `last`, or at `until`.
  bool asked_for = false;
  commit_requested last = {};
  steady_time until = never;
};
/// Confirms a revocation as partitions_given_up does, but does not change what is fetched. This is for a consumer whose
/// application applies the assignments itself.
struct revocation_confirmed {
  std::vector<topic_partition> partitions;
  steady_time until = never;
};
struct stored_offsets_wanted {
  operation_id operation = 0;
  std::set<topic_partition> partitions;
  steady_time deadline = never;
};
/// The consumer ends. It closes its fetch sessions, and leaves its group once all pending commits have completed,
/// including `last`, or at `until`. Reported by actions::left_group, even without a group.
struct group_left {
  commit_requested last = {};
  steady_time until = never;
};
struct partitions_paused {
  std::vector<topic_partition> partitions;
  bool paused = true;
};
/// A fetched batch could not be decompressed or parsed. The partition stops until the user seeks, or until it is
/// assigned again.
struct partition_stopped {
  topic_partition partition;
  std::uint64_t version = 0;
};
/// Requests the id that the cluster has assigned to this client for telemetry; see actions::instance_ids.
struct instance_id_wanted {
  operation_id operation = 0;
  steady_time deadline = never;
};
/// Everything unfinished fails with `why`, and connections are closed. The terminating telemetry push may still follow;
/// see last_push_wanted.
struct closed {
  error why;
};
/// After `closed`: sends the terminating push of telemetry, if one is due, and nothing else. While
/// core::is_pushing_last(), the driver carries out the network_actions and reports the events of connections.
struct last_push_wanted {
  steady_time until = never;
};
}  // namespace event

using event_types =
    one_of<event::tick, event::login_awaited, event::credentials_changed, event::bootstrap_changed,
           event::admin_call_started, event::operation_cancelled, event::topic_wanted, event::flush_requested,
           event::transaction_asked, event::partitions_assigned, event::whole_topics_assigned, event::partitions_added,
           event::partitions_given_up, event::topics_subscribed, event::user_polled, event::commit_requested,
           event::stored_offsets_wanted, event::group_left, event::position_sought, event::partitions_paused,
           event::revocation_confirmed, event::partition_stopped, event::transaction_cancelled, event::record_rejected,
           event::instance_id_wanted, event::closed, event::last_push_wanted>;
using any_event = variant_of<event_types>;

}  // namespace kafka::client
