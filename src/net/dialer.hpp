// SPDX-License-Identifier: Apache-2.0
// Which address of a broker to try next, and for how long. Pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <kafka/error.hpp>

#include "base/time.hpp"
#include "net/resolve.hpp"

namespace kafka::net {

/// What is remembered about one endpoint between attempts, so that a dead address is not always tried first.
struct dial_memory {
  /// The address used last, and whether a broker answered there.
  std::string address;
  bool worked = false;
  /// Consecutive attempts that reached no address. They increase the timeouts (KIP-601).
  unsigned failures = 0;
};

struct dial_options {
  /// The broker's name in error texts.
  std::string peer;
  /// For each address. Doubled after each failed attempt, up to the maximum.
  std::chrono::milliseconds connect_timeout{10'000};
  std::chrono::milliseconds connect_timeout_max{30'000};
  std::chrono::milliseconds resolve_timeout{30'000};
};

/// One attempt to connect: a lookup, then each address in turn. Starts with the address used last if it worked,
/// otherwise with the one after it.
class dialer {
 public:
  /// What to do next: connect to this literal address, or give up.
  using step = std::variant<std::string, error>;

  /// `memory` belongs to the endpoint and must outlive this.
  dialer(dial_options options, dial_memory& memory) : options_(std::move(options)), memory_(memory) {}

  void start(steady_time now);
  [[nodiscard]] step resolved(const resolution& found, steady_time now);
  /// The connect to the address of the last step failed.
  [[nodiscard]] step connect_failed(std::string_view why, steady_time now);
  /// The connect to the address of the last step succeeded.
  void connected();
  /// Starts another connect to the connected address.
  [[nodiscard]] step again(steady_time now) { return next_address(now); }
  /// No broker answered at the connected address, so the next attempt starts with another one.
  void disappointed() { memory_.worked = false; }

  /// Whether the name could not be looked up for a reason that may pass by itself.
  [[nodiscard]] bool is_passing() const noexcept { return is_passing_; }

  /// The next step, if the current one timed out.
  [[nodiscard]] std::optional<step> tick(steady_time now);
  [[nodiscard]] steady_time deadline() const noexcept { return deadline_; }

 private:
  [[nodiscard]] step next_address(steady_time now);
  [[nodiscard]] std::chrono::milliseconds connect_timeout() const noexcept;

  dial_options options_;
  dial_memory& memory_;
  std::vector<std::string> addresses_;  // in the order to try them
  std::size_t at_ = 0;
  bool resolving_ = false;
  bool is_passing_ = false;
  std::string problems_;
  steady_time deadline_ = never;
};

}  // namespace kafka::net
