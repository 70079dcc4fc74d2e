// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "cli/session/admin_session.hpp"

namespace kafka::cli {

/// What `topics create --like` creates, without a name. Throws kafka::error.
[[nodiscard]] new_topic topic_like(admin_session& admin, const std::string& source);

}  // namespace kafka::cli
