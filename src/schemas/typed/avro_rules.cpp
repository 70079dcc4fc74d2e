// SPDX-License-Identifier: Apache-2.0
#include "schemas/typed/avro_rules.hpp"

#include <algorithm>
#include <climits>
#include <set>
#include <utility>

#include "schemas/cpp_keywords.hpp"

namespace kafka::schemas {
namespace {

avro_logic meaning_of(const avro_type& type) {
  return type.is_big_decimal ? avro_logic::decimal : type.means;
}

/// Whether `connect.name` makes the type a time of this kind. A timestamp that is a number has no zone in its database,
/// so it may be taken as UTC or as local.
bool is_connect_time(const avro_type& type, avro_logic wanted) {
  if (wanted == avro_logic::local_timestamp && type.connect_tick != 0) wanted = avro_logic::timestamp;
  return type.connect_means != avro_logic::none && type.connect_means == wanted;
}

/// A time of Kafka Connect counts as one only beside a logical time.
avro_logic meaning_beside(const avro_type& type, const avro_type& other) {
  if (type.connect_means == avro_logic::none || !is_time(other)) return meaning_of(type);
  return is_connect_time(type, other.means) ? other.means : type.connect_means;
}

/// Whether the type either has this meaning, or says nothing about its meaning.
bool may_mean(const avro_type& type, avro_logic wanted) {
  if (type.connect_means != avro_logic::none) return is_connect_time(type, wanted);
  return meaning_of(type) == avro_logic::none || meaning_of(type) == wanted;
}

bool is_integer(const avro_type& type) {
  return type.is == avro_kind::int32 || type.is == avro_kind::int64;
}

bool is_text(const avro_type& type) {
  return type.is == avro_kind::bytes || type.is == avro_kind::string;
}

bool is_record_or_enum(const avro_type& type) {
  return type.is == avro_kind::record || type.is == avro_kind::enumeration;
}

bool has_full_name(const avro_type& from, const avro_type& to) {
  // An alias without a dot is in the namespace of its type.
  const std::string space = to.name.substr(0, to.name.rfind('.') + 1);
  const auto is_alias = [&](const std::string& each) {
    return each == from.name || space + each == from.name || each == '.' + from.name;
  };
  return from.name == to.name || std::ranges::any_of(to.aliases, is_alias);
}

/// Grows with the number of similar parts at the ends of two full names. 0 if there are none.
int closeness_of(std::string_view left, std::string_view right) {
  int out = short_name(left) == short_name(right) ? 1 : 0;
  for (; !left.empty() && !right.empty() && are_similar_names(left, right); out += 2) {
    for (std::string_view* const each : {&left, &right})
      each->remove_suffix(std::min(short_name(*each).size() + 1, each->size()));
  }
  return out;
}

bool has_name(const avro_type& from, const avro_type& to, name_check names) {
  if (short_name(from.name) == short_name(to.name) || has_full_name(from, to)) return true;
  if (names == name_check::exact) return false;
  return names == name_check::none || from.is == avro_kind::fixed || are_similar_names(from.name, to.name);
}

/// How well `to` takes the values of `from`; 0 if not at all. As in Java, the same type wins over a promotion.
int rank_of(const avro_type& from, const avro_type& to, name_check names, avro_direction way) {
  const avro_logic source = meaning_beside(from, to);
  const avro_logic target = meaning_beside(to, from);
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
    return 2 + (has_full_name(from, to) ? 2 : 0) + (is_equal ? 1 : 0);
  }
  if (source == target && source != avro_logic::none) return is_derived || is_time(from) || is_time(to) ? 1 : 0;
  const avro_type& wire = way == avro_direction::reading ? from : to;
  const avro_type& own = way == avro_direction::reading ? to : from;
  if (is_derived && wire.is == avro_kind::enumeration) return own.is == avro_kind::string && source == target ? 1 : 0;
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
      return shape.name == own.name ? INT_MAX : 1 + closeness_of(shape.name, own.name);
    default:
      if (is_connect_time(own, logic_of(shape))) return 1;
      return rank_if(is_integer(own) && may_mean(own, logic_of(shape)), shape.tick == tick_of(own));
  }
}

/// Pairs records and enums with the branches that have their full names, without comparing each with each. Returns the
/// branches that are left.
std::vector<const avro_type*> pair_equal_names(const type_shape& shape, const avro_type& own,
                                               std::vector<const avro_type*>& branches) {
  std::vector<const avro_type*> left = branches_of(own);
  for (std::size_t at = 0; own.is == avro_kind::choice && at < branches.size(); ++at) {
    const auto found = own.indexes.find(shape.leaves[at]->name);
    if (found == own.indexes.end() || !left[found->second]) continue;
    if (rank_of(*shape.leaves[at], *left[found->second]) == INT_MAX)
      branches[at] = std::exchange(left[found->second], nullptr);
  }
  std::erase(left, nullptr);
  return left;
}

/// Pairs the leaves that have no branch yet with those that are `left`, the best fit first.
void pair_by_rank(const type_shape& shape, std::vector<const avro_type*>& left,
                  std::vector<const avro_type*>& branches) {
  struct pairing {
    int rank;
    std::size_t leaf;
    const avro_type* branch;
  };
  std::vector<pairing> open;
  for (std::size_t at = 0; at < branches.size(); ++at) {
    if (branches[at]) continue;
    for (const avro_type* const each : left) {
      if (const int rank = rank_of(*shape.leaves[at], *each); rank > 0) open.push_back({rank, at, each});
    }
  }
  while (!open.empty()) {
    const pairing best = *std::ranges::max_element(open, {}, &pairing::rank);
    const auto competes = [&](const pairing& each) { return each.leaf == best.leaf || each.branch == best.branch; };
    const auto ties = [&](const pairing& each) { return competes(each) && each.rank == best.rank; };
    if (is_record_or_enum(*best.branch) && std::ranges::count_if(open, ties) > 1)
      reject(client_errc::invalid_config,
             "the names do not say which alternative is the schema's " + best.branch->name + "; name the types alike");
    branches[best.leaf] = best.branch;
    left.erase(std::ranges::find(left, best.branch));
    // A union that repeats a primitive type has the same branch twice.
    const bool is_left = std::ranges::count(left, best.branch) > 0;
    std::erase_if(open, [&](const pairing& each) { return is_left ? each.leaf == best.leaf : competes(each); });
  }
}

/// A string that has no branch yet holds an enum that is `left`.
void pair_strings_with_enums(const type_shape& shape, std::vector<const avro_type*>& left,
                             std::vector<const avro_type*>& branches) {
  for (std::size_t at = 0; at < branches.size(); ++at) {
    if (branches[at] || shape.leaves[at]->is != shape_kind::string) continue;
    const auto found = std::ranges::find(left, avro_kind::enumeration, &avro_type::is);
    if (found == left.end()) return;
    branches[at] = *found;
    left.erase(found);
  }
}

std::optional<std::size_t> index_of(std::string_view name, const avro_type& type) {
  const auto found = type.indexes.find(name);
  return found == type.indexes.end() ? std::nullopt : std::optional(found->second);
}

/// The branch of `to` that takes the values of `from` by the specification, which ignores logical types. May be null.
const avro_type* plain_branch_for(const avro_type& from, const avro_type& to) {
  const auto rank = [&](const avro_type* each) {
    if (from.is == each->is) return has_full_name(from, *each) ? 3 : has_name(from, *each, name_check::exact) ? 2 : 0;
    const bool is_wider = from.is >= avro_kind::int32 && from.is < each->is && each->is <= avro_kind::float64;
    return is_wider || (is_text(from) && is_text(*each)) ? 1 : 0;
  };
  const std::vector<const avro_type*> branches = branches_of(to);
  const auto best = std::ranges::max_element(branches, {}, rank);
  return best == branches.end() || rank(*best) == 0 ? nullptr : *best;
}

/// What a reader must know to understand a number or bytes. A UUID means the same without its logical type.
std::string unit_of(const avro_type& type) {
  if (type.is_big_decimal) return "big-decimal";
  if (type.means == avro_logic::none || type.means == avro_logic::uuid) return "no logical type";
  const std::string name = name_of(type);
  return name.substr(0, name.find(" (")) +
         (type.scale == 0 ? "" : " with " + std::to_string(type.scale) + " digits after the point");
}

}  // namespace

name_check avro_match::names_in_branches() const {
  const auto has_several = [](const avro_type* type) {
    return type->is == avro_kind::choice && type->branches.size() - type->indexes.count("null") > 1;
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
  // No other branch could fit better than the one with the same full name.
  if (is_record_or_enum(from) && to.is == avro_kind::choice) {
    const std::optional<std::size_t> named = index_of(from.name, to);
    if (named && branch_at(to, *named)->is == from.is) return named;
  }
  const std::vector<const avro_type*> branches = branches_of(to);
  const bool is_named = is_record_or_enum(from) || from.is == avro_kind::fixed;
  std::vector<std::pair<int, int>> ranks;
  ranks.reserve(branches.size());
  for (const avro_type* const each : branches) {
    const int rank = rank_of(from, *each, names, way);
    ranks.emplace_back(rank, is_named && rank > 1 ? closeness_of(from.name, each->name) : 0);
  }
  const auto best = std::ranges::max_element(ranks);
  if (best == ranks.end() || best->first == 0) return std::nullopt;
  if (is_named && best->first > 1 && std::ranges::count(ranks, *best) > 1)
    reject(client_errc::invalid_config,
           from.name + " could be any of " + name_of(to) + "; name the types alike, with their namespaces");
  return static_cast<std::size_t>(best - ranks.begin());
}

bool is_outranked(const avro_type& one, const avro_type& from, const avro_type& to, name_check names) {
  if (names == name_check::exact || !is_record_or_enum(one)) return false;
  const auto target = branch_for(one, to, names, avro_direction::reading);
  const auto back = target ? branch_for(*branch_at(to, *target), from, names, avro_direction::reading) : std::nullopt;
  return back && branch_at(from, *back) != &one;
}

leaf_pairs::leaf_pairs(const type_shape& shape, const avro_type& own) : branches(shape.leaves.size()) {
  std::vector<const avro_type*> left = pair_equal_names(shape, own, branches);
  pair_by_rank(shape, left, branches);
  pair_strings_with_enums(shape, left, branches);
  if (!left.empty())
    reject(client_errc::invalid_config, "the " + name_of(shape) + " cannot hold the schema's " + name_of(*left[0]));
  // Nested choices may have several nulls.
  const auto null = std::ranges::find_if(branches, [](auto each) { return each && each->is == avro_kind::null; });
  for (std::size_t at = 0; at < branches.size(); ++at) {
    if (null != branches.end() && shape.leaves[at]->is == shape_kind::null) branches[at] = *null;
    leaves.emplace(branches[at], at);
  }
}

std::optional<std::size_t> index_for(const type_shape::part& part, const avro_type& type) {
  const std::optional<std::size_t> exact = index_of(part.name, type);
  return exact || part.keyword.empty() ? exact : index_of(part.keyword, type);
}

std::vector<const type_shape::part*> parts_for(const type_shape& shape, const avro_type& own) {
  std::vector<const type_shape::part*> out(own.indexes.size());
  for (const type_shape::part& each : shape.parts) {
    if (const std::optional<std::size_t> at = index_for(each, own)) out[*at] = &each;
  }
  return out;
}

std::optional<std::size_t> index_like(const std::string& name, const avro_type& of, const avro_type& in,
                                      name_check names) {
  const std::optional<std::size_t> exact = index_of(name, in);
  if (exact || names == name_check::exact) return exact;
  const std::string other = is_cpp_keyword(name) ? name + '_' : std::string(keyword_in(name));
  return other.empty() || of.indexes.contains(other) ? std::nullopt : index_of(other, in);
}

std::vector<const avro_type::field*> source_fields(const avro_type& from, const avro_type& to, name_check names) {
  std::vector<const avro_type::field*> out(to.fields.size());
  std::vector<bool> is_taken(from.fields.size());
  const auto take = [&](std::size_t at, std::optional<std::size_t> source) {
    if (out[at] || !source || is_taken[*source]) return;
    is_taken[*source] = true;
    out[at] = &from.fields[*source];
  };
  for (std::size_t at = 0; at < out.size(); ++at) take(at, index_like(to.fields[at].name, to, from, names));
  for (std::size_t at = 0; at < out.size(); ++at) {
    for (const std::string& alias : to.fields[at].aliases) take(at, index_of(alias, from));
  }
  return out;
}

bool changes_meaning(const avro_match& match) {
  const avro_type& wire = *match.wire;
  const avro_type& own = *match.own;
  const avro_logic member = logic_of(*match.shape);
  if (member == avro_logic::decimal) return own.is_big_decimal && !is_decimal(wire);
  if (member != avro_logic::none) return !may_mean(wire, member);
  // Only a member that is a time converts between a timestamp as a number and one as a string.
  if (is_text(wire) != is_text(own) && (is_integer(wire) || is_integer(own))) return true;
  if (wire.connect_means != avro_logic::none && own.connect_means != avro_logic::none)
    return wire.connect_means != own.connect_means;
  return is_decimal(wire) && is_decimal(own) && (wire.scale != own.scale || wire.is_big_decimal != own.is_big_decimal);
}

void check_same_namespace(const avro_type& earlier, const avro_type& later) {
  if (short_name(earlier.name) != short_name(later.name) || has_full_name(earlier, later)) return;
  reject(client_errc::invalid_config,
         earlier.name + " would become " + later.name +
             ", for which Java's readers have no class; set serde_config::schema to one that keeps the latest "
             "version's name, or set use_latest");
}

void check_same_meanings(const avro_type& writer, const avro_type& reader) {
  std::set<std::pair<const avro_type*, const avro_type*>> seen;
  std::deque<std::tuple<const avro_type*, const avro_type*, std::string>> queue{{&writer, &reader, "the value"}};
  for (; !queue.empty(); queue.pop_front()) {
    const auto& [written, read, place] = queue.front();
    for (const avro_type* const from : branches_of(*written)) {
      const avro_type* const to = plain_branch_for(*from, *read);
      if (!to || !seen.emplace(from, to).second) continue;
      if (unit_of(*from) != unit_of(*to)) {
        reject(client_errc::invalid_config,
               place + " would change between " + unit_of(*from) + " and " + unit_of(*to) +
                   ", so that other clients would read wrong values; set serde_config::schema to one that keeps the "
                   "latest version's type, or set use_latest");
      }
      if (to->items) queue.emplace_back(from->items, to->items, place);
      const std::vector<const avro_type::field*> sources = source_fields(*from, *to, name_check::exact);
      for (std::size_t at = 0; at < sources.size(); ++at) {
        if (sources[at])
          queue.emplace_back(sources[at]->type, to->fields[at].type, "field " + to->name + '.' + to->fields[at].name);
      }
    }
  }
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
