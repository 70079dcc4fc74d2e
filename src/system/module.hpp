// SPDX-License-Identifier: Apache-2.0
#pragma once

namespace kafka::system {

/// Keeps the shared library or plugin that contains this code loaded until the process ends, because detached threads
/// and the destructors of thread-local objects may run after the application has unloaded it. Thread-safe.
///
/// The first call takes the loader's lock. It must come from the application's thread: that thread may hold the lock,
/// in the constructor of a plugin's global object, while it waits for one of ours.
void keep_module_loaded() noexcept;

}  // namespace kafka::system
