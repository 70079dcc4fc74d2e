// SPDX-License-Identifier: Apache-2.0
// The tables that the command prints.
#pragma once

#include <chrono>
#include <set>
#include <string>

#include "cli/commands/copy/copy_job.hpp"

namespace kafka::cli::copying {

void print_plan(const copy_job& job, output& out);
/// `left_out`: the topics that match the pattern, but came too late.
void print_summary(copy_job& job, const std::set<std::string>& left_out, std::chrono::duration<double> elapsed,
                   output& out);
/// The work of `copy --status`. It only reads the clusters, so it shows any run, and disturbs none.
void show_status(const copy_options& options, context& work);

}  // namespace kafka::cli::copying
