// SPDX-License-Identifier: Apache-2.0
#include "client/engine/client_base.hpp"

namespace kafka::client {

log_handler safe_log(log_handler log) {
  if (!log) {
    return [](log_level level, std::string_view line) {
      if (level == log_level::error) log_to_stderr(level, line);
    };
  }
  return [log = std::move(log)](log_level level, std::string_view line) noexcept {
    try {
      log(level, line);
    } catch (...) {  // NOLINT(bugprone-empty-catch): there is nowhere else to report it
    }
  };
}

error error_of_handler(const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const error& known) {
    return known;
  } catch (const std::exception& other) {
    return {client_errc::handler_failed, other.what()};
  } catch (...) {
    return client_errc::handler_failed;
  }
}

operation_id next_operation_id() noexcept {
  static std::atomic<operation_id> last{0};
  return last.fetch_add(1, std::memory_order_relaxed) + 1;
}

uuid wait_for_instance_id(runtime& running, std::chrono::milliseconds timeout, error* failure) {
  instance_id_result result;
  if (running.inside()) {
    result.failure = {client_errc::would_deadlock, "instance_id was called from inside a callback"};
  } else {
    const auto over = std::make_shared<promised<instance_id_result>>();
    running.ask_instance_id({next_operation_id(), after(timeout)},
                            [over](error why, uuid id) { over->set({0, id, std::move(why)}); }, {});
    result = over->get();
  }
  if (!failure && result.failure) throw result.failure;
  if (failure) *failure = std::move(result.failure);
  return result.id;
}

}  // namespace kafka::client
