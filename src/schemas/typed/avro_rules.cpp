// SPDX-License-Identifier: Apache-2.0
#include "schemas/typed/avro_rules.hpp"

#include <algorithm>

namespace kafka::schemas {
namespace {

avro_logic meaning_of(const avro_type& type) {
  return type.is_big_decimal ? avro_logic::decimal : type.means;
}

bool is_integer(const avro_type& type) {
  return type.is == avro_kind::int32 || type.is == avro_kind::int64;
}

bool is_text(const avro_type& type) {
  return type.is == avro_kind::bytes || type.is == avro_kind::string;
}

bool has_name(const avro_type& from, const avro_type& to, name_check names) {
  // An alias without a dot is in the namespace of its type.
  const std::string space = to.name.substr(0, to.name.rfind('.') + 1);
  const auto is_alias = [&](const std::string& each) {
    return each == from.name || space + each == from.name || each == '.' + from.name;
  };
  if (short_name(from.name) == short_name(to.name) || std::ranges::any_of(to.aliases, is_alias)) return true;
  if (names == name_check::exact) return false;
  return names == name_check::none || from.is == avro_kind::fixed || are_similar_names(from.name, to.name);
}

/// How well `to` takes the values of `from`; 0 if not at all. As in Java, the same type wins over a promotion.
int rank_of(const avro_type& from, const avro_type& to, name_check names, avro_direction way) {
  const avro_logic source = meaning_of(from);
  const avro_logic target = meaning_of(to);
  const bool is_derived = names != name_check::exact;
  const bool is_same_kind = from.is == to.is && from.size == to.size;
  if (source != target) {
    const avro_logic only = source == avro_logic::none ? target : source;
    if (source != avro_logic::none && target != avro_logic::none) return 0;
    // Only a schema that the application has written can vouch for the unit of a plain number.
    if (is_derived && only != avro_logic::uuid) return 0;
    if (!is_same_kind && (only == avro_logic::decimal || !(is_integer(from) ? is_integer(to) : is_text(to)))) return 0;
  }
  if (is_same_kind && has_name(from, to, names)) {
    const bool is_equal = source == target && from.scale == to.scale && from.is_big_decimal == to.is_big_decimal;
    return 2 + (from.name == to.name ? 2 : 0) + (is_equal ? 1 : 0);
  }
  if (source == target && source != avro_logic::none) return is_derived || is_time(to) ? 1 : 0;
  if (is_text(from) && is_text(to)) return 1;
  if (way == avro_direction::writing && is_integer(from)) return is_integer(to) ? 1 : 0;
  return from.is >= avro_kind::int32 && from.is < to.is && to.is <= avro_kind::float64 ? 1 : 0;
}

/// How well a leaf holds the values of a type in the application's own schema; 0 if not at all.
int rank_of(const type_shape& shape, const avro_type& own) {
  const auto rank_if = [&](bool fits, bool is_natural) {
    return !fits ? 0 : is_natural && logic_of(shape) == meaning_of(own) ? 2 : 1;
  };
  switch (shape.is) {
    case shape_kind::null:
      return rank_if(own.is == avro_kind::null, true);
    case shape_kind::boolean:
      return rank_if(own.is == avro_kind::boolean, true);
    case shape_kind::integer:
      return rank_if(is_integer(own), (own.is == avro_kind::int32) == (shape.size + (shape.is_signed ? 0 : 1) <= 4));
    case shape_kind::float32:
      return rank_if(own.is == avro_kind::float32, true);
    case shape_kind::float64:
      return rank_if(own.is == avro_kind::float64, true);
    case shape_kind::decimal:
      return rank_if(is_decimal(own), true);
    case shape_kind::uuid:
      return rank_if(own.is == avro_kind::string || (own.is == avro_kind::fixed && own.size == 16), true);
    case shape_kind::string:
    case shape_kind::bytes:
      return rank_if(is_text(own), (own.is == avro_kind::string) == (shape.is == shape_kind::string));
    case shape_kind::fixed:
      return rank_if(own.is == avro_kind::fixed && own.size == shape.size, true);
    case shape_kind::array:
      return rank_if(own.is == avro_kind::array, true);
    case shape_kind::map:
      return rank_if(own.is == avro_kind::map, true);
    case shape_kind::enumeration:
    case shape_kind::record:
      if (own.is != (shape.is == shape_kind::record ? avro_kind::record : avro_kind::enumeration)) return 0;
      return shape.name == own.name ? 3 : are_similar_names(shape.name, own.name) ? 2 : 1;
    default:
      return rank_if(is_integer(own) && (!is_time(own) || own.means == logic_of(shape)), shape.tick == tick_of(own));
  }
}

}  // namespace

name_check avro_match::names_in_branches() const {
  const auto has_several = [](const avro_type* type) {
    return std::ranges::count_if(type->branches, [](auto each) { return each.type->is != avro_kind::null; }) > 1;
  };
  return names == name_check::none && (has_several(wire) || has_several(own)) ? name_check::similar : names;
}

std::vector<const avro_type*> branches_of(const avro_type& type) {
  if (type.is != avro_kind::choice) return {&type};
  std::vector<const avro_type*> out(type.branches.size());
  std::ranges::transform(type.branches, out.begin(), &avro_type::branch::type);
  return out;
}

std::optional<std::size_t> branch_for(const avro_type& from, const avro_type& to, name_check names,
                                      avro_direction way) {
  const std::vector<const avro_type*> branches = branches_of(to);
  const auto rank = [&](const avro_type* each) { return rank_of(from, *each, names, way); };
  const auto best = std::ranges::max_element(branches, {}, rank);
  if (best == branches.end() || rank(*best) == 0) return std::nullopt;
  return static_cast<std::size_t>(best - branches.begin());
}

std::vector<const avro_type*> branches_of_leaves(const type_shape& shape, const avro_type& own) {
  std::vector<const avro_type*> out(shape.leaves.size());
  std::vector<const avro_type*> left = branches_of(own);
  for (int rank = 3; rank > 0; --rank) {
    for (std::size_t at = 0; at < out.size(); ++at) {
      const auto found = std::ranges::find(left, rank, [&](auto each) { return rank_of(*shape.leaves[at], *each); });
      if (out[at] || found == left.end()) continue;
      out[at] = *found;
      left.erase(found);
    }
  }
  if (!left.empty())
    reject(client_errc::invalid_config, "the " + name_of(shape) + " cannot hold the schema's " + name_of(*left[0]));
  // Nested choices may have several nulls.
  const auto null = std::ranges::find_if(out, [](auto each) { return each && each->is == avro_kind::null; });
  for (std::size_t at = 0; null != out.end() && at < out.size(); ++at) {
    if (shape.leaves[at]->is == shape_kind::null) out[at] = *null;
  }
  return out;
}

std::vector<const avro_type::field*> source_fields(const avro_type& from, const avro_type& to) {
  std::vector<const avro_type::field*> out(to.fields.size());
  std::vector<bool> is_taken(from.fields.size());
  const auto take = [&](std::size_t at, const std::string& name) {
    const auto found = from.indexes.find(name);
    if (out[at] || found == from.indexes.end() || is_taken[found->second]) return;
    is_taken[found->second] = true;
    out[at] = &from.fields[found->second];
  };
  for (std::size_t at = 0; at < out.size(); ++at) take(at, to.fields[at].name);
  for (std::size_t at = 0; at < out.size(); ++at) {
    for (const std::string& alias : to.fields[at].aliases) take(at, alias);
  }
  return out;
}

bool changes_meaning(const avro_match& match) {
  const avro_type& wire = *match.wire;
  const avro_type& own = *match.own;
  const avro_logic member = logic_of(*match.shape);
  if (member == avro_logic::decimal) return own.is_big_decimal && !is_decimal(wire);
  if (member != avro_logic::none) return meaning_of(wire) != avro_logic::none && meaning_of(wire) != member;
  return is_decimal(wire) && is_decimal(own) && (wire.scale != own.scale || wire.is_big_decimal != own.is_big_decimal);
}

std::string name_of(const avro_type& type) {
  // In the order of avro_type::logic.
  constexpr const char* logics[] = {"", "decimal", "uuid", "date", "time", "timestamp", "local timestamp"};
  if (meaning_of(type) != avro_logic::none)
    return logics[static_cast<std::size_t>(meaning_of(type))] + (" (" + type.name + ')');
  if (type.is != avro_kind::choice) return type.name;
  std::string out;
  for (const avro_type::branch& each : type.branches) out += (out.empty() ? "" : " or ") + name_of(*each.type);
  return out;
}

}  // namespace kafka::schemas
