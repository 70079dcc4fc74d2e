// SPDX-License-Identifier: Apache-2.0
// Which address of a broker to try next, and for how long. Pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <set>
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
  /// An overlapping attempt was the first to be accepted, and then failed.
  bool was_misled = false;
  /// The addresses to which a connect has ever begun, but no more of them than one lookup has returned.
  std::set<std::string> tried;
  /// The failure that the last attempt has passed to dialer::leave_to_next().
  error left_over;
};

struct dial_options {
  /// The broker's name in error texts.
  std::string peer;
  /// For each address. Doubled after each failed attempt, up to the maximum.
  std::chrono::milliseconds connect_timeout{10'000};
  std::chrono::milliseconds connect_timeout_max{30'000};
  std::chrono::milliseconds resolve_timeout{30'000};
  /// The client gives up when every address has failed once.
  bool fails_fast = false;
};

/// One attempt to connect: a lookup, then each address in turn. Starts with the address used last if it worked,
/// otherwise with the one after it. Attempts from overlap() share the remaining addresses with this one.
class dialer {
 public:
  /// What to do next: connect to this literal address, or give up.
  using step = std::variant<std::string, error>;

  /// `memory` belongs to the endpoint and must outlive this.
  dialer(dial_options options, dial_memory& memory);

  void start(steady_time now);
  [[nodiscard]] step resolved(const resolution& found, steady_time now);
  /// The connect to the address of the last step failed.
  [[nodiscard]] step connect_failed(std::string_view why, steady_time now);
  /// The connect to the address of the last step succeeded. The other addresses may lead to the same overloaded broker,
  /// so no further attempt begins.
  void accepted();
  /// Follows accepted() when the way to the broker is open, which takes longer through a proxy.
  void connected();
  /// Starts another connect to the connected address.
  [[nodiscard]] step again(steady_time now);
  /// No broker answered at the connected address, so the next attempt starts with another one.
  void disappointed(std::string_view why = "the handshake failed");

  /// When to call overlap().
  [[nodiscard]] steady_time overlap_at() const noexcept { return list_->overlap_at; }
  /// A further attempt, if one is due: for the next address, or with a new
  /// lookup while the last address accepts no connection.
  [[nodiscard]] std::optional<dialer> overlap(steady_time now);
  /// Whether this attempt begins with next_address() instead of start().
  [[nodiscard]] bool has_addresses() const noexcept { return !list_->addresses.empty(); }
  [[nodiscard]] step next_address(steady_time now);
  /// Whether this attempt has no address left, while the other one is trying one of the same lookup.
  [[nodiscard]] bool is_continued_by(const dialer& other) const noexcept { return !at_ && list_ == other.list_; }

  /// Whether the name could not be looked up for a reason that may pass by itself.
  [[nodiscard]] bool is_passing() const noexcept { return is_passing_; }
  /// Whether this attempt and the earlier ones have tried fewer addresses than the latest lookup has returned.
  [[nodiscard]] bool has_other_address() const;
  /// This attempt has failed while has_other_address(). With `fails_fast`, the next one ends with the same failure if
  /// it cannot connect to the other addresses, instead of waiting for this address again.
  void leave_to_next(const error& why);

  /// The next step, if the current one timed out.
  [[nodiscard]] std::optional<step> tick(steady_time now);
  [[nodiscard]] steady_time deadline() const noexcept { return deadline_; }

 private:
  struct address_list {
    std::vector<std::string> addresses;  // in the order to try them
    std::vector<std::string> problems;   // for each address that was begun; empty until it fails
    steady_time overlap_at = never;
    bool is_additional = false;  // the result of another list decides

    [[nodiscard]] bool has_untried() const noexcept { return problems.size() < addresses.size(); }
  };

  void note_problem(std::string_view why);
  [[nodiscard]] std::chrono::milliseconds connect_timeout() const noexcept;

  dial_options options_;
  dial_memory& memory_;
  std::shared_ptr<address_list> list_;
  std::optional<std::size_t> at_;
  error left_over_;
  bool overlaps_ = false;
  bool is_accepted_ = false;
  bool resolving_ = false;
  bool is_passing_ = false;
  steady_time deadline_ = never;
};

}  // namespace kafka::net
