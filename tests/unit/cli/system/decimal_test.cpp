// SPDX-License-Identifier: Apache-2.0
#include "cli/system/decimal.hpp"

#include "support/catch.hpp"

namespace kafka::cli {
namespace {

TEST_CASE("a decimal number may have a minus sign, a fraction and an exponent") {
  CHECK(parse_decimal("10") == 10.0);
  CHECK(parse_decimal("-.5") == -0.5);
  CHECK(parse_decimal("1.25e+3") == 1250.0);
  CHECK(parse_decimal(std::string_view("125").substr(0, 2)) == 12.0);
}

TEST_CASE("other text and numbers out of range are not decimal numbers") {
  for (const char* text : {"", "+1", " 1", "1 ", "1,5", "0x10", "1e", "500ms", "1e999", "1e-999"}) {
    CAPTURE(text);
    CHECK_FALSE(parse_decimal(text));
  }
}

}  // namespace
}  // namespace kafka::cli
