// SPDX-License-Identifier: Apache-2.0
// Handles the responses. produce_machine.cpp decides what to send and when.
#include <algorithm>
#include <set>
#include <string>

#include "client/produce/batch_division.hpp"
#include "client/produce/produce_machine.hpp"
#include "client/produce/transaction.hpp"

namespace kafka::client {

namespace {

/// An error names at most this many refused records, because its text is copied for each of them.
constexpr std::size_t named_records_max = 5;

error answered(const protocol::produce_response::partition& answer, const std::string& broker) {
  std::string cause = "Produce to " + broker;
  if (answer.error_message) cause += ": " + *answer.error_message;
  const std::size_t refused = answer.record_errors.size();
  for (std::size_t index = 0; index < std::min(refused, named_records_max); ++index) {
    const auto& bad = answer.record_errors[index];
    cause += "; record " + std::to_string(bad.batch_index);
    if (bad.batch_index_error_message) cause += ": " + *bad.batch_index_error_message;
  }
  if (refused > named_records_max) cause += "; and " + std::to_string(refused - named_records_max) + " more";
  return {static_cast<broker_errc>(answer.error_code), std::move(cause)};
}

produce_flow::ending ending_of(const reply& answer) noexcept {
  if (!answer.failure) return produce_flow::ending::completed;
  const bool is_late = answer.failure == client_errc::request_timed_out && answer.outcome != write_outcome::not_written;
  return is_late ? produce_flow::ending::timed_out : produce_flow::ending::other;
}

}  // namespace

void produce_machine::deliver(sent_batch& sent, std::int64_t base_offset, timestamp_ms log_append_time,
                              steady_time now) {
  produce_state& state = *sent.state;
  state.failures = 0;
  state.acknowledged_at = now;
  state.acknowledged += sent.batch->amount().records;
  if (sent.batch->stamped())
    state.next_sequence = sequence_after(sent.batch->stamp.base_sequence, sent.batch->record_count());
  state.end_stall_if_oldest(*sent.batch);
  state.line.acknowledged(sent.batch);
  if (transaction_) transaction_->on_batch_written();
  records_.release(*sent.batch);
  if (sent.batch->reported) return;
  records_.forget(*sent.batch);
  completed_.push_back({sent.batch, {}, base_offset, log_append_time, now});
}

void produce_machine::on_again(sent_batch& sent, produce_verdict verdict, error why, metadata& cluster, steady_time now,
                               bool was_sent) {
  produce_state& state = *sent.state;
  producer_batch& batch = *sent.batch;
  verdict == produce_verdict::unknown ? state.line.maybe_written(batch) : state.line.not_written(batch);
  batch.last_error = why;
  if (!was_sent) --batch.attempts;
  if (batch.reported) return;
  const bool is_free = records_.rules().librdkafka_retries && verdict == produce_verdict::again && is_misdirected(why);
  if (was_sent && is_free) {
    ++batch.free_attempts;
  } else if (was_sent && batch.attempts - batch.free_attempts > static_cast<std::uint64_t>(config_.retries)) {
    return give_up(state, sent.batch, std::move(why), now);
  }
  // The broker finishes writing the markers of the last transaction in a moment. A full back-off would take up most of
  // this transaction's time.
  const bool soon = batch.last_error == broker_errc::concurrent_transactions;
  const backoff pause{soon ? std::chrono::milliseconds(20) : config_.connection.retry_backoff,
                      config_.connection.retry_backoff_max};
  state.retry_at = now + pause.wait(state.failures++, random_);
  state.retry_cause = std::move(why);
  cluster.on_leader_failed(batch.partition);
}

void produce_machine::on_out_of_order(sent_batch& sent, produce_verdict verdict, error why, metadata& cluster,
                                      steady_time now) {
  produce_state& state = *sent.state;
  if (state.line.batches().front() != sent.batch) {
    // An earlier batch failed, so this one failed too. It is sent again right after that one.
    state.line.not_written(*sent.batch);
    sent.batch->last_error = std::move(why);
    return;
  }
  // The broker has lost our sequence, or never had it.
  const bool fenced = verdict == produce_verdict::epoch_refused;
  if (transaction_) {
    state.line.not_written(*sent.batch);
    state.line.lose_numbers();
    return sent.batch->reported ? void() : give_up(state, sent.batch, std::move(why), now);
  }
  const auto& stamp = sent.batch->stamp;
  if (fenced && stamp.producer_id == identity_.producer_id() && stamp.producer_epoch == identity_.epoch()) {
    identity_.reset();
  }
  on_again(sent, produce_verdict::again, std::move(why), cluster, now);
  fenced ? state.line.lose_numbers() : state.line.out_of_sequence();
}

void produce_machine::split(sent_batch& sent, const error& why, steady_time now) {
  produce_state& state = *sent.state;
  state.line.not_written(*sent.batch);
  if (sent.batch->reported) return;
  const std::int32_t count = sent.batch->record_count();
  divided_batch parts;
  // A batch that an earlier attempt may have written must not be split: the broker would not recognize the parts as
  // duplicates.
  if (count < 2 || sent.batch->maybe_written) return give_up(state, sent.batch, why, now);
  records_.limit(state.queue, sent.batch->sealed_bytes.size() / 2);
  const auto is_first = [&](std::int32_t index) { return index < count / 2; };
  if (const error failed = divide(*sent.batch, config_, pool_, is_first, parts))
    return give_up(state, sent.batch, failed == client_errc::out_of_memory ? failed : why, now);
  for (const batch_ptr& part : {parts.first, parts.second}) records_.adopt(*part);
  state.line.replace(sent.batch, {parts.first, parts.second}, true);
  records_.forget(*sent.batch);
  records_.release(*sent.batch);
}

void produce_machine::drop_bad_records(sent_batch& sent, const protocol::produce_response::partition& answer,
                                       const error& why, steady_time now) {
  produce_state& state = *sent.state;
  state.line.not_written(*sent.batch);
  if (sent.batch->reported) return;
  const std::int32_t count = sent.batch->record_count();
  std::set<std::int32_t> bad;
  for (const auto& one : answer.record_errors) {
    if (one.batch_index >= 0 && one.batch_index < count) bad.insert(one.batch_index);
  }
  divided_batch parts;
  const auto is_good = [&](std::int32_t index) { return !bad.contains(index); };
  // Only a batch with both good and bad records is divided, because the parts take over its callbacks.
  if (bad.empty() || bad.size() == static_cast<std::size_t>(count) || sent.batch->maybe_written)
    return give_up(state, sent.batch, why, now);
  if (const error failed = divide(*sent.batch, config_, pool_, is_good, parts))
    return give_up(state, sent.batch, failed == client_errc::out_of_memory ? failed : why, now);
  records_.adopt(*parts.first);
  state.line.replace(sent.batch, {parts.first}, false);
  error reported = why.with_context("produce to " + to_string(sent.batch->partition))
                       .with_partition(sent.batch->partition)
                       .with_outcome(sent.batch->may_be_in_log() ? write_outcome::unknown : write_outcome::not_written);
  on_batch_failed(reported);
  completed_.push_back({parts.second, std::move(reported), -1, -1, now});
  records_.forget(*sent.batch);
  records_.release(*sent.batch);
}

void produce_machine::on_answer(sent_batch& sent, const protocol::produce_response::partition& answer,
                                const reply& whole, metadata& cluster, steady_time now) {
  const auto code = static_cast<broker_errc>(answer.error_code);
  produce_verdict verdict = judge(code, answer.base_offset);
  if (verdict == produce_verdict::written) {
    cluster.on_leader_served(sent.batch->partition);
    return deliver(sent, code == broker_errc::none ? answer.base_offset : -1, answer.log_append_time_ms, now);
  }
  produce_state& state = *sent.state;
  error why = answered(answer, whole.broker);
  if (may_follow_append(code)) sent.batch->doubt = std::max(sent.batch->doubt, append_doubt::whole);
  const topic_partition& where = sent.batch->partition;
  cluster.learn_leader(where.topic, where.partition, answer.current_leader.leader_id,
                       answer.current_leader.leader_epoch);
  if (records_.rules().librdkafka_retries) {
    if (verdict == produce_verdict::refused && is_misdirected(why)) verdict = produce_verdict::again;
    if (is_unexplained(code)) {
      state.line.maybe_written(*sent.batch);
      return sent.batch->reported ? void() : give_up(state, sent.batch, std::move(why), now);
    }
  }
  switch (verdict) {
    case produce_verdict::too_large:
      return split(sent, why, now);
    case produce_verdict::bad_records:
      return drop_bad_records(sent, answer, why, now);
    case produce_verdict::out_of_order:
    case produce_verdict::epoch_refused:
      if (sequenced_) return on_out_of_order(sent, verdict, std::move(why), cluster, now);
      [[fallthrough]];
    case produce_verdict::refused:
      state.line.not_written(*sent.batch);
      return sent.batch->reported ? void() : give_up(state, sent.batch, std::move(why), now);
    default:
      on_again(sent, verdict, std::move(why), cluster, now);
  }
  if (!means_stale_metadata(code)) return;
  const partition_view* known = cluster.view().find(where.topic, where.partition);
  if (known && known->leader >= 0 && known->leader != sent.batch->node_id) {
    // This response or an earlier one named the new leader (KIP-951): no need to wait or to request metadata.
    state.retry_at = now;
  } else {
    state.waits_for_metadata_after = cluster.view().version;
    cluster.invalidate();  // even if the user no longer waits for this batch: the next one needs the leader too
  }
}

void produce_machine::on_failed_request(sent_request& request, const reply& answer, metadata& cluster,
                                        steady_time now) {
  for (sent_batch& sent : request.batches) {
    const bool clean = answer.outcome == write_outcome::not_written;
    if (may_pass(answer.failure) || !clean) {
      on_again(sent, clean ? produce_verdict::again : produce_verdict::unknown, answer.failure, cluster, now, !clean);
    } else {
      sent.state->line.not_written(*sent.batch);
      if (!sent.batch->reported) give_up(*sent.state, sent.batch, answer.failure, now);
    }
  }
}

void produce_machine::count_sent(const sent_request& request) {
  bool repeats = false;
  for (const sent_batch& sent : request.batches) {
    sent.state->sent += sent.batch->amount();
    repeats = repeats || sent.batch->attempts > 1;
  }
  if (repeats) ++node_retries_[request.node_id];
}

std::vector<node> produce_machine::on_reply(reply& answer, metadata& cluster, steady_time now) {
  if (identity_.on_reply(answer, now)) {
    if (identity_.refusal()) refused_before_ = records_.next_batch_id();
    return {};
  }
  const auto found = in_flight_.find(answer.id);
  if (found == in_flight_.end()) return {};
  sent_request request = take_request(found, ending_of(answer), now);
  const auto* written = get_if<protocol::produce_response>(&answer.response);
  const produce_flow& flow = *load_of(request.node_id).flow;
  observed_.push_back({request.node_id, request.bytes, now - request.sent_at, static_cast<bool>(answer.failure),
                       written ? written->throttle_time_ms : 0, flow.bytes_limit(), flow.small_requests_limit()});
  if (written && written->throttle_time_ms > 0) {
    paused_until_[request.node_id] = now + std::chrono::milliseconds(written->throttle_time_ms);
  }
  const bool was_sent = !(answer.failure && answer.outcome == write_outcome::not_written);
  if (was_sent) count_sent(request);
  if (was_sent && answer.version < produce_by_id_version) {
    for (const sent_batch& sent : request.batches) sent.state->line.sent_by_name();
  }
  if (answer.failure) {
    on_failed_request(request, answer, cluster, now);
    return {};
  }
  auto* response = get_if<protocol::produce_response>(&answer.response);
  if (!response) {  // acks 0: the request was written, and nothing more will be known
    for (sent_batch& sent : request.batches) deliver(sent, -1, -1, now);
    return {};
  }
  // The batches are in the order of topics and partitions; see send().
  const auto end = request.batches.end();
  auto next = request.batches.begin();
  for (const auto& topic : response->responses) {
    const auto is_its = [&](const sent_batch& sent) {
      return topic.name.empty() ? sent.state->topic_id == topic.topic_id : sent.batch->partition.topic == topic.name;
    };
    auto first = std::find_if(next, end, is_its);
    if (first == end) first = std::find_if(request.batches.begin(), next, is_its);
    if (first == end || !is_its(*first)) continue;
    next = std::find_if_not(first, end, is_its);
    for (const auto& partition : topic.partition_responses) {
      const auto match = std::lower_bound(first, next, partition.index, [](const sent_batch& sent, std::int32_t index) {
        return sent.batch->partition.partition < index;
      });
      if (match == next || match->batch->partition.partition != partition.index) continue;
      if (!std::exchange(match->is_answered, true)) on_answer(*match, partition, answer, cluster, now);
    }
  }
  for (sent_batch& sent : request.batches) {
    if (sent.is_answered) continue;
    error silent(client_errc::malformed_response,
                 "Produce to " + answer.broker + ": the response omits this partition");
    on_again(sent, produce_verdict::unknown, std::move(silent), cluster, now);
  }
  std::vector<node> named;
  for (auto& endpoint : response->node_endpoints) {
    named.push_back({endpoint.node_id, std::move(endpoint.host), endpoint.port, std::move(endpoint.rack)});
  }
  return named;
}

}  // namespace kafka::client
