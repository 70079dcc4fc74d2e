// SPDX-License-Identifier: Apache-2.0
// Handles the subscription and the assignment, and decides which requests are due. group_session_answers.cpp handles
// the responses.
#include "client/consume/group_session.hpp"

#include <algorithm>

#include "client/cluster/router.hpp"
#include "client/consume/topic_pattern.hpp"
#include "group/consumer_member.hpp"
#include "group/member.hpp"

namespace kafka::client {

namespace {

/// Extra time for the response to JoinGroup, which comes only when all members have joined.
constexpr std::chrono::milliseconds join_slack{5000};
constexpr std::int16_t one_key_at_a_time = 3;     // FindCoordinator
constexpr std::int16_t one_member_at_a_time = 2;  // LeaveGroup

group::member_settings settings_of(const consumer_config& config, std::vector<std::shared_ptr<assignor>> assignors) {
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
  return out;
}

std::unique_ptr<group::membership> make_member(group_protocol protocol, const group::member_settings& settings,
                                               std::uint64_t seed) {
  if (protocol == group_protocol::consumer) return std::make_unique<group::consumer_member>(settings, seed);
  return std::make_unique<group::member>(settings, seed);
}

}  // namespace

group_session::group_session(const consumer_config& config, std::vector<std::shared_ptr<assignor>> assignors,
                             std::uint64_t seed)
    : config_(config),
      settings_(settings_of(config, std::move(assignors))),
      seed_(seed),
      member_(make_member(config.group_protocol, settings_, seed)),
      protocol_(config.group_protocol == group_protocol::consumer ? group_protocol::consumer : group_protocol::classic),
      protocol_chosen_(config.group_protocol != group_protocol::automatic),
      offsets_(config.connection.retry_backoff, config.connection.retry_backoff_max, seed + 1),
      random_(seed + 2) {}

// --- the user's calls ------------------------------------------------------------------------------------------------

void group_session::subscribe(std::set<std::string> topics, metadata& cluster, steady_time now) {
  topics_ = std::move(topics);
  pattern_.clear();
  if (std::exchange(matches_here_, false)) cluster.want_matching(nullptr, now);
  resubscribe(cluster, now);
}

void group_session::subscribe_matching(const std::string& pattern, metadata& cluster, steady_time now,
                                       topic_matcher own) {
  own_matcher_ = std::move(own);
  topics_.clear();
  pattern_ = pattern;
  matches_here_ = false;
  resubscribe(cluster, now);
}

void group_session::resubscribe(metadata& cluster, steady_time now) {
  for (const std::string& topic : topics_) cluster.want(topic, never, now);
  history_asked_ = false;
  joining_ = idle_ = {};
  if (is_subscribed() && !leaving_ && member_->is_gone()) use(protocol_, now);  // a new subscription tries again
  member_is_new_ = !protocol_chosen_;
  if (member_is_new_) return;
  if (pattern_.empty()) return member_->subscribe(topics_, now);
  if (cannot_match_ || !member_->subscribe_matching(pattern_, now)) match_here(cluster, now);
}

void group_session::match_here(metadata& cluster, steady_time now) {
  matches_here_ = true;
  std::string problem;
  auto matcher = own_matcher_ ? own_matcher_ : matcher_of(pattern_, problem);
  if (!matcher) {
    // The coordinator's patterns have another syntax, and this one was meant for it.
    group_news news;
    news.what = group::membership_news::kind::failed;
    news.why = {client_errc::invalid_argument,
                "the coordinator cannot match patterns, and " + pattern_ + " is none of this client: " + problem};
    news_.push_back(std::move(news));
    return;
  }
  cluster.want_matching(std::move(matcher), now);
  passed_version_ = 0;
}

void group_session::make_offers() {
  makes_offers_ = settings_.times_own_session = true;
  member_ = make_member(protocol_, settings_, seed_);
}

void group_session::polled(steady_time now) {
  ever_polled_ = true;
  polled_at_ = now;
  member_->polled(now);
}

void group_session::use(group_protocol protocol, steady_time now) {
  protocol_ = protocol;
  member_ = make_member(protocol, settings_, ++seed_);
  if (ever_polled_) member_->polled(std::min(polled_at_, now));
  member_is_new_ = true;
}

void group_session::revoked(const std::vector<topic_partition>& partitions, steady_time now) {
  if (open_revokes_ > 0) --open_revokes_;
  if (overtaken_revokes_ > 0) {
    // These partitions were lost meanwhile. Those that we have now under the same names came later.
    --overtaken_revokes_;
    return;
  }
  for (const topic_partition& where : partitions) tenures_.erase(where);
  offsets_.forget({partitions.begin(), partitions.end()},
                  {broker_errc::rebalance_in_progress, "the partitions were revoked before their offsets were stored"});
  member_->revoked(now);
}

void group_session::wait_to_part(parting what, steady_time until) {
  const operation_id id = next_parting_++;
  partings_.emplace(id, std::move(what));
  offsets_.await(id, until);
}

void group_session::part(steady_time now) {
  // Completing one parting may end the wait of another.
  for (auto over = offsets_.take_committed(); !over.empty(); over = offsets_.take_committed()) {
    for (group::offsets::committed& one : over) {
      const auto found = partings_.find(one.done);
      if (found == partings_.end()) {
        committed_.push_back(std::move(one));
        continue;
      }
      const parting going = std::move(found->second);
      partings_.erase(found);
      if (!going.leaves) {
        revoked(going.partitions, now);
        continue;
      }
      leaving_ = true;
      if (one.failure) offsets_.fail_commits(one.failure);  // the group takes none from who has left
      member_->leave(now);
      member_->revoked(now);
    }
  }
}

std::vector<group::offsets::committed> group_session::take_committed() {
  // After the session was closed, no step completes partings.
  for (group::offsets::committed& one : offsets_.take_committed()) {
    if (partings_.erase(one.done) == 0) committed_.push_back(std::move(one));
  }
  return std::exchange(committed_, {});
}

error group_session::refusal(const topic_partition& where, std::uint64_t heard) const {
  if (heard == any_tenure) return {};
  // The partition's new owner has started at the group's stored offset. Another offset would mislead it.
  if (heard == 0 || !member_->assigned().contains(where)) {
    return error(broker_errc::illegal_generation, to_string(where) + " is not this member's").with_partition(where);
  }
  // Another member may have had the partition meanwhile, so the group may be further than what was read before.
  const auto now = tenures_.find(where);
  if (now != tenures_.end() && now->second == heard) return {};
  return error(broker_errc::illegal_generation, to_string(where) + " was lost since, and came again")
      .with_partition(where);
}

void group_session::commit(operation_id operation, group::offsets::positions what, const tenures& heard,
                           steady_time deadline) {
  error refused;
  for (auto one = what.begin(); one != what.end();) {
    const auto known = heard.find(one->first);
    const std::uint64_t tenure = known == heard.end() ? 0 : known->second;
    // Without a subscription, partitions that the group did not assign were assigned manually.
    error why = is_subscribed() || tenure != 0 ? refusal(one->first, tenure) : error();
    if (!why) {
      ++one;
      continue;
    }
    refused = std::move(why);
    one = what.erase(one);
  }
  offsets_.commit(operation, what, deadline, ids_, std::move(refused));
}

void group_session::look_up(operation_id operation, std::set<topic_partition> partitions, steady_time deadline) {
  if (partitions.empty()) return looked_up_.push_back({operation, {}, {}});
  offsets_.fetch(partitions);
  lookups_.push_back({operation, std::move(partitions), {}, deadline});
}

void group_session::look_up_positions(const std::vector<topic_partition>& partitions) {
  without_position_.insert(partitions.begin(), partitions.end());
  offsets_.fetch_anew({partitions.begin(), partitions.end()});
}

// --- the group's decisions -------------------------------------------------------------------------------------------

void group_session::pass_topics(metadata& cluster, steady_time now) {
  if (std::exchange(topics_changed_, false)) cluster.invalidate();
  const group::topic_names wanted = member_->wanted_topics();
  const bool same_view = passed_version_ == cluster.view().version;
  if (!same_view) {
    for (const auto& [name, topic] : cluster.view().topics) {
      if (!topic.id.is_zero()) ids_[name] = topic.id;
    }
  }
  if (!same_view || passed_ids_ != member_->wanted_ids()) {
    passed_ids_ = member_->wanted_ids();
    std::map<uuid, std::string> names;
    for (const uuid& id : passed_ids_) {
      if (const topic_view* topic = cluster.view().find(id)) names[id] = topic->name;
    }
    cluster.want_ids(passed_ids_, now);
    member_->set_names(names);
  }
  if (same_view && passed_wanted_ == wanted && !member_->needs_topics()) return;
  if (!same_view && matches_here_ && cluster.matching()) member_->subscribe(*cluster.matching(), now);
  std::map<std::string, assignor_topic> known;
  bool complete = true;
  for (const std::string& name : *wanted) {
    const topic_view* topic = cluster.view().find(name);
    if (!topic) {
      cluster.want(name, now, now);
      complete = false;
    } else if (!topic->partitions.empty() &&
               !(makes_offers_ && topic->failure == broker_errc::unknown_topic_or_partition)) {
      assignor_topic& reported = known[name];
      reported.partitions = static_cast<std::int32_t>(topic->partitions.size());
      if (member_->wants_racks()) reported.racks = cluster.racks_of(name);
    }
  }
  passed_version_ = cluster.view().version;
  passed_wanted_ = wanted;
  member_->set_topics(std::move(known), complete, now);
}

void group_session::take_assigned(const std::vector<topic_partition>& partitions, const metadata& cluster) {
  if (partitions.empty() || makes_offers_) {
    group_news news;
    news.what = group::membership_news::kind::assigned;
    news.partitions = partitions;
    for (const topic_partition& where : partitions) news.since[where] = tenures_[where] = ++last_tenure_;
    news_.push_back(std::move(news));
    return;
  }
  for (const topic_partition& where : partitions) {
    const topic_view* topic = cluster.view().find(where.topic);
    const std::size_t count = topic ? topic->partitions.size() : 0;
    beginnings_.try_emplace(where.topic, beginning{topic ? topic->id : uuid{}, count});
    awaited_.insert(where);
    tenures_[where] = ++last_tenure_;
  }
  offsets_.fetch({partitions.begin(), partitions.end()});
}

void group_session::take_member_news(const metadata& cluster) {
  for (group::membership_news& one : member_->take_news()) {
    if (one.what == group::membership_news::kind::assigned) {
      take_assigned(one.partitions, cluster);
      continue;
    }
    if (one.what != group::membership_news::kind::revoking) {
      offsets_.forget({one.partitions.begin(), one.partitions.end()}, one.why);
    }
    if (one.what == group::membership_news::kind::revoking) ++open_revokes_;
    if (one.what == group::membership_news::kind::lost) {
      overtaken_revokes_ = open_revokes_;
      for (const topic_partition& where : one.partitions) tenures_.erase(where);
    }
    group_news news;
    news.what = one.what;
    news.why = std::move(one.why);
    for (topic_partition& where : one.partitions) {
      if (awaited_.erase(where) > 0) {
        offsets_.forget({where}, news.why);  // gone before its assignment was reported
      } else {
        news.partitions.push_back(std::move(where));
      }
    }
    news_.push_back(std::move(news));
  }
}

void group_session::answer_lookups(const group::offsets::found& found) {
  for (pending_lookup& one : lookups_) {
    for (const auto& [where, stored] : found.what) {
      if (one.missing.erase(where) > 0) one.found[where] = stored;
    }
    const auto failed = std::find_if(found.failed.begin(), found.failed.end(),
                                     [&](const auto& entry) { return one.missing.contains(entry.first); });
    if (failed != found.failed.end()) one.missing.clear();
    if (one.missing.empty()) {
      looked_up_.push_back(
          {one.operation, std::move(one.found), failed == found.failed.end() ? error{} : failed->second});
    }
  }
  std::erase_if(lookups_, [](const pending_lookup& one) { return one.missing.empty(); });
}

void group_session::expire_lookups(steady_time now) {
  const auto is_late = [now](const pending_lookup& one) { return now >= one.deadline; };
  for (pending_lookup& one : lookups_) {
    if (!is_late(one)) continue;
    const error& why = coordinator_ < 0 ? last_error_ : offsets_.last_failure();
    looked_up_.push_back(
        {one.operation,
         std::move(one.found),
         {client_errc::timed_out, "no offset of " + to_string(*one.missing.begin()) + ": " +
                                      (why ? why.message() : "the group's coordinator did not answer")}});
  }
  std::erase_if(lookups_, is_late);
}

void group_session::take_found(const metadata& cluster) {
  for (group::offsets::found& found : offsets_.take_found()) {
    answer_lookups(found);
    // A partition needs to know where to start. An error does not say that, and may pass, so the request is repeated.
    for (const auto& [where, why] : found.failed) {
      if (awaited_.contains(where) || without_position_.contains(where)) offsets_.fetch({where});
    }
    std::set<std::string> remade;
    // Each partition is reported as soon as possible: an error of one does not delay the others.
    group_news news;
    news.what = group::membership_news::kind::assigned;
    for (auto& [where, stored] : found.what) {
      if (without_position_.erase(where) > 0) stored_positions_[where] = stored;
      const auto awaited = awaited_.find(where);
      if (awaited == awaited_.end()) continue;
      news.partitions.push_back(where);
      beginning& first = beginnings_[where.topic];
      const topic_view* topic = cluster.view().find(where.topic);
      if (topic && !topic->id.is_zero() && topic->id != first.id) {
        // All records of the new topic arrived while the old one was being read.
        if (!first.id.is_zero()) {
          first.partitions = 0;
          remade.insert(where.topic);
        }
        first.id = topic->id;
      }
      if (remade.contains(where.topic)) news.made_again.insert(where);
      const bool beyond = static_cast<std::size_t>(where.partition) >= first.partitions;
      const auto before = read_before_.find(where.topic);
      const bool is_new = before != read_before_.end() && where.partition >= before->second;
      if (beyond || is_new) news.added_later.insert(where);
      news.since[where] = tenures_[where];
      stored.topic = first.id;
      news.stored[where] = std::move(stored);
      awaited_.erase(awaited);
    }
    if (!news.partitions.empty()) news_.push_back(std::move(news));
  }
}

// --- requests and responses ------------------------------------------------------------------------------------------

void group_session::ask(asked what, any_request request, lane on, std::int16_t version_max, steady_time deadline,
                        request_id& next_id, std::vector<outgoing>& out) {
  outgoing sent;
  sent.from = owner::group;
  sent.id = next_id++;
  sent.node = what == asked::coordinator ? any_node : coordinator_;
  sent.lane = on;
  sent.request = std::move(request);
  sent.version_max = version_max;
  sent.deadline = deadline;
  in_flight_[sent.id] = {what, key_of(sent.request), sent.node, stepped_at_};
  if (what == asked::member) member_asks_ = {sent.id, sent.node, false, {}};
  out.push_back(std::move(sent));
}

void group_session::find_coordinator(request_id& next_id, steady_time now, std::vector<outgoing>& out) {
  if (finding_ || now < find_at_) return;
  finding_ = true;
  protocol::find_coordinator_request request;
  request.key = config_.group_id;
  ask(asked::coordinator, std::move(request), lane::control, one_key_at_a_time,
      now + std::min(member_->patience(), config_.connection.request_timeout), next_id, out);
}

bool group_session::needs_history() const {
  const bool skips = config_.offset_reset == offset_reset::latest || config_.offset_reset == offset_reset::by_duration;
  return skips && config_.new_partitions_from_start && is_subscribed();
}

bool group_session::waits_for_history() const {
  return needs_history() && !history_known_ && member_->generation() < 0 && !leaving_;
}

void group_session::ask_coordinator(request_id& next_id, steady_time now, std::vector<outgoing>& out) {
  const steady_time soon = now + std::min(member_->patience(), config_.connection.request_timeout);
  if (needs_history() && !history_asked_) {
    history_asked_ = true;
    offsets_.ask_extent();
  }
  if (const auto reported = offsets_.take_extent()) {
    history_known_ = true;
    for (const auto& [topic, count] : *reported) {
      std::int32_t& known = read_before_[topic];
      known = std::max(known, count);
    }
  }
  // A member that joins earlier could mistake the first offsets of a new group for older ones.
  if (waits_for_history()) return;
  if (member_->is_leaving() && member_asks_.waits_for_others) {
    forget_member_request({client_errc::cancelled, "the member leaves"}, now);
  }
  if (auto request = member_->next_request(now)) {
    const bool joins = std::holds_alternative<protocol::join_group_request>(*request);
    const auto* sync = std::get_if<protocol::sync_group_request>(&*request);
    const bool waits = joins || sync;
    const bool follows = sync && sync->assignments.empty();  // the leader's request is answered at once
    const bool leaves = std::holds_alternative<protocol::leave_group_request>(*request);
    const steady_time until =
        waits ? now + std::max(config_.max_poll_interval, config_.connection.request_timeout) + join_slack : soon;
    any_request any = std::visit([](auto& typed) { return any_request(std::move(typed)); }, *request);
    // LeaveGroup goes behind the last commit, but not behind a JoinGroup that waits for other members.
    ask(asked::member, std::move(any), leaves ? lane::control : lane::group,
        leaves ? one_member_at_a_time : protocol::no_version, until, next_id, out);
    member_asks_.waits_for_others = waits;
    if (joins) member_asks_.held_in = group_status::awaits_joins;
    if (follows) member_asks_.held_in = group_status::awaits_assignment;
  }
}

void group_session::step(metadata& cluster, request_id& next_id, steady_time now, std::vector<outgoing>& out) {
  stepped_at_ = now;
  offsets_.expire(now);
  expire_lookups(now);
  part(now);
  step_member(cluster, next_id, now, out);
  part(now);
}

void group_session::step_member(metadata& cluster, request_id& next_id, steady_time now, std::vector<outgoing>& out) {
  member_->expire(now);
  if (member_is_new_ && protocol_chosen_) resubscribe(cluster, now);
  if (!pattern_.empty() && !matches_here_ && cannot_match_) match_here(cluster, now);
  pass_topics(cluster, now);
  take_found(cluster);
  if (coordinator_ < 0) {
    find_coordinator(next_id, now, out);
    return take_member_news(cluster);
  }
  ask_coordinator(next_id, now, out);
  request_status(next_id, now, out);
  take_member_news(cluster);
  // On the other lane: JoinGroup is answered only when all members have joined, and a member that gives up partitions
  // must be able to store their offsets meanwhile.
  const steady_time soon = now + config_.connection.request_timeout;
  const group::committer who{config_.group_id, member_->member_id(), settings_.instance_id, member_->generation(),
                             member_->names_itself_to_fetch()};
  if (auto sent = offsets_.next_commit(who, ids_, now)) {
    commit_generation_ = who.generation;
    ask(asked::commit, std::move(sent->request), lane::control, sent->version_max, soon, next_id, out);
  }
  if (auto sent = offsets_.next_fetch(who, ids_, now)) {
    ask(asked::fetch, std::move(sent->request), lane::control, sent->version_max, soon, next_id, out);
  }
}

const error& group_session::last_failure() const noexcept {
  if (coordinator_ < 0 && last_error_) return last_error_;
  // Look-ups that only the user requested report their errors themselves.
  if (member_->last_failure() || !lacks_offsets()) return member_->last_failure();
  return offsets_.last_failure();
}

void group_session::fail_waiting(const error& why) {
  offsets_.fail_commits(why);
  for (pending_lookup& one : lookups_) looked_up_.push_back({one.operation, {}, why});
  lookups_.clear();
}

void group_session::fail_all(const error& why) {
  fail_waiting(why);
  offsets_.fail_all(why);
}

steady_time group_session::deadline() const {
  steady_time first = never;
  for (const pending_lookup& one : lookups_) first = std::min(first, one.deadline);
  const steady_time turn = waits_for_history() ? member_->expiry() : member_->deadline();
  if (coordinator_ >= 0) return std::min({first, turn, offsets_.deadline()});
  // Without a coordinator, no request is possible; only deadlines of the user's calls may pass.
  return std::min({first, member_->expiry(), offsets_.expiry(), finding_ ? never : find_at_});
}

}  // namespace kafka::client
