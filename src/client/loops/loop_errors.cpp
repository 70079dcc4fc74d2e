// SPDX-License-Identifier: Apache-2.0
#include "client/loops/loop_errors.hpp"

#include <exception>

namespace kafka::client {

void loop_errors::check_membership() const {
  if (error ended = engine_.end_of_membership()) throw ended;
}

void loop_errors::check_background_errors() {
  if (engine_.is_abandoned()) return;
  if (const std::exception_ptr thrown = engine_.take_listener_exception()) std::rethrow_exception(thrown);
  const error failed_commit = engine_.take_loop_failure();
  if (failed_commit && on_error_) on_error_(failed_commit);
}

void loop_errors::check_poll(const error& failure) {
  check_background_errors();
  if (!failure) return;
  if (engine_.is_abandoned()) return;  // on_error may destroy the consumer
  if (ends_loop(failure)) throw error(failure);
  if (on_error_) return on_error_(failure);
  if (const log_handler& log = engine_.config().log) log(log_level::error, failure.what());
}

bool loop_errors::ends_loop(const error& failure) const {
  if (failure.retriable()) return false;
  if (failure == client_errc::closed) return true;
  if (engine_.end_of_membership()) return true;

  // A person must fix the remaining errors. Without an error handler, ending the loop is the only way to tell one.
  if (on_error_) return false;
  if (engine_.is_refused() && needs_help(failure)) return true;
  return exceeds_login_limit(failure, engine_.config().connection.security);
}

}  // namespace kafka::client
