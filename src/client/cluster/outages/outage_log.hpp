// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <system_error>
#include <utility>

#include <kafka/error.hpp>
#include <kafka/types.hpp>

#include "base/time.hpp"
#include "client/cluster/wire.hpp"

namespace kafka::client {

/// Decides which failures to connect are logged. Each cause is logged once per outage, and the current cause again
/// after growing pauses. Outages are kept by address, so a bootstrap server and the broker at that address share one.
/// Pure.
class outage_log {
 public:
  [[nodiscard]] std::optional<action::write_log> failed(const node& address, const std::string& name, const error& why,
                                                        steady_time now) {
    outage& one = outages_.try_emplace({address.host, address.port}, outage{now, now + first_pause}).first->second;
    ++one.failures;
    std::string line = name + ": " + why.message();
    if (one.causes.insert(why.code()).second) return action::write_log{log_level::warning, std::move(line)};
    if (now < one.reported_again_at) return std::nullopt;
    one.reported_again_at = now + std::min<steady_time::duration>(now - one.since, pause_max);
    const auto lasts = std::chrono::round<std::chrono::seconds>(now - one.since);
    line += " (" + std::to_string(one.failures) + " times in " + std::to_string(lasts.count()) + " s)";
    return action::write_log{log_level::warning, std::move(line)};
  }
  /// Call this when a connection is ready. Returns the log line that ends the outage, if there was an outage.
  [[nodiscard]] std::optional<action::write_log> connected(const node& address, const std::string& name) {
    if (outages_.erase({address.host, address.port}) == 0) return std::nullopt;
    return action::write_log{log_level::info, "connected to " + name + " again"};
  }
  /// Forgets the outage of an address that its broker no longer has.
  void forget(const node& address) { outages_.erase({address.host, address.port}); }

 private:
  static constexpr std::chrono::minutes first_pause{1};
  static constexpr std::chrono::hours pause_max{1};

  struct outage {
    steady_time since{};
    steady_time reported_again_at{};
    std::uint64_t failures = 0;
    std::set<std::error_code> causes = {};
  };

  std::map<std::pair<std::string, std::int32_t>, outage> outages_;
};

}  // namespace kafka::client
