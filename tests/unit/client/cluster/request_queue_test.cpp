// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/request_queue.hpp"

#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

struct paused_queue {
  /// Two overlapping pauses last from second 1 to second 9.
  paused_queue() {
    queue.add({.id = 1, .request = {}, .deadline = start + 5s}, start);
    queue.add({.id = 2, .request = {}, .deadline = start + 5s, .useless_after = start + 7s}, start);
    queue.pause(start + 1s, start + 4s);
    queue.add({.id = 3, .request = {}, .deadline = start + 5s}, start + 3s);
    queue.pause(start + 3s, start + 9s);
    queue.pause(start + 4s, start + 9s);
  }

  const steady_time start{1h};
  request_queue queue;
};

TEST_CASE_METHOD(paused_queue, "a queued request's deadline moves by the part of the pauses that it has waited for") {
  CHECK(queue.take_late(start + 5s).empty());
  queue.add({.id = 4, .request = {}, .deadline = start + 20s}, start + 10s);
  std::vector<steady_time> deadlines;
  for (const outgoing& one : queue.take_all()) deadlines.push_back(one.deadline);
  CHECK(deadlines == std::vector<steady_time>{start + 13s, start + 7s, start + 11s, start + 20s});
  CHECK(queue.empty());
}

TEST_CASE_METHOD(paused_queue, "a queued request is late only at its moved deadline") {
  const auto late_at = [this](steady_time now) {
    std::vector<request_id> ids;
    for (const outgoing& one : queue.take_late(now)) ids.push_back(one.id);
    return ids;
  };
  CHECK(late_at(start + 6s).empty());
  CHECK(queue.deadline() == start + 7s);
  CHECK(late_at(start + 7s) == std::vector<request_id>{2});
  CHECK(late_at(start + 13s) == std::vector<request_id>{1, 3});
}

}  // namespace
}  // namespace kafka::client
