// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "cli/commands/copy/copy_options.hpp"

namespace kafka::cli::copying {

/// The work of the command `copy`.
void copy_topics(const copy_options& options, context& work);

}  // namespace kafka::cli::copying
