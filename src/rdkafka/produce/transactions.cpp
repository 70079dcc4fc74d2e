// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/produce/transactions.hpp"

#include <chrono>
#include <memory>
#include <utility>

#include "rdkafka/base/partitions.hpp"
#include "rdkafka/cluster/cluster_client.hpp"
#include "rdkafka/produce/producer.hpp"
#include "rdkafka/system/system_log.hpp"

namespace kafka::rdkafka {

namespace calls = client::transaction_call;

void transactions::set_state(state next) {
  if (state_.exchange(next) != next) changed_at_ = std::chrono::steady_clock::now();
}

const char* transactions::state_name() const noexcept {
  if (state_ != state::off && client_.has_failed) return "FatalError";
  switch (state_) {
    case state::off:
    case state::fresh:
      break;
    case state::initializing:
      return "WaitPID";
    case state::ready:
      return "Ready";
    case state::open:
      return "InTransaction";
    case state::committing:
      return is_flushing_ ? "BeginCommit" : "CommittingTransaction";
    case state::aborting:
      return is_flushing_ ? "BeginAbort" : "AbortingTransaction";
    case state::must_abort:
      return "AbortableError";
  }
  return "Init";
}

void transactions::describe(idempotence_statistics& out) {
  const bool is_connected = brokers_of(client_).has_connection();
  const std::lock_guard lock(mutex_);
  const bool has_id = out.producer_id >= 0;
  const bool has_failed = client_.has_failed;
  if (!has_id && !has_failed && state_ != state::fresh) out.state = is_connected ? "WaitPID" : "WaitTransport";
  out.transaction_state = state_ == state::initializing && has_id && !has_failed ? "ReadyNotAcked" : state_name();
  out.transaction_changed_at = has_failed && state_ != state::off ? out.changed_at : changed_at_;
  out.may_send = state_ == state::open && !has_failed;
}

void transactions::on_failure(const error& why) {
  // Programs expect the end here, although an abort might still succeed after INVALID_PRODUCER_EPOCH.
  const bool is_fenced = why == broker_errc::producer_fenced || why == broker_errc::invalid_producer_epoch;
  const bool is_fatal = is_fenced || why.severity() == error_class::fatal;
  const rd_kafka_resp_err_t code = is_fenced                       ? RD_KAFKA_RESP_ERR__FENCED
                                   : why == client_errc::cancelled ? RD_KAFKA_RESP_ERR__INCONSISTENT
                                                                   : code_of(why);
  if (why != client_errc::closed) on_failure(code, why.message(), is_fatal);
}

void transactions::on_failure(rd_kafka_resp_err_t code, const std::string& text, bool is_fatal) {
  if (is_fatal) return (void)client_.fail(code, text);
  {
    const std::lock_guard lock(mutex_);
    if (state_ != state::open && state_ != state::committing) return;
    set_state(state::must_abort);
    abort_reason_ = {.code = code, .text = text, .requires_abort = true};
  }
  client_.log(severity::error, "TXNERR", text);
  producer_of(client_)->purge(RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_NON_BLOCKING);
}

rd_kafka_error_t* transactions::failure() const {
  if (client_.has_failed) return fatal_error();
  return state_ == state::must_abort ? new rd_kafka_error_t(abort_reason_) : nullptr;
}

rd_kafka_error_t* transactions::fatal_error() const {
  auto* const out = new rd_kafka_error_t{.text = {}, .is_fatal = true};
  out->code = client_.fatal_error(&out->text);
  return out;
}

rd_kafka_error_t* transactions::enter(const char* name, const calls::any& what) {
  if (state_ == state::off) return new_error(RD_KAFKA_RESP_ERR__NOT_CONFIGURED, "transactions need transactional.id");
  if (is_calling_ || (!unfinished_.empty() && unfinished_ != name)) {
    return new rd_kafka_error_t{unfinished_ == name ? RD_KAFKA_RESP_ERR__PREV_IN_PROGRESS : RD_KAFKA_RESP_ERR__CONFLICT,
                                unfinished_ + " is in progress", false, true};
  }
  const auto* const end = std::get_if<calls::end>(&what);
  const state ending = end && end->commit ? state::committing : state::aborting;
  const bool initializes = std::holds_alternative<calls::init>(what);
  const bool fits =
      initializes ? state_ == state::fresh || state_ == state::initializing
      : std::holds_alternative<calls::begin>(what)
          ? state_ == state::ready
          : state_ == state::open || (end && (state_ == ending || (!end->commit && state_ == state::must_abort)));
  if (!fits || client_.has_failed) {
    unfinished_.clear();
    rd_kafka_error_t* const cause = failure();
    return cause ? cause
                 : new_error(RD_KAFKA_RESP_ERR__STATE, std::string("Operation not valid in state ") + state_name());
  }
  if (initializes) set_state(state::initializing);
  if (end && state_ != ending) is_flushing_ = true;
  if (end) set_state(ending);
  unfinished_ = name;
  is_calling_ = true;
  return nullptr;
}

error transactions::run(calls::any what, steady_time end) {
  producer& sender = *producer_of(client_);
  if (const auto* const ending = std::get_if<calls::end>(&what)) {
    // The application gets all reports first.
    if (!ending->commit) sender.purge(RD_KAFKA_PURGE_F_QUEUE);
    if (sender.flush(end) != RD_KAFKA_RESP_ERR_NO_ERROR) {
      return {client_errc::timed_out,
              std::to_string(sender.waiting()) +
                  " messages have not been delivered, or their delivery reports have not been polled"};
    }
    is_flushing_ = false;
    if (state_ == state::must_abort) return {client_errc::invalid_state};
  }
  const auto over = std::make_shared<client::promised<error>>();
  sender.engine().transact(std::move(what), end, [over](error why) { over->set(std::move(why)); });
  return over->get();
}

rd_kafka_error_t* transactions::call(const char* name, calls::any what, int timeout_ms) {
  std::unique_lock lock(mutex_);
  if (rd_kafka_error_t* const refused = enter(name, what)) return refused;
  lock.unlock();
  const bool begins = std::holds_alternative<calls::begin>(what);
  const bool has_offsets = std::holds_alternative<calls::send_offsets>(what);
  const std::chrono::milliseconds limit(client_.conf->texts.number("transaction.timeout.ms"));
  const steady_time latest =
      std::holds_alternative<calls::end>(what) ? never : client::after(has_offsets ? limit : 2 * limit);
  const error why = run(std::move(what), timeout_ms < 0 ? latest : until(timeout_ms));
  // The engine refuses a commit after a send_offsets that has not succeeded.
  if (why == client_errc::invalid_state && state_ == state::committing)
    on_failure(RD_KAFKA_RESP_ERR__STATE, "it is unknown whether the transaction's offsets were written", false);
  if (why && why.severity() == error_class::abortable) on_failure(why);
  lock.lock();
  is_calling_ = false;
  rd_kafka_error_t* const cause = why || (client_.has_failed && state_ == state::aborting) ? failure() : nullptr;
  // When its time is over, init_transactions returns the coordinator's last error, if there was one.
  const bool goes_on = why == client_errc::timed_out || (state_ == state::initializing && why.retriable());
  if (cause || has_offsets || !goes_on) unfinished_.clear();
  if (!why && !has_offsets) set_state(begins ? state::open : state::ready);
  if (cause || !why) return cause;
  return new rd_kafka_error_t{code_of(why), why.message(), false, why == client_errc::timed_out || why.retriable()};
}

}  // namespace kafka::rdkafka

using namespace kafka::rdkafka;

namespace {

rd_kafka_error_t* transact(rd_kafka_t* client, const char* name, calls::any what, int timeout_ms) {
  if (!producer_of(*client)) return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, "Only a producer supports transactions");
  if (client->origin.is_inherited())
    return new_error(RD_KAFKA_RESP_ERR__STATE, "The producer belongs to the parent process");
  const bool awaits_own_report =
      reporting_client == client && timeout_ms < 0 && std::holds_alternative<calls::end>(what);
  if (awaits_own_report || producer_of(*client)->engine().running().inside())
    return new_error(RD_KAFKA_RESP_ERR__STATE, std::string(name) + " would deadlock inside this callback");
  return producer_of(*client)->transaction().call(name, std::move(what), timeout_ms);
}

}  // namespace

rd_kafka_error_t* rd_kafka_init_transactions(rd_kafka_t* client, int timeout_ms) {
  return transact(client, "init_transactions", calls::init{}, timeout_ms);
}
rd_kafka_error_t* rd_kafka_begin_transaction(rd_kafka_t* client) {
  return transact(client, "begin_transaction", calls::begin{}, -1);
}
rd_kafka_error_t* rd_kafka_send_offsets_to_transaction(rd_kafka_t* client,
                                                       const rd_kafka_topic_partition_list_t* offsets,
                                                       const rd_kafka_consumer_group_metadata_t* group,
                                                       int timeout_ms) {
  if (!group || !offsets) return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, "group metadata and offsets are required");
  calls::send_offsets what;
  what.group = *group;
  for (const rd_kafka_topic_partition_t& one : entries_of(offsets)) {
    if (one.offset >= 0) what.offsets.push_back(offset_of(one));
  }
  if (what.offsets.empty() && client->conf->texts.is_set("transactional.id")) return nullptr;
  return transact(client, "send_offsets_to_transaction", std::move(what), timeout_ms);
}
rd_kafka_error_t* rd_kafka_commit_transaction(rd_kafka_t* client, int timeout_ms) {
  return transact(client, "commit_transaction", calls::end{true, 0}, timeout_ms);
}
rd_kafka_error_t* rd_kafka_abort_transaction(rd_kafka_t* client, int timeout_ms) {
  return transact(client, "abort_transaction", calls::end{false, 0}, timeout_ms);
}
