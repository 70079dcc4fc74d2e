// SPDX-License-Identifier: Apache-2.0
// Sends the changes of a plan, many in each request.
#pragma once

#include "cli/commands/settings/change_plan.hpp"

namespace kafka::cli::settings {

/// Asks the cluster whether it would accept the topics and quotas. Kafka has no such request for ACLs. Prints what it
/// rejects, and then throws. In a dry run, the user needs no right to make the changes.
/// With `outlasts_quota`, changes that time out are sent again as long as the broker reports throttling.
void validate_changes(admin& client, const change_plan& plan, bool is_dry_run, bool outlasts_quota = false);

/// Unless all changes succeed, prints what was done, and then throws.
void execute_changes(admin& client, const change_plan& plan, const interrupts& interrupted,
                     bool outlasts_quota = false);

/// Brokers learn of a change after the controller has confirmed it, and the next command should find it.
void await_changes(const std::function<change_plan()>& compare, std::chrono::milliseconds timeout,
                   const interrupts& interrupted);

}  // namespace kafka::cli::settings
