// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

namespace kafka::protocol {

/// MurmurHash2 with the seed of Kafka's Java clients, so that all clients choose the same partition for a key.
[[nodiscard]] std::int32_t murmur2(std::span<const std::byte> bytes) noexcept;

}  // namespace kafka::protocol
