// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <string>
#include <vector>

namespace kafka::net {

/// The result of a lookup: literal addresses (IPv4 and IPv6) in the order to try them, or none and the reason.
struct resolution {
  std::vector<std::string> addresses;
  std::string problem;
  /// Whether the problem may pass by itself: no name server answered, so the name may be right.
  bool is_passing = false;
  /// The port to connect to instead; 0: the same.
  int port = 0;
};

/// Looks up a host name. May block for any time: it runs on a thread of its own, possibly on several at once for
/// different names. It may still run when all objects of this library are gone. Must not throw.
using resolve_function = std::function<resolution(const std::string& host)>;

/// Uses getaddrinfo.
[[nodiscard]] resolution resolve_by_system(const std::string& host);
/// The same for addresses of one family: AF_INET or AF_INET6; AF_UNSPEC for all. Calls `begin`, if set, on each thread
/// that it starts.
[[nodiscard]] resolution resolve_family(const std::string& host, int family, const std::function<void()>& begin = {});

/// What lookups know about the name servers.
struct lookup_state {
  /// Well-behaved name servers respond within milliseconds.
  std::chrono::milliseconds timeout{1000};
  /// Replaces `timeout` for a while after a lookup has missed that. It is the resolution delay of RFC 8305.
  std::chrono::milliseconds short_timeout{50};
  std::atomic<std::chrono::steady_clock::time_point> short_until{std::chrono::steady_clock::time_point::min()};
  std::atomic<int> running{0};
};

/// The result of `whole`, which looks for all addresses. Some name servers never answer the question for IPv6
/// addresses, and then `whole` takes ten seconds or more. So if it misses the timeout, this returns the
/// result of `ipv4` instead, unless that has no address. `whole` runs on a thread of its own, which may use `state` for
/// longer than this call.
[[nodiscard]] resolution resolve_in_time(std::function<resolution()> whole, const std::function<resolution()>& ipv4,
                                         lookup_state& state);

}  // namespace kafka::net
