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

/// The one record among the leaves that is named like a schema's title, unless the schema has alternatives itself.
std::optional<std::size_t> leaf_for_title(const type_shape& shape, const std::vector<schema_place>& candidates) {
  const auto has_choice = [](const schema_place& each) {
    return each.schema->find("anyOf") || each.schema->find("oneOf");
  };
  if (candidates.empty() || std::ranges::any_of(candidates, has_choice)) return std::nullopt;
  const auto is_named = [&](const type_shape* each) {
    return each->is == shape_kind::record && are_similar_names(candidates[0].schema->text_of("title"), each->name);
  };
  if (std::ranges::count_if(shape.leaves, is_named) != 1) return std::nullopt;
  return static_cast<std::size_t>(std::ranges::find_if(shape.leaves, is_named) - shape.leaves.begin());
}

/// Whether the schemas list the members of an object, but not this one.
bool lacks_property(const std::vector<schema_place>& candidates, std::string_view name) {
  bool has_list = false;
  for (const schema_place& each : candidates) {
    const json_value* const list = each.schema->find("properties");
    const json_value* const others = each.schema->find("additionalProperties");
    if ((list && list->find(name)) || each.schema->find("patternProperties") || (others && !others->items.empty()))
      return false;
    has_list = has_list || list;
  }
  return has_list;
}

/// Whether a reader that chooses among objects could take a member's value for one of `read`.
bool may_pass_for(const json_step& written, const json_step& read) {
  if (read.is == shape_kind::choice) return true;
  return std::ranges::any_of(written.shape->leaves, [&](const type_shape* leaf) {
    if (leaf->is == shape_kind::enumeration && read.is == shape_kind::enumeration)
      return std::ranges::any_of(leaf->parts,
                                 [&](const auto& each) { return part_named(*read.shape, each.name) != nullptr; });
    using enum type_shape::kind;
    const char first = leaf->is == null      ? 'n'
                       : leaf->is == boolean ? 't'
                       : leaf->is <= decimal ? '0'
                       : leaf->is <= bytes   ? '"'
                       : leaf->is == array   ? '['
                                             : '{';
    return begins(read.is, first) || begins_numeric_time(read.is, first);
  });
}

/// Whether some value of a record or map fits the record `read` without a member to spare.
bool may_look_like(const json_step& written, const json_step& read) {
  const auto has_fitting = [](const json_step& in, std::string_view name, const auto& fits) {
    return std::ranges::any_of(in.parts, [&](const json_step::part& each) {
      return (in.is == shape_kind::map || each.name == name) && fits(*each.step);
    });
  };
  const auto is_known = [&](const json_step::part& member) {
    return member.omits_null ||
           has_fitting(read, member.name, [&](const json_step& to) { return may_pass_for(*member.step, to); });
  };
  const auto is_supplied = [&](const json_step::part& member) {
    return !member.fallback.empty() ||
           has_fitting(written, member.name, [&](const json_step& from) { return may_pass_for(from, *member.step); });
  };
  return (written.is == shape_kind::map || std::ranges::all_of(written.parts, is_known)) &&
         std::ranges::all_of(read.parts, is_supplied);
}

void check_objects_differ(const json_step& choice) {
  for (const json_step::part& written : choice.parts) {
    if (written.step->is_excluded || !begins(written.step->is, '{')) continue;
    for (const json_step::part& read : choice.parts) {
      if (&read == &written || read.step->is != shape_kind::record || !may_look_like(*written.step, *read.step))
        continue;
      reject(client_errc::invalid_config, "in JSON, a variant's " + name_of(*written.step->shape) +
                                              " could be taken for " + name_of(*read.step->shape) +
                                              "; give each a required member or an enumerator that the other lacks");
    }
  }
}

/// Whether the schema allows no value of a step, or only the null of an optional.
bool is_useless(const json_step& step) {
  const auto is_null = [](const json_step::part& each) { return each.step->is == shape_kind::null; };
  if (step.is != shape_kind::choice) return step.is_excluded;
  // A choice of a recursive type may not be complete yet.
  return step.parts.size() == step.shape->leaves.size() && !std::ranges::all_of(step.parts, is_null) &&
         std::ranges::all_of(step.parts,
                             [&](const json_step::part& each) { return each.step->is_excluded || is_null(each); });
}

/// The writer's step for the part that is added to `out` next.
const json_step* next_part(const json_step* written, const json_step& out) {
  return written ? written->parts[out.parts.size()].step : nullptr;
}

[[noreturn]] void reject_type(const type_shape& shape, const std::string& where) {
  const type_shape& last = *shape.leaves.back();
  reject(client_errc::invalid_config, "the schema allows no " + std::string(json_type_of(last)) + where);
}

}  // namespace

std::string_view json_type_of(const type_shape& shape) noexcept {
  using enum type_shape::kind;
  if (shape.is <= integer) return shape.is == null ? "null" : shape.is == boolean ? "boolean" : "integer";
  if (shape.is <= bytes) return shape.is <= decimal ? "number" : "string";
  return shape.is == array ? "array" : "object";
}

json_plan::json_plan(const type_shape& root, const registry::registered_schema& source, purpose use,
                     const json_plan* written)
    : use_(use),
      top_(schemas_.add_with_references(source)),
      root_(&compile(root, top_, written ? written->root_ : nullptr, 0)) {
  if (is_useless(*root_)) reject_type(root, {});
  if (use != purpose::writing) return;
  // Only now do recursive types have all their parts.
  for (const auto& [key, step] : steps_) {
    if (step.is == shape_kind::choice && !step.titled_leaf) check_objects_differ(step);
  }
  // Readers would take any other object for the one in the title.
  for (std::size_t at = 0; root_->titled_leaf && at < root.leaves.size(); ++at) {
    if (at != root_->titled_leaf && begins(root.leaves[at]->is, '{'))
      steps_.at({root.leaves[at], top_.schema, nullptr}).is_excluded = true;
  }
}

bool json_plan::excludes(const places& candidates, const type_shape& shape) const {
  if (use_ == purpose::describing || shape.is == shape_kind::choice || allows(candidates, json_type_of(shape)))
    return false;
  if (use_ == purpose::writing) return true;
  const auto is_read = [&](std::string_view type, char first) {
    return allows(candidates, type) && (begins(shape.is, first) || begins_numeric_time(shape.is, first));
  };
  return !is_read("integer", '0') && !is_read("string", '"') && !is_read("array", '[');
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

const json_step& json_plan::compile(const type_shape& shape, place at, const json_step* written, std::size_t depth) {
  // A schema can chain any number of definitions.
  if (++depth > json_depth_max) at = {};
  const auto [known, is_new] = steps_.try_emplace({&shape, at.schema, written});
  json_step& out = known->second;
  if (!is_new) return out;
  const places candidates = alternatives(at);
  out.is = shape.is;
  out.shape = &shape;
  out.is_excluded = excludes(candidates, shape);
  out.has_milliseconds =
      (written && written->has_milliseconds) || std::ranges::any_of(candidates, [](const place& each) {
        return each.schema->text_of("format") == "utc-millisec";
      });
  out.time.means = logic_of(shape);
  out.time.scale = shape.is == shape_kind::date ? 0 : shape.tick % 1'000'000 == 0 ? 3 : shape.tick % 1000 == 0 ? 6 : 9;
  if (shape.is == shape_kind::record) compile_record(out, candidates, written, depth);
  if (shape.is == shape_kind::choice) {
    check_leaves_differ(shape);
    for (const type_shape* const each : shape.leaves)
      out.parts.push_back({&compile(*each, at, next_part(written, out), depth)});
    if (written) out.titled_leaf = written->titled_leaf;
    if (depth == 1 && use_ != purpose::reading) out.titled_leaf = leaf_for_title(shape, candidates);
  }
  if (shape.is == shape_kind::array || shape.is == shape_kind::map) {
    const char* const keyword = shape.is == shape_kind::array ? "items" : "additionalProperties";
    const place owner = describing(candidates, keyword, shape);
    // With these, the keyword is only about the remaining items.
    const bool is_for_all = owner.schema && !owner.schema->find("prefixItems") && !owner.schema->find("properties") &&
                            !owner.schema->find("patternProperties");
    out.parts.push_back(
        {&compile(*shape.parts[0].shape, is_for_all ? inside(owner, owner.schema->find(keyword)) : place(),
                  next_part(written, out), depth)});
  }
  for (const json_step::part& each : out.parts) {
    if (shape.is != shape_kind::choice && is_useless(*each.step))
      reject_type(*each.step->shape,
                  " for " + (each.name.empty() ? "an item" : shape.name + '.' + std::string(each.name)));
  }
  return out;
}

void json_plan::compile_record(json_step& out, const places& candidates, const json_step* written, std::size_t depth) {
  const type_shape& shape = *out.shape;
  if (shape.parts.size() > json_members_max)
    reject(client_errc::invalid_config, shape.name + " has more than " + std::to_string(json_members_max) + " members");
  const place owner = describing(candidates, "properties", shape);
  const auto keyword = [&](const char* name) { return owner.schema ? owner.schema->find(name) : nullptr; };
  const json_value* const others = keyword("additionalProperties");
  const json_value* const required = keyword("required");
  for (const type_shape::part& member : shape.parts) {
    const json_value* const schema = owner.schema ? keyword("properties")->find(member.name) : nullptr;
    const bool is_forbidden = !schema && others && others->raw == "false" && !keyword("patternProperties");
    if (use_ == purpose::reading ? lacks_property(candidates, member.name) : use_ == purpose::writing && is_forbidden)
      reject(client_errc::invalid_config, "the schema has no property for " + shape.name + '.' + member.name);
    const place at = inside(owner, schema);
    const json_value* const fallback = schema ? schema->find("default") : nullptr;
    out.parts.push_back({.step = &compile(*member.shape, at, next_part(written, out), depth),
                         .offset = member.value,
                         .name = member.name,
                         .label = '"' + std::string(member.name) + "\":",
                         .fallback = fallback                    ? fallback->raw
                                     : member.shape->is_optional ? "null"
                                                                 : "",
                         .omits_null = member.shape->is_optional && !allows(alternatives(at), "null") &&
                                       !lists(required, member.name)});
  }
  for (std::size_t at = 0; use_ == purpose::writing && required && at < required->items.size(); ++at) {
    if (!part_named(shape, required->items[at].text))
      reject(client_errc::invalid_config, shape.name + " lacks the required member " + required->items[at].text);
  }
}

}  // namespace kafka::schemas
