// SPDX-License-Identifier: Apache-2.0
// Open transactions as the leaders of partitions see them, and what the coordinators know of them (KIP-664).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/session/admin_session.hpp"

namespace kafka::cli {

struct open_transaction {
  topic_partition partition = {};
  active_producer producer = {};
  std::optional<std::string> transactional_id = {};
  /// By the coordinator's clock. -1: not known.
  timestamp_ms started = -1;
  /// The coordinators have responded, and none is going to end it in this partition. That also holds for one that has
  /// just ended, and for one whose transactional id the user may not describe.
  bool is_untracked = false;
};

/// Asks the leaders. Adds to `failed` what could not be asked.
[[nodiscard]] std::vector<open_transaction> find_open_transactions(admin_session& admin,
                                                                   const std::vector<topic_partition>& partitions,
                                                                   std::vector<error>& failed);

/// Fills in what the coordinators know. Adds to `failed` what could not be asked.
void ask_coordinators(admin_session& admin, std::vector<open_transaction>& open, std::vector<error>& failed);

}  // namespace kafka::cli
