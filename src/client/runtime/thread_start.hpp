// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

#include <kafka/config.hpp>

namespace kafka::client {

/// Calls connection_config::on_thread_start. Call it at the beginning of a thread that the library has started.
/// Exceptions are dropped, because nobody could catch them on that thread.
inline void begin_thread(const connection_config& config, std::string_view purpose) noexcept {
  if (!config.on_thread_start) return;
  try {
    config.on_thread_start(purpose);
  } catch (...) {
  }
}

}  // namespace kafka::client
