// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/partitioner.hpp>
#include <kafka/record.hpp>

#include "base/time.hpp"
#include "client/cluster/cluster_view.hpp"

namespace kafka::client {

/// Chooses the partitions of one topic's records. Thread-safe, without a lock.
class partition_chooser {
 public:
  /// The number of full batches of a partition that wait to be sent; null: all partitions are treated alike.
  using backlog_of = std::function<std::uint32_t(std::int32_t partition)>;

  /// See produce_flow::slowness, for the partition's leader; null: all are equally fast.
  using slowness_of = std::function<steady_time::duration(std::int32_t partition)>;

  /// `available`: the partitions with a leader; must not be empty. `nearby`: those of them to use for records that may
  /// go to any partition; empty: all. `clock` is called once for 64 KiB of records; null: however fast they come, they
  /// change the partition after 64 KiB.
  partition_chooser(const producer_config& config, std::int32_t partition_count, std::vector<std::int32_t> available,
                    backlog_of backlog, std::uint64_t seed, std::vector<std::int32_t> nearby = {},
                    std::function<steady_time()> clock = {}, slowness_of slowness = {});

  struct choice {
    std::int32_t partition = -1;
    /// How many of the records, from the first on, go to this partition.
    std::size_t count = 1;
  };
  /// The partition for the first of these records, which must not be empty: the one that the record names, or else a
  /// chosen one; -1 if none can be chosen (partitioning::manual). A partition from the user or from the user's own
  /// function is returned unchecked. Choosing for several records at once is cheaper if they go to the same partition.
  /// Records for other topics end the count.
  [[nodiscard]] choice choose(std::span<const message> records);
  [[nodiscard]] std::int32_t choose(const message& record) { return choose({&record, 1}).partition; }

 private:
  /// Records without a key stay with one partition until this many bytes have gone there, so that batches fill
  /// (KIP-794). If they come so fast that it takes less than `sticky_time`, they stay until a batch is full.
  static constexpr std::size_t sticky_bytes_max = 64U << 10U;
  static constexpr auto sticky_time = std::chrono::milliseconds(5);
  /// With consistent_random, they also move on after this time, as in librdkafka.
  static constexpr auto random_sticky_time = std::chrono::milliseconds(10);

  [[nodiscard]] std::int32_t choose_one(const message& record);
  /// Whether the record goes to the partition that records without a key currently use.
  [[nodiscard]] bool is_sticky(const message& record) const noexcept;
  [[nodiscard]] choice sticky(std::span<const message> records);
  /// Picks another partition if random_sticky_time is over.
  void move_on_in_time();
  [[nodiscard]] std::int32_t pick();
  /// Decides at random, in favour of partitions whose brokers are about as fast as the fastest.
  [[nodiscard]] bool is_fast_enough(std::int32_t partition, steady_time::duration fastest);
  /// After another 64 KiB: whether the next records go to the same partition.
  [[nodiscard]] bool stays();
  [[nodiscard]] std::uint64_t draw(std::uint64_t bound) noexcept;
  [[nodiscard]] std::int32_t next_of(const std::vector<std::int32_t>& partitions) noexcept;

  partitioning kind_;
  bool adaptive_;
  partition_function custom_;
  std::int32_t count_;
  std::vector<std::int32_t> available_;
  std::vector<std::int32_t> near_;
  backlog_of backlog_;
  slowness_of slowness_;
  std::atomic<std::uint64_t> random_;
  std::atomic<std::int32_t> current_;
  std::atomic<std::size_t> bytes_{0};
  std::function<steady_time()> clock_;
  /// How many times 64 KiB a batch holds, and how many went to the current partition since that time.
  std::size_t batch_shares_;
  std::atomic<std::size_t> shares_{0};
  std::atomic<steady_time::rep> since_{0};
  std::atomic<std::uint32_t> turn_;
};

/// The partitions whose leader is in the producer's rack; none unless rack-aware partitioning is configured (KIP-1123).
[[nodiscard]] std::vector<std::int32_t> partitions_in_rack(const producer_config& config, const cluster_view& cluster,
                                                           const topic_view& topic);

}  // namespace kafka::client
