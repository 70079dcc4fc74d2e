// SPDX-License-Identifier: Apache-2.0
// Which release of Apache Kafka introduced each version of an API.
#pragma once

#include <cstdint>
#include <string>

#include <kafka/api_key.hpp>

namespace kafka::protocol {

/// Such as "2.5". "2.1", the oldest supported release, for all that is older. Early access does not count.
[[nodiscard]] std::string first_release_with(api_key key, std::int16_t version);

/// For errors: "requires Kafka 2.5 or newer".
[[nodiscard]] std::string requirement_of(api_key key, std::int16_t version);

}  // namespace kafka::protocol
