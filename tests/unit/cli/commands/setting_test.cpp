// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/admin/setting.hpp"

#include "cli/text/usage_error.hpp"
#include "support/catch.hpp"

using kafka::cli::parse_setting;
using setting = std::pair<std::string, std::string>;

TEST_CASE("a duration is converted to milliseconds if the key ends in .ms") {
  CHECK(parse_setting("", "retention.ms=7d") == setting{"retention.ms", "604800000"});
  CHECK(parse_setting("", "retention.ms=1h30m") == setting{"retention.ms", "5400000"});
  CHECK(parse_setting("", "retention.ms=3600000") == setting{"retention.ms", "3600000"});
  CHECK(parse_setting("", "retention.ms=-1") == setting{"retention.ms", "-1"});
  CHECK(parse_setting("", "retention.ms=soon") == setting{"retention.ms", "soon"});
  CHECK(parse_setting("", "retention.ms=") == setting{"retention.ms", ""});
  CHECK(parse_setting("", "message.format=7d") == setting{"message.format", "7d"});
  CHECK(parse_setting("", "a=b=c") == setting{"a", "b=c"});
  CHECK_THROWS_AS(parse_setting("", "a"), kafka::cli::usage_error);
  CHECK_THROWS_AS(parse_setting("", "=a"), kafka::cli::usage_error);
}
