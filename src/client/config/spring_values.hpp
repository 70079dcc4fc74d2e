// SPDX-License-Identifier: Apache-2.0
// Converts values from Spring Boot's formats to Kafka's.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace kafka::client {

enum class spring_type : std::uint8_t {
  text,
  duration,  ///< 500, 5s, PT5S
  size,      ///< 16384, 16KB
  truth,     ///< true, on, yes, 1
  word,      ///< read-committed, READ_COMMITTED
  file,      ///< file:/ca.p12
};

/// Converts the value to Kafka's format. A value in none of Spring's formats is returned unchanged, so that the parser
/// of the Kafka property can report it.
[[nodiscard]] std::string from_spring(spring_type type, std::string_view value);

}  // namespace kafka::client
