// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <atomic>
#include <functional>
#include <stdexcept>

#include "random/frame/program.hpp"

namespace kafka::test {

/// `completion` is the handler of an async_send, and must stay last.
enum class producer_callback : std::uint8_t {
  delivery,
  on_delivery,
  batch_observer,
  on_request,
  on_send,
  record_observer,
  partitioner,
  log,
  completion,
};

struct callback_exception : std::runtime_error {
  callback_exception() : std::runtime_error("as planned") {}
};

/// For the result of a call that would have to wait for the callback that makes it.
void judge_forbidden_call(const error& result);

/// What the callbacks of a producer do besides their job: they call the producer, take long, or throw. Thread-safe.
class callback_acts {
 public:
  callback_acts(millis longest, std::function<void(producer_callback)> call_producer);

  /// Call this without a lock. May throw callback_exception.
  void act(producer_callback inside);
  void allow_calls() { may_call_ = true; }
  /// Returns when no callback uses the producer, so that it can be destroyed.
  void end_calls();

 private:
  struct percentages {
    int calls = 0;
    int stalls = 0;
    int throws = 0;
  };

  millis longest_;
  std::function<void(producer_callback)> call_producer_;
  std::array<percentages, static_cast<std::size_t>(producer_callback::completion) + 1> habits_;
  // Calls and exceptions cause more callbacks, so they need a limit.
  std::atomic<int> calls_left_ = 25;
  std::atomic<int> stalls_left_ = 10;
  std::atomic<int> throws_left_ = 25;
  std::atomic<bool> may_call_ = false;
  std::atomic<int> callers_ = 0;
};

}  // namespace kafka::test
