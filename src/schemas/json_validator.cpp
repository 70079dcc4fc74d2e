// SPDX-License-Identifier: Apache-2.0
#include "schemas/json_validator.hpp"

#include <algorithm>
#include <set>
#include <vector>

#include "schemas/exact_number.hpp"
#include "schemas/json_scalars.hpp"

namespace kafka::schemas {
namespace {

using json_kind = json_value::kind;

constexpr const char* too_many_steps = "checking the value against its schema takes too many steps";

exact_number number_of(const json_value& value) {
  const auto out = exact_number::parse(value.raw);
  if (!out) throw schema_error("invalid JSON Schema", value.name + " is not a number");
  return *out;
}

/// A text that is the same for equal values.
void append_canonical(std::string& out, const json_value& value) {
  if (value.is == json_kind::string) {
    append_json_string(out, value.text);
    return;
  }
  if (value.is == json_kind::number) {
    const exact_number number = number_of(value);
    out.append(number.is_negative ? "-" : "+")
        .append(number.digits)
        .append("e")
        .append(std::to_string(number.exponent));
    return;
  }
  out += value.raw.front();
  std::vector<const json_value*> items;
  items.reserve(value.items.size());
  for (const json_value& each : value.items) items.push_back(&each);
  if (value.is == json_kind::object) std::ranges::sort(items, {}, &json_value::name);
  for (const json_value* const each : items) {
    append_json_string(out, value.is == json_kind::object ? each->name : std::string_view());
    append_canonical(out, *each);
  }
  out += ';';
}

std::string canonical(const json_value& value) {
  std::string out;
  append_canonical(out, value);
  return out;
}

bool has_type(const json_value& value, const json_value& type) {
  // In the order of json_value::kind.
  constexpr std::string_view names[] = {"null", "boolean", "number", "string", "array", "object"};
  if (type.is == json_kind::array)
    return std::ranges::any_of(type.items, [&](const json_value& each) { return has_type(value, each); });
  if (type.text == "integer") return value.is == json_kind::number && number_of(value).is_integer();
  return type.text == names[static_cast<std::size_t>(value.is)];
}

std::string shortened(const json_value& keyword) {
  constexpr std::size_t shown_max = 200;
  std::string out;
  if (keyword.raw.size() > 10 * shown_max) return "...";
  append_compact_json(out, keyword.raw);
  return out.size() <= shown_max ? out : "...";
}

}  // namespace

json_validator::json_validator(const registry::registered_schema& source, std::size_t steps_max)
    : root_(schemas_.add_with_references(source)), steps_max_(steps_max) {
  ref_stands_alone_ = draft_of(*root_.schema) != json_draft::from_2019;
}

void json_validator::check(const json_value& value) {
  depth_ = steps_ = 0;
  blames_value_ = false;
  if (!fits(root_, value)) blame_value(problem_);
}

void json_validator::blame_value(const std::string& problem, const std::string& detail) {
  blames_value_ = true;
  throw schema_error(problem, detail);
}

bool json_validator::reject(const std::string& why) {
  problem_ = path_.describe(why);
  return false;
}

void json_validator::count_steps(std::size_t steps) {
  if ((steps_ += steps) > steps_max_) blame_value(too_many_steps);
}

bool json_validator::matches(const std::string& pattern, std::string_view text) {
  // An instruction of a pattern takes much less time than a keyword.
  constexpr std::size_t instructions_per_step = 8;
  count_steps(1 + (pattern.size() + text.size()) / 16);
  const auto [compiled, is_new] = patterns_.try_emplace(pattern, pattern);
  if (is_new) count_steps(compiled->second.size());
  const std::size_t allowed = (steps_max_ - steps_) * instructions_per_step;
  std::size_t left = allowed;
  const std::optional<bool> found = compiled->second.finds(text, left);
  if (!found) blame_value(too_many_steps, path_.describe("the pattern is " + pattern.substr(0, 200)));
  count_steps((allowed - left) / instructions_per_step);
  return *found;
}

const json_validator::place& json_validator::target_of(const place& at, const json_value& reference) {
  const auto known = targets_.find(&reference);
  if (known != targets_.end()) return known->second;
  return targets_.emplace(&reference, schemas_.resolve(at, reference.text)).first->second;
}

bool json_validator::fits(const place& outer, const json_value& schema, const json_value& value) {
  return fits(schemas_.enter(outer, schema), value);
}

bool json_validator::fits(const place& at, const json_value& value) {
  const json_value& schema = *at.schema;
  count_steps(1 + schema.items.size());
  if (schema.is == json_kind::boolean) return schema.raw == "true" || reject("the schema does not allow it");
  if (schema.is != json_kind::object) throw schema_error("invalid JSON Schema", shortened(schema) + " is not a schema");
  if (++depth_ > json_depth_max)
    blame_value("the schema is nested more than " + std::to_string(json_depth_max) + " levels deep");
  const json_value* const only = ref_stands_alone_ ? schema.find("$ref") : nullptr;
  const auto fits_this = [&](const json_value& keyword) { return fits_keyword(at, keyword, value); };
  const bool out = only ? fits_this(*only) : std::ranges::all_of(schema.items, fits_this);
  --depth_;
  return out;
}

bool json_validator::fits_keyword(const place& at, const json_value& keyword, const json_value& value) {
  const std::string& name = keyword.name;
  if (name == "$ref") return fits(target_of(at, keyword), value);
  // A number is parsed again for each keyword.
  if (value.is == json_kind::number) count_steps(value.raw.size() / 64);
  if (name == "type") {
    count_steps(keyword.raw.size() / 64);
    return has_type(value, keyword) || reject("expected the type " + shortened(keyword));
  }
  if (name == "const" || name == "enum") return fits_constants(keyword, value);
  if (name == "$dynamicRef" || name == "$recursiveRef" || (name.starts_with("unevaluated") && keyword.raw != "true"))
    throw schema_error("the schema has a keyword that is not supported", name);
  if (!fits_combination(at, keyword, value)) return false;
  if (value.is == json_kind::number) return fits_number(at, keyword, value);
  if (value.is == json_kind::string) return fits_string(keyword, value);
  if (value.is == json_kind::array) return fits_array(at, keyword, value);
  return value.is != json_kind::object || fits_object(at, keyword, value);
}

bool json_validator::fits_constants(const json_value& keyword, const json_value& value) {
  const bool is_list = keyword.name == "enum";
  const auto [allowed, is_new] = constants_.try_emplace(&keyword);
  if (is_new && !is_list) allowed->second.insert(canonical(keyword));
  if (is_new && is_list) {
    for (const json_value& each : keyword.items) allowed->second.insert(canonical(each));
  }
  count_steps(value.raw.size() / 16);
  return allowed->second.contains(canonical(value)) ||
         reject((is_list ? "expected one of " : "expected ") + shortened(keyword));
}

bool json_validator::fits_combination(const place& at, const json_value& keyword, const json_value& value) {
  const std::string& name = keyword.name;
  const auto fits_this = [&](const json_value& schema) { return fits(at, schema, value); };
  if (name == "allOf") return std::ranges::all_of(keyword.items, fits_this);
  if (name == "not") return !fits_this(keyword) || reject("it fits a schema that \"not\" excludes");
  if (name == "if") {
    const json_value* const next = at.schema->find(fits_this(keyword) ? "then" : "else");
    return !next || fits_this(*next);
  }
  if (name != "anyOf" && name != "oneOf") return true;
  // The alternative that got deepest is probably the one that was meant.
  std::string deepest = path_.describe("it fits none of the schemas of " + name);
  const auto depth_of = [](const std::string& problem) {
    return problem.starts_with("field ") ? problem.find(": ") : 0;
  };
  std::size_t fitting = 0;
  for (const json_value& each : keyword.items) {
    if (fits_this(each)) {
      if (name == "anyOf") return true;
      ++fitting;
    } else if (depth_of(problem_) > depth_of(deepest)) {
      deepest = problem_;
    }
  }
  if (fitting > 1) return reject("it fits more than one schema of oneOf");
  problem_ = std::move(deepest);
  return fitting == 1;
}

bool json_validator::fits_number(const place& at, const json_value& keyword, const json_value& value) {
  const std::string& name = keyword.name;
  if (name == "multipleOf") {
    const auto is_multiple = number_of(value).is_multiple_of(number_of(keyword));
    if (!is_multiple) throw schema_error("the schema has a multipleOf that is not supported", shortened(keyword));
    return *is_multiple || reject("expected a multiple of " + shortened(keyword));
  }
  const bool is_maximum = name == "maximum" || name == "exclusiveMaximum";
  if ((!is_maximum && name != "minimum" && name != "exclusiveMinimum") || keyword.is == json_kind::boolean) return true;
  // In draft 4, the exclusive keywords are flags.
  const json_value* const flag = at.schema->find(is_maximum ? "exclusiveMaximum" : "exclusiveMinimum");
  const bool is_exclusive = flag && (flag == &keyword || flag->raw == "true");
  const int beyond = number_of(value).compare(number_of(keyword)) * (is_maximum ? 1 : -1);
  if (beyond < (is_exclusive ? 0 : 1)) return true;
  const char* const limit =
      is_maximum ? (is_exclusive ? "less than " : "at most ") : (is_exclusive ? "more than " : "at least ");
  return reject("expected " + (limit + shortened(keyword)));
}

bool json_validator::fits_count(const json_value& keyword, std::size_t count, const char* unit) {
  const bool is_maximum = keyword.name.starts_with("max");
  const auto limit = number_of(keyword).to_integer().value_or(INT64_MAX);
  const auto actual = static_cast<std::int64_t>(count);
  if (is_maximum ? actual <= limit : actual >= limit) return true;
  return reject((is_maximum ? "expected at most " : "expected at least ") + shortened(keyword) + unit);
}

bool json_validator::fits_string(const json_value& keyword, const json_value& value) {
  if (keyword.name == "pattern")
    return matches(keyword.text, value.text) || reject("it does not match " + shortened(keyword));
  if (keyword.name != "minLength" && keyword.name != "maxLength") return true;
  count_steps(value.text.size() / 256);
  const auto count =
      std::ranges::count_if(value.text, [](char byte) { return (static_cast<unsigned char>(byte) & 0xC0U) != 0x80; });
  return fits_count(keyword, static_cast<std::size_t>(count), " characters");
}

bool json_validator::fits_array(const place& at, const json_value& keyword, const json_value& value) {
  const std::string& name = keyword.name;
  if (name == "minItems" || name == "maxItems") return fits_count(keyword, value.items.size(), " items");
  if (name == "items" || name == "prefixItems" || name == "additionalItems") return fits_items(at, keyword, value);
  if (name == "uniqueItems" && keyword.raw == "true") {
    count_steps(value.raw.size() / 16);
    std::set<std::string> seen;
    const auto is_new = [&](const json_value& item) { return seen.insert(canonical(item)).second; };
    return std::ranges::all_of(value.items, is_new) || reject("its items are not unique");
  }
  if (name != "contains") return true;
  count_steps(value.items.size());
  const auto count = static_cast<std::size_t>(
      std::ranges::count_if(value.items, [&](const json_value& item) { return fits(at, keyword, item); }));
  const json_value* const least = at.schema->find("minContains");
  const json_value* const most = at.schema->find("maxContains");
  constexpr const char* unit = " items that fit \"contains\"";
  if (!least && count == 0) return reject("no item fits \"contains\"");
  return (!least || fits_count(*least, count, unit)) && (!most || fits_count(*most, count, unit));
}

bool json_validator::fits_items(const place& at, const json_value& keyword, const json_value& value) {
  const bool is_tuple = keyword.is == json_kind::array;
  const json_value* const before = at.schema->find(keyword.name == "items" ? "prefixItems" : "items");
  const bool follows_tuple = !is_tuple && before && before->is == json_kind::array;
  if (keyword.name == "additionalItems" && !follows_tuple) return true;
  const std::size_t end = is_tuple ? std::min(keyword.items.size(), value.items.size()) : value.items.size();
  count_steps(end);
  for (std::size_t index = follows_tuple ? before->items.size() : 0; index < end; ++index) {
    const field_path::step inside(path_, index);
    if (!fits(at, is_tuple ? keyword.items[index] : keyword, value.items[index])) return false;
  }
  return true;
}

bool json_validator::has_members(const json_value& names, const json_value& value) {
  count_steps(names.items.size());
  for (const json_value& each : names.items) {
    if (value.find(each.text)) continue;
    const field_path::step inside(path_, each.text);
    return reject("it is missing");
  }
  return true;
}

bool json_validator::fits_object(const place& at, const json_value& keyword, const json_value& value) {
  const std::string& name = keyword.name;
  if (name == "minProperties" || name == "maxProperties") return fits_count(keyword, value.items.size(), " members");
  if (name == "required") return has_members(keyword, value);
  if (name == "dependencies" || name == "dependentRequired" || name == "dependentSchemas") {
    count_steps(value.items.size());
    return std::ranges::all_of(value.items, [&](const json_value& member) {
      const json_value* const needs = keyword.find(member.name);
      return !needs || (needs->is == json_kind::array ? has_members(*needs, value) : fits(at, *needs, value));
    });
  }
  if (name != "properties" && name != "patternProperties" && name != "additionalProperties" && name != "propertyNames")
    return true;
  return std::ranges::all_of(value.items, [&](const json_value& member) { return fits_member(at, keyword, member); });
}

bool json_validator::fits_member(const place& at, const json_value& keyword, const json_value& member) {
  const field_path::step inside(path_, member.name);
  const json_value* const declared = at.schema->find("properties");
  count_steps(1 + member.name.size() / 256);
  const json_value* const own = declared ? declared->find(member.name) : nullptr;
  if (keyword.name == "properties") return !own || fits(at, *own, member);
  if (keyword.name == "propertyNames")
    return fits(at, keyword, {.is = json_kind::string, .raw = member.name, .text = member.name});
  const auto applies = [&](const json_value& pattern) { return matches(pattern.name, member.name); };
  if (keyword.name == "patternProperties")
    return std::ranges::all_of(keyword.items,
                               [&](const json_value& each) { return !applies(each) || fits(at, each, member); });
  const json_value* const patterns = at.schema->find("patternProperties");
  return own || (patterns && std::ranges::any_of(patterns->items, applies)) || fits(at, keyword, member);
}

}  // namespace kafka::schemas
