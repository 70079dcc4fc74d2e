// SPDX-License-Identifier: Apache-2.0
#include "system/number.hpp"

#include <array>
#include <bit>
#include <cmath>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>

#include "base/backoff.hpp"
#include "support/catch.hpp"

namespace kafka::system {
namespace {

TEST_CASE("a double is read from all of a text, in the syntax of from_chars") {
  for (const auto parse : {&parse_double, &portable::parse_double}) {
    CHECK(parse("0.2") == 0.2);
    CHECK(parse("-.5") == -0.5);
    CHECK(parse(std::string_view("1.25e+30").substr(0, 7)) == 1250.0);
    CHECK(parse("5.") == 5.0);
    CHECK(parse("12.5E-1") == 1.25);
    CHECK(parse("1.7976931348623157e308") == std::numeric_limits<double>::max());
    CHECK(parse("-Infinity") == -std::numeric_limits<double>::infinity());
    CHECK(std::isnan(parse("NaN").value_or(0)));
    for (const char* const text : {"", "-", ".", "+1", " 1", "1 ", "1,5", "1e", "0x10", "--1", "1e999", "1e-999"}) {
      CAPTURE(text);
      CHECK_FALSE(parse(text).has_value());
    }
  }
}

TEST_CASE("random text gives the same double with and without from_chars") {
  constexpr auto pieces = std::to_array<std::string_view>(
      {"0", "1", "7", "25", "9007199254740993", ".", ".", "e", "E", "-", "+", "inf", "nan", "x"});
  const auto bits = [](std::optional<double> value) {
    return value && !std::isnan(*value) ? std::bit_cast<std::uint64_t>(*value) : std::uint64_t{value ? 1U : 2U};
  };
  random_source random(1);
  int numbers = 0;
  for (int round = 0; round < 5000; ++round) {
    std::string text;
    for (std::uint64_t left = random.below(6); left > 0; --left)
      text += pieces[static_cast<std::size_t>(random.below(pieces.size()))];
    CAPTURE(text);
    REQUIRE(bits(portable::parse_double(text)) == bits(parse_double(text)));
    if (parse_double(text)) ++numbers;
  }
  CHECK(numbers > 500);
}

}  // namespace
}  // namespace kafka::system
