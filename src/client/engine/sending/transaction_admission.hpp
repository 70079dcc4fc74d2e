// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <thread>

#include <kafka/error.hpp>

#include "client/produce/accumulator.hpp"

namespace kafka::client {

[[nodiscard]] inline error producer_closed() {
  return {client_errc::closed, "the producer was closed"};
}

/// Decides whether a producer accepts records: not after close, and with transactions only between a successful begin
/// and the call that ends the transaction.
class transaction_admission {
 public:
  transaction_admission(accumulator& records, bool uses_transactions);

  // --- thread-safe

  [[nodiscard]] bool is_open() const noexcept { return open_.load(std::memory_order_acquire) != send_permit::denied; }
  /// Returns the send_permit that ties a send to the current transaction. A send calls this before it runs any
  /// application code or waits for anything.
  [[nodiscard]] send_permit permit() const noexcept { return send_permit(open_.load(std::memory_order_acquire)); }
  [[nodiscard]] bool admits(const send_permit& permit) const noexcept {
    const std::uint64_t now = open_.load(std::memory_order_acquire);
    return now != send_permit::denied && permit.is_valid_for(now);
  }
  [[nodiscard]] bool is_closing() const noexcept { return is_closing_; }
  /// Whether the transaction can only be aborted, or the producer has failed fatally.
  [[nodiscard]] bool has_failed() const noexcept { return has_failed_; }
  /// The error for a record that is not admitted.
  [[nodiscard]] error rejection() const;

  // --- with the engine's lock

  [[nodiscard]] bool uses_transactions() const noexcept { return uses_transactions_; }
  /// Makes a producer with producer_config::transactions_optional use transactions from now on. Returns false if a
  /// record was already appended without a transaction.
  [[nodiscard]] bool require_transactions();
  void on_begin_call();
  /// Whether this thread has begun a transaction that no call has ended yet. The thread's records are then meant for
  /// that transaction.
  [[nodiscard]] bool was_begun_here() const noexcept { return beginner_ == std::this_thread::get_id(); }
  void on_begin_result(bool has_begun);
  /// Call it when the application calls commit or abort. New sends are rejected from now on, but sends that already
  /// have a valid send_permit may still append their records.
  void on_end_call();
  /// Whether a commit, an abort or a close is waiting for the records with this permit.
  [[nodiscard]] bool awaits(const send_permit& permit) const noexcept;
  /// After this call, no more records can be appended to the transaction, even by sends that hold a permit for it.
  void stop_appends();
  void on_end_result(bool stays_open);
  /// The result to report for a commit or an abort. A commit that timed out continues in the core, so a later call that
  /// finds the producer closed cannot claim that nothing was written.
  [[nodiscard]] error with_known_outcome(error result, bool is_commit);
  [[nodiscard]] bool is_commit_in_doubt() const noexcept { return is_commit_in_doubt_; }
  void fail(error why);
  /// Valid while has_failed().
  [[nodiscard]] const error& failure() const noexcept { return failure_; }
  /// Call it when an accepted record will not be written. Returns true if the core must be told to fail the
  /// transaction, which is the case for the first such record of each transaction.
  [[nodiscard]] bool on_lost_record();
  /// Stops admitting records. Returns false if close() was called before.
  bool close();

 private:
  void open();

  accumulator& records_;
  error failure_;
  std::thread::id beginner_;
  std::uint64_t transaction_ = send_permit::untransacted;
  int running_ends_ = 0;
  bool uses_transactions_;
  bool is_commit_in_doubt_ = false;
  bool has_lost_record_ = false;
  std::atomic<std::uint64_t> open_;  // `transaction_` while records are admitted, otherwise send_permit::denied
  std::atomic<bool> is_closing_{false};
  std::atomic<bool> has_failed_{false};
};

}  // namespace kafka::client
