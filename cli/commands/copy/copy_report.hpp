// SPDX-License-Identifier: Apache-2.0
// The tables that the command prints.
#pragma once

#include <chrono>
#include <set>
#include <string>

#include "cli/commands/copy/copy_job.hpp"

namespace kafka::cli::copying {

void print_plan(const copy_job& job, output& out);
/// `left_out`: the topics that match --pattern, but were created too late to be copied.
void print_summary(copy_job& job, const std::set<std::string>& left_out, std::chrono::duration<double> elapsed,
                   output& out);
/// Runs `kafka-cli copy --status`. It only reads from the clusters, so it can show the progress of a running copy
/// without disturbing it.
void show_status(const copy_options& options, context& work);

}  // namespace kafka::cli::copying
