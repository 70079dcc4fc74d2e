// SPDX-License-Identifier: Apache-2.0
// Handles the responses of the coordinators. transaction.cpp handles the user's calls and decides which request is due.
#include <algorithm>

#include "client/cluster/coordinator_advice.hpp"
#include "client/produce/transaction.hpp"

namespace kafka::client {

namespace {

using namespace std::chrono_literals;

/// The coordinator finishes writing the markers of the last transaction in a moment. A full back-off would take up most
/// of the next transaction's time.
constexpr std::chrono::milliseconds concurrent_backoff = 20ms;

/// After this time, an abort is attributed to a timeout that the client has not seen, as during a suspend.
constexpr std::chrono::seconds takeover_time_max = 10s;

/// From this version on, InitProducerId can name the present id and epoch.
constexpr std::int16_t epoch_renewal_since = 3;

bool moved(broker_errc code) noexcept {
  return code == broker_errc::not_coordinator || code == broker_errc::coordinator_not_available;
}

/// Whether the coordinator does not know the producer id. It forgets ids that are idle for
/// transactional.id.expiration.ms.
bool is_forgotten(broker_errc code) noexcept {
  return code == broker_errc::invalid_producer_id_mapping || code == broker_errc::unknown_producer_id;
}

bool is_fenced(broker_errc code) noexcept {
  return code == broker_errc::producer_fenced || code == broker_errc::invalid_producer_epoch;
}

/// Whether this response to the first request for a commit means that nothing was committed. The coordinator returns
/// these errors before it writes the outcome to its log. With all other errors the outcome is unknown.
bool means_not_committed(broker_errc code) noexcept {
  return is_forgotten(code) || is_fenced(code) || code == broker_errc::invalid_txn_state ||
         code == broker_errc::transaction_abortable || code == broker_errc::transactional_id_authorization_failed ||
         code == broker_errc::invalid_request || code == broker_errc::unsupported_version;
}

/// Whether the producer has failed for good: its next transactions would fail too, or the coordinator does not know of
/// any.
bool ends_producer(broker_errc code) noexcept {
  return is_fenced(code) || code == broker_errc::invalid_txn_state || code == broker_errc::unsupported_version ||
         code == broker_errc::unsupported_for_message_format || code == broker_errc::cluster_authorization_failed ||
         code == broker_errc::transactional_id_authorization_failed;
}

/// After all other errors, librdkafka asks again for the coordinator, or for a producer id.
bool denies_producer_id(broker_errc code) noexcept {
  return is_fenced(code) || code == broker_errc::invalid_transaction_timeout ||
         code == broker_errc::cluster_authorization_failed ||
         code == broker_errc::transactional_id_authorization_failed;
}

/// The error of a producer that cannot get the new epoch that it needs, with the code that its interface has for that.
error without_new_epoch(const error& why, bool is_librdkafka) {
  const error coded = is_librdkafka ? error(client_errc::unsupported_version, why.cause()) : why;
  return coded.with_context("the producer needs a new epoch after a failure in its last transaction");
}

/// Responses from version 6 on identify topics only by id.
const std::string& name_of(const std::string& name, const uuid& id, const std::vector<group_offset>& sent) {
  const auto found = std::find_if(sent.begin(), sent.end(), [&](const auto& one) { return one.topic_id == id; });
  return name.empty() && found != sent.end() ? found->partition.topic : name;
}

}  // namespace

void transaction::may_come_late(asked what) {
  if (what == asked::end) may_be_ended_ = true;
  if (what == asked::offsets && offsets_) {
    for (const group_offset& one : offsets_->offsets) {
      offsets_unheard_[{offsets_->group.group_id, one.partition}] = one.offset;
    }
  }
  // If it is applied during the next transaction, it ends that one, or adds its partitions or offsets to it.
  const bool concerns_the_next =
      what == asked::end || what == asked::partitions || what == asked::offsets_added || what == asked::offsets;
  // Asking an older coordinator for an epoch ends the producer. librdkafka never takes this precaution, and goes on.
  if (concerns_the_next && !second_version_ && (can_renew_epoch_ || !librdkafka_retries_)) needs_epoch_ = true;
}

void transaction::retry(std::chrono::milliseconds first, steady_time now) {
  const backoff pause{first, config_.connection.retry_backoff_max};
  retry_at_ = now + pause.wait(failures_++, random_);
}

bool transaction::retried(asked what, broker_errc code, const error& why, steady_time now) {
  // EndTxn is repeated until the outcome is known.
  const bool is_undecided = what == asked::end && code == broker_errc::unknown_server_error;
  const bool insists =
      librdkafka_retries_ && (what == asked::coordinator || what == asked::producer_id) && !denies_producer_id(code);
  if (!is_retriable(code) && !is_undecided && !insists) return false;
  last_error_ = why;
  // NOT_COORDINATOR and similar errors may also come when the outcome is already in the log. The next coordinator then
  // completes the transaction.
  if (what == asked::end) may_be_ended_ = true;
  if (moved(code))
    (what == asked::offsets || what == asked::group_coordinator ? group_coordinator_ : coordinator_) = -1;
  retry(code == broker_errc::concurrent_transactions ? concurrent_backoff : config_.connection.retry_backoff, now);
  return true;
}

void transaction::refused(asked what, broker_errc code, error why, steady_time now) {
  const bool overdue = identity_->ready() && now - opened_at_ >= config_.transaction_timeout;
  // Since KIP-890, this is the response to a commit between the two steps of a takeover. After the second, it is
  // PRODUCER_FENCED. An application that does not see that creates another producer, which takes the id back.
  const bool was_aborted = code == broker_errc::invalid_txn_state && what == asked::end && commit_;
  if (was_aborted && second_version_ && !overdue && !librdkafka_retries_) {
    aborted_at_ = std::min(aborted_at_, now);
    last_error_ = why;
    if (now < aborted_at_ + takeover_time_max) return retry(config_.connection.retry_backoff, now);
  }
  // Coordinators return the same code for a transaction that has timed out.
  if (code == broker_errc::producer_fenced && !overdue)
    why = why.with_context("a newer producer with the same transactional id has taken over");
  if (!identity_->ready()) return fail_fatally(why);
  if (what == asked::end && state_ == state::aborting) {
    if (code == broker_errc::invalid_txn_state && !second_version_ && added_.empty() && groups_added_.empty()) {
      return finish_end();  // the coordinator never learned of the transaction
    }
    if (librdkafka_retries_ && !ends_producer(code) && !means_not_committed(code)) {
      // This abort may follow a commit with an unknown outcome. InitProducerId would hide that it was applied.
      if (overdue) return fail_fatally(why, write_outcome::unknown);
      last_error_ = std::move(why);
      return retry(config_.connection.retry_backoff, now);
    }
    if (!ends_producer(code)) {
      // InitProducerId aborts the open transaction. It is sent with the present id, so that it does not fence a later
      // producer with the same transactional id. A producer that the coordinator has forgotten gets another id.
      needs_epoch_ = true;
      return finish_end();
    }
  }
  // With librdkafka the application aborts then. The coordinator rejects that if it has committed.
  const bool is_unclear = state_ == state::committing && what == asked::end && !means_not_committed(code);
  abort_decides_ = abort_decides_ || (is_unclear && librdkafka_retries_);
  if (state_ == state::committing && (may_be_ended_ || (is_unclear && !librdkafka_retries_))) {
    // The cause of this error may have arisen after an earlier request was applied.
    why = why.with_context("it is unknown whether the transaction was committed");
    return fail_fatally(why, write_outcome::unknown);
  }
  const bool fenced = is_fenced(code);
  if (overdue && (fenced || code == broker_errc::invalid_txn_state)) {
    why =
        why.with_context("the coordinator aborted the transaction because it took longer than transaction.timeout.ms");
  }
  // The coordinator may only have aborted the transaction because of its timeout. There is no way to find out:
  // InitProducerId with an old epoch aborts any open transaction before it checks the epoch, even that of a later
  // producer.
  if (fenced && overdue && in_transaction() && what != asked::producer_id) {
    needs_epoch_ = true;
    ending_ = false;
    return must_abort(std::move(why));
  }
  if (!ends_producer(code) && in_transaction()) {
    ending_ = false;
    return must_abort(std::move(why));
  }
  fail_fatally(why);
}

std::vector<node> transaction::on_coordinator(asked what, const protocol::find_coordinator_response& response,
                                              const std::string& broker, steady_time now) {
  const auto code = static_cast<broker_errc>(response.error_code);
  if (code != broker_errc::none) {
    error why =
        with_coordinator_advice({code, "FindCoordinator to " + broker},
                                what == asked::coordinator ? transaction_coordinator_advice : group_coordinator_advice);
    if (!retried(what, code, why, now)) refused(what, code, std::move(why), now);
    return {};
  }
  if (response.node_id < 0) {
    last_error_ = {broker_errc::coordinator_not_available,
                   "FindCoordinator to " + broker + ": the response contains no coordinator"};
    retry(config_.connection.retry_backoff, now);
    return {};
  }
  (what == asked::coordinator ? coordinator_ : group_coordinator_) = response.node_id;
  return {node{response.node_id, response.host, response.port, std::nullopt}};
}

void transaction::on_producer_id(const protocol::init_producer_id_response& response, const reply& whole,
                                 steady_time now) {
  const auto code = static_cast<broker_errc>(response.error_code);
  if (code != broker_errc::none) {
    // The coordinator also responds so if its topic has too few in-sync replicas.
    error why = with_coordinator_advice({code, "InitProducerId to " + whole.broker}, transaction_coordinator_advice);
    id_error_ = why;
    if (!retried(asked::producer_id, code, why, now)) refused(asked::producer_id, code, std::move(why), now);
    return;
  }
  if (response.producer_id < 0) {
    last_error_ = {client_errc::malformed_response,
                   "InitProducerId to " + whole.broker + ": the response contains no producer id"};
    return retry(config_.connection.retry_backoff, now);
  }
  failures_ = 0;
  identity_->set(response.producer_id, response.producer_epoch);
  second_version_ = whole.second_transactions;
  can_renew_epoch_ = whole.version >= epoch_renewal_since;
  needs_epoch_ = false;
  const bool first = state_ == state::initializing;
  if (!first && state_ != state::renewing) return;  // after a move to another cluster; no call waits for this
  state_ = state::ready;
  succeed(first ? unclaimed::init : ended());
}

void transaction::on_partitions(const protocol::add_partitions_to_txn_response& response, const reply& whole,
                                steady_time now) {
  std::set<topic_partition> unanswered(adding_.begin(), adding_.end());
  for (const auto& topic : response.results_by_topic_v3_and_below) {
    for (const auto& partition : topic.results_by_partition) {
      const topic_partition where{topic.name, partition.partition_index};
      const auto code = static_cast<broker_errc>(partition.partition_error_code);
      unanswered.erase(where);
      if (code == broker_errc::none) {
        to_add_.erase(where);
        added_.insert(where);
        continue;
      }
      // The broker refuses the other partitions when one fails; that one has the reason.
      if (code == broker_errc::operation_not_attempted) continue;
      if (code == broker_errc::unknown_topic_or_partition) has_unknown_partition_ = true;
      error why =
          error(code, "AddPartitionsToTxn of " + to_string(where) + " to " + whole.broker).with_partition(where);
      if (!retried(asked::partitions, code, why, now)) return refused(asked::partitions, code, std::move(why), now);
    }
  }
  if (to_add_.empty()) {
    failures_ = 0;
  } else if (now >= retry_at_ && !unanswered.empty()) {
    retry(config_.connection.retry_backoff, now);
  }
}

void transaction::on_offsets_added(const protocol::add_offsets_to_txn_response& response, const reply& whole,
                                   steady_time now) {
  const auto code = static_cast<broker_errc>(response.error_code);
  if (code == broker_errc::none) {
    if (offsets_) groups_added_.insert(offsets_->group.group_id);
    failures_ = 0;
    return;
  }
  error why(code, "AddOffsetsToTxn to " + whole.broker);
  if (!retried(asked::offsets_added, code, why, now)) refused(asked::offsets_added, code, std::move(why), now);
}

void transaction::on_offsets(const protocol::txn_offset_commit_response& response, const reply& whole,
                             steady_time now) {
  if (!offsets_) return;
  bool again = false;
  std::size_t answered = 0;
  for (const auto& topic : response.topics) {
    for (const auto& partition : topic.partitions) {
      ++answered;
      const auto code = static_cast<broker_errc>(partition.error_code);
      if (code == broker_errc::none) continue;
      const topic_partition where{name_of(topic.name, topic.topic_id, offsets_->offsets), partition.partition_index};
      error why = error(code, "TxnOffsetCommit of " + to_string(where) + " to " + whole.broker).with_partition(where);
      if (!retried(asked::offsets, code, why, now)) return refused(asked::offsets, code, std::move(why), now);
      again = true;
    }
  }
  if (again) return;
  if (answered == 0) {
    last_error_ = {client_errc::malformed_response,
                   "TxnOffsetCommit to " + whole.broker + ": the response contains no partitions"};
    return retry(config_.connection.retry_backoff, now);
  }
  failures_ = 0;
  if (offsets_->is_fenced && offsets_->is_fenced(offsets_->group)) {
    return must_abort({broker_errc::illegal_generation, "send_offsets: member " + offsets_->group.member_id +
                                                            " of group " + offsets_->group.group_id +
                                                            " has lost its partitions since it read the records"});
  }
  has_content_ = true;
  offsets_.reset();
  finish();
}

void transaction::on_end(const protocol::end_txn_response& response, const reply& whole, steady_time now) {
  const auto code = static_cast<broker_errc>(response.error_code);
  if (code != broker_errc::none) {
    error why(code, "EndTxn to " + whole.broker);
    if (!retried(asked::end, code, why, now)) refused(asked::end, code, std::move(why), now);
    return;
  }
  failures_ = 0;
  const bool before = std::exchange(second_version_, whole.second_transactions);
  if (whole.version >= 5 && response.producer_id >= 0) {
    identity_->set(response.producer_id, response.producer_epoch);
    needs_epoch_ = false;
  } else if (second_version_ && !before) {
    needs_epoch_ = true;  // the first transaction of the second version needs a new epoch
  }
  finish_end();
}

std::vector<node> transaction::on_reply(reply& answer, steady_time now) {
  if (answer.id != request_ || asked_ == asked::nothing) return {};
  const asked what = std::exchange(asked_, asked::nothing);
  retry_at_ = now;
  const bool is_of_group = what == asked::group_coordinator || what == asked::offsets;
  const bool adds = is_of_group || what == asked::partitions || what == asked::offsets_added;
  // The transaction is being aborted or can only be aborted: what was to be added to it no longer matters.
  const bool is_obsolete = adds && (!in_transaction() || abort_reason_);
  if (answer.failure) {
    const bool hopeless = !is_obsolete && !answer.failure.retriable() && answer.outcome == write_outcome::not_written;
    last_error_ = answer.failure;
    if (answer.outcome != write_outcome::not_written) may_come_late(what);
    if (hopeless && answer.failure.code().category() == client_category() &&
        (answer.failure == client_errc::unsupported_version || answer.failure == client_errc::value_not_encodable)) {
      const bool may_be_committed = state_ == state::committing && may_be_ended_;
      error why = answer.failure;
      if (state_ == state::renewing && !can_renew_epoch_) why = without_new_epoch(why, librdkafka_retries_);
      fail_fatally(why, may_be_committed ? write_outcome::unknown : write_outcome::not_written);
      return {};
    }
    // The caller may mend the reason, such as a refused login, and call again.
    if (hopeless) finish_early(last_error_);
    // The broker may be gone: find out which one is the coordinator now.
    (is_of_group ? group_coordinator_ : coordinator_) = -1;
    retry(config_.connection.retry_backoff, now);
    return {};
  }
  if (is_obsolete) return {};
  if (auto* found = get_if<protocol::find_coordinator_response>(&answer.response)) {
    return on_coordinator(what, *found, answer.broker, now);
  }
  if (auto* id = get_if<protocol::init_producer_id_response>(&answer.response)) {
    on_producer_id(*id, answer, now);
  } else if (auto* added = get_if<protocol::add_partitions_to_txn_response>(&answer.response)) {
    on_partitions(*added, answer, now);
  } else if (auto* group = get_if<protocol::add_offsets_to_txn_response>(&answer.response)) {
    on_offsets_added(*group, answer, now);
  } else if (auto* offsets = get_if<protocol::txn_offset_commit_response>(&answer.response)) {
    on_offsets(*offsets, answer, now);
  } else if (auto* end = get_if<protocol::end_txn_response>(&answer.response)) {
    on_end(*end, answer, now);
  }
  return {};
}

}  // namespace kafka::client
