// SPDX-License-Identifier: Apache-2.0
#include "system/thread_exit.hpp"

#include <utility>

// These are the functions that compilers call for a thread_local object with a destructor.
#if defined(__APPLE__)
extern "C" void _tlv_atexit(void (*function)(void*), void* argument);
#elif defined(__FreeBSD__)
extern "C" int __cxa_thread_atexit(void (*function)(void*), void* argument, void* library);
#elif !defined(_MSC_VER)
#include <cxxabi.h>
#endif

#include "system/module_unloading.hpp"

namespace kafka::system {

namespace {

struct exit_call {
  void (*function)(void*);
  void* argument;
  exit_call* next;
};

constinit thread_local exit_call* first_exit_call = nullptr;
constinit thread_local bool has_exit_scope = false;

}  // namespace

thread_exit_scope::thread_exit_scope() noexcept {
  has_exit_scope = true;
}

thread_exit_scope::~thread_exit_scope() {
  while (first_exit_call) {
    const exit_call due = *first_exit_call;
    delete std::exchange(first_exit_call, due.next);
    due.function(due.argument);
  }
  has_exit_scope = false;
}

void at_thread_exit(void (*function)(void*), void* argument) {
#if defined(_MSC_VER)
  static thread_local const thread_exit_scope whole_thread;
#endif
  if (has_exit_scope) {
    first_exit_call = new exit_call{function, argument, first_exit_call};
    return;
  }
  if (is_module_unloading()) return;
  // The shared library that contains this address stays loaded until the function has been called.
  [[maybe_unused]] static constinit char anchor = 0;
#if defined(__APPLE__)
  _tlv_atexit(function, argument);
#elif defined(__FreeBSD__)
  __cxa_thread_atexit(function, argument, &anchor);
#elif defined(__MINGW32__)
  abi::__cxa_thread_atexit(function, argument, nullptr);  // MinGW's runtime accepts no address of ours
#elif !defined(_MSC_VER)
  abi::__cxa_thread_atexit(function, argument, &anchor);
#endif
}

}  // namespace kafka::system
