// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/consume/consumer_monitor.hpp"
#include "client/consume/fetch_machine.hpp"
#include "client/consume/group_session.hpp"

#include <chrono>
#include <string_view>
#include <utility>

namespace kafka::rdkafka {

namespace {

const char* coordinator_state_of(const client::coordinator_finder& finder, const client::broker_directory& brokers) {
  if (!finder.is_known()) return finder.is_asking() ? "wait-coord" : "query-coord";
  return brokers.why_unreachable(finder.node_id()) ? "wait-broker-transport" : "up";
}

const char* fetch_state_of(client::fetch_machine::phase now) {
  switch (now) {
    case client::fetch_machine::phase::looking_up:
      return "offset-wait";
    case client::fetch_machine::phase::checking:
    case client::fetch_machine::phase::probing:
      return "validate-epoch-wait";
    case client::fetch_machine::phase::fetching:
      return "active";
    case client::fetch_machine::phase::placing:
    case client::fetch_machine::phase::stopped:
      break;
  }
  return "none";
}

}  // namespace

consumer_monitor::consumer_monitor(const consumer_context& context, const assignment& partitions,
                                   const subscription& topics, const rebalancer& group)
    : context_(context),
      partitions_(partitions),
      topics_(topics),
      group_(group),
      has_statistics_(context.client.conf->texts.number("statistics.interval.ms") > 0),
      coordinator_state_since_(context.client.made_at) {}

void consumer_monitor::on_step(const client::core& machine) {
  const client::group_session* const session = machine.group();
  if (session) member_ = session->membership().current_state();
  if (!has_statistics_) return;
  if (session) {
    coordinator_ = session->coordinator().node_id();
    const char* const state = coordinator_state_of(session->coordinator(), machine.brokers());
    if (std::string_view(std::exchange(coordinator_state_, state)) != state)
      coordinator_state_since_ = std::chrono::steady_clock::now();
  }
  metadata_at_ = machine.topics().as_of();
  if (std::exchange(seen_plans_, machine.fetcher()->plans()) == machine.fetcher()->plans()) return;
  for (const auto& [where, one] : partitions_.all()) {
    fetch_status& status = fetches_[&one];
    status.state = fetch_state_of(machine.fetcher()->phase_of(where).value_or(client::fetch_machine::phase::stopped));
    const client::partition_view* const known = machine.view().find(where.topic, where.partition);
    status.is_gone = known ? machine.view().find(where.topic)->missing_since != never : status.was_listed;
    if (known) {
      status.was_listed = true;
      status.leader = known->leader;
      status.leader_epoch = known->leader_epoch;
    }
  }
}

bool consumer_monitor::is_rebalancing() const {
  return !topics_.is_empty() &&
         (group_.asked() != RD_KAFKA_RESP_ERR_NO_ERROR || member_ != group::membership::state::stable);
}

const char* consumer_monitor::join_state() const {
  using state = group::membership::state;
  if (group_.asked() == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS) return "wait-assign-call";
  if (group_.asked() == RD_KAFKA_RESP_ERR__REVOKE_PARTITIONS) return "wait-unassign-call";
  switch (member_) {
    case state::joining: {
      const bool is_classic = context_.engine().config().group_protocol == group_protocol::classic;
      return is_classic && std::string_view(coordinator_state_) == "up" ? "wait-join" : "init";
    }
    case state::assigning:
      return "wait-metadata";
    case state::syncing:
      return "wait-sync";
    case state::stable:
      return "steady";
    case state::revoking:
      return group_.is_cooperative() ? "wait-incr-unassign-to-complete" : "wait-unassign-to-complete";
    case state::idle:
    case state::leaving:
    case state::gone:
      break;
  }
  return "init";
}

partition_statistics consumer_monitor::describe(const consumed_partition& of) const {
  const auto found = fetches_.find(&of);
  const fetch_status status = found == fetches_.end() ? fetch_status() : found->second;
  const partition_buffer::contents waiting = of.buffer->waiting();
  const read_offset stored = of.buffer->stored();
  partition_statistics out;
  out.partition = of.where.partition;
  out.broker = of.fetched.broker >= 0 ? of.fetched.broker : status.leader;
  out.leader = status.leader;
  out.leader_epoch = status.leader_epoch;
  out.messages = of.fetched.messages;
  out.bytes = of.fetched.bytes;
  out.is_assigned = of.is_read();
  if (of.is_read()) out.fetch_state = status.state;
  if (!of.is_read() && of.was_read) out.fetch_state = "stopped";
  out.queued_messages = static_cast<std::int64_t>(waiting.messages);
  out.queued_bytes = static_cast<std::int64_t>(waiting.bytes);
  out.query_offset = of.begin;
  out.next_offset = of.fetched.next;
  out.app_offset = of.buffer->position().offset;
  out.stored_offset = stored.offset;
  out.stored_epoch = stored.epoch;
  out.committed_offset = of.commits.last.offset;
  out.committed_epoch = of.commits.last.epoch;
  out.eof_offset = of.fetched.last_end;
  out.low_offset = of.fetched.low;
  out.high_offset = of.fetched.high;
  out.stable_offset = of.fetched.stable;
  return out;
}

role_statistics consumer_monitor::describe() const {
  role_statistics out;
  std::size_t assigned = 0;
  for (const auto& [where, one] : partitions_.all()) {
    if (!one.is_read() && fetches_.contains(&one) && fetches_.at(&one).is_gone) continue;
    topic_statistics& topic = out.topics[where.topic];
    if (metadata_at_ != steady_time::min()) topic.refreshed_at = metadata_at_;
    topic.partitions.push_back(describe(one));
    if (one.is_read()) ++(one.used == consumed_partition::use::simple ? out.simple_partitions : assigned);
  }
  if (!context_.has_group) return out;
  const rebalancer::history& rebalances = group_.rebalances();
  out.group = {.state = group_.is_closed() ? "term" : coordinator_state_,
               .state_since = coordinator_state_since_,
               .coordinator = coordinator_,
               .join_state = join_state(),
               .rebalances = rebalances.count,
               .rebalanced_at = rebalances.last_at,
               .rebalance_reason = rebalances.reason,
               .assignment_size = assigned};
  return out;
}

}  // namespace kafka::rdkafka
