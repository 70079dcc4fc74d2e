// SPDX-License-Identifier: Apache-2.0
#include "base/syntax/json_object.hpp"

#include <array>
#include <string>
#include <string_view>
#include <vector>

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

TEST_CASE("a JSON array is split into the texts of its elements, without the space around them") {
  using texts = std::vector<std::string_view>;
  texts out;
  REQUIRE(split_json_array(" [ ]\n", out));
  CHECK(out.empty());
  REQUIRE(split_json_array(R"( [ -1.5 ,"a,\"]\\", [2, [3]] ,{"b": [4, "}"]},null ] )", out));
  CHECK(out == texts{"-1.5", R"("a,\"]\\")", "[2, [3]]", R"({"b": [4, "}"]})", "null"});
}

TEST_CASE("a text that is not exactly one JSON array is not split") {
  for (const char* text :
       {"",     " ",     "1",   "null", "{}",    "\"[]\"", "[",         "]",    "[1",     "[1,",          "[1,]",
        "[,1]", "[1 2]", "[1}", "[01]", "[\"a]", "[\"\\",  "[{\"a\"}]", "[1]]", "[1][2]", "[1],\"v\":[2]"}) {
    CAPTURE(text);
    std::vector<std::string_view> out;
    CHECK_FALSE(split_json_array(text, out));
  }
}

TEST_CASE("a single JSON value is read with its kind, and anything else is missing") {
  CHECK(read_json_value(R"( "a\u00e4\n" )").is == json_member::kind::string);
  CHECK(read_json_value(R"( "a\u00e4\n" )").text.reveal() == "a\xC3\xA4\n");
  CHECK(read_json_value("-12e3").is == json_member::kind::number);
  CHECK(read_json_value("-12e3").text.reveal() == "-12e3");
  for (const char* text : {"null", "true", "[1]", "{\"a\":1}"}) {
    CAPTURE(text);
    CHECK(read_json_value(text).is == json_member::kind::other);
  }
  for (const char* text : {"", " ", "-", "nul", "\"a", "1 2", "\"a\"b", "[1", "1,\"v\":2"}) {
    CAPTURE(text);
    CHECK(read_json_value(text).is == json_member::kind::missing);
    CHECK(read_json_value(text).text.empty());
  }
}

TEST_CASE("JSON arrays and single values may be nested 32 levels deep and no deeper") {
  const std::string deepest = std::string(32, '[') + std::string(32, ']');
  std::vector<std::string_view> out;
  CHECK(split_json_array(deepest, out));
  CHECK(read_json_value(deepest).is == json_member::kind::other);
  for (const std::string& text : {'[' + deepest + ']', std::string(1'000'000, '[')}) {
    CHECK_FALSE(split_json_array(text, out));
    CHECK(read_json_value(text).is == json_member::kind::missing);
  }
}
