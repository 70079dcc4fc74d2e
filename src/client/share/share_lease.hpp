// SPDX-License-Identifier: Apache-2.0
// What the threads of a share consumer's user have in common with its machines.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <kafka/acquired_records.hpp>

#include "base/time.hpp"
#include "protocol/records/record_chunk.hpp"

namespace kafka::client {

/// A partition by the id of its topic.
using share_key = std::pair<uuid, std::int32_t>;

/// How many records the user waits for.
struct share_demand {
  std::int32_t records = 0;
  /// Otherwise brokers complete the last batch.
  bool is_exact = false;
};

/// What is said of an acquired offset. The numbers of the user's decisions are those of kafka::decision.
enum class acknowledged : std::uint8_t {
  not_yet,
  accept,
  release,
  reject,
  renew,
  gap,         ///< There is no record.
  unused,      ///< Released, because nobody decided.
  unreadable,  ///< Rejected, because the batch is corrupt.
  collected,   ///< The ledger has taken the decision.
};

/// Records with consecutive offsets that one fetch has acquired. Deciding takes no lock, and wakes the IO thread only
/// if that would not look soon anyway.
struct share_lease {
  enum class attention : std::uint8_t { quiet, changed, listening };

  /// What the leases of a partition from one response have in common.
  struct origin {
    share_key key;
    std::shared_ptr<const std::string> topic;
    /// Makes the machine take a step. Any thread.
    std::function<void()> wake;

    [[nodiscard]] topic_partition partition() const { return {*topic, key.second}; }
  };

  share_lease(std::shared_ptr<const origin> its_origin, std::int64_t first, std::size_t count, int its_attempt)
      : from(std::move(its_origin)), first_offset(first), attempt(its_attempt), states(count), open(count) {}

  /// For those of these records that have no decision. Returns whether there were any.
  bool decide(std::int64_t offset, std::size_t count, acknowledged what) noexcept {
    bool any = false;
    for (auto* state = states.data() + (offset - first_offset); count > 0; --count, ++state) {
      acknowledged before = state->load(std::memory_order_relaxed);
      if (before == acknowledged::not_yet && state->compare_exchange_strong(before, what)) any = true;
    }
    if (any) announce();
    return any;
  }
  /// Sequentially consistent: either the ledger sees the change after it has set `news`, or this sees what it has set.
  void announce() noexcept {
    if (news != attention::changed && news.exchange(attention::changed) == attention::listening) from->wake();
  }
  [[nodiscard]] std::int64_t last_offset() const noexcept { return first_offset + std::ssize(states) - 1; }

  const std::shared_ptr<const origin> from;
  const std::int64_t first_offset;
  const int attempt;
  std::vector<std::atomic<acknowledged>> states;
  std::atomic<attention> news{attention::quiet};
  std::atomic<bool> is_lost{false};
  /// The user's code has got its last record.
  std::atomic<bool> is_in_hand{false};
  std::atomic<bool> wants_renewal{false};

  // Only the ledger uses what follows.

  /// How many states are not collected.
  std::size_t open;
  steady_time expires{};
  steady_time renew_at = never;
  steady_time in_hand_since = never;
  /// The user has asked for the renewal that is under way.
  bool reports_renewal = false;
  error why_lost;
};

/// Records on their way to a poll: the last `chunk.count` of their lease.
struct leased_chunk {
  std::shared_ptr<share_lease> lease;
  record_chunk chunk;

  [[nodiscard]] std::int64_t first_offset() const noexcept {
    return lease->last_offset() - static_cast<std::int64_t>(chunk.count) + 1;
  }
};

}  // namespace kafka::client
