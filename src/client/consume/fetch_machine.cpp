// SPDX-License-Identifier: Apache-2.0
// Decides what to request from which broker. fetch_machine_answers.cpp handles the responses.
#include "client/consume/fetch_machine.hpp"

#include <algorithm>
#include <tuple>

#include "base/assertion.hpp"
#include "client/cluster/lookup_timestamp.hpp"
#include "group/own_metadata.hpp"

namespace kafka::client {

namespace {

/// How long closing a session may take when the consumer ends. It only saves the broker some memory.
constexpr auto farewell = std::chrono::milliseconds(200);
/// Brokers may wait a millisecond less than requested. With at least two, the pacer sees that they waited.
constexpr std::int32_t fetch_wait_min_ms = 2;
/// An older fetch may hang, and then shows nothing of its topics.
constexpr auto watch_max = std::chrono::seconds(1);

/// Whether the partition has a leader that was elected after `epoch`. False if that epoch is not known.
bool has_leader_after(const cluster_view& view, const topic_partition& where, std::int32_t epoch) {
  const partition_view* const known = epoch < 0 ? nullptr : view.find(where.topic, where.partition);
  return known && known->leader >= 0 && known->leader_epoch > epoch && !view.find(where.topic)->failure;
}

}  // namespace

fetch_machine::fetch_machine(const consumer_config& config, std::shared_ptr<fetch_budget> budget,
                             std::function<timestamp_ms()> wall_clock, std::uint64_t seed, const consumer_rules& rules)
    : config_(config),
      rules_(rules),
      budget_(std::move(budget)),
      wall_clock_(wall_clock ? std::move(wall_clock) : [] { return timestamp_ms{0}; }),
      pause_{config.connection.retry_backoff, config.connection.retry_backoff_max},
      random_(seed) {}

void fetch_machine::start(entry& partition, const assigned& from) {
  partition.second.version = from.version;
  partition.second.seen = {.id = from.topic_id};
  fetch_state& state = partition.second.state = {};
  state.otherwise = from.otherwise;
  state.wanted = from.from;
  state.probe = from.probe;
  if (from.is_stopped) {
    state.now = phase::stopped;
    return;
  }
  if (from.from.is_stored()) {
    if (config_.group_id.empty())
      return move_to_start(partition, start_cause::first_start, lack_of_offset(from.partition));
    state.now = phase::placing;
    without_position_.push_back(from.partition);
  }
  if (from.from.what() != position::kind::absolute) {
    state.awaits_restart = from.otherwise == start_cause::failover && state.now != phase::placing;
    return;
  }
  state.now = phase::fetching;
  state.offset = from.from.value();
  state.offset_epoch = from.from.leader_epoch();
}

void fetch_machine::assign(const std::vector<assigned>& partitions, metadata& cluster, steady_time now) {
  states_.clear();
  without_position_.clear();
  letting_go_ = true;
  add(partitions, cluster, now);
}

void fetch_machine::end(steady_time now) {
  if (ending_) return;
  rearranged();
  states_.clear();
  letting_go_ = ending_ = true;
  closed_at_ = now + farewell;
}

void fetch_machine::remove(const std::vector<topic_partition>& partitions) {
  rearranged();
  for (const topic_partition& partition : partitions) states_.erase(partition);
}

void fetch_machine::add(const std::vector<assigned>& partitions, metadata& cluster, steady_time now) {
  rearranged();
  letting_go_ = letting_go_ && partitions.empty();
  for (assigned one : partitions) {
    const auto moved = moved_topics_.find(one.partition.topic);
    const bool is_unread = moved != moved_topics_.end() && !moved->second.contains(one.partition.partition);
    const bool is_of_group = one.is_committed || (one.from.is_stored() && !config_.group_id.empty());
    if (is_unread && is_of_group) one.otherwise = start_cause::failover;
    start(*states_.try_emplace(one.partition).first, one);
    cluster.want(one.partition.topic, never, now);
  }
}

void fetch_machine::seek(const assigned& to) {
  rearranged();
  const auto found = states_.find(to.partition);
  if (found != states_.end()) start(*found, to);
}

void fetch_machine::set_positions(const group::offsets::positions& stored,
                                  const std::function<start_cause(const topic_partition&)>& cause_of) {
  rearranged();
  for (const auto& [where, known] : stored) {
    const auto found = states_.find(where);
    if (found == states_.end() || found->second.state.now != phase::placing) continue;
    start_cause& otherwise = found->second.state.otherwise;
    const bool is_found = otherwise == start_cause::found;
    if (is_found) otherwise = start_cause::out_of_range;
    if (known.offset < 0 && otherwise != start_cause::failover) {
      move_to_start(*found, is_found ? start_cause::found : cause_of(where), lack_of_offset(where));
      continue;
    }
    const position from = known.offset < 0 ? position::oldest() : position::at(known.offset, known.leader_epoch);
    start(*found, {where, from, found->second.version, otherwise});
    if (known.offset < 0) continue;
    fetched_.push_back(news_of(*found));
    fetched_.back().is_stored = true;
    if (group::is_own_metadata(known.metadata)) fetched_.back().stored_metadata = known.metadata;
  }
}

void fetch_machine::stop(const topic_partition& partition, std::uint64_t version) {
  rearranged();
  const auto found = states_.find(partition);
  if (found != states_.end() && found->second.version == version) found->second.state.now = phase::stopped;
}

void fetch_machine::on_new_cluster(const cluster_view& view) {
  rearranged();
  queried_.clear();
  for (const auto& [name, topic] : view.topics) moved_topics_[name].clear();
  for (auto& [where, partition] : states_) {
    fetch_state& state = partition.state;
    if (state.now == phase::fetching || asks_for_epoch(state)) state.now = phase::stopped;
    state.asked_by = 0;
    state.end_before = -1;
    state.deferred.reset();
    partition.served_epoch = -1;
  }
}

void fetch_machine::set_paused(const std::vector<topic_partition>& partitions, bool paused) {
  rearranged();
  for (const topic_partition& partition : partitions) {
    const auto found = states_.find(partition);
    if (found != states_.end()) found->second.paused = paused;
  }
}

void fetch_machine::look(entry& partition, metadata& cluster) {
  topic_state& seen = partition.second.seen;
  const std::uint64_t version = cluster.view().version;
  if (seen.version == version) return;
  seen.version = version;
  seen.topic = cluster.view().find(partition.first.topic);
  seen.leader = nullptr;
  seen.queried = nullptr;
  if (!seen.topic || seen.topic->is_of_former_cluster) return;
  seen.leader = cluster.view().find(partition.first.topic, partition.first.partition);
  const uuid& id = seen.topic->id;
  if (assigned_topic_ && group::differ(assigned_topic_(partition.first), id)) seen.leader = nullptr;
  if (group::differ(seen.id, id) || (partition.second.state.awaits_restart && !seen.topic->failure))
    recreated(partition, *seen.topic);
  if (!id.is_zero()) seen.id = id;
}

const partition_view* fetch_machine::leader_for(entry& partition, metadata& cluster, steady_time now) {
  fetch_state& state = partition.second.state;
  const topic_state& seen = partition.second.seen;
  const std::uint64_t version = cluster.view().version;
  look(partition, cluster);
  if (!seen.topic) use_queried_leader(partition, cluster, now);
  if (seen.topic && seen.topic->failure && !seen.topic->failure.retriable()) {
    on_error(partition, seen.topic->failure, cluster, now);
    return nullptr;
  }
  // If the broker no longer knows the topic, another of the same name may follow soon. Before the next request,
  // metadata must show whether that happened.
  const bool in_doubt = seen.topic && seen.topic->failure && state.failures > 0;
  KAFKA_ASSERT(state.waits_for_metadata_after <= version, "the next version of the metadata ends the wait");
  if (!in_doubt && seen.leader && seen.leader->leader >= 0 && state.waits_for_metadata_after < version) {
    state.waits_for_metadata_after = 0;
    return seen.leader;
  }
  if (state.waits_for_metadata_after >= version) return nullptr;
  const bool lacks_partition = seen.topic && !seen.topic->failure && !seen.leader;
  if (lacks_partition && std::exchange(state.missing_in, version) != version) {
    // It may be added at any time. After complete metadata there is no growing pause, so this one is needed.
    state.retry_at = now + pause_.wait(state.failures++, random_);
    return nullptr;
  }
  state.waits_for_metadata_after = version;
  cluster.invalidate();
  return nullptr;
}

outage_reporter::findings fetch_machine::missing(const cluster_view& view) const {
  outage_reporter::findings out;
  for (const auto& [where, state] : states_) {
    const topic_view* topic = view.find(where.topic);
    if (!topic || out.contains(where.topic)) continue;
    if (topic->failure) {
      if (!needs_help(topic->failure)) out.emplace(where.topic, topic->failure);
      continue;
    }
    const partition_view* partition = view.find(where.topic, where.partition);
    if (!partition) {
      out.emplace(where.topic, error(broker_errc::unknown_topic_or_partition,
                                     "there is no partition " + to_string(where) + ": the topic has " +
                                         std::to_string(topic->partitions.size()) + " partitions")
                                   .with_partition(where));
    }
  }
  return out;
}

bool fetch_machine::is_watching(const std::string& topic, steady_time now) const {
  for (auto one = states_.lower_bound({topic, 0}); one != states_.end() && one->first.topic == topic; ++one) {
    const fetch_state& state = one->second.state;
    if (state.last_error) return false;
    if (state.now != phase::fetching || state.asked_by == 0 || !state.reported_end) continue;
    const source& from = sources_.at(state.source);
    if (from.version > last_fetch_version_with_names && now < from.asked_at + watch_max) return true;
  }
  return false;
}

bool fetch_machine::plan(entry& partition, metadata& cluster, steady_time now, by_node& lookups, by_node& checks,
                         by_node& fetches) {
  fetch_state& state = partition.second.state;
  if (state.deferred && !resume_deferred(partition, cluster, now)) return false;
  if (state.asked_by != 0 || is_at_rest(state)) return false;
  if (now < state.retry_at) {
    // The backoff spares the leader that has failed. Its successor need not wait for it.
    if (!state.last_error || !has_leader_after(cluster.view(), partition.first, state.asked_epoch)) return false;
    state.retry_at = now;
  }
  const bool may_fetch = !partition.second.paused && !budget_->is_full();
  if (state.now == phase::fetching && !may_fetch) {
    // The offset belongs to the topic that has the name now, and not to one that has it when fetching begins.
    // A recreated topic needs its first position even if the partition is never resumed.
    if (state.offset > 0 || !partition.second.seen.id.is_zero()) look(partition, cluster);
    return false;
  }
  const partition_view* leader = leader_for(partition, cluster, now);
  if (!leader) return false;
  if (state.asked_epoch < 0 && leader->leader_epoch >= 0 && leader->leader_epoch < state.offset_epoch) {
    // The position is newer than the metadata (KIP-320). A deposed leader would report it as truncated. With the
    // position's epoch in the view, the reported leader counts as outdated, unless the cluster has really gone back.
    state.asked_epoch = state.offset_epoch;
    cluster.learn_leader(partition.first.topic, partition.first.partition, leader->leader, state.offset_epoch);
    state.waits_for_metadata_after = cluster.view().version;
    cluster.invalidate();
    return false;
  }
  // A leader does not truncate what it wrote in its current epoch. If the offset is out of range all the same,
  // out_of_range() makes up for the check.
  const bool new_leader = state.offset_epoch >= 0 && leader->leader_epoch > state.checked_epoch &&
                          leader->leader_epoch != state.offset_epoch;
  if (state.now == phase::fetching && new_leader) state.now = phase::checking;
  if (state.now == phase::fetching && state.probe && state.probe->is_due(state.offset, leader->leader_epoch))
    state.now = phase::probing;
  switch (state.now) {
    case phase::looking_up:
      lookups[leader->leader].push_back(&partition);
      return true;
    case phase::checking:
    case phase::probing:
      checks[leader->leader].push_back(&partition);
      return true;
    case phase::fetching: {
      if (now >= state.preferred_until) state.preferred = -1;
      // For doubts(), another broker means a gap, because it does not know how late the former one has responded.
      const std::int32_t node_id = state.preferred >= 0 ? state.preferred : leader->leader;
      if (std::exchange(state.source, node_id) != node_id) state.watched_until = steady_time::min();
      source& from = sources_[state.source];
      if (from.busy) {
        from.others_wait = true;
        return false;
      }
      fetches[state.source].push_back(&partition);
      return true;
    }
    case phase::placing:
    case phase::stopped:
      return false;
  }
  return false;
}

void fetch_machine::step(metadata& cluster, request_id& next_id, steady_time now, std::vector<outgoing>& out) {
  check_budget(now);
  if (now >= closed_at_) closing_ = 0;
  const circumstances there = now_there(cluster);
  if (!changed_ && there == planned_for_ && now < due_) {
    if (answered_fetches_.empty() || renew(cluster, next_id, now, out)) return;
  }
  use_lookups_ahead(cluster, now);
  changed_ = is_idle_ = false;
  due_ = never;
  ++plans_;
  looks_ += states_.size();
  by_node lookups;
  by_node checks;
  by_node fetches;
  std::map<std::int32_t, steady_time> held_until;
  for (entry& partition : states_) {
    fetch_state& state = partition.second.state;
    if (state.asked_by != 0 && std::any_of(answered_fetches_.begin(), answered_fetches_.end(),
                                           [&](const auto& one) { return one.asker == state.asked_by; })) {
      state.asked_by = 0;
      if (state.failures == 0) state.watched_until = now;
    }
    if (!plan(partition, cluster, now, lookups, checks, fetches))
      due_ = std::min(due_, due_of(partition.second, cluster));
    if (state.deferred && now < state.watched_until + name_trust)
      held_until[state.source] = state.watched_until + name_trust;
  }
  // A fetch without the deferred partition would wait for the idle ones, and so cause its next gap.
  for (const auto& [node_id, until] : held_until) {
    if (fetches.erase(node_id) != 0) due_ = std::min(due_, until);
  }
  answered_fetches_.clear();
  abandon_fetches(cluster, now);
  if (letting_go_ && states_.empty()) {
    for (auto& [node_id, from] : sources_) {
      if (from.session.is_open() && (ending_ || !(from.busy || from.has_abandoned)))
        send_last(node_id, from, next_id++, now, out);
    }
  }
  for (auto& [node_id, partitions] : lookups) {
    // Times need a request of their own, because they have another isolation level.
    const auto is_plain = [](const entry* one) { return one->second.state.wanted.what() != position::kind::timestamp; };
    const auto times = std::stable_partition(partitions.begin(), partitions.end(), is_plain);
    if (times != partitions.begin()) send_lookup(node_id, {partitions.begin(), times}, next_id++, now, out);
    if (times != partitions.end()) send_lookup(node_id, {times, partitions.end()}, next_id++, now, out);
  }
  for (const auto& [node_id, partitions] : checks) send_check(node_id, partitions, next_id++, now, out);
  planned_for_ = now_there(cluster);
  if (fetches.empty()) return;
  const auto busy = std::count_if(sources_.begin(), sources_.end(), [](const auto& one) { return one.second.busy; });
  const std::size_t brokers = fetches.size() + static_cast<std::size_t>(busy);
  for (auto& [node_id, partitions] : fetches) {
    source& from = sources_[node_id];
    // The brokers may share a link. At 1 Mbit/s, more than two first responses of the usual size would look stalled.
    if (from.responses == 0) from.size.divide_first((brokers + 1) / 2);
    send_fetch(node_id, partitions, cluster, share_of(from, brokers), next_id++, now, out);
  }
}

outgoing& fetch_machine::ask(purpose what, std::int32_t node_id, any_request&& request, steady_time now,
                             std::chrono::milliseconds timeout, request_id id, std::vector<outgoing>& out) {
  in_flight_[id] = {node_id, what, now, id};
  outgoing& message = out.emplace_back();
  message.from = owner::fetcher;
  message.id = id;
  message.node = node_id;
  // Sessions belong to the broker, not to a connection. So the last request of a consumer, which closes one, need not
  // wait behind a fetch. Before, it must not take the other lane: with a used-up quota for reading, it would block it.
  const bool reads = what == purpose::fetch || (what == purpose::farewell && !ending_);
  message.lane = reads ? lane::fetch : lane::control;
  message.request = std::move(request);
  message.deadline = now + timeout;
  return message;
}

lane fetch_machine::lane_before_fetch(std::int32_t node_id) const {
  // Until the first fetch, nothing on the fetch lane can delay the request, and using it saves a connection.
  const auto from = sources_.find(node_id);
  if (from == sources_.end()) return lane::fetch;
  const bool has_fetched = from->second.busy || from->second.has_abandoned || from->second.responses > 0;
  const bool has_spare = brokers_ && brokers_->find(from->second.spare);
  return has_fetched || has_spare ? lane::control : lane::fetch;
}

protocol::list_offsets_request fetch_machine::blank_lookup() const {
  protocol::list_offsets_request request;
  request.replica_id = -1;
  request.isolation_level = config_.read_committed ? 1 : 0;
  request.timeout_ms = static_cast<std::int32_t>(config_.connection.request_timeout.count());
  return request;
}

void fetch_machine::add_to_lookup(protocol::list_offsets_request& request, const topic_partition& where,
                                  std::int32_t leader_epoch, std::int64_t timestamp) {
  if (request.topics.empty() || request.topics.back().name != where.topic) {
    request.topics.emplace_back().name = where.topic;
  }
  auto& asked = request.topics.back().partitions.emplace_back();
  asked.partition_index = where.partition;
  asked.current_leader_epoch = leader_epoch;
  asked.timestamp = timestamp;
}

void fetch_machine::send_lookup(std::int32_t node_id, const std::vector<entry*>& partitions, request_id id,
                                steady_time now, std::vector<outgoing>& out) {
  protocol::list_offsets_request request = blank_lookup();
  const bool is_time = partitions.front()->second.state.wanted.what() == position::kind::timestamp;
  // With read_committed, a broker searches only up to an open transaction. Reading would start there, too early.
  if (is_time) request.isolation_level = 0;
  for (entry* partition : partitions) {
    fetch_state& state = partition->second.state;
    state.asked_epoch = partition->second.seen.leader->leader_epoch;
    state.asked_by = id;
    // A look-up by time needs the end of the partition first, because there may be no record that recent.
    add_to_lookup(request, partition->first, state.asked_epoch,
                  is_time && state.end_before < 0 ? latest_timestamp : lookup_timestamp(state.wanted));
  }
  outgoing& sent = ask(purpose::lookup, node_id, std::move(request), now, config_.connection.request_timeout, id, out);
  if (!is_time) sent.lane = lane_before_fetch(node_id);  // a time may take long to find, with tiered storage
}

void fetch_machine::send_check(std::int32_t node_id, const std::vector<entry*>& partitions, request_id id,
                               steady_time now, std::vector<outgoing>& out) {
  protocol::offset_for_leader_epoch_request request;
  request.replica_id = -1;
  for (entry* partition : partitions) {
    const topic_partition& where = partition->first;
    if (request.topics.empty() || request.topics.back().topic != where.topic) {
      request.topics.emplace_back().topic = where.topic;
    }
    auto& asked = request.topics.back().partitions.emplace_back();
    asked.partition = where.partition;
    fetch_state& state = partition->second.state;
    asked.current_leader_epoch = state.asked_epoch = partition->second.seen.leader->leader_epoch;
    asked.leader_epoch = state.now == phase::probing ? state.probe->epoch() : state.offset_epoch;
    state.asked_by = id;
  }
  outgoing& sent = ask(purpose::check, node_id, std::move(request), now, config_.connection.request_timeout, id, out);
  sent.lane = lane_before_fetch(node_id);
}

protocol::fetch_request fetch_machine::blank_fetch(const source& from, std::int32_t bytes_max, steady_time now) const {
  // A broker answers fetches one after the other, so one that waits for new records delays the records after a seek.
  // Programs that read single records seek again soon: the longer the last seek is ago, the longer a fetch may wait.
  const auto remaining = std::chrono::floor<std::chrono::milliseconds>(now - from.arranged_at) +
                         std::chrono::milliseconds(fetch_wait_min_ms);
  protocol::fetch_request request;
  request.max_wait_ms = static_cast<std::int32_t>(std::min(config_.fetch_wait_max, remaining).count());
  request.min_bytes = config_.fetch_bytes_min;
  request.max_bytes = from.size.limit(config_.fetch_bytes_min, bytes_max);
  request.isolation_level = config_.read_committed ? 1 : 0;
  request.rack_id = config_.client_rack;
  return request;
}

fetch_wish fetch_machine::wish_for(entry& partition, const source& from) const {
  fetch_state& state = partition.second.state;
  fetch_wish wish;
  wish.where = &partition.first;
  wish.topic_id = partition.second.seen.topic->id;
  wish.ask.partition = partition.first.partition;
  wish.ask.current_leader_epoch = state.asked_epoch = partition.second.seen.leader->leader_epoch;
  wish.ask.fetch_offset = state.offset;
  if (from.sent_last_epoch) wish.ask.last_fetched_epoch = state.fetched_epoch;
  // A broker counts at most this limit against min_bytes. With less, it would wait although it has a backlog.
  state.asked_bytes = partition_limit(state.batch_bytes);
  const auto most = static_cast<std::int32_t>(state.asked_bytes);
  wish.ask.partition_max_bytes = std::max(from.size.in_whole_batches(most), std::min(config_.fetch_bytes_min, most));
  return wish;
}

void fetch_machine::ask_fetch(std::int32_t node_id, protocol::fetch_request&& request, steady_time now, request_id id,
                              std::vector<outgoing>& out) {
  source& from = sources_[node_id];
  from.busy = true;
  from.asked_at = now;
  from.receiving_time_before = receiving_time_;
  from.bytes_max = request.max_bytes;
  from.named.clear();
  outgoing& sent = ask(purpose::fetch, node_id, std::move(request), now,
                       config_.connection.request_timeout + config_.fetch_wait_max, id, out);
  if (!from.session.uses_topic_ids()) sent.version_max = last_fetch_version_with_names;
}

void fetch_machine::send_fetch(std::int32_t node_id, std::vector<entry*>& partitions, const metadata& cluster,
                               std::int32_t bytes_max, request_id id, steady_time now, std::vector<outgoing>& out) {
  source& from = sources_[node_id];
  const lane on = lane_of_fetch(node_id, partitions, cluster, now);
  if (on == lane::fetch && from.has_abandoned) return;
  if (std::exchange(from.arrangement, arrangement_) != arrangement_) from.arranged_at = now;
  protocol::fetch_request request = blank_fetch(from, bytes_max, now);
  from.view = cluster.view().version;
  from.chosen_until = never;
  from.others_wait = false;
  if (on != lane::fetch) {
    // The next query must not wait for new records.
    request.max_wait_ms = std::min(request.max_wait_ms, fetch_wait_min_ms);
    from.chosen_until = now;
  }
  // The partition that had records last comes last. A broker with a session does the same by itself.
  if (!from.session.is_open()) {
    std::sort(partitions.begin(), partitions.end(), [](const entry* left, const entry* right) {
      return std::tie(left->second.state.served, left->first) < std::tie(right->second.state.served, right->first);
    });
  }
  from.sent_last_epoch = from.knows_last_epochs();
  std::vector<fetch_wish> wishes;
  wishes.reserve(partitions.size());
  for (entry* partition : partitions) {
    fetch_state& state = partition->second.state;
    wishes.push_back(wish_for(*partition, from));
    // A probe says nothing about a follower, which may not have truncated its log yet.
    if (now < state.leader_only_until || (state.probe && state.probe->reaches(state.offset))) {
      request.rack_id.clear();
      from.chosen_until = now;
    }
    if (state.preferred >= 0) from.chosen_until = std::min(from.chosen_until, state.preferred_until);
    if (now - name_trust > state.watched_until) state.watched_since = now;
    state.asked_by = id;
  }
  from.awaits_ends = std::any_of(partitions.begin(), partitions.end(),
                                 [](const entry* one) { return !one->second.state.reported_end; });
  from.session.compose(wishes, request);
  ask_fetch(node_id, std::move(request), now, id, out);
  out.back().lane = on;
}

void fetch_machine::send_last(std::int32_t node_id, source& from, request_id id, steady_time now,
                              std::vector<outgoing>& out) {
  protocol::fetch_request request;
  from.session.end(request);
  ask(purpose::farewell, node_id, std::move(request), now, config_.connection.request_timeout, id, out);
  ++closing_;
}

steady_time fetch_machine::due_of(const read_partition& partition, const metadata& cluster) const {
  const fetch_state& state = partition.state;
  if (state.asked_by != 0 || is_at_rest(state) || state.deferred) return never;
  if (state.now == phase::fetching && (partition.paused || budget_->is_full())) return never;
  const std::uint64_t version = cluster.view().version;
  if (state.waits_for_metadata_after != 0 && state.waits_for_metadata_after >= version) return never;
  if (state.now == phase::fetching && partition.seen.version == version) {
    const auto from = sources_.find(state.source);
    if (from != sources_.end() && from->second.busy) return never;
  }
  return state.retry_at;
}

steady_time fetch_machine::deadline(const metadata& cluster) const {
  const bool is_due = changed_ || !answered_fetches_.empty() || !(now_there(cluster) == planned_for_);
  return is_due ? steady_time::min() : std::min(due_, closing_ != 0 ? closed_at_ : never);
}

}  // namespace kafka::client
