// SPDX-License-Identifier: Apache-2.0
#include "system/memory.hpp"

#ifdef _WIN32
#include <windows.h>
#else
#include <sys/mman.h>
#include <unistd.h>
#endif

#include <memory>

namespace kafka::system {

namespace {

std::size_t page_bytes() noexcept {
#ifdef _WIN32
  SYSTEM_INFO info;
  ::GetSystemInfo(&info);
  return info.dwPageSize;
#else
  return static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
#endif
}

}  // namespace

void release_pages(void* first, std::size_t bytes) noexcept {
  static const std::size_t page = page_bytes();
  if (!std::align(page, page, first, bytes)) return;
  bytes -= bytes % page;
#if defined(_WIN32)
  // Unlocking pages that are not locked removes them from the working set.
  if (::VirtualAlloc(first, bytes, MEM_RESET, PAGE_READWRITE)) ::VirtualUnlock(first, bytes);
#elif defined(__linux__)
  ::madvise(first, bytes, MADV_DONTNEED);
#else
  ::madvise(first, bytes, MADV_FREE);  // MADV_DONTNEED would keep the content here
#endif
}

}  // namespace kafka::system
