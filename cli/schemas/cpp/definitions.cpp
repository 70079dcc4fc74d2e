// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/cpp/definitions.hpp"

#include <algorithm>
#include <set>
#include <span>
#include <utility>

#include "base/syntax/characters.hpp"
#include "base/syntax/words.hpp"
#include "base/text.hpp"
#include "schemas/schema_error.hpp"
#include "schemas/typed/unit_change.hpp"

namespace kafka::cli {
namespace {

using avro_kind = avro_type::kind;
using avro_logic = avro_type::logic;

bool has_definition(const avro_type& type) {
  if (type.is == avro_kind::fixed) return type.means == avro_logic::none;
  return type.is == avro_kind::record || type.is == avro_kind::enumeration;
}

/// Adds the type if it has a definition, and otherwise those of its items and branches.
void add_defined_types(const avro_type& type, std::vector<const avro_type*>& out) {
  if (has_definition(type)) out.push_back(&type);
  if (type.items) add_defined_types(*type.items, out);
  for (const avro_type::branch& each : type.branches) add_defined_types(*each.type, out);
}

std::vector<const avro_type*> defined_types_in(const avro_type& type) {
  std::vector<const avro_type*> out;
  add_defined_types(type, out);
  return out;
}

void check_chain_length(std::size_t length) {
  constexpr std::size_t length_max = 1000;
  if (length > length_max)
    throw schemas::schema_error("the schema's types are nested more than " + std::to_string(length_max) + " deep");
}

/// Finds the groups of types that contain each other, by Tarjan's algorithm for strongly connected components.
class group_finder {
 public:
  explicit group_finder(const avro_type& root) { visit(root, 0); }

  std::vector<cpp_definitions::group> groups;

 private:
  /// Returns the lowest place in `open_` that the type reaches.
  std::size_t visit(const avro_type& type, std::size_t depth) {
    const std::size_t own = open_.size();
    const auto [known, is_new] = places_.try_emplace(&type, own);
    if (!is_new) return known->second;
    check_chain_length(depth);
    open_.push_back(&type);
    std::size_t lowest = own;
    for (const avro_type::field& field : type.fields) {
      for (const avro_type* const used : defined_types_in(*field.type))
        lowest = std::min(lowest, visit(*used, depth + 1));
    }
    if (lowest < own) return lowest;
    groups.emplace_back(open_.begin() + static_cast<std::ptrdiff_t>(own), open_.end());
    open_.resize(own);
    for (const avro_type* const each : groups.back()) places_[each] = SIZE_MAX;
    return SIZE_MAX;
  }

  std::vector<const avro_type*> open_;
  /// The place of each type in `open_`. SIZE_MAX once it has its group.
  std::map<const avro_type*, std::size_t> places_;
};

/// Moves a type from `left` to `out`, after the records that are its members.
void place_after_members(const avro_type& type, std::set<const avro_type*>& left, cpp_definitions::group& out,
                         std::size_t depth) {
  if (left.erase(&type) == 0) return;
  check_chain_length(depth);
  for (const avro_type::field& each : type.fields) place_after_members(*each.type, left, out, depth + 1);
  out.push_back(&type);
}

/// The order is the same whichever type of the group a schema begins with.
cpp_definitions::group ordered_group(cpp_definitions::group types) {
  std::ranges::sort(types, {}, &avro_type::name);
  std::set<const avro_type*> left(types.begin(), types.end());
  cpp_definitions::group out;
  for (const avro_type* const each : types) place_after_members(*each, left, out, 0);
  return out;
}

/// With its last dot. Empty if there is none.
std::string_view namespace_of(std::string_view full_name) {
  return full_name.substr(0, full_name.rfind('.') + 1);
}

/// `CustomersValue` for `customers-value`.
std::string in_camel_case(std::string_view name) {
  std::string out;
  bool begins_word = true;
  for (const char one : name) {
    if (is_alphanumeric(one)) out += begins_word ? to_upper(one) : one;
    begins_word = !is_alphanumeric(one);
  }
  return out.empty() ? "Value" : out;
}

cpp_place place_in(const std::string& space) {
  return space.empty() ? cpp_place::global : cpp_place::in_namespace;
}

std::string spelled_time(const avro_type& type) {
  const avro_logic means = type.means == avro_logic::none ? type.connect_means : type.means;
  if (means == avro_logic::date) return "std::chrono::sys_days";
  if (means == avro_logic::time) return duration_of(type);
  return (means == avro_logic::timestamp ? "std::chrono::sys_time<" : "std::chrono::local_time<") + duration_of(type) +
         '>';
}

std::string variant_of(std::vector<std::string> alternatives) {
  if (alternatives.size() == 1) return std::move(alternatives[0]);
  std::vector<std::string> variants;
  for (std::span<const std::string> rest = alternatives; !rest.empty();) {
    const std::span<const std::string> some = rest.first(std::min(rest.size(), described_names_max));
    variants.push_back("std::variant<" + join_list(some, ", ") + '>');
    rest = rest.subspan(some.size());
  }
  return variant_of(std::move(variants));
}

}  // namespace

bool is_enum_in_string(const avro_type& type) {
  return type.is == avro_kind::enumeration && (type.symbols.empty() || type.symbols.size() > described_names_max);
}

std::vector<const avro_type*> alternatives_of(const avro_type& choice) {
  std::vector<const avro_type*> out;
  std::vector<const avro_type*> enums_in_strings;
  for (const avro_type::branch& each : choice.branches) {
    if (is_enum_in_string(*each.type)) {
      enums_in_strings.push_back(each.type);
    } else if (each.type->is != avro_kind::null) {
      out.push_back(each.type);
    }
  }
  // These come last, because avro_serde gives the first std::string to the schema's string.
  out.insert(out.end(), enums_in_strings.begin(), enums_in_strings.end());
  return out;
}

std::string duration_of(const avro_type& type) {
  const std::int64_t tick = schemas::tick_of(type);
  if (tick == 0) return {};
  if (tick == schemas::day_nanoseconds) return "std::chrono::days";
  if (tick == 1) return "std::chrono::nanoseconds";
  return tick == 1000 ? "std::chrono::microseconds" : "std::chrono::milliseconds";
}

cpp_definitions::cpp_definitions(const avro_type& root, std::string_view wrapper_name) : root_(&root) {
  const bool is_class = root.is == avro_kind::record || (root.is == avro_kind::enumeration && !is_enum_in_string(root));
  if (!is_class) {
    const std::vector<const avro_type*> inside = defined_types_in(root);
    const std::string space(inside.empty() ? std::string_view() : namespace_of(inside[0]->name));
    wrapper_ = {.is = avro_kind::record,
                .name = space + in_camel_case(wrapper_name),
                .fields = {{.name = "value", .type = &root}},
                .doc = "The schema is not a record, so this struct holds its value."};
    root_ = &wrapper_;
  }
  group_finder found(*root_);
  for (group& unordered : found.groups) {
    const group& types = groups_.emplace_back(ordered_group(std::move(unordered)));
    for (std::size_t at = 0; at < types.size(); ++at)
      definitions_[types[at]] = {.type = types[at], .group = groups_.size() - 1, .position = at};
    for (const avro_type* const each : types) {
      cpp_definition& own = definitions_.at(each);
      own.is_plain = std::ranges::all_of(each->fields, [&](const avro_type::field& field) {
        return !is_recursive(*field.type, own) && is_plain(*field.type);
      });
    }
  }
  name_types();
}

void cpp_definitions::name_types() {
  std::set<std::string_view> full_names;
  for (const auto& [type, definition] : definitions_) full_names.insert(type->name);
  std::map<std::string, std::vector<cpp_definition*>> by_space;
  for (const group& types : groups_) {
    for (const avro_type* const type : types) {
      cpp_definition& each = definitions_.at(type);
      std::string in_avro;
      for (const std::string& part : words_of(namespace_of(type->name), ".")) {
        in_avro += (in_avro.empty() ? "" : ".") + part;
        std::string identifier = cpp_identifier(part, place_in(each.space));
        // C++ cannot have both a type and a namespace with one name.
        if (full_names.contains(in_avro)) identifier += '_';
        if (!spaces_[each.space].has(identifier)) spaces_[each.space].add(identifier);
        each.space += (each.space.empty() ? "" : "::") + identifier;
      }
      by_space[each.space].push_back(&each);
    }
  }
  for (const auto& [space, definitions] : by_space) {
    std::vector<std::string_view> names;
    names.reserve(definitions.size());
    for (const cpp_definition* const each : definitions)
      names.push_back(std::string_view(each->type->name).substr(namespace_of(each->type->name).size()));
    std::vector<std::string> identifiers = spaces_[space].add_all(names, place_in(space));
    for (std::size_t at = 0; at < definitions.size(); ++at) definitions[at]->name = std::move(identifiers[at]);
  }
  for (auto& [type, each] : definitions_) {
    std::vector<std::string_view> names(type->symbols.begin(), type->symbols.end());
    for (const avro_type::field& field : type->fields) names.emplace_back(field.name);
    // `Order::Order` would be a constructor.
    if (type->is == avro_kind::record) each.member_names.add(each.name);
    each.members = each.member_names.add_all(names, cpp_place::member);
  }
}

std::string cpp_definitions::add_base_name(const cpp_definition& derived, std::size_t number) {
  const std::string wanted = derived.name + "Part" + std::to_string(number);
  std::string out = spaces_[derived.space].add(wanted);
  while (derived.member_names.has(out)) out = spaces_[derived.space].add(wanted);
  return out;
}

bool cpp_definitions::is_plain(const avro_type& type) const {
  return std::ranges::all_of(defined_types_in(type), [&](const avro_type* each) { return of(*each).is_plain; });
}

bool cpp_definitions::is_recursive(const avro_type& type, const cpp_definition& owner) const {
  return std::ranges::any_of(defined_types_in(type),
                             [&](const avro_type* each) { return of(*each).group == owner.group; });
}

std::string cpp_definitions::spelled(const avro_type& type, const cpp_definition& owner) const {
  return spelled(type, owner, holder::member);
}

std::string cpp_definitions::spelled(const avro_type& type, const cpp_definition& owner, holder in) const {
  // A schema's namespace may have a part that is called kafka.
  if (type.means == avro_logic::decimal || type.is_big_decimal) return "::kafka::decimal";
  if (type.means == avro_logic::uuid) return "::kafka::uuid";
  if (schemas::tick_of(type) != 0) return spelled_time(type);
  switch (type.is) {
    case avro_kind::null:
      return "std::monostate";
    case avro_kind::boolean:
      return "bool";
    case avro_kind::int32:
      return "std::int32_t";
    case avro_kind::int64:
      return "std::int64_t";
    case avro_kind::float32:
      return "float";
    case avro_kind::float64:
      return "double";
    case avro_kind::bytes:
      return "std::vector<std::uint8_t>";
    case avro_kind::string:
      return "std::string";
    case avro_kind::array:
      return "std::vector<" + spelled(*type.items, owner, holder::container) + '>';
    case avro_kind::map:
      return "std::map<std::string, " + spelled(*type.items, owner, holder::container) + '>';
    case avro_kind::choice:
      return spelled_union(type, owner, in == holder::member ? holder::choice : in);
    case avro_kind::record:
    case avro_kind::enumeration:
    case avro_kind::fixed:
      break;
  }
  return spelled_name(type, owner, in);
}

std::string cpp_definitions::spelled_name(const avro_type& type, const cpp_definition& owner, holder in) const {
  const cpp_definition& used = of(type);
  std::string out = used.name;
  if (used.space != owner.space || (&used != &owner && owner.member_names.has(used.name)))
    out.insert(0, used.space.empty() ? "::" : "::" + used.space + "::");
  if (used.group != owner.group || in == holder::container) return out;
  const bool is_complete = in == holder::member && used.position < owner.position;
  return is_complete ? out : "std::unique_ptr<" + out + '>';
}

std::string cpp_definitions::spelled_union(const avro_type& type, const cpp_definition& owner, holder in) const {
  std::vector<std::string> alternatives;
  for (const avro_type* const each : alternatives_of(type)) alternatives.push_back(spelled(*each, owner, in));
  if (alternatives.empty()) return "std::monostate";
  const std::string out = variant_of(std::move(alternatives));
  const bool needs_null = type.indexes.contains("null") && !out.starts_with("std::unique_ptr<");
  return needs_null ? "std::optional<" + out + '>' : out;
}

}  // namespace kafka::cli
