// SPDX-License-Identifier: Apache-2.0
#include "base/syntax/iso_time.hpp"

#include "support/catch.hpp"

using kafka::parse_clock_time;
using kafka::parse_iso_time;

TEST_CASE("ISO times are read in all their lengths") {
  CHECK(parse_iso_time("1970-01-01") == 0);
  CHECK(parse_iso_time("2026-11-24") == 1795478400000);
  CHECK(parse_iso_time("2026-11-24T08:15") == 1795508100000);
  CHECK(parse_iso_time("2026-11-24 08:15:30") == 1795508130000);
  CHECK(parse_iso_time("2026-11-24T08:15:30.5") == 1795508130500);
  CHECK(parse_iso_time("2026-11-24T08:15:30.1239") == 1795508130123);
  CHECK(parse_iso_time("2026-11-24T08:15:30,001Z") == 1795508130001);
  CHECK(parse_iso_time("2024-02-29") == 1709164800000);
}

TEST_CASE("zones east of Greenwich are earlier") {
  CHECK(parse_iso_time("2026-11-24T10:15:00+02:00") == 1795508100000);
  CHECK(parse_iso_time("2026-11-24T02:45:00-0530") == 1795508100000);
  CHECK(parse_iso_time("2026-11-24T10:15+02") == 1795508100000);
  CHECK(parse_iso_time("2026-11-24T08:15:00z") == 1795508100000);
}

TEST_CASE("what is no date or no time is refused") {
  for (const char* bad : {"2026",
                          "2026-11",
                          "2026-13-01",
                          "2026-00-10",
                          "2026-02-29",
                          "2026-11-31",
                          "2026-11-24T",
                          "2026-11-24T8:15",
                          "2026-11-24T24:00",
                          "2026-11-24T08:60",
                          "2026-11-24T08:15:60",
                          "2026-11-24T08:15:",
                          "2026-11-24T08:15:30.",
                          "2026-11-24T08:15Zulu",
                          "2026-11-24T08:15+",
                          "2026-11-24T08:15+2",
                          "2026-11-24T08:15+02:",
                          "2026-11-24Z",
                          "26-11-24",
                          "2026/11/24",
                          "2026-11-24T08:15+19:00"}) {
    CAPTURE(bad);
    CHECK_FALSE(parse_iso_time(bad));
  }
}

TEST_CASE("a time of the day is one of today, in UTC or in the zone that it names") {
  const kafka::timestamp_ms now = *parse_iso_time("2026-12-17T23:30Z");
  CHECK(parse_clock_time("08:00", now) == parse_iso_time("2026-12-17T08:00Z"));
  CHECK(parse_clock_time("23:59:30.5", now) == parse_iso_time("2026-12-17T23:59:30.5Z"));
  CHECK(parse_clock_time("08:00Z", now) == parse_iso_time("2026-12-17T08:00Z"));
  // There it is the next day already, and here still the same.
  CHECK(parse_clock_time("08:00+02:00", now) == parse_iso_time("2026-12-18T08:00+02:00"));
  CHECK(parse_clock_time("08:00-05:00", now) == parse_iso_time("2026-12-17T08:00-05:00"));
  for (const char* bad :
       {"", "8:00", "08", "08:0", "24:00", "08:60", "08:00:", "08:00 ", "T08:00", "2026-12-17T08:00"}) {
    CAPTURE(bad);
    CHECK_FALSE(parse_clock_time(bad, now));
  }
}

TEST_CASE("a time is written with all its digits, also before 1970") {
  for (const char* text :
       {"0000-01-01T00:00:00.000", "1969-12-31T23:59:59.999", "2024-02-29T08:05:03.007", "9999-12-31T23:59:59.999"}) {
    std::string out;
    kafka::append_iso_time(out, parse_iso_time(text).value());
    CHECK(out == text);
  }
}
