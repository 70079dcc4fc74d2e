// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <exception>
#include <string>
#include <string_view>
#include <utility>

#include <kafka/log.hpp>

namespace kafka::client {

/// Calls `function`, which runs user code where an exception could not be handled, such as on the strand. An exception
/// is caught, and is logged if `log` is set. `what` names the user code in the log line.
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
