// SPDX-License-Identifier: Apache-2.0
// The shared library or plugin that contains this code. All functions are thread-safe.
#pragma once

namespace kafka::system {

/// Keeps the module loaded until the process ends, for code that may run after the application has unloaded it.
///
/// The first call takes the loader's lock. It must not come from a thread that the application waits for, because the
/// application may hold that lock, in the constructor of a plugin's global object.
void keep_module_loaded() noexcept;

/// Whether the loader is already destroying the module's global objects, so that nothing can keep it loaded. Known only
/// with glibc.
[[nodiscard]] bool is_module_unloading() noexcept;

}  // namespace kafka::system
