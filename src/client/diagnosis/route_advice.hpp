// SPDX-License-Identifier: Apache-2.0
// The part of a diagnosis that concerns broker.address.map and socks5.proxy. Does no IO.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/diagnosis.hpp>
#include <kafka/error.hpp>

#include "base/syntax/address_map.hpp"

namespace kafka::client {

/// The fix for a step that failed at a mapped address or behind a proxy. `target` is the address after mapping. Empty
/// if the advice for a direct connection applies.
[[nodiscard]] std::string advise_on_route(diagnosis_step failed, const error& why, const host_port& target,
                                          bool is_mapped, bool is_proxied);

/// The warning for a mapped address that leads to a broker of the right cluster, but perhaps not to `broker_id`.
[[nodiscard]] finding warn_of_unverified_entry(const std::string& subject, std::int32_t broker_id,
                                               const host_port& target);

struct unreachable_broker {
  host_port advertised = {};
  /// Where the same broker responded as a bootstrap server, if it did.
  std::optional<host_port> responded_at = {};
  /// False if the diagnosis timed out before it reached this broker, as when a firewall drops the packets for the
  /// brokers before it.
  bool is_checked = true;
};

/// Suggests a value for broker.address.map: `configured`, and an entry for each of these brokers, except those whose
/// address is malformed or shared with another of them. `subject` is a bootstrap server that works. Returns nothing if
/// no entry can be written, or if no broker was checked.
[[nodiscard]] std::optional<finding> suggest_address_map(const std::string& subject, std::string_view configured,
                                                         const std::vector<unreachable_broker>& brokers);

}  // namespace kafka::client
