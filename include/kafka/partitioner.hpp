// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <span>

#include <kafka/language.hpp>
#include <kafka/record.hpp>
#include <kafka/types.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// How to choose the partition of a record that does not name one. All producers of a topic with keys should use the
/// same method, otherwise records with equal keys go to different partitions.
enum class partitioning : std::uint8_t {
  /// As in Java. With a key: murmur2 of the key. Without a key: batches are spread evenly over the partitions, with
  /// fewer for partitions whose brokers are slow (KIP-794). An empty key is a key.
  murmur2_uniform,
  /// As librdkafka's default. With a key: CRC32 of the key. Without a key or with an empty one: random. Use it when
  /// migrating from librdkafka.
  consistent_random,
  /// As librdkafka's `consistent`: CRC32 of the key. A missing key counts as an empty one.
  consistent,
  /// Ignores keys: all records are distributed as murmur2_uniform distributes those without a key.
  uniform,
  /// Each partition in turn. Batches fill more slowly than with uniform.
  round_robin,
  /// A random partition for each record.
  random,
  /// Accepts only records that name their partition.
  manual,
};

/// The application's own partitioner. Returns the partition, in [0, partition_count), for a record that does not name
/// one. `available` lists the partitions that have a leader; it is never empty. The sending threads call it, several at
/// the same time if several send. It must not block or throw. If the partition is out of range, the record fails with
/// invalid_argument.
using partition_function = std::function<std::int32_t(const message& record, std::int32_t partition_count,
                                                      std::span<const std::int32_t> available)>;

/// The partition, in [0, partition_count), that Kafka's Java producer chooses for this key: murmur2 of the key with the
/// sign bit cleared, modulo the count. `partition_count` must be positive; `key` must not be null.
[[nodiscard]] std::int32_t murmur2_partition(bytes_view key, std::int32_t partition_count) noexcept;

/// The partition that librdkafka's `consistent` chooses: CRC32 (as in zlib) of the key, modulo the count. A null key
/// counts as an empty one. `partition_count` must be positive.
[[nodiscard]] std::int32_t crc32_partition(bytes_view key, std::int32_t partition_count) noexcept;

}  // namespace kafka
KAFKA_END_EXPORTS
