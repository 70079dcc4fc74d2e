// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>
#include <vector>

#include "cli/text/files/offsets_file.hpp"

namespace kafka::cli {

/// Reads a line that `groups lag`, `groups reset-offsets` or `offsets` printed with --json, and appends its offsets.
/// Returns false if it is something else.
[[nodiscard]] bool read_offsets_json(std::string_view line, std::vector<file_offset>& out);

}  // namespace kafka::cli
