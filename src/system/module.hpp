// SPDX-License-Identifier: Apache-2.0
// The shared library or plugin that contains this code. Thread-safe.
#pragma once

namespace kafka::system {

/// Keeps the module loaded while it exists. Each client and each thread of the library has one. Only with glibc can
/// code release its own module safely; elsewhere, the first hold lasts until the process ends.
///
/// The first hold takes the loader's lock. It must come from the application's thread: that thread may hold the lock,
/// in the constructor of a plugin's global object, while it waits for one of ours.
class module_hold {
 public:
  module_hold() noexcept;
  module_hold(const module_hold&) = delete;
  module_hold& operator=(const module_hold&) = delete;
  ~module_hold();
};

/// A hold that never ends.
void keep_module_loaded() noexcept;

/// For a thread that nobody joins, before it ends its hold: keeps the module until the thread has left its code.
void keep_module_for_this_thread() noexcept;

}  // namespace kafka::system
