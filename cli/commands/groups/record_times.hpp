// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "cli/session/admin_session.hpp"
#include "cli/session/failures.hpp"
#include "cli/session/interrupts.hpp"

namespace kafka::cli {

/// The first record at or after an offset, and before `end`.
struct next_record {
  std::int64_t end = 0;
  /// Whether the log was read far enough to tell.
  bool is_known = false;
  /// Unset if there is no such record, as when only transaction markers remain. -1 if it has no timestamp.
  std::optional<timestamp_ms> timestamp = {};
};

/// By partition and offset. Each offset is before its `end`.
using next_records = std::map<topic_partition, std::map<std::int64_t, next_record>>;

/// Fills in `wanted` with a consumer of its own. Adds the errors of partitions that cannot be read to `wrong`.
void read_record_times(admin_session& admin, const cluster_options& options, next_records& wanted,
                       interrupts& interrupted, failures& wrong);

}  // namespace kafka::cli
