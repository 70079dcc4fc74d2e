// SPDX-License-Identifier: Apache-2.0
#include "system/module.hpp"

#include <atomic>
#include <cstddef>

#ifdef _WIN32
#include <windows.h>
#else
#include <dlfcn.h>
#endif
#ifdef __GLIBC__
#include <link.h>
#include <pthread.h>

#include <csignal>
#include <ctime>
#endif

#include "system/module_unloading.hpp"
#include "system/thread_exit.hpp"

namespace kafka::system {

namespace {

struct module_state {
  std::atomic<std::size_t> holds{0};
  /// Has one reference of ours while there are holds. Null in an executable.
  std::atomic<void*> handle{nullptr};
  std::atomic<bool> is_unloading{false};
};

module_state& own_module() noexcept {
  // Without the guard of an initializer, for which a thread that holds the loader's lock could wait forever.
  static constinit module_state state;
  return state;
}

void* reference_module_of(const void* address) noexcept {
#ifdef _WIN32
  HMODULE pinned = nullptr;
  ::GetModuleHandleExW(GET_MODULE_HANDLE_EX_FLAG_FROM_ADDRESS | GET_MODULE_HANDLE_EX_FLAG_PIN,
                       static_cast<const wchar_t*>(address), &pinned);
  return pinned;
#else
  Dl_info found{};
#ifdef __GLIBC__
  // The executable stays anyway. Its name would be argv[0], which dlopen would search for as a library.
  void* map = nullptr;
  if (::dladdr1(address, &found, &map, RTLD_DL_LINKMAP) == 0 || *static_cast<link_map*>(map)->l_name == '\0')
    return nullptr;
#else
  if (::dladdr(address, &found) == 0 || !found.dli_fname) return nullptr;
#endif
  void* const handle = ::dlopen(found.dli_fname, RTLD_LAZY | RTLD_LOCAL | RTLD_NOLOAD);
  if (!handle) ::dlerror();
  return handle;
#endif
}

#ifdef __GLIBC__

/// The loader calls this before it destroys the module's global objects. Their clients must not call it back.
[[gnu::destructor]] void stop_referencing() noexcept {
  own_module().is_unloading = own_module().holds++ == 0;  // with a hold, it is the process that ends
}

/// The reference may be the last one: a global client of a plugin that the host has closed is destroyed at exit. So
/// another thread releases it, whose pending exit function keeps dlclose from unmapping the code that is running.
void release_module(void* handle) noexcept {
  const auto release = [](void* own) -> void* {
    keep_module_for_this_thread();
    ::dlclose(own);
    return nullptr;
  };
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  ::pthread_sigmask(SIG_BLOCK, &all, &before);
  pthread_t started{};
  const int failure = ::pthread_create(&started, nullptr, release, handle);
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  if (failure != 0) return;
  // If the caller holds the loader's lock, the thread can only finish later.
  timespec until{};
  ::clock_gettime(CLOCK_REALTIME, &until);
  until.tv_sec += 1;
  if (::pthread_timedjoin_np(started, nullptr, &until) != 0) ::pthread_detach(started);
}

#endif

}  // namespace

bool is_module_unloading() noexcept {
  return own_module().is_unloading;
}

void keep_module_loaded() noexcept {
  module_state& state = own_module();
  if (state.holds++ == 0) state.handle = reference_module_of(&state);
}

module_hold::module_hold() noexcept {
  keep_module_loaded();
}

module_hold::~module_hold() {
#ifdef __GLIBC__
  module_state& state = own_module();
  if (--state.holds == 0 && state.handle) release_module(state.handle);
#endif
}

void keep_module_for_this_thread() noexcept {
#ifdef __GLIBC__
  if (own_module().handle) at_thread_exit([](void*) {}, nullptr);
#endif
}

}  // namespace kafka::system
