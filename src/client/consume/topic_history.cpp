// SPDX-License-Identifier: Apache-2.0
#include "client/consume/topic_history.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace kafka::client {

void topic_history::refresh() {
  is_requested_ = has_observed_all_ = false;
  observed_version_ = 0;
}

void topic_history::update(group::offsets& offsets, bool is_needed) {
  if (is_needed && !std::exchange(is_requested_, true)) offsets.ask_extent();
  const auto reported = offsets.take_extent();
  if (!reported) return;
  const bool is_before_joining = is_needed && !std::exchange(is_known_, true);
  // A gap is a partition without a committed offset between partitions that have one. on_status() decides whether it
  // counts as an added partition, because that depends on whether the group has members.
  if (is_before_joining) gaps_ = offsets.gaps();
  for (const auto& [topic, count] : offsets.gaps()) {
    // If the topic appeared after this member subscribed, no earlier client can have left the gap in its committed
    // offsets. So the partitions from the gap on count as added ones.
    const auto first = topics_.find(topic);
    if (first != topics_.end() && first->second.is_late) read_before_.try_emplace(topic, count);
  }
  for (const auto& [topic, count] : *reported) {
    std::int32_t& known = (is_before_joining && count == 1 ? only_first_ : read_before_)[topic];
    known = std::max(known, count);
  }
  if (is_before_joining)
    awaits_status_ =
        !gaps_.empty() || !only_first_.empty() || has_grown() || (!has_observed_all_ && !reported->empty());
}

bool topic_history::has_grown() const {
  const auto is_larger = [this](const auto& read) {
    const auto first = topics_.find(read.first);
    return first != topics_.end() && std::cmp_greater(first->second.partitions.value_or(0), read.second);
  };
  return std::ranges::any_of(read_before_, is_larger) || std::ranges::any_of(only_first_, is_larger);
}

bool topic_history::waits_for_rebalance(steady_time now) {
  // The retries together take longer than the default heartbeat.interval.ms, after which most rebalances end.
  constexpr unsigned retries_max = 10;
  status_at_ = now + std::chrono::milliseconds(500);
  return has_grown() && status_retries_++ < retries_max;
}

void topic_history::on_status(membership members, const std::set<topic_partition>& held) {
  awaits_status_ = false;
  for (const topic_partition& where : held) last_held_[where.topic] = where.partition;
  if (members == membership::now) read_before_.merge(gaps_);
  if (members != membership::never) read_before_.merge(only_first_);
  only_first_.clear();
  gaps_.clear();
}

bool topic_history::is_new_to_group(const topic_partition& where) const {
  const auto before = read_before_.find(where.topic);
  return before != read_before_.end() && where.partition >= before->second;
}

bool topic_history::is_new_to_member(const topic_partition& where) const {
  const auto first = topics_.find(where.topic);
  return first != topics_.end() && first->second.partitions &&
         std::cmp_greater_equal(where.partition, *first->second.partitions);
}

start_cause topic_history::cause_of(const topic_partition& where) const {
  if (is_new_to_member(where) || is_new_to_group(where)) return start_cause::added;
  const auto first = topics_.find(where.topic);
  const bool is_guess = idle_.contains(where) || (first != topics_.end() && first->second.is_late);
  return is_guess ? start_cause::presumed_old : start_cause::no_offset;
}

void topic_history::check_ages(const std::vector<topic_partition>& partitions, const group::offsets& offsets,
                               partition_ages::limits with) {
  if (ages_) return;
  const group::offsets::by_topic::value_type* topic = nullptr;
  std::vector<std::int32_t> uncommitted;
  for (const topic_partition& where : partitions) {
    // One partition_ages check covers one topic. It is needed only where the group's offsets are the sole evidence of
    // an added partition.
    if ((topic && topic->first != where.topic) || !is_new_to_group(where) || is_new_to_member(where)) continue;
    const auto committed = offsets.extent_offsets().find(where.topic);
    if (committed == offsets.extent_offsets().end() || committed->second.contains(where.partition)) continue;
    if (last_held_.contains(where.topic) && where.partition > last_held_.at(where.topic)) continue;
    if (!checked_.insert(where).second) continue;
    topic = &*committed;
    uncommitted.push_back(where.partition);
  }
  if (topic) ages_.emplace(topic->first, uncommitted, topic->second, with);
}

std::vector<topic_partition> topic_history::on_query_results(const std::vector<offset_result>& results,
                                                             const group::offsets& offsets) {
  std::vector<topic_partition> idle;
  if (!ages_) return idle;
  ages_->on_results(results);
  if (!ages_->is_over()) return idle;
  const auto committed = offsets.extent_offsets().find(ages_->topic());
  for (std::int32_t& known = read_before_[ages_->topic()]; known < ages_->old_count(); ++known) {
    if (committed == offsets.extent_offsets().end() || !committed->second.contains(known))
      idle.push_back({ages_->topic(), known});
  }
  idle_.insert(idle.begin(), idle.end());
  ages_.reset();
  return idle;
}

void topic_history::observe(const std::set<std::string>& topics, const cluster_view& view) {
  if (std::exchange(observed_version_, view.version) == view.version) return;
  bool has_all = true;
  for (const std::string& name : topics) {
    const topic_view* known = view.find(name);
    has_all = has_all && known;
    // Without a permission, brokers report another error, whether or not the topic exists.
    if (known && known->failure == broker_errc::unknown_topic_or_partition)
      topics_.try_emplace(name, first_seen{{}, 0});
    if (!known || known->failure) continue;
    first_seen& first = topics_.try_emplace(name, first_seen{known->id, {}, has_observed_all_}).first->second;
    if (!first.partitions) first.partitions = known->partitions.size();
  }
  has_observed_all_ = has_observed_all_ || has_all;
}

void topic_history::on_assigned(const std::string& topic, const cluster_view& view, group::offsets& offsets) {
  first_seen& first = topics_.try_emplace(topic, first_seen{{}, {}, has_observed_all_}).first->second;
  if (!first.was_assigned && first.is_late) offsets.ask_extent();
  const topic_view* known = view.find(topic);
  if (known && !first.partitions) first.partitions = known->partitions.size();
  if (std::exchange(first.was_assigned, true) || !known) return;
  if (!first.id.is_zero() && first.id != known->id) first.partitions = 0;  // recreated while other members read it
  first.id = known->id;
}

void topic_history::classify(assignment_change& assigned, const cluster_view& view) {
  std::set<std::string> recreated;
  for (auto& [where, stored] : assigned.stored) {
    first_seen& first = topics_[where.topic];
    const topic_view* topic = view.find(where.topic);
    if (topic && !topic->id.is_zero() && topic->id != first.id) {
      // The topic was recreated while the group was reading it, so all records of the new topic are unread. With a
      // first count of 0, all its partitions count as added ones.
      if (!first.id.is_zero()) {
        first.partitions = 0;
        recreated.insert(where.topic);
      }
      first.id = topic->id;
    }
    const start_cause cause = recreated.contains(where.topic) ? start_cause::reassigned : cause_of(where);
    if (stored.offset < 0) assigned.causes[where] = cause;
    if (stored.offset < 0 && first.partitions && !is_new_to_member(where)) {
      // Unless an earlier count is known, the group begins to read the topic with the partitions that this member first
      // saw. If only the first few of them get commits, the others must not count as added ones later.
      read_before_.try_emplace(where.topic, static_cast<std::int32_t>(*first.partitions));
    }
    stored.topic = topic && !topic->is_of_former_cluster ? first.id : uuid{};
    stored.cluster = view.cluster_number;
    if (stored.offset < 0 && is_new_to_member(where))
      assigned.appeared[where] = {.offset = 0, .topic = stored.topic, .cluster = stored.cluster};
  }
}

}  // namespace kafka::client
