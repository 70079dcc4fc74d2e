// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>
#include <stop_token>

#include <kafka/share_consumer.hpp>

#include "random/frame/program.hpp"

namespace kafka::test {

struct loop_plan {
  std::size_t concurrency = 1;
  /// The handler calls `begin`, waits for the time that it returns, and calls `end`, which may throw.
  std::function<millis(const acquired_record&)> begin = {};
  share_consumer::record_handler end = {};
  /// Takes the place of `end` if the handler is cancelled. It then returns without a decision.
  share_consumer::record_handler cancelled = {};
  share_consumer::error_handler on_error = {};
};

/// A blocking or asynchronous share consumer with a subscription, behind the calls of the blocking one.
class member_client {
 public:
  virtual ~member_client() = default;

  [[nodiscard]] virtual acquired_records poll(millis timeout, error& problem, const std::stop_token& stop) = 0;
  virtual void run(const loop_plan& plan, const std::stop_token& stop) = 0;
  virtual void flush(millis timeout) = 0;
  /// With `receive`, a poll may be pending during the close, and its records go there.
  virtual error close(millis timeout, const share_consumer::record_handler& receive) = 0;
  [[nodiscard]] virtual share_metrics metrics() const = 0;
  /// Makes a random call that every callback may make.
  virtual void call_without_waiting() = 0;
  /// Null for an asynchronous client.
  [[nodiscard]] virtual share_consumer* blocking() { return nullptr; }
};

[[nodiscard]] std::unique_ptr<member_client> make_member_client(bool is_asynchronous, const consumer_config& config,
                                                                const decision_handler& on_decided);

}  // namespace kafka::test
