// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <vector>

#include "client/share/abandoned_records.hpp"
#include "client/share/limit_lookup.hpp"

namespace kafka::client {

/// How long the end of a loop, and closing, wait for released_records unless the failure policy writes dead letters. A
/// limit is rarely lowered, so this should hardly delay a shutdown during an outage. It leaves limit_lookup time to ask
/// a second broker.
inline constexpr std::chrono::seconds check_wait_without_policy{3};

/// The redelivered records that a member has released because the group's limit seemed to allow another delivery. An
/// administrator can lower the limit at any moment, so only a lookup after the release shows that the group has not
/// skipped them. Those that it may have skipped get a dead letter, or are reported. Pure.
///
/// Without dead letters, a check can save no record, so fetches never wait for it.
class released_records {
 public:
  released_records(share_context& context, const limit_lookup& limit, abandoned_records& abandoned)
      : context_(context), limit_(limit), abandoned_(abandoned) {}

  /// Takes share_context::released, and judges the records for which the limit has been read. With `retries`, letters
  /// that have failed are repeated without their backoff. Call it before limit_lookup::step().
  void step(bool retries);
  /// Logs the records for which the limit could not be read, and forgets them. Returns the first such error of any
  /// call.
  [[nodiscard]] error give_up();

  /// The broker that limit_lookup should ask, if records wait for the limit.
  [[nodiscard]] std::optional<std::int32_t> broker_to_ask() const noexcept;
  /// Whether a record waits for the limit, or for a letter that is in flight.
  [[nodiscard]] bool is_busy() const noexcept { return (!unchecked_.empty() && !is_late_) || is_writing_; }
  /// Whether so many ranges wait that the limit should be read at once.
  [[nodiscard]] bool has_many() const noexcept;
  [[nodiscard]] bool holds_up_fetches() const noexcept { return context_.has_letters() && is_full(); }

 private:
  struct unchecked_range : released_range {
    /// The lookups that had begun before the release was complete.
    std::uint64_t lookups = 0;
    /// The memory that its records keep alive.
    std::size_t bytes = 0;
  };
  struct skipped_range : released_range {
    unsigned failures = 0;
    /// `never` while its letters are being written.
    steady_time write_at = {};
  };

  void add(released_range range);
  [[nodiscard]] bool is_full() const noexcept;
  /// Reports a failing lookup that holds up fetches, or stops waiting for it.
  void watch_lookup();
  /// Returns whether all letters of the range are written, or their producer is closed.
  bool write_letters(skipped_range& range, bool retries);

  share_context& context_;
  const limit_lookup& limit_;
  abandoned_records& abandoned_;
  std::vector<unchecked_range> unchecked_;
  /// The sum of their `bytes`.
  std::size_t bytes_ = 0;
  std::vector<skipped_range> skipped_;
  error first_unknown_;
  std::int64_t unknown_spans_ = 0;
  bool is_writing_ = false;
  bool has_reported_pause_ = false;
  /// Until when closing waits for the limit, and whether that has passed.
  steady_time close_by_ = never;
  bool is_late_ = false;
};

}  // namespace kafka::client
