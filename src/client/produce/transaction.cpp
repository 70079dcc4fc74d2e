// SPDX-License-Identifier: Apache-2.0
// Handles the user's calls and decides which request is due. transaction_answers.cpp handles the responses.
#include "client/produce/transaction.hpp"

#include <algorithm>
#include <string_view>

#include "base/assertion.hpp"
#include "base/deadline.hpp"
#include "base/error_parts.hpp"

namespace kafka::client {

namespace {

bool is_same(const transaction_call::send_offsets& left, const transaction_call::send_offsets& right) {
  return left.group.group_id == right.group.group_id &&
         std::ranges::equal(left.offsets, right.offsets, [](const group_offset& one, const group_offset& other) {
           return one.partition == other.partition && one.offset == other.offset && one.metadata == other.metadata;
         });
}

}  // namespace

transaction::transaction(const producer_config& config, std::uint64_t seed, const produce_rules& rules)
    : config_(config), librdkafka_retries_(rules.librdkafka_retries), random_(seed) {}

// --- the user's calls

void transaction::report(operation_id operation, error failure) {
  completed_.push_back({operation, std::move(failure), state_ == state::open && !abort_reason_});
}

void transaction::finish(error failure) {
  if (!failure) last_error_ = {};
  if (!call_) return;
  report(call_->operation, std::move(failure));
  call_.reset();
}

void transaction::finish_early(const error& why) {
  const bool may_be_applied = offsets_ || state_ == state::committing || (state_ == state::renewing && commit_);
  finish(why.with_outcome(may_be_applied ? write_outcome::unknown : write_outcome::not_written));
}

void transaction::succeed(unclaimed what) {
  unclaimed_ = call_ ? unclaimed::nothing : what;
  finish();
}

bool transaction::claim(unclaimed what) {
  if (unclaimed_ != what) return false;
  unclaimed_ = unclaimed::nothing;
  finish();
  return true;
}

bool transaction::withdraw(asked what) {
  if (asked_ == what && take_back_ && take_back_(request_)) asked_ = asked::nothing;
  return asked_ != what;
}

void transaction::cancel(operation_id operation) {
  const error cancelled(client_errc::cancelled, "the transaction call was cancelled");
  const bool is_committed = unclaimed_ == unclaimed::commit || (state_ == state::renewing && commit_);
  if (!call_ || call_->operation != operation) {
    const bool may_commit = is_committed || state_ == state::committing;
    return report(operation, may_commit ? cancelled.with_outcome(write_outcome::unknown) : cancelled);
  }
  const write_outcome outcome = is_committed ? write_outcome::unknown : outcome_so_far();
  if (state_ == state::initializing && withdraw(asked::producer_id)) {
    state_ = state::fresh;
    asked_ = asked::nothing;
  } else if (state_ == state::committing && outcome == write_outcome::not_written) {
    state_ = state::open;
    ending_ = false;
  } else if (state_ == state::open && offsets_) {
    offsets_cancelled_ = true;
    withdraw(asked::offsets_added);
    withdraw(asked::offsets);
  }
  finish(cancelled.with_outcome(outcome));
}

void transaction::start(operation_id operation, transaction_call::any call, steady_time deadline, steady_time now) {
  if (call_) {
    report(operation, {client_errc::invalid_state, "another transaction call is in progress"});
    return;
  }
  call_ = running_call{operation, deadline};
  const auto* end = std::get_if<transaction_call::end>(&call);
  if (end && claim(end->commit ? unclaimed::commit : unclaimed::aborted)) return;
  if (init_failed_ && std::holds_alternative<transaction_call::init>(call)) {
    init_failed_ = false;  // the missing permission may have been granted since
    fatal_ = {};
    state_ = state::fresh;
  }
  if (fatal_) return finish(fatal_);
  if (std::holds_alternative<transaction_call::init>(call)) {
    start_init();
  } else if (std::holds_alternative<transaction_call::begin>(call)) {
    opened_at_ = now;
    start_begin();
  } else if (auto* offsets = std::get_if<transaction_call::send_offsets>(&call)) {
    start_offsets(std::move(*offsets));
  } else {
    start_end(*end);
  }
}

void transaction::start_init() {
  if (state_ == state::fresh) {
    state_ = state::initializing;
  } else if (state_ != state::initializing && !claim(unclaimed::init)) {
    finish({client_errc::invalid_state, "transactions are already initialized"});
  }
}

void transaction::start_begin() {
  if (state_ != state::ready) {
    return finish({client_errc::invalid_state, state_ == state::fresh || state_ == state::initializing
                                                   ? "begin was called before init_transactions"
                                                   : "begin was called before the previous transaction ended"});
  }
  state_ = state::open;
  unclaimed_ = unclaimed::nothing;
  abort_reason_ = {};
  added_.clear();
  to_add_.clear();
  groups_added_.clear();
  offsets_unheard_.clear();
  touched_ = has_content_ = abort_decides_ = false;
  aborted_at_ = never;
  finish();
}

void transaction::start_offsets(transaction_call::send_offsets&& call) {
  if (state_ != state::open)
    return finish({client_errc::invalid_state, "send_offsets was called outside a transaction"});
  if (abort_reason_) return finish(abort_reason_);
  if (call.group.group_id.empty())
    return finish({client_errc::invalid_argument, "send_offsets: the group id is empty"});
  if (call.offsets.empty()) return finish();
  for (const group_offset& one : call.offsets) {
    if (one.offset >= 0 && !one.partition.topic.empty()) continue;
    return finish({client_errc::invalid_argument, "send_offsets: " + std::to_string(one.offset) + " for partition " +
                                                      to_string(one.partition) + " is not a valid position"});
  }
  // The new coordinator rejects a member of the old cluster, but accepts any offset without a member.
  if (doubts_offsets_ && call.group.member_id.empty()) {
    return must_abort({broker_errc::invalid_producer_id_mapping,
                       "send_offsets: the client has moved to another cluster, and the offsets may be of the old one"});
  }
  // The response to an earlier call, which timed out or was cancelled, says nothing about other offsets.
  if (offsets_ && !is_same(*offsets_, call) && !(withdraw(asked::offsets_added) && withdraw(asked::offsets))) {
    may_come_late(std::exchange(asked_, asked::nothing));
  }
  for (const group_offset& one : call.offsets) {
    const auto earlier = offsets_unheard_.find({call.group.group_id, one.partition});
    if (earlier == offsets_unheard_.end() || earlier->second == one.offset) continue;
    return must_abort({client_errc::request_timed_out,
                       "send_offsets: an earlier request with offset " + std::to_string(earlier->second) + " for " +
                           to_string(one.partition) +
                           " received no response, and could overwrite this offset if it reaches the broker late"});
  }
  if (asked_ == asked::group_coordinator && group_of_coordinator_ != call.group.group_id) asked_ = asked::nothing;
  offsets_ = std::move(call);
  offsets_cancelled_ = false;
}

void transaction::start_end(const transaction_call::end& call) {
  if (state_ == state::committing || state_ == state::aborting || state_ == state::renewing) {
    if (call.commit == commit_) return;  // repeated after a timeout: the latest call gets the result
    return finish({client_errc::invalid_state,
                   commit_ ? "the outcome of the commit is not known yet; the only allowed call is to retry the commit"
                           : "the transaction is being aborted"});
  }
  if (state_ != state::open) return finish({client_errc::invalid_state, "there is no transaction to end"});
  if (call.commit && abort_reason_) return finish(abort_reason_);
  if (call.commit && offsets_) {
    return finish({client_errc::invalid_state, "send_offsets has not succeeded: call it again, or abort"});
  }
  commit_ = call.commit;
  end_before_ = call.before;
  ending_ = may_be_ended_ = false;
  state_ = commit_ ? state::committing : state::aborting;
  if (!commit_) {
    purge_reason_ = {client_errc::cancelled, "the transaction was aborted"};
    to_add_.clear();
    offsets_.reset();
    doubts_offsets_ = false;
  }
}

void transaction::fail_fatally(const error& why, write_outcome committed) {
  fatal_ = why.with_severity(error_class::fatal).with_outcome(committed);
  new_failure_ = fatal_;
  init_failed_ = state_ == state::initializing;
  // If only a new epoch was missing, the transaction itself has ended successfully. The next call reports the failure.
  if (std::exchange(state_, state::failed) == state::renewing) return succeed(ended());
  finish(fatal_);
}

void transaction::must_abort(error why) {
  why = why.with_severity(error_class::abortable).with_outcome(write_outcome::not_written);
  offsets_.reset();
  to_add_.clear();
  if (!abort_reason_) {
    abort_reason_ = std::move(why);
    purge_reason_ = abort_reason_.with_context("the transaction can only be aborted");
    new_failure_ = purge_reason_;
  }
  if (state_ == state::committing) state_ = state::open;
  if (state_ == state::open) finish(abort_reason_);
}

write_outcome transaction::outcome_so_far() {
  if (state_ == state::renewing && commit_) return write_outcome::unknown;  // committed, but the call has not succeeded
  if (state_ != state::committing) return write_outcome::not_written;
  return !withdraw(asked::end) || may_be_ended_ ? write_outcome::unknown : write_outcome::not_written;
}

void transaction::on_new_cluster(bool awaits_batches) {
  const bool is_running = in_transaction() || state_ == state::aborting;
  const bool may_be_committed = is_running && (outcome_so_far() == write_outcome::unknown || abort_decides_);
  if (asked_ != asked::nothing) withdraw(asked_);
  asked_ = asked::nothing;
  coordinator_ = group_coordinator_ = -1;
  ending_ = touched_ = needs_epoch_ = false;  // the old coordinator aborts the transaction at its timeout
  added_.clear();
  groups_added_.clear();
  offsets_unheard_.clear();
  // The code with which the new coordinator would reject the old id.
  const error why(broker_errc::invalid_producer_id_mapping,
                  "the client has moved to another cluster during the transaction");
  if (may_be_committed)
    return fail_fatally(why.with_context("it is unknown whether the transaction was committed"),
                        write_outcome::unknown);
  doubts_offsets_ = true;
  if (in_transaction() && (has_content_ || awaits_batches || offsets_)) must_abort(why);
}

void transaction::fail_all(const error& why) {
  fatal_ = why;
  init_failed_ = false;
  const error reported = why.with_outcome(outcome_so_far());
  asked_ = asked::nothing;
  if (std::exchange(state_, state::failed) == state::renewing) return succeed(ended());
  finish(reported);
}

// --- for produce_machine

bool transaction::admits(const topic_partition& partition) {
  if (!in_transaction() || abort_reason_ || ending_ || !identity_->ready()) return false;
  if (second_version_) {
    touched_ = true;
    return true;
  }
  if (added_.contains(partition)) return true;
  to_add_.insert(partition);
  return false;
}

void transaction::on_batch_failed(const error& why) {
  if (!in_transaction()) return;
  // The batch failed as a consequence of the first failure.
  if (abort_reason_ && why.severity() == error_class::abortable) return;
  // librdkafka leaves it to the abort to find out whether the coordinator denies access, too.
  const bool is_denied =
      why == broker_errc::cluster_authorization_failed || why == broker_errc::transactional_id_authorization_failed;
  const bool ends_it = why == broker_errc::producer_fenced || why == client_errc::unsupported_version ||
                       (is_denied && !librdkafka_retries_);
  if (ends_it) return fail_fatally(why);
  // The coordinator, or a later producer with the same transactional id, has ended the transaction. The abort shows
  // which.
  if (why == broker_errc::invalid_producer_epoch) needs_epoch_ = true;
  must_abort(why);
}

void transaction::on_numbers_lost() {
  needs_epoch_ = true;
  if (!in_transaction() || abort_reason_) return;
  must_abort({broker_errc::out_of_order_sequence_number, "the sequence numbers of a partition are no longer known"});
}

// --- requests

void transaction::ask(asked what, any_request request, std::int32_t node_id, std::int16_t version_max,
                      request_id& next_id, steady_time now, std::vector<outgoing>& out) {
  outgoing sent;
  sent.from = owner::transaction;
  sent.id = request_ = next_id++;
  sent.node = node_id;
  sent.lane = node_id == any_node ? lane::control : lane::group;
  sent.request = std::move(request);
  sent.version_max = version_max;
  sent.deadline = deadline_after(now, config_.connection.request_timeout);
  asked_ = what;
  out.push_back(std::move(sent));
}

bool transaction::ask_for_coordinator(request_id& next_id, steady_time now, std::vector<outgoing>& out) {
  if (coordinator_ >= 0) return false;
  protocol::find_coordinator_request request;
  request.key = config_.transactional_id;
  request.key_type = 1;
  ask(asked::coordinator, std::move(request), any_node, 3, next_id, now, out);  // from version 4 on: a list of keys
  return true;
}

void transaction::ask_for_producer_id(request_id& next_id, steady_time now, std::vector<outgoing>& out) {
  protocol::init_producer_id_request request;
  request.transactional_id = config_.transactional_id;
  request.transaction_timeout_ms = static_cast<std::int32_t>(config_.transaction_timeout.count());
  if (state_ == state::renewing) {
    request.producer_id = identity_->producer_id();
    request.producer_epoch = identity_->epoch();
  }
  ask(asked::producer_id, std::move(request), coordinator_, protocol::no_version, next_id, now, out);
}

void transaction::ask_to_add(request_id& next_id, steady_time now, std::vector<outgoing>& out) {
  protocol::add_partitions_to_txn_request request;
  request.v3_and_below_transactional_id = config_.transactional_id;
  request.v3_and_below_producer_id = identity_->producer_id();
  request.v3_and_below_producer_epoch = identity_->epoch();
  adding_.assign(to_add_.begin(), to_add_.end());
  for (const topic_partition& one : adding_) {
    auto& topics = request.v3_and_below_topics;
    if (topics.empty() || topics.back().name != one.topic) topics.emplace_back().name = one.topic;
    topics.back().partitions.push_back(one.partition);
  }
  touched_ = true;
  ask(asked::partitions, std::move(request), coordinator_, 3, next_id, now, out);
}

void transaction::ask_for_offsets(request_id& next_id, steady_time now, std::vector<outgoing>& out) {
  const group_metadata& group = offsets_->group;
  touched_ = true;
  if (!second_version_ && !groups_added_.contains(group.group_id)) {
    protocol::add_offsets_to_txn_request request;
    request.transactional_id = config_.transactional_id;
    request.producer_id = identity_->producer_id();
    request.producer_epoch = identity_->epoch();
    request.group_id = group.group_id;
    return ask(asked::offsets_added, std::move(request), coordinator_, protocol::no_version, next_id, now, out);
  }
  if (group_coordinator_ < 0 || group_of_coordinator_ != group.group_id) {
    protocol::find_coordinator_request request;
    request.key = group_of_coordinator_ = group.group_id;
    group_coordinator_ = -1;
    return ask(asked::group_coordinator, std::move(request), any_node, 3, next_id, now, out);
  }
  protocol::txn_offset_commit_request request;
  request.transactional_id = config_.transactional_id;
  request.group_id = group.group_id;
  request.producer_id = identity_->producer_id();
  request.producer_epoch = identity_->epoch();
  request.generation_id = group.generation_id;
  request.member_id = group.member_id;
  request.group_instance_id = group.group_instance_id;
  constexpr std::int16_t by_name = 5;
  std::int16_t version_max = second_version_ ? protocol::no_version : std::int16_t{4};
  std::map<std::pair<std::string_view, uuid>, std::size_t> places;
  for (const group_offset& one : offsets_->offsets) {
    if (one.topic_id.is_zero() && second_version_) version_max = by_name;
    const auto [place, is_new] = places.try_emplace({one.partition.topic, one.topic_id}, request.topics.size());
    if (is_new) request.topics.push_back({one.partition.topic, {}, one.topic_id, {}});
    request.topics[place->second].partitions.push_back(
        {one.partition.partition, one.offset, one.leader_epoch, one.metadata, {}});
  }
  ask(asked::offsets, std::move(request), group_coordinator_, version_max, next_id, now, out);
}

void transaction::ask_to_end(request_id& next_id, steady_time now, std::vector<outgoing>& out) {
  KAFKA_ASSERT(!commit_ || !abort_reason_, "a transaction with a failed record is not committed");
  protocol::end_txn_request request;
  request.transactional_id = config_.transactional_id;
  request.producer_id = identity_->producer_id();
  request.producer_epoch = identity_->epoch();
  request.committed = commit_;
  ending_ = true;
  ask(asked::end, std::move(request), coordinator_, second_version_ ? protocol::no_version : std::int16_t{4}, next_id,
      now, out);
}

void transaction::step(const progress& records, request_id& next_id, steady_time now, std::vector<outgoing>& out) {
  stepped_at_ = now;
  if (records.lacks_metadata && *records.lacks_metadata && coordinator_ >= 0) last_error_ = *records.lacks_metadata;
  if (call_ && now >= call_->deadline) {
    const error late(client_errc::timed_out,
                     "the transaction call did not complete in time" +
                         (last_error_ ? "; last error: " + last_error_.message() : std::string()));
    const bool names_cause = librdkafka_retries_ && state_ == state::initializing && id_error_;
    finish_early(names_cause ? id_error_.with_severity(error_class::retriable)
                             : error_parts::caused_by(last_error_, late));
  }
  if (asked_ != asked::nothing || now < retry_at_) return;
  if (state_ == state::fresh || state_ == state::failed) return;
  if (state_ == state::initializing || state_ == state::renewing || !identity_->ready()) {
    if (!ask_for_coordinator(next_id, now, out) && !records.lacks_metadata) ask_for_producer_id(next_id, now, out);
    return;
  }
  if (state_ == state::ready) return;
  if (in_transaction() && (!to_add_.empty() || (offsets_ && !offsets_cancelled_))) {
    if (ask_for_coordinator(next_id, now, out)) return;
    return to_add_.empty() ? ask_for_offsets(next_id, now, out) : ask_to_add(next_id, now, out);
  }
  // An abort waits too: a batch that another thread is still sealing must not outlive its transaction.
  if (state_ == state::open || records.oldest_batch < end_before_ || !records.idle) return;
  if (!touched_) {
    finish_end();
    if (state_ == state::renewing) step(records, next_id, now, out);  // no response follows that would cause a step
    return;
  }
  if (!ask_for_coordinator(next_id, now, out)) ask_to_end(next_id, now, out);
}

void transaction::finish_end() {
  ending_ = false;
  touched_ = false;
  added_.clear();
  if (needs_epoch_) {
    state_ = state::renewing;
    return;
  }
  state_ = state::ready;
  succeed(ended());
}

steady_time transaction::deadline() const {
  steady_time first = call_ ? call_->deadline : never;
  if (asked_ == asked::nothing && retry_at_ > stepped_at_) first = std::min(first, retry_at_);
  return first;
}

}  // namespace kafka::client
