// SPDX-License-Identifier: Apache-2.0
#include <kafka/close_guard.hpp>

#include <string>

#include "client/facade/close_failure.hpp"

namespace kafka {

void client::log_close_failure(const log_handler& log, std::string_view client, const error& failure) {
  if (failure && log)
    log(log_level::error, "could not close the " + std::string(client) + " cleanly: " + failure.what());
}

close_guard::~close_guard() {
  try {
    close_(std::uncaught_exceptions() > exceptions_before_);
  } catch (...) {  // NOLINT(bugprone-empty-catch): memory has run out, and the client's destructor still ends it
  }
}

}  // namespace kafka
