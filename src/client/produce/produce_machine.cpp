// SPDX-License-Identifier: Apache-2.0
// Decides what to send and when. produce_machine_answers.cpp handles the responses.
#include "client/produce/produce_machine.hpp"

#include "base/assertion.hpp"
#include "base/error_parts.hpp"
#include "client/config/config_table.hpp"
#include "client/produce/transaction.hpp"

namespace kafka::client {

namespace {

/// The maximum size of a request without its batches and topic names.
constexpr std::size_t request_framing = 512;
/// A broker forgets an idle producer (after producer.id.expiration.ms, by default a day) and then accepts any first
/// number. After a pause this long, one batch is sent alone, which costs a burst at most one round trip.
constexpr auto rest_max = std::chrono::seconds(5);
/// If records have little time, the next ones should not wait behind a response that never comes. A request that takes
/// twice as long as a record may take, and at least this, therefore ends its connection. Not earlier, because the
/// batches behind it, which may still have time, then fail too.
constexpr std::chrono::milliseconds produce_timeout_min = std::chrono::seconds(1);
/// From this time per request on, a timeout calls the broker slow.
constexpr auto slow_service = std::chrono::milliseconds(100);
/// Each batch needs nearly 1 KB that buffer.memory does not count, and costs the broker about as much as a large one.
/// So while small_batches_max() below `small_batch_bytes` are in flight, open batches wait for their partition's
/// response.
constexpr std::size_t small_batch_bytes = 4096;

/// Grows with a buffer that is larger than the default.
constexpr std::size_t small_batches_max(std::size_t buffer_memory, const produce_rules& rules) {
  constexpr std::size_t by_default = 3072;
  return std::max(by_default, buffer_memory / (rules.default_buffer_memory / by_default));
}

}  // namespace

produce_machine::produce_machine(const producer_config& config, accumulator& records, buffer_pool& pool,
                                 transaction* transactional, std::uint64_t seed)
    : config_(config),
      request_bytes_max_(limits_of(config).request),
      records_(records),
      pool_(pool),
      transaction_(transactional),
      sequenced_(is_idempotent(config)),
      random_(seed),
      identity_(config.connection, sequenced_ && !transactional, seed + 1) {}

std::vector<request_id> produce_machine::requests_to(std::int32_t node_id) const {
  std::vector<request_id> out;
  for (const auto& [id, request] : in_flight_) {
    if (node_id == any_node || request.node_id == node_id) out.push_back(id);
  }
  std::sort(out.begin(), out.end());
  return out;
}

produce_machine::sent_request produce_machine::take_request(
    std::unordered_map<request_id, sent_request>::iterator found, produce_flow::ending how, steady_time now) {
  sent_request request = std::move(found->second);
  load_of(request.node_id).flow->on_ended(found->first, how, now);
  in_flight_.erase(found);
  for (const sent_batch& sent : request.batches) {
    sent.state->rests = false;
    if (sent.is_small) --small_batches_;
  }
  return request;
}

bool produce_machine::recall(request_id id, steady_time now) {
  const auto found = in_flight_.find(id);
  if (found == in_flight_.end() || !take_back_ || !take_back_(id)) return false;
  const sent_request request = take_request(found, produce_flow::ending::other, now);
  for (const sent_batch& sent : request.batches) {
    sent.state->line.not_written(*sent.batch);
    sent.state->wake_at = now;
    --sent.batch->attempts;
  }
  return true;
}

void produce_machine::recall(const producer_batch& batch, steady_time now) {
  const request_id first = batch.request;
  if (!batch.under_way || !recall(first, now)) return;
  // Those behind it have not left either. If they stayed, they would overtake the batches that go back.
  for (const request_id id : requests_to(batch.node_id)) {
    if (id > first && !recall(id, now)) return;
  }
}

void produce_machine::on_new_cluster(metadata& cluster, steady_time now) {
  for (const request_id id : requests_to(any_node)) recall(id, now);
  moved_at_ = now;
  if (!sequenced_) return;
  identity_.abandon();
  topic_ids_.clear();
  for (auto& [queue, state] : states_) state->has_moved = true;
  disturb_all_ = true;
  cluster.invalidate();
}

void produce_machine::on_batch_failed(const error& why) {
  if (transaction_) transaction_->on_batch_failed(why);
  if (records_.rules().stops_at_gap && leaves_gap(why)) stopped_ = {client_errc::cancelled, "an earlier record failed"};
  if (records_.rules().stops_partition_at_gap && (leaves_gap(why) || why == client_errc::timed_out))
    stopped_partitions_.try_emplace(*why.partition(), client_errc::cancelled, "an earlier record failed");
}

void produce_machine::give_up(produce_state& state, const batch_ptr& batch, error why, steady_time now) {
  recall(*batch, now);
  const bool has_no_log = state.is_deleted && batch->first_sent_at > moved_at_;
  const bool is_unknown = batch->under_way || (has_no_log ? batch->maybe_written : batch->may_be_in_log());
  why = why.with_context("produce to " + to_string(batch->partition))
            .with_partition(batch->partition)
            .with_outcome(is_unknown ? write_outcome::unknown : write_outcome::not_written);
  on_batch_failed(why);
  if (why != client_errc::timed_out && !may_pass(why)) state.end_stall_if_oldest(*batch);
  if (state.line.reported(batch)) records_.release(*batch);
  records_.forget(*batch);
  completed_.push_back({batch, std::move(why), -1, -1, now});
}

void produce_machine::release(const std::vector<batch_ptr>& batches) {
  for (const batch_ptr& batch : batches) records_.release(*batch);
}

void produce_machine::expire(produce_state& state, steady_time now) {
  for (producer_batch* oldest = state.line.oldest_unreported(); oldest && now >= expiry(state, *oldest);
       oldest = state.line.oldest_unreported()) {
    recall(*oldest, now);
    std::string cause = "not acknowledged within delivery.timeout.ms; attempts: " + std::to_string(oldest->attempts);
    const auto& line = state.line.batches();
    const auto asked = std::find_if(line.begin(), line.end(), [](const batch_ptr& one) { return one->under_way; });
    if (oldest->under_way) {
      cause += "; broker " + std::to_string(oldest->node_id) + " has not responded";
    } else if (asked != line.end()) {
      cause += "; broker " + std::to_string((*asked)->node_id) + " has not responded to an earlier request";
    } else if (state.waits_for >= 0) {
      cause += "; broker " + std::to_string(state.waits_for) + " has not responded to an earlier request";
    }
    const error* last = oldest->last_error ? &oldest->last_error : &identity_.last_error();
    if (!*last && connection_failure_) last = connection_failure_;
    if (*last) cause += "; last error: " + last->message();
    const std::int32_t node_id = oldest->node_id >= 0 ? oldest->node_id : state.waits_for;
    const auto paused = paused_until_.find(node_id);
    if (paused != paused_until_.end() && paused->second > oldest->opened_at) {
      cause += "; broker " + std::to_string(node_id) + " is throttling this client (quota exceeded)";
    } else if (const auto slow = service_time(node_id); slow >= slow_service) {
      cause += "; broker " + std::to_string(node_id) + " or the link to it is slow: each request takes " +
               std::to_string(std::chrono::floor<std::chrono::milliseconds>(slow).count()) + " ms";
    }
    const auto shared =
        std::find_if(line.begin(), line.end(), [&](const batch_ptr& one) { return one.get() == oldest; });
    give_up(state, batch_ptr(*shared), error_parts::caused_by(*last, {client_errc::timed_out, std::move(cause)}), now);
  }
}

void produce_machine::end_failed_batches(produce_state& state, steady_time now) {
  if (!state.line.is_stuck()) return;
  partition_line::renumbering ended = state.line.renumber();
  release(ended.released);
  for (const batch_ptr& batch : ended.lost) {
    batch->stamp = {};  // already removed from the line
    error why = batch->last_error ? batch->last_error : error(client_errc::timed_out);
    why = why.with_context("the sequence was interrupted, so it is unknown whether the batch was written");
    give_up(state, batch, std::move(why), now);
  }
  if (!ended.wants_epoch) return;
  if (transaction_) return transaction_->on_numbers_lost();
  if (identity_.producer_id() == ended.producer_id && identity_.epoch() == ended.epoch) identity_.bump();
}

void produce_machine::await_workers(produce_state& state, accumulator::head& head, const metadata& cluster, plans& out,
                                    steady_time now) {
  state.wake_at = std::min(
      {state.wake_at, head.sealing_until, records_.close_if_old(state.queue, now, service_time(state.node_id))});
  if (!head.offered) return;
  broker_plan& planned = out[known_leader(state, cluster)];
  planned.has_lingered = planned.has_lingered || head.has_lingered;
  planned.offered.push_back({&state.queue, std::move(head.offered)});
}

produce_machine::next_step produce_machine::next_batch(produce_state& state, const metadata& cluster, plans& out,
                                                       steady_time now, bool ends_linger) {
  using enum accumulator::lingering;
  bool has_lingered = false;
  while (true) {
    batch_ptr batch = state.line.next();
    if (!batch) {
      // A batch that was closed while it cannot be sent would only make later records wait for one more response.
      const bool is_blocked = !state.line.may_send(config_.in_flight_max) && state.line.oldest_unreported();
      const bool has_failed = stopped_ || (transaction_ && transaction_->fatal());
      const std::int32_t full = is_blocked || has_failed ? -1 : full_broker(state, cluster, out, now);
      const bool awaits_response =
          is_blocked ||
          (small_batches_ >= small_batches_max(config_.buffer_memory, records_.rules()) && state.line.under_way() > 0);
      accumulator::lingering waits = ends_linger ? none : usual;
      if (awaits_response) waits = blocked;
      if (full >= 0) waits = queued;
      accumulator::head head =
          records_.take_head(state.queue, flush_before_, now, waits, service_time(full >= 0 ? full : state.node_id));
      state.wake_at = std::min(state.wake_at, head.linger_until);
      // A request holds only one batch per partition.
      state.lingers =
          head.linger_until != never && !awaits_response && !head.waits_for_broker && state.next_request == 0;
      has_lingered = head.has_lingered;
      if (head.sealing_until != never) await_workers(state, head, cluster, out, now);
      if (!head.ready) return {.batch = nullptr, .waits_for = head.waits_for_broker ? full : -1};
      batch = std::move(head.ready);
      state.line.push(batch);
    }
    clear_old_stamp(*batch);
    if (batch->seal_failure) {
      give_up(state, batch, batch->seal_failure, now);
    } else if (now >= expiry(state, *batch)) {
      expire(state, now);
    } else {
      return {std::move(batch), has_lingered};
    }
  }
}

void produce_machine::renew_identity_for(const std::string& topic, const uuid& id) {
  if (!sequenced_ || transaction_ || id.is_zero()) return;  // a coordinator rejects an id that it has not assigned
  const uuid before = std::exchange(topic_ids_[topic], id);
  if (!before.is_zero() && before != id && std::exchange(renewed_in_, view_version_) != view_version_)
    identity_.abandon();
}

void produce_machine::follow_topic(produce_state& state, const uuid& id) {
  const uuid before = std::exchange(state.topic_id, id);
  if (before != id) renew_identity_for(state.queue.partition().topic, id);
  const bool is_other = !before.is_zero() && !id.is_zero() && before != id;
  const bool has_moved = std::exchange(state.has_moved, false);
  if (!is_other && !has_moved) return;
  // A former id returns with the first cluster, or after a broker has reported a deleted topic. Without another id, a
  // topic of another cluster may be a copy of the log.
  const bool is_new_log = is_other && std::erase(state.former_ids, id) == 0;
  if (is_other) state.former_ids.push_back(before);
  if (has_moved) state.line.change_cluster();
  is_new_log ? state.line.restart() : state.line.revisit();
}

const partition_view* produce_machine::leader_for(produce_state& state, const batch_ptr& batch, metadata& cluster,
                                                  steady_time now) {
  const topic_partition& where = state.queue.partition();
  const topic_view* topic = cluster.view().find(where.topic);
  const partition_view* found = cluster.view().find(where.topic, where.partition);
  // The topic was recreated with fewer partitions.
  const bool is_gone = !found && topic && !topic->failure && !topic->partitions.empty();
  const bool is_hopeless = topic && topic->is_hopeless(records_.rules().missing_topic_max);
  state.is_deleted = is_gone || (is_hopeless && !is_refusal(topic->failure));
  // If the topic was refused before this batch was opened, it may be allowed now.
  if (is_hopeless && topic->failure_as_of >= batch->opened_at) {
    give_up(state, batch, topic->failure, now);
    return nullptr;
  }
  if (is_gone && records_.rules().missing_topic_max && cluster.as_of() >= batch->opened_at) {
    give_up(state, batch, {broker_errc::unknown_topic_or_partition, "the topic has no such partition"}, now);
    return nullptr;
  }
  const std::uint64_t version = cluster.view().version;
  KAFKA_ASSERT(state.waits_for_metadata_after <= version, "the next version of the metadata ends the wait");
  const bool is_current =
      state.waits_for_metadata_after < version && (!state.has_moved || cluster.as_of() >= moved_at_);
  if (found && found->leader >= 0 && is_current) {
    state.waits_for_metadata_after = 0;
    cluster.use(where.topic, now);
    state.is_deleted = false;
    follow_topic(state, topic->id);
    return found;
  }
  if (state.waits_for_metadata_after == 0 || state.waits_for_metadata_after < version) {
    state.waits_for_metadata_after = version;
    cluster.want(where.topic, expiry(state, *batch), now);
    if (!batch->last_error) batch->last_error = {broker_errc::leader_not_available, "no leader is known"};
  }
  const error& reason = topic && topic->failure ? topic->failure : cluster.last_failure();
  if (reason && !(batch->last_error == reason)) batch->last_error = reason;
  return nullptr;
}

produce_machine::produce_state& produce_machine::activate(accumulator::queue& queue) {
  auto& state = states_[&queue];
  if (!state) state = std::make_unique<produce_state>(queue, sequenced_);
  state->rests = false;
  if (!std::exchange(state->active, true)) active_.push_back(state.get());
  return *state;
}

void produce_machine::adopt_changes() {
  for (accumulator::queue* changed : records_.take_changes()) activate(*changed);
}

bool produce_machine::may_send(produce_state& state, const producer_batch& batch, steady_time now) {
  if (now < state.retry_at) {
    state.wake_at = std::min(state.wake_at, state.retry_at);
    return false;
  }
  if (state.queue.is_suspended() || !state.line.may_send(config_.in_flight_max)) return false;
  if (state.line.is_busy_with_other(identity_.producer_id())) return false;
  state.rests = !(transaction_ && !transaction_->admits(batch.partition)) && !(sequenced_ && !identity_.ready());
  return state.rests;
}

const error* produce_machine::hopeless(const producer_batch& batch) {
  if (stopped_) return &stopped_;
  if (const auto gap = stopped_partitions_.find(batch.partition); gap != stopped_partitions_.end()) return &gap->second;
  if (transaction_) return transaction_->fatal() ? &transaction_->fatal() : nullptr;
  if (!identity_.refusal()) return nullptr;
  if (batch.id < refused_before_) return &identity_.refusal();
  identity_.ask_again();
  return nullptr;
}

bool produce_machine::advance(produce_state& state, metadata& cluster, steady_time now, plans& out, bool ends_linger) {
  state.wake_at = never;
  state.rests = true;
  state.lingers = false;
  const std::size_t planned_before = state.next_request;
  expire(state, now);
  std::int32_t waits_for = -1;
  while (true) {
    end_failed_batches(state, now);
    auto [batch, has_lingered, full] = next_batch(state, cluster, out, now, std::exchange(ends_linger, false));
    waits_for = full;
    if (!batch) break;
    if (const error* why = hopeless(*batch)) {
      give_up(state, batch, *why, now);
      continue;
    }
    // The view keeps the leaders of a deleted topic, so leader_for() does not wait for the topic.
    if (records_.rules().recreates_topics) cluster.want_created(batch->partition.topic, expiry(state, *batch), now);
    if (!may_send(state, *batch, now)) break;
    const partition_view* leader = leader_for(state, batch, cluster, now);
    state.rests = leader != nullptr;
    if (!leader && batch->reported) continue;  // given up; the next ones will be too
    if (leader && (state.line.is_stuck() || (sequenced_ && !identity_.ready()))) continue;  // the topic has another log
    if (!leader || !state.line.may_send(config_.in_flight_max)) break;
    if (state.line.under_way() > 0 && leader->leader != state.node_id) break;  // batches could overtake each other
    // One batch per turn: the other partitions fill a request before this one begins the next.
    if (state.next_request > planned_before ||
        !broker_takes(state, leader->leader, batch->sealed_bytes.size(), out, now)) {
      waits_for = leader->leader;
      break;
    }
    broker_plan& planned = out[leader->leader];
    planned.has_lingered = planned.has_lingered || has_lingered;
    add_to_plan(state, std::move(batch), leader->leader, now, planned);
    if (state.line.under_way() >= static_cast<std::size_t>(config_.in_flight_max)) break;
  }
  wait_for(state, waits_for, state.next_request > planned_before);
  end_failed_batches(state, now);
  const producer_batch* oldest = state.line.oldest_unreported();
  if (oldest) state.wake_at = std::min(state.wake_at, expiry(state, *oldest));
  if (!state.line.empty())
    state.wake_at = std::min(state.wake_at, records_.close_if_old(state.queue, now, service_time(state.node_id)));
  return !state.line.empty() || state.wake_at != never;
}

void produce_machine::add_to_plan(produce_state& state, batch_ptr batch, std::int32_t node_id, steady_time now,
                                  broker_plan& out) {
  if (sequenced_) {
    KAFKA_ASSERT(identity_.ready() && !state.line.is_busy_with_other(identity_.producer_id()),
                 "a batch is sent only with the current producer id");
    if (state.line.under_way() == 0 && now - state.acknowledged_at > rest_max) state.line.begin_anew();
    state.line.use(identity_.producer_id(), identity_.epoch());
  }
  KAFKA_ASSERT(state.waits_for_metadata_after == 0, "no batch is sent with stale metadata");
  KAFKA_ASSERT(state.line.under_way() == 0 || state.node_id == node_id, "batches in flight share one connection");
  state.line.send(*batch, transaction_ != nullptr);
  state.node_id = batch->node_id = node_id;
  if (++batch->attempts == 1) batch->first_sent_at = now;
  const std::size_t bytes = batch->sealed_bytes.size();
  const std::size_t at = place_for(state, bytes, out);
  if (at == out.requests.size()) out.requests.emplace_back().whole_bytes = request_framing;
  request_plan& plan = out.requests[at];
  const produce_flow::amount before = amount_of(plan);
  plan.bytes += bytes;
  plan.whole_bytes += framed_size(state, bytes);
  plan.largest_bytes = std::max(plan.largest_bytes, framed_size(state, bytes));
  plan.batches.push_back({.state = &state, .batch = std::move(batch), .is_small = bytes < small_batch_bytes});
  if (plan.batches.back().is_small) ++small_batches_;
  out.all -= before;
  out.all += amount_of(plan);
  state.next_request = at + 1;
}

/// Full batches take nothing along: a producer at full speed would otherwise send the other partitions' batches long
/// before they are full.
void produce_machine::take_along(metadata& cluster, steady_time now, plans& out) {
  if (std::none_of(out.begin(), out.end(), [](const auto& one) { return one.second.has_lingered; })) return;
  std::erase_if(active_, [&](produce_state* state) {
    if (!state->lingers || now < state->retry_at || state->queue.is_suspended()) return false;
    const auto planned = out.find(state->node_id >= 0 ? state->node_id : known_leader(*state, cluster));
    if (planned == out.end() || !planned->second.has_lingered) return false;
    state->active = advance(*state, cluster, now, out, true);
    return !state->active;
  });
}

void produce_machine::step(metadata& cluster, request_id& next_id, steady_time now, std::vector<outgoing>& out) {
  if (given_up_) return fail_all(given_up_, now);
  if (const std::uint64_t hurried = records_.hurried_before(); hurried > flush_before_) flush_before(hurried);
  adopt_changes();
  if (records_.has_purge()) apply_purge(now);
  plans requests;
  const bool is_hopeless =
      transaction_ ? static_cast<bool>(transaction_->fatal()) : static_cast<bool>(identity_.refusal());
  const bool disturbs = std::exchange(disturb_all_, false) || is_hopeless;
  const bool is_new_view = std::exchange(view_version_, cluster.view().version) != cluster.view().version;
  std::erase_if(active_, [&](produce_state* state) {
    if (state->rests && now < state->wake_at && !disturbs && !(state->waits_for >= 0 && is_new_view)) return false;
    state->active = advance(*state, cluster, now, requests);
    return !state->active;
  });
  serve_waiting(cluster, now, requests);
  take_along(cluster, now, requests);
  identity_.step(next_id, now, out);
  for (auto& [node_id, planned] : requests) {
    if (!planned.offered.empty()) records_.seal_together(planned.offered);
    for (request_plan& plan : planned.requests) send(node_id, std::move(plan), cluster, next_id++, now, out);
  }
  schedule_waiting(now);
}

outgoing produce_machine::make_request(const request_plan& plan, const produce_flow& flow, const metadata& cluster,
                                       steady_time now) {
  std::chrono::milliseconds timeout = produce_timeout_min;
  for (const sent_batch& one : plan.batches)
    timeout = std::max(timeout, 2 * one.state->queue.settings().delivery_timeout);
  // A batch that may have been written cannot be split, so it needs the time that the link takes for it.
  const bool repeats = std::ranges::any_of(plan.batches, [](const sent_batch& one) { return one.batch->attempts > 1; });
  const auto transfer = std::chrono::ceil<std::chrono::milliseconds>(flow.transfer_time(plan.bytes, repeats, now));
  timeout = std::min(timeout, std::max(config_.connection.request_timeout, transfer));
  const topic_settings& settings = plan.batches.front().state->queue.settings();
  protocol::produce_request request;
  request.acks = static_cast<std::int16_t>(settings.acks);
  request.timeout_ms = static_cast<std::int32_t>(settings.acks_timeout.value_or(timeout).count());
  outgoing sent;
  sent.expects_response = settings.acks != acks::none;
  sent.deadline = now + timeout;
  if (transaction_) {
    request.transactional_id = config_.transactional_id;
    // From version 12 on, producing to a partition adds it to the transaction (KIP-890).
    if (!transaction_->adds_by_producing()) sent.version_max = 11;
  }
  for (const sent_batch& one : plan.batches) {
    const topic_partition& where = one.batch->partition;
    if (request.topic_data.empty() || request.topic_data.back().name != where.topic) {
      auto& topic = request.topic_data.emplace_back();
      topic.name = where.topic;
      topic.topic_id = cluster.view().find(where.topic)->id;
      if (topic.topic_id.is_zero() && sent.version_max == protocol::no_version) {
        sent.version_max = produce_by_id_version - 1;
      }
    }
    KAFKA_ASSERT(one.state->topic_id == request.topic_data.back().topic_id, "a sequence belongs to one topic id");
    auto& partition = request.topic_data.back().partition_data.emplace_back();
    partition.index = where.partition;
    partition.records = one.batch->sealed_bytes.bytes();
  }
  sent.request = std::move(request);
  return sent;
}

void produce_machine::send(std::int32_t node_id, request_plan&& plan, const metadata& cluster, request_id id,
                           steady_time now, std::vector<outgoing>& out) {
  std::sort(plan.batches.begin(), plan.batches.end(), [](const sent_batch& left, const sent_batch& right) {
    return left.batch->partition < right.batch->partition;
  });
  produce_flow& flow = *load_of(node_id).flow;
  outgoing sent = make_request(plan, flow, cluster, now);
  sent.from = owner::producer;
  sent.id = id;
  sent.node = node_id;
  sent.lane = lane::produce;
  for (const sent_batch& one : plan.batches) {
    one.batch->request = id;
    one.state->next_request = 0;
  }
  flow.on_sent(id, amount_of(plan), now);
  in_flight_[id] = {std::move(plan.batches), node_id, plan.bytes, now};
  out.push_back(std::move(sent));
}

void produce_machine::apply_purge(steady_time now) {
  // First: a sealing thread does not wake the strand for a queue that is still among the changed ones.
  adopt_changes();
  if (!records_.has_purge()) return;
  const accumulator::purge_request purged = records_.take_purge();
  disturb_all_ = true;
  for (const request_id id : requests_to(any_node)) recall(id, now);
  for (produce_state* state : active_) {
    const std::vector<batch_ptr> line = state->line.batches();
    for (const batch_ptr& batch : line) {
      if (!batch->reported && batch->taken_after_purge < (batch->under_way ? purged.in_flight : purged.queued))
        give_up(*state, batch, purged.why, now);
    }
    end_failed_batches(*state, now);
  }
  for (const accumulator::purged_batch& one : purged.batches) {
    produce_state& state = activate(*one.from);
    state.line.push(one.batch);
    give_up(state, one.batch, one.why, now);
  }
}

void produce_machine::purge(kafka::purge what, const error& why, steady_time now) {
  apply_purge(now);  // an earlier one keeps its own error
  records_.purge(what, why);
  apply_purge(now);
}

void produce_machine::fail_all(const error& why, steady_time now) {
  given_up_ = why;
  purge(purge::all, why, now);
  for (produce_state* state : active_) release(state->line.batches());
  active_.clear();
  states_.clear();
  in_flight_.clear();
  small_batches_ = 0;
  loads_.clear();
}

steady_time produce_machine::deadline() const {
  steady_time first = given_up_ ? never : identity_.deadline();
  for (const produce_state* state : active_) first = std::min(first, state->wake_at);
  for (const auto& [node_id, load] : loads_) first = std::min(first, load.wake_at);
  return first;
}

}  // namespace kafka::client
