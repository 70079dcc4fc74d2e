// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <kafka/error.hpp>

namespace kafka::cli {

/// Whether a member joins its group again after this error. A poll reports it if that takes about ten seconds, for
/// example because the group waits for a member that has died.
[[nodiscard]] inline bool leads_to_rejoin(const error& why) {
  return why == broker_errc::unknown_member_id || why == broker_errc::illegal_generation ||
         why == broker_errc::rebalance_in_progress || why == broker_errc::member_id_required ||
         why == broker_errc::fenced_member_epoch || why == broker_errc::stale_member_epoch;
}

}  // namespace kafka::cli
