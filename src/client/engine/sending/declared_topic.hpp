// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/record.hpp>

#include "client/engine/sending/waiting_records.hpp"
#include "client/produce/accumulator.hpp"

namespace kafka::client {

/// A topic with its own settings and partitioner, as librdkafka's API has them. Each of its records carries a
/// record_note, from which the delivery report is built. The object lives as long as its producer_engine.
class declared_topic {
 public:
  /// The accumulator's queues for a topic, indexed by partition number.
  using queue_list = std::vector<accumulator::queue*>;
  /// Chooses the partition for a record that does not specify one. The record fails if the returned partition does not
  /// exist. Called without a lock: on the sending thread, or on the strand if the record had to wait for metadata. Must
  /// not throw.
  using partitioner = std::function<std::int32_t(const message&, const record_note&, const queue_list&)>;

  declared_topic(std::string name, const topic_settings& settings, partitioner choose)
      : name_(std::move(name)), settings_(settings), choose_(std::move(choose)) {}

  [[nodiscard]] const std::string& name() const noexcept { return name_; }
  /// The partition's queue. Null unless the topic is known to have this partition. Thread-safe.
  [[nodiscard]] accumulator::queue* queue_of(std::int32_t partition) const noexcept {
    const queue_list* const all = known_.load(std::memory_order_acquire);
    return all ? queue_in(*all, partition) : nullptr;
  }
  /// The queues of all partitions. Null while the topic is not in the metadata, or failure() is set. Thread-safe.
  [[nodiscard]] const queue_list* known_queues() const noexcept { return known_.load(std::memory_order_acquire); }
  /// Like known_queues(), but also null while records of the topic are waiting, so that new records cannot overtake
  /// them.
  [[nodiscard]] const queue_list* open_queues() const noexcept { return open_.load(std::memory_order_acquire); }
  /// The queue of the record's partition, or null if that partition does not exist. Calls the partitioner unless the
  /// record specifies its partition.
  [[nodiscard]] accumulator::queue* queue_for(const message& record, const record_note& note,
                                              const queue_list& all) const {
    return queue_in(all, record.partition ? *record.partition : choose_(record, note, all));
  }
  /// The error for a record for which queue_for() has returned null.
  [[nodiscard]] error unknown_partition(const queue_list& all) const;
  /// Why the topic accepts no records, if that is the case. Call it with the engine's lock held.
  [[nodiscard]] const error& failure() const noexcept { return failure_; }

 private:
  friend class declared_topics;

  [[nodiscard]] static accumulator::queue* queue_in(const queue_list& all, std::int32_t partition) noexcept {
    const auto index = static_cast<std::size_t>(partition);
    return index < all.size() ? all[index] : nullptr;
  }

  const std::string name_;
  const topic_settings settings_;
  const partitioner choose_;

  // Written with the engine's lock held, and read without it.
  std::atomic<const queue_list*> known_{nullptr};
  std::atomic<const queue_list*> open_{nullptr};

  // Guarded by the engine's lock.
  /// One list for each partition count that the topic has had. Old lists are kept, because a sending thread may still
  /// be reading one.
  std::deque<queue_list> lists_;
  /// Why records are not accepted: brokers reject the topic, or have reported for too long that it does not exist.
  error failure_;
  /// A send to a topic with a `failure_` triggers a new metadata request, but not before this time.
  steady_time look_up_at_{};
  record_amount waiting_;
  /// Records that wait for metadata are encoded into temporary batches ("runs"). This is the run to which the topic's
  /// next waiting record is added. May be null.
  waiting_records::record_ptr filling_;
};

}  // namespace kafka::client
