// SPDX-License-Identifier: Apache-2.0
// Random calls that must change neither the position of a consumer nor its committed offsets.
#pragma once

#include <functional>
#include <mutex>
#include <stdexcept>

#include <kafka/consumer.hpp>

#include "random/frame/program.hpp"

namespace kafka::test {

/// What callbacks throw.
struct callback_failure : std::runtime_error {
  callback_failure() : std::runtime_error("as planned") {}
};

/// `call` must throw invalid_state or would_deadlock, without waiting.
void expect_rejection(line name, const std::function<void()>& call);
/// Polls or starts a loop, which no callback may do.
void make_forbidden_call(consumer& client, const std::string& caller);
/// Asks for something that the consumer knows without a request.
void make_query(const consumer& client, const topic_partition& partition);

/// Lets callbacks on the IO thread, which also run during construction and destruction, call their consumer.
/// Thread-safe, and must outlive the consumer.
class io_thread_calls {
 public:
  /// Makes some calls of on_request call act().
  void add_to(connection_config& config);
  /// Null before the consumer is destroyed.
  void set_client(consumer* client);
  /// May make a permitted or a forbidden call, take some time, or throw.
  void act();
  [[nodiscard]] std::function<void(const error&)> commit_callback();

 private:
  std::mutex mutex_;
  consumer* client_ = nullptr;
};

}  // namespace kafka::test
