// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/alarm.hpp"

#include "io/loop.hpp"
#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

struct counted_alarm {
  io::loop loop;
  int rings = 0;
  std::shared_ptr<alarm> tested = std::make_shared<alarm>(loop.executor(), [this] { ++rings; });
  const steady_time past = std::chrono::steady_clock::now() - 1s;

  void run_to_the_end() {
    loop.end();
    while (loop.run_one()) {
    }
  }
};

TEST_CASE_METHOD(counted_alarm, "an alarm rings once for a time and the later times that are requested before it") {
  tested->ring_by(past);
  tested->ring_by(past + 1ms);
  run_to_the_end();
  CHECK(rings == 1);
}

TEST_CASE_METHOD(counted_alarm, "near times of an alarm do not cancel the wait for a distant one") {
  tested->ring_by(past + 1h);
  for (int count = 1; count <= 3; ++count) {
    tested->ring_by(past);
    CHECK(loop.run_one());
    CHECK(rings == count);  // a cancelled wait would have been the handler that ran
    tested->ring_by(past + 1h);
  }
}

TEST_CASE_METHOD(counted_alarm, "an alarm with two distant times rings for a third that is near") {
  tested->ring_by(past + 2h);
  tested->ring_by(past + 1h);
  tested->ring_by(past);
  while (rings == 0) loop.run_one();
  loop.poll();
  CHECK(rings == 1);
}

TEST_CASE_METHOD(counted_alarm, "a stopped alarm neither rings nor keeps its loop running") {
  tested->ring_by(past + 1h);
  tested->ring_by(past);
  tested->stop();
  tested->ring_by(past - 1s);
  run_to_the_end();
  CHECK(rings == 0);
}

}  // namespace
}  // namespace kafka::client
