// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

namespace kafka::rdkafka {

/// How often the calling thread has slept or waited so far, not counting preemptions. Always 0 on a system that does
/// not tell. Makes a system call.
[[nodiscard]] std::int64_t sleeps_of_thread() noexcept;

}  // namespace kafka::rdkafka
