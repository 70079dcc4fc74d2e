// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/error.hpp>

#include "base/compact_variant.hpp"
#include "base/time.hpp"
#include "client/admin/admin_requests.hpp"
#include "client/cluster/attached_machine.hpp"
#include "client/cluster/metadata.hpp"
#include "client/cluster/outage_reporter.hpp"
#include "client/cluster/router.hpp"
#include "client/cluster/telemetry_source.hpp"
#include "client/cluster/wire.hpp"
#include "client/consume/early_connections.hpp"
#include "client/consume/fetch_machine.hpp"
#include "client/consume/group_session.hpp"
#include "client/consume/rebalance_timer.hpp"
#include "client/consume/whole_topics.hpp"
#include "client/produce/accumulator.hpp"
#include "client/produce/produce_machine.hpp"
#include "client/produce/transaction.hpp"
#include "system/compiler.hpp"

namespace kafka::client {

class telemetry_machine;

/// Events from the user's side and from the driver. Those of connections are net::connection_event.
namespace event {
/// Time passed, or another thread has left work for a machine.
struct tick {};
/// New connections wait for their login, such as for a token, for this reason. No error: none waits any more.
struct login_awaited {
  error why;
  /// Whether an attempt has failed. Otherwise it only takes its time.
  bool has_failed = false;
};
/// Replaces the bootstrap servers; there may be none.
struct bootstrap_changed {
  std::vector<node> servers;
  /// Asks for metadata at once, although nobody waits for them.
  bool connects = false;
};
struct admin_call_started {
  operation_id operation = 0;
  std::shared_ptr<admin_operation> call;
  steady_time deadline = never;
};
/// The caller no longer needs the result of a call or a flush. Requests of it that have not left are not sent.
struct operation_cancelled {
  operation_id operation = 0;
};
/// The same for a transaction call, which the core need not have seen. It is completed with `cancelled`, and with the
/// outcome of the transaction so far.
struct transaction_cancelled {
  operation_id operation = 0;
};
/// A record of the open transaction failed before it was in a batch.
struct record_rejected {
  error why;
};
/// A caller waits until `until` for the topic to become known. The answer is a change of the cluster_view.
struct topic_wanted {
  std::string topic;
  steady_time until = never;
};
/// Requests a notification when all records that were sent before have their results.
struct flush_requested {
  operation_id operation = 0;
  /// When to report that the flush timed out.
  steady_time deadline = never;
  /// Batches from this id on were opened after the call.
  std::uint64_t before = UINT64_MAX;
};
struct transaction_asked {
  operation_id operation = 0;
  transaction_call::any call;
  steady_time deadline = never;
  /// If a stop is requested by now, the call is cancelled before it can send anything.
  std::stop_token stop = {};
};
struct partitions_assigned {
  std::vector<fetch_machine::assigned> partitions;
};
/// The consumer reads all partitions of these topics; see whole_topics. Replaces partitions_assigned.
struct whole_topics_assigned {
  std::vector<std::string> topics;
  /// Identifies this assignment in action::find_partitions.
  std::uint64_t assignment = 0;
};
struct position_sought {
  fetch_machine::assigned to;
};
/// The group assigned partitions to this member; see fetch_machine. The opposite is partitions_given_up.
struct partitions_added {
  std::vector<fetch_machine::assigned> partitions;
  /// For their topics, in the place of consumer_config::offset_reset.
  std::optional<offset_reset> reset = {};
};
struct topics_subscribed {
  std::set<std::string> topics;
  /// If set: subscribes to all topics whose names match, instead.
  std::string pattern = {};
  /// If set, stands for the pattern unless the coordinator matches it.
  topic_matcher matcher = {};
};
struct user_polled {};
struct commit_requested {
  operation_id operation = 0;
  group::offsets::positions what;
  steady_time deadline = never;
  /// For group members: the ownership ids that the user knew when reading the records.
  ownership_ids heard = {};
};
struct partitions_given_up {
  std::vector<topic_partition> partitions;
  /// The group waits for this event. It is informed once all pending offsets are stored, including `last`, or at
  /// `until`.
  bool asked_for = false;
  commit_requested last = {};
  steady_time until = never;
};
/// The same for a consumer that chooses by itself what it reads: nothing changes of what is fetched.
struct revocation_confirmed {
  std::vector<topic_partition> partitions;
  steady_time until = never;
};
struct stored_offsets_wanted {
  operation_id operation = 0;
  std::set<topic_partition> partitions;
  steady_time deadline = never;
};
/// The consumer ends. It closes its fetch sessions, and leaves its group once all pending offsets are stored, including
/// `last`, or at `until`. Reported by actions::left_group, even without a group.
struct group_left {
  commit_requested last = {};
  steady_time until = never;
};
struct partitions_paused {
  std::vector<topic_partition> partitions;
  bool paused = true;
};
/// A fetched batch could not be opened. The partition stops until the user seeks, or until it is assigned again.
struct partition_stopped {
  topic_partition partition;
  std::uint64_t version = 0;
};
/// Asks for the id that the cluster has assigned to this client for telemetry; see actions::instance_ids.
struct instance_id_wanted {
  operation_id operation = 0;
  steady_time deadline = never;
};
/// Everything unfinished fails with `why`, and connections are closed. Only ticks and last_push_wanted may follow.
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
    one_of<event::tick, event::login_awaited, event::bootstrap_changed, event::admin_call_started,
           event::operation_cancelled, event::topic_wanted, event::flush_requested, event::transaction_asked,
           event::partitions_assigned, event::whole_topics_assigned, event::partitions_added,
           event::partitions_given_up, event::topics_subscribed, event::user_polled, event::commit_requested,
           event::stored_offsets_wanted, event::group_left, event::position_sought, event::partitions_paused,
           event::revocation_confirmed, event::partition_stopped, event::transaction_cancelled, event::record_rejected,
           event::instance_id_wanted, event::closed, event::last_push_wanted>;

namespace action {
/// The metadata of topics changed; for the threads that send. The view belongs to the core: whoever handles the action
/// copies what it needs before the next step.
struct publish_view {
  const cluster_view* view = nullptr;
  /// See metadata::take_changes.
  std::optional<std::vector<std::string>> changed;
};
/// core::last_failure() changed; it is the cause for errors of waiting callers. No error: all is well again.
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
  /// There is no news except the generation and the member id.
  bool renamed = false;
};
/// Partitions of whole topics that nobody reads yet. The engine starts them with partitions_added.
struct find_partitions {
  std::vector<whole_topics::found> partitions;
  std::uint64_t assignment = 0;
};
}  // namespace action

/// What a step of the core asks of its surroundings. The driver first carries out the network_actions, and then gives
/// everything to the engine, whose user's callbacks may close the client.
///
/// The engine follows the order of the lists, each from the front: whoever is called back finds the topics, the reasons
/// of failures and the metrics up to date. A transaction fails after its records, and before the calls that wait for
/// it.
struct actions : network_actions {
  std::vector<action::publish_view> view;                 ///< At most one.
  std::vector<action::report_last_failure> reachability;  ///< At most one.
  std::vector<broker_condition> brokers;                  ///< For the metrics.
  std::vector<observed_request> requests;                 ///< For the metrics.
  std::vector<std::vector<stall>> stalls;                 ///< For the metrics: at most one, all present stalls.
  std::vector<completed_batch> batches;                   ///< Records that were written, or failed.
  std::vector<error> transaction_failure;                 ///< At most one. No record can be sent until the next begins.
  std::vector<completed_transaction_call> transaction_calls;
  std::vector<fetched> fetches;
  std::vector<action::find_partitions> found;  ///< At most one.
  std::vector<outage> outages;
  std::vector<action::change_group> group_changes;
  std::optional<steady_time::duration> rebalance_time;  ///< For the metrics: a rebalance has ended.
  std::vector<group::offsets::committed> commits;
  std::vector<group_session::looked_up> look_ups;
  std::vector<completed_call> calls;
  std::vector<action::complete_flush> flushes;
  std::vector<instance_id_result> instance_ids;
  bool left_group = false;  ///< The end of event::group_left.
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
    if (left_group) uncommitted = {};
    left_group = false;
  }
};

/// Compiled in core_events.cpp.
using any_event = variant_of<event_types>;

/// The settings of a client, except those of its machines.
struct core_config {
  connection_config connection;
  std::vector<node> bootstrap;
  bool allow_auto_create_topics = false;
  /// Returns the wall-clock time, in milliseconds since 1970, for look-ups by time. Never null with a consumer.
  std::function<timestamp_ms()> wall_clock = {};
  /// Decides every random choice (jitter, order of servers), so that a run can be repeated.
  std::uint64_t seed = 0;
};

/// The whole client as one pure machine: events in, actions out. It has two drivers, the Asio runtime and the
/// simulation, which decide nothing. Single-threaded; only the accumulator and the fetch budget are shared with other
/// threads.
class core {
 public:
  explicit core(const core_config& config);
  core(const core&) = delete;
  core& operator=(const core&) = delete;
  ~core();

  /// Adds the machines of a producer, or of a consumer. At most once each, before the first event.
  void add_producer(const producer_config& config, accumulator& records, buffer_pool& pool);
  /// `assignors`: only for a group member.
  void add_consumer(const consumer_config& config, std::shared_ptr<fetch_budget> budget,
                    std::vector<std::shared_ptr<assignor>> assignors = {}, const consumer_rules& rules = {});

  /// Before the first event. The machine must live until the core is closed.
  void attach(attached_machine& machine) noexcept {
    attached_ = &machine;
    router_.directory().fetches_by_id();
  }
  /// What telemetry reports about this client. An engine may complete it before the first event.
  [[nodiscard]] telemetry_source& telemetry() noexcept { return telemetry_source_; }
  /// See event::last_push_wanted.
  [[nodiscard]] bool is_pushing_last() const noexcept;

  /// Lets records that were never sent be told apart from those that may have been written. Without this function, all
  /// that a connection was given counts as sent.
  void take_back_with(take_back_function take_back) { router_.take_back_with(std::move(take_back)); }
  /// Handles one event. Whoever has carried out the result clears it before the next call, which reuses its memory.
  [[nodiscard]] actions& next(any_event event, steady_time now);
  /// The same for what a connection reports.
  [[nodiscard]] actions& next(connection_id connection, net::connection_event& what, steady_time now);
  /// When `next` needs a tick at the latest.
  [[nodiscard]] steady_time deadline() const;

  [[nodiscard]] const cluster_view& view() const noexcept { return metadata_.view(); }
  [[nodiscard]] const metadata& topics() const noexcept { return metadata_; }
  [[nodiscard]] const broker_directory& brokers() const noexcept { return router_.directory(); }
  /// The last failure to reach a broker, or of a metadata request, as the cause for other errors; none if all is well.
  [[nodiscard]] const error& last_failure() const noexcept;
  /// Only with a producer.
  [[nodiscard]] const producer_identity& identity() const noexcept { return producer_->identity(); }
  [[nodiscard]] produce_status describe_producer() const { return producer_->status(metadata_, router_); }
  /// See fetch_machine::looks; 0 without a consumer.
  [[nodiscard]] std::uint64_t fetch_looks() const noexcept { return fetcher_ ? fetcher_->looks() : 0; }
  /// Null without a consumer, or without a group.
  [[nodiscard]] const fetch_machine* fetcher() const noexcept { return fetcher_ ? &*fetcher_ : nullptr; }
  [[nodiscard]] const group_session* group() const noexcept { return group_ ? &*group_ : nullptr; }

 private:
  struct flush {
    operation_id operation = 0;
    std::uint64_t before = 0;
    steady_time deadline = never;
  };

  void take(event::tick&, steady_time) {}
  void take(event::login_awaited& event, steady_time now) {
    router_.directory().login_awaited(event.why, event.has_failed, now);
  }
  void take(event::bootstrap_changed& event, steady_time now);
  void take(event::admin_call_started& event, steady_time now);
  void take(event::operation_cancelled& event, steady_time now);
  void take(event::transaction_cancelled& event, steady_time now);
  void take(event::record_rejected& event, steady_time now);
  void take(event::topic_wanted& event, steady_time now);
  void take(event::flush_requested& event, steady_time now);
  void take(event::transaction_asked& event, steady_time now);
  void take(event::partitions_assigned& event, steady_time now);
  void take(event::whole_topics_assigned& event, steady_time now);
  void take(event::partitions_added& event, steady_time now);
  void take(event::partitions_given_up& event, steady_time now);
  void take(event::revocation_confirmed& event, steady_time now);
  void take(event::topics_subscribed& event, steady_time now);
  void take(event::user_polled& event, steady_time now);
  void take(event::commit_requested& event, steady_time now);
  void take(event::stored_offsets_wanted& event, steady_time now);
  void take(event::group_left& event, steady_time now);
  void take(event::position_sought& event, steady_time now);
  void take(event::partitions_paused& event, steady_time now);
  void take(event::partition_stopped& event, steady_time now);
  void take(event::closed& event, steady_time now);
  void take(event::instance_id_wanted& event, steady_time now);
  void take(event::last_push_wanted& event, steady_time now);

  /// A user starts to wait for something; see broker_directory::user_called.
  void on_user_call(steady_time now);
  /// Everything that follows from an event.
  [[nodiscard]] actions& work(steady_time now);
  void step_machines(steady_time now);
  void step_transaction(std::vector<outgoing>& out, steady_time now);
  void step_group(std::vector<outgoing>& out, steady_time now);
  void step_metadata(std::vector<outgoing>& out, steady_time now);
  void take_metadata(reply& answer, steady_time now);
  void deliver_replies(steady_time now);
  void start_telemetry(steady_time now);
  void step_telemetry(std::vector<outgoing>& out, steady_time now);
  /// Gives telemetry the results of a step.
  void measure(bool has_group_news);
  /// Replaces work() after event::last_push_wanted.
  [[nodiscard]] actions& push_last(steady_time now);
  /// Looks for problems that keep a consumer from its records.
  void look_for_outages(steady_time now);
  [[nodiscard]] outage_reporter::findings missing_topics() const;
  /// Whether anything could be stalled.
  [[nodiscard]] bool has_work() const;
  void make_producer(const producer_config& config, accumulator& records, buffer_pool& pool, bool transactional);
  /// Regularly looks for what makes no progress, whatever the brokers answer.
  void check_stalls(steady_time now);
  /// When check_stalls() needs a step of its own. An idle consumer is not woken for it.
  [[nodiscard]] steady_time stall_check_due() const;
  void collect(steady_time now);
  void collect_group(steady_time now);
  void note_group_deadlines();
  void learn(const std::vector<node>& brokers, bool whole_cluster);

  core_config config_;
  actions out_;
  router router_;
  // Empty between steps; they are members so that their memory is reused.
  router::replies replies_;
  std::vector<outgoing> requests_;
  metadata metadata_;
  admin_requests admin_;
  std::optional<transaction> transaction_;
  /// For producer_config::transactions_optional: replaces the producer, which must not have had a record.
  std::function<void()> make_transactional_;
  std::optional<produce_machine> producer_;
  accumulator* records_ = nullptr;
  std::optional<fetch_machine> fetcher_;
  std::optional<group_session> group_;
  /// Whether the group needs a step before its deadline. A response to the fetcher, the most frequent event, does not
  /// concern it.
  bool group_has_news_ = true;
  /// The group's deadline() and may_stall(), which change only with news.
  steady_time group_due_ = never;
  bool group_may_stall_ = false;
  early_connections early_connections_;
  attached_machine* attached_ = nullptr;
  telemetry_source telemetry_source_;
  /// Null until a broker offers telemetry, or the application asks for the instance id.
  std::unique_ptr<telemetry_machine> telemetry_;
  bool only_telemetry_ = false;
  whole_topics whole_topics_;
  std::uint64_t whole_assignment_ = 0;
  outage_reporter outages_;
  std::uint64_t looked_at_ = 0;  // the view's version at the last check; 0: what is read has changed since
  steady_time stalls_checked_at_{};
  bool reported_stalls_ = false;
  bool group_is_stalled_ = false;
  bool leaving_group_ = false;
  std::int32_t reported_generation_ = -1;
  rebalance_timer rebalance_timer_;
  std::vector<flush> flushes_;
  request_id next_request_ = 1;
  std::uint64_t published_version_ = 1;
  error reported_last_failure_;
  bool reported_refusal_ = false;
  bool closed_ = false;
};

}  // namespace kafka::client
