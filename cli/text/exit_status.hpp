// SPDX-License-Identifier: Apache-2.0
#pragma once

namespace kafka::cli {

/// Thrown by a command whose result is an exit code of its own. Nothing more is printed.
struct exit_status {
  int code = 0;
};

}  // namespace kafka::cli
