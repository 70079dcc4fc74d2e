// SPDX-License-Identifier: Apache-2.0
#include "client/consume/topics/topic_history.hpp"

#include <utility>

namespace kafka::client {

void topic_history::refresh() {
  is_requested_ = has_observed_all_ = false;
  observed_version_ = 0;
}

void topic_history::ask(group::offsets& offsets) {
  if (!std::exchange(is_requested_, true)) offsets.ask_committed_topics();
}

void topic_history::update(group::offsets& offsets) {
  if (auto reported = offsets.take_committed_topics()) read_topics_ = std::move(reported);
}

topic_history::first_seen& topic_history::see(const std::string& topic, const cluster_view& view) {
  first_seen& first = topics_[topic];
  if (first.partitions) return first;
  const topic_view* known = view.find(topic);
  // Brokers do not say whether a forbidden topic exists. It may be created together with its permission.
  const bool is_absent = known && known->failure;
  if (known && !is_absent) first = {known->id, known->partitions.size(), first.was_assigned};
  if (is_absent || has_observed_all_) first.partitions = 0;
  return first;
}

void topic_history::observe(const std::set<std::string>& topics, const cluster_view& view) {
  if (std::exchange(observed_version_, view.version) == view.version) return;
  bool has_all = true;
  for (const std::string& name : topics) has_all = see(name, view).partitions && has_all;
  has_observed_all_ = has_observed_all_ || has_all;
}

void topic_history::on_assigned(const std::string& topic, const cluster_view& view) {
  first_seen& first = see(topic, view);
  const topic_view* known = view.find(topic);
  if (std::exchange(first.was_assigned, true) || !known) return;
  if (!first.id.is_zero() && first.id != known->id) first.partitions = 0;  // recreated while other members read it
  first.id = known->id;
}

start_cause topic_history::cause_of(const topic_partition& where, const cluster_view& view) {
  const bool has_appeared = see(where.topic, view).lacks(where.partition);
  const bool was_read = read_topics_ && read_topics_->contains(where.topic);
  return has_appeared || was_read ? start_cause::added : start_cause::first_start;
}

void topic_history::classify(assignment_change& assigned, const cluster_view& view) {
  std::set<std::string> recreated;
  for (auto& [where, stored] : assigned.stored) {
    first_seen& first = see(where.topic, view);
    const topic_view* topic = view.find(where.topic);
    if (topic && !topic->id.is_zero() && topic->id != first.id) {
      // The topic was recreated while the group was reading it, so all records of the new topic are unread.
      if (!first.id.is_zero()) {
        first.partitions = 0;
        recreated.insert(where.topic);
      }
      first.id = topic->id;
    }
    stored.topic = topic && !topic->is_of_former_cluster ? first.id : uuid{};
    stored.cluster = view.cluster_number;
    if (stored.offset >= 0) continue;
    assigned.causes[where] = recreated.contains(where.topic) ? start_cause::reassigned : cause_of(where, view);
    if (first.lacks(where.partition))
      assigned.appeared[where] = {.offset = 0, .topic = stored.topic, .cluster = stored.cluster};
  }
}

}  // namespace kafka::client
