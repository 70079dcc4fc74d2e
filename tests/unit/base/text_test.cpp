// SPDX-License-Identifier: Apache-2.0
#include "base/text.hpp"

#include <cstddef>
#include <string>
#include <string_view>

#include "base/secret_text.hpp"
#include "support/catch.hpp"

using namespace kafka;

TEST_CASE("a change of case affects the 26 ASCII letters and no other byte") {
  constexpr std::string_view small = "abcdefghijklmnopqrstuvwxyz";
  constexpr std::string_view capital = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
  for (int code = 0; code < 256; ++code) {
    CAPTURE(code);
    const auto one = static_cast<char>(code);
    const bool is_capital = capital.find(one) != std::string_view::npos;
    const bool is_small = small.find(one) != std::string_view::npos;
    CHECK(is_upper_case(one) == is_capital);
    CHECK(to_lower(one) == (is_capital ? small[capital.find(one)] : one));
    CHECK(to_upper(one) == (is_small ? capital[small.find(one)] : one));
  }
  CHECK(to_lower("TLSv1.3 \xC3\x84") == "tlsv1.3 \xC3\x84");
  CHECK(to_upper("TLSv1.3 \xC3\xA4") == "TLSV1.3 \xC3\xA4");
  CHECK(to_lower(std::string_view()).empty());
}

TEST_CASE("texts are equal ignoring case only if nothing but the case of ASCII letters differs") {
  CHECK(equal_ignoring_case("Content-Length", "content-LENGTH"));
  CHECK(equal_ignoring_case("", {}));
  CHECK_FALSE(equal_ignoring_case("http", "https"));
  CHECK_FALSE(equal_ignoring_case("https", "http"));
  CHECK_FALSE(equal_ignoring_case("a_b", "a-b"));
  CHECK_FALSE(equal_ignoring_case("[", "{"));
  CHECK_FALSE(equal_ignoring_case("\xC3\x84", "\xC3\xA4"));
}

TEST_CASE("a byte of any type is appended as two hexadecimal digits in the requested case") {
  std::string out = "0x";
  append_hex_byte(out, '\x0a');
  append_hex_byte(out, '\xfe');
  append_hex_byte(out, std::byte{0xbc}, letter_case::upper);
  CHECK(out == "0x0afeBC");
  secret_text hidden;
  append_hex_byte(hidden, static_cast<unsigned char>(0x9d));
  CHECK(hidden.view() == "9d");
  CHECK(hex_digit(0x1f) == 'f');
}

TEST_CASE("hexadecimal digits of both cases have their value, and other bytes have none") {
  for (unsigned value = 0; value < 16; ++value) {
    CHECK(hex_value(hex_digit(value)) == value);
    CHECK(hex_value(hex_digit(value, letter_case::upper)) == value);
  }
  std::string digits;
  for (int code = 0; code < 256; ++code) {
    if (hex_value(static_cast<char>(code))) digits += static_cast<char>(code);
  }
  CHECK(digits == "0123456789ABCDEFabcdef");
}

TEST_CASE("trimming removes only the given characters, and only at the requested ends") {
  CHECK(trimmed(" \ta b\t ", " \t") == "a b");
  CHECK(trimmed(" \ta b\t ", " ") == "\ta b\t");
  CHECK(trimmed_front("  a ", " ") == "a ");
  CHECK(trimmed_back(" a  ", " ") == " a");
  CHECK(trimmed(" a ", "") == " a ");
  for (const std::string_view blank : {std::string_view(), std::string_view(" \t ")}) {
    CHECK(trimmed(blank, " \t").empty());
    CHECK(trimmed_front(blank, " \t").empty());
    CHECK(trimmed_back(blank, " \t").empty());
  }
}
