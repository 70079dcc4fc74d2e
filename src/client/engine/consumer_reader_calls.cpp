// SPDX-License-Identifier: Apache-2.0
// The requests of a consumer besides fetches: subscriptions, queries and commits.
#include <algorithm>
#include <utility>

#include "base/keys_of.hpp"
#include "client/consume/topic_pattern.hpp"
#include "client/engine/consumer_arguments.hpp"
#include "client/engine/consumer_reader.hpp"

namespace kafka::client {

error consumer_reader::subscribe(const std::vector<std::string>& topics) {
  if (topics.empty()) return unsubscribe(), error();
  if (error bad = check_topics(topics)) return bad;
  return join_group({{topics.begin(), topics.end()}});
}

error consumer_reader::subscribe_matching(std::string pattern, topic_matcher own) {
  if (pattern.empty()) return {client_errc::invalid_argument, "an empty pattern matches no topic"};
  std::string problem;
  if (config_.group_protocol != group_protocol::consumer && !own && !matcher_of(pattern, problem)) {
    return {client_errc::invalid_argument, "invalid pattern " + pattern + ": " + problem};
  }
  return join_group({{}, std::move(pattern), std::move(own)});
}

error consumer_reader::join_group(event::topics_subscribed wanted) {
  if (error ended = end_of_use()) return ended;
  if (config_.group_id.empty()) return {client_errc::invalid_state, "subscribing requires group.id"};
  if (error refused = prepare_subscription(wanted.topics)) return refused;
  locked([&] { is_subscribed_ = true; });
  runtime_->post(std::move(wanted));
  return {};
}

group_metadata consumer_reader::metadata_of(std::int32_t generation, std::string member_id) const {
  group_metadata out;
  out.group_id = config_.group_id;
  out.generation_id = generation;
  out.member_id = std::move(member_id);
  // The coordinator accepts offsets without a member id and generation from anybody. That is right for a manual
  // assignment. A member that was removed from its group keeps its last id here, so that its offsets are rejected.
  if (generation < 0) out.member_id = is_subscribed_ ? last_member_id_ : std::string();
  if (!config_.group_instance_id.empty()) out.group_instance_id = config_.group_instance_id;
  return out;
}

operation_id consumer_reader::list_offsets(std::vector<assignment> queries, bool read_committed, steady_time deadline,
                                           std::function<void(error, std::vector<offset_result>)> done,
                                           const std::stop_token& stop) {
  if (is_closed()) return done(end_of_use(), {}), 0;
  if (queries.empty()) return done({}, {}), 0;
  const std::uint64_t cluster = locked([&] { return partitions_.failover().cluster_number(); });
  const operation_id id = calls_.add([this, cluster, done = std::move(done)](completed_call call) {
    std::vector<offset_result> offsets = admin_call<std::vector<offset_result>>::take(call.result);
    for (const offset_result& one : offsets) {
      if (!call.failure) call.failure = one.failure;
      const auto guard = lock();
      // Remember only offsets that are known to come from the current cluster. If a failover happened during a call for
      // several partitions, the results may be from both clusters.
      if (offsets.size() == 1 || cluster == partitions_.failover().cluster_number())
        partitions_.failover().on_queried({one.topic, one.partition}, one.offset);
    }
    done(std::move(call.failure), std::move(offsets));
  });
  auto call = admin_calls::list_offsets(std::move(queries), read_committed);
  return post_call(id, event::admin_call_started{id, std::move(call.operation), deadline}, stop);
}

operation_id consumer_reader::describe_topic(std::string topic, steady_time deadline,
                                             std::function<void(error, topic_description)> done,
                                             const std::stop_token& stop) {
  if (is_closed()) return done(end_of_use(), {}), 0;
  if (error bad = check_topics({topic})) return done(std::move(bad), {}), 0;
  const operation_id id = calls_.add([done = std::move(done)](completed_call call) {
    std::vector<topic_description> found = admin_call<std::vector<topic_description>>::take(call.result);
    found.resize(1);  // a call that never ran has no result
    if (!call.failure) call.failure = found.front().failure;
    done(std::move(call.failure), std::move(found.front()));
  });
  auto call = admin_calls::describe_topics({std::move(topic)});
  return post_call(id, event::admin_call_started{id, std::move(call.operation), deadline}, stop);
}

operation_id consumer_reader::list_partitions(std::string topic, steady_time deadline,
                                              std::function<void(error, std::vector<topic_partition>)> done,
                                              const std::stop_token& stop) {
  auto list = [done = std::move(done)](error failure, const topic_description& found) {
    std::vector<topic_partition> out;
    out.reserve(found.partitions.size());
    for (const partition_description& one : found.partitions) out.push_back({found.name, one.partition});
    done(std::move(failure), std::move(out));
  };
  return describe_topic(std::move(topic), deadline, std::move(list), stop);
}

operation_id consumer_reader::query(std::shared_ptr<admin_operation> what, steady_time deadline,
                                    std::function<void(completed_call)> done) {
  const operation_id id = calls_.add(std::move(done));
  return post_call(id, event::admin_call_started{id, std::move(what), deadline}, {});
}

operation_id consumer_reader::post_call(operation_id id, any_event call, const std::stop_token& stop) {
  // The call was registered before this check. So if the consumer closes concurrently, either the code below or
  // fail_calls() completes the call.
  if (!is_closed()) return runtime_->post(std::move(call), stop), id;
  const auto self = shared_from_this();  // the callback may destroy the consumer
  if (const auto done = calls_.take(id)) done({id, nullptr, end_of_use()});
  if (const auto done = commits_.take(id)) done(end_of_use());
  if (const auto done = look_ups_.take(id)) done(end_of_use(), {});
  return 0;
}

void consumer_reader::fail_calls() {
  for (const auto& [id, done] : calls_.take_all()) done({id, nullptr, end_of_use()});
  for (const auto& [id, done] : commits_.take_all()) done(end_of_use());
  for (const auto& [id, done] : look_ups_.take_all()) done(end_of_use(), {});
}

void consumer_reader::cancel(operation_id id) {
  if (id == 0) return;  // the call had ended at once
  runtime_->post(event::operation_cancelled{id});
  if (const auto done = calls_.take(id)) done({id, nullptr, cancelled_by_user()});
  if (const auto done = commits_.take(id)) done(cancelled_by_user().with_outcome(write_outcome::unknown));
  if (const auto done = look_ups_.take(id)) done(cancelled_by_user(), {});
}

void consumer_reader::take_stored(group::offsets::committed& done) {
  if (!done.failure && !done.what.empty()) {
    const auto guard = lock();
    if (partitions_.on_committed(done.what, done.done)) commit_failure_ = {};
  }
  if (done.failure) locked([&] { partitions_.on_commit_failed(done.failure); });
  if (const auto call = commits_.take(done.done)) call(std::move(done.failure));
}

operation_id consumer_reader::commit(group::offsets::positions what, steady_time deadline,
                                     std::function<void(error)> done, const std::stop_token& stop, bool are_chosen) {
  auto guard = lock();  // until the commit is posted, so that the core sees commits in the order of the partition_table
  ownership_ids heard = ownership_ids_of(what);
  group::offsets::positions replaced = partitions_.on_commit_requested(what);
  for (const auto& [where, offset] : what) {
    assigned_partition* const one = partitions_.find(where);
    if (one) one->at.last = are_chosen ? position_state::event::committed : position_state::event::saved;
    if (one) partitions_.mark_provisional(*one);
  }
  if (!replaced.empty() && stop.stop_possible()) {
    // The partition_table has remembered these offsets, and commits them again when it removes run_parallel's progress
    // from the commit metadata. So a cancellation must restore the previous offsets. Otherwise that later commit would
    // contain the cancelled offsets.
    done = [this, what, replaced = std::move(replaced), done = std::move(done)](error failure) {
      if (failure == client_errc::cancelled) locked([&] { partitions_.on_commit_cancelled(what, replaced); });
      done(std::move(failure));
    };
  }
  if (!is_closed()) {
    event::commit_requested request = commit_of(std::move(what), std::move(heard), deadline, std::move(done));
    const operation_id id = request.operation;
    runtime_->post(std::move(request), stop);
    return id;
  }
  guard.unlock();
  const auto self = shared_from_this();  // the callback may destroy the consumer
  if (done) guarded(config_.log, "a commit callback", [&] { done(end_of_use()); });
  return 0;
}

event::commit_requested consumer_reader::commit_of(group::offsets::positions what, ownership_ids heard,
                                                   steady_time deadline, std::function<void(error)> done) {
  const bool counts = !what.empty();
  const steady_time begun = std::chrono::steady_clock::now();
  const operation_id id = commits_.add([this, counts, begun, done = std::move(done)](error failure) {
    if (counts) metrics_.count_commit(std::chrono::steady_clock::now() - begun, static_cast<bool>(failure));
    if (done) guarded(config_.log, "a commit callback", [&] { done(std::move(failure)); });
  });
  partitions_.on_commit_posted(id, what);
  return {id, std::move(what), deadline, std::move(heard)};
}

operation_id consumer_reader::look_up(std::set<topic_partition> partitions, steady_time deadline,
                                      std::function<void(error, group::offsets::positions)> done,
                                      const std::stop_token& stop) {
  locked([&] { release_held_commit(); });
  const operation_id id = look_ups_.add(std::move(done));
  return post_call(id, event::stored_offsets_wanted{id, std::move(partitions), deadline}, stop);
}

steady_time consumer_reader::commits_deadline(steady_time closed_by) {
  // Reserve some time for the request that leaves the group. A group whose leader has died accepts no commits until the
  // coordinator notices, but it does let members leave, and the rebalance then need not wait for this member.
  constexpr steady_time::duration leaving_time = std::chrono::seconds(1);
  return closed_by == never ? never : closed_by - std::min((closed_by - after({})) / 2, leaving_time);
}

void consumer_reader::remove_ranges(group::offsets::positions what) {
  std::vector<topic_partition> waiting = keys_of(what);
  // This commit has no deadline. A commit that has timed out is still sent, so it could reach the coordinator after
  // polls have resumed returning records of these partitions.
  commit(std::move(what), never, [this, waiting = std::move(waiting)](const error&) {
    {
      const auto guard = lock();
      for (const topic_partition& where : waiting) partitions_.end_removal(where);
      fetched_.look_again();
    }
    open_ahead();
    wake_waiter();
  });
}

}  // namespace kafka::client
