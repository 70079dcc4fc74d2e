// SPDX-License-Identifier: Apache-2.0
#include <sys/resource.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <system_error>

#include "bench/program/system/resources.hpp"

namespace kafka::bench {
namespace {

double seconds_of(const timeval& time) {
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
}

rusage own_usage() {
  rusage used{};
  ::getrusage(RUSAGE_SELF, &used);
  return used;
}

}  // namespace

cpu_time process_cpu_time() {
  const rusage used = own_usage();
  return {seconds_of(used.ru_utime), seconds_of(used.ru_stime)};
}

double thread_cpu_seconds() {
  timespec used{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
  return static_cast<double>(used.tv_sec) + static_cast<double>(used.tv_nsec) / 1e9;
}

std::map<std::string, thread_time> times_by_thread() {
  std::map<std::string, thread_time> threads;
  std::error_code failure;
  for (std::filesystem::directory_iterator at("/proc/self/task", failure), end; !failure && at != end;
       at.increment(failure)) {
    std::ifstream statistics(at->path() / "schedstat");
    if (double running_ns = 0, waiting_ns = 0; statistics >> running_ns >> waiting_ns)
      threads[at->path().filename().string()] = {running_ns / 1e9, waiting_ns / 1e9};
  }
  return threads;
}

std::int64_t peak_rss_kib() {
#ifdef __APPLE__
  return own_usage().ru_maxrss / 1024;
#else
  return own_usage().ru_maxrss;
#endif
}

void request_precise_timers() {}

std::optional<std::uint64_t> raise_descriptor_limit() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return std::nullopt;
  // macOS reports no hard limit, but rejects a soft one above its own maximum.
  for (rlim_t wanted = std::min<rlim_t>(limit.rlim_max, 1U << 20U); wanted > limit.rlim_cur; wanted /= 2) {
    const rlimit raised{wanted, limit.rlim_max};
    if (::setrlimit(RLIMIT_NOFILE, &raised) == 0) return wanted;
  }
  return limit.rlim_cur;
}

}  // namespace kafka::bench
