// SPDX-License-Identifier: Apache-2.0
// What `steady` and `trace` need of the system.
#pragma once

#include <cstdint>
#include <string>

namespace kafka::bench {

/// The file of the running program, or its name if the system does not report the file.
[[nodiscard]] std::string own_program();

/// Sleeps until this many nanoseconds after the epoch. May return early. For one thread only.
void sleep_until_wall_time(std::int64_t nanoseconds);

/// The voluntary context switches of all threads. Windows does not report them: 0.
[[nodiscard]] std::int64_t voluntary_switches();

/// The resident memory of the process in KiB; zero if the system does not report it.
struct resident_memory {
  std::int64_t kib = 0;
  /// Unlike getrusage's on Linux, this peak does not include the memory of the parent process.
  std::int64_t peak_kib = 0;

  [[nodiscard]] static resident_memory now();
};

}  // namespace kafka::bench
