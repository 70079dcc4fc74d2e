// SPDX-License-Identifier: Apache-2.0
#include "group/offsets.hpp"

#include <algorithm>
#include <iterator>

#include "base/assertion.hpp"
#include "base/error_parts.hpp"
#include "group/own_metadata.hpp"

namespace kafka::group {

namespace {

constexpr std::int16_t one_group_at_a_time = 7;  // OffsetFetch: later versions contain several groups
constexpr std::int16_t topics_by_name = 9;       // OffsetCommit and OffsetFetch: later versions use topic ids

uuid id_of(const topic_ids& ids, const std::string& topic) {
  const auto found = ids.find(topic);
  return found == ids.end() ? uuid{} : found->second;
}

error replaced() {
  return {broker_errc::unknown_topic_id, "the topic was deleted before the offsets were committed"};
}

bool moved(broker_errc code) noexcept {
  return code == broker_errc::not_coordinator || code == broker_errc::coordinator_not_available;
}

/// Whether the coordinator does not know the partition, or did not respond for it.
bool is_unknown(const error& why) noexcept {
  return why == broker_errc::unknown_topic_or_partition || why == broker_errc::unknown_topic_id ||
         why == client_errc::malformed_response;
}

/// Whether a commit with this error was refused because of the membership.
bool concerns_membership(broker_errc code) noexcept {
  return code == broker_errc::unknown_member_id || code == broker_errc::illegal_generation ||
         code == broker_errc::rebalance_in_progress || code == broker_errc::fenced_instance_id ||
         code == broker_errc::stale_member_epoch;
}

}  // namespace

void offsets::commit(std::uint64_t done, positions what, steady_time deadline, const topic_ids& ids, error refused) {
  add_commit({done, std::move(what), deadline, std::move(refused)}, ids);
}

void offsets::renew(std::uint64_t done, positions what, const topic_ids& ids) {
  std::erase_if(what, [this](const auto& one) { return pending_.contains(one.first) || sent_.contains(one.first); });
  add_commit({done, std::move(what), never, {}, true}, ids);
}

void offsets::add_commit(waiting call, const topic_ids& ids) {
  if (call.what.empty()) return committed_.push_back({call.done, {}, std::move(call.refused)});
  const std::uint64_t number = ++commits_requested_;
  for (const auto& [where, offset] : call.what) {
    const auto [entry, is_new] = pending_.try_emplace(where);
    position& next = entry->second;
    next.callers.insert(next.callers.end(), number);
    next.is_named = next.is_named || !offset.topic.is_zero();
    const uuid now = id_of(ids, where.topic);
    // A late offset for a deleted topic must not replace one for the new topic.
    if (differ(offset.topic, now) && !is_new) continue;
    next.replace(offset, call.is_renewal);
    if (next.topic.is_zero()) next.topic = now;
  }
  callers_.add(number, std::move(call));
}

bool offsets::is_sent(std::uint64_t done) const {
  const std::uint64_t number = callers_.number_of(done);
  return number != 0 && number <= sent_through_;
}

bool offsets::has_forgotten_all_sent() const {
  return !sent_.empty() && std::ranges::all_of(sent_, [](const auto& one) { return one.second.given_up; });
}

offsets::position& offsets::send_again(const topic_partition& where, position& sent) {
  std::set<std::uint64_t> earlier = std::exchange(sent.callers, {});
  position& next = pending_.try_emplace(where, sent).first->second;  // newer offsets win
  next.is_named = next.is_named || sent.is_named;
  next.callers.swap(earlier);  // so that only the calls since the request are moved
  next.callers.merge(earlier);
  return next;
}

void offsets::take_back_commit() {
  sent_through_ = 0;
  for (auto& [where, one] : std::exchange(sent_, {})) {
    if (!one.given_up) send_again(where, one);
  }
  fail_forgotten({broker_errc::illegal_generation, "the partitions were unassigned before the offsets were committed"});
}

void offsets::cancel_commit(std::uint64_t done) {
  const std::uint64_t number = callers_.number_of(done);
  if (number == 0 || (number <= sent_through_ && !callers_.at(number).is_renewal)) return;
  const positions cancelled = std::move(callers_.find(number)->second.what);
  const auto later = callers_.erase(callers_.find(number));
  ++commit_ends_;
  if (number <= sent_through_) {
    for (auto& [where, one] : sent_) one.callers.erase(number);
    return;
  }
  const std::size_t partitions = pending_.size();
  for (const auto& [where, offset] : cancelled) {
    const auto entry = pending_.find(where);
    if (entry == pending_.end() || entry->second.callers.erase(number) == 0) continue;
    position& next = entry->second;
    if (next.callers.empty()) {
      pending_.erase(entry);
    } else if (next.offset == offset.offset) {
      const waiting& last = callers_.at(*next.callers.rbegin());
      const uuid topic = next.topic;
      next.replace(last.what.at(where), last.is_renewal);
      if (next.topic.is_zero()) next.topic = topic;
    }
  }
  merge_with_previous(later);
  // Callers that were only left waiting for a retry of these partitions.
  if (pending_.size() < partitions)
    fail_forgotten({client_errc::cancelled, "a later commit of the same partitions was cancelled"});
}

void offsets::await(std::uint64_t done, steady_time deadline) {
  callers_.add(++commits_requested_, {done, {}, deadline, {}});
  release_idle();
}

void offsets::release_idle() {
  if (!is_idle()) return;
  // Commits that waited for pending_ are already completed. Only await() calls are left.
  for (auto next = callers_.after(sent_through_); next != callers_.end();) next = finish(next, {}, {});
}

void offsets::fetch(const std::set<topic_partition>& partitions) {
  wanted_.insert(partitions.begin(), partitions.end());
}

void offsets::cancel_fetch(const topic_partition& partition) {
  wanted_.erase(partition);
  asked_.erase(partition);
}

std::map<topic_partition, std::uint64_t> offsets::oldest_open_commits() const {
  std::map<topic_partition, std::uint64_t> out;
  const auto is_commit = [this](std::uint64_t number) { return !callers_.at(number).is_renewal; };
  for (const auto* open : {&sent_, &pending_}) {  // oldest first
    for (const auto& [where, one] : *open) {
      const auto oldest = std::ranges::find_if(one.callers, is_commit);
      if (oldest != one.callers.end()) out.try_emplace(where, *oldest);
    }
  }
  return out;
}

void offsets::forget(const std::set<topic_partition>& partitions, const error& why) {
  for (const topic_partition& one : partitions) {
    pending_.erase(one);
    if (const auto sent = sent_.find(one); sent != sent_.end()) sent->second.given_up = true;
  }
  fail_forgotten(why);
}

void offsets::fail_forgotten(const error& why) {
  ++commit_ends_;
  const auto is_pending = [this](const auto& entry) { return pending_.contains(entry.first); };
  for (auto next = callers_.after(sent_through_); next != callers_.end();) {
    const positions& what = next->second.what;
    next = what.empty() || std::ranges::any_of(what, is_pending) ? std::next(next) : finish(next, {}, why);
  }
  release_idle();
}

void offsets::drop_replaced(const topic_ids& ids) {
  const auto gone =
      std::erase_if(pending_, [&](const auto& one) { return differ(one.second.topic, id_of(ids, one.first.topic)); });
  if (gone > 0) fail_forgotten(replaced());
}

std::set<std::string> offsets::topics_due(steady_time now) const {
  std::set<std::string> out;
  if (is_committing() || now < commit_at_) return out;
  for (auto next = pending_.begin(); next != pending_.end();) {
    const auto& [where, one] = *next;
    if (one.is_named) out.insert(where.topic);
    next = one.is_named ? pending_.upper_bound({where.topic, INT32_MAX}) : std::next(next);
  }
  return out;
}

std::optional<versioned<protocol::offset_commit_request>> offsets::next_commit(const committer& who,
                                                                               const topic_ids& ids, steady_time now) {
  if (is_committing() || pending_.empty() || now < commit_at_) return std::nullopt;
  drop_replaced(ids);
  if (pending_.empty()) return std::nullopt;
  sent_ = std::exchange(pending_, {});
  sent_through_ = commits_requested_;
  only_renews_ = has_forgotten_all_sent();
  sent_names_.clear();
  versioned<protocol::offset_commit_request> out;
  out.request.group_id = who.group_id;
  out.request.member_id = who.member_id;
  out.request.group_instance_id = who.instance_id;
  out.request.generation_id_or_member_epoch = who.generation;
  auto& topics = out.request.topics;
  for (auto& [where, one] : sent_) {
    KAFKA_ASSERT(!differ(one.topic, id_of(ids, where.topic)), "no offset of a deleted topic is committed");
    if (one.topic.is_zero()) one.topic = id_of(ids, where.topic);
    if (one.topic.is_zero()) out.version_max = topics_by_name;
    if (one.metadata.size() > own_metadata_bytes_max_ && is_own_metadata(one.metadata)) one.metadata.clear();
    if (topics.empty() || topics.back().name != where.topic) {
      topics.emplace_back().name = where.topic;
      topics.back().topic_id = one.topic;
      sent_names_.try_emplace(one.topic, where.topic);
    }
    topics.back().partitions.push_back({where.partition, one.offset, one.leader_epoch, one.metadata, {}});
  }
  return out;
}

offsets::caller offsets::finish(caller which, const std::map<topic_partition, error>& failures, const error& whole) {
  waiting& one = which->second;
  if (one.done == open_calls<waiting>::detached) return callers_.erase(which);
  error failure = whole ? whole : std::move(one.refused);
  for (const auto& [where, offset] : one.what) {
    const auto refused = failures.find(where);
    const auto sent = sent_.find(where);
    if (!failure && refused != failures.end()) failure = refused->second;
    if (!failure && sent != sent_.end() && differ(sent->second.topic, offset.topic)) failure = replaced();
  }
  committed_.push_back({one.done, std::move(one.what), std::move(failure)});
  return callers_.erase(which);
}

offsets::verdicts offsets::judge(const protocol::offset_commit_response& answer, const std::string& broker,
                                 bool still_member, answered& out) {
  verdicts said;
  std::set<topic_partition> silent;
  std::size_t longest_own_metadata = 0;
  for (const auto& [where, one] : sent_) {
    silent.insert(where);
    if (is_own_metadata(one.metadata)) longest_own_metadata = std::max(longest_own_metadata, one.metadata.size());
  }
  for (const auto& topic : answer.topics) {
    const std::string& name = topic.name.empty() ? sent_names_[topic.topic_id] : topic.name;
    for (const auto& partition : topic.partitions) {
      const auto code = static_cast<broker_errc>(partition.error_code);
      const topic_partition where{name, partition.partition_index};
      silent.erase(where);
      if (code == broker_errc::none) continue;
      error why(code, "OffsetCommit of " + to_string(where) + " to " + broker);
      const bool of_membership = concerns_membership(code);
      if (of_membership && still_member) out.refused = code;
      if (moved(code)) out.coordinator_moved = true;
      if (code == broker_errc::unknown_topic_id) out.topics_changed = true;
      const auto sent = sent_.find(where);
      std::size_t rejected_bytes = 0;
      if (code == broker_errc::invalid_commit_offset_size) rejected_bytes = longest_own_metadata;  // the whole request
      if (code == broker_errc::offset_metadata_too_large && sent != sent_.end() &&
          is_own_metadata(sent->second.metadata)) {
        rejected_bytes = sent->second.metadata.size();
      }
      const bool is_for_metadata = rejected_bytes > 0;
      if (is_for_metadata) own_metadata_bytes_max_ = std::min(own_metadata_bytes_max_, rejected_bytes / 2);
      // A rebalance and an outdated epoch are temporary. Offsets of partitions that are still owned can be stored
      // afterwards.
      const bool is_overtaken = !still_member || code == broker_errc::rebalance_in_progress;
      const bool passes = of_membership
                              ? code == broker_errc::stale_member_epoch || (is_overtaken && retries_.across_rebalances)
                              : is_retriable(code) || is_for_metadata;
      refuse(said, where, std::move(why), passes);
    }
  }
  for (const topic_partition& where : silent) {
    error why(client_errc::malformed_response,
              "OffsetCommit of " + to_string(where) + " to " + broker + ": the response omits this partition");
    refuse(said, where, std::move(why), true);
  }
  return said;
}

void offsets::refuse(verdicts& said, const topic_partition& where, error why, bool passes) {
  why = why.with_partition(where);
  last_error_ = why;
  const auto sent = sent_.find(where);
  if (sent == sent_.end() || sent->second.given_up) {
    said.gone.emplace(where, std::move(why));
    return;
  }
  if (passes && is_unknown(why)) passes = ++sent->second.unknown < retries_.unknown_topic_attempts;
  if (passes) {
    said.again.insert(where);
  } else {
    said.failures.emplace(where, std::move(why));
  }
}

void offsets::complete_callers(const verdicts& said, const error& whole) {
  const auto waits_on = [&](const waiting& one) {
    if (one.what.empty()) return !said.again.empty();  // await() waits for all earlier offsets
    return std::any_of(one.what.begin(), one.what.end(),
                       [&](const auto& entry) { return said.again.contains(entry.first); });
  };
  const auto is_gone = [&](const auto& entry) { return said.gone.contains(entry.first); };
  const auto end = callers_.after(std::exchange(sent_through_, 0));
  for (auto next = callers_.begin(); next != end;) {
    waiting& one = next->second;
    if (waits_on(one)) {
      for (const auto& [where, offset] : one.what) {
        if (!one.refused && said.failures.contains(where)) one.refused = said.failures.at(where);
      }
      ++next;
      continue;
    }
    if (!one.what.empty() && !one.refused && std::ranges::all_of(one.what, is_gone))
      one.refused = said.gone.at(one.what.begin()->first);
    next = finish(next, said.failures, whole);
  }
  merge_with_previous(end);
}

offsets::answered offsets::on_commit(const protocol::offset_commit_response* answer, const error& failure,
                                     const std::string& broker, bool still_member, steady_time now) {
  answered out;
  ++commit_ends_;
  verdicts said;
  error whole;
  if (failure || !answer) {
    last_error_ = whole = failure ? failure : error(client_errc::malformed_response, "OffsetCommit to " + broker);
    // A request that this broker does not support would fail again.
    const bool passes = failure != client_errc::value_not_encodable && failure != client_errc::unsupported_version;
    out.coordinator_moved = passes;
    for (const auto& [where, one] : sent_) {
      if (!one.given_up && passes) said.again.insert(where);
    }
  } else {
    said = judge(*answer, broker, still_member, out);
  }
  for (const topic_partition& where : said.again) {
    position& sent = sent_.at(where);
    send_again(where, sent).unknown = sent.unknown;
  }
  complete_callers(said, whole);  // reads sent_
  sent_.clear();
  if (said.again.empty()) {
    commit_failures_ = 0;
    last_error_ = {};
    release_idle();
  } else {
    commit_at_ = now + pause_.wait(commit_failures_++, random_);
  }
  return out;
}

std::optional<versioned<protocol::offset_fetch_request>> offsets::next_fetch(const committer& who, const topic_ids& ids,
                                                                             steady_time now) {
  if (fetch_in_flight_ || (wanted_.empty() && !topics_wanted_) || now < fetch_at_) return std::nullopt;
  fetch_in_flight_ = true;
  ++fetches_sent_;
  // In turn: where one of the two requests keeps failing, the other must get its response all the same.
  topics_were_last_ = topics_wanted_ && (wanted_.empty() || !topics_were_last_);
  if (topics_were_last_) return request_for_topics(who);
  asked_ = std::exchange(wanted_, {});
  asked_names_.clear();
  versioned<protocol::offset_fetch_request> out;
  out.request.require_stable = require_stable_;
  if (!by_group_) {
    out.version_max = one_group_at_a_time;
    out.request.group_id = who.group_id;
    auto& topics = *out.request.topics;
    for (const topic_partition& where : asked_) {
      if (topics.empty() || topics.back().name != where.topic) topics.emplace_back().name = where.topic;
      topics.back().partition_indexes.push_back(where.partition);
    }
    return out;
  }
  auto& group = out.request.groups.emplace_back();
  group.group_id = who.group_id;
  if (who.names_itself_to_fetch && who.generation >= 0) {
    group.member_id = who.member_id;
    group.member_epoch = who.generation;
  }
  auto& topics = *group.topics;
  for (const topic_partition& where : asked_) {
    if (topics.empty() || topics.back().name != where.topic) {
      topics.emplace_back().name = where.topic;
      topics.back().topic_id = id_of(ids, where.topic);
      asked_names_[topics.back().topic_id] = where.topic;
      if (topics.back().topic_id.is_zero()) out.version_max = topics_by_name;
    }
    topics.back().partition_indexes.push_back(where.partition);
  }
  return out;
}

versioned<protocol::offset_fetch_request> offsets::request_for_topics(const committer& who) {
  topics_wanted_ = false;
  topics_asked_ = true;
  versioned<protocol::offset_fetch_request> out;
  out.version_max = by_group_ ? topics_by_name : one_group_at_a_time;
  if (by_group_) {
    auto& group = out.request.groups.emplace_back();
    group.group_id = who.group_id;
    group.topics.reset();  // all topics
  } else {
    out.request.group_id = who.group_id;
    out.request.topics.reset();
  }
  return out;
}

offsets::answered offsets::on_topics(const protocol::offset_fetch_response* answer, const error& failure,
                                     const std::string& broker, steady_time now) {
  answered out;
  if (failure == client_errc::value_not_encodable) {
    // Brokers before 0.10.2 do not support this request.
    if (by_group_) topics_wanted_ = true;
    if (!std::exchange(by_group_, false)) committed_topics_.emplace();
    return out;
  }
  std::int16_t number = 0;
  if (answer) number = answer->groups.empty() ? answer->error_code : answer->groups.front().error_code;
  const auto code = static_cast<broker_errc>(number);
  out.coordinator_moved = failure || !answer || moved(code);
  if (out.coordinator_moved || code != broker_errc::none) {
    topics_wanted_ = true;
    pause_fetching(failure ? failure : error(code, "OffsetFetch to " + broker), now);
    return out;
  }
  committed_topics_.emplace();
  for (const reported& one : read(*answer)) {
    if (one.code == broker_errc::none && one.stored.offset >= 0) committed_topics_->insert(one.where.topic);
  }
  fetched_well();
  return out;
}

std::vector<offsets::reported> offsets::read(const protocol::offset_fetch_response& answer) const {
  std::vector<reported> out;
  const auto read_topics = [&](const auto& topics, const auto& name_of) {
    for (const auto& topic : topics) {
      for (const auto& one : topic.partitions) {
        out.push_back({{name_of(topic), one.partition_index},
                       {one.committed_offset, one.committed_leader_epoch, one.metadata.value_or("")},
                       static_cast<broker_errc>(one.error_code)});
      }
    }
  };
  read_topics(answer.topics, [](const auto& topic) { return topic.name; });
  for (const auto& group : answer.groups) {
    read_topics(group.topics, [&](const auto& topic) {
      const auto known = asked_names_.find(topic.topic_id);
      return topic.name.empty() && known != asked_names_.end() ? known->second : topic.name;
    });
  }
  return out;
}

void offsets::pause_fetching(error why, steady_time now) {
  last_failure_ = std::move(why);
  fetch_at_ = now + pause_.wait(fetch_failures_++, random_);
}

void offsets::fetched_well() {
  last_failure_ = {};
  fetch_failures_ = 0;
}

offsets::answered offsets::on_fetch(const protocol::offset_fetch_response* answer, const error& failure,
                                    const std::string& broker, steady_time now) {
  fetch_in_flight_ = false;
  if (std::exchange(topics_asked_, false)) return on_topics(answer, failure, broker, now);
  answered out;
  std::set<topic_partition> asked = std::exchange(asked_, {});
  if (failure == client_errc::value_not_encodable && (by_group_ || require_stable_)) {
    (by_group_ ? by_group_ : require_stable_) = false;
    put_back(asked);  // without a pause
    return out;
  }
  if (failure || !answer) {
    out.coordinator_moved = true;
    put_back(asked);
    pause_fetching(failure ? failure : error(client_errc::malformed_response, "OffsetFetch to " + broker), now);
    return out;
  }
  found result;
  result.fetch = fetches_sent_;
  const std::int16_t number = answer->groups.empty() ? answer->error_code : answer->groups.front().error_code;
  if (const auto code = static_cast<broker_errc>(number); code != broker_errc::none) {
    // An error must never count as "nothing is stored": the reset policy would then move the group's position.
    out.coordinator_moved = moved(code);
    if (concerns_membership(code)) out.refused = code;
    const error why(code, "OffsetFetch to " + broker);
    pause_fetching(why, now);
    if (is_retriable(code) || out.refused != broker_errc::none) {
      put_back(asked);
      return out;
    }
    for (const topic_partition& where : asked) result.failed.emplace(where, why);
    if (!asked.empty()) found_.push_back(std::move(result));
    return out;
  }
  error last_failure;
  std::set<topic_partition> again;
  for (reported& one : read(*answer)) {
    if (asked.erase(one.where) == 0) continue;
    if (one.code == broker_errc::unknown_topic_id) out.topics_changed = true;
    if (one.code == broker_errc::none) {
      result.what[one.where] = std::move(one.stored);
      continue;
    }
    last_failure =
        error(one.code, "OffsetFetch of " + to_string(one.where) + " to " + broker).with_partition(one.where);
    if (is_retriable(one.code)) {
      again.insert(std::move(one.where));
    } else {
      result.failed.emplace(std::move(one.where), last_failure);
    }
  }
  if (!asked.empty()) {
    last_failure = {client_errc::malformed_response,
                    "OffsetFetch to " + broker + ": the response omits " + to_string(*asked.begin())};
  }
  again.insert(asked.begin(), asked.end());
  put_back(again);
  if (last_failure) {
    pause_fetching(std::move(last_failure), now);
  } else {
    fetched_well();
  }
  if (!result.what.empty() || !result.failed.empty()) found_.push_back(std::move(result));
  return out;
}

void offsets::expire(steady_time now) {
  std::vector<std::uint64_t> late = callers_.late(now);
  if (late.empty()) return;
  std::ranges::sort(late, {}, [this](std::uint64_t number) { return std::pair(number <= sent_through_, number); });
  std::string cause = "the offsets were not committed in time";
  if (last_error_) cause += "; last error: " + last_error_.message();
  const error why = error_parts::caused_by(last_error_, {client_errc::timed_out, std::move(cause)});
  for (const std::uint64_t number : late) {
    const auto one = callers_.find(number);
    committed_.push_back({one->second.done, one->second.what, why});
    // The offsets of a commit that has timed out are still sent, so it stays open, with nobody to report to.
    callers_.detach(one);
    const auto next = std::next(one);
    if (one->second.what.empty()) {
      callers_.erase(one);
    } else {
      merge_with_previous(one);
    }
    merge_with_previous(next);
  }
}

void offsets::merge_with_previous(caller later) {
  // Periodic commits must not pile up during an outage.
  if (later == callers_.begin() || later == callers_.end()) return;
  auto& [number, kept] = *std::prev(later);
  const bool is_sent = later->first <= sent_through_;
  constexpr std::uint64_t detached = open_calls<waiting>::detached;
  if (kept.done != detached || later->second.done != detached || (number <= sent_through_) != is_sent) return;
  auto& open = is_sent ? sent_ : pending_;
  for (auto& [where, offset] : later->second.what) {
    const auto entry = open.find(where);
    if (entry == open.end() || entry->second.callers.erase(later->first) == 0) continue;
    entry->second.callers.insert(number);
    kept.what.insert_or_assign(where, std::move(offset));  // newer offsets win
  }
  callers_.erase(later);
}

void offsets::fail_commits(const error& why) {
  ++commit_ends_;
  for (auto next = callers_.after(sent_through_); next != callers_.end();) next = finish(next, {}, why);
  for (auto next = callers_.begin(); next != callers_.end();) next = finish(next, {}, why);
  pending_.clear();
  for (auto& [where, sent] : sent_) {
    sent.given_up = true;
    sent.callers.clear();
  }
}

void offsets::fail_all(const error& why) {
  fail_commits(why);
  wanted_.clear();
  topics_wanted_ = false;
}

steady_time offsets::deadline(steady_time commit_from) const {
  steady_time first = expiry();
  if (!is_committing() && !pending_.empty()) first = std::min(first, std::max(commit_at_, commit_from));
  if (!fetch_in_flight_ && (!wanted_.empty() || topics_wanted_)) first = std::min(first, fetch_at_);
  return first;
}

}  // namespace kafka::group
