// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "cli/commands/consume/consume_options.hpp"
#include "cli/commands/topics/hot_keys.hpp"
#include "cli/session/histogram.hpp"

namespace kafka::cli {

struct known_partitioner {
  const char* name;
  const char* default_of;
  std::int32_t (*partition_of)(bytes_view key, std::int32_t partition_count) noexcept;
};
extern const std::array<known_partitioner, 3> known_partitioners;

/// Counts the records of one topic. Its memory depends only on the number of partitions.
class topic_tally final : public record_sink {
 public:
  using histogram = basic_histogram<8>;
  struct partition_counts {
    std::uint64_t records = 0;
    /// Of keys and values.
    std::uint64_t bytes = 0;
    /// The same without the records that have a null key.
    std::uint64_t keyed_records = 0;
    std::uint64_t keyed_bytes = 0;
    /// A key that hot_keys has evicted counts again.
    std::uint64_t keys = 0;
    std::int64_t batch_end = -1;
  };
  /// A batch counts as a whole, even if the range has only a part of it.
  struct batch_counts {
    std::uint64_t batches = 0;
    std::uint64_t bytes = 0;
    std::uint64_t uncompressed_bytes = 0;
  };

  /// `since`: the time at which reading starts, or -1.
  topic_tally(std::size_t partition_count, timestamp_ms since) : partitions(partition_count), since_(since) {}

  bool write(const record_view& record) override;
  [[nodiscard]] batch_counts all_batches() const noexcept;

  std::vector<partition_counts> partitions;
  std::uint64_t records = 0;
  std::uint64_t bytes = 0;
  std::uint64_t null_keys = 0;
  std::uint64_t tombstones = 0;
  /// Those with a timestamp before the start time.
  std::uint64_t older_records = 0;
  /// -1 if no record has a timestamp.
  timestamp_ms earliest = -1;
  timestamp_ms latest = -1;
  /// Without null keys and values.
  histogram key_sizes;
  histogram value_sizes;
  histogram batch_records;
  histogram batch_sizes;
  std::uint64_t single_batches = 0;
  /// Indexed by kafka::compression.
  std::array<batch_counts, 5> codecs{};
  hot_keys by_records;
  hot_keys by_bytes;
  /// For each of known_partitioners, how many of the checked keys are in the partition that it chooses.
  std::array<std::uint64_t, 3> fitting_keys{};
  std::uint64_t checked_keys = 0;

 private:
  void add_batch(const batch_description& batch, partition_counts& in);
  void add_key(const record_view& record, std::uint64_t size, partition_counts& in);

  timestamp_ms since_;
};

}  // namespace kafka::cli
