// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

namespace kafka::protocol {

/// Whether requests may carry the leader epochs from this version of the Metadata response. Brokers before 2.4 may
/// report old epochs with current leaders during a reassignment (KAFKA-9212), and the leader would reject those.
[[nodiscard]] constexpr bool has_reliable_epochs(std::int16_t metadata_version) noexcept {
  return metadata_version >= 9;
}

}  // namespace kafka::protocol
