// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

namespace kafka {

/// The keys of a map, in its order.
template <class Map>
[[nodiscard]] std::vector<typename Map::key_type> keys_of(const Map& map) {
  std::vector<typename Map::key_type> keys;
  keys.reserve(map.size());
  for (const auto& each : map) keys.push_back(each.first);
  return keys;
}

}  // namespace kafka
