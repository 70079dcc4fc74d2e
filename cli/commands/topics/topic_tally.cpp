// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/topics/topic_tally.hpp"

#include <algorithm>

#include <kafka/partitioner.hpp>

#include "base/fnv1a.hpp"

namespace kafka::cli {
namespace {

std::int32_t fnv1a_partition(bytes_view key, std::int32_t partition_count) noexcept {
  const std::int32_t rest = static_cast<std::int32_t>(fnv1a_32(key.view())) % partition_count;
  return rest < 0 ? -rest : rest;
}

}  // namespace

const std::array<known_partitioner, 3> known_partitioners{{{"murmur2", "Java and kafka-cli", murmur2_partition},
                                                           {"crc32", "librdkafka", crc32_partition},
                                                           {"fnv1a", "sarama", fnv1a_partition}}};

bool topic_tally::write(const record_view& record) {
  partition_counts& in = partitions.at(static_cast<std::size_t>(record.partition()));
  const std::uint64_t size = record.key().size() + record.value().size();
  ++in.records;
  ++records;
  in.bytes += size;
  bytes += size;
  if (record.offset() > in.batch_end) add_batch(record.batch(), in);
  if (const timestamp_ms time = record.timestamp(); time >= 0) {
    if (earliest < 0 || time < earliest) earliest = time;
    latest = std::max(latest, time);
    if (time < since_) ++older_records;
  }
  if (record.value().is_null()) {
    ++tombstones;
  } else {
    value_sizes.add(static_cast<std::int64_t>(record.value().size()));
  }
  if (record.key().is_null()) {
    ++null_keys;
  } else {
    add_key(record, size, in);
  }
  return true;
}

void topic_tally::add_batch(const batch_description& batch, partition_counts& in) {
  in.batch_end = batch.last_offset;
  batch_records.add(batch.record_count);
  batch_sizes.add(batch.bytes);
  if (batch.record_count == 1) ++single_batches;
  batch_counts& of = codecs.at(static_cast<std::size_t>(batch.codec));
  ++of.batches;
  of.bytes += batch.bytes;
  of.uncompressed_bytes += batch.uncompressed_bytes;
}

void topic_tally::add_key(const record_view& record, std::uint64_t size, partition_counts& in) {
  const std::string_view key = record.key().view();
  ++in.keyed_records;
  in.keyed_bytes += size;
  key_sizes.add(std::ssize(key));
  const std::size_t hash = hot_keys::hash_of(record.partition(), key);
  by_bytes.add(hash, record.partition(), record.offset(), key, size);
  if (!by_records.add(hash, record.partition(), record.offset(), key, 1)) return;
  ++in.keys;
  // Only new keys are checked, because a hot one may fit by chance. librdkafka sends empty keys anywhere.
  if (key.empty()) return;
  // Three more hashes of every key would cost as much as reading. The prime avoids the periods of generated keys.
  if (in.keys > 1000 && in.keys % 31 != 0) return;
  ++checked_keys;
  for (std::size_t at = 0; at < known_partitioners.size(); ++at) {
    if (known_partitioners[at].partition_of(record.key(), static_cast<std::int32_t>(partitions.size())) ==
        record.partition())
      ++fitting_keys[at];
  }
}

topic_tally::batch_counts topic_tally::all_batches() const noexcept {
  batch_counts sum;
  for (const batch_counts& each : codecs) {
    sum.batches += each.batches;
    sum.bytes += each.bytes;
    sum.uncompressed_bytes += each.uncompressed_bytes;
  }
  return sum;
}

}  // namespace kafka::cli
