// SPDX-License-Identifier: Apache-2.0
// What the process uses and may use.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace kafka::bench {

struct cpu_time {
  double user_seconds = 0;
  double system_seconds = 0;
};

struct thread_time {
  /// User and system time.
  double cpu_seconds = 0;
  /// For how long it was ready to run, but had no core.
  double wait_seconds = 0;
};

/// As many as the CPU affinity and the container's quota allow.
[[nodiscard]] std::uint32_t usable_cores();

/// Of all threads, since the process started.
[[nodiscard]] cpu_time process_cpu_time();
/// User and system time of the calling thread.
[[nodiscard]] double thread_cpu_seconds();
/// Of each living thread, by its id. Empty except on Linux.
[[nodiscard]] std::map<std::string, thread_time> times_by_thread();

/// The peak resident memory of the process, in KiB.
[[nodiscard]] std::int64_t peak_rss_kib();

/// Makes timers exact to a millisecond for the rest of the process, where they are not anyway.
void request_precise_timers();

/// Raises the limit for open files and sockets as far as the system allows, and returns it. Nothing if there is none.
std::optional<std::uint64_t> raise_descriptor_limit();

}  // namespace kafka::bench
