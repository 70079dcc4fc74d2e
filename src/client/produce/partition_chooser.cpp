// SPDX-License-Identifier: Apache-2.0
#include "client/produce/partition_chooser.hpp"

#include <algorithm>
#include <utility>

#include "base/backoff.hpp"

namespace kafka::client {
namespace {

/// With ignore_keys, a partitioner that uses keys treats all records as if they had none.
partitioning effective(const producer_config& config) noexcept {
  const bool goes_by_key = config.partitioner == partitioning::murmur2_uniform ||
                           config.partitioner == partitioning::consistent_random ||
                           config.partitioner == partitioning::consistent;
  return config.ignore_keys && goes_by_key ? partitioning::uniform : config.partitioner;
}

/// Most callers use one text for all their records.
bool has_same_topic(const message& left, const message& right) noexcept {
  return left.topic.size() == right.topic.size() &&
         (left.topic.data() == right.topic.data() || left.topic == right.topic);
}

}  // namespace

partition_chooser::partition_chooser(const producer_config& config, std::int32_t partition_count,
                                     std::vector<std::int32_t> available, backlog_of backlog, std::uint64_t seed,
                                     std::vector<std::int32_t> nearby, std::function<steady_time()> clock,
                                     slowness_of slowness)
    : kind_(effective(config)),
      adaptive_(config.adaptive_partitioning),
      custom_(config.custom_partitioner),
      count_(partition_count),
      available_(std::move(available)),
      near_(nearby.empty() ? available_ : std::move(nearby)),
      backlog_(std::move(backlog)),
      slowness_(std::move(slowness)),
      random_(seed),
      current_(0),
      clock_(std::move(clock)),
      batch_shares_(config.batch_bytes_max / sticky_bytes_max),
      turn_(static_cast<std::uint32_t>(seed >> 32U)) {
  current_.store(pick(), std::memory_order_relaxed);
  if (clock_) since_ = clock_().time_since_epoch().count();
}

std::uint64_t partition_chooser::draw(std::uint64_t bound) noexcept {
  // Each draw is the first value of a generator that is seeded from a shared counter, so threads do not wait.
  return random_source(random_.fetch_add(0x9E3779B97F4A7C15U, std::memory_order_relaxed)).below(bound);
}

std::int32_t partition_chooser::next_of(const std::vector<std::int32_t>& partitions) noexcept {
  return partitions[turn_.fetch_add(1, std::memory_order_relaxed) % partitions.size()];
}

bool partition_chooser::stays() {
  if (!clock_) return false;
  const steady_time::rep now = clock_().time_since_epoch().count();
  const std::size_t shares = shares_.load(std::memory_order_relaxed) + 1;
  const bool is_fast = now - since_.load(std::memory_order_relaxed) < steady_time::duration(sticky_time).count();
  const bool out = is_fast && shares < batch_shares_;
  shares_.store(out ? shares : 0, std::memory_order_relaxed);
  if (!out) since_.store(now, std::memory_order_relaxed);
  return out;
}

void partition_chooser::move_on_in_time() {
  const steady_time::rep now = clock_().time_since_epoch().count();
  steady_time::rep since = since_.load(std::memory_order_relaxed);
  if (now - since < steady_time::duration(random_sticky_time).count()) return;
  if (!since_.compare_exchange_strong(since, now, std::memory_order_relaxed)) return;
  current_.store(pick(), std::memory_order_relaxed);
  bytes_.store(0, std::memory_order_relaxed);
  shares_.store(0, std::memory_order_relaxed);
}

bool partition_chooser::is_fast_enough(std::int32_t partition, steady_time::duration fastest) {
  // Differences of much less than this do not matter.
  constexpr steady_time::duration tolerance = std::chrono::milliseconds(50);
  // Only records show that a broker has recovered.
  constexpr int turns_skipped_max = 32;
  if (!slowness_) return true;
  const steady_time::duration best = fastest + tolerance;
  const steady_time::duration own = std::min(slowness_(partition) + tolerance, turns_skipped_max * best);
  return own <= best || std::cmp_less(draw(static_cast<std::uint64_t>(own.count())), best.count());
}

std::int32_t partition_chooser::pick() {
  // Partitions take turns. With batches of a megabyte, random choices would leave some empty for a long time.
  if (!adaptive_ || !backlog_) return next_of(near_);
  std::uint32_t shortest = UINT32_MAX, longest = 0;
  auto fastest = steady_time::duration::max();
  for (const std::int32_t partition : near_) {
    if (slowness_) fastest = std::min(fastest, slowness_(partition));
    const std::uint32_t backlog = backlog_(partition);
    shortest = std::min(shortest, backlog);
    longest = std::max(longest, backlog);
  }
  // A partition's weight is one plus the difference between the longest backlog and its own, and it uses its turn with
  // a probability in proportion to that. Backlogs change while they are read; that can only make the choice less even.
  for (std::size_t left = near_.size(); left > 1; --left) {
    const std::int32_t partition = next_of(near_);
    if (draw(std::uint64_t{1} + longest - shortest) <= longest - std::min(longest, backlog_(partition)) &&
        is_fast_enough(partition, fastest))
      return partition;
  }
  return next_of(near_);
}

bool partition_chooser::is_sticky(const message& record) const noexcept {
  if (record.partition || custom_) return false;
  switch (kind_) {
    case partitioning::murmur2_uniform:
      return record.key.is_null();
    case partitioning::consistent_random:
      return record.key.empty();
    default:
      return kind_ == partitioning::uniform;
  }
}

partition_chooser::choice partition_chooser::sticky(std::span<const message> records) {
  std::size_t bytes = 0;
  std::size_t count = 0;
  const std::size_t before = bytes_.load(std::memory_order_relaxed);
  const std::size_t room = before < sticky_bytes_max ? sticky_bytes_max - before : 1;
  do {
    const message& record = records[count++];
    bytes += record.key.size() + record.value.size() + 16;
    for (const bytes_view piece : record.value_pieces) bytes += piece.size();
  } while (bytes < room && count < records.size() && is_sticky(records[count]) &&
           has_same_topic(records[count], records.front()));
  // Records that come fast pay for the clock only once per KiB.
  constexpr std::size_t kib = 1024;
  if (kind_ == partitioning::consistent_random && clock_ && (before < kib || before / kib != (before + bytes) / kib))
    move_on_in_time();
  const std::int32_t chosen = current_.load(std::memory_order_relaxed);
  const std::size_t then = bytes_.fetch_add(bytes, std::memory_order_relaxed);
  // If several threads pass the limit together, only the one that crossed it picks the next partition.
  if (then < sticky_bytes_max && then + bytes >= sticky_bytes_max) {
    if (!stays()) current_.store(pick(), std::memory_order_relaxed);
    bytes_.store(0, std::memory_order_relaxed);
  }
  return {chosen, count};
}

partition_chooser::choice partition_chooser::choose(std::span<const message> records) {
  const message& first = records.front();
  if (is_sticky(first)) return sticky(records);
  if (!first.partition) return {choose_one(first), 1};
  std::size_t count = 1;
  while (count < records.size() && records[count].partition == first.partition && has_same_topic(records[count], first))
    ++count;
  return {*first.partition, count};
}

std::int32_t partition_chooser::choose_one(const message& record) {
  if (custom_) return custom_(record, count_, available_);
  switch (kind_) {
    case partitioning::murmur2_uniform:
      return murmur2_partition(record.key, count_);
    case partitioning::consistent_random:
    case partitioning::consistent:
      return crc32_partition(record.key, count_);
    case partitioning::round_robin:
      return next_of(available_);
    case partitioning::random:
      return available_[static_cast<std::size_t>(draw(available_.size()))];
    case partitioning::uniform:
    case partitioning::manual:
      break;
  }
  return -1;
}

std::vector<std::int32_t> partitions_in_rack(const producer_config& config, const cluster_view& cluster,
                                             const topic_view& topic) {
  std::vector<std::int32_t> nearby;
  if (!config.rack_aware_partitioning || config.client_rack.empty() || !cluster.racks) return nearby;
  for (std::size_t index = 0; index < topic.partitions.size(); ++index) {
    const auto rack = cluster.racks->find(topic.partitions[index].leader);
    if (rack != cluster.racks->end() && rack->second == config.client_rack)
      nearby.push_back(static_cast<std::int32_t>(index));
  }
  return nearby;
}

}  // namespace kafka::client
