// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <utility>

#include <kafka/error.hpp>

#include "client/produce/send_permit.hpp"

namespace kafka::client {

/// Keeps the failures of records that were sent without a callback, until flushes report them. Does no IO and takes no
/// lock.
///
/// A failure is reported by the next flush to finish, by the other flushes in progress at that time, and once to the
/// thread that sent the record. So if thread A sends, the record fails, B flushes and then A flushes twice, only A's
/// second flush succeeds.
class unreported_failures {
 public:
  /// Threads may end without a flush, so only this many senders are remembered.
  static constexpr std::size_t senders_max = 1024;

  /// A flush in progress.
  struct reader {
    sender_id sender = no_sender;
    std::uint64_t reports_before = 0;
  };
  [[nodiscard]] reader begin_flush(sender_id sender) const noexcept { return {sender, reports_}; }

  /// Records a failure. `is_stray` means that the records were rejected without becoming part of a transaction, so
  /// clear() must keep the failure.
  void add(std::span<const sender_id> senders, std::uint64_t records, const error& why, bool is_stray = false) {
    first_.add(why, is_stray);
    if (why != client_errc::cancelled) records_ += records;
    if (is_stray) stray_records_ += records;
    for (const sender_id sender : senders) by_sender_[sender].add(why, is_stray);
    while (by_sender_.size() > senders_max) {
      auto oldest = by_sender_.extract(by_sender_.begin());
      if (!oldest.mapped().any) continue;
      forgotten_.any = std::move(oldest.mapped().any);
      if (oldest.mapped().stray) forgotten_.stray = std::move(oldest.mapped().stray);
      if (oldest.key() > last_forgotten_) last_forgotten_ = oldest.key();
    }
  }

  /// Returns the result of a flush. Call it when all records that the flush has waited for are delivered or have
  /// failed.
  [[nodiscard]] error take(reader flush) {
    if (first_.any) {
      reported_ = std::exchange(first_, {});
      if (!is_unread_) records_ = stray_records_ = 0;
      ++reports_;
    }
    if (error own = take_own(flush.sender)) return own;
    return reports_ != flush.reports_before ? reported_.any : error();
  }
  /// Takes the first failure among this sender's records that has not been reported to the sender.
  [[nodiscard]] error take_own(sender_id sender) {
    if (sender == no_sender) return {};
    if (sender > last_forgotten_) {
      auto own = by_sender_.extract(sender);
      return own ? std::move(own.mapped().any) : error();
    }
    // This sender's entry may have been evicted because of `senders_max`. A flush must not wrongly report success, so a
    // sender without an entry gets the last evicted failure. The empty entry that remains records that the sender has
    // been told.
    return std::exchange(by_sender_.try_emplace(sender, forgotten_).first->second, {}).any;
  }

  /// Forgets all failures except those that were added with `is_stray`. Call it at the end of a transaction, whose
  /// result covers all its records.
  void clear() {
    for (first_failure* const one : {&first_, &reported_, &forgotten_}) one->any = one->stray;
    for (auto& [sender, own] : by_sender_) own.any = own.stray;
    records_ = stray_records_;
    if (forgotten_.any) return;
    std::erase_if(by_sender_, [](const auto& own) { return !own.second.any; });
    last_forgotten_ = no_sender;
  }
  /// For a destructor: no caller sees the results of later flushes, so they leave records() as it is.
  void mark_unread() noexcept { is_unread_ = true; }
  /// How many records have failed since the last flush, except those that failed with `cancelled` or that clear() has
  /// forgotten.
  [[nodiscard]] std::uint64_t records() const noexcept { return records_; }

 private:
  struct first_failure {
    void add(const error& why, bool is_stray) {
      if (!any) any = why;
      if (is_stray && !stray) stray = why;
    }

    error any;
    error stray;
  };

  first_failure first_;  // the first failure since the last flush
  std::uint64_t records_ = 0;
  std::uint64_t stray_records_ = 0;
  first_failure reported_;  // the failure that a flush has most recently taken from `first_`
  std::uint64_t reports_ = 0;
  std::map<sender_id, first_failure> by_sender_;
  first_failure forgotten_;
  sender_id last_forgotten_ = no_sender;
  bool is_unread_ = false;
};

}  // namespace kafka::client
