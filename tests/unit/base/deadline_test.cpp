// SPDX-License-Identifier: Apache-2.0
#include "base/deadline.hpp"

#include "support/catch.hpp"

using namespace std::chrono_literals;
using std::chrono::milliseconds;

namespace {

constexpr kafka::steady_time start{std::chrono::hours(240)};

}  // namespace

TEST_CASE("a deadline is the current time plus the timeout") {
  CHECK(kafka::deadline_after(start, 1500ms) == start + 1500ms);
  CHECK(kafka::deadline_after(start, 0ms) == start);
}

TEST_CASE("a wait beyond the range of the clock never ends") {
  CHECK(kafka::deadline_after(start, milliseconds::max()) == kafka::never);
  CHECK(kafka::deadline_after(start, std::chrono::years(1000)) == kafka::never);
  CHECK(kafka::deadline_after({}, milliseconds::max()) == kafka::never);
  CHECK(kafka::deadline_after(start, std::chrono::years(100)) == start + std::chrono::years(100));
  CHECK(kafka::deadline_after(kafka::never, 1ms) == kafka::never);
}

TEST_CASE("a negative wait ends at once") {
  CHECK(kafka::deadline_after(start, -1ms) == start);
  CHECK(kafka::deadline_after(start, milliseconds::min()) == start);
  CHECK(kafka::deadline_after(kafka::never, -1ms) == kafka::never);
}
