// SPDX-License-Identifier: Apache-2.0
// The headers of dead letters. They are a stored format: the loops write them, and kafka-cli reads them.
#pragma once

#include <array>
#include <cstddef>
#include <string_view>

#include <kafka/failure_policy.hpp>

namespace kafka::client {

/// The names of one style's headers, which all begin with `prefix`. A name is empty if the style has no such header.
struct letter_style {
  std::string_view prefix;
  std::string_view topic;
  std::string_view partition;
  std::string_view offset;
  /// In milliseconds since the epoch. Except with Spring's style, other clients and 0.12.0 leave it out.
  std::string_view timestamp;
  std::string_view timestamp_type = {};
  std::string_view group = {};
  std::string_view attempts = {};
  std::string_view exception_type = {};
  std::string_view message;
  /// Numbers are big-endian instead of decimal text.
  bool has_binary_numbers = false;
};

/// In the order of kafka::letter_headers.
inline constexpr std::array<letter_style, 4> letter_styles{{
    {.prefix = "__dlq.errors.",
     .topic = "topic",
     .partition = "partition",
     .offset = "offset",
     .timestamp = "timestamp",
     .group = "group",
     .attempts = "delivery.count",
     .message = "message"},
    {.prefix = "kafka_dlt-",
     .topic = "original-topic",
     .partition = "original-partition",
     .offset = "original-offset",
     .timestamp = "original-timestamp",
     .timestamp_type = "original-timestamp-type",
     .group = "original-consumer-group",
     .exception_type = "exception-fqcn",
     .message = "exception-message",
     .has_binary_numbers = true},
    {.prefix = "__connect.errors.",
     .topic = "topic",
     .partition = "partition",
     .offset = "offset",
     .timestamp = "timestamp",
     .exception_type = "exception.class.name",
     .message = "exception.message"},
    {.prefix = "__streams.errors.",
     .topic = "topic",
     .partition = "partition",
     .offset = "offset",
     .timestamp = "timestamp",
     .exception_type = "exception",
     .message = "message"},
}};

[[nodiscard]] constexpr const letter_style& style_of(letter_headers headers) {
  return letter_styles.at(static_cast<std::size_t>(headers));
}

}  // namespace kafka::client
