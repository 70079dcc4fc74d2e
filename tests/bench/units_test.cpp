// SPDX-License-Identifier: Apache-2.0
#include "bench/program/units.hpp"

#include "support/catch.hpp"

namespace kafka::bench {
namespace {

TEST_CASE("sizes, counts, times and rates are read with their units") {
  CHECK(parse_bytes("100") == 100);
  CHECK(parse_bytes("1kB") == 1000);
  CHECK(parse_bytes("1.5KiB") == 1536);
  CHECK(parse_bytes("2 GiB") == 0x1p31);
  CHECK(parse_count("1.5M") == 1'500'000);
  CHECK(parse_seconds("0.5") == 0.5);
  CHECK(parse_seconds("500ms") == 0.5);
  CHECK(parse_seconds("1h30m") == 5400);
  CHECK(parse_rate("50k/s", 100) == 50'000);
  CHECK(parse_rate("1MiB/s", 1024) == 1024);
}

TEST_CASE("a number that is negative, infinite or has an ambiguous unit is rejected") {
  for (const char* text : {"", "-1", "inf", "nan", "1e999", "1Mb", "1m", "k", "1kk", "1,5"}) {
    INFO(text);
    CHECK(!parse_bytes(text));
    CHECK(!parse_count(text));
    CHECK(!parse_rate(text, 100));
  }
}

TEST_CASE("figures are shown with three significant digits and all whole ones") {
  CHECK(number_text(0) == "0");
  CHECK(number_text(0.012345) == "0.0123");
  CHECK(number_text(10) == "10");
  CHECK(number_text(99.96) == "100");
  CHECK(number_text(1234567.4) == "1,234,567");
  CHECK(bytes_text(999'600) == "1 MB");
  CHECK(time_text(0.01234) == "12.3 ms");
  CHECK(time_text(75) == "75 s");
}

}  // namespace
}  // namespace kafka::bench
