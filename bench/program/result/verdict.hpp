// SPDX-License-Identifier: Apache-2.0
// What the figures of a run mean.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bench/program/result/result.hpp"

namespace kafka::bench {

struct named_percentile {
  std::string_view name;
  double share;
};

/// The percentiles that summaries show.
inline constexpr std::array<named_percentile, 6> shown_percentiles{
    {{"p50", 0.5}, {"p90", 0.9}, {"p99", 0.99}, {"p99.9", 0.999}, {"p99.99", 0.9999}, {"max", 1}}};

/// The latency in seconds over all records that were due in the phase. Nothing if the percentile is among the records
/// that never got there, or if none was due.
[[nodiscard]] std::optional<double> seconds_until_acknowledged(const phase& of, double share);
[[nodiscard]] std::optional<double> seconds_until_read(const run_result& run, const phase& of, double share);
/// `12.5 ms`; `never` for nothing.
[[nodiscard]] std::string latency_text(std::optional<double> seconds);

/// Records per second during the phase. The read rate is the sum over the groups.
[[nodiscard]] double acknowledged_rate(const phase& of);
[[nodiscard]] double read_rate(const phase& of);
/// The bytes of keys, values and headers, divided by those of their batches. Nothing without compression.
[[nodiscard]] std::optional<double> compression_ratio(const run_result& run, const phase& of);
/// The facts that are known, such as `replication factor 3`.
[[nodiscard]] std::vector<std::string> cluster_texts(const cluster_facts& cluster);
/// `50,000 records/s (51.2 MB/s)`.
[[nodiscard]] std::string rate_text(const run_result& run, double records_per_second);
/// `p99 until read`.
[[nodiscard]] std::string limit_name(const run_result& run, const latency_limit& limit);

/// The acknowledged records of the phase that were not read, summed over the groups.
[[nodiscard]] std::uint64_t never_read(const run_result& run, const phase& of);

/// Whether every record of the phase got through, and neither producers nor consumers were falling behind at its end.
/// Flat out, only consumers can fall behind.
[[nodiscard]] bool is_sustained(const run_result& run, const phase& of);
[[nodiscard]] bool is_within_limits(const run_result& run, const phase& of);
/// Whether it is sustained and within the latency limits.
[[nodiscard]] bool is_acceptable(const run_result& run, const phase& of);
/// Why a phase is not acceptable, for a table.
[[nodiscard]] std::string rejection_text(const run_result& run, const phase& of);

struct verdict {
  bool sustained = false;
  /// Sustained, within all limits, not ended early, and no record failed or was lost. Decides the exit code.
  bool passed = false;
  /// The answer, in a sentence.
  std::string headline = {};
  /// What was seen, a sentence each. They may contain texts of brokers.
  std::vector<std::string> findings = {};
};

[[nodiscard]] verdict judge(const run_result& run);

}  // namespace kafka::bench
