// SPDX-License-Identifier: Apache-2.0
// What --thread-times measures.
#pragma once

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <string>

#include "bench/program/system/resources.hpp"

namespace kafka::bench {

/// Finds the thread that has used most CPU time since this object was created. Threads that have ended are not seen.
class busiest_thread {
 public:
  /// Nothing if the system does not report it.
  [[nodiscard]] std::optional<double> seconds() const {
    std::optional<double> most;
    for (const auto& [thread, used] : times_by_thread()) {
      const auto earlier = before_.find(thread);
      most =
          std::max(most.value_or(0), used.cpu_seconds - (earlier == before_.end() ? 0 : earlier->second.cpu_seconds));
    }
    return most;
  }

 private:
  std::map<std::string, thread_time> before_ = times_by_thread();
};

/// The most CPU time that one of a thread's calls has taken.
///
/// Reading the thread's CPU clock costs as much as a send, so a reading serves all calls that begin within 100
/// microseconds. The result can be too high by that much.
class longest_call {
 public:
  template <class Call>
  auto time(const Call& call) {
    const auto began = std::chrono::steady_clock::now();
    if (began - read_at_ > std::chrono::microseconds(100)) {
      read_at_ = began;
      cpu_seconds_ = thread_cpu_seconds();
    }
    auto result = call();
    const double elapsed = std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
    if (elapsed > longest_) longest_ = std::clamp(thread_cpu_seconds() - cpu_seconds_, longest_, elapsed);
    return result;
  }

  [[nodiscard]] double seconds() const noexcept { return longest_; }

 private:
  std::chrono::steady_clock::time_point read_at_{};
  double cpu_seconds_ = 0;
  double longest_ = 0;
};

}  // namespace kafka::bench
