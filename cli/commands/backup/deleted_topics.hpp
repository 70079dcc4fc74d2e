// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <string>

#include "cli/session/admin_session.hpp"

namespace kafka::cli::backups {

/// The id is zero if it is not known.
using topic_ids = std::map<std::string, uuid>;

/// Returns those of the topics that every broker reports as unknown, or with another id, and does so again a second
/// later. One broker is no evidence, because its metadata can be stale for any time. Returns none if a broker does not
/// respond, because it may be the only one that knows a new topic.
[[nodiscard]] topic_ids confirm_deleted(const admin_session& admin, topic_ids suspects, const interrupts& interrupted);

}  // namespace kafka::cli::backups
