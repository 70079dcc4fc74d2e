// SPDX-License-Identifier: Apache-2.0
#include "schemas/typed/json_plan.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace kafka::schemas {
namespace {

using schema_place = json_schema_set::place;

constexpr const char* combinations[] = {"allOf", "anyOf", "oneOf"};

bool lists(const json_value* list, std::string_view text) {
  return list && (list->text == text || std::ranges::count(list->items, text, &json_value::text) > 0);
}

/// False only if the `type` keywords certainly exclude it.
bool allows(const std::vector<schema_place>& candidates, std::string_view type) {
  return candidates.empty() || std::ranges::any_of(candidates, [&](const schema_place& each) {
           const auto has = [&](const char* keyword) { return each.schema->find(keyword) != nullptr; };
           const json_value* const types = each.schema->find("type");
           if (!types) return !has("$ref") && std::ranges::none_of(combinations, has);
           return lists(types, type) || (type == "integer" && lists(types, "number"));
         });
}

/// The only candidate that has the keyword, or else the one whose title is the shape's name.
schema_place describing(std::vector<schema_place> candidates, const char* keyword, const type_shape& shape) {
  std::erase_if(candidates, [&](const schema_place& each) { return !each.schema->find(keyword); });
  if (candidates.size() > 1) {
    std::erase_if(candidates, [&](const schema_place& each) {
      return shape.name.empty() || !are_similar_names(each.schema->text_of("title"), shape.name);
    });
  }
  return candidates.size() == 1 ? candidates[0] : schema_place();
}

/// Values of two such leaves could not be told apart, and one would be read as the other.
void check_leaves_differ(const type_shape& shape) {
  using enum type_shape::kind;
  for (const auto& [first, last] : {std::pair(float64, decimal), {string, bytes}, {array, array}, {map, map}}) {
    int count = 0;
    for (const type_shape* const each : shape.leaves) {
      if (each->is >= first && each->is <= last && ++count > 1)
        reject(client_errc::invalid_config,
               "in JSON, a variant's " + name_of(*each) + " looks like another alternative");
    }
  }
}

}  // namespace

std::string_view json_type_of(const type_shape& shape) noexcept {
  using enum type_shape::kind;
  if (shape.is <= integer) return shape.is == null ? "null" : shape.is == boolean ? "boolean" : "integer";
  if (shape.is <= bytes) return shape.is <= decimal ? "number" : "string";
  return shape.is == array ? "array" : "object";
}

json_plan::json_plan(const type_shape& root, const registry::registered_schema& source, bool is_for_writing)
    : is_for_writing_(is_for_writing), top_(schemas_.add_with_references(source)), root_(&compile(root, top_, 0)) {
  if (root_->is_excluded)
    reject(client_errc::invalid_config, "the schema allows no " + std::string(json_type_of(root)));
}

json_plan::place json_plan::inside(const place& outer, const json_value* schema) const {
  return schema && schema->is == json_value::kind::object ? schemas_.enter(outer, *schema) : place();
}

json_plan::places json_plan::alternatives(const place& at) const {
  places out;
  std::set<const json_value*> seen{nullptr};
  const auto add = [&](const place& one) {
    if (seen.insert(one.schema).second) out.push_back(one);
  };
  add(at);
  for (std::size_t next = 0; next < out.size(); ++next) {
    const place one = out[next];
    if (const json_value* const target = one.schema->find("$ref")) add(schemas_.resolve(one, target->text));
    for (const char* const keyword : combinations) {
      if (const json_value* const list = one.schema->find(keyword)) {
        for (const json_value& each : list->items) add(schemas_.enter(one, each));
      }
    }
  }
  return out;
}

const json_step& json_plan::compile(const type_shape& shape, place at, std::size_t depth) {
  // A schema can chain any number of definitions.
  if (++depth > json_depth_max) at = {};
  const auto [known, is_new] = steps_.try_emplace({&shape, at.schema});
  json_step& out = known->second;
  if (!is_new) return out;
  const places candidates = alternatives(at);
  out.is = shape.is;
  out.shape = &shape;
  out.is_excluded = is_for_writing_ && shape.is != shape_kind::choice && !allows(candidates, json_type_of(shape));
  out.time.means = logic_of(shape);
  out.time.scale = shape.is == shape_kind::date ? 0 : shape.tick % 1'000'000 == 0 ? 3 : shape.tick % 1000 == 0 ? 6 : 9;
  if (shape.is == shape_kind::record) compile_record(out, candidates, depth);
  if (shape.is == shape_kind::choice) {
    check_leaves_differ(shape);
    for (const type_shape* const each : shape.leaves) out.parts.push_back({&compile(*each, at, depth)});
  }
  if (shape.is == shape_kind::array || shape.is == shape_kind::map) {
    const char* const keyword = shape.is == shape_kind::array ? "items" : "additionalProperties";
    const place owner = describing(candidates, keyword, shape);
    // With these, the keyword is only about the remaining items.
    const bool is_for_all = owner.schema && !owner.schema->find("prefixItems") && !owner.schema->find("properties") &&
                            !owner.schema->find("patternProperties");
    out.parts.push_back(
        {&compile(*shape.parts[0].shape, is_for_all ? inside(owner, owner.schema->find(keyword)) : place(), depth)});
  }
  for (const json_step::part& each : out.parts) {
    if (shape.is == shape_kind::choice || !each.step->is_excluded) continue;
    reject(client_errc::invalid_config,
           "the schema allows no " + std::string(json_type_of(*each.step->shape)) + " for " +
               (each.name.empty() ? "an item" : shape.name + '.' + std::string(each.name)));
  }
  return out;
}

void json_plan::compile_record(json_step& out, const places& candidates, std::size_t depth) {
  const type_shape& shape = *out.shape;
  if (shape.parts.size() > json_members_max)
    reject(client_errc::invalid_config, shape.name + " has more than " + std::to_string(json_members_max) + " members");
  const place owner = describing(candidates, "properties", shape);
  const auto keyword = [&](const char* name) { return owner.schema ? owner.schema->find(name) : nullptr; };
  const json_value* const others = keyword("additionalProperties");
  const json_value* const required = keyword("required");
  for (const type_shape::part& member : shape.parts) {
    const json_value* const schema = owner.schema ? keyword("properties")->find(member.name) : nullptr;
    if (is_for_writing_ && !schema && others && others->raw == "false" && !keyword("patternProperties"))
      reject(client_errc::invalid_config, "the schema has no property for " + shape.name + '.' + member.name);
    const place at = inside(owner, schema);
    const json_value* const fallback = schema ? schema->find("default") : nullptr;
    out.parts.push_back({.step = &compile(*member.shape, at, depth),
                         .offset = member.value,
                         .name = member.name,
                         .label = '"' + std::string(member.name) + "\":",
                         .fallback = fallback                    ? fallback->raw
                                     : member.shape->is_optional ? "null"
                                                                 : "",
                         .omits_null = member.shape->is_optional && !allows(alternatives(at), "null") &&
                                       !lists(required, member.name)});
  }
  for (std::size_t at = 0; is_for_writing_ && required && at < required->items.size(); ++at) {
    if (!part_named(shape, required->items[at].text))
      reject(client_errc::invalid_config, shape.name + " lacks the required member " + required->items[at].text);
  }
}

}  // namespace kafka::schemas
