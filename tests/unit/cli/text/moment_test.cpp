// SPDX-License-Identifier: Apache-2.0
#include "cli/text/moment.hpp"

#include "base/syntax/iso_time.hpp"
#include "support/catch.hpp"

using namespace kafka::cli;
using namespace std::chrono_literals;

TEST_CASE("durations are read with units and in ISO 8601") {
  CHECK(parse_duration("90s") == 90s);
  CHECK(parse_duration("1h30m") == 90min);
  CHECK(parse_duration("2d") == 48h);
  CHECK(parse_duration("1w") == 168h);
  CHECK(parse_duration("250ms") == 250ms);
  CHECK(parse_duration("0s") == 0s);
  CHECK(parse_duration("P7D") == 168h);
  CHECK(parse_duration("P1W") == 168h);
  CHECK(parse_duration("P1DT2H3M4S") == 24h + 2h + 3min + 4s);
  CHECK(parse_duration("PT15M") == 15min);
}

TEST_CASE("text that is not a duration is rejected") {
  for (const char* text : {"", "5", "h", "-5h", "5y", "1h30", "P", "PT", "P1H", "PT1D", "P1DT", "5 h",
                           "99999999999999d", "99999999999999999999s"}) {
    INFO(text);
    CHECK_FALSE(parse_duration(text));
  }
}

TEST_CASE("a time can be milliseconds, a date or a duration before now") {
  CHECK(parse_moment("1700000000000", 5) == 1700000000000);
  CHECK(parse_moment("1970-01-01T00:00:01Z", 5) == 1000);
  CHECK(parse_moment("-1h", 3'600'007) == 7);
  CHECK(parse_moment("-1d", 5) == 0);
  for (const char* text : {"", "-", "-5", "now", "1h", "1969-01-01"}) {
    INFO(text);
    CHECK_FALSE(parse_moment(text, 5));
  }
}

TEST_CASE("numbers of nine and ten digits are seconds, all others milliseconds") {
  CHECK(parse_moment("1797408000", 5) == 1'797'408'000'000);
  CHECK(parse_moment("999999999", 5) == 999'999'999'000);
  CHECK(parse_moment("1797408000000", 5) == 1'797'408'000'000);
  CHECK(parse_moment("99999999999", 5) == 99'999'999'999);
  CHECK(parse_moment("1004000", 5) == 1'004'000);
  CHECK(parse_moment("0", 5) == 0);
}

TEST_CASE("a date without separators is rejected with the correct spelling") {
  const std::pair<const char*, const char*> dates[] = {
      {"20261217", "2026-12-17"}, {"202612170815", "2026-12-17T08:15"}, {"20261217081530", "2026-12-17T08:15:30"}};
  for (const auto& [number, date] : dates) {
    INFO(number);
    CHECK_FALSE(parse_moment(number, 5));
    CHECK(hint_for_moment(std::string("@-1h:") + number + ":x") == std::string("; for a date, write ") + date);
  }
  CHECK(parse_moment("20261317", 5) == 20'261'317);  // no month is the thirteenth
  CHECK(hint_for_moment("@1797408000000:yesterday").empty());
  CHECK(hint_for_moment("").empty());
}

TEST_CASE("microseconds and nanoseconds are not taken for a year far away") {
  CHECK(parse_moment("253402300799999", 5) == parse_iso_time("9999-12-31T23:59:59.999"));
  CHECK_FALSE(parse_moment("253402300800000", 5));
  CHECK_FALSE(parse_moment("1797408000000000", 5));
  CHECK_FALSE(parse_moment("1797408000000000000", 5));
  CHECK_FALSE(parse_moment("99999999999999999999", 5));
}

TEST_CASE("a time without a date means today") {
  CHECK(parse_moment("08:00", 1'797'500'000'000) == parse_iso_time("2026-12-17T08:00Z"));
}
