// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/schedule.hpp"

#include "support/catch.hpp"

namespace kafka::bench {
namespace {

TEST_CASE("a phase has its rate times its length in records, and each is counted from its due time on") {
  const double rate = GENERATE(0.1, 0.5, 3.0, 1000.0, 7777.0, 2.5e6);
  const pacing phase{.start = 123, .end = 123 + nanoseconds_of(30), .rate = rate};
  const std::uint64_t all = phase.due_by(pacing::open);
  CHECK(static_cast<double>(all) == Approx(rate * 30).epsilon(1e-12));
  CHECK(phase.due_by(phase.start - 1) == 0);
  CHECK(phase.due_by(phase.end - 1) == all);
  for (std::uint64_t record = 0; record < all; record += all / 500 + 1) {
    REQUIRE(phase.due_by(phase.due_time(record)) > record);
    REQUIRE(phase.due_by(phase.due_time(record) - 1) <= record);
  }
}

TEST_CASE("cutting a schedule keeps the records that were due, and empties later phases") {
  schedule phases;
  const std::int64_t start = load_time() - nanoseconds_of(1);
  phases.add({.start = start, .end = start + nanoseconds_of(3600), .rate = 1e6});
  phases.add({.start = start + nanoseconds_of(3600), .rate = 1e6});
  const schedule::reading before = phases.current();
  phases.cut();
  CHECK(before.index == 0);
  CHECK(phases.phases()[0].due_by(pacing::open) >= before.phase->due_by(before.now));
  CHECK(phases.phases()[0].end <= load_time() + pacing::tick);
  CHECK(phases.phases()[1].due_by(pacing::open) == 0);
}

}  // namespace
}  // namespace kafka::bench
