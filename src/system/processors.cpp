// SPDX-License-Identifier: Apache-2.0
#include "system/processors.hpp"

#ifdef _WIN32
#include <windows.h>
#elif defined(__linux__)
#include <sched.h>
#include <sys/resource.h>
#endif

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cstdint>
#include <cstdio>
#include <string_view>
#include <thread>

#include "system/file.hpp"

namespace kafka::system {

namespace {

/// For the 8,192 processors that Linux can have.
[[maybe_unused]] constexpr std::size_t mask_bytes = 1024;

/// Empty if the file cannot be read.
std::string control_file(const std::string& path) {
  constexpr std::size_t bytes_max = 16U << 10U;
  const owned_file file = open_for_reading(path);
  if (!file) return {};
  std::string text(bytes_max, '\0');
  text.resize(std::fread(text.data(), 1, text.size(), file.get()));
  return text;
}

/// Removes the text up to the first `separator`, and returns it.
std::string_view take_field(std::string_view& text, char separator) noexcept {
  const std::string_view field = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), field.size() + 1));
  return field;
}

/// 0 for `max` and -1, which mean no limit.
std::uint64_t leading_number(std::string_view text) noexcept {
  std::uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

std::optional<std::size_t> quota_in(const std::string& directory, bool is_version_2) {
  const std::string both = is_version_2 ? control_file(directory + "/cpu.max")
                                        : control_file(directory + "/cpu.cfs_quota_us") + ' ' +
                                              control_file(directory + "/cpu.cfs_period_us");
  std::string_view rest = both;
  const std::uint64_t time = leading_number(take_field(rest, ' '));
  const std::uint64_t period = leading_number(rest);
  if (time == 0 || period == 0) return std::nullopt;
  return static_cast<std::size_t>((time - 1) / period) + 1;
}

}  // namespace

processor_set::processor_set() {
#ifdef _WIN32
  DWORD_PTR own = 0;
  DWORD_PTR all = 0;
  if (::GetProcessAffinityMask(::GetCurrentProcess(), &own, &all)) size_ = static_cast<std::size_t>(std::popcount(own));
#elif defined(__linux__)
  mask_.resize(mask_bytes / sizeof(unsigned long));
  if (::sched_getaffinity(0, mask_bytes, reinterpret_cast<cpu_set_t*>(mask_.data())) != 0) mask_.clear();
  for (const unsigned long word : mask_) size_ += static_cast<std::size_t>(std::popcount(word));
#endif
  if (size_ == 0) size_ = std::max(1U, std::thread::hardware_concurrency());
}

void processor_set::adopt() const noexcept {
  if (mask_.empty()) return;
#ifdef __linux__
  // A sandbox may forbid the change, so ask for it only if it is one.
  std::array<unsigned long, mask_bytes / sizeof(unsigned long)> now{};
  ::sched_getaffinity(0, mask_bytes, reinterpret_cast<cpu_set_t*>(now.data()));
  if (!std::ranges::equal(now, mask_))
    ::sched_setaffinity(0, mask_bytes, reinterpret_cast<const cpu_set_t*>(mask_.data()));
#endif
}

#ifdef __linux__

thread_priority::thread_priority() noexcept
    : nice_(::getpriority(PRIO_PROCESS, 0)), is_idle_(::sched_getscheduler(0) == SCHED_IDLE) {}

void thread_priority::adopt() const noexcept {
  const thread_priority now;
  const sched_param usual{};
  if (now.is_idle_ && !is_idle_) ::sched_setscheduler(0, SCHED_OTHER, &usual);
  if (now.nice_ > nice_) ::setpriority(PRIO_PROCESS, 0, nice_);
}

#else

thread_priority::thread_priority() noexcept = default;
void thread_priority::adopt() const noexcept {}

#endif

std::optional<std::size_t> processor_quota(const std::string& root) {
  std::optional<std::size_t> lowest;
  const std::string groups = control_file(root + "/proc/self/cgroup");
  for (std::string_view lines = groups; !lines.empty();) {
    std::string_view path = take_field(lines, '\n');
    take_field(path, ':');
    const std::string controllers = ',' + std::string(take_field(path, ':')) + ',';
    const bool is_version_2 = controllers == ",,";
    if (!is_version_2 && controllers.find(",cpu,") == std::string::npos) continue;
    const std::string mount = root + (is_version_2 ? "/sys/fs/cgroup" : "/sys/fs/cgroup/cpu");
    // Each ancestor can have a quota. A container may see its own group at the mount point, whatever the path is.
    for (std::size_t end = path.size(); end != std::string_view::npos; end = path.rfind('/')) {
      path = path.substr(0, end);
      const auto quota = quota_in(mount + std::string(path), is_version_2);
      if (quota && (!lowest || *quota < *lowest)) lowest = quota;
    }
  }
  return lowest;
}

}  // namespace kafka::system
