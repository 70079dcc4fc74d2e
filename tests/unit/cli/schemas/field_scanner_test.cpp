// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/field_scanner.hpp"

#include "cli/text/usage_error.hpp"
#include "support/catch.hpp"

namespace kafka::cli {
namespace {

struct field_case {
  const char* condition;
  const char* json;
  field_result expected;
};

void check_fields(std::initializer_list<field_case> cases) {
  for (const field_case& each : cases) {
    CAPTURE(each.condition, each.json);
    const field_condition condition(each.condition);
    field_scanner scanner({&condition, 1});
    // The parser has other paths near the end of a text, and a failed scan must leave nothing behind.
    for (const std::size_t padding : {0U, 64U}) {
      REQUIRE(scanner.scan(each.json + std::string(padding, ' ')));
      CHECK(scanner.result(0) == each.expected);
      CHECK_FALSE(scanner.scan(R"({"a":[{"b":"x\ny)"));
    }
  }
}

TEST_CASE("a field condition compares numbers of any length exactly") {
  using enum field_result;
  check_fields({{"=9007199254740993", "9007199254740993", matches},
                {"=9007199254740993", "9007199254740992", differs},
                {">18446744073709551616", "18446744073709551617", matches},
                {"<-9223372036854775807", "-9223372036854775808", matches},
                {">0.1", "0.10000000000000000000001", matches},
                {"=-12.3", "-12.30", matches},
                {">.5", R"("0.1")", differs},
                {">-.5", "0", matches},
                {"=1000", "1e3", matches},
                {"=0", "-0", matches},
                {"!=42", "42.0", differs},
                {"<42", "42", differs},
                {">42", "42", differs},
                {">9", R"("10")", matches},
                {">9", R"("ten")", incomparable},
                {">nine", "10", incomparable},
                {"<9", "null", incomparable}});
}

TEST_CASE("a field condition compares other scalars as text, and a quoted operand only with strings") {
  using enum field_result;
  check_fields({{"=42", R"("42")", matches},
                {"=7", R"("007")", differs},
                {R"(="42")", "42", incomparable},
                {R"(=" a\n")", R"(" a\n")", matches},
                {R"(>"9")", R"("10")", differs},
                {"=", R"("")", matches},
                {"=a=b", R"("a=b")", matches},
                {"=gr\xC3\xBCn", "\"gr\\u00fcn\"", matches},
                {">2026-01-31", R"("2026-02-01T08:00:00Z")", matches},
                {"=true", "true", matches},
                {"=null", "null", matches},
                {"!=null", "{}", matches},
                {"=1", "[1]", incomparable},
                {"~^ap+le", R"("apples")", matches},
                {"~l", "null", incomparable},
                {"~123", "41234", matches}});
}

TEST_CASE("a JSON Pointer selects only the field at its whole path") {
  using enum field_result;
  check_fields({{"/a/b=1", R"({"b":2,"a":{"c":{"b":2},"b":1},"c":{"b":2}})", matches},
                {"/a/b=1", R"({"a":{},"c":{"b":1,"a":{"b":1}}})", missing},
                {"/a/b=1", R"({"a":{"b":1},"a":2})", missing},
                {"/a!=1", R"({"b":2})", missing},
                {"/1/0=3", "[[1,2],[3,4],[5]]", matches},
                {"/1=3", R"({"1":3})", matches},
                {"/01=2", "[1,2]", missing},
                {"/=1", R"({"":1})", matches},
                {"/a~1b/~01=1", R"({"a\/b":{"~1":1}})", matches},
                {"/a~1b~12", R"({"a/b":"0123"})", matches},
                {"/a=1", "\xEF\xBB\xBF{\"n\":\"\xFC\",\"a\":1}", matches}});
}

TEST_CASE("a field scan fails unless the text is one JSON value within the depth limit") {
  field_scanner scanner({});
  for (const char* text : {"", " ", "{} {}", "12 apples", R"({"a":1)"}) CHECK_FALSE(scanner.scan(text));
  const auto nested = [](std::size_t depth) { return std::string(depth, '[') + std::string(depth, ']'); };
  CHECK_FALSE(scanner.scan(nested(schemas::json_depth_max + 1)));
  CHECK(scanner.scan(nested(schemas::json_depth_max)));
}

TEST_CASE("a field condition in another syntax is a usage error") {
  for (const char* text : {"", "/a", ".a=1", "a=1", "/a==1", "/a>=1", "/a!~1", "/a = 1", "/a=\"b", "/a~("}) {
    CAPTURE(text);
    CHECK_THROWS_AS(field_condition(text), usage_error);
  }
}

}  // namespace
}  // namespace kafka::cli
