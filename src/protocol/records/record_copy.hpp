// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <span>

#include "protocol/records/record_chunk.hpp"

namespace kafka::client {

/// Copies records into a new batch that keeps no other memory alive. `which` must be at least one record of `from`, in
/// offset order. Returns nothing if they cannot be copied.
[[nodiscard]] std::optional<record_chunk> copy_records(const record_chunk& from, std::span<const record_view> which,
                                                       buffer_pool& pool);

/// The same records in a buffer of their own, unless they make up much of the one that they keep alive.
[[nodiscard]] record_chunk unpinned(record_chunk chunk);

}  // namespace kafka::client
