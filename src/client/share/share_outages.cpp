// SPDX-License-Identifier: Apache-2.0
#include "client/share/share_outages.hpp"

#include <algorithm>
#include <utility>

#include "client/cluster/outages/stall_clock.hpp"

namespace kafka::client {

namespace {

/// How long share_member::why_unassigned() must return an error, although a topic exists, before that is reported as a
/// stall. A topic may appear long after the member has joined. One heartbeat then starts the initialization of its
/// partitions, which may have to create the share coordinator's topic, and only a later heartbeat returns the
/// assignment.
constexpr std::chrono::seconds unassigned_threshold{20};

bool has_existing_topic(const cluster_view& view, const std::set<std::string>& topics) {
  return std::ranges::any_of(topics, [&](const std::string& topic) {
    const topic_view* const known = view.find(topic);
    return known && !known->failure;
  });
}

/// Why the brokers do not respond to a request for metadata, if that is so.
error why_unreachable(const attached_machine::turn& core) {
  if (core.topics.asked() == core.topics.answered()) return {};
  if (core.brokers.awaits_login()) return {};
  return core.brokers.last_failure();
}

}  // namespace

void share_outages::step(const turn& core, const std::set<std::string>& topics,
                         const outage_reporter::findings& leaderless, bool wants_records) {
  if (topics.empty() || !context_.due_or_schedule(check_at_)) return;
  check_at_ = core.now + stall_check;
  context_.schedule_step(check_at_);

  observe_brokers_and_group(core);
  observe_topics(core, topics);
  if (!leaderless.empty()) core.topics.invalidate();
  if (wants_records && !reporter_.has_reported(outage::subject::brokers)) observe_stalls(core, topics, leaderless);

  for (outage& one : reporter_.take(core.now)) {
    context_.out.log.push_back(line_of(one));
    if (one.why) context_.out.problems.push_back(std::move(one.why));
  }
}

void share_outages::observe_brokers_and_group(const turn& core) {
  const error& failure = member_.last_failure();
  if (breaks_connection(failure)) {
    reporter_.observe(outage::subject::brokers, failure, core.now);
    reporter_.observe(outage::subject::group, error(), core.now);
  } else {
    reporter_.observe(outage::subject::brokers, why_unreachable(core), core.now);
    reporter_.observe(outage::subject::group, failure, core.now);
  }
}

void share_outages::observe_topics(const turn& core, const std::set<std::string>& topics) {
  outage_reporter::findings missing;
  for (const std::string& topic : topics) {
    const topic_view* const known = core.topics.view().find(topic);
    if (known && known->failure) missing.emplace(topic, known->failure);
  }
  reporter_.observe(outage::subject::topics, std::move(missing), core.now);
}

void share_outages::observe_stalls(const turn& core, const std::set<std::string>& topics,
                                   outage_reporter::findings stalled) {
  for (auto& [broker, session] : sessions_) session.find_stalls(core, stalled);
  const std::string group = "share group " + context_.config.group_id;
  if (has_existing_topic(core.topics.view(), topics)) {
    if (const error why = member_.why_unassigned()) stalled.emplace(group, why);
  }

  std::erase_if(stalled_since_, [&](const auto& one) { return !stalled.contains(one.first); });
  for (const auto& [name, why] : stalled) stalled_since_.try_emplace(name, core.now);
  std::erase_if(stalled, [&](const auto& one) {
    const auto& [name, why] = one;
    const bool is_reported_for_group = why.code() == member_.last_failure().code();
    if (is_reported_for_group) return true;
    const std::chrono::seconds threshold = name == group ? unassigned_threshold : stall_threshold;
    return core.now - stalled_since_.at(name) < threshold;
  });
  reporter_.observe(outage::subject::stalled, std::move(stalled), core.now);
}

}  // namespace kafka::client
