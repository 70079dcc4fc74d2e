// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

namespace kafka {

/// Why a retry would soon fail again, or would not.
enum class refusal : std::uint8_t {
  none,
  protection,  ///< A certificate problem, or only one side uses TLS. Another broker may work.
  login,       ///< The broker refused the login. Another broker would count a failed login, too.
  passing,     ///< No rejection, and a retry may work: a name server is busy, or the name has an untried address.
  renewal,     ///< The reauthentication of a connection was rejected. The next login will show whether that lasts.
};

/// Whether one side did not accept the other on a new connection.
[[nodiscard]] constexpr bool is_rejection(refusal refused) noexcept {
  return refused == refusal::protection || refused == refusal::login;
}

}  // namespace kafka
