// SPDX-License-Identifier: Apache-2.0
// Decides which requests are due. group_session_answers.cpp handles the responses.
#include "client/consume/group_session.hpp"

#include <algorithm>

#include "client/cluster/router.hpp"
#include "client/consume/group_status.hpp"
#include "group/consumer_member.hpp"
#include "group/member.hpp"

namespace kafka::client {

namespace {

/// Extra time for the response to JoinGroup, which comes only when all members have joined.
constexpr std::chrono::milliseconds join_slack{5000};
constexpr std::chrono::milliseconds first_heartbeat{25};
constexpr std::int16_t one_key_at_a_time = 3;     // FindCoordinator
constexpr std::int16_t one_member_at_a_time = 2;  // LeaveGroup

group::member_settings settings_of(const consumer_config& config, std::vector<std::shared_ptr<assignor>> assignors,
                                   const consumer_rules& rules) {
  group::member_settings out;
  out.group_id = config.group_id;
  if (!config.group_instance_id.empty()) out.instance_id = config.group_instance_id;
  if (!config.client_rack.empty()) out.rack = config.client_rack;
  out.session_timeout = config.session_timeout;
  out.heartbeat_interval = config.heartbeat_interval;
  out.max_poll_interval = config.max_poll_interval;
  out.retry_backoff = config.connection.retry_backoff;
  out.retry_backoff_max = config.connection.retry_backoff_max;
  out.assignors = std::move(assignors);
  if (!config.remote_assignor.empty()) out.remote_assignor = config.remote_assignor;
  out.times_own_session = rules.times_own_session;
  out.first_heartbeat = first_heartbeat;
  return out;
}

std::unique_ptr<group::membership> make_member(group_protocol protocol, const group::member_settings& settings,
                                               std::uint64_t seed) {
  if (protocol == group_protocol::consumer) return std::make_unique<group::consumer_member>(settings, seed);
  return std::make_unique<group::member>(settings, seed);
}

/// Whether added partitions start elsewhere than other partitions without a committed offset.
bool distinguishes_added(const consumer_config& config) noexcept {
  return skips_records(config.offset_reset) && config.new_partitions_from_start;
}

/// Whether a partition without an offset counts as added if its topic has offsets. Without first positions, it may just
/// have been idle.
bool trusts_offsets(const consumer_config& config) noexcept {
  return distinguishes_added(config) && config.commit_first_position;
}

error of_another_log() {
  return {broker_errc::illegal_generation, "the cluster or the topic of these offsets was replaced"};
}

}  // namespace

group_session::group_session(const consumer_config& config, std::vector<std::shared_ptr<assignor>> assignors,
                             std::uint64_t seed, const consumer_rules& rules)
    : config_(config),
      settings_(settings_of(config, std::move(assignors), rules)),
      seed_(seed),
      member_(make_member(config.group_protocol, settings_, seed)),
      protocol_(config.group_protocol == group_protocol::consumer ? group_protocol::consumer : group_protocol::classic),
      protocol_chosen_(config.group_protocol != group_protocol::automatic),
      coordinator_(config.connection, seed + 2),
      subscription_(rules, distinguishes_added(config)),
      offsets_(config.connection.retry_backoff, config.connection.retry_backoff_max, seed + 1, rules.commit_retries),
      assignment_(offsets_, lookups_, history_, rules.looks_up_assigned_offsets) {}

// --- the user's calls ------------------------------------------------------------------------------------------------

void group_session::subscribe(std::set<std::string> topics, metadata& cluster, steady_time now) {
  subscription_.set_topics(std::move(topics), cluster, now);
  resubscribe(cluster, now);
}

void group_session::subscribe_matching(const std::string& pattern, metadata& cluster, steady_time now,
                                       topic_matcher own) {
  subscription_.set_pattern(pattern, std::move(own));
  resubscribe(cluster, now);
}

void group_session::resubscribe(metadata& cluster, steady_time now) {
  history_.refresh();
  stalls_.restart();
  // A new subscription tries again.
  if (!subscription_.is_empty() && !assignment_.is_leaving() && member_->is_gone()) use(protocol_, now);
  member_is_new_ = !protocol_chosen_;
  if (member_is_new_) return;
  if (error failure = subscription_.pass_to(*member_, cluster, now)) assignment_.fail(std::move(failure));
}

void group_session::polled(steady_time now) {
  polled_at_ = now;
  member_->polled(now);
}

void group_session::use(group_protocol protocol, steady_time now) {
  protocol_ = protocol;
  member_ = make_member(protocol, settings_, ++seed_);
  if (polled_at_ != never) member_->polled(std::min(polled_at_, now));
  member_is_new_ = true;
}

void group_session::commit(operation_id operation, group::offsets::positions what, const ownership_ids& heard,
                           steady_time deadline, bool is_renewal) {
  error refused;
  for (auto one = what.begin(); one != what.end();) {
    const auto known = heard.find(one->first);
    const std::uint64_t ownership_id = known == heard.end() ? 0 : known->second;
    // Without a subscription, partitions that the group did not assign were assigned manually.
    error why = !subscription_.is_empty() || ownership_id != 0
                    ? assignment_.check_commit(one->first, ownership_id, *member_)
                    : error();
    if (!why && is_foreign(one->first, one->second)) why = of_another_log().with_partition(one->first);
    if (!why) {
      ++one;
      continue;
    }
    refused = std::move(why);
    one = what.erase(one);
  }
  if (is_renewal) return offsets_.renew(operation, std::move(what), subscription_.ids());
  offsets_.commit(operation, std::move(what), deadline, subscription_.ids(), std::move(refused));
}

void group_session::cancel(operation_id operation, const std::function<bool(request_id)>& take_back) {
  lookups_.cancel_call(operation);
  if (offsets_.is_sent(operation)) (void)take_back_commit(take_back);
  offsets_.cancel_commit(operation);
}

bool group_session::take_back_commit(const std::function<bool(request_id)>& take_back) {
  const auto sent = std::ranges::find_if(in_flight_, [](const auto& one) { return one.second.what == asked::commit; });
  if (sent == in_flight_.end() || !take_back(sent->first)) return false;
  in_flight_.erase(sent);
  offsets_.take_back_commit();
  return true;
}

void group_session::look_up_positions(const std::vector<topic_partition>& partitions) {
  // Without auto_commit, polls commit no first position of a manually assigned partition.
  if (trusts_offsets(config_) && config_.auto_commit) history_.ask(offsets_);
  for (const topic_partition& where : partitions) lookups_.add_manual(where);
}

start_cause group_session::cause_of(const topic_partition& where, const cluster_view& view) {
  return distinguishes_added(config_) ? history_.cause_of(where, view) : start_cause::first_start;
}

void group_session::on_new_cluster(const cluster_view& view, steady_time now,
                                   const std::function<bool(request_id)>& take_back) {
  cluster_number_ = view.cluster_number;
  // Requests that wait for a connection would go to the node with the same id in the new cluster.
  (void)take_back_commit(take_back);
  if (in_flight_.contains(member_asks_.id)) (void)take_back(member_asks_.id);
  const std::string cause = "the client has moved to cluster " + view.cluster_id;
  forget_member_request({client_errc::connection_lost, cause}, now);
  member_->on_new_cluster({broker_errc::unknown_member_id, cause}, now);
  assignment_.update(*member_, view);
  offsets_.fail_commits(of_another_log());
  lookups_.repeat_manual();
  history_.on_new_cluster();
  coordinator_.on_lost({}, now);
}

// --- requests --------------------------------------------------------------------------------------------------------

steady_time group_session::short_deadline(steady_time now) const {
  return now + std::min(member_->patience(), config_.connection.request_timeout);
}

void group_session::ask(asked what, any_request request, lane on, std::int16_t version_max, steady_time deadline,
                        request_id& next_id, std::vector<outgoing>& out) {
  outgoing sent;
  sent.from = owner::group;
  sent.id = next_id++;
  sent.node = what == asked::coordinator ? any_node : coordinator_.node_id();
  sent.lane = on;
  sent.request = std::move(request);
  sent.version_max = version_max;
  sent.deadline = deadline;
  in_flight_[sent.id] = {what, key_of(sent.request), sent.node, stepped_at_};
  if (what == asked::member) member_asks_ = {sent.id, sent.node, false, {}};
  out.push_back(std::move(sent));
}

bool group_session::needs_history() const {
  return trusts_offsets(config_) && !subscription_.is_empty();
}

bool group_session::waits_for_history() const {
  return needs_history() && !history_.is_known() && member_->generation() < 0 && !assignment_.is_leaving();
}

std::set<std::string> group_session::topics_looked_up() const {
  std::set<std::string> out;
  if (commits_by_id_ || !coordinator_.is_known()) return out;
  for (const topic_partition& where : lookups_.waiting()) out.insert(where.topic);
  return out;
}

void group_session::receive_offsets(metadata& cluster, const topic_id_gate::watched& is_watched, steady_time now) {
  if (distinguishes_added(config_) && !subscription_.is_empty()) {
    if (const auto* topics = subscription_.listed_topics(cluster)) history_.observe(*topics, cluster.view());
  }
  if (needs_history()) history_.ask(offsets_);
  history_.update(offsets_);
  if (!lookup_gate_.admits(topics_looked_up(), is_watched, cluster, now)) return;
  assignment_.on_offsets(lookups_.receive(), cluster.view());
}

void group_session::send_membership(request_id& next_id, steady_time now, std::vector<outgoing>& out) {
  // A member that joins earlier could mistake the first offsets of a new group for older ones. It must not even request
  // its id, because a rebalance of the other members would then wait for it.
  if (waits_for_history()) return;
  if (member_->is_leaving() && member_asks_.waits_for_others) {
    forget_member_request({client_errc::cancelled, "the member is leaving the group"}, now);
  }
  if (auto request = member_->next_request(now)) {
    const bool joins = std::holds_alternative<protocol::join_group_request>(*request);
    const auto* sync = std::get_if<protocol::sync_group_request>(&*request);
    const bool waits = joins || sync;
    const bool follows = sync && sync->assignments.empty();  // the leader's request is answered at once
    const bool leaves = std::holds_alternative<protocol::leave_group_request>(*request);
    const steady_time until =
        waits ? now + std::max(config_.max_poll_interval, config_.connection.request_timeout) + join_slack
              : short_deadline(now);
    any_request any = std::visit([](auto& typed) { return any_request(std::move(typed)); }, *request);
    // LeaveGroup goes behind the last commit, but not behind a JoinGroup that waits for other members.
    ask(asked::member, std::move(any), leaves ? lane::control : lane::group,
        leaves ? one_member_at_a_time : protocol::no_version, until, next_id, out);
    member_asks_.waits_for_others = waits;
    if (joins) member_asks_.awaited_in = group_status::awaits_joins;
    if (follows) member_asks_.awaited_in = group_status::awaits_assignment;
  }
}

void group_session::send_offsets(metadata& cluster, const topic_id_gate::watched& is_watched, request_id& next_id,
                                 steady_time now, std::vector<outgoing>& out) {
  // On the other lane: JoinGroup is answered only when all members have joined, and a member that gives up partitions
  // must be able to store their offsets meanwhile.
  const steady_time soon = now + config_.connection.request_timeout;
  const group::committer who{config_.group_id, member_->member_id(), settings_.instance_id, member_->generation(),
                             member_->names_itself_to_fetch()};
  const bool needs_topics = !commits_by_id_ && commit_gate_.opens_at() != never;  // a gate that waits ignores them
  const bool may_commit =
      commit_gate_.admits(needs_topics ? offsets_.topics_due(now) : std::set<std::string>(), is_watched, cluster, now);
  if (auto request = commit_gate_.take_request())
    ask(asked::ids_for_commit, std::move(*request), lane::control, protocol::no_version, soon, next_id, out);
  if (auto sent = may_commit ? offsets_.next_commit(who, subscription_.ids(), now) : std::nullopt) {
    commit_generation_ = who.generation;
    ask(asked::commit, std::move(sent->request), lane::control, sent->version_max, soon, next_id, out);
  }
  if (auto sent = offsets_.next_fetch(who, subscription_.ids(), now)) {
    ask(asked::fetch, std::move(sent->request), lane::control, sent->version_max, soon, next_id, out);
    (void)lookup_gate_.admits(topics_looked_up(), is_watched, cluster, now);  // both requests share a round trip
  }
  if (auto request = lookup_gate_.take_request())
    ask(asked::ids_for_lookup, std::move(*request), lane::control, protocol::no_version, soon, next_id, out);
}

void group_session::step(metadata& cluster, request_id& next_id, steady_time now, std::vector<outgoing>& out,
                         const std::function<bool(request_id)>& take_back, const topic_id_gate::watched& is_watched) {
  stepped_at_ = now;
  offsets_.expire(now);
  lookups_.expire(now, coordinator_.is_known() ? offsets_.last_failure() : coordinator_.last_failure());
  assignment_.complete_releases(*member_, now);
  member_->expire(now);
  if (member_is_new_ && protocol_chosen_) resubscribe(cluster, now);
  if (error failure = subscription_.update(*member_, cluster, now)) assignment_.fail(std::move(failure));
  receive_offsets(cluster, is_watched, now);

  if (auto request = coordinator_.next_request(config_.group_id, now)) {
    ask(asked::coordinator, std::move(*request), lane::control, one_key_at_a_time, short_deadline(now), next_id, out);
  }
  if (coordinator_.is_known()) {
    send_membership(next_id, now, out);
    if (stalls_.take_status_request(now)) {
      cluster.invalidate();  // a partition that no member has may be one of a deleted topic
      ask(asked::status, ask_status(config_.group_id, protocol_), lane::control, protocol::no_version,
          short_deadline(now), next_id, out);
    }
  }
  assignment_.update(*member_, cluster.view());
  // A new coordinator may reuse the number of an incomplete generation, and would then accept such a commit. A classic
  // member whose time has expired keeps the number until it has left.
  if (offsets_.has_forgotten_all_sent() && (member_->generation() != commit_generation_ || assignment_.is_lost()))
    (void)take_back_commit(take_back);
  lookups_.request();
  if (coordinator_.is_known()) send_offsets(cluster, is_watched, next_id, now, out);
  // Both may end a wait for commits. What follows from that is due at once, by deadline().
  assignment_.complete_releases(*member_, now);
  lookups_.request();
}

steady_time group_session::deadline() const {
  const steady_time turn = waits_for_history() ? member_->expiry() : member_->deadline();
  const steady_time dispute_end = lookup_gate_.opens_at() > stepped_at_ ? lookup_gate_.opens_at() : never;
  if (coordinator_.is_known())
    return std::min({lookups_.deadline(), turn, dispute_end, offsets_.deadline(commit_gate_.opens_at())});
  // Without a coordinator, no request is possible; only deadlines of the user's calls may pass.
  return std::min({lookups_.deadline(), member_->expiry(), offsets_.expiry(), coordinator_.deadline()});
}

// --- failures and stalls ---------------------------------------------------------------------------------------------

const error& group_session::last_failure() const noexcept {
  if (coordinator_.last_failure()) return coordinator_.last_failure();
  // Look-ups that only the user requested report their errors themselves.
  if (member_->last_failure() || !lacks_offsets()) return member_->last_failure();
  return offsets_.last_failure();
}

void group_session::fail_waiting(const error& why) {
  offsets_.fail_commits(why);
  lookups_.fail_calls(why);
}

void group_session::fail_all(const error& why) {
  fail_waiting(why);
  offsets_.fail_all(why);
}

bool group_session::is_wanted() const noexcept {
  const bool is_member = !subscription_.is_empty() && polled_at_ != never && !assignment_.is_leaving();
  return is_member || lookups_.partitions_waiting() > 0;
}

bool group_session::may_stall() const {
  const bool is_reading = member_->stands() == group::membership::standing::stable && !member_->assigned().empty();
  return stalls_.waits() || (is_wanted() && (!is_reading || lacks_offsets()));
}

error group_session::named(const error& why) const {
  // The member names its group where it reports an answer of the coordinator.
  const bool is_named = why.code().category() == broker_category() && why == member_->last_failure();
  return is_named ? why : why.with_context("group " + config_.group_id);
}

error group_session::why_waiting(const broker_directory& brokers, steady_time now) const {
  if (last_failure()) return last_failure();
  if (stalls_.was_refused()) return stalls_.last_refusal();
  if (lookups_.partitions_waiting() > 0 && lookups_.waits_for_commit()) {
    return {client_errc::timed_out, "the offset lookup is waiting for an earlier commit"};
  }
  for (const auto& [id, one] : in_flight_) {
    if (one.what == asked::commit || one.what == asked::status || one.at + stall_check > now) continue;
    const std::string broker = one.node == any_node ? "any broker" : brokers.describe(one.node);
    if (brokers.throttles(one.node, now)) {
      return {broker_errc::throttling_quota_exceeded, broker + " is throttling this client"};
    }
    return {client_errc::timed_out, std::string(to_string(one.key)) + " to " + broker + " has received no response"};
  }
  if (stalls_.last_refusal()) return stalls_.last_refusal();
  return {client_errc::timed_out, !coordinator_.is_known()
                                      ? "no coordinator is known"
                                      : "the coordinator has not admitted this member to the group"};
}

void group_session::check_stall(const metadata& cluster, const broker_directory& brokers, steady_time now,
                                steady_time::duration step, std::vector<found_stall>& out) {
  using standing = group::membership::standing;
  group_stalls::member_state state;
  state.standing = subscription_.is_empty() ? standing::outside : member_->stands();
  state.generation = member_->generation();
  state.lacks_offsets = lacks_offsets();
  state.partitions_waiting = lookups_.partitions_waiting();
  state.has_nothing = state.standing == standing::stable && member_->assigned().empty() && !config_.custom_assignor;
  state.awaits_group = !awaited_in().empty();
  auto found = stalls_.check(state, subscription_.known_topics(cluster), cluster.view(), now, step,
                             [&] { return why_waiting(brokers, now); });
  if (found) out.push_back({std::move(*found), true});
}

}  // namespace kafka::client
