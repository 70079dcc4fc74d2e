// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>

#include "base/backoff.hpp"
#include "support/simulated_client.hpp"

namespace kafka::test {

/// Failures of the network that close no connection, for any seeded simulation. They have their own random numbers,
/// and there are none without draw().
class silences {
 public:
  /// A quarter of the seeds get them.
  void draw(std::uint64_t seed) {
    random_ = random_source(~seed);
    percent_ = random_.below(4) == 0 ? 1 + random_.below(8) : 0;
  }
  /// Sometimes makes one or all of three nodes unreachable for a while, or lets a gateway forget the connections.
  void strike_sometimes(simulated_client& client) {
    if (random_.below(100) >= percent_) return;
    const auto choice = static_cast<std::int32_t>(random_.below(5));
    if (choice == 4) return client.forget_connections();
    const std::chrono::milliseconds length(random_.below(12'000));
    for (const std::int32_t node : {1, 2, 3}) {
      if (choice == 0 || choice == node) client.lose_packets(node, client.now().steady + length);
    }
  }
  void end(simulated_client& client) {
    percent_ = 0;
    client.restore_network();
  }

 private:
  random_source random_{0};
  std::uint64_t percent_ = 0;
};

}  // namespace kafka::test
