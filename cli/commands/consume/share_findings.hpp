// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include <kafka/diagnosis.hpp>

#include "cli/session/admin_session.hpp"

namespace kafka::cli {

/// For `doctor`: how a share group loses records or stands still. Nothing for other groups, and nothing of what this
/// client may not look at.
[[nodiscard]] std::vector<finding> examine_share_group(admin_session& admin, const std::string& group,
                                                       const interrupts& interrupted);

}  // namespace kafka::cli
