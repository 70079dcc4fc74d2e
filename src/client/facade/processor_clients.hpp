// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "client/loops/processor/blocking_clients.hpp"

namespace kafka::client {

/// The blocking facades, for a blocking_processor.
[[nodiscard]] blocking_clients processor_clients() noexcept;

}  // namespace kafka::client
