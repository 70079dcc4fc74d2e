// SPDX-License-Identifier: Apache-2.0
// Which records were written and read. Each producer numbers its records per partition, so that in a healthy run one
// range describes all that a group has read of them.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

namespace kafka::bench {

struct number_range {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;  ///< excluded

  friend bool operator==(const number_range&, const number_range&) = default;
};

/// A set of numbers in limited memory. Beyond `ranges_max` ranges, it fills its lowest gap.
class number_set {
 public:
  static constexpr std::size_t ranges_max = 1024;

  /// Returns how many of the numbers were in the set already.
  std::uint64_t add(number_range added);
  /// The same for one number. Allocates nothing if it follows the highest one.
  bool add(std::uint64_t number) {
    if (number != last_.end) return add({number, number + 1}) != 0;
    ++last_.end;
    return false;
  }

  /// The highest number plus one, or 0.
  [[nodiscard]] std::uint64_t end() const noexcept { return last_.end; }
  /// In ascending order.
  [[nodiscard]] std::vector<number_range> ranges() const;
  /// How many numbers are in the set only because their gap was filled.
  std::uint64_t filled = 0;

  friend bool operator==(const number_set&, const number_set&) = default;

 private:
  std::vector<number_range> earlier_;
  number_range last_;
};

/// The records of one producer in one partition.
struct stream_id {
  std::uint32_t topic = 0;
  std::uint32_t partition = 0;
  std::uint32_t producer = 0;

  friend auto operator<=>(const stream_id&, const stream_id&) = default;
};

struct stream_entry {
  /// The producer numbered its records from 0 to sent - 1. All but `failed` were acknowledged.
  std::uint64_t sent = 0;
  number_set failed = {};
  /// By group.
  std::map<std::uint32_t, number_set> read = {};
};

/// What happened to the records of a run, including the warm-up. Each group counts for itself from `read` on.
struct accounts {
  /// due = acknowledged + failed + unsent
  std::uint64_t due = 0;
  std::uint64_t acknowledged = 0;
  /// With an error, or without a response at the end. They may be in the log anyway.
  std::uint64_t failed = 0;
  /// Still waiting for the producer when their phase was given up.
  std::uint64_t unsent = 0;

  /// Different records.
  std::uint64_t read = 0;
  /// Acknowledged, but not read, although the group has read past their place.
  std::uint64_t lost = 0;
  /// Acknowledged, and the group had not reached them at the end.
  std::uint64_t unread = 0;
  std::uint64_t repeated = 0;
  /// In the log after a later record of the same producer.
  std::uint64_t out_of_order = 0;
  /// Read, and then removed from the end of the log.
  std::uint64_t truncated = 0;
  /// Written by something else than this run.
  std::uint64_t foreign = 0;
  /// False if a number_set was full. `lost` and `repeated` are estimates then.
  bool exact = true;

  /// Adds the counts, except for `lost` and `unread`, which only a whole ledger can tell.
  void add(const accounts& other);

  friend bool operator==(const accounts&, const accounts&) = default;
};

struct ledger {
  /// A group has read this partition to its end, after the last record was written.
  struct finished_partition {
    std::uint32_t topic = 0;
    std::uint32_t partition = 0;
    std::uint32_t group = 0;

    friend auto operator<=>(const finished_partition&, const finished_partition&) = default;
  };

  std::map<stream_id, stream_entry> streams = {};
  std::vector<finished_partition> finished = {};

  /// Adds the ledger of another process. Returns how many records both have read for the same group.
  std::uint64_t merge(const ledger& other);
  /// Sets `lost`, `unread` and `exact`. Needs the ledgers of all processes.
  void settle(std::uint32_t groups, accounts& into) const;
};

}  // namespace kafka::bench
