// SPDX-License-Identifier: Apache-2.0
// What the threads of a share consumer's user have in common with its machines.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <kafka/acquired_records.hpp>

#include "base/time.hpp"
#include "protocol/records/record_chunk.hpp"

namespace kafka::client {

/// A partition by the id of its topic.
using share_key = std::pair<uuid, std::int32_t>;

/// How long acquired records wait for the user before other members get them.
inline constexpr std::chrono::seconds unshown_timeout_min{2};
/// Of share.delivery.count.limit at brokers.
inline constexpr int default_delivery_limit = 5;
inline constexpr int delivery_limit_min = 2;

/// How many records the user waits for.
struct share_demand {
  std::int32_t records = 0;
  /// Otherwise brokers complete the last batch.
  bool is_exact = false;
  /// How many may be asked for to pass offsets without records, if that is more than `records`.
  std::int32_t records_max = 0;
  /// The demand ends then, and no fetch waits longer.
  steady_time until = never;
  steady_time::duration unshown_timeout = unshown_timeout_min;
  /// From then on, exactly `records_later` are wanted.
  steady_time shrinks_at = never;
  std::int32_t records_later = 0;
};

/// A write of a dead letter that blocked before it failed. The next ones would most likely do the same.
struct letter_pause {
  error failure;
  steady_time until{};
};

/// What all leases of a consumer know of it. Any thread.
struct share_link {
  share_link(std::function<void()> wake_machine, int limit) : wake(std::move(wake_machine)), delivery_limit(limit) {}

  /// Another delivery that may be the last, or 0. A program that leaves the limit at its default may name the group's
  /// real one only as the attempts of its dead letters.
  [[nodiscard]] int possible_limit() const noexcept {
    const int attempts = letter_attempts;
    return delivery_limit == default_delivery_limit && attempts >= delivery_limit_min ? attempts : 0;
  }

  /// Makes the machine take a step.
  const std::function<void()> wake;
  std::atomic<bool> is_closed{false};
  /// A loop ends, or has ended and no poll has followed. Nothing is acquired, and whatever waits is released.
  std::atomic<bool> is_stopping{false};
  /// consumer_config::share_delivery_count_limit.
  const int delivery_limit;
  /// dead_letter_options::attempts; 0 without dead letters.
  std::atomic<int> letter_attempts{0};
  /// The group's delivery limit as a broker has described it; 0 if none was asked, or it would not.
  std::atomic<int> confirmed_limit{0};
  std::mutex pause_mutex;  // guards pause
  letter_pause pause;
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
  retry,       ///< To be released after a delay.
  kept,        ///< A successor of the lease has the record now.
  collected,   ///< The ledger has taken the decision.
  // The ledger leaves the following alone.
  delayed,    ///< The ledger has taken a retry, and holds the lock until its time.
  guarded,    ///< No decision, and one that fails the record will wait for a dead_letter:
  rejecting,  ///< a rejection,
  releasing,  ///< or a release.
};

/// A dead letter that could not be written.
struct unwritten_letter {
  /// Why the record failed.
  std::string reason;
  /// Of the last write.
  error failure;
  /// How many writes in a row have failed; 0 if a pause prevented the last one.
  int writes = 0;
  /// What was left of the letter_pause.
  steady_time::duration pause{};
};

/// Records with consecutive offsets that one fetch has acquired. Deciding takes no lock, and wakes the IO thread only
/// if that would not look soon anyway.
struct share_lease {
  enum class attention : std::uint8_t { quiet, changed, listening };

  /// What the leases of a partition from one response have in common.
  struct origin {
    share_key key;
    std::shared_ptr<const std::string> topic;
    std::shared_ptr<share_link> link;

    [[nodiscard]] topic_partition partition() const { return {*topic, key.second}; }
  };

  share_lease(std::shared_ptr<const origin> its_origin, std::int64_t first, record_chunk records, int delivery_count)
      : from(std::move(its_origin)),
        first_offset(first),
        deliveries(delivery_count),
        attempt(delivery_count),
        states(records.count),
        open(records.count),
        records_(std::move(records)) {}

  /// For those of these records that have no decision. Returns whether there were any.
  bool decide(std::int64_t offset, std::size_t count, acknowledged what) noexcept {
    const bool any = set(offset, count, what);
    if (any) announce();
    return any && !is_given_up;
  }
  /// The same without telling the ledger.
  bool set(std::int64_t offset, std::size_t count, acknowledged what) noexcept {
    bool any = false;
    for (auto* state = states.data() + (offset - first_offset); count > 0; --count, ++state) {
      acknowledged before = state->load(std::memory_order_relaxed);
      if (before == acknowledged::not_yet && state->compare_exchange_strong(before, what)) any = true;
      if (before >= acknowledged::guarded && set_guarded(*state, what)) any = true;
    }
    return any;
  }
  /// Sequentially consistent: either the ledger sees the change after it has set `news`, or this sees what it has set.
  void announce() noexcept {
    if (news != attention::changed && news.exchange(attention::changed) == attention::listening) from->link->wake();
  }
  [[nodiscard]] std::int64_t last_offset() const noexcept { return first_offset + std::ssize(states) - 1; }
  [[nodiscard]] std::atomic<acknowledged>& state_of(std::int64_t offset) noexcept {
    return states[static_cast<std::size_t>(offset - first_offset)];
  }

  /// The user is about to get the records up to this offset. False if they were withdrawn.
  [[nodiscard]] bool show(std::int64_t offset) noexcept {
    const auto count = static_cast<std::size_t>(offset - first_offset) + 1;
    for (std::size_t before = shown_; (before & ~withdrawn) < count;) {
      if ((before & withdrawn) != 0) return false;
      if (shown_.compare_exchange_weak(before, count)) break;
    }
    return true;
  }
  /// Takes back the last show(), which covered these records.
  void unshow(std::int64_t offset, std::size_t count) noexcept;
  /// The first offset that waits for the user; none if all were shown or withdrawn.
  [[nodiscard]] std::optional<std::int64_t> first_unshown() const noexcept {
    const std::size_t count = shown_;
    return count < states.size() ? std::optional(first_offset + static_cast<std::int64_t>(count)) : std::nullopt;
  }
  /// Releases the records that were not shown. The caller tells the ledger.
  void withdraw() noexcept;

  /// Whether a release may skip the records for good. Brokers make the last of three or more deliveries alone.
  [[nodiscard]] bool may_be_last() const noexcept {
    const share_link& link = *from->link;
    return (deliveries >= link.delivery_limit || deliveries == link.possible_limit() ||
            deliveries == link.confirmed_limit) &&
           (states.size() == 1 || deliveries == delivery_limit_min);
  }
  /// Whether nobody should start on the records. If no delivery follows, they are handled without a lock, too.
  [[nodiscard]] bool is_void() const noexcept { return is_lost && !may_be_last(); }

  /// At most `count` records from this offset on; none after forget_records().
  [[nodiscard]] record_chunk records_from(std::int64_t offset, std::size_t count);
  /// Frees the fetched buffer. Every record must have a decision.
  void forget_records();
  /// Moves a record whose state is `before` to a successor, which the user gets after a delay: for the next attempt, or
  /// with `unwritten` for another write. False if the state is another.
  bool keep(std::int64_t offset, acknowledged before, std::optional<unwritten_letter> unwritten);
  [[nodiscard]] std::vector<std::shared_ptr<share_lease>> take_successors();

  const std::shared_ptr<const origin> from;
  const std::int64_t first_offset;
  /// As the broker counts.
  const int deliveries;
  // These three change only in keep(), before another thread sees the lease.
  int attempt;
  bool is_successor = false;
  std::unique_ptr<const unwritten_letter> letter;

  std::vector<std::atomic<acknowledged>> states;
  std::atomic<attention> news{attention::quiet};
  std::atomic<bool> is_lost{false};
  /// Closing has released the open records, and left their states to a dead_letter.
  std::atomic<bool> is_given_up{false};
  std::atomic<bool> is_in_loop{false};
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
  struct delayed_release {
    std::int64_t first = 0;
    std::size_t count = 0;
    steady_time due;
  };
  std::vector<delayed_release> delayed;
  /// The number of their records.
  std::size_t delayed_count = 0;
  /// A later release might not reach the broker before the lock expires.
  steady_time release_by{};
  /// When a successor goes to the user.
  steady_time offer_at = never;
  steady_time withdraw_at = never;

 private:
  static constexpr std::size_t withdrawn = ~(SIZE_MAX >> 1U);

  static bool set_guarded(std::atomic<acknowledged>& state, acknowledged what) noexcept;

  /// How many records the user has got, and the bit `withdrawn`.
  std::atomic<std::size_t> shown_{0};
  std::mutex mutex_;  // guards what follows
  record_chunk records_;
  std::vector<std::shared_ptr<share_lease>> successors_;
};

/// Drops the first records of a chunk.
void skip_records(record_chunk& chunk, std::size_t count);

/// Records on their way to a poll: the last `chunk.count` of their lease.
struct leased_chunk {
  std::shared_ptr<share_lease> lease;
  record_chunk chunk;

  [[nodiscard]] std::int64_t first_offset() const noexcept {
    return lease->last_offset() - static_cast<std::int64_t>(chunk.count) + 1;
  }
};

}  // namespace kafka::client
