// SPDX-License-Identifier: Apache-2.0
#include "bench/program/system/process.hpp"
#include "cli/system/windows_calls.hpp"
// It needs windows.h first.
#include <psapi.h>

namespace kafka::bench {

std::string own_program() {
  std::wstring path(32'768, L'\0');
  path.resize(::GetModuleFileNameW(nullptr, path.data(), static_cast<DWORD>(path.size())));
  return path.empty() ? "kafka-bench" : cli::to_utf8(path);
}

void sleep_until_wall_time(std::int64_t nanoseconds) {
  // Other timers expire up to 16 ms late, which would count as latency. Older headers lack the name of this flag.
  constexpr DWORD high_resolution = 2;
  static const cli::owned_handle timer(::CreateWaitableTimerExW(nullptr, nullptr, high_resolution, TIMER_ALL_ACCESS));
  const auto left = std::chrono::nanoseconds(nanoseconds) - std::chrono::system_clock::now().time_since_epoch();
  if (left.count() <= 0) return;
  LARGE_INTEGER relative{};
  relative.QuadPart = -(left.count() + 99) / 100;
  if (timer && ::SetWaitableTimer(timer.get(), &relative, 0, nullptr, nullptr, FALSE) != 0) {
    ::WaitForSingleObject(timer.get(), INFINITE);
  } else {
    ::Sleep(static_cast<DWORD>(std::chrono::ceil<std::chrono::milliseconds>(left).count()));
  }
}

std::int64_t voluntary_switches() {
  return 0;
}

resident_memory resident_memory::now() {
  PROCESS_MEMORY_COUNTERS used{};
  ::GetProcessMemoryInfo(::GetCurrentProcess(), &used, sizeof used);
  return {static_cast<std::int64_t>(used.WorkingSetSize / 1024),
          static_cast<std::int64_t>(used.PeakWorkingSetSize / 1024)};
}

}  // namespace kafka::bench
