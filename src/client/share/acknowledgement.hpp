// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "client/share/share_lease.hpp"

namespace kafka::client {

/// What a member tells a broker about acquired offsets. The first five have the values of Kafka's protocol.
enum class acknowledgement : std::uint8_t {
  gap,  ///< There is no record.
  accept,
  release,
  reject,
  renew,
  implicit_release,  ///< A release that the application has not asked for.
  implicit_reject,   ///< The rejection of a corrupt batch.
};

struct acknowledged_span {
  offset_span offsets;
  acknowledgement type{};
};

}  // namespace kafka::client
