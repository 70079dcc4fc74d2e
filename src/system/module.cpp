// SPDX-License-Identifier: Apache-2.0
#include "system/module.hpp"

#include <atomic>

#ifdef _WIN32
#include <windows.h>
#else
#include <dlfcn.h>
#endif
#ifdef __GLIBC__
#include <link.h>
#endif

namespace kafka::system {

namespace {

void pin_module_of(const void* address) noexcept {
#ifdef _WIN32
  HMODULE pinned = nullptr;
  ::GetModuleHandleExW(GET_MODULE_HANDLE_EX_FLAG_FROM_ADDRESS | GET_MODULE_HANDLE_EX_FLAG_PIN,
                       static_cast<const wchar_t*>(address), &pinned);
#else
  Dl_info found{};
#ifdef __GLIBC__
  // The executable stays anyway. Its name would be argv[0], which dlopen would search for as a library.
  void* map = nullptr;
  if (::dladdr1(address, &found, &map, RTLD_DL_LINKMAP) == 0 || *static_cast<link_map*>(map)->l_name == '\0') return;
#else
  if (::dladdr(address, &found) == 0 || !found.dli_fname) return;
#endif
  // A reference that is never released. RTLD_NODELETE would make glibc abort if the module is being unloaded already.
  if (!::dlopen(found.dli_fname, RTLD_LAZY | RTLD_LOCAL | RTLD_NOLOAD)) ::dlerror();
#endif
}

std::atomic<bool>& unloading_flag() noexcept {
  static constinit std::atomic<bool> is_set{false};
  return is_set;
}

#ifdef __GLIBC__
// dlclose calls this before the destructors of global objects, whereas exit calls it after those of the program.
[[gnu::destructor]] void note_unloading() noexcept {
  unloading_flag() = true;
}
#endif

}  // namespace

bool is_module_unloading() noexcept {
  return unloading_flag();
}

void keep_module_loaded() noexcept {
  // Not the guard of a static initializer, for which a thread that holds the loader's lock could wait forever.
  static constinit std::atomic<bool> is_pinned{false};
  if (is_pinned) return;
  pin_module_of(&is_pinned);
  is_pinned = true;
}

}  // namespace kafka::system
