// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "cli/commands/copy/copy_options.hpp"

namespace kafka::cli::copying {

/// The work of `copy --status`. It only reads the clusters, so it shows any run, and disturbs none.
void show_status(const copy_options& options, context& work);

}  // namespace kafka::cli::copying
