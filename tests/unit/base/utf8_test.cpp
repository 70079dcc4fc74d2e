// SPDX-License-Identifier: Apache-2.0
#include "base/syntax/utf8.hpp"

#include <string>
#include <string_view>

#include "support/catch.hpp"

using namespace kafka;
using namespace std::string_view_literals;

TEST_CASE("the first and last character of each length are written and read") {
  for (const auto& [point, bytes] : {std::pair(U'\0', "\0"sv),
                                     {U'\x7F', "\x7F"},
                                     {U'\x80', "\xC2\x80"},
                                     {U'\x7FF', "\xDF\xBF"},
                                     {U'\x800', "\xE0\xA0\x80"},
                                     {U'\xFFFF', "\xEF\xBF\xBF"},
                                     {U'\x10000', "\xF0\x90\x80\x80"},
                                     {U'\x10FFFF', "\xF4\x8F\xBF\xBF"}}) {
    std::string out;
    append_utf8(out, point);
    CHECK(out == bytes);
    CHECK(character_length(out + "\x80") == bytes.size());
    std::string_view rest = bytes;
    CHECK(take_code_point(rest) == point);
    CHECK(rest.empty());
  }
}

TEST_CASE("overlong, cut and surrogate sequences are not UTF-8, and their first byte stands for itself") {
  CHECK(character_length("") == 0);
  for (const std::string_view text : {"\x80", "\xC0\x80", "\xC2", "\xC2x", "\xE0\x9F\xBF", "\xE2\x82", "\xED\xA0\x80",
                                      "\xF0\x8F\xBF\xBF", "\xF4\x90\x80\x80", "\xF5\x80\x80\x80"}) {
    CHECK(character_length(text) == 0);
    CHECK_FALSE(is_utf8("a" + std::string(text)));
    std::string_view rest = text;
    CHECK(take_code_point(rest) == static_cast<unsigned char>(text[0]));
    CHECK(rest == text.substr(1));
  }
}

TEST_CASE("UTF-16 is converted up to an incomplete character") {
  std::string out;
  std::string_view bytes = "\0a\xD8\x3D\xDE\0\xD8\x3D\xDE"sv;
  CHECK(convert_utf16(bytes, false, out));
  CHECK(out == "a\xF0\x9F\x98\x80");
  CHECK(bytes == "\xD8\x3D\xDE");
  CHECK((utf16_units(out) == u"a\U0001F600"));
}

TEST_CASE("a surrogate without its partner is replaced, and does not swallow the next character") {
  std::string out;
  std::string_view bytes = "\x3D\xD8\n\0\0\xDEx\0"sv;
  CHECK_FALSE(convert_utf16(bytes, true, out));
  CHECK(out == "\xEF\xBF\xBD\n\xEF\xBF\xBDx");
}
