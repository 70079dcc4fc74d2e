// SPDX-License-Identifier: Apache-2.0
// Reports a lack of descriptors or threads as a kafka::error of the call that creates a client.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/system/system_error.hpp>
#include <system_error>

#include <kafka/error.hpp>

#include "system/module.hpp"

namespace kafka::client {

/// Returns `create()`. If the system denies it a resource, throws a kafka::error with the system's code.
template <class Create>
auto with_system_resources(const Create& create) {
  constexpr const char* what = "the client could not be started";
  system::keep_module_loaded();  // an asynchronous client starts its first thread later, on its executor
  try {
    return create();
  } catch (const boost::system::system_error& denied) {
    throw error(std::error_code(denied.code()), what);
  } catch (const std::system_error& denied) {
    throw error(denied.code(), what);
  }
}

/// Asio opens the descriptors of a context with its first timer or socket, and throws if it cannot. This makes that
/// happen now, and not in a handler, where nobody could catch it.
inline void open_reactor(const boost::asio::any_io_executor& executor) {
  const boost::asio::steady_timer first(executor);
}

}  // namespace kafka::client
