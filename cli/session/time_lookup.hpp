// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <vector>

#include "cli/session/admin_session.hpp"

namespace kafka::cli {

/// What is read to check a result if the broker does not report the largest timestamp: before Kafka 3.0, and with
/// tiered storage. `for_deletion` reads all records, and gives no result that remains in doubt, because the partition
/// cannot be read or has records without timestamps.
enum class time_check : std::uint8_t { last_records, all_records, for_deletion };

/// Like admin::list_offsets, but checks each result that says that no record is as late as the requested time.
///
/// A broker searches only the first segment that has such a timestamp, and finds nothing if DeleteRecords has deleted
/// those records. The segment stays at least until the next retention check. Partitions that show signs of this are
/// read instead, with a notice. Throws kafka::error if that fails, and after a signal.
[[nodiscard]] std::vector<offset_result> list_checked_offsets(admin_session& admin, const cluster_options& cluster,
                                                              interrupts& interrupted,
                                                              const std::vector<assignment>& queries,
                                                              time_check check = time_check::last_records);

}  // namespace kafka::cli
