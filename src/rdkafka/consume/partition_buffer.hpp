// SPDX-License-Identifier: Apache-2.0
// The messages of one partition that wait for the application, and how far it has read.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <mutex>
#include <optional>

#include "protocol/records/record_chunk.hpp"
#include "rdkafka/consume/messages_in_hand.hpp"
#include "rdkafka/handle/handle.hpp"
#include "rdkafka/handle/messages.hpp"

namespace kafka::rdkafka {

/// Records, errors and ends of the partition stay here, in their order, until a poll returns them. Queues hold only
/// tickets, each for a number of the next messages. A message leaves and the position moves in one step, so whatever
/// happens to tickets, no message is skipped or repeated. Thread-safe; nothing is locked under its lock.
class partition_buffer : public std::enable_shared_from_this<partition_buffer> {
 public:
  /// `stores_offsets`: the offset of a message is stored when the application gets it.
  partition_buffer(bool stores_offsets, std::chrono::milliseconds max_poll_interval)
      : max_poll_interval_(max_poll_interval),
        in_hand_(stores_offsets ? std::make_shared<messages_in_hand>() : nullptr) {}

  void add(client::record_chunk records, rd_kafka_topic_t& topic, std::int32_t broker);
  /// An error, or the end of the partition. Takes ownership.
  void add(message_box* notice);
  /// After the records so far there is none before `to`, only markers of transactions and aborted records.
  /// `needs_position`: does nothing unless there was a record.
  void skip_to(read_offset to, bool needs_position) noexcept;

  /// A ticket for the messages that have none; null if all have one.
  [[nodiscard]] op_ptr new_ticket();
  /// The application gets nothing until the next new_ticket().
  void withdraw_tickets() noexcept;
  /// Drops the waiting records and what follows them, and withdraws all tickets. Returns where to fetch them again.
  [[nodiscard]] std::optional<read_offset> drop_records() noexcept;
  /// Drops all messages and the position. What is stored stays.
  void clear() noexcept;

  void store(read_offset offset) noexcept;
  /// After the last message that the application got.
  [[nodiscard]] read_offset position() const noexcept;
  /// What a commit without offsets writes, and the last one before the partition is released.
  [[nodiscard]] read_offset stored() const noexcept;
  /// What a commit in the background writes: stored(), but not beyond a message that the application may still be
  /// processing.
  [[nodiscard]] read_offset finished() const noexcept;
  struct contents {
    std::size_t messages = 0, bytes = 0;
    /// The end of the partition follows the last record.
    bool has_end = false;
  };
  [[nodiscard]] contents waiting() const noexcept;

 private:
  class ticket;

  /// One notice, or the records of one batch. Their messages are made when they are taken, and point into the fetched
  /// bytes.
  struct item {
    item() = default;
    item(const item&) = delete;
    item& operator=(const item&) = delete;
    ~item();
    [[nodiscard]] rd_kafka_message_t* next_record(messages_in_hand::hand* taker);
    [[nodiscard]] std::size_t bytes() const noexcept { return records.data.bytes().size(); }

    message_box* notice = nullptr;
    client::record_chunk records;  // `count` is what is left
    read_offset then;              // see skip_to()
    message_box common;            // what all its messages have
    struct message_block* block = nullptr;
    struct fetched_message* slot = nullptr;  // the next free one of the block
    std::size_t slots_left = 0;
    std::shared_ptr<topic_table> topics;
    std::shared_ptr<messages_in_hand> in_hand;
  };

  [[nodiscard]] std::size_t take(std::uint32_t version, rd_kafka_message_t** to, std::size_t max,
                                 const poll_history::delivery& now);
  // With the lock.
  void move(read_offset to) noexcept;
  void withdraw() noexcept;

  const std::chrono::milliseconds max_poll_interval_;
  /// Null if the application stores offsets itself.
  const std::shared_ptr<messages_in_hand> in_hand_;
  /// Only tickets of this version are valid. Changes under the lock.
  std::atomic<std::uint32_t> version_{0};
  mutable std::mutex mutex_;
  std::list<item> items_;
  struct amount {
    std::size_t messages = 0, weight = 0;
  } without_ticket_;
  read_offset position_;
  read_offset stored_;
};

}  // namespace kafka::rdkafka
