// SPDX-License-Identifier: Apache-2.0
#include "system/thread.hpp"

#ifdef _WIN32
#include <process.h>
#include <windows.h>
#else
#include <pthread.h>
#endif

#include <atomic>
#include <bit>
#include <cerrno>
#include <csignal>
#include <system_error>
#include <tuple>

#include "system/module.hpp"

namespace kafka::system {

namespace {

bool& is_library_thread() noexcept {
  static constinit thread_local bool is_set = false;
  return is_set;
}

/// A detached thread must not return into unloaded code. A thread of the library may not wait for the loader, so it
/// leaves that to the application's thread that joins it.
void protect_detached_threads(bool has_detached) noexcept {
  static constinit std::atomic<bool> is_needed{false};
  if (has_detached) is_needed = true;
  if (is_needed && !is_library_thread()) keep_module_loaded();
}

}  // namespace

#ifdef _WIN32

void thread::start(std::unique_ptr<task> work) {
  struct entry {
    static unsigned __stdcall run(void* argument) {
      is_library_thread() = true;
      std::unique_ptr<task>(static_cast<task*>(argument))->run();
      return 0;
    }
  };
  // A size of 0 means the one in the program's header, which the application may have raised.
  const auto* const program = reinterpret_cast<const char*>(::GetModuleHandleW(nullptr));
  const auto* const header =
      reinterpret_cast<const IMAGE_NT_HEADERS*>(program + reinterpret_cast<const IMAGE_DOS_HEADER*>(program)->e_lfanew);
  const auto bytes =
      static_cast<unsigned>(header->OptionalHeader.SizeOfStackReserve < stack_bytes_min ? stack_bytes_min : 0);
  handle_ = ::_beginthreadex(nullptr, bytes, &entry::run, work.get(), STACK_SIZE_PARAM_IS_A_RESERVATION, nullptr);
  if (handle_ == 0) throw std::system_error(errno, std::generic_category());
  std::ignore = work.release();
}

bool thread::is_current() const noexcept {
  return joinable() && ::GetThreadId(std::bit_cast<HANDLE>(handle_)) == ::GetCurrentThreadId();
}

void thread::join() {
  if (is_current()) return detach();
  ::WaitForSingleObject(std::bit_cast<HANDLE>(handle_), INFINITE);
  ::CloseHandle(std::bit_cast<HANDLE>(std::exchange(handle_, 0)));
  protect_detached_threads(false);
}

void thread::detach() noexcept {
  if (is_current()) keep_module_loaded();  // nobody joins it
  ::CloseHandle(std::bit_cast<HANDLE>(std::exchange(handle_, 0)));
  protect_detached_threads(true);
}

#else

void thread::start(std::unique_ptr<task> work) {
  // Not noexcept: a callback may call pthread_exit, which unwinds the stack.
  const auto run = [](void* argument) -> void* {
    is_library_thread() = true;
    std::unique_ptr<task>(static_cast<task*>(argument))->run();
    return nullptr;
  };
  pthread_attr_t attributes;
  if (const int failure = ::pthread_attr_init(&attributes)) throw std::system_error(failure, std::generic_category());
  std::size_t bytes = 0;
  ::pthread_attr_getstacksize(&attributes, &bytes);
  const bool is_small = bytes < stack_bytes_min;
  if (is_small) ::pthread_attr_setstacksize(&attributes, stack_bytes_min);

  // The new thread inherits the signal mask.
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  ::pthread_sigmask(SIG_BLOCK, &all, &before);
  pthread_t started{};
  const int failure = ::pthread_create(&started, is_small ? &attributes : nullptr, run, work.get());
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  ::pthread_attr_destroy(&attributes);

  if (failure != 0) throw std::system_error(failure, std::generic_category());
  std::ignore = work.release();
  handle_ = std::bit_cast<std::uintptr_t>(started);
}

bool thread::is_current() const noexcept {
  return joinable() && ::pthread_equal(std::bit_cast<pthread_t>(handle_), ::pthread_self()) != 0;
}

void thread::join() {
  if (is_current()) return detach();
  ::pthread_join(std::bit_cast<pthread_t>(handle_), nullptr);
  handle_ = 0;
  protect_detached_threads(false);
}

void thread::detach() noexcept {
  if (is_current()) keep_module_loaded();  // nobody joins it
  ::pthread_detach(std::bit_cast<pthread_t>(std::exchange(handle_, 0)));
  protect_detached_threads(true);
}

#endif

}  // namespace kafka::system
