// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <exception>
#include <functional>

#include <kafka/language.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

class admin;
class consumer;
class producer;
class share_consumer;
class transactional_processor;

/// Closes a blocking client at the end of a scope, whether a return or an exception ends it. It waits for at most
/// `timeout`, and passes a failure to the client's log handler as an error. To get that failure, or to wait longer,
/// call close() yourself; the guard then does nothing.
///
/// Declare the guard after the client, and after everything that the client's callbacks use, because they may run while
/// it closes. It closes the client that the variable holds at that time, so it does nothing after a move.
class close_guard {
 public:
  static constexpr std::chrono::milliseconds default_timeout{5000};

  /// Aborts an open transaction, and sends the records that are still queued.
  [[nodiscard]] explicit close_guard(producer& client KAFKA_BORROWED,
                                     std::chrono::milliseconds timeout = default_timeout);
  /// If an exception ends the scope, the records of the last poll do not count as processed, except those that the
  /// application has committed. After a return or a break, they all do, as for consumer::close.
  [[nodiscard]] explicit close_guard(consumer& client KAFKA_BORROWED,
                                     std::chrono::milliseconds timeout = default_timeout);
  /// Calls the client's close().
  [[nodiscard]] explicit close_guard(share_consumer& client KAFKA_BORROWED,
                                     std::chrono::milliseconds timeout = default_timeout);
  [[nodiscard]] explicit close_guard(transactional_processor& client KAFKA_BORROWED,
                                     std::chrono::milliseconds timeout = default_timeout);
  [[nodiscard]] explicit close_guard(admin& client KAFKA_BORROWED, std::chrono::milliseconds timeout = default_timeout);
  close_guard(const close_guard&) = delete;
  close_guard& operator=(const close_guard&) = delete;
  ~close_guard();

 private:
  std::function<void(bool is_unwinding)> close_;
  int exceptions_before_ = std::uncaught_exceptions();
};

}  // namespace kafka
KAFKA_END_EXPORTS
