// SPDX-License-Identifier: Apache-2.0
#include "support/system.hpp"

#ifdef _WIN32
#include <io.h>
#include <malloc.h>
#include <windows.h>
// Needs the types of <windows.h>.
#include <psapi.h>
#else
#include <fcntl.h>
#include <unistd.h>
#endif

#if defined(__APPLE__)
#include <mach/mach.h>
#include <malloc/malloc.h>
#elif defined(__FreeBSD__)
#include <sys/types.h>
// These need the types of <sys/types.h>.
#include <malloc_np.h>
#include <sys/sysctl.h>
#include <sys/user.h>
#elif defined(__linux__)
#include <malloc.h>
#endif

#include <array>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <memory>
#include <stdexcept>

namespace kafka::test {

namespace {

void require(bool has_worked, const char* call) {
  if (!has_worked) throw std::runtime_error(std::string(call) + " failed");
}

/// A null value removes the variable.
bool set_variable(const char* name, const char* value) noexcept {
#ifdef _WIN32
  return ::_putenv_s(name, value ? value : "") == 0;
#else
  return (value ? ::setenv(name, value, 1) : ::unsetenv(name)) == 0;
#endif
}

bool is_open(int number) noexcept {
#ifdef _WIN32
  DWORD flags = 0;
  // Handles are multiples of four.
  return ::GetHandleInformation(reinterpret_cast<HANDLE>(std::intptr_t{4} * number), &flags) != 0;
#else
  return ::fcntl(number, F_GETFD) != -1;
#endif
}

/// Restores standard error even if an assertion throws.
class errors_redirected {
 public:
  explicit errors_redirected(std::FILE* to) : before_(::dup(fileno(stderr))) {
    require(before_ >= 0, "dup");
    point_to(fileno(to));
  }
  errors_redirected(const errors_redirected&) = delete;
  errors_redirected& operator=(const errors_redirected&) = delete;
  ~errors_redirected() {
    point_to(before_);
    ::close(before_);
  }

 private:
  static void point_to(int descriptor) noexcept {
    std::fflush(stderr);
    ::dup2(descriptor, fileno(stderr));
  }

  int before_;
};

}  // namespace

scoped_variable::scoped_variable(const char* name, const char* value) : name_(name) {
  if (const char* const before = std::getenv(name)) before_ = before;
  require(set_variable(name, value), "setenv");
}

scoped_variable::~scoped_variable() {
  set_variable(name_.c_str(), before_ ? before_->c_str() : nullptr);
}

std::size_t open_descriptors() {
  std::size_t count = 0;
  for (int number = 0; number < 16'384; ++number) count += is_open(number) ? 1U : 0U;
  return count;
}

std::size_t resident_bytes() {
#if defined(_WIN32)
  PROCESS_MEMORY_COUNTERS counters{};
  require(::K32GetProcessMemoryInfo(::GetCurrentProcess(), &counters, sizeof counters) != 0, "GetProcessMemoryInfo");
  return counters.WorkingSetSize;
#elif defined(__APPLE__)
  // Unlike the resident size, the footprint excludes pages that the process has marked as reusable.
  task_vm_info_data_t info{};
  mach_msg_type_number_t count = TASK_VM_INFO_COUNT;
  require(::task_info(mach_task_self(), TASK_VM_INFO, reinterpret_cast<task_info_t>(&info), &count) == KERN_SUCCESS,
          "task_info");
  return info.phys_footprint;
#elif defined(__FreeBSD__)
  const std::array<int, 4> name{CTL_KERN, KERN_PROC, KERN_PROC_PID, ::getpid()};
  kinfo_proc process{};
  std::size_t size = sizeof process;
  require(::sysctl(name.data(), name.size(), &process, &size, nullptr, 0) == 0, "sysctl");
  return static_cast<std::size_t>(process.ki_rssize * ::sysconf(_SC_PAGESIZE));
#else
  std::ifstream file("/proc/self/statm");
  std::size_t all = 0;
  std::size_t resident = 0;
  require(static_cast<bool>(file >> all >> resident), "reading /proc/self/statm");
  return resident * static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
#endif
}

std::size_t allocated_size(void* block) noexcept {
#if defined(_WIN32)
  return ::_msize(block);
#elif defined(__APPLE__)
  return ::malloc_size(block);
#else
  return ::malloc_usable_size(block);
#endif
}

void with_errors_to(const std::string& path, const std::function<void()>& work) {
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(std::fopen(path.c_str(), "wb"), &std::fclose);
  require(file != nullptr, "fopen");
  const errors_redirected redirected(file.get());
  work();
}

}  // namespace kafka::test
