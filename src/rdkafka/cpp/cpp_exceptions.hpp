// SPDX-License-Identifier: Apache-2.0
// Keeps the exceptions of the application's callbacks out of the C library, which would drop the events that it holds.
#pragma once

#include <exception>
#include <utility>

#include <librdkafka/rdkafka.h>

namespace kafka::rdkafka::cpp {

/// Marks this thread as being in a call that serves callbacks, and keeps the first exception of one.
class serving_call {
 public:
  serving_call() noexcept : outer_(std::exchange(innermost, this)) {}
  serving_call(const serving_call&) = delete;
  serving_call& operator=(const serving_call&) = delete;
  ~serving_call() { innermost = outer_; }

  /// In a handler: gives the exception to this thread's call, and asks that to return. Without one, as log_exception().
  static void take_exception(rd_kafka_t* client, const char* callback);
  void rethrow() const {
    if (thrown_) std::rethrow_exception(thrown_);
  }

 private:
  static inline thread_local serving_call* innermost = nullptr;
  serving_call* outer_;
  std::exception_ptr thrown_;
};

/// In a handler: writes the exception to standard error. Only the cancellation of the thread passes. `client` may be
/// null.
void log_exception(const rd_kafka_t* client, const char* callback);

/// Runs a C function that serves callbacks, and throws what they have thrown. The result must own its resources.
template <class Call>
auto serving(const Call& call) {
  serving_call marked;
  auto out = call();
  marked.rethrow();
  return out;
}

/// Runs a callback that a call serves.
template <class Callback>
void serve_callback(rd_kafka_t* client, const char* name, const Callback& callback) {
  try {
    callback();
  } catch (...) {
    serving_call::take_exception(client, name);
  }
}

}  // namespace kafka::rdkafka::cpp
