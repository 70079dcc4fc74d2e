// SPDX-License-Identifier: Apache-2.0
#include "schemas/typed/json_plan.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "schemas/schema_error.hpp"
#include "schemas/typed/typed_format.hpp"
#include "schemas/typed/unit_change.hpp"

namespace kafka::schemas {
namespace {

using schema_place = json_schema_set::place;

constexpr const char* combinations[] = {"allOf", "anyOf", "oneOf"};
constexpr const char* inclusions[] = {"allOf"};
constexpr const char* choices[] = {"anyOf", "oneOf"};

bool lists(const json_value* list, std::string_view text) {
  return list && (list->text == text || std::ranges::count(list->items, text, &json_value::text) > 0);
}

bool any_has(const std::vector<schema_place>& places, const char* keyword) {
  return std::ranges::any_of(places, [&](const schema_place& each) { return each.schema->find(keyword) != nullptr; });
}

bool any_lists(const std::vector<schema_place>& places, const char* keyword, std::string_view text) {
  return std::ranges::any_of(places, [&](const schema_place& each) { return lists(each.schema->find(keyword), text); });
}

const json_value* property_of(const schema_place& owner, std::string_view name) {
  const json_value* const list = owner.schema->find("properties");
  return list ? list->find(name) : nullptr;
}

/// Whether an object must not have this member. Before 2019, keywords beside a `$ref` forbid nothing.
bool forbids(const schema_place& owner, std::string_view name, json_draft draft) {
  if (draft != json_draft::from_2019 && owner.schema->find("$ref")) return false;
  const json_value* const others = owner.schema->find("additionalProperties");
  return others && others->raw == "false" && !property_of(owner, name) && !owner.schema->find("patternProperties");
}

/// The name of a member or enumerator, or its keyword if the schema has only that.
template <class IsKnown>
std::string_view name_in_schema(const type_shape::part& part, const IsKnown& is_known) {
  return !part.keyword.empty() && !is_known(part.name) && is_known(part.keyword) ? part.keyword : part.name;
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

/// Whether the schema's own `type`, `const` or `enum` excludes null.
bool lists_exclude_null(const json_value& schema) {
  if (const json_value* const types = schema.find("type"); types && !lists(types, "null")) return true;
  if (const json_value* const only = schema.find("const"); only && only->is != json_value::kind::null) return true;
  const json_value* const values = schema.find("enum");
  return values && std::ranges::count(values->items, json_value::kind::null, &json_value::is) == 0;
}

/// The only candidate that has the keyword.
schema_place describing(std::vector<schema_place> candidates, const char* keyword) {
  std::erase_if(candidates, [&](const schema_place& each) { return !each.schema->find(keyword); });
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

/// The one record among the leaves that is named like a title. Without any, a map stands in for several records.
std::optional<std::size_t> leaf_for_title(const type_shape& shape, std::string_view title) {
  if (title.empty()) return std::nullopt;
  const auto is_named = [title](const type_shape* each) { return has_title(*each, title); };
  const auto named = std::ranges::count_if(shape.leaves, is_named);
  auto found = shape.leaves.end();
  if (named == 1) found = std::ranges::find_if(shape.leaves, is_named);
  if (named == 0 && std::ranges::count(shape.leaves, shape_kind::record, &type_shape::is) > 1)
    found = std::ranges::find(shape.leaves, shape_kind::map, &type_shape::is);
  if (found == shape.leaves.end()) return std::nullopt;
  return static_cast<std::size_t>(found - shape.leaves.begin());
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
    return member.when_empty == json_step::if_empty::omit ||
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

void check_required(const type_shape& shape, const std::vector<schema_place>& owners) {
  for (const schema_place& owner : owners) {
    const json_value* const required = owner.schema->find("required");
    if (!required) continue;
    for (const json_value& each : required->items) {
      if (!part_named(shape, each.text))
        reject(client_errc::invalid_config, shape.name + " lacks the required member " + each.text);
    }
  }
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

bool has_title(const type_shape& shape, std::string_view title) {
  if (shape.is != shape_kind::record) return false;
  return shape.given_names.type.empty() ? are_similar_names(title, shape.name) : title == shape.given_names.type;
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

std::string_view json_plan::record_title() const {
  // The root may only refer to the record's definition. A title in an `allOf` is that of a base, and does not count.
  const places referred = reachable(top_, {});
  const auto has_a_title = [](const place& each) { return !each.schema->text_of("title").empty(); };
  const auto titled = std::ranges::find_if(referred, has_a_title);
  if (titled == referred.end()) return {};

  const places candidates = alternatives(top_);
  // If only the record has properties, its alternatives are conditions on it, and not several records.
  const auto has_properties = [](const place& each) { return each.schema->find("properties") != nullptr; };
  const bool is_one_record = any_has(referred, "properties") && std::ranges::count_if(candidates, has_properties) == 1;
  if (!is_one_record && (any_has(candidates, "anyOf") || any_has(candidates, "oneOf"))) return {};
  const auto excludes_objects = [](const place& each) {
    const json_value* const types = each.schema->find("type");
    return types && !lists(types, "object");
  };
  if (std::ranges::any_of(candidates, excludes_objects)) return {};
  return titled->schema->text_of("title");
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
  return reachable(at, combinations);
}

json_plan::places json_plan::included(const place& at) const {
  return reachable(at, inclusions);
}

json_plan::places json_plan::reachable(const place& at, std::span<const char* const> keywords) const {
  places out;
  std::set<const json_value*> seen{nullptr};
  const auto add = [&](const place& one) {
    if (seen.insert(one.schema).second) out.push_back(one);
  };
  add(at);
  for (std::size_t next = 0; next < out.size(); ++next) {
    const place one = out[next];
    try {
      if (const json_value* const target = one.schema->find("$ref")) add(schemas_.resolve(one, target->text));
    } catch (const schema_error&) {
      // A writer's schema that refers to a document on the web still describes the rest of its data.
      if (use_ != purpose::describing) throw;
    }
    for (const char* const keyword : keywords) {
      if (const json_value* const list = one.schema->find(keyword)) {
        for (const json_value& each : list->items) add(schemas_.enter(one, each));
      }
    }
  }
  return out;
}

json_plan::object_rules json_plan::rules_for(const type_shape& shape, const place& at) const {
  object_rules out{included(at)};
  std::set<const json_value*> seen;
  for (const place& each : out.all) seen.insert(each.schema);
  const auto is_named = [&](const place& each) { return has_title(shape, each.schema->text_of("title")); };
  for (std::size_t next = 0; next < out.all.size(); ++next) {
    const place one = out.all[next];
    if (one.schema->find("if") || one.schema->find("not")) out.is_complete = false;
    for (const char* const keyword : choices) {
      const json_value* const list = one.schema->find(keyword);
      if (!list) continue;
      // Beside properties, a choice that does not name this record is about combinations of its members.
      std::vector<places> branches;
      branches.reserve(branches.size() + list->items.size());
      for (const json_value& each : list->items) branches.push_back(alternatives(schemas_.enter(one, each)));
      std::erase_if(branches, [](const places& each) { return !any_has(each, "properties"); });
      if (branches.size() > 1 || any_has(out.all, "properties"))
        std::erase_if(branches, [&](const places& each) { return std::ranges::none_of(each, is_named); });
      if (branches.size() != 1) {
        out.is_complete = false;
        continue;
      }
      for (const place& each : included(branches[0][0])) {
        if (seen.insert(each.schema).second) out.all.push_back(each);
      }
    }
  }
  return out;
}

json_plan::places json_plan::schemas_of_property(const object_rules& rules, std::string_view name) const {
  places out;
  for (const place& owner : rules.all) {
    if (const json_value* const schema = property_of(owner, name)) out.push_back(schemas_.enter(owner, *schema));
  }
  return out;
}

json_step::if_empty json_plan::choose_if_empty(const object_rules& rules, std::string_view name) {
  const places schemas = schemas_of_property(rules, name);
  const bool all_allow_null = std::ranges::all_of(schemas, [&](const place& each) { return allows_null(each, 0); });
  if (any_lists(rules.all, "required", name))
    return all_allow_null ? json_step::if_empty::null : json_step::if_empty::fail;
  const bool is_certain = rules.is_complete && !schemas.empty();
  // A member that is left out would be read as its default.
  const bool has_default = std::ranges::any_of(schemas, [](const place& each) {
    const json_value* const given = each.schema->find("default");
    return given && given->is != json_value::kind::null;
  });
  return all_allow_null && (is_certain || has_default) ? json_step::if_empty::null : json_step::if_empty::omit;
}

bool json_plan::allows_null(const place& at, std::size_t depth) {
  // While a schema is being judged, a reference back to it gets false.
  const auto [known, is_new] = allows_null_.try_emplace(at.schema, false);
  if (!is_new || depth > json_depth_max) return known->second;
  known->second =
      std::ranges::all_of(included(at), [&](const place& each) { return own_keywords_allow_null(each, depth + 1); });
  return known->second;
}

bool json_plan::own_keywords_allow_null(const place& at, std::size_t depth) {
  const json_value& schema = *at.schema;
  if (schema.is != json_value::kind::object) return schema.raw == "true";
  if (lists_exclude_null(schema)) return false;
  const auto is_allowing = [&](const json_value& each) { return allows_null(schemas_.enter(at, each), depth); };
  // Before 2019, keywords beside a `$ref` have no effect.
  const auto is_rejecting = [](const json_value& each) { return !each.find("$ref") && lists_exclude_null(each); };
  if (const json_value* const negated = schema.find("not"); negated && !is_rejecting(*negated)) return false;
  if (const json_value* const condition = schema.find("if")) {
    const json_value* const then = schema.find("then");
    const json_value* const otherwise = schema.find("else");
    if (then && !is_rejecting(*condition) && !is_allowing(*then)) return false;
    if (otherwise && !is_allowing(*otherwise)) return false;
  }
  const auto may_be_allowing = [&](const json_value& each) {
    return allows(alternatives(schemas_.enter(at, each)), "null");
  };
  if (const json_value* const any = schema.find("anyOf"); any && std::ranges::none_of(any->items, is_allowing))
    return false;
  const json_value* const one = schema.find("oneOf");
  return !one ||
         (std::ranges::any_of(one->items, is_allowing) && std::ranges::count_if(one->items, may_be_allowing) == 1);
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
  out.time = time_type_for(logic_of(shape), shape.tick);
  if (shape.is == shape_kind::record) compile_record(out, at, written, depth);
  if (shape.is == shape_kind::enumeration) {
    const auto is_symbol = [&](std::string_view name) { return any_lists(candidates, "enum", name); };
    for (const type_shape::part& each : shape.parts) out.symbols.push_back(name_in_schema(each, is_symbol));
  }
  if (shape.is == shape_kind::choice) {
    check_leaves_differ(shape);
    for (const type_shape* const each : shape.leaves)
      out.parts.push_back({&compile(*each, at, next_part(written, out), depth)});
    if (written) out.titled_leaf = written->titled_leaf;
    if (depth == 1 && use_ != purpose::reading) out.titled_leaf = leaf_for_title(shape, record_title());
  }
  if (shape.is == shape_kind::array || shape.is == shape_kind::map) {
    const char* const keyword = shape.is == shape_kind::array ? "items" : "additionalProperties";
    const place owner = describing(candidates, keyword);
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

void json_plan::compile_record(json_step& out, const place& at, const json_step* written, std::size_t depth) {
  const type_shape& shape = *out.shape;
  if (shape.parts.size() > json_members_max)
    reject(client_errc::invalid_config, shape.name + " has more than " + std::to_string(json_members_max) + " members");
  const places candidates = alternatives(at);
  const object_rules rules = rules_for(shape, at);
  const auto is_property = [&](std::string_view name) {
    const auto has_it = [name](const place& each) { return property_of(each, name) != nullptr; };
    return std::ranges::any_of(candidates, has_it) || any_lists(candidates, "required", name);
  };
  const json_draft draft = draft_of(*top_.schema);
  for (const type_shape::part& member : shape.parts) {
    const std::string_view name = name_in_schema(member, is_property);
    const bool is_forbidden =
        std::ranges::any_of(rules.all, [&](const place& each) { return forbids(each, name, draft); });
    if (use_ == purpose::reading ? lacks_property(candidates, name) : use_ == purpose::writing && is_forbidden)
      reject(client_errc::invalid_config, "the schema has no property for " + shape.name + '.' + member.name);
    const places schemas = schemas_of_property(rules, name);
    const place first = schemas.empty() ? place() : inside(schemas[0], schemas[0].schema);
    json_step::part part{.step = &compile(*member.shape, first, next_part(written, out), depth),
                         .offset = member.value,
                         .name = member.name,
                         .keyword = member.keyword,
                         .label = quoted_name(use_ == purpose::writing ? name : member.name) + ':'};
    if (member.shape->is_optional) {
      part.fallback = "null";
      if (use_ == purpose::writing) part.when_empty = choose_if_empty(rules, name);
    }
    if (const json_value* const given = first.schema ? first.schema->find("default") : nullptr)
      part.fallback = given->raw;
    out.parts.push_back(std::move(part));
  }
  if (use_ == purpose::writing) check_required(shape, rules.all);
}

}  // namespace kafka::schemas
