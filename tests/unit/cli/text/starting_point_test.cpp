// SPDX-License-Identifier: Apache-2.0
#include "cli/text/starting_point.hpp"

#include <ostream>

#include "cli/text/usage_error.hpp"
#include "support/catch.hpp"

using kafka::cli::parse_starting_point;
using kafka::cli::starting_point;
using kind = kafka::cli::starting_point::kind;

TEST_CASE("words, offsets and counts from the end are told apart") {
  CHECK(parse_starting_point("oldest") == starting_point{kind::oldest, 0});
  CHECK(parse_starting_point("earliest") == starting_point{kind::oldest, 0});
  CHECK(parse_starting_point("beginning") == starting_point{kind::oldest, 0});
  CHECK(parse_starting_point("newest") == starting_point{kind::newest, 0});
  CHECK(parse_starting_point("latest") == starting_point{kind::newest, 0});
  CHECK(parse_starting_point("end") == starting_point{kind::newest, 0});
  CHECK(parse_starting_point("0") == starting_point{kind::absolute, 0});
  CHECK(parse_starting_point("9223372036854775807") == starting_point{kind::absolute, 9223372036854775807});
  CHECK(parse_starting_point("-10") == starting_point{kind::last, 10});
  CHECK(parse_starting_point("-0") == starting_point{kind::last, 0});
}

TEST_CASE("an invalid start position is rejected with the list of valid forms") {
  for (const char* bad : {"", "-", "@", "@-5", "1.5", "old", "0x10", "@yesterday", "@1969-12-31", "+5", " 5", "5 ",
                          "9223372036854775808", "-9223372036854775808", "-9223372036854775809"}) {
    CAPTURE(bad);
    CHECK_THROWS_AS(parse_starting_point(bad), kafka::cli::usage_error);
  }
  CHECK_THROWS_WITH(parse_starting_point("@20261217"), Catch::Matchers::EndsWith("; for a date, write 2026-12-17"));
  CHECK_THROWS_WITH(parse_starting_point("soon"),
                    Catch::Matchers::Contains("\"soon\"") && Catch::Matchers::Contains("oldest, newest"));
}
