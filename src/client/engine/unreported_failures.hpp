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

/// The failures of records without a callback, until flushes report them. Pure.
///
/// A failure is reported by the next flush, by those in progress at that time, and once to the record's sender. So if A
/// sends, the record fails, B flushes and then A flushes twice, only A's second flush succeeds.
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

  void add(std::span<const sender_id> senders, std::uint64_t records, const error& why) {
    if (!first_) first_ = why;
    if (why != client_errc::cancelled) records_ += records;
    for (const sender_id sender : senders) {
      if (error& own = by_sender_[sender]; !own) own = why;
    }
    while (by_sender_.size() > senders_max) {
      auto oldest = by_sender_.extract(by_sender_.begin());
      if (!oldest.mapped()) continue;
      forgotten_ = std::move(oldest.mapped());
      if (oldest.key() > last_forgotten_) last_forgotten_ = oldest.key();
    }
  }

  /// The result of a flush whose records all have their outcomes.
  [[nodiscard]] error take(reader flush) {
    if (first_) {
      reported_ = std::exchange(first_, {});
      records_ = 0;
      ++reports_;
    }
    if (error own = take_own(flush.sender)) return own;
    return reports_ != flush.reports_before ? reported_ : error();
  }
  /// The first failure among this sender's records that it has not been told of.
  [[nodiscard]] error take_own(sender_id sender) {
    if (sender == no_sender) return {};
    if (sender > last_forgotten_) {
      auto own = by_sender_.extract(sender);
      return own ? std::move(own.mapped()) : error();
    }
    // Its failure may have been forgotten, and success must be certain. The empty entry says that it has been told.
    return std::exchange(by_sender_.try_emplace(sender, forgotten_).first->second, {});
  }

  /// For the end of a transaction, which decides the outcome of all its records.
  void clear() {
    first_ = reported_ = forgotten_ = {};
    records_ = 0;
    by_sender_.clear();
    last_forgotten_ = no_sender;
  }
  /// How many records have failed since the last flush, except those that the application has cancelled.
  [[nodiscard]] std::uint64_t records() const noexcept { return records_; }

 private:
  error first_;  // since the last flush
  std::uint64_t records_ = 0;
  error reported_;  // by the last flush that found one
  std::uint64_t reports_ = 0;
  std::map<sender_id, error> by_sender_;
  error forgotten_;
  sender_id last_forgotten_ = no_sender;
};

}  // namespace kafka::client
