// SPDX-License-Identifier: Apache-2.0
// What must hold before an application moves to the target. group_mover has the conditions for groups, and
// check_targets those for settings.
#pragma once

#include "cli/commands/copy/copy_job.hpp"

namespace kafka::cli::copying {

/// Waits for the transactions that are open in the copied partitions of a cluster, because they hide later records.
/// Adds a finding if --timeout is given and expires.
void await_transactions(copy_job& job, copy_cluster& cluster, findings& found);

/// Looks up the source's logs, and then gives producers that are still running the time to change them.
/// Meanwhile, warns about each group that has offsets or members for the topics, and is not named.
[[nodiscard]] partition_spans observe_source(copy_job& job, output& out);
/// Checks the planned topics: the source still ends as it was `observed`, and the target lacks nothing that was copied.
void check_cut_over(copy_job& job, const partition_spans& observed, findings& found);

}  // namespace kafka::cli::copying
