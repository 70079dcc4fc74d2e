// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>

namespace kafka::system {

/// Changes only in a child process, where it is one more than in the parent. Windows has no fork().
inline constinit std::atomic<std::uint32_t> fork_count{0};

/// Makes `fork_count` count from now on. Thread-safe; only the first call has an effect.
void count_forks() noexcept;

}  // namespace kafka::system
