// SPDX-License-Identifier: Apache-2.0
// Messages from the call that sends them until their delivery report is served.
#pragma once

#include <bit>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/shared_bytes.hpp"
#include "client/produce/produce_machine.hpp"
#include "client/produce/record_budget.hpp"
#include "protocol/records/record_cursor.hpp"
#include "rdkafka/handle/handle.hpp"
#include "rdkafka/handle/messages.hpp"

namespace kafka::rdkafka {

struct sent_message;

/// A message as the application passes it. Without a payload or a key, its size is 0.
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

  [[nodiscard]] std::int64_t timestamp_of(const sent_message& as) const noexcept;
};

[[nodiscard]] inline std::int64_t wall_clock_us() noexcept {
  return std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::system_clock::now().time_since_epoch())
      .count();
}

/// What is kept of a message beside its record: the note in its batch. So a message needs no allocation of its own, and
/// keeps no memory of other partitions.
struct sent_message {
  [[nodiscard]] static sent_message of(const outgoing& what) noexcept {
    const bool copies = (what.flags & RD_KAFKA_MSG_F_COPY) != 0;
    const bool frees = !copies && (what.flags & RD_KAFKA_MSG_F_FREE) != 0;
    return {what.opaque,
            copies ? nullptr : what.payload,
            what.headers,
            wall_clock_us(),
            static_cast<std::uint32_t>(what.size) | (frees ? frees_payload : 0),
            what.partition};
  }
  [[nodiscard]] static sent_message in(const client::record_note& note) noexcept {
    return std::bit_cast<sent_message>(note);
  }
  [[nodiscard]] client::record_note as_note() const noexcept { return std::bit_cast<client::record_note>(*this); }

  [[nodiscard]] std::uint32_t size() const noexcept { return size_and_flag & ~frees_payload; }
  /// The box borrows the headers, and the application may replace them there.
  void show(rd_kafka_topic_t& topic, const protocol::record_ref& record, message_box& box) const noexcept;
  /// Frees what the application has handed over.
  void destroy() const noexcept;

  static constexpr std::uint32_t frees_payload = 1U << 31U;

  alignas(8) void* opaque;
  /// The application's; null if that was copied.
  alignas(8) void* payload;
  alignas(8) rd_kafka_headers_t* headers;
  /// Of the wall clock: one look at it gives this and the timestamp.
  alignas(8) std::int64_t produced_us;
  std::uint32_t size_and_flag;
  /// The one that the application named.
  std::int32_t partition;
};

/// -1 is Kafka's "no timestamp". Kafka has none before that.
inline std::int64_t outgoing::timestamp_of(const sent_message& as) const noexcept {
  return timestamp > 0 || timestamp == -1 ? timestamp : as.produced_us / 1000;
}

/// The uncompressed records of a batch, or none.
struct sent_records {
  [[nodiscard]] static sent_records in(const client::completed_batch& done);

  shared_bytes bytes;
  protocol::record_cursor cursor;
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
  delivery_op(rd_kafka_topic_t& topic, std::shared_ptr<client::record_budget> budget,
              std::vector<client::record_note> messages, delivery_outcome outcome, sent_records records);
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
  /// The message, with the headers that the application has left in its box.
  [[nodiscard]] sent_message as_left(std::size_t index, const message_box& box) const noexcept;

  rd_kafka_topic_t& topic_;
  const std::shared_ptr<topic_table> topics_;
  const std::shared_ptr<client::record_budget> budget_;
  std::vector<client::record_note> messages_;
  const delivery_outcome outcome_;
  const std::int64_t ended_us_;
  const process_origin origin_;
  sent_records records_;            // from the first that was not shown yet
  std::size_t next_ = 0;            // those before it are destroyed
  std::vector<message_box> shown_;  // of an event, from next_ on
};

/// The client whose delivery callback this thread is running. The message counts as outstanding until that returns.
inline constinit thread_local const rd_kafka_t* reporting_client = nullptr;

}  // namespace kafka::rdkafka
