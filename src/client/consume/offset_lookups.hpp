// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/types.hpp>

#include "base/time.hpp"
#include "client/cluster/wire.hpp"
#include "client/consume/consume_messages.hpp"
#include "group/offsets.hpp"

namespace kafka::client {

/// Everything that waits for committed offsets: calls of the user, partitions that the group has assigned, and manually
/// assigned partitions that start at the group's offset. Pure.
///
/// What always holds:
/// - A look-up sees this consumer's earlier commits. It is requested only when those of its partition have completed,
///   and ignores responses to requests that were sent before. Later commits do not delay it.
/// - Look-ups of one partition are independent: cancelling one affects no other.
/// - Only calls fail. A partition needs to know where to start, so its request is repeated after any error.
class offset_lookups {
 public:
  using positions = group::offsets::positions;
  using result = completed_lookup;

  explicit offset_lookups(group::offsets& offsets) : offsets_(offsets) {}

  /// take_results() returns the offsets; at `deadline`, those that are known.
  void add_call(operation_id operation, const std::set<topic_partition>& partitions, steady_time deadline);
  void cancel_call(operation_id operation);
  /// receive() returns the offset.
  void add_assigned(const topic_partition& partition) { assigned_[partition] = start(); }
  /// False if the partition does not wait for its offset.
  bool cancel_assigned(const topic_partition& partition);
  /// take_manual() returns the offset.
  void add_manual(const topic_partition& partition) { manual_[partition] = start(); }
  void cancel_manual();
  /// The responses so far do not count for manually assigned partitions.
  void repeat_manual() {
    for (auto& [where, one] : manual_) one = start();
  }
  void fail_calls(const error& why);

  /// Requests the offsets that wait for no commit any more.
  void request();
  /// Handles the responses that have arrived. Returns the offsets of assigned partitions; -1: none is committed.
  [[nodiscard]] positions receive();
  /// Fails the calls whose deadline has passed. `cause`: what has failed meanwhile, if anything.
  void expire(steady_time now, const error& cause);
  [[nodiscard]] steady_time deadline() const;

  [[nodiscard]] std::vector<result> take_results() { return std::exchange(results_, {}); }
  [[nodiscard]] positions take_manual() { return std::exchange(manual_found_, {}); }
  /// How many partitions cannot be read yet.
  [[nodiscard]] std::size_t partitions_waiting() const noexcept { return assigned_.size() + manual_.size(); }
  /// Those partitions.
  [[nodiscard]] std::vector<topic_partition> waiting() const;
  /// Whether a look-up waited for a commit at the last request().
  [[nodiscard]] bool waits_for_commit() const noexcept { return has_unrequested_; }

 private:
  struct lookup {
    /// The number of the last commit before it.
    std::uint64_t last_commit = 0;
    /// The number of the first OffsetFetch whose response counts; none while it waits for a commit.
    std::uint64_t first_fetch = unrequested;
  };
  static constexpr std::uint64_t unrequested = UINT64_MAX;
  using lookups = std::map<topic_partition, lookup>;
  struct call {
    operation_id operation = 0;
    lookups missing;
    positions found;
    steady_time deadline = never;
  };

  [[nodiscard]] lookup start() noexcept;
  /// Moves what the response has for `waiting` to `out`. Returns the partitions for which it has an error.
  static std::vector<topic_partition> collect(const group::offsets::found& response, lookups& waiting, positions& out);
  void finish(call& one, error failure);
  /// Stops requesting the offset, unless another look-up needs it.
  void release(const topic_partition& partition);

  group::offsets& offsets_;
  std::vector<call> calls_;
  lookups assigned_;
  lookups manual_;
  bool has_unrequested_ = false;
  std::vector<result> results_;
  positions manual_found_;
};

}  // namespace kafka::client
