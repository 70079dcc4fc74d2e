// SPDX-License-Identifier: Apache-2.0
#include "base/json_object.hpp"

#include <array>
#include <string>
#include <string_view>

#include "support/catch.hpp"

using namespace kafka;

namespace {

json_member find(std::string_view text, std::string_view name) {
  std::array<json_member, 1> out{{{name}}};
  REQUIRE(read_json_object(text, out));
  return out[0];
}

}  // namespace

TEST_CASE("JSON members are found by name regardless of the surrounding content") {
  const std::string_view text = R"( {"x":{"a":"no"},"y":[{},[1,null]],"a":"first","b":-1.5e+3,"a" : "last","c":true} )";
  CHECK(find(text, "a").text.reveal() == "last");
  CHECK(find(text, "b").text.reveal() == "-1.5e+3");
  CHECK(find(text, "b").is == json_member::kind::number);
  CHECK(find(text, "c").is == json_member::kind::other);
  CHECK(find(text, "d").is == json_member::kind::missing);
  CHECK(find(R"({"\u0061":"x"})", "a").text.reveal() == "x");
  CHECK(find("{}", "a").is == json_member::kind::missing);
}

TEST_CASE("JSON escapes are decoded") {
  CHECK(find(R"({"a":"\"\\\/\b\f\n\r\t\u00e9\uFB01\ud83d\ude00"})", "a").text.reveal() ==
        "\"\\/\b\f\n\r\t\xC3\xA9\xEF\xAC\x81\xF0\x9F\x98\x80");
}

TEST_CASE("text that is not a JSON object is rejected") {
  for (const char* text : {"",
                           "[]",
                           "1",
                           "{",
                           "{}x",
                           "{\"a\"}",
                           "{\"a\":}",
                           "{\"a\":1,}",
                           "{a:1}",
                           "{\"a\":01}",
                           "{\"a\":1.}",
                           "{\"a\":-}",
                           "{\"a\":\"\n\"}",
                           "{\"a\":\"\\x\"}",
                           "{\"a\":\"\\ud83d\"}",
                           "{\"a\":\"\\ude00\"}",
                           "{\"a\":\"\\u12g4\"}",
                           "{\"a\":\"",
                           "{\"a\":\"\\",
                           "{\"a\":[1}",
                           "{\"a\":nul}",
                           "{\"a\":1 \"b\":2}"}) {
    CAPTURE(text);
    CHECK_FALSE(read_json_object(text, {}));
  }
  CHECK(read_json_object("{\"a\":" + std::string(31, '[') + std::string(31, ']') + "}", {}));
  CHECK_FALSE(read_json_object("{\"a\":" + std::string(32, '[') + std::string(32, ']') + "}", {}));
  CHECK_FALSE(read_json_object("{\"a\":" + std::string(1'000'000, '['), {}));
}
