// SPDX-License-Identifier: Apache-2.0
// How the core runs a consumer's machines.
#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "base/assertion.hpp"
#include "client/cluster/telemetry_meter.hpp"
#include "client/consume/early_connections.hpp"
#include "client/consume/fetch_machine.hpp"
#include "client/consume/group_log.hpp"
#include "client/consume/group_session.hpp"
#include "client/consume/rebalance_timer.hpp"
#include "client/consume/topics/whole_topics.hpp"
#include "client/core_parts.hpp"

namespace kafka::client {

class core::consumer_machines final : public consumer_part {
 public:
  consumer_machines(core& whole, const consumer_config& config, std::shared_ptr<fetch_budget> budget,
                    std::vector<std::shared_ptr<assignor>> assignors, const consumer_rules& rules)
      : core_(whole), fetcher_(config, std::move(budget), whole.config_.wall_clock, whole.config_.seed + 4, rules) {
    fetcher_.use_connections(core_.router_.directory(), core_.out_);
    core_.metadata_.forget_unless([this](const std::string& topic) { return needs(topic); });
    if (config.group_id.empty()) return;
    group_.emplace(config, std::move(assignors), whole.config_.seed + 6, rules);
    fetcher_.restrict_to([this](const topic_partition& where) { return group_->membership().assigned_topic(where); });
    // The application's queries, such as for offsets, do not share a connection with commits, because a query that
    // times out closes its connection. A broker may still apply a commit from a closed connection, and so undo a later
    // commit.
    core_.admin_.use_own_lane();
    core_.router_.directory().close_idle_calls();
  }

  [[nodiscard]] const fetch_machine& fetcher() const noexcept { return fetcher_; }
  [[nodiscard]] const group_session* group() const noexcept { return group_ ? &*group_ : nullptr; }

  void take(event::partitions_assigned& event, steady_time now) override {
    core_.on_user_call(now);
    looked_at_ = 0;
    core_.outages_.ask_again(now);
    if (group_) group_->forget_positions();
    whole_topics_.follow({}, core_.metadata_, now);
    fetcher_.assign(event.partitions, core_.metadata_, now);
  }

  void take(event::whole_topics_assigned& event, steady_time now) override {
    event::partitions_assigned none;
    take(none, now);
    whole_topics_.follow(event.topics, core_.metadata_, now);
    whole_assignment_ = event.assignment;
  }

  void take(event::partitions_added& event, steady_time now) override {
    looked_at_ = 0;
    for (const fetch_machine::assigned& one : event.partitions) {
      if (event.reset) fetcher_.set_reset(one.partition.topic, *event.reset);
    }
    fetcher_.add(event.partitions, core_.metadata_, now);
  }

  void take(event::partitions_given_up& event, steady_time now) override {
    looked_at_ = 0;
    fetcher_.remove(event.partitions);
    if (!group_ || !event.asked_for) return;
    if (!event.last.what.empty()) core_.take(event.last, now);
    group_->give_up(std::move(event.partitions), event.until);
  }

  void take(event::revocation_confirmed& event, steady_time) override {
    if (group_) group_->give_up(std::move(event.partitions), event.until);
  }

  void take(event::topics_subscribed& event, steady_time now) override {
    core_.on_user_call(now);
    looked_at_ = 0;
    core_.outages_.observe(outage::subject::group, error(), now);  // so that a new rejection is reported too
    core_.outages_.ask_again(now);
    if (!group_) return;
    if (event.topics.empty() && event.pattern.empty()) fetcher_.let_go();
    // Refresh the metadata of known topics, because applications subscribe again to get partitions that were added. The
    // topics of a pattern are looked up again anyway.
    for (const std::string& topic : event.topics) {
      if (core_.metadata_.view().find(topic)) core_.metadata_.want(topic, now, now);
    }
    if (event.pattern.empty()) return group_->subscribe(std::move(event.topics), core_.metadata_, now);
    group_->subscribe_matching(event.pattern, core_.metadata_, now, std::move(event.matcher));
  }

  void take(event::user_polled&, steady_time now) override {
    if (group_) group_->polled(now);
  }

  void take(event::position_sought& event, steady_time) override { fetcher_.seek(event.to); }

  void take(event::partitions_paused& event, steady_time) override {
    fetcher_.set_paused(event.partitions, event.paused);
  }

  void take(event::partition_stopped& event, steady_time) override { fetcher_.stop(event.partition, event.version); }

  void take(event::group_left& event, steady_time now) override {
    fetcher_.assign({}, core_.metadata_, now);
    if (!event.last.what.empty()) core_.take(event.last, now);
    if (group_) group_->leave(event.until);
  }

  void take(event::operation_cancelled& event, steady_time) override {
    if (group_) group_->cancel(event.operation, [this](request_id id) { return core_.router_.take_back(id); });
  }

  void take(event::closed& event, steady_time now) override {
    fetcher_.assign({}, core_.metadata_, now);
    if (group_) group_->fail_all(event.why);
  }

  bool commit(event::commit_requested& event) override {
    if (group_) group_->commit(event.operation, std::move(event.what), event.heard, event.deadline, event.is_renewal);
    return group_.has_value();
  }

  bool look_up(event::stored_offsets_wanted& event) override {
    if (group_) group_->look_up(event.operation, event.partitions, event.deadline);
    return group_.has_value();
  }

  void on_reply(owner to, reply& answer, steady_time now) override {
    if (to == owner::admin) {
      // An admin query that has timed out has closed its connection. If the application repeated the query on
      // lane::control, it would keep failing the offset lookups of seeks, so later queries get their own lane.
      const bool has_timed_out = answer.failure == client_errc::request_timed_out && answer.connection != 0;
      if (has_timed_out && fetcher_.is_reading()) core_.admin_.use_own_lane();
      return fetcher_.on_query_reply(answer, now);
    }
    if (to == owner::fetcher) {
      const auto shared = shared_lookups_.extract(answer.id);
      if (shared && answer.failure && answer.connection != 0) lost_lookups_at_.insert(shared.mapped());
      return core_.learn(fetcher_.on_reply(answer, core_.metadata_, now), false);
    }
    if (group_) core_.learn(group_->on_reply(answer, now), false);
  }

  void step(std::vector<outgoing>& out, steady_time now) override {
    follow_cluster(now);
    if (group_ && !core_.closed_) step_group(out, now);
    // The fetch sessions are closed only after the member has left. A request that closes a session counts as a fetch,
    // so if the fetch quota is used up, the broker would delay all later requests.
    if (core_.leaving_group_ && (!group_ || group_->is_over())) fetcher_.end(now);
    fetcher_.step(core_.metadata_, core_.next_request_, now, out);
    if (group_) share_lane_of_calls(out, now);
  }

  void collect() override {
    core_.out_.requests.swap(fetcher_.observed());
    core_.out_.fetches.swap(fetcher_.results());
    append_all(core_.out_.log, fetcher_.take_log());
    if (auto found = whole_topics_.take_found(core_.metadata_.view()); !found.empty()) {
      core_.out_.found.push_back({std::move(found), whole_assignment_});
    }
  }

  void collect_group(steady_time now) override {
    if (group_) {
      const std::int32_t generation = group_->membership().generation();
      const std::string& member_id = group_->membership().member_id();
      core_.out_.rebalance_time = rebalance_timer_.update(group_->membership().current_state(), generation, now);
      std::vector<assignment_change> changes = group_->take_news();
      const std::string& group = group_->membership().settings().group_id;
      if (std::exchange(reported_generation_, generation) != generation) {
        if (generation >= 0) core_.out_.log.push_back(line_of_join(group, member_id, generation));
        if (changes.empty()) core_.out_.group_changes.push_back({{}, generation, member_id, true});
      }
      const bool has_awaited_others = std::exchange(awaits_others_, group_->awaits_others());
      if (awaits_others_ && !has_awaited_others) core_.out_.log.push_back(line_of_wait_for_others(group));
      for (assignment_change& news : changes) {
        core_.out_.log.push_back(line_of(group, news));
        core_.out_.group_changes.push_back({std::move(news), generation, member_id, false});
      }
      core_.out_.is_settled = group_->is_settled();
      append_all(core_.out_.commits, group_->take_committed());
      append_all(core_.out_.look_ups, group_->take_looked_up());
    }
    if (core_.leaving_group_ && (!group_ || group_->is_over()) && fetcher_.is_over()) {
      core_.leaving_group_ = false;
      core_.out_.left_group = true;
      if (group_) core_.out_.uncommitted = group_->uncommitted();
    }
  }

  void note_group_deadlines() override {
    if (!group_) return;
    group_due_ = group_->deadline();
    group_may_stall_ = group_->may_stall();
  }

  void measure(telemetry_meter& meter) override {
    if (!group_) return;
    if (core_.out_.rebalance_time) meter.on_rebalance(*core_.out_.rebalance_time);
    const group::membership& member = group_->membership();
    meter.set_assigned_partitions(member.assigned().size());
    // An empty member id is ignored, so that the last telemetry push still names a member that has left.
    if (!member.member_id().empty()) core_.telemetry_source_.member_id = member.member_id();
  }

  void look_for_outages(steady_time now) override {
    const error none;
    const bool is_refused = group_ && group_->last_failure();
    const error& stalled = group_ && !core_.outages_.has_reported(outage::subject::brokers) ? group_->stalled() : none;
    const error& refusal = is_refused ? group_->last_failure() : stalled;
    group_is_stalled_ = refusal && (group_is_stalled_ || !is_refused);
    // A problem that was reported as a stalled group is not reclassified as unreachable brokers.
    const bool is_silence = breaks_connection(refusal) && !group_is_stalled_;
    // A failure to connect counts as `silence` only while a Metadata request has no response, because otherwise some
    // broker can name the successor of a failed one. A wait for a login token is no failure yet.
    const bool is_silent =
        core_.metadata_.asked() != core_.metadata_.answered() && !core_.router_.directory().awaits_login();
    const error& silence = is_silent ? core_.last_failure() : none;
    core_.outages_.observe(outage::subject::brokers, is_silence ? refusal : silence, now);
    core_.outages_.observe(outage::subject::group, is_silence ? none : refusal, now, group_is_stalled_);
    if (std::exchange(looked_at_, core_.metadata_.view().version) != core_.metadata_.view().version) {
      const outage_reporter::findings missing = missing_topics();
      core_.metadata_.release_missing([&missing](const std::string& topic) { return missing.contains(topic); }, now);
      core_.outages_.observe(outage::subject::topics, missing, now);
    }
  }

  void name_group_in(outage& one) const override {
    const bool is_of_group = one.about == outage::subject::group || (group_ && one.why == group_->last_failure());
    if (one.why && is_of_group) one.why = group_->named(one.why);
  }

  bool has_work() const override { return fetcher_.is_reading() || (group_ && group_->is_wanted()); }

  steady_time may_stall_from() const override {
    return group_may_stall_ ? steady_time::min() : fetcher_.may_stall_from();
  }

  void check_stalls(steady_time now, steady_time::duration step, std::vector<found_stall>& found) override {
    fetcher_.check_stalls(core_.metadata_, core_.router_.directory(), now, step, found);
    if (group_) group_->check_stall(core_.metadata_, core_.router_.directory(), now, step, found);
  }

  steady_time deadline() const override {
    KAFKA_ASSERT(!group_ || (group_due_ == group_->deadline() && group_may_stall_ == group_->may_stall()),
                 "the group changes only in steps with news for it");
    return std::min(fetcher_.deadline(core_.metadata_), core_.closed_ ? never : group_due_);
  }

 private:
  /// Handles a failover to another cluster. It must run before any request is built, so that no request carries an
  /// offset from one cluster to another.
  void follow_cluster(steady_time now) {
    core_.metadata_.learn_cluster(core_.router_.directory().cluster_id());
    const cluster_view& view = core_.metadata_.view();
    if (std::exchange(cluster_number_, view.cluster_number) == view.cluster_number || core_.closed_) return;
    fetcher_.on_new_cluster(view);
    if (group_) group_->on_new_cluster(view, now, [this](request_id id) { return core_.router_.take_back(id); });
    core_.group_has_news_ = true;
    core_.out_.new_cluster = {
        {cluster_number_,
         {broker_errc::inconsistent_cluster_id, "the client has moved to cluster " + view.cluster_id}}};
  }

  /// Moves the fetcher's lookups to lane::calls where possible, so that seeks and the application's queries share one
  /// connection per leader, as in a consumer without a group.
  void share_lane_of_calls(std::vector<outgoing>& out, steady_time now) {
    for (outgoing& one : out) {
      if (one.from != owner::fetcher || one.lane != lane::control || lost_lookups_at_.contains(one.node)) continue;
      one.lane = core_.router_.directory().control_or_calls(one.node, now);
      if (one.lane == lane::calls) shared_lookups_.emplace(one.id, one.node);
    }
  }

  void step_group(std::vector<outgoing>& out, steady_time now) {
    core_.group_has_news_ = core_.group_has_news_ || now >= group_due_;
    if (!core_.group_has_news_) return;
    if (const auto without_position = fetcher_.take_without_position(); !without_position.empty())
      group_->look_up_positions(without_position);
    group_->step(
        core_.metadata_, core_.next_request_, now, out, [this](request_id id) { return core_.router_.take_back(id); },
        [this, now](const std::string& topic) { return fetcher_.is_watching(topic, now); });
    if (const auto placed = group_->take_stored_positions(); !placed.empty()) {
      fetcher_.set_positions(
          placed, [this](const topic_partition& where) { return group_->cause_of(where, core_.metadata_.view()); });
    }
    if (early_connections_.step(*group_, core_.metadata_, core_.router_.directory(), now, core_.out_))
      fetcher_.look_ahead(group_->membership().assigned(), core_.metadata_, core_.next_request_, now, out);
  }

  [[nodiscard]] bool needs(const std::string& topic) const {
    if (fetcher_.reads(topic) || whole_topics_.contains(topic)) return true;
    if (!group_) return false;
    const group::membership& member = group_->membership();
    const auto assigned = member.assigned().lower_bound({topic, 0});
    return group_->topics().contains(topic) || member.wanted_topics()->contains(topic) ||
           (assigned != member.assigned().end() && assigned->topic == topic);
  }

  [[nodiscard]] outage_reporter::findings missing_topics() const {
    outage_reporter::findings out = fetcher_.missing(core_.metadata_.view());
    whole_topics_.add_missing(core_.metadata_.view(), out);
    if (!group_) return out;
    for (const std::string& topic : group_->topics()) {
      const topic_view* known = core_.metadata_.view().find(topic);
      if (known && known->failure) out.emplace(topic, known->failure);
    }
    return out;
  }

  core& core_;
  fetch_machine fetcher_;
  std::optional<group_session> group_;
  /// The fetcher's requests on lane::calls, with their brokers.
  std::map<request_id, std::int32_t> shared_lookups_;
  /// The brokers at which one of the `shared_lookups_` has failed. Later lookups there use lane::control. Each query
  /// that times out closes the shared connection, and an application that repeats the query would keep a seek from ever
  /// completing.
  std::set<std::int32_t> lost_lookups_at_;
  /// The cached results of the group's deadline() and may_stall(). They change only in steps in which
  /// core::group_has_news_ is set.
  steady_time group_due_ = never;
  bool group_may_stall_ = false;
  early_connections early_connections_;
  whole_topics whole_topics_;
  std::uint64_t whole_assignment_ = 0;
  std::uint64_t cluster_number_ = 0;
  std::uint64_t looked_at_ = 0;  // cluster_view::version at the last check for missing topics; 0 forces a check
  bool group_is_stalled_ = false;
  bool awaits_others_ = false;
  std::int32_t reported_generation_ = -1;
  rebalance_timer rebalance_timer_;
};

void core::add_consumer(const consumer_config& config, std::shared_ptr<fetch_budget> budget,
                        std::vector<std::shared_ptr<assignor>> assignors, const consumer_rules& rules) {
  telemetry_source_ = {.is = telemetry_source::role::consumer,
                       .rack = config.client_rack,
                       .group_id = config.group_id,
                       .group_instance_id = config.group_instance_id};
  if (rules.omits_unsupported_fields) router_.omit_unsupported_fields();
  consumer_ = std::make_unique<consumer_machines>(*this, config, std::move(budget), std::move(assignors), rules);
  consumer_->note_group_deadlines();
}

std::uint64_t core::fetch_looks() const noexcept {
  return consumer_ ? fetcher()->looks() : 0;
}

const fetch_machine* core::fetcher() const noexcept {
  return consumer_ ? &static_cast<const consumer_machines&>(*consumer_).fetcher() : nullptr;
}

const group_session* core::group() const noexcept {
  return consumer_ ? static_cast<const consumer_machines&>(*consumer_).group() : nullptr;
}

}  // namespace kafka::client
