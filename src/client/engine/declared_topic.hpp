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

#include "client/engine/waiting_records.hpp"
#include "client/produce/accumulator.hpp"

namespace kafka::client {

/// A topic with its own settings and partitioner, for records with notes. Lives as long as its producer_engine.
class declared_topic {
 public:
  /// By partition.
  using queue_list = std::vector<accumulator::queue*>;
  /// Chooses the partition of a record that names none; any other number than that of a partition fails the record.
  /// Called without a lock: on the sending thread, or on the strand if the record had to wait. Must not throw.
  using partitioner = std::function<std::int32_t(const message&, const record_note&, const queue_list&)>;

  declared_topic(std::string name, const topic_settings& settings, partitioner choose)
      : name_(std::move(name)), settings_(settings), choose_(std::move(choose)) {}

  [[nodiscard]] const std::string& name() const noexcept { return name_; }
  /// Null unless the topic is known to have this partition. Thread-safe.
  [[nodiscard]] accumulator::queue* queue_of(std::int32_t partition) const noexcept {
    const queue_list* const all = known_.load(std::memory_order_acquire);
    return all ? queue_in(*all, partition) : nullptr;
  }
  /// Null while the topic is not known, or has failed. Thread-safe.
  [[nodiscard]] const queue_list* known_queues() const noexcept { return known_.load(std::memory_order_acquire); }
  /// The same, and also null while records wait, so that none overtakes them.
  [[nodiscard]] const queue_list* open_queues() const noexcept { return open_.load(std::memory_order_acquire); }
  /// Null if the record's partition does not exist. May call the partitioner.
  [[nodiscard]] accumulator::queue* queue_for(const message& record, const record_note& note,
                                              const queue_list& all) const {
    return queue_in(all, record.partition ? *record.partition : choose_(record, note, all));
  }
  /// The error for such a record.
  [[nodiscard]] error unknown_partition(const queue_list& all) const;
  /// With the engine's lock.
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

  // Changed with the lock of the engine.
  std::atomic<const queue_list*> known_{nullptr};
  std::atomic<const queue_list*> open_{nullptr};

  // Guarded by that lock.
  /// One for each number of partitions that the topic has had: a sender may still read an earlier one.
  std::deque<queue_list> lists_;
  /// Why records are not accepted: brokers reject the topic, or have denied for too long that it exists.
  error failure_;
  /// A record that fails for this reason has the topic looked up again, but not before this time.
  steady_time look_up_at_{};
  record_amount waiting_;
  /// The run that takes the next record that has to wait; may be null.
  waiting_records::record_ptr filling_;
};

}  // namespace kafka::client
