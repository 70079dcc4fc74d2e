// SPDX-License-Identifier: Apache-2.0
#include "bench/program/system/resources.hpp"
#include "cli/system/windows_calls.hpp"
// They need windows.h first.
#include <mmsystem.h>
#include <psapi.h>

namespace kafka::bench {
namespace {

double seconds_of(const FILETIME& time) {
  return static_cast<double>((std::uint64_t{time.dwHighDateTime} << 32U) | time.dwLowDateTime) / 1e7;
}

}  // namespace

cpu_time process_cpu_time() {
  FILETIME created{}, ended{}, system{}, user{};
  ::GetProcessTimes(::GetCurrentProcess(), &created, &ended, &system, &user);
  return {seconds_of(user), seconds_of(system)};
}

double thread_cpu_seconds() {
  FILETIME created{}, ended{}, system{}, user{};
  ::GetThreadTimes(::GetCurrentThread(), &created, &ended, &system, &user);
  return seconds_of(user) + seconds_of(system);
}

std::map<std::string, thread_time> times_by_thread() {
  return {};
}

std::int64_t peak_rss_kib() {
  PROCESS_MEMORY_COUNTERS used{};
  ::GetProcessMemoryInfo(::GetCurrentProcess(), &used, sizeof used);
  return static_cast<std::int64_t>(used.PeakWorkingSetSize / 1024);
}

void request_precise_timers() {
  ::timeBeginPeriod(1);
}

std::optional<std::uint64_t> raise_descriptor_limit() {
  return std::nullopt;
}

}  // namespace kafka::bench
