// SPDX-License-Identifier: Apache-2.0
#include "base/syntax/base64.hpp"

#include <string>
#include <utility>

#include "support/catch.hpp"

using namespace kafka;

TEST_CASE("base64 is written and read as in RFC 4648") {
  for (const auto& [bytes, text] : {std::pair<std::string, std::string>("", ""),
                                    {"f", "Zg=="},
                                    {"fo", "Zm8="},
                                    {"foo", "Zm9v"},
                                    {"foob", "Zm9vYg=="},
                                    {"\xFB\xEF\xFF", "++//"}}) {
    std::string out;
    append_base64(out, bytes);
    CHECK(out == text);
    CHECK(decode_base64(text) == bytes);
  }
}

TEST_CASE("non-canonical or invalid base64 is rejected") {
  for (const char* text : {"Z", "Zg", "Zg=", "Zh==", "Zm9=", "Zg==Zg==", "====", "Z===", "Zm-_", "Zm9v\n", " Zm9"}) {
    CAPTURE(text);
    CHECK_FALSE(decode_base64(text));
  }
}

TEST_CASE("base64url has no padding, and the lenient decoder reads both alphabets") {
  std::string out;
  append_base64url(out, "\xFB\xEF\xFF\xFF");
  CHECK(out == "--___w");
  for (const char* text : {"--___w", "++///w", "-+_//w=="}) {
    std::string bytes = "a";
    CHECK(decode_any_base64(text, bytes));
    CHECK(bytes == "a\xFB\xEF\xFF\xFF");
  }
  for (const char* text : {"Z", "Zg=", "Zg==Zg==", "Z===", "Zm9v\n"}) CHECK_FALSE(decode_any_base64(text, out));
}
