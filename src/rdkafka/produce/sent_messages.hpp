// SPDX-License-Identifier: Apache-2.0
// Messages from the call that sends them until their delivery report is served.
#pragma once

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "base/shared_bytes.hpp"
#include "protocol/records/record_cursor.hpp"
#include "rdkafka/handle/handle.hpp"
#include "rdkafka/handle/messages.hpp"
#include "rdkafka/produce/slab.hpp"

namespace kafka::rdkafka {

/// A message as the application passes it.
struct outgoing {
  rd_kafka_topic_t* topic = nullptr;
  std::int32_t partition = RD_KAFKA_PARTITION_UA;
  int flags = 0;
  void* payload = nullptr;
  std::size_t size = 0;
  const void* key = nullptr;
  std::size_t key_size = 0;
  void* opaque = nullptr;
  std::int64_t timestamp = 0;
  /// Becomes the message's if it is accepted.
  rd_kafka_headers_t* headers = nullptr;
  /// Of the wall clock: one look at it gives this and the timestamp.
  std::int64_t produced_us = 0;

  /// Sets the times that the application has left open.
  void stamp() noexcept;
};

/// What is kept of each message. Its content either follows in the same memory, or is only in its batch.
struct sent_message {
  /// The key follows it, and then the payload if that is copied.
  struct content {
    void* payload;
    std::int64_t timestamp;
    std::uint32_t key_size;
    std::int32_t partition;
  };

  enum class keeping : std::uint8_t { nothing, until_batch, until_report };
  [[nodiscard]] static sent_message* make(const outgoing& what, keeping of_content);
  /// Frees nothing that the application has passed.
  void give_back() noexcept { slab::releaser()(this, place); }
  void destroy(slab::releaser& release) noexcept;
  /// Only if it keeps its content. Borrows from this.
  [[nodiscard]] outgoing as_sent() noexcept;
  /// `record`: in its batch. The box has the headers until take_back().
  void show(message_box& box, const protocol::record_ref& record = {}) noexcept;
  void take_back(const message_box& box) noexcept { headers = box.headers; }

  rd_kafka_topic_t* topic;
  void* opaque;
  rd_kafka_headers_t* headers;
  std::int64_t produced_us;
  std::uint32_t size;
  slab::place place;
  keeping keeps;
  bool has_key : 1;
  bool frees_payload : 1;
};

/// The records of an uncompressed batch, or none.
struct sent_records {
  shared_bytes bytes;
  protocol::record_cursor cursor;
};

/// Counts messages against queue.buffering.max.*. Thread-safe. Reports share it, because they may outlive their client.
class message_budget {
 public:
  message_budget(std::size_t count_max, std::size_t bytes_max)
      : count_max_(std::min<std::uint64_t>(count_max == 0 ? SIZE_MAX : count_max, one_byte - 1)),
        bytes_max_(std::min<std::uint64_t>(bytes_max, UINT64_MAX / one_byte)) {}

  /// Counts a message. False if there is no room, and it must not wait or never could fit.
  [[nodiscard]] bool take(std::size_t bytes, bool waits);
  void give_back(std::size_t count, std::size_t bytes) noexcept;
  [[nodiscard]] bool wait_until_empty(steady_time end);
  [[nodiscard]] std::size_t count() const noexcept { return used_ % one_byte; }
  [[nodiscard]] std::size_t bytes() const noexcept { return used_ / one_byte; }

 private:
  [[nodiscard]] bool try_take(std::size_t bytes) noexcept;

  const std::size_t count_max_;
  const std::size_t bytes_max_;
  /// Messages and bytes are one number, so that one atomic operation changes both: up to 2^27 messages and 128 GiB.
  static constexpr std::uint64_t one_byte = std::uint64_t{1} << 27U;
  std::atomic<std::uint64_t> used_{0};
  std::atomic<bool> wants_room_{false};
  std::mutex mutex_;
  std::condition_variable changed_;
};

/// What became of some messages together.
struct delivery_outcome {
  rd_kafka_resp_err_t code = RD_KAFKA_RESP_ERR_NO_ERROR;
  std::string cause = {};
  rd_kafka_msg_status_t status = RD_KAFKA_MSG_STATUS_NOT_PERSISTED;
  /// -1: each has the one that it was sent with.
  std::int32_t partition = -1;
  std::int32_t broker = -1;
  std::int64_t base_offset = -1;
  std::int64_t log_append_time = -1;
};

/// Owns the messages. Each counts against the budget until its callback has returned, or this event is destroyed.
class delivery_op final : public rd_kafka_op_s {
 public:
  delivery_op(rd_kafka_t& client, std::shared_ptr<message_budget> budget, std::vector<sent_message*> messages,
              delivery_outcome outcome, sent_records records);
  ~delivery_op() override;

  void call_interceptors();
  [[nodiscard]] rd_kafka_event_type_t type() const noexcept override { return RD_KAFKA_EVENT_DR; }
  void serve() override;
  [[nodiscard]] bool has_rest() const noexcept override { return next_ < messages_.size(); }
  [[nodiscard]] rd_kafka_message_t* next_message() override;
  [[nodiscard]] std::size_t message_count() const noexcept override { return messages_.size() - next_ - shown_.size(); }
  [[nodiscard]] rd_kafka_resp_err_t error_code() const noexcept override { return outcome_.code; }

 private:
  /// Moves `at` from the record of this message to the next.
  void show(std::size_t index, protocol::record_cursor& at, message_box& box) const noexcept;

  rd_kafka_t& client_;
  const std::shared_ptr<topic_table> topics_;
  const std::shared_ptr<message_budget> budget_;
  const std::vector<sent_message*> messages_;
  const delivery_outcome outcome_;
  const std::int64_t ended_us_;
  sent_records records_;            // from the first that was not shown yet
  std::size_t next_ = 0;            // those before it are destroyed
  std::vector<message_box> shown_;  // of an event, from next_ on
};

}  // namespace kafka::rdkafka
