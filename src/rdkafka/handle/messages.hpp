// SPDX-License-Identifier: Apache-2.0
// Messages as programs see them, with what the library keeps beside the public part.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <librdkafka/rdkafka.h>

#include <kafka/record.hpp>

struct rd_kafka_headers_s {
  /// Name and value end with a zero byte, and stay where they are while other headers come and go.
  class entry {
   public:
    entry(std::string_view name, kafka::bytes_view value);
    [[nodiscard]] std::string_view name() const noexcept { return {text_.data(), name_size_}; }
    [[nodiscard]] kafka::bytes_view value() const noexcept {
      const std::size_t at = name_size_ + 1;
      if (at == text_.size()) return {};
      return std::string_view(&text_[at], text_.size() - at - 1);
    }

   private:
    std::vector<char> text_;
    std::size_t name_size_;
  };
  std::vector<entry> entries;
};

namespace kafka::rdkafka {

/// What every rd_kafka_message_t that the library hands out is part of.
struct message_box {
  rd_kafka_message_t message{};  // first: a pointer to it is one to the box
  /// Ends the box and releases its memory. Null for a delivery report.
  void (*release)(message_box*) noexcept = nullptr;
  std::int64_t timestamp = -1;
  rd_kafka_timestamp_type_t timestamp_type = RD_KAFKA_TIMESTAMP_NOT_AVAILABLE;
  std::int32_t broker = -1;
  std::int32_t leader_epoch = -1;
  rd_kafka_msg_status_t status = RD_KAFKA_MSG_STATUS_NOT_PERSISTED;
  /// Only for share consumers.
  std::int16_t delivery_count = 0;
  /// An error about a whole topic. As in librdkafka, its message has partition 0, and its event has no partition.
  bool is_about_topic = false;
  /// Microseconds from producing it until its report; -1: none.
  std::int64_t latency = -1;
  /// Owned. Null: none, or not decoded yet.
  rd_kafka_headers_t* headers = nullptr;
  kafka::header_range encoded_headers;
  /// Of a delivery that failed: why, in words.
  const char* cause = nullptr;

  [[nodiscard]] static message_box* of(const rd_kafka_message_t* message) noexcept {
    return reinterpret_cast<message_box*>(const_cast<rd_kafka_message_t*>(message));
  }
};

/// A message without a record: an error, or the end of a partition. `topic` may be null.
[[nodiscard]] message_box* make_notice(rd_kafka_resp_err_t code, const std::string& text, rd_kafka_topic_t* topic,
                                       std::int32_t partition, std::int64_t offset);

}  // namespace kafka::rdkafka
