// SPDX-License-Identifier: Apache-2.0
#pragma once

namespace kafka::system {

/// Whether the loader is destroying the global objects of the module that contains this code. Nothing can keep it
/// loaded then, so a client that such a destructor creates must leave nothing behind. Thread-safe.
[[nodiscard]] bool is_module_unloading() noexcept;

}  // namespace kafka::system
