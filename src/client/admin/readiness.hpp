// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include <kafka/admin.hpp>
#include <kafka/error.hpp>

namespace kafka::client {

/// The operation of producer::wait_ready. Its result says why the cluster or one of the topics is not usable.
[[nodiscard]] admin_call<error> check_readiness(std::vector<std::string> topics);

}  // namespace kafka::client
