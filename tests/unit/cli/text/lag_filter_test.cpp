// SPDX-License-Identifier: Apache-2.0
#include "cli/text/lag_filter.hpp"

#include "cli/text/usage_error.hpp"
#include "support/catch.hpp"

using kafka::cli::lag_filter;
using kafka::cli::parse_lag_filter;

TEST_CASE("a lag passes a filter if it satisfies the comparison") {
  CHECK(parse_lag_filter(">0").passes(1));
  CHECK_FALSE(parse_lag_filter(">0").passes(0));
  CHECK(parse_lag_filter(">=5").passes(5));
  CHECK(parse_lag_filter("<5").passes(4));
  CHECK_FALSE(parse_lag_filter("<5").passes(5));
  CHECK(parse_lag_filter("<=5").passes(5));
  CHECK(parse_lag_filter("=5").passes(5));
  CHECK_FALSE(parse_lag_filter("=5").passes(6));
  CHECK_FALSE(parse_lag_filter(">=0").passes(std::nullopt));
  CHECK(lag_filter{}.passes(std::nullopt));
  CHECK_THROWS_AS(parse_lag_filter("5"), kafka::cli::usage_error);
}
