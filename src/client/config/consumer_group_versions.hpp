// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstdint>

#include <kafka/api_key.hpp>

namespace kafka::client {

struct needed_version {
  api_key key;
  std::int16_t version;
};

/// The minimum API versions that a group member needs for the consumer protocol (KIP-848). A broker that supports the
/// protocol has all of these versions, but api.max.versions may exclude some.
inline constexpr std::array<needed_version, 3> consumer_group_versions{{
    {api_key::consumer_group_heartbeat, 0},
    {api_key::metadata, 12},      // to look up the ids of assigned topics
    {api_key::offset_commit, 9},  // to commit with a member epoch
}};

}  // namespace kafka::client
