// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include <kafka/error.hpp>

#include "bench/program/result/result.hpp"

namespace kafka::bench {

/// Counters of records since the start of a run.
struct totals {
  /// Only of flat-out phases. The schedule says what was due in the others.
  std::uint64_t due_flat_out = 0;
  std::uint64_t acknowledged = 0;
  std::uint64_t failed = 0;
  std::uint64_t unsent = 0;
  std::uint64_t read = 0;
  /// Records that groups have passed without reading them. Not all of them were acknowledged.
  std::uint64_t skipped = 0;
  /// Of the batches that were sent and have an outcome.
  std::uint64_t batch_bytes = 0;

  totals& operator+=(const totals& other) noexcept {
    due_flat_out += other.due_flat_out;
    acknowledged += other.acknowledged;
    failed += other.failed;
    unsent += other.unsent;
    read += other.read;
    skipped += other.skipped;
    batch_bytes += other.batch_bytes;
    return *this;
  }
};

/// What the clients of one thread have seen since the last tally.
struct tally {
  /// By index. They have only the members that clients can know.
  std::map<std::size_t, phase> phases = {};
  /// Only repeated, out_of_order, truncated and foreign.
  accounts records = {};
  std::uint64_t read_too_early = 0;
  std::map<std::string, error_count> errors = {};
  /// The first error that no retry fixes.
  error fatal = {};

  /// These count since the start.
  bench::totals totals = {};
  double cpu_seconds = 0;
  /// Summed over the producers.
  double blocked_seconds = 0;
  std::int64_t time = 0;
};

}  // namespace kafka::bench
