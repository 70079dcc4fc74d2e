// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/error.hpp>

#include "base/buffer_pool.hpp"
#include "base/time.hpp"
#include "client/admin/admin_requests.hpp"
#include "client/cluster/attached_machine.hpp"
#include "client/cluster/metadata.hpp"
#include "client/cluster/outages/outage_reporter.hpp"
#include "client/cluster/router.hpp"
#include "client/cluster/telemetry_source.hpp"
#include "client/cluster/wire.hpp"
#include "client/consume/consumer_rules.hpp"
#include "client/core_actions.hpp"
#include "client/core_events.hpp"
#include "client/produce/produce_status.hpp"

namespace kafka::client {

class accumulator;
class fetch_machine;
class group_session;
class producer_identity;
class telemetry_machine;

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

  /// Adds the machines of a producer, or of a consumer. At most once each, before the first event. A program
  /// links only the machines that it adds.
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
  [[nodiscard]] silence_rule& silence() noexcept { return router_.silence(); }
  /// The last failure to reach a broker, or of a metadata request, as the cause for other errors; none if all is well.
  [[nodiscard]] const error& last_failure() const noexcept;
  /// Only with a producer.
  [[nodiscard]] const producer_identity& identity() const noexcept;
  [[nodiscard]] produce_status describe_producer() const;
  /// See fetch_machine::looks; 0 without a consumer.
  [[nodiscard]] std::uint64_t fetch_looks() const noexcept;
  /// Null without a consumer, or without a group.
  [[nodiscard]] const fetch_machine* fetcher() const noexcept;
  [[nodiscard]] const group_session* group() const noexcept;

 private:
  // The interfaces in core_parts.hpp, and their implementations in core_producer.cpp and core_consumer.cpp.
  class producer_part;
  class consumer_part;
  class producer_machines;
  class consumer_machines;

  void take(event::tick&, steady_time) {}
  void take(event::login_awaited& event, steady_time now) {
    router_.directory().login_awaited(event.why, event.has_failed, now);
  }
  void take(event::credentials_changed&, steady_time) { router_.directory().credentials_changed(); }
  void take(event::bootstrap_changed& event, steady_time now);
  void take(event::admin_call_started& event, steady_time now);
  void take(event::operation_cancelled& event, steady_time now);
  void take(event::transaction_cancelled& event, steady_time now);
  void take(event::record_rejected& event, steady_time now);
  void take(event::topic_wanted& event, steady_time now);
  void take(event::flush_requested& event, steady_time now);
  void take(event::transaction_asked& event, steady_time now);
  void take(event::commit_requested& event, steady_time now);
  void take(event::stored_offsets_wanted& event, steady_time now);
  void take(event::group_left& event, steady_time now);
  void take(event::closed& event, steady_time now);
  void take(event::instance_id_wanted& event, steady_time now);
  void take(event::last_push_wanted& event, steady_time now);
  /// All other events concern only a consumer.
  template <class Event>
  void take(Event& event, steady_time now);

  /// A user starts to wait for something; see broker_directory::user_called.
  void on_user_call(steady_time now);
  /// Everything that follows from an event.
  [[nodiscard]] actions& work(steady_time now);
  void step_machines(steady_time now);
  void step_metadata(std::vector<outgoing>& out, steady_time now);
  void take_metadata(reply& answer, steady_time now);
  void deliver_replies(steady_time now);
  void start_telemetry(steady_time now);
  void step_telemetry(std::vector<outgoing>& out, steady_time now);
  /// Gives telemetry the results of a step.
  void measure(bool has_group_news);
  /// Replaces work() after event::last_push_wanted.
  [[nodiscard]] actions& push_last(steady_time now);
  /// Whether anything could be stalled.
  [[nodiscard]] bool has_work() const;
  /// Regularly looks for what makes no progress, whatever the brokers answer.
  void check_stalls(steady_time now);
  /// When check_stalls() needs a step of its own. An idle consumer is not woken for it.
  [[nodiscard]] steady_time stall_check_due() const;
  void collect(steady_time now);
  void learn(const std::vector<node>& brokers, bool whole_cluster);

  core_config config_;
  actions out_;
  router router_;
  // Empty between steps; they are members so that their memory is reused.
  router::replies replies_;
  std::vector<outgoing> requests_;
  metadata metadata_;
  admin_requests admin_;
  std::unique_ptr<producer_part> producer_;
  std::unique_ptr<consumer_part> consumer_;
  /// Whether the group needs a step before its deadline. A response to the fetcher, the most frequent event, does not
  /// concern it.
  bool group_has_news_ = true;
  attached_machine* attached_ = nullptr;
  telemetry_source telemetry_source_;
  /// Null until a broker offers telemetry, or the application asks for the instance id.
  std::unique_ptr<telemetry_machine> telemetry_;
  bool only_telemetry_ = false;
  outage_reporter outages_;
  steady_time stalls_checked_at_{};
  bool reported_stalls_ = false;
  bool leaving_group_ = false;
  request_id next_request_ = 1;
  std::uint64_t published_version_ = 1;
  error reported_last_failure_;
  bool reported_refusal_ = false;
  bool closed_ = false;
};

}  // namespace kafka::client
