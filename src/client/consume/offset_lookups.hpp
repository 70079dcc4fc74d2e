// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/types.hpp>

#include "base/time.hpp"
#include "base/timed_list.hpp"
#include "client/cluster/wire.hpp"
#include "client/consume/consume_messages.hpp"
#include "group/offsets.hpp"

namespace kafka::client {

/// Everything that waits for committed offsets: calls of the user, partitions that the group has assigned, and manually
/// assigned partitions that start at the group's offset. Pure.
///
/// What always holds:
/// - A look-up sees this consumer's earlier commits. It is requested only when the earlier commits of its partition
///   have completed, and ignores the responses to requests that were sent before then. Later commits do not delay it.
/// - Look-ups of one partition are independent: cancelling one affects no other.
/// - Only the look-ups of calls fail. An assigned partition needs to know where to start, so its request is repeated
///   after any error.
class offset_lookups {
 public:
  using positions = group::offsets::positions;
  using result = completed_lookup;

  explicit offset_lookups(group::offsets& offsets) : offsets_(offsets) {}

  /// Starts a look-up for a call. take_results() returns the offsets or, at `deadline`, an error with the offsets that
  /// are known by then.
  void add_call(operation_id operation, const std::set<topic_partition>& partitions, steady_time deadline);
  void cancel_call(operation_id operation);
  /// Starts a look-up for a partition that the group has assigned. receive() returns the offset.
  void add_assigned(const topic_partition& partition) { assigned_[partition] = start(); }
  /// Returns false if the partition was not waiting for its offset.
  bool cancel_assigned(const topic_partition& partition);
  /// Starts a look-up for a manually assigned partition. take_manual() returns the offset.
  void add_manual(const topic_partition& partition) { manual_[partition] = start(); }
  void cancel_manual();
  /// Restarts the pending look-ups of manually assigned partitions, so that they ignore the responses to earlier
  /// requests.
  void repeat_manual() {
    for (auto& [where, one] : manual_) one = start();
  }
  void fail_calls(const error& why);

  /// Requests the offsets of the look-ups that are no longer waiting for a commit.
  void request();
  /// Handles the responses that have arrived. Returns the offsets of assigned partitions; -1: none is committed.
  [[nodiscard]] positions receive();
  /// Fails the calls whose deadline has passed. `cause`: what has failed meanwhile, if anything.
  void expire(steady_time now, const error& cause);
  [[nodiscard]] steady_time deadline() const noexcept { return calls_.deadline(); }

  [[nodiscard]] std::vector<result> take_results() { return std::exchange(results_, {}); }
  [[nodiscard]] positions take_manual() { return std::exchange(manual_found_, {}); }
  /// How many partitions cannot be read yet, because they are waiting for their committed offsets.
  [[nodiscard]] std::size_t partitions_waiting() const noexcept { return assigned_.size() + manual_.size(); }
  /// The partitions that cannot be read yet, because they are waiting for their committed offsets.
  [[nodiscard]] std::vector<topic_partition> waiting() const;
  /// Whether a look-up waited for a commit at the last request().
  [[nodiscard]] bool waits_for_commit() const noexcept { return has_unrequested_; }

 private:
  struct lookup {
    /// The number of the last commit that was requested before this look-up.
    std::uint64_t last_commit = 0;
    /// The number of the first OffsetFetch whose response counts; `unrequested` while the look-up waits for a commit.
    std::uint64_t first_fetch = unrequested;
  };
  static constexpr std::uint64_t unrequested = UINT64_MAX;
  using lookups = std::map<topic_partition, lookup>;
  struct call {
    operation_id operation = 0;
    lookups missing;
    positions found;
  };
  /// For each partition, the calls that wait for it, ordered by a number of their look-ups. No set is empty.
  using call_index = std::map<topic_partition, std::set<std::pair<std::uint64_t, operation_id>>>;

  [[nodiscard]] lookup start() noexcept;
  /// Moves the offsets that the response has for the partitions in `waiting` to `out`, and removes their look-ups.
  /// Returns the waiting partitions for which the response has an error.
  static std::vector<topic_partition> collect(const group::offsets::found& response, lookups& waiting, positions& out);
  /// Gives the response to the calls for which it counts.
  void answer_calls(const group::offsets::found& response);
  /// Removes a look-up of a call from its index.
  void unlist(operation_id operation, const topic_partition& partition, const lookup& which);
  void finish(operation_id operation, error failure);
  /// Stops requesting the offset, unless another look-up needs it.
  void release(const topic_partition& partition);

  group::offsets& offsets_;
  timed_list<call> calls_;
  call_index unrequested_calls_;  // by last_commit
  call_index requested_calls_;    // by first_fetch
  lookups assigned_;
  lookups manual_;
  bool has_unrequested_ = false;
  /// offsets::commit_ends() at the last request(), unless a look-up has started or ended since.
  std::optional<std::uint64_t> checked_at_;
  std::vector<result> results_;
  positions manual_found_;
};

}  // namespace kafka::client
