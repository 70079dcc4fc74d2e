// SPDX-License-Identifier: Apache-2.0
#include "client/engine/sending/transaction_admission.hpp"

#include <utility>

namespace kafka::client {

transaction_admission::transaction_admission(accumulator& records, bool uses_transactions)
    : records_(records),
      uses_transactions_(uses_transactions),
      open_(uses_transactions ? send_permit::denied : transaction_) {}

error transaction_admission::rejection() const {
  if (is_closing_) return producer_closed();
  if (is_open()) return {client_errc::invalid_state, "the send began before the current transaction"};
  return {client_errc::invalid_state, "a transactional producer can send only inside a transaction"};
}

bool transaction_admission::require_transactions() {
  if (records_.appended() > 0) return false;
  stop_appends();
  uses_transactions_ = records_.appended() == 0;  // another thread may have been appending the first record
  if (!uses_transactions_) open();
  return uses_transactions_;
}

void transaction_admission::open() {
  if (running_ends_ > 0 || is_closing_) return;
  records_.resume(transaction_);
  open_ = transaction_;
}

void transaction_admission::on_begin_call() {
  has_lost_record_ = false;
  beginner_ = std::this_thread::get_id();
}

void transaction_admission::on_begin_result(bool has_begun) {
  if (!has_begun) {
    beginner_ = {};
    return;
  }
  ++transaction_;
  has_failed_ = false;
  open();
}

void transaction_admission::on_end_call() {
  ++running_ends_;
  beginner_ = {};
  open_ = send_permit::denied;
}

bool transaction_admission::awaits(const send_permit& permit) const noexcept {
  return !is_open() && records_.accepts(send_permit(permit.transaction()));
}

void transaction_admission::stop_appends() {
  open_ = send_permit::denied;
  records_.pause();
}

void transaction_admission::on_end_result(bool stays_open) {
  --running_ends_;
  if (stays_open) open();
}

error transaction_admission::with_known_outcome(error result, bool is_commit) {
  if (!result || result.severity() == error_class::abortable) {
    is_commit_in_doubt_ = false;
  } else if (is_commit && (result == client_errc::timed_out || result.outcome() == write_outcome::unknown)) {
    is_commit_in_doubt_ = true;
  } else if (is_commit_in_doubt_ && result == client_errc::closed) {
    return result.with_outcome(write_outcome::unknown);
  }
  return result;
}

void transaction_admission::fail(error why) {
  failure_ = std::move(why);
  has_failed_ = true;
}

bool transaction_admission::on_lost_record() {
  return uses_transactions_ && !std::exchange(has_lost_record_, true);
}

bool transaction_admission::close() {
  const bool is_first = !is_closing_.exchange(true);
  beginner_ = {};
  open_ = send_permit::denied;
  return is_first;
}

}  // namespace kafka::client
