// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace kafka::cli::copying {

/// How many bytes a transaction may hold. That limits memory, and lets a transaction end long before its timeout on a
/// slow link. The limit only doubles, because a quota allows a burst before it throttles. Pure.
class transaction_size {
 public:
  static constexpr std::uint64_t least = 128U << 10U;
  static constexpr std::uint64_t most = 16U << 20U;

  [[nodiscard]] std::uint64_t limit() const noexcept { return limit_; }

  void note_commit(std::uint64_t bytes, std::chrono::duration<double> took) noexcept {
    if (took > goal) {
      limit_ = static_cast<std::uint64_t>(static_cast<double>(bytes) * (goal / took));
    } else if (bytes >= limit_) {
      limit_ *= 2;
    }
    limit_ = std::clamp(limit_, least, most);
  }

 private:
  static constexpr std::chrono::seconds goal{5};
  std::uint64_t limit_ = least;
};

}  // namespace kafka::cli::copying
