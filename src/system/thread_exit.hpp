// SPDX-License-Identifier: Apache-2.0
#pragma once

namespace kafka::system {

/// Calls `function(argument)` when the calling thread ends. It may be used while the thread's objects are being
/// destroyed, but such a late function is not called on every system. With MinGW, `function` may find the thread's
/// thread_local variables reset, so it must get what it needs from `argument`.
void at_thread_exit(void (*function)(void*), void* argument);

/// While it exists, it takes its thread's calls of at_thread_exit(), and its destructor calls their functions. Each
/// thread of the library has one, because glibc's own list takes the loader's lock. A plugin's global constructor or
/// destructor holds that lock, and may be waiting for this thread.
class thread_exit_scope {
 public:
  thread_exit_scope() noexcept;
  thread_exit_scope(const thread_exit_scope&) = delete;
  thread_exit_scope& operator=(const thread_exit_scope&) = delete;
  ~thread_exit_scope();
};

}  // namespace kafka::system
