// SPDX-License-Identifier: Apache-2.0
#include "schemas/typed/shapes.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "schemas/cpp_keywords.hpp"
#include "schemas/json_input.hpp"

namespace kafka::schemas {
namespace {

/// `shop.Box_int` for the signature of a function template whose argument is `shop::Box<int>`. Leaves out the scopes
/// that are not plain names, such as anonymous namespaces and functions.
std::string type_name_in(std::string_view signature) {
  const std::size_t named = signature.find("T = ");
  const std::size_t begin = named == std::string_view::npos ? signature.find('<') + 1 : named + 4;
  std::string_view rest = signature.substr(begin, signature.rfind(named == std::string_view::npos ? '>' : ']') - begin);
  for (const std::string_view word : {"struct ", "class ", "enum "}) {
    if (rest.starts_with(word)) rest.remove_prefix(word.size());
  }
  const auto is_in_name = [](char one) {
    return is_upper_case(to_upper(one)) || (one >= '0' && one <= '9') || one == '_';
  };
  std::string out;
  std::string part;
  bool is_plain = true;
  for (int depth = 0; !rest.empty(); rest.remove_prefix(1)) {
    const char one = rest[0];
    depth += one == '<' || one == '(' ? 1 : one == '>' || one == ')' ? -1 : 0;
    if (depth == 0 && rest.starts_with("::")) {
      if (is_plain) out += part + '.';
      part.clear();
      is_plain = true;
      rest.remove_prefix(1);
    } else if (is_in_name(one)) {
      part += one;
    } else {
      is_plain = false;
      if (!part.ends_with('_')) part += '_';
    }
  }
  return out.append(is_plain ? part : trimmed_back(part, "_"));
}

/// Gives the members or enumerators the names that they have in schemas.
void name_parts(type_shape& shape) {
  std::map<std::string_view, type_shape::part*> by_cpp_name;
  for (type_shape::part& each : shape.parts) {
    by_cpp_name[each.name] = &each;
    each.keyword = keyword_in(each.name);
  }
  // Backwards, so that a derived struct overrides its bases.
  const std::vector<registry::schema_names::member>& given = shape.given_names.members;
  for (auto each = given.rbegin(); each != given.rend(); ++each) {
    const auto found = by_cpp_name.find(each->in_cpp);
    if (found == by_cpp_name.end())
      reject(client_errc::invalid_config, "schema_names_of names " + each->in_cpp + ", which " + shape.name + " lacks");
    found->second->name = each->in_schema.c_str();
    found->second->keyword = {};
  }
  std::set<std::string_view> names;
  for (const type_shape::part& each : shape.parts) {
    if (!names.insert(each.name).second && !given.empty())
      reject(client_errc::invalid_config, "schema_names_of gives " + shape.name + " the name " + each.name + " twice");
  }
  for (type_shape::part& each : shape.parts) {
    if (names.contains(each.keyword)) each.keyword = {};
  }
}

/// Returns the most bytes that constructing a leaf allocates.
std::size_t add_leaves(const type_shape& shape, std::vector<const type_shape*>& leaves) {
  if (shape.is != shape_kind::choice) return leaves.push_back(&shape), 0;
  std::size_t bytes = 0;
  for (const type_shape::part& each : shape.parts)
    bytes = std::max(bytes, each.shape->size + add_leaves(*each.shape, leaves));
  return bytes;
}

void copy_part(const type_shape& shape, const void* from, void* to, std::size_t depth) {
  using enum type_shape::kind;
  if (shape.is == string || shape.is == bytes) return store_bytes(shape, to, load_bytes(shape, from));
  if (shape.is < array) return void(shape.is == null ? to : std::memcpy(to, from, shape.size));
  if (shape.is == choice) {
    const std::size_t leaf = find_leaf(&shape, from);
    return copy_part(*shape.leaves[leaf], from, choose_leaf(&shape, to, leaf), depth);
  }
  check_json_depth(++depth);  // the higher of the formats' limits
  if (shape.is == record) {
    for (const type_shape::part& each : shape.parts)
      copy_part(*each.shape, static_cast<const char*>(from) + each.value, static_cast<char*>(to) + each.value, depth);
    return;
  }
  const type_shape& items = *shape.parts[0].shape;
  truncate(shape, to, 0);
  if (shape.is == map) {
    return for_each_entry(shape, from, [&](std::string_view key, const void* item) {
      copy_part(items, item, shape.insert(to, key), depth);
    });
  }
  std::size_t size = 0;
  for_each_item(shape, from, [&](const void* item) {
    fill_items(shape, to, size, size + 1, [&](void* copy) { return copy_part(items, item, copy, depth), true; });
  });
}

}  // namespace

shape_set::shape_set(type_shape::describer type) : root_(&add(type)) {
  // Only now do recursive types have all their parts.
  for (auto& [describer, shape] : shapes_) shape.leaf_bytes = add_leaves(shape, shape.leaves);
  for (auto& [describer, shape] : shapes_) {
    for (std::size_t at = 1; shape.is == shape_kind::choice && at < shape.parts.size(); ++at)
      shape.parts[at].value = shape.parts[at - 1].value + std::ssize(shape.parts[at - 1].shape->leaves);
  }
}

const type_shape& shape_set::add(type_shape::describer type) {
  const auto [place, is_new] = shapes_.try_emplace(type);
  type_shape& out = place->second;
  if (!is_new) return out;
  type(out);
  if (!out.name.empty()) {
    out.name = out.given_names.type.empty() ? type_name_in(out.name) : out.given_names.type;
    while (!names_.insert(out.name).second) out.name += '_';
    name_parts(out);
  }
  for (type_shape::part& each : out.parts) each.shape = each.describe ? &add(each.describe) : nullptr;
  return out;
}

std::string name_of(const type_shape& shape) {
  // In the order of type_shape::kind.
  constexpr const char* names[] = {"monostate", "bool",     "integer",  "double",   "float",
                                   "decimal",   "sys_days", "duration", "sys_time", "local_time",
                                   "uuid",      "",         "string",   "array",    "vector of bytes",
                                   "vector",    "",         "map",      "variant"};
  if (shape.is_optional) return "optional " + name_of(*shape.parts[1].shape);
  return shape.name.empty() ? names[static_cast<std::size_t>(shape.is)] : shape.name;
}

bool are_similar_names(std::string_view left, std::string_view right) {
  const auto letters = [](std::string_view name) {
    std::string out = to_lower(short_name(name));
    std::erase_if(out, [](char one) { return one == '_' || one == ' '; });
    return out;
  };
  return letters(left) == letters(right);
}

const type_shape::part* part_named(const type_shape& shape, std::string_view name) noexcept {
  const auto found = std::ranges::find_if(shape.parts, [&](const type_shape::part& each) {
    return each.name == name || (!each.keyword.empty() && each.keyword == name);
  });
  return found == shape.parts.end() ? nullptr : &*found;
}

avro_type::logic logic_of(const type_shape& shape) noexcept {
  using enum avro_type::logic;
  // In the order of type_shape::kind.
  constexpr avro_type::logic logics[] = {decimal, date, time, timestamp, local_timestamp, uuid};
  const auto at = static_cast<std::size_t>(shape.is) - static_cast<std::size_t>(shape_kind::decimal);
  return at < std::size(logics) ? logics[at] : none;
}

void store_bytes(const type_shape& shape, void* to, std::string_view bytes) {
  if (shape.is == shape_kind::string) return void(static_cast<std::string*>(to)->assign(bytes));
  std::ranges::copy(bytes, static_cast<char*>(shape.is == shape_kind::bytes ? shape.prepare(to, bytes.size()) : to));
}

void for_each_bit(const void* from, const std::function<void(const void*)>& visit) {
  for (const bool bit : *static_cast<const std::vector<bool>*>(from)) visit(&bit);
}

bool fill_bits(void* to, std::size_t& at, std::size_t end, const std::function<bool(void*)>& fill) {
  std::vector<bool>& bits = *static_cast<std::vector<bool>*>(to);
  bits.resize(end);
  bool goes_on = true;
  for (bool bit = false; goes_on && at < end; bits[at++] = bit) goes_on = fill(&bit);
  return goes_on;
}

void copy_value(const type_shape& shape, const void* from, void* to, error& failure) {
  try {
    copy_part(shape, from, to, 0);
  } catch (...) {
    failure = caught_error(client_errc::invalid_argument, "writing " + name_of(shape));
  }
}

}  // namespace kafka::schemas
