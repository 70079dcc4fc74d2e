// SPDX-License-Identifier: Apache-2.0
#include "cli/session/reading_range.hpp"

#include "cli/text/usage_error.hpp"
#include "support/catch.hpp"

using namespace kafka;
using namespace kafka::cli;
using from = starting_point::kind;
using until = range_end::kind;

namespace {
constexpr timestamp_ms hour = 3'600'000;
constexpr timestamp_ms now = 100 * hour;

reading_range read(std::string_view text) {
  return parse_reading_range(text, now);
}
reading_range range(starting_point begin, range_end end = {}) {
  return {begin, end};
}
}  // namespace

TEST_CASE("single beginnings are read as ever, and have no end") {
  CHECK(read("oldest") == range({from::oldest, 0}));
  CHECK(read("start") == range({from::oldest, 0}));
  CHECK(read("end") == range({from::newest, 0}));
  CHECK(read("7") == range({from::absolute, 7}));
  CHECK(read("-10") == range({from::last, 10}));
  CHECK(read("+10") == range({from::after_oldest, 10}));
  CHECK(read("@1700000000000") == range({from::timestamp, 1'700'000'000'000}));
  CHECK(read("@1970-01-01T01:00:00Z") == range({from::timestamp, hour}));
  CHECK(read("-48h") == range({from::timestamp, 52 * hour}));
  CHECK(read("@-48h") == range({from::timestamp, 52 * hour}));
}

TEST_CASE("ranges of offsets leave out their end, and either side may be missing") {
  CHECK(read("5:9") == range({from::absolute, 5}, {until::absolute, 9}));
  CHECK(read(":end") == range({from::oldest, 0}, {until::newest, 0}));
  CHECK(read("start:end") == range({from::oldest, 0}, {until::newest, 0}));
  CHECK(read("5:end") == range({from::absolute, 5}, {until::newest, 0}));
  CHECK(read(":9") == range({from::oldest, 0}, {until::absolute, 9}));
  CHECK(read("5:") == range({from::absolute, 5}));
}

TEST_CASE("ranges of times may be dates, times before now and lengths") {
  CHECK(read("@-48h:-24h") == range({from::timestamp, 52 * hour}, {until::timestamp, 76 * hour}));
  CHECK(read("@1970-01-01T01:00:1970-01-01T02:00:00Z") == range({from::timestamp, hour}, {until::timestamp, 2 * hour}));
  CHECK(read("@1970-01-02:1970-01-03") == range({from::timestamp, 24 * hour}, {until::timestamp, 48 * hour}));
  CHECK(read("@1970-01-02:1h") == range({from::timestamp, 24 * hour}, {until::timestamp, 25 * hour}));
  CHECK(read("@1000:2000") == range({from::timestamp, 1000}, {until::timestamp, 2000}));
  CHECK(read("@-1h:end") == range({from::timestamp, 99 * hour}, {until::newest, 0}));
  CHECK(read("@:-1h") == range({from::oldest, 0}, {until::timestamp, 99 * hour}));
}

TEST_CASE("ranges of times before now need no sign in front, as their units tell them from counts") {
  CHECK(read("-48h:-24h") == range({from::timestamp, 52 * hour}, {until::timestamp, 76 * hour}));
  CHECK(read("-48h:24h") == range({from::timestamp, 52 * hour}, {until::timestamp, 76 * hour}));
  CHECK(read("-1h:end") == range({from::timestamp, 99 * hour}, {until::newest, 0}));
  CHECK(read(":-1h") == range({from::oldest, 0}, {until::timestamp, 99 * hour}));
}

TEST_CASE("times of today have colons, too, and stand on either side of a range") {
  constexpr timestamp_ms midnight = 96 * hour;
  constexpr timestamp_ms minute = hour / 60;
  CHECK(read("@08:00") == range({from::timestamp, midnight + 8 * hour}));
  CHECK(read("@10:20") == range({from::timestamp, midnight + 10 * hour + 20 * minute}));
  CHECK(read("@08:00:30") == range({from::timestamp, midnight + 8 * hour + minute / 2}));
  CHECK(read("@08:00:09:00") == range({from::timestamp, midnight + 8 * hour}, {until::timestamp, midnight + 9 * hour}));
  CHECK(read("@08:00:1h") == range({from::timestamp, midnight + 8 * hour}, {until::timestamp, midnight + 9 * hour}));
  CHECK(read("@08:00:end") == range({from::timestamp, midnight + 8 * hour}, {until::newest, 0}));
  CHECK(read("@-48h:08:00") == range({from::timestamp, 52 * hour}, {until::timestamp, midnight + 8 * hour}));
  CHECK(read("@:08:00") == range({from::oldest, 0}, {until::timestamp, midnight + 8 * hour}));
}

TEST_CASE("seconds make ranges as milliseconds do") {
  CHECK(read("@1797408000:1797411600") ==
        range({from::timestamp, 1'797'408'000'000}, {until::timestamp, 1'797'411'600'000}));
  CHECK(read("@0:end") == range({from::timestamp, 0}, {until::newest, 0}));
}

TEST_CASE("an ambiguous or impossible range is refused") {
  for (const char* text :
       {"@8:00", "@8:00:30", "@0:08:00", "@08:00:09:00:30", "@2026-11-24T08:00:09:00", "@08:00+02:00:09:00+02:00",
        "08:00", "10:05", "@20261217", "@20261217:20261218", "@2026-12-17:20261218", "@1797408000000000"}) {
    INFO(text);
    CHECK_THROWS_AS(read(text), usage_error);
  }
  CHECK(read("10:30") == range({from::absolute, 10}, {until::absolute, 30}));
  CHECK_THROWS_WITH(read("@2026-12-17:20261218"), Catch::Matchers::EndsWith("; for a date, write 2026-12-18"));
}

TEST_CASE("text that is no range is refused") {
  for (const char* text :
       {"",  "yesterday", ":",    "a:b",   "5:b",  "-5:9", "5:-9", "-5:-9", "-1h:", "-1h:-9", ":-9",   "-1h:9",
        "@", "@:",        "@x:y", "@-1h:", "@:1h", "+",    "+x",   "+-5",   "-",    "5:9:11", "end:5", "@2026-13-01"}) {
    INFO(text);
    CHECK_THROWS_AS(read(text), usage_error);
  }
}

TEST_CASE("bounds are looked up only where they matter") {
  CHECK_FALSE(needs_bounds(read("oldest")));
  CHECK_FALSE(needs_bounds(read("@-1h")));
  CHECK_FALSE(needs_bounds(read("5:")));
  CHECK(needs_bounds(read("-5")));
  CHECK(needs_bounds(read("+5")));
  CHECK(needs_bounds(read("5:9")));
}

TEST_CASE("a range ends at an offset, at a time, or where the partition ended") {
  range_bounds bounds;
  bounds.bounds = {.oldest = 10, .newest = 15, .failure = {}};
  CHECK(end_of({until::absolute, 12}, bounds, false) == 12);
  CHECK(end_of({until::absolute, 99}, bounds, false) == 99);
  CHECK(end_of({until::absolute, 99}, bounds, true) == 15);
  CHECK(end_of({until::newest, 0}, bounds, false) == 15);
  CHECK(end_of({until::none, 0}, bounds, true) == 15);
  CHECK_FALSE(end_of({until::none, 0}, bounds, false));
  CHECK(end_of({until::timestamp, 7}, bounds, false) == 15);
  bounds.since_end = 11;
  CHECK(end_of({until::timestamp, 7}, bounds, false) == 11);
  bounds.since_end = 17;  // behind what can be read
  CHECK(end_of({until::timestamp, 7}, bounds, false) == 15);
}
