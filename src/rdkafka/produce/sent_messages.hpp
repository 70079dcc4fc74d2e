// SPDX-License-Identifier: Apache-2.0
// Messages from the call that sends them until their delivery report is served.
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "rdkafka/client.hpp"
#include "rdkafka/messages.hpp"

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
};

/// What is kept of each message. Its key, and its payload if that is copied, follow in the same memory.
struct sent_message {
  [[nodiscard]] static sent_message* make(const outgoing& what);
  /// Frees nothing that the application has passed.
  void give_back() noexcept;
  void destroy() noexcept;
  [[nodiscard]] void* key() noexcept { return has_key ? this + 1 : nullptr; }
  /// The box has the headers until take_back().
  void show(message_box& box) noexcept;
  void take_back(const message_box& box) noexcept { headers = box.headers; }

  rd_kafka_topic_t* topic;
  void* payload;
  void* opaque;
  rd_kafka_headers_t* headers;
  std::int64_t timestamp;
  std::int64_t produced_us;  // of the wall clock: one look at it gives this and the timestamp
  std::uint32_t size;
  std::uint32_t key_size;
  std::int32_t partition;
  bool has_key;
  bool frees_payload;
};

/// Counts messages against queue.buffering.max.*. Thread-safe. Reports share it, because they may outlive their client.
class message_budget {
 public:
  message_budget(std::size_t count_max, std::size_t bytes_max)
      : count_max_(count_max == 0 ? SIZE_MAX : count_max), bytes_max_(bytes_max) {}

  /// Counts a message. False if there is no room, and it must not wait or never could fit.
  [[nodiscard]] bool take(std::size_t bytes, bool waits);
  void give_back(std::size_t count, std::size_t bytes) noexcept;
  [[nodiscard]] bool wait_until_empty(steady_time end);
  [[nodiscard]] std::size_t count() const noexcept { return count_; }
  [[nodiscard]] std::size_t bytes() const noexcept { return bytes_; }

 private:
  [[nodiscard]] bool try_take(std::size_t bytes) noexcept;

  const std::size_t count_max_;
  const std::size_t bytes_max_;
  std::atomic<std::size_t> count_{0};
  std::atomic<std::size_t> bytes_{0};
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
              delivery_outcome outcome);
  ~delivery_op() override;

  void call_interceptors();
  [[nodiscard]] rd_kafka_event_type_t type() const noexcept override { return RD_KAFKA_EVENT_DR; }
  void serve() override;
  [[nodiscard]] bool has_rest() const noexcept override { return next_ < messages_.size(); }
  [[nodiscard]] rd_kafka_message_t* next_message() override;
  [[nodiscard]] std::size_t message_count() const noexcept override { return messages_.size() - next_ - shown_.size(); }
  [[nodiscard]] rd_kafka_resp_err_t error_code() const noexcept override { return outcome_.code; }

 private:
  void show(std::size_t index, message_box& box) const noexcept;

  rd_kafka_t& client_;
  const std::shared_ptr<topic_table> topics_;
  const std::shared_ptr<message_budget> budget_;
  const std::vector<sent_message*> messages_;
  const delivery_outcome outcome_;
  const std::int64_t ended_us_;
  std::size_t next_ = 0;            // those before it are destroyed
  std::vector<message_box> shown_;  // of an event, from next_ on
};

}  // namespace kafka::rdkafka
