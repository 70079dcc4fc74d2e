// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace kafka::cli::copying {

/// Limits how many bytes may wait for a Produce response. That bounds memory, and lets a transaction end long before
/// its timeout on a slow link. The limit grows to at most twice the bytes that were acknowledged since the last commit.
/// A short measurement could overestimate the throughput, because a quota allows a burst before it throttles. Does no
/// IO.
class send_window {
 public:
  static constexpr std::uint64_t least = 128U << 10U;
  static constexpr std::uint64_t most = 32U << 20U;

  /// The limit leaves room in the producer's `buffer_memory`, because a send that blocks on a full buffer would fail
  /// during an outage. However, it may always grow to 16 MiB, even if the buffer is smaller.
  explicit send_window(std::uint64_t buffer_memory = 2 * most) : most_(std::clamp(buffer_memory / 2, most / 2, most)) {}

  [[nodiscard]] std::uint64_t limit() const noexcept { return limit_; }

  /// Adapts the limit to the throughput: `bytes` were acknowledged in the time `took`, both since the last commit.
  void note_acknowledged(std::uint64_t bytes, std::chrono::duration<double> took) noexcept {
    const auto fitting = static_cast<std::uint64_t>(static_cast<double>(bytes) * (took > goal / 2 ? goal / took : 2));
    limit_ = std::clamp(fitting, took > goal ? least : limit_, most_);
  }

 private:
  static constexpr std::chrono::milliseconds goal{5000};
  std::uint64_t most_;
  std::uint64_t limit_ = least;
};

}  // namespace kafka::cli::copying
