// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

namespace kafka::rdkafka {

/// Loads the shared library at `path`, which may omit the system's file extension, and returns the address of one of
/// its functions. The library is never unloaded. On failure, returns null and sets `problem` to the loader's message.
[[nodiscard]] void* load_plugin_function(const std::string& path, const char* name, std::string& problem);

}  // namespace kafka::rdkafka
