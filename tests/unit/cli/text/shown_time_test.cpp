// SPDX-License-Identifier: Apache-2.0
#include "cli/text/shown_time.hpp"

#include <ctime>

#include "base/syntax/iso_time.hpp"
#include "support/catch.hpp"
#include "support/system.hpp"

namespace kafka::cli {
namespace {

std::string utc_of(timestamp_ms time) {
  std::string out;
  return append_utc_time(out, time) ? out : "none" + out;
}

std::string local_of(const char* zone, timestamp_ms time) {
  std::string out;
  {
    const test::scoped_variable chosen("TZ", zone);
    ::tzset();
    if (!append_local_time(out, time)) out = "none" + out;
  }
  ::tzset();
  return out;
}

TEST_CASE("a time is shown with its milliseconds and read back as the same") {
  CHECK(utc_of(1'795'508'130'007) == "2026-11-24T08:15:30.007Z");
  CHECK(utc_of(0) == "1970-01-01T00:00:00.000Z");
  CHECK(utc_of(253'402'300'799'999) == "9999-12-31T23:59:59.999Z");
  CHECK(parse_iso_time(utc_of(1'795'508'130'007)) == 1'795'508'130'007);
}

TEST_CASE("a time without a date is not shown") {
  CHECK(utc_of(-1) == "none");
  CHECK(utc_of(253'402'300'800'000) == "none");
  CHECK(local_of("UTC", -1) == "none");
}

TEST_CASE("a local time includes its UTC offset") {
  CHECK(local_of("CET-1", 1'795'508'130'007) == "2026-11-24T09:15:30.007+01:00");
  CHECK(local_of("NST3:30", 1'795'508'130'007) == "2026-11-24T04:45:30.007-03:30");
  CHECK(local_of("UTC", 1'795'508'130'007) == "2026-11-24T08:15:30.007+00:00");
  CHECK(local_of("CET-1", 253'402'300'799'999) == "none");
  CHECK(parse_iso_time(local_of("NST3:30", 1'795'508'130'007)) == 1'795'508'130'007);
}

}  // namespace
}  // namespace kafka::cli
