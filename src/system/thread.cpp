// SPDX-License-Identifier: Apache-2.0
#include "system/thread.hpp"

#ifdef _WIN32
#include <process.h>
#include <windows.h>
#else
#include <pthread.h>
#endif
#ifdef __APPLE__
#include <mach/mach.h>
#endif

#include <atomic>
#include <bit>
#include <cerrno>
#include <csignal>
#include <ctime>
#include <system_error>
#include <tuple>

#include "system/module.hpp"
#include "system/thread_exit.hpp"

namespace kafka::system {

#ifdef _WIN32

void thread::start(std::unique_ptr<task> work, signals /*mask*/) {
  keep_module_loaded();
  struct entry {
    static unsigned __stdcall run(void* argument) {
      const thread_exit_scope exit_calls;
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

std::chrono::microseconds thread::processor_time() const noexcept {
  FILETIME created{};
  FILETIME ended{};
  FILETIME kernel{};
  FILETIME user{};
  if (!::GetThreadTimes(std::bit_cast<HANDLE>(handle_), &created, &ended, &kernel, &user)) return {};
  return std::chrono::microseconds((std::bit_cast<std::int64_t>(kernel) + std::bit_cast<std::int64_t>(user)) / 10);
}

void thread::join() {
  if (!is_current()) ::WaitForSingleObject(std::bit_cast<HANDLE>(handle_), INFINITE);
  detach();
}

void thread::detach() noexcept {
  ::CloseHandle(std::bit_cast<HANDLE>(std::exchange(handle_, 0)));
}

#else

/// Deleted by the join, or by the thread itself if it was detached before its end.
struct thread::life {
  module_hold hold;
  std::atomic<bool> is_detached_or_over{false};
};

void thread::start(std::unique_ptr<task> work, signals mask) {
  auto shared = std::make_unique<life>();
  work->shared = shared.get();
  // Not noexcept: a callback may call pthread_exit, which unwinds the stack.
  const auto run = [](void* argument) -> void* {
    life* const own = static_cast<task*>(argument)->shared;
    {
      const thread_exit_scope exit_calls;
      std::unique_ptr<task>(static_cast<task*>(argument))->run();
    }
    if (!own->is_detached_or_over.exchange(true)) return nullptr;
    keep_module_for_this_thread();
    delete own;
    return nullptr;
  };
  pthread_attr_t attributes;
  if (const int failure = ::pthread_attr_init(&attributes)) throw std::system_error(failure, std::generic_category());
  std::size_t bytes = 0;
  ::pthread_attr_getstacksize(&attributes, &bytes);
  const bool is_small = bytes < stack_bytes_min;
  if (is_small) ::pthread_attr_setstacksize(&attributes, stack_bytes_min);

  // The new thread inherits the signal mask.
  sigset_t asynchronous;
  sigset_t before;
  sigfillset(&asynchronous);
  // A fault whose signal is blocked ends the process without the application's crash handler. abort() unblocks its own.
  for (const int fault : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGSYS}) sigdelset(&asynchronous, fault);
  ::pthread_sigmask(SIG_BLOCK, mask == signals::blocked ? &asynchronous : nullptr, &before);
  pthread_t started{};
  const int failure = ::pthread_create(&started, is_small ? &attributes : nullptr, run, work.get());
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  ::pthread_attr_destroy(&attributes);

  if (failure != 0) throw std::system_error(failure, std::generic_category());
  std::ignore = work.release();
  life_ = shared.release();
  handle_ = std::bit_cast<std::uintptr_t>(started);
}

bool thread::is_current() const noexcept {
  return joinable() && ::pthread_equal(std::bit_cast<pthread_t>(handle_), ::pthread_self()) != 0;
}

std::chrono::microseconds thread::processor_time() const noexcept {
  if (!joinable()) return {};
#ifdef __APPLE__
  thread_basic_info_data_t used{};
  mach_msg_type_number_t count = THREAD_BASIC_INFO_COUNT;
  if (::thread_info(::pthread_mach_thread_np(std::bit_cast<pthread_t>(handle_)), THREAD_BASIC_INFO,
                    reinterpret_cast<thread_info_t>(&used), &count) != KERN_SUCCESS)
    return {};
  return std::chrono::seconds(used.user_time.seconds + used.system_time.seconds) +
         std::chrono::microseconds(used.user_time.microseconds + used.system_time.microseconds);
#else
  clockid_t clock{};
  timespec used{};
  if (::pthread_getcpuclockid(std::bit_cast<pthread_t>(handle_), &clock) != 0 || ::clock_gettime(clock, &used) != 0)
    return {};
  return std::chrono::seconds(used.tv_sec) + std::chrono::microseconds(used.tv_nsec / 1000);
#endif
}

void thread::join() {
  if (is_current()) return detach();
  ::pthread_join(std::bit_cast<pthread_t>(handle_), nullptr);
  handle_ = 0;
  delete std::exchange(life_, nullptr);
}

void thread::detach() noexcept {
  if (life_->is_detached_or_over.exchange(true) && !is_current()) return join();
  life_ = nullptr;
  ::pthread_detach(std::bit_cast<pthread_t>(std::exchange(handle_, 0)));
}

#endif

}  // namespace kafka::system
