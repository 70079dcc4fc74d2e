// SPDX-License-Identifier: Apache-2.0
// Records between the consumer's engine and the application.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <utility>

#include "protocol/records/record_chunk.hpp"
#include "rdkafka/handle/handle.hpp"
#include "rdkafka/handle/messages.hpp"

namespace kafka::rdkafka {

/// An offset, with the leader epoch of the record before it.
struct read_offset {
  std::int64_t offset = RD_KAFKA_OFFSET_INVALID;
  std::int32_t epoch = -1;
};

/// How far the application is in a partition. Messages share it, on any thread.
class read_progress {
 public:
  /// Changes when messages that the application has not got yet must not reach it any more. The position is final then.
  std::atomic<std::uint32_t> version{0};
  /// Changes when reading ends or goes on elsewhere. A pause does not change it.
  std::atomic<std::uint32_t> course{0};
  /// Whether the offset of a message is stored when the application gets it; never changes.
  bool stores_by_itself = true;
  /// Records that wait in queues, batch by batch.
  std::atomic<std::size_t> queued{0};
  std::atomic<std::size_t> queued_bytes{0};

  /// The application gets the messages before `to`, unless their version is over.
  [[nodiscard]] bool advance(std::uint32_t of_version, read_offset to) noexcept;
  /// There is no message from `from` on before `to`, only markers of transactions and aborted records.
  void skip(std::int64_t from, read_offset to) noexcept;
  /// What is stored stays.
  void forget_position() noexcept;
  /// Forgets that, too.
  void reset() noexcept {
    forget_position();
    store({});
  }
  void store(read_offset offset) noexcept;
  /// Behind the last message that the application got.
  [[nodiscard]] read_offset position() const noexcept;
  /// What the next commit stores.
  [[nodiscard]] read_offset stored() const noexcept;

 private:
  void move(read_offset to) noexcept;

  mutable std::mutex mutex_;
  read_offset position_;
  read_offset stored_;
  std::int64_t skip_from_ = -1;
  read_offset skip_to_;
};

/// What waits in a queue for one partition.
class partition_op : public rd_kafka_op_s {
 public:
  /// `of` may be null: the message is about no partition.
  partition_op(std::shared_ptr<read_progress> of, bool outlasts_pauses)
      : of_(std::move(of)),
        present_(!of_              ? nullptr
                 : outlasts_pauses ? &of_->course
                                   : &of_->version),
        version_(of_ ? present_->load() : 0) {}
  [[nodiscard]] rd_kafka_event_type_t type() const noexcept final { return RD_KAFKA_EVENT_FETCH; }
  [[nodiscard]] bool has_messages() const noexcept final { return true; }
  [[nodiscard]] bool is_outdated() const noexcept final {
    return present_ && present_->load(std::memory_order_relaxed) != version_;
  }

 protected:
  const std::shared_ptr<read_progress> of_;
  const std::atomic<std::uint32_t>* const present_;
  const std::uint32_t version_;
};

/// The records of one batch. A message is made when it is taken; its bytes are those that were fetched.
class fetched_op final : public partition_op {
 public:
  fetched_op(std::shared_ptr<read_progress> of, rd_kafka_topic_t& topic, client::record_chunk records,
             std::int32_t broker);
  ~fetched_op() override;

  [[nodiscard]] rd_kafka_message_t* next_message() override;
  [[nodiscard]] std::size_t message_count() const noexcept override { return left_; }
  [[nodiscard]] std::size_t weight() const noexcept override { return weight_; }

 private:
  client::record_chunk records_;
  const std::shared_ptr<topic_table> topics_;
  const std::size_t weight_;
  message_box common_;  // what all its messages have
  std::size_t left_;
  struct message_block* block_ = nullptr;
  struct fetched_message* slot_ = nullptr;  // the next free one of the block
  std::size_t slots_left_ = 0;
};

/// An error among the messages, or the end of a partition.
class single_op final : public partition_op {
 public:
  single_op(message_box* message, std::shared_ptr<read_progress> of)
      : partition_op(std::move(of), message->message.err != RD_KAFKA_RESP_ERR__PARTITION_EOF), message_(message) {}
  ~single_op() override {
    if (message_) message_->release(message_);
  }
  [[nodiscard]] rd_kafka_message_t* next_message() override;
  [[nodiscard]] std::size_t message_count() const noexcept override { return message_ ? 1 : 0; }
  [[nodiscard]] rd_kafka_resp_err_t error_code() const noexcept override {
    return message_ && !of_ ? message_->message.err : RD_KAFKA_RESP_ERR_NO_ERROR;
  }

 private:
  message_box* message_;
};

/// The application is about to get these messages. Destroys those that were outdated since they were taken; returns how
/// many are left.
[[nodiscard]] std::size_t count_as_read(std::span<rd_kafka_message_t*> messages) noexcept;

}  // namespace kafka::rdkafka
