// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

namespace kafka::group {

/// The prefix of the offset metadata in which this client stores which records after the committed offset are already
/// processed; see client/progress/processed_ranges.hpp. If a broker rejects such metadata as too long, the offset is
/// committed without it.
inline constexpr std::string_view own_metadata_mark = "asio-kafka:";

[[nodiscard]] constexpr bool is_own_metadata(std::string_view metadata) noexcept {
  return metadata.substr(0, own_metadata_mark.size()) == own_metadata_mark;
}

}  // namespace kafka::group
