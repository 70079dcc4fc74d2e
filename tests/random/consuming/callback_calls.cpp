// SPDX-License-Identifier: Apache-2.0
#include "random/consuming/callback_calls.hpp"

#include <stop_token>

namespace kafka::test {

void expect_rejection(line name, const std::function<void()>& call) {
  const error failure = timed(name, 0ms, call);
  if (failure != client_errc::invalid_state && failure != client_errc::would_deadlock && failure != client_errc::closed)
    broken("forbidden-call", {joined(name), " ends with: ", failure});
}

void make_forbidden_call(consumer& client, const std::string& caller) {
  // A loop that is wrongly accepted must end.
  std::stop_source stop;
  stop.request_stop();
  const auto ignore = [](const auto&) {};
  switch (between(0, 4)) {
    case 0:
      return expect_rejection({caller, " calls run"}, [&] { client.run(ignore, stop.get_token()); });
    case 1:
      return expect_rejection({caller, " calls run_batches"}, [&] { client.run_batches(ignore, stop.get_token()); });
    case 2:
      return expect_rejection({caller, " calls run_parallel"},
                              [&] { client.run_parallel(2, ignore, stop.get_token()); });
    default:
      // While all partitions are paused, it may succeed without records.
      error failure;
      if (!client.poll(one_of({0ms, 50ms}), failure).empty()) broken("forbidden-call", {caller, " polls records"});
      if (failure) expect_rejection({caller, " calls poll"}, [&] { throw error(failure); });
  }
}

void make_query(const consumer& client, const topic_partition& partition) {
  switch (between(0, 4)) {
    case 0:
      return (void)client.position_of(partition);
    case 1:
      return (void)client.lag_of(partition);
    case 2:
      return (void)client.assigned();
    case 3:
      return (void)client.group_metadata();
    default:
      return (void)client.metrics();
  }
}

void io_thread_calls::add_to(connection_config& config) {
  config.on_request = [this, first = std::move(config.on_request)](const request_observation& request) {
    if (first) first(request);
    if (chance(3)) act();
  };
}

void io_thread_calls::set_client(consumer* client) {
  const std::lock_guard lock(mutex_);
  client_ = client;
}

void io_thread_calls::act() {
  const std::lock_guard lock(mutex_);
  if (!client_) return;
  switch (between(0, 5)) {
    case 0:
      return make_forbidden_call(*client_, "the IO thread");
    case 1:
      return expect_rejection({"the IO thread calls commit"}, [this] { client_->commit(1s); });
    case 2:
      return pass(up_to(slack / 8));  // this delays all timeouts of the consumer
    case 3:
      throw callback_failure();
    default:
      return (void)client_->metrics();
  }
}

std::function<void(const error&)> io_thread_calls::commit_callback() {
  return [this, is_called = false](const error& failure) mutable {
    if (std::exchange(is_called, true)) broken("second-outcome", {"commit_async: ", failure});
    act();
  };
}

}  // namespace kafka::test
