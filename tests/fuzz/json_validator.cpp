// SPDX-License-Identifier: Apache-2.0
// A line with a JSON Schema, and then a value. Every check ends within its steps, gives the same result again, and
// obeys the laws of `not`, `oneOf`, `items` and `const` when other schemas refer to this one.
#include "schemas/json_validator.hpp"

#include <optional>

#include "fuzz/fuzz_input.hpp"

namespace {

using namespace kafka;
using namespace kafka::schemas;

constexpr std::size_t steps_max = 20'000;

bool is_accepted(json_validator& validator, const json_value& value) {
  try {
    validator.check(value);
    fuzz::require(validator.steps() <= steps_max);
    return true;
  } catch (const schema_error&) {
    return false;
  }
}

void check_laws(const std::string& schema, const std::string& json) {
  // The draft is that of the outermost schema.
  const std::string start = draft_of(parse_json(schema)) == json_draft::from_2019 ? R"({"$schema":"/draft/",)" : "{";
  const auto accepts = [&](const std::string& keywords, const std::string& text) {
    json_validator validator({.schema = {.text = start + keywords + '}', .references = {{"given"}}},
                              .dependencies = {{{"given"}, {.text = schema}}}},
                             steps_max);
    const json_value value = parse_json(text);
    return is_accepted(validator, value);
  };
  const std::string given = R"({"$ref":"given"})";
  // If neither holds, the schema is invalid or needs too many steps.
  const bool fits = accepts(R"("allOf":[)" + given + ']', json);
  const bool misfits = accepts(R"("not":)" + given, json);
  fuzz::require(!(fits && misfits));
  fuzz::require(!accepts(R"("oneOf":[)" + given + ',' + given + ']', json));
  fuzz::require(!(misfits && accepts(R"("items":)" + given, '[' + json + ']')));
  fuzz::require(!(fits && accepts(R"("not":{"contains":)" + given + '}', '[' + json + ']')));
  fuzz::require(!accepts(R"("not":{"const":)" + json + '}', json));
  fuzz::require(!accepts(R"("uniqueItems":true)", '[' + json + ',' + json + ']'));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view all(reinterpret_cast<const char*>(data), size);
  const std::string schema(all.substr(0, all.find('\n')));
  const std::string json(all.substr(std::min(schema.size() + 1, size)));
  try {
    const json_value value = parse_json(json);
    json_validator validator({.schema = {.text = schema}}, steps_max);
    const bool fits = is_accepted(validator, value);
    // The first check also counts the steps for compiling patterns.
    if (validator.steps() < steps_max / 2) fuzz::require(is_accepted(validator, value) == fits);
    check_laws(schema, json);
  } catch (const schema_error&) {
    return 0;
  }
  return 0;
}
