// SPDX-License-Identifier: Apache-2.0
// A Fetch request for admin::request, because a consumer does not tell how its records were compressed. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include <kafka/types.hpp>

namespace kafka::cli::copying {

/// The first version with zstd. Kafka has it since 2.1.
inline constexpr std::int16_t header_fetch_version = 10;

/// By the value of kafka::compression.
using bytes_by_codec = std::array<std::int64_t, 5>;

/// What the headers of a partition's fetched batches say.
struct batch_summary {
  /// Without transaction markers.
  bytes_by_codec bytes = {};
  /// The offset after the last batch; -1 if there is none.
  std::int64_t next = -1;
  /// The high watermark; -1 after an error.
  std::int64_t end = -1;
};

[[nodiscard]] std::vector<std::byte> encode_header_fetch(const std::map<topic_partition, std::int64_t>& offsets,
                                                         std::int32_t partition_bytes_max);
/// Throws kafka::error (malformed_response).
[[nodiscard]] std::map<topic_partition, batch_summary> decode_header_fetch(std::span<const std::byte> response);

/// The codec with the most bytes. `none` only if nothing is compressed, because producers leave small batches as they
/// are.
[[nodiscard]] compression main_codec(const bytes_by_codec& bytes) noexcept;

}  // namespace kafka::cli::copying
