// SPDX-License-Identifier: Apache-2.0
#include "client/engine/transaction_admission.hpp"

#include <utility>

namespace kafka::client {

transaction_admission::transaction_admission(accumulator& records, bool uses_transactions)
    : records_(records), uses_transactions_(uses_transactions), is_open_(!uses_transactions) {}

error transaction_admission::rejection() const {
  if (is_closing_) return producer_closed();
  return {client_errc::invalid_state, "a transactional producer can send only inside a transaction"};
}

bool transaction_admission::require_transactions() {
  if (records_.appended() > 0) return false;
  uses_transactions_ = true;
  is_open_ = false;
  return true;
}

void transaction_admission::open() {
  if (running_ends_ > 0 || is_closing_) return;
  records_.resume();
  is_open_ = true;
}

void transaction_admission::on_begin_call() {
  has_lost_record_ = false;
  beginner_ = std::this_thread::get_id();
}

void transaction_admission::on_begin_result(bool has_begun) {
  beginner_ = {};
  if (!has_begun) return;
  has_failed_ = false;
  open();
}

void transaction_admission::on_end_call() {
  ++running_ends_;
  is_open_ = false;
}

void transaction_admission::on_end_result(bool stays_open) {
  --running_ends_;
  if (stays_open) open();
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
  is_open_ = false;
  return is_first;
}

}  // namespace kafka::client
