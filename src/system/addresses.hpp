// SPDX-License-Identifier: Apache-2.0
// Host names and IP addresses.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

namespace kafka::system {

/// AF_UNSPEC, AF_INET and AF_INET6.
inline constexpr int any_family = 0;
inline constexpr int ipv4_family = 2;
extern const int ipv6_family;

struct host_addresses {
  /// Literal addresses, in the order in which to try them.
  std::vector<std::string> addresses;
  /// Why there are none.
  std::string problem;
  /// Whether a later lookup may succeed.
  bool is_temporary = false;
};

/// Calls getaddrinfo, which may block for any time.
[[nodiscard]] host_addresses look_up_host(const std::string& host, int family);
/// The host name of a literal address, from a reverse lookup that may block for any time. Returns `address` itself if
/// it has no name or is not a literal address.
[[nodiscard]] std::string name_of_address(const std::string& address);

/// The 4 or 16 bytes of a literal address, in network order and stored in `out`. Empty if `text` is not an address.
[[nodiscard]] std::string_view address_bytes(const std::string& text, std::array<char, 16>& out) noexcept;
/// The reverse. Empty unless there are 4 or 16 bytes.
[[nodiscard]] std::string address_text(std::string_view bytes);

}  // namespace kafka::system
