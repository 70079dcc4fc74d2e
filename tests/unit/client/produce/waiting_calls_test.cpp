// SPDX-License-Identifier: Apache-2.0
#include "client/produce/waiting_calls.hpp"

#include "support/catch.hpp"

namespace kafka::client {
namespace {

/// Calls that are due when a counter has reached their ids.
struct counted_calls {
  using outcomes = std::vector<std::pair<operation_id, bool>>;

  void add(operation_id id, waiting_calls::awaited what, steady_time deadline = never) {
    const auto is_due = [this, id, what] {
      ++questions;
      return reached[what] >= id;
    };
    calls.add(id, {what}, {deadline, is_due, [this, id](bool in_time) { ended.emplace_back(id, in_time); }});
  }
  outcomes step(steady_time now = {}) {
    for (const auto& [then, is_due] : calls.take_ready(now)) then(is_due);
    return std::exchange(ended, {});
  }

  waiting_calls calls;
  std::map<waiting_calls::awaited, operation_id> reached;
  outcomes ended;
  std::size_t questions = 0;
};

TEST_CASE_METHOD(counted_calls, "a step asks only the waiting calls that are due, and one more") {
  for (operation_id id = 1; id <= 1000; ++id) add(id, waiting_calls::awaited::earlier_records);
  reached[waiting_calls::awaited::earlier_records] = 2;
  CHECK(step() == outcomes{{1, true}, {2, true}});
  CHECK(questions == 3);
}

TEST_CASE_METHOD(counted_calls, "a waiting call is not delayed by another line, or by calls that have ended early") {
  using enum waiting_calls::awaited;
  const steady_time deadline{std::chrono::seconds(1)};
  add(1, end);
  add(2, room);
  add(3, room, deadline);
  add(4, room);
  add(5, metadata);
  calls.erase(2);
  CHECK(calls.deadline() == deadline);
  CHECK(step(deadline) == outcomes{{3, false}});
  reached[room] = reached[metadata] = 5;
  CHECK(step() == outcomes{{4, true}, {5, true}});
  CHECK(calls.take_all().size() == 1);
}

}  // namespace
}  // namespace kafka::client
