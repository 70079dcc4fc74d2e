// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "cli/text/output.hpp"

#include "cli/system/descriptors.hpp"

namespace kafka::cli {

/// Throws closed_pipe if the reader of standard output has closed it. A command that writes nothing would not notice.
inline void check_reader() {
  if (output_reader_has_left()) throw closed_pipe{};
}

}  // namespace kafka::cli
