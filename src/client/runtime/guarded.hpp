// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <exception>
#include <string>
#include <string_view>
#include <utility>

#include <kafka/log.hpp>

namespace kafka::client {

/// Runs user code on the strand. Exceptions are logged and never passed on, since nobody there could catch them.
template <class Function>
void guarded(const log_handler& log, std::string_view what, Function&& function) noexcept {
  try {
    std::forward<Function>(function)();
  } catch (const std::exception& thrown) {
    if (log) log(log_level::error, std::string(what) + " threw an exception: " + thrown.what());
  } catch (...) {
    if (log) log(log_level::error, std::string(what) + " threw an exception");
  }
}

}  // namespace kafka::client
