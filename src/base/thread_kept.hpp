// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cxxabi.h>

#include <utility>

namespace kafka {

/// The calling thread's own `T`, made on first use and destroyed with the thread. Objects that are destroyed even
/// later, such as a static producer, may still use it: they get another one. That is destroyed after them, or never if
/// the process ends.
template <class T>
class thread_kept {
 public:
  [[nodiscard]] static T& get() {
    if (!here) {
      here = new T();
      // A thread_local object with a destructor could do this once only, not again for objects that are destroyed
      // later.
      abi::__cxa_thread_atexit([](void*) { delete std::exchange(here, nullptr); }, nullptr, &anchor);
    }
    return *here;
  }

 private:
  // A pointer has no destructor, so it can be read to the very end of the thread.
  static inline constinit thread_local T* here = nullptr;
  // The library that has this address stays loaded while threads have something of it to destroy.
  static inline constinit char anchor = 0;
};

}  // namespace kafka
