// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "system/thread_exit.hpp"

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
      system::at_thread_exit(destroy, here);
    }
    return *here;
  }

 private:
  static void destroy(void* made) {
    here = nullptr;
    delete static_cast<T*>(made);
  }

  // A pointer has no destructor, so it can be read to the very end of the thread.
  static inline constinit thread_local T* here = nullptr;
};

}  // namespace kafka
