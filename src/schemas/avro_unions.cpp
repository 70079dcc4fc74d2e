// SPDX-License-Identifier: Apache-2.0
#include "schemas/avro_unions.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include "schemas/avro_logical.hpp"
#include "schemas/avro_scalars.hpp"

namespace kafka::schemas {
namespace {

// A rank says how well a value fits a type, and is 0 if it does not fit. Of equal ranks, the first branch wins.

int rank_of_number(const avro_type& type, const json_value& value) {
  using enum avro_type::kind;
  if (type.is == int32 || type.is == int64) {
    if (!avro_integer_of(type, value)) return 0;
    if (value.raw.find_first_of(".eE") != std::string_view::npos) return 1;
    return is_time(type) ? 5 : 6;
  }
  if (type.means == avro_type::logic::decimal || type.is_big_decimal) return avro_bytes_of(type, value) ? 4 : 0;
  if (type.is == float32 || type.is == float64) return !avro_real_of(type, value) ? 0 : type.is == float64 ? 3 : 2;
  return 0;
}

int rank_of_string(const avro_type& type, const json_value& value) {
  using enum avro_type::kind;
  if (is_time(type)) return avro_integer_of(type, value) ? 6 : 0;
  if (type.is == enumeration) return type.indexes.contains(value.text) ? 5 : 0;
  if (type.is == string) return type.means == avro_type::logic::none || parse_avro_uuid(value.text) ? 4 : 0;
  if (type.is == bytes || type.is == fixed)
    return !avro_bytes_of(type, value) ? 0 : type.means != avro_type::logic::none ? 3 : 1;
  return (type.is == float32 || type.is == float64) && avro_real_of(type, value) ? 2 : 0;
}

int rank_of_object(const avro_type& type, const json_value& value) {
  if (type.is != avro_type::kind::record) return type.is == avro_type::kind::map ? 1 : 0;
  auto missing = std::ranges::count(type.fields, nullptr, &avro_type::field::default_value);
  for (const json_value& member : value.items) {
    const auto found = type.indexes.find(member.name);
    if (found == type.indexes.end()) return 0;
    if (!type.fields[found->second].default_value) --missing;
  }
  return missing > 0 ? 0 : value.items.size() == type.fields.size() ? 3 : 2;
}

int rank_of(const avro_type& type, const json_value& value) {
  switch (value.is) {
    case json_value::kind::null:
      return type.is == avro_type::kind::null ? 1 : 0;
    case json_value::kind::boolean:
      return type.is == avro_type::kind::boolean ? 1 : 0;
    case json_value::kind::array:
      return type.is == avro_type::kind::array ? 1 : 0;
    case json_value::kind::number:
      return rank_of_number(type, value);
    case json_value::kind::string:
      return rank_of_string(type, value);
    case json_value::kind::object:
      break;
  }
  return rank_of_object(type, value);
}

/// The only branch apart from null, or else the record that has the most of the value's members.
std::optional<chosen_branch> closest_branch(const avro_type& choice, const json_value& value) {
  const bool has_one = choice.branches.size() - choice.indexes.count("null") == 1;
  std::optional<chosen_branch> out;
  std::ptrdiff_t most = 0;
  for (std::size_t at = 0; at < choice.branches.size(); ++at) {
    const avro_type& type = *choice.branches[at].type;
    if (has_one && type.is != avro_type::kind::null) return chosen_branch{at, &value};
    const auto count =
        std::ranges::count_if(value.items, [&](const json_value& one) { return type.indexes.contains(one.name); });
    if (type.is != avro_type::kind::record || count <= most) continue;
    out = {at, &value};
    most = count;
  }
  return out;
}

bool is_plain_number(const avro_type& type) noexcept {
  return type.is >= avro_type::kind::int32 && type.is <= avro_type::kind::float64 && !is_time(type);
}

bool is_plain_text(const avro_type& type) noexcept {
  return type.is == avro_type::kind::string || type.is == avro_type::kind::enumeration;
}

/// Whether the type is shown as a number or a string.
bool is_number_or_text(const avro_type& type) noexcept {
  using enum avro_type::kind;
  return (type.is >= int32 && type.is <= string) || type.is == enumeration || type.is == fixed;
}

std::vector<std::string_view> field_names_of(const avro_type& record) {
  std::vector<std::string_view> out;
  out.reserve(record.indexes.size());
  for (const auto& [name, index] : record.indexes) out.emplace_back(name);
  return out;
}

}  // namespace

std::optional<chosen_branch> choose_branch(const avro_type& choice, const json_value& value) {
  std::optional<chosen_branch> wrapped;
  if (value.is == json_value::kind::object && value.items.size() == 1) {
    const json_value& inner = value.items.front();
    if (const auto named = choice.indexes.find(inner.name); named != choice.indexes.end()) {
      wrapped = {named->second, &inner};
      if (rank_of(*choice.branches[named->second].type, inner) > 0) return wrapped;
    }
  }
  std::optional<chosen_branch> best;
  int best_rank = 0;
  for (std::size_t at = 0; at < choice.branches.size(); ++at) {
    const avro_type& type = *choice.branches[at].type;
    if (const int rank = rank_of(type, value); rank > best_rank) {
      best = {at, &value};
      best_rank = rank;
    } else if (best && rank == best_rank && type.is == avro_type::kind::record) {
      best->is_ambiguous = true;
    }
  }
  return best ? best : wrapped ? wrapped : closest_branch(choice, value);
}

void choose_displays(avro_type& choice) {
  using enum avro_type::display;
  const auto scalars =
      std::ranges::count_if(choice.branches, [](const auto& one) { return is_number_or_text(*one.type); });
  const auto is_record = [](const avro_type::branch& one) { return one.type->is == avro_type::kind::record; };
  const bool has_several_records = std::ranges::count_if(choice.branches, is_record) > 1;
  std::map<std::vector<std::string_view>, int> shapes;
  for (const avro_type::branch& each : choice.branches) {
    if (has_several_records && is_record(each)) ++shapes[field_names_of(*each.type)];
  }
  for (avro_type::branch& each : choice.branches) {
    const avro_type& type = *each.type;
    if (is_record(each)) {
      const bool looks_wrapped = type.fields.size() == 1 && choice.indexes.contains(type.fields.front().name);
      each.shown = looks_wrapped || (has_several_records && shapes[field_names_of(type)] > 1) ? wrapped : plain;
    } else if (type.is == avro_type::kind::map || (scalars > 1 && is_number_or_text(type))) {
      each.shown = checked;
    }
  }
}

bool needs_wrapping(const avro_type& choice, std::size_t index, std::string_view json, bool keeps_branches) {
  const avro_type& type = *choice.branches[index].type;
  const auto any_branch = [&](auto&& is) {
    return std::ranges::any_of(choice.branches, [&](const auto& one) { return is(*one.type); });
  };
  // The usual unions are decided without parsing.
  if (type.is == avro_type::kind::map) {
    const std::string_view first_key = json.substr(2, json.find("\":") - 2);
    if (!choice.indexes.contains(first_key) &&
        !any_branch([](const avro_type& one) { return one.is == avro_type::kind::record; }))
      return false;
  } else if (!keeps_branches && (is_plain_text(type) || (is_plain_number(type) && json.front() != '"')) &&
             !any_branch(
                 [](const avro_type& one) { return one.means != avro_type::logic::none || one.is_big_decimal; })) {
    return false;
  }
  const json_value value = parse_json(json);
  const auto chosen = choose_branch(choice, value);
  if (!chosen || chosen->value != &value) return true;
  const avro_type& taken = *choice.branches[chosen->index].type;
  const bool is_equal =
      (is_plain_number(taken) && is_plain_number(type)) || (is_plain_text(taken) && is_plain_text(type));
  return &taken != &type && (keeps_branches || !is_equal);
}

}  // namespace kafka::schemas
