// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/producer.hpp>
#include <kafka/send_hook.hpp>

#include "client/produce/send_permit.hpp"

namespace kafka::client {

/// Calls the record_observer of one record exactly once.
class record_watch {
 public:
  record_watch(record_observer observer, std::shared_ptr<const log_handler> log, delivery_callback done)
      : observer_(std::move(observer)), log_(std::move(log)), done_(std::move(done)) {}
  record_watch(const record_watch&) = delete;
  record_watch& operator=(const record_watch&) = delete;
  /// Reports `cancelled` to the observer if nothing was reported yet, which means that the record's delivery callback
  /// was destroyed without being called.
  ~record_watch();

  /// Calls the observer; later calls do nothing. Not thread-safe: only the current owner of the record's delivery
  /// callback may call this.
  void report(const record_observation& outcome) noexcept;
  /// Implements the record's delivery_callback. That callback owns this object, so the observer stays with the record
  /// wherever the record waits.
  void deliver(const delivery_result& result);
  /// Whether the application sent the record without a callback.
  [[nodiscard]] bool is_detached() const noexcept { return !done_; }

 private:
  record_observer observer_;
  std::shared_ptr<const log_handler> log_;  // the callback may outlive the engine
  delivery_callback done_;
};

/// Whether the application sent a record without a delivery callback. `done` may be null.
[[nodiscard]] inline bool is_detached(const send_permit& permit, const delivery_callback* done) noexcept {
  return !done || !*done || (permit.watch && permit.watch->is_detached());
}

/// A record after producer_config::on_send, for the duration of the call that sends it. Borrows the original's data.
class hooked_record {
 public:
  /// Calls the on_send hook. `own` is the application's delivery callback; it may be null, and is moved from. Sets
  /// `permit.watch` to the record_watch for the observer that the hook has returned, or to null.
  hooked_record(const send_hook& hook, const std::shared_ptr<const log_handler>& log, const message& original,
                delivery_callback* own, send_permit& permit);
  hooked_record(const hooked_record&) = delete;
  hooked_record& operator=(const hooked_record&) = delete;

  /// Tells the observer that the send call has not accepted the record. The application's callback is not called.
  void reject(const error& why) noexcept;
  /// Runs `send`, and calls reject() if `send` throws or sets `failure`.
  template <class Send>
  void send_with(const error& failure, const Send& send) {
    try {
      send();
    } catch (...) {
      reject({client_errc::handler_failed, "the send ended with an exception"});
      throw;
    }
    if (failure) reject(failure);
  }

  message record;
  delivery_callback done;
  /// Null if the hook returned no observer. Owned by `done`.
  record_watch* watch = nullptr;

 private:
  header_list added_;
  std::vector<header> headers_;
};

}  // namespace kafka::client
