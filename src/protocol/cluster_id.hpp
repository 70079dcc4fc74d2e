// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

namespace kafka::protocol {

/// Whether the id in a Metadata response identifies a cluster. A new Redpanda cluster reports a placeholder at first.
[[nodiscard]] inline bool identifies_cluster(const std::string& id) noexcept {
  return !id.empty() && id != "redpanda.initializing";
}

}  // namespace kafka::protocol
