// SPDX-License-Identifier: Apache-2.0
#include <sys/resource.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <ctime>
#include <fstream>
#include <thread>

#ifdef __APPLE__
#include <mach-o/dyld.h>
#include <mach/mach.h>
#elif defined(__FreeBSD__)
#include <sys/sysctl.h>
#endif

#include "bench/program/system/process.hpp"
#include "bench/program/system/resources.hpp"

namespace kafka::bench {

std::string own_program() {
  std::array<char, 4096> path{};
#ifdef __APPLE__
  auto size = static_cast<std::uint32_t>(path.size());
  const bool is_known = ::_NSGetExecutablePath(path.data(), &size) == 0;
#elif defined(__FreeBSD__)
  const int name[] = {CTL_KERN, KERN_PROC, KERN_PROC_PATHNAME, -1};
  std::size_t size = path.size();
  const bool is_known = ::sysctl(name, 4, path.data(), &size, nullptr, 0) == 0;
#else
  const bool is_known = ::readlink("/proc/self/exe", path.data(), path.size() - 1) > 0;
#endif
  return is_known ? path.data() : "kafka-bench";
}

void sleep_until_wall_time(std::int64_t nanoseconds) {
#ifdef __APPLE__
  std::this_thread::sleep_for(std::chrono::nanoseconds(nanoseconds) -
                              std::chrono::system_clock::now().time_since_epoch());
#else
  // The programs in bench/peers make the same system call.
  timespec until{};
  until.tv_sec = static_cast<std::time_t>(nanoseconds / 1'000'000'000);
  until.tv_nsec = static_cast<long>(nanoseconds % 1'000'000'000);
  ::clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &until, nullptr);
#endif
}

std::int64_t voluntary_switches() {
  rusage used{};
  ::getrusage(RUSAGE_SELF, &used);
  return used.ru_nvcsw;
}

resident_memory resident_memory::now() {
  resident_memory found;
#ifdef __APPLE__
  mach_task_basic_info task{};
  mach_msg_type_number_t count = MACH_TASK_BASIC_INFO_COUNT;
  if (::task_info(mach_task_self(), MACH_TASK_BASIC_INFO, reinterpret_cast<task_info_t>(&task), &count) == KERN_SUCCESS)
    found.kib = static_cast<std::int64_t>(task.resident_size / 1024);
#else
  std::ifstream status("/proc/self/status");
  for (std::string word; status >> word;) {
    if (word == "VmRSS:") status >> found.kib;
    if (word == "VmHWM:") status >> found.peak_kib;
  }
#endif
  if (found.peak_kib == 0) found.peak_kib = peak_rss_kib();
  return found;
}

}  // namespace kafka::bench
