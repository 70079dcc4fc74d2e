// SPDX-License-Identifier: Apache-2.0
// Reports a lack of descriptors or threads as a kafka::error of the call that creates a client.
#pragma once

#include <system_error>

#include <kafka/error.hpp>

namespace kafka::client {

/// Returns `create()`. If the system denies it a resource, throws a kafka::error with the system's code.
template <class Create>
auto with_system_resources(const Create& create) {
  constexpr const char* what = "the client could not be started";
  try {
    return create();
  } catch (const std::system_error& denied) {
    throw error(denied.code(), what);
  }
}

}  // namespace kafka::client
