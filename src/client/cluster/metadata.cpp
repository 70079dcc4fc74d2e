// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/metadata.hpp"

#include <algorithm>
#include <utility>

#include "protocol/cluster_id.hpp"
#include "protocol/leader_epochs.hpp"

namespace kafka::client {

namespace {

/// When responses have not helped for this long, their broker may lag.
constexpr auto vain_max = std::chrono::seconds(1);
/// In leader_disputes: the topic's id, which no leader's response confirms.
constexpr std::int32_t whole_topic = -1;
/// The timeout of a metadata request. It is short because any broker can answer, so another can replace one that hangs.
/// While requests time out, it doubles up to the request timeout, because all brokers may be slow.
constexpr auto patience = std::chrono::milliseconds(5000);
constexpr unsigned patience_doublings = 5;

/// A partition may lack a leader for days. Callers that wait for it call invalidate() after each response, and metadata
/// is then requested at the usual pace. For all others this pause is short enough.
constexpr auto leaderless_pause_max = std::chrono::seconds(15);
/// How long a deleted topic that matches the pattern is requested at the usual pace. Each request lists all topics of
/// the cluster, so the pauses then grow: the topic's absence is this many times as long as a pause.
constexpr auto matching_wait_max = std::chrono::minutes(1);
constexpr int absence_per_pause = 60;

bool is_there(const protocol::metadata_response::topic& topic, bool with_internal) noexcept {
  return (with_internal || !topic.is_internal) &&
         static_cast<broker_errc>(topic.error_code) != broker_errc::unknown_topic_or_partition;
}

}  // namespace

void metadata::want(std::string_view topic, steady_time until, steady_time now) {
  auto found = interests_.find(topic);
  if (found != interests_.end() && until == never && std::exchange(found->second.is_released, false)) {
    // The topic may have been created since it was last requested, so the caller must not see the old failure.
    if (const topic_view* known = view_.find(topic); known && known->failure) {
      view_.topics.erase(found->first);
      add_change(found->first);
      interests_.erase(std::exchange(found, interests_.end()));
    }
  }
  if (found == interests_.end()) {
    found = interests_.emplace(std::string(topic), interest{}).first;
    only_new_ = only_new_ || !stale_;
    ask_soon(now);
  } else if (const topic_view* known = view_.find(topic); known && until != never) {
    // While a caller waits for a missing topic, it is requested anyway.
    const bool is_asked_about = known->failure && !is_refusal(known->failure) && found->second.wanted_until > now;
    if (!is_asked_about) insist(found->second, now);
  }
  found->second.wanted_until = std::max(found->second.wanted_until, until);
  found->second.used_at = now;
  if (is_awaited(found->first, found->second, now)) open_.insert(found->first);
  if (idle_max_) forget_at_ = std::min(forget_at_, now + *idle_max_);
}

void metadata::want_created(std::string_view topic, steady_time until, steady_time now) {
  const auto known = view_.topics.find(topic);
  if (!allow_auto_create_ || known == view_.topics.end() || known->second.missing_since == never) return;
  interest& asked = interests_.at(known->first);
  const steady_time allowed_until = std::max(asked.wanted_until, asked.creates_until);
  if (allowed_until > now || asked.creates_until == none) return;
  // The pacer would hold back an earlier repetition, and all other Metadata requests would have to wait for it.
  if (now - asked.creates_until < config_.retry_backoff_max) return;
  // A broker also reports a topic as missing while it creates it. The records must not fail then only because a
  // periodic refresh noticed the deletion long ago.
  if (allowed_until < known->second.missing_since) known->second.missing_since = now;
  asked.creates_until = until;
  open_.insert(known->first);
  insist(asked, now);
}

void metadata::release_missing(const std::function<bool(const std::string&)>& is_needed, steady_time now) {
  for (const std::string& name : open_) {
    const auto asked = interests_.find(name);
    if (asked == interests_.end() || (asked->second.wanted_until != never && !asked->second.is_released)) continue;
    const topic_view* const known = view_.find(name);
    if (!known || known->missing_since == never || is_needed(name)) continue;
    if (matches_ && matches_(name)) {
      const auto absence = asked->second.answered_at - known->missing_since;
      if (absence < matching_wait_max) continue;
      look_again_at_ = std::min(look_again_at_, asked->second.answered_at + absence / absence_per_pause);
    }
    if (!std::exchange(asked->second.is_released, true)) asked->second.wanted_until = now;
  }
}

std::optional<std::vector<std::string>> metadata::take_changes() {
  std::vector<std::string> changed = std::exchange(changed_, {});
  if (std::exchange(all_changed_, false)) return std::nullopt;
  return changed;
}

void metadata::use(std::string_view topic, steady_time now) {
  const auto found = interests_.find(topic);
  if (found != interests_.end()) found->second.used_at = now;
}

void metadata::forget_idle(steady_time now) {
  if (!idle_max_ || now < forget_at_) return;
  forget_at_ = never;
  std::erase_if(interests_, [&](const auto& one) {
    const auto& [name, asked] = one;
    const steady_time until = std::max(asked.wanted_until, asked.used_at + *idle_max_);
    if (now < until) {
      forget_at_ = std::min(forget_at_, until);
      return false;
    }
    drop_from_view(name);
    return true;
  });
}

void metadata::forget_unneeded(steady_time now) {
  if (!is_needed_) return;
  for (auto next = interests_.begin(); next != interests_.end();) {
    auto& [name, asked] = *next;
    if (is_needed_(name) || (matching_ && matching_->contains(name))) asked.used_at = now;
    const auto is_unused_for = [this, unused = now - asked.used_at](int refreshes) {
      return unused / refreshes >= config_.metadata_max_age;
    };
    // Until then, release_missing() finds a matching topic that returns sooner than the periodic refresh would.
    const bool goes = is_unused_for(2) && (!matches_ || is_unused_for(absence_per_pause) || !matches_(name));
    if (goes) drop_from_view(name);
    next = goes ? interests_.erase(next) : std::next(next);
  }
}

void metadata::drop_from_view(const std::string& topic) {
  view_.topics.erase(topic);
  disputes_.end(topic);
  add_change(topic);
}

steady_time metadata::next_attempt(const interest& asked, steady_time from) {
  const backoff pause{config_.retry_backoff, config_.retry_backoff_max};
  return from + pause.wait(asked.vain_answers, random_);
}

void metadata::insist(interest& asked, steady_time now) {
  if (std::exchange(asked.insisted_at, now) != none) return;
  if (now - asked.answered_at > 2 * config_.retry_backoff_max) asked.vain_answers = 0;  // a new need
  insisted_due_ = std::min(insisted_due_, std::max(now, next_attempt(asked, asked.answered_at)));
}

void metadata::on_response(interest& asked, steady_time now) {
  asked.answered_at = now;
  if (asked.insisted_at == none) {
    asked.vain_answers = 0;
  } else {
    ++asked.vain_answers;
    // A caller that came after the request was sent needs another response.
    if (asked.insisted_at > asked_at_) {
      insisted_due_ = std::min(insisted_due_, next_attempt(asked, now));
    } else {
      asked.insisted_at = none;
      asked.creates_until = std::min(asked.creates_until, now);
    }
  }
}

void metadata::ask_soon(steady_time now) {
  stale_ = has_new_question_ = true;
  if (failures_ == 0) not_before_ = now;  // a first look-up does not wait for the pause after the last request
}

void metadata::want_ids(std::set<uuid> ids, steady_time now) {
  std::erase_if(ids, [this](const uuid& id) { return view_.find(id) != nullptr; });
  const bool more = std::any_of(ids.begin(), ids.end(), [this](const uuid& id) { return !ids_.contains(id); });
  ids_ = std::move(ids);
  if (more && failures_ == 0) not_before_ = now;
}

void metadata::want_matching(std::function<bool(std::string_view)> matches, steady_time now, bool with_internal) {
  matches_internal_ = with_internal;
  matches_ = std::move(matches);
  matching_.reset();
  only_new_ = false;
  if (matches_) ask_soon(now);
}

void metadata::learn_leader(std::string_view topic, std::int32_t partition, std::int32_t leader,
                            std::int32_t leader_epoch) {
  const auto found = view_.topics.find(topic);
  if (found == view_.topics.end() || partition < 0) return;
  auto& partitions = found->second.partitions;
  const auto index = static_cast<std::size_t>(partition);
  if (index >= partitions.size() || leader < 0 || leader_epoch <= partitions[index].leader_epoch) return;
  partitions[index] = {leader, leader_epoch};
  if (has_disputes()) disputes_.end({found->first, partition});
  add_change(found->first);
  ++view_.version;
}

bool metadata::is_awaited(const std::string& name, const interest& asked, steady_time now) const {
  if (!asked.looked_up) return true;
  if (std::max(asked.wanted_until, asked.creates_until) <= now) return false;
  const topic_view* known = view_.find(name);
  return !known || known->failure;
}

void metadata::ask_for_names(protocol::metadata_request& request, steady_time now) {
  // A request that may create topics names only those that a caller waits for. Otherwise it could recreate a deleted
  // topic only because something was once sent to it. The next request names the others.
  std::erase_if(open_, [&](const std::string& name) {
    const auto asked = interests_.find(name);
    return asked == interests_.end() || !is_awaited(name, asked->second, now);
  });
  const bool creates = allow_auto_create_ && asked_ != question::awaited && !open_.empty();
  request.allow_auto_topic_creation = creates;
  // What is known of the others is still good, unless a caller needs more of one. Naming them for each new topic would
  // take quadratic time.
  const bool is_enough = refreshed_once_ && insisted_due_ == never && now < refresh_at();
  const bool only_new = std::exchange(only_new_, false) && is_enough;
  if (creates || only_new) {
    for (const std::string& name : open_) request.topics->emplace_back().name = name;
  } else {
    for (const auto& [name, asked] : interests_) request.topics->emplace_back().name = name;
  }
  const bool all = request.topics->size() == interests_.size();
  asked_ = all ? question::names : question::awaited;
  stale_ = !all && !only_new;
}

std::optional<outgoing> metadata::next_request(request_id id, steady_time now) {
  const bool aged = now >= refresh_at();
  if (in_flight_ || !(stale_ || aged || !ids_.empty()) || now < not_before_) return std::nullopt;
  protocol::metadata_request request;
  request.allow_auto_topic_creation = false;
  if (!ids_.empty() && !(asked_ == question::ids && (stale_ || aged))) {
    // In a separate request, alternating with names: a broker that finds an id in a request ignores all names.
    asked_ = question::ids;
    for (const uuid& one : ids_) request.topics->push_back({one, std::nullopt, {}});
  } else if (matches_) {
    asked_ = question::everything;
    request.topics.reset();
    stale_ = false;
  } else {
    ask_for_names(request, now);
  }
  in_flight_ = true;
  request_without_topics_ = request.topics && request.topics->empty() ? id : 0;
  if (asked_ != question::ids) {
    ++questions_;
    has_new_question_ = false;
    was_invalidated_ = std::exchange(is_invalidated_, false);
    asked_at_ = now;
    insisted_due_ = never;
  }
  outgoing out;
  out.from = owner::metadata;
  out.id = id;
  out.request = std::move(request);
  out.deadline = now + std::min(config_.request_timeout, patience * (1U << std::min(timeouts_, patience_doublings)));
  return out;
}

bool metadata::is_lost(steady_time now) noexcept {
  if (failing_since_ == never || now - failing_since_ < config_.rebootstrap_trigger) return false;
  failing_since_ = now;
  return true;
}

void metadata::schedule_retry(steady_time now) {
  const backoff pause{config_.retry_backoff, config_.retry_backoff_max};
  not_before_ = now + pause.wait(failures_, random_);
  ++failures_;
  stale_ = true;
  only_new_ = false;
}

void metadata::learn_racks(const std::vector<protocol::metadata_response::broker>& response) {
  // A broker that is not named is unavailable, but has not moved. A restart is no reason to assign partitions anew.
  // (Java's group leaders do so.)
  for (const auto& broker : response) {
    if (broker.rack && !broker.rack->empty()) {
      racks_[broker.node_id] = *broker.rack;
    } else {
      racks_.erase(broker.node_id);
    }
  }
  const bool is_reported = view_.racks ? *view_.racks == racks_ : racks_.empty();
  all_changed_ = all_changed_ || !is_reported;
  if (!is_reported) view_.racks = std::make_shared<const std::map<std::int32_t, std::string>>(racks_);
}

std::vector<std::vector<std::string>> metadata::racks_of(std::string_view topic) const {
  const auto asked = interests_.find(topic);
  if (asked == interests_.end() || racks_.empty()) return {};
  std::vector<std::vector<std::string>> out(asked->second.replicas.size());
  for (std::size_t partition = 0; partition < out.size(); ++partition) {
    std::vector<std::string>& of = out[partition];
    for (const std::int32_t replica : asked->second.replicas[partition]) {
      if (const auto rack = racks_.find(replica); rack != racks_.end()) of.push_back(rack->second);
    }
    std::sort(of.begin(), of.end());
    of.erase(std::unique(of.begin(), of.end()), of.end());
  }
  return out;
}

bool metadata::has_replica_on(std::int32_t node_id) const {
  for (const auto& [name, asked] : interests_) {
    for (const std::vector<std::int32_t>& replicas : asked.replicas) {
      if (std::ranges::find(replicas, node_id) != replicas.end()) return true;
    }
  }
  return false;
}

bool metadata::keeps_leader(const topic_view& known, std::int32_t partition, std::int32_t reported, steady_time now) {
  const bool is_leaderless = known.partitions[static_cast<std::size_t>(partition)].leader < 0;
  const bool loses = disputes_.on_older({known.name, partition}, is_leaderless, known.id.is_zero(), now);
  return !loses || std::ranges::find(listed_brokers_, reported) == listed_brokers_.end();
}

bool metadata::keeps_topic(const topic_view& known, steady_time now) {
  bool loses = disputes_.on_older({known.name, whole_topic}, false, false, now);
  std::int32_t partition = 0;
  for (const partition_view& one : known.partitions)
    loses = disputes_.on_older({known.name, partition++}, one.leader < 0, false, now) || loses;
  return !loses;
}

void metadata::merge_partitions(protocol::metadata_response::topic& topic, topic_view& known, interest& asked,
                                steady_time now) {
  for (auto& partition : topic.partitions) {
    // Partition ids are dense in Kafka. The bound prevents a huge allocation for a wrong index in a bad response.
    if (partition.partition_index < 0 ||
        static_cast<std::size_t>(partition.partition_index) >= topic.partitions.size()) {
      continue;
    }
    const auto index = static_cast<std::size_t>(partition.partition_index);
    if (index >= known.partitions.size()) known.partitions.resize(index + 1);
    partition_view& entry = known.partitions[index];
    if (!has_reliable_epochs_) partition.leader_epoch = -1;
    const bool is_older = partition.leader_epoch >= 0 && partition.leader_epoch < entry.leader_epoch;
    if (is_older && keeps_leader(known, partition.partition_index, partition.leader_id, now)) {
      was_outdated_ = true;
      leaderless_ = leaderless_ || entry.leader < 0;
      continue;
    }
    if (has_disputes()) disputes_.end({known.name, partition.partition_index});
    const partition_view reported{partition.leader_id, partition.leader_epoch};
    has_changed_leader_ = std::exchange(entry, reported) != reported || has_changed_leader_;
    leaderless_ = leaderless_ || entry.leader < 0;
    asked.replicas.resize(known.partitions.size());
    asked.replicas[index] = std::move(partition.replica_nodes);
  }
}

bool metadata::merge_topic(protocol::metadata_response::topic& topic, steady_time now) {
  if (!topic.name) return asked_ != question::ids;  // the broker does not know the id yet, or no longer
  auto asked = interests_.find(*topic.name);
  if (asked_ == question::ids) {
    ids_.erase(topic.topic_id);
    asked = interests_.try_emplace(*topic.name).first;
    asked->second.used_at = now;
  } else if (asked_ == question::everything && matches_ && is_there(topic, matches_internal_) &&
             matches_(*topic.name)) {
    matching_->insert(*topic.name);
    asked = interests_.try_emplace(*topic.name).first;
  }
  if (asked == interests_.end()) return true;
  asked->second.looked_up = true;
  topic_view& known = view_.topics[*topic.name];
  known.name = *topic.name;
  add_change(known.name);
  // A user who may write to the topic but not create it gets this error, and the records must wait for somebody else to
  // create the topic. If the user has no access at all, the next response has the error again.
  if (static_cast<broker_errc>(topic.error_code) == broker_errc::topic_authorization_failed &&
      asked->second.creates_until > asked_at_ && asked->second.wanted_until <= asked_at_) {
    topic.error_code = static_cast<std::int16_t>(broker_errc::unknown_topic_or_partition);
    asked->second.creates_until = none;
  }
  on_response(asked->second, now);
  // Kafka has no topic without partitions. If a server reports one, those who wait for it must ask again.
  if (topic.error_code == 0 && topic.partitions.empty())
    topic.error_code = static_cast<std::int16_t>(broker_errc::leader_not_available);
  const bool is_missing = static_cast<broker_errc>(topic.error_code) == broker_errc::unknown_topic_or_partition;
  known.missing_since = is_missing ? std::min(known.missing_since, asked_at_) : never;
  if (topic.error_code != 0) {
    known.failure = {static_cast<broker_errc>(topic.error_code),
                     "Metadata to " + answered_by_ + " for topic " + known.name};
    known.failure_as_of = asked_at_;
    disputes_.end(known.name);
    open_.insert(known.name);
    if (is_refusal(known.failure)) {
      // This ends every wait. A later want() requests the topic again.
      if (asked->second.wanted_until != never) asked->second.wanted_until = now;
      return true;
    }
    // An unusable topic is requested again only while a caller waits for it.
    return asked->second.wanted_until <= now;
  }
  if (!topic.topic_id.is_zero() && !known.id.is_zero() && known.id != topic.topic_id) {
    // An id that is new to the client is believed at once, although a broker that has missed a whole recreation reports
    // one too. Requests by name do not fail for a recreated topic, so they would skip records during a dispute.
    if (topic.topic_id == asked->second.former_id && keeps_topic(known, now)) {
      was_outdated_ = true;
      return !known.failure || asked->second.wanted_until <= now;
    }
    known.partitions.clear();  // deleted and recreated: its epochs start again
    disputes_.end(known.name);
    asked->second.former_id = known.id;
    asked->second.replicas.clear();
  }
  if (has_disputes()) disputes_.end({known.name, whole_topic});
  asked->second.creates_until = std::max(asked->second.creates_until, steady_time{});  // forgets a denied creation
  known.failure = {};
  known.is_of_former_cluster = false;
  known.id = topic.topic_id;
  merge_partitions(topic, known, asked->second, now);
  return true;
}

void metadata::begin_merge(const protocol::metadata_response& response, const reply& answer) {
  answered_by_ = answer.broker;
  has_reliable_epochs_ = protocol::has_reliable_epochs(answer.version);
  leaderless_ = has_changed_leader_ = false;
  listed_brokers_.clear();
  for (const auto& broker : response.brokers) listed_brokers_.push_back(broker.node_id);
  if (!response.cluster_id || *response.cluster_id == cluster_id_) return;
  const bool has_same_logs = std::ranges::any_of(response.topics, [this](const auto& topic) {
    const topic_view* const known = topic.topic_id.is_zero() ? nullptr : view_.find(topic.topic_id);
    return topic.error_code == 0 && known && !known->is_of_former_cluster;
  });
  const bool has_other_logs = std::ranges::any_of(response.topics, [this](const auto& topic) {
    const topic_view* const known = topic.name && !topic.topic_id.is_zero() ? view_.find(*topic.name) : nullptr;
    return known && !known->id.is_zero() && known->id != topic.topic_id;
  });
  // Without the check, the user has said that cluster ids prove nothing.
  enter_cluster(*response.cluster_id, has_same_logs || (!config_.check_cluster && !has_other_logs));
}

void metadata::learn_cluster(const std::string& id) {
  if (!config_.check_cluster || id.empty() || view_.cluster_id.empty() || id == view_.cluster_id) return;
  enter_cluster(id, false);
  ++view_.version;
}

void metadata::enter_cluster(const std::string& id, bool has_same_logs) {
  cluster_id_ = id;
  const bool is_replaced =
      protocol::identifies_cluster(id) && !view_.cluster_id.empty() && view_.cluster_id != id && !has_same_logs;
  if (protocol::identifies_cluster(id)) view_.cluster_id = id;
  if (is_replaced) {
    ++view_.cluster_number;
    invalidate();  // the response may cover only some topics
  }
  // Epochs and former ids of another cluster say nothing about this one.
  disputes_ = {};
  all_changed_ = all_changed_ || !view_.topics.empty();
  for (auto& [name, asked] : interests_) asked.former_id = {};
  for (auto& [name, topic] : view_.topics) {
    topic.is_of_former_cluster = topic.is_of_former_cluster || is_replaced;
    for (partition_view& partition : topic.partitions) partition.leader_epoch = -1;
  }
}

void metadata::judge_source(bool is_complete, steady_time now) {
  const bool is_vain = (was_invalidated_ || !is_complete) && !has_changed_leader_;
  // A periodic refresh between two vain ones does not show that the trouble is over.
  if (has_changed_leader_ || (!is_vain && now - vain_since_ > 10 * vain_max)) vain_since_ = never;
  if (is_vain) vain_since_ = std::min(vain_since_, now);
  doubts_source_ = was_outdated_ || (is_vain && now - vain_since_ >= vain_max);
  if (doubts_source_) vain_since_ = never;
  if (has_disputes()) look_again_at_ = std::min(look_again_at_, now + leader_disputes::review_interval);
}

bool metadata::merge(protocol::metadata_response& response, steady_time now) {
  bool complete = true;
  std::set<std::string, std::less<>> seen;
  if (asked_ == question::everything) matching_.emplace();
  for (auto& topic : response.topics) {
    complete = merge_topic(topic, now) && complete;
    if (topic.name) seen.insert(*topic.name);
  }
  if (asked_ != question::everything) return complete;
  for (const auto& [name, asked] : interests_) {
    if (seen.contains(name)) continue;
    // A request by name would have returned this error for it.
    protocol::metadata_response::topic missing;
    missing.name = name;
    missing.error_code = static_cast<std::int16_t>(broker_errc::unknown_topic_or_partition);
    complete = merge_topic(missing, now) && complete;
  }
  return complete;
}

std::vector<node> metadata::on_reply(reply& answer, steady_time now) {
  in_flight_ = was_outdated_ = doubts_source_ = false;
  auto* response = get_if<protocol::metadata_response>(&answer.response);
  if (!answer.failure && response && response->error_code == 0 && response->brokers.empty()) {
    // A broker that has just started knows neither brokers nor topics.
    answer.failure = error(broker_errc::broker_not_available, "Metadata to " + answer.broker + " lists no brokers")
                         .with_severity(error_class::retriable);
  }
  if (answer.failure || !response || response->error_code != 0) {
    last_failure_ = answer.failure ? answer.failure
                    : response ? error(static_cast<broker_errc>(response->error_code), "Metadata to " + answer.broker)
                               : error(client_errc::malformed_response, "Metadata to " + answer.broker);
    timeouts_ = last_failure_ == client_errc::request_timed_out ? timeouts_ + 1 : 0;
    schedule_retry(now);
    failing_since_ = std::min(failing_since_, now);
    return {};
  }
  last_failure_ = {};
  timeouts_ = 0;
  failing_since_ = never;
  if (asked_ == question::names || asked_ == question::everything) {
    refreshed_at_ = now;
    refreshed_once_ = true;
    as_of_ = asked_at_;
    answered_ = questions_;
  }
  view_.controller = response->controller_id;
  learn_racks(response->brokers);
  begin_merge(*response, answer);
  const bool complete = merge(*response, now);
  forget_idle(now);
  forget_unneeded(now);
  ++view_.version;
  if (leaderless_) {
    const backoff pause{config_.retry_backoff,
                        std::max<std::chrono::milliseconds>(leaderless_pause_max, config_.retry_backoff_max)};
    look_again_at_ = now + pause.wait(leaderless_answers_++, random_);
  } else if (asked_ == question::names || asked_ == question::everything) {
    leaderless_answers_ = 0;
    look_again_at_ = never;
  }
  judge_source(complete, now);
  if (complete && leaderless_) {
    const bool was_stale = stale_;
    schedule_retry(now);
    stale_ = was_stale;
  } else if (complete) {
    failures_ = 0;
    // The reason for this request is older than the response, so another request at once would bring nothing new,
    // except about topics that were first wanted meanwhile.
    not_before_ = has_new_question_ ? now : now + config_.retry_backoff;
  } else {
    const bool was_stale = stale_;
    schedule_retry(now);
    if (asked_ == question::ids) stale_ = was_stale;  // the topics with known names are up to date
  }
  std::vector<node> brokers;
  brokers.reserve(response->brokers.size());
  for (auto& broker : response->brokers) {
    brokers.push_back({broker.node_id, std::move(broker.host), broker.port, std::move(broker.rack)});
  }
  return brokers;
}

steady_time metadata::refresh_at() const noexcept {
  if (!refreshed_once_) return insisted_due_;
  return std::min({refreshed_at_ + config_.metadata_max_age, look_again_at_, insisted_due_});
}

steady_time metadata::deadline() const {
  if (in_flight_) return never;
  if (stale_ || !ids_.empty()) return not_before_;
  return std::max(refresh_at(), not_before_);
}

}  // namespace kafka::client
