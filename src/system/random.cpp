// SPDX-License-Identifier: Apache-2.0
#include "system/random.hpp"

#ifdef _WIN32
#include <windows.h>
// It needs the types of windows.h.
#include <bcrypt.h>
#elif defined(__linux__)
#include <fcntl.h>
#include <sys/syscall.h>
#include <unistd.h>
#endif

#include <cerrno>
#include <cstdlib>
#include <system_error>

// glibc has getrandom only since 2.25, and the headers for 2.17 may lack even its number.
#if defined(__linux__) && defined(__x86_64__) && !defined(SYS_getrandom)
#define SYS_getrandom 318
#endif

namespace kafka::system {

void fill_random(void* to, std::size_t size) {
#ifdef _WIN32
  if (::BCryptGenRandom(nullptr, static_cast<UCHAR*>(to), static_cast<ULONG>(size), BCRYPT_USE_SYSTEM_PREFERRED_RNG) <
      0)
    throw std::system_error(std::make_error_code(std::errc::io_error), "BCryptGenRandom");
#elif defined(__linux__)
  for (char* at = static_cast<char*>(to); size > 0;) {
    long count = ::syscall(SYS_getrandom, at, size, 0);
    int failure = errno;
    if (count < 0 && failure != EINTR) {  // Linux before 3.17, or a filter of system calls
      // Directly, because the functions of the C library are cancellation points.
      const long device = ::syscall(SYS_openat, AT_FDCWD, "/dev/urandom", O_RDONLY | O_CLOEXEC);
      if (device >= 0) count = ::syscall(SYS_read, device, at, size);
      failure = count == 0 ? EIO : errno;
      if (device >= 0) ::syscall(SYS_close, device);
    }
    if (count > 0) {
      at += count;
      size -= static_cast<std::size_t>(count);
    } else if (failure != EINTR) {
      throw std::system_error(failure, std::generic_category(), "no random numbers from getrandom or /dev/urandom");
    }
  }
#else
  ::arc4random_buf(to, size);
#endif
}

}  // namespace kafka::system
