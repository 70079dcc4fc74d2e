// SPDX-License-Identifier: Apache-2.0
// What a run prints at its end.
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

}  // namespace kafka::cli::copying
