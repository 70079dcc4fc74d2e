// SPDX-License-Identifier: Apache-2.0
#include "system/thread_exit.hpp"

// These are the functions that compilers call for a thread_local object with a destructor.
#if defined(_MSC_VER)
#include <utility>
#elif defined(__APPLE__)
extern "C" void _tlv_atexit(void (*function)(void*), void* argument);
#elif defined(__FreeBSD__)
extern "C" int __cxa_thread_atexit(void (*function)(void*), void* argument, void* library);
#else
#include <cxxabi.h>
#endif

#include "system/module_unloading.hpp"

namespace kafka::system {

#if defined(_MSC_VER)

void at_thread_exit(void (*function)(void*), void* argument) {
  struct call {
    void (*function)(void*);
    void* argument;
    call* next;
  };
  static constinit thread_local call* first = nullptr;
  struct caller {
    ~caller() {
      while (first) {
        const call due = *first;
        delete std::exchange(first, due.next);
        due.function(due.argument);
      }
    }
  };
  static thread_local const caller at_exit{};
  first = new call{function, argument, first};
}

#else

void at_thread_exit(void (*function)(void*), void* argument) {
  if (is_module_unloading()) return;
  // The shared library that contains this address stays loaded until the function has been called.
  [[maybe_unused]] static constinit char anchor = 0;
#if defined(__APPLE__)
  _tlv_atexit(function, argument);
#elif defined(__FreeBSD__)
  __cxa_thread_atexit(function, argument, &anchor);
#elif defined(_WIN32)
  abi::__cxa_thread_atexit(function, argument, nullptr);  // MinGW's runtime accepts no address of ours
#else
  abi::__cxa_thread_atexit(function, argument, &anchor);
#endif
}

#endif

}  // namespace kafka::system
