// SPDX-License-Identifier: Apache-2.0
// Cases that the random comparison with the jsonschema package does not reach.
#include "schemas/json_validator.hpp"

#include "support/catch.hpp"

namespace kafka::schemas {
namespace {

using Catch::Matchers::Contains;

/// Empty if the value fits.
std::string misfit_of(const std::string& schema, const std::string& json,
                      const std::vector<registry::resolved_reference>& references = {}) {
  try {
    json_validator({.schema = {.text = schema}, .dependencies = references}).check(parse_json(json));
    return {};
  } catch (const schema_error& wrong) {
    return wrong.what();
  }
}

TEST_CASE("JSON Schema compares numbers exactly") {
  CHECK(misfit_of(R"({"multipleOf":0.01})", "19.99").empty());
  CHECK(misfit_of(R"({"multipleOf":0.01})", "19.999") == "expected a multiple of 0.01");
  CHECK(misfit_of(R"({"maximum":9007199254740992})", "9007199254740993") == "expected at most 9007199254740992");
  CHECK(misfit_of(R"({"maximum":1,"exclusiveMaximum":true})", "1.0") == "expected less than 1");
}

TEST_CASE("a JSON Schema reference is found by its name, a relative URI, a pointer or an anchor") {
  const std::vector<registry::resolved_reference> references{
      {{"name.json"},
       {.text =
            R"({"$id":"https://shop.invalid/types/all.json","$ref":"#/$defs/a%20b","$defs":{"a b":{"$anchor":"n","type":"null"}}})"}}};
  const std::string target = GENERATE("name.json", "../types/all.json", "/types/all.json#n",
                                      "https://shop.invalid/types/all.json#/$defs/a%20b");
  const std::string schema =
      R"({"$id":"https://shop.invalid/main/a.json","properties":{"a":{"$ref":")" + target + R"("}}})";
  CHECK(misfit_of(schema, R"({"a":null})", references).empty());
  CHECK(misfit_of(schema, R"({"a":1})", references) == R"(field a: expected the type "null")");
  CHECK_THAT(misfit_of(schema, R"({"a":null})"), Contains("cannot be resolved"));
}

TEST_CASE("in draft 4, id names a nested JSON Schema") {
  const std::string target = GENERATE("#anchor", "part.json");
  const std::string schema = R"({"$schema":"http://json-schema.org/draft-04/schema#","items":{"$ref":")" + target +
                             R"("},"definitions":{"a":{"id":")" + target + R"(","type":"null"}}})";
  CHECK(misfit_of(schema, "[null]").empty());
  CHECK(misfit_of(schema, "[1]") == R"(field [0]: expected the type "null")");
}

TEST_CASE("an $id next to $ref changes the base of the reference only after draft 7") {
  const auto schema_of = [](const std::string& draft) {
    return R"({"$schema":")" + draft + R"(","$defs":{"a":{"type":"null"}},
               "items":{"$id":"inner.json","$ref":"#/$defs/a","$defs":{"a":{"type":"integer"}}}})";
  };
  CHECK(misfit_of(schema_of("http://json-schema.org/draft-07/schema#"), "[null]").empty());
  CHECK(misfit_of(schema_of("https://json-schema.org/draft/2019-09/schema"), "[1]").empty());
}

TEST_CASE("a JSON Schema pattern may have named groups, and a hyphen after a class escape") {
  const std::string schema = R"({"pattern":"^(?<user>[\\w-.]+)@x$"})";
  CHECK(misfit_of(schema, R"("a-b.c@x")").empty());
  CHECK_THAT(misfit_of(schema, R"("a,b@x")"), Contains("does not match"));
}

TEST_CASE("a JSON Schema pattern means what ECMA-262 says") {
  struct example {
    const char* pattern;
    const char* matching;
    const char* other;
  };
  for (const auto& [pattern, matching, other] : std::vector<example>{
           {R"((?=^.{4,8}$)(?=.*\d).*$)", "abcd1", "abcdefghijk1"},
           {R"(^(?:(?!\bcat\b).)*$)", "bobcat", "a cat"},
           {R"(^\s+$)", "\u00A0\u2003\u3000\uFEFF\v", "\u0085"},
           {R"(^[^\s]\S$)", "\u00E9\u200B", "a\u202F"},
           {"^.$", "\U0001F600", "\u2028"},
           {R"(^\uD83D\uDE00+$)", "\U0001F600\U0001F600", "\U0001F601"},
           {R"(^[ -\u00FF]$)", "\u00E9", "\u0100"},
           {R"(^\cJ$)", "\n", "J"},
           {"^[[:alpha:]]$", "a]", "b"},
           {R"(^(.)\1$)", "\u00E9\u00E9", "\u00E9\u00E8"},
           {R"(^(a)?b\1$)", "b", "ab"},
           {R"(^(?:(a)|b)+\1$)", "ab", "aba"},
           {R"(^(a*)*b\1$)", "aaba", "aab"},
           {R"(^(?:(?=(a))b|a)\1$)", "a", "aa"},
           {R"(^(?:(?!(a))|a)\1$)", "a", "aa"},
       }) {
    CAPTURE(pattern);
    std::size_t steps = 10'000;
    CHECK(json_pattern(pattern).finds(matching, steps) == std::optional(true));
    CHECK(json_pattern(pattern).finds(other, steps) == std::optional(false));
  }
  for (const char* const pattern : {"a)(b", R"((?<a>.)\k<a>)", R"(\01)", R"(\u80)", "(?<=a)b"})
    CHECK_THROWS_WITH(json_pattern(pattern), Contains("not supported"));
}

std::size_t steps_of(const std::string& schema, const std::string& json) {
  json_validator validator({.schema = {.text = schema}});
  validator.check(parse_json(json));
  return validator.steps();
}

TEST_CASE("a lookahead at each character takes steps in proportion to the text") {
  const std::size_t steps = steps_of(R"({"pattern":"^((?!<script).)*$"})", '"' + std::string(900'000, 'a') + '"');
  CHECK(steps > 450'000);
  CHECK(steps < 1'800'000);
}

TEST_CASE("a pattern that takes quadratic or exponential time ends at the step limit") {
  const std::string pattern = GENERATE(R"(^(a+)+\\1b)", "^(?:(?=.*$).)*b");
  json_validator validator({.schema = {.text = R"({"items":{"pattern":")" + pattern + R"("}})"}}, 50'000);
  CHECK_THROWS_WITH(validator.check(parse_json("[\"" + std::string(5000, 'a') + "\"]")),
                    Contains("too many steps: field [0]: the pattern is ^"));
}

TEST_CASE("the steps for each member do not grow with the number of properties or constants") {
  const auto steps_with = [](int count) {
    std::string members, names;
    for (int at = 0; at < count; ++at) {
      names += (at == 0 ? "\"f" : ",\"f") + std::to_string(at) + '"';
      members += (at == 0 ? "\"f" : ",\"f") + std::to_string(at) + "\":{}";
    }
    return steps_of(R"({"additionalProperties":false,"required":[)" + names + R"(],"propertyNames":{"enum":[)" + names +
                        R"(]},"properties":{)" + members + "}}",
                    '{' + members + '}');
  };
  CHECK(steps_with(3000) <= 10 * steps_with(300));
}

TEST_CASE("a reference to an $id that two different JSON Schemas have is rejected") {
  const auto with_second = [](const std::string& type) {
    return misfit_of(R"({"$ref":"urn:id"})", "1",
                     {{{"a"}, {.text = R"({"$id":"urn:id","type":"integer"})"}},
                      {{"b"}, {.text = R"({"type":")" + type + R"(", "$id":"urn:id"})"}}});
  };
  CHECK(with_second("integer").empty());
  CHECK_THAT(with_second("string"), Contains("several different schemas"));
}

TEST_CASE("the error for a nullable object names the field inside it") {
  CHECK(misfit_of(R"({"oneOf":[{"type":"null"},{"required":["a"],"type":"object"}]})", "{}") ==
        "field a: it is missing");
}

TEST_CASE("a value is rejected if a keyword of its JSON Schema cannot be checked") {
  for (const char* const schema : {R"({"unevaluatedProperties":false})", R"({"not":{"$dynamicRef":"#a"}})",
                                   R"({"pattern":"\\p{L}"})", R"({"pattern":"("})"})
    CHECK_THAT(misfit_of(schema, R"("a")"), Contains("not supported"));
}

}  // namespace
}  // namespace kafka::schemas
