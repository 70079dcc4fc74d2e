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
  /// A record whose callback is dropped without a call was cancelled.
  ~record_watch();

  /// Only the first report counts. Not thread-safe: whoever has the record's callback reports.
  void report(const record_observation& outcome) noexcept;
  /// The record's delivery_callback, which owns the watch, so that the observer follows the record wherever it waits.
  void deliver(const delivery_result& result);
  /// Whether the application sent the record without a callback.
  [[nodiscard]] bool is_detached() const noexcept { return !done_; }

 private:
  record_observer observer_;
  std::shared_ptr<const log_handler> log_;  // the callback may outlive the engine
  delivery_callback done_;
};

/// Whether the application sent a record without a callback. `done` may be null.
[[nodiscard]] inline bool is_detached(const send_permit& permit, const delivery_callback* done) noexcept {
  return !done || !*done || (permit.watch && permit.watch->is_detached());
}

/// A record after producer_config::on_send, for the duration of the call that sends it. Borrows the original's data.
class hooked_record {
 public:
  /// Calls the hook. `own`, the application's callback, may be null, and is moved from. Sets the watch of `permit`.
  hooked_record(const send_hook& hook, const std::shared_ptr<const log_handler>& log, const message& original,
                delivery_callback* own, send_permit& permit);
  hooked_record(const hooked_record&) = delete;
  hooked_record& operator=(const hooked_record&) = delete;

  /// The call has not accepted the record. Tells the observer, but not the application's callback.
  void reject(const error& why) noexcept;
  /// Runs `send`, and rejects the record if that throws or sets `failure`.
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
  /// Null without an observer. `done` owns it.
  record_watch* watch = nullptr;

 private:
  header_list added_;
  std::vector<header> headers_;
};

}  // namespace kafka::client
