// SPDX-License-Identifier: Apache-2.0
// The shapes of an application's types, and how the codecs reach the values behind them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <exception>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/type_shape.hpp>

#include "schemas/avro_schema.hpp"
#include "schemas/typed/value_error.hpp"
#include "system/compiler.hpp"

namespace kafka::schemas {

using client::type_shape;
using shape_kind = type_shape::kind;

/// A type and all that it contains. Records and enums get different names.
class shape_set {
 public:
  /// Throws invalid_config if the names that a type gives do not fit its members.
  explicit shape_set(type_shape::describer type);
  shape_set(const shape_set&) = delete;
  shape_set& operator=(const shape_set&) = delete;

  [[nodiscard]] const type_shape& root() const noexcept { return *root_; }
  [[nodiscard]] bool has_name(const std::string& name) const { return names_.contains(name); }

 private:
  const type_shape& add(type_shape::describer type);

  std::map<type_shape::describer, type_shape> shapes_;
  std::set<std::string> names_;
  const type_shape* root_;
};

/// The name of a record or enum, and otherwise that of its kind.
[[nodiscard]] std::string name_of(const type_shape& shape);
[[nodiscard]] inline std::string_view short_name(std::string_view full) noexcept {
  return full.substr(full.rfind('.') + 1);
}
/// Whether the names are equal without their namespaces, letter case, spaces and underscores, as `order_line` and
/// `OrderLine`.
[[nodiscard]] bool are_similar_names(std::string_view left, std::string_view right);
/// A member or an enumerator with this name, or else with this keyword. Null if there is none.
[[nodiscard]] const type_shape::part* part_named(const type_shape& shape, std::string_view name) noexcept;
/// The logical type of Avro that a shape stands for.
[[nodiscard]] avro_type::logic logic_of(const type_shape& shape) noexcept;

template <class T>
[[nodiscard]] KAFKA_ALWAYS_INLINE inline T load(const void* from) noexcept {
  T out;
  std::memcpy(&out, from, sizeof out);
  return out;
}
template <class T>
KAFKA_ALWAYS_INLINE inline void store(void* to, const T& value) noexcept {
  std::memcpy(to, &value, sizeof value);
}

/// For integers, enums and times. An unsigned number above INT64_MAX counts as negative.
[[nodiscard]] inline std::int64_t load_integer(const type_shape& shape, const void* from) noexcept {
  if (shape.size == 8) return load<std::int64_t>(from);
  if (shape.size == 4) return shape.is_signed ? std::int64_t{load<std::int32_t>(from)} : load<std::uint32_t>(from);
  if (shape.size == 2) return shape.is_signed ? std::int64_t{load<std::int16_t>(from)} : load<std::uint16_t>(from);
  return shape.is_signed ? std::int64_t{load<std::int8_t>(from)} : load<std::uint8_t>(from);
}
/// Returns false if the number is out of the type's range, and then stores only its lowest bytes.
inline bool store_integer(const type_shape& shape, void* to, std::int64_t value) noexcept {
  if (shape.size == 8) store(to, value);
  if (shape.size == 4) store(to, static_cast<std::int32_t>(value));
  if (shape.size == 2) store(to, static_cast<std::int16_t>(value));
  if (shape.size == 1) store(to, static_cast<std::int8_t>(value));
  return load_integer(shape, to) == value && (shape.is_signed || value >= 0);
}

/// For strings, bytes, fixed bytes and UUIDs.
[[nodiscard]] inline std::string_view load_bytes(const type_shape& shape, const void* from) {
  if (shape.is == shape_kind::string) return *static_cast<const std::string*>(from);
  std::size_t size = shape.size;
  if (shape.is == shape_kind::bytes) from = shape.inspect(from, size);
  return {static_cast<const char*>(from), size};
}
/// The caller checks the size of fixed bytes.
void store_bytes(const type_shape& shape, void* to, std::string_view bytes);

/// Constructs one of the shape's leaves, and returns it.
inline void* choose_leaf(const type_shape* shape, void* to, std::size_t leaf) {
  while (shape->is == shape_kind::choice) {
    std::size_t index = shape->parts.size() - 1;
    while (static_cast<std::size_t>(shape->parts[index].value) > leaf) --index;
    leaf -= static_cast<std::size_t>(shape->parts[index].value);
    to = shape->prepare(to, index);
    shape = shape->parts[index].shape;
  }
  return to;
}
/// Moves `from` to the leaf that it holds, and returns the leaf's index.
inline std::size_t find_leaf(const type_shape* shape, const void*& from) {
  std::size_t leaf = 0;
  for (std::size_t index = 0; shape->is == shape_kind::choice; shape = shape->parts[index].shape) {
    from = shape->inspect(from, index);
    if (!from) reject_value("the variant has no value");
    leaf += static_cast<std::size_t>(shape->parts[index].value);
  }
  return leaf;
}

/// Of an array or map.
[[nodiscard]] inline std::size_t size_of(const type_shape& shape, const void* from) {
  if (!shape.inspect) return static_cast<const std::vector<bool>*>(from)->size();
  std::size_t size = 0;
  shape.inspect(from, size);
  return size;
}

/// for_each_item and fill_items for a std::vector<bool>, whose items have no address.
void for_each_bit(const void* from, const std::function<void(const void*)>& visit);
bool fill_bits(void* to, std::size_t& at, std::size_t end, const std::function<bool(void*)>& fill);

/// Calls `visit(item)` for each item of an array.
template <class Visit>
KAFKA_ALWAYS_INLINE inline void for_each_item(const type_shape& shape, const void* from, const Visit& visit) {
  if (!shape.inspect) return for_each_bit(from, std::cref(visit));
  std::size_t size = 0;
  const std::size_t stride = shape.parts[0].shape->size;
  const auto* const items = static_cast<const char*>(shape.inspect(from, size));
  for (std::size_t at = 0, end = size; at < end; ++at) {
    try {
      visit(items + at * stride);
    } catch (...) {
      rethrow_inside(at);
    }
  }
}

/// Calls `visit(key, item)` for each entry of a map. An error has the entry's number, because a key is data.
template <class Visit>
void for_each_entry(const type_shape& shape, const void* from, const Visit& visit) {
  struct progress {
    const Visit& call;
    std::size_t at = 0;
    std::exception_ptr thrown = {};
  } state{visit};
  // The loop is the application's code, which may be compiled without exceptions.
  const auto guarded = [](void* context, std::string_view key, const void* item) {
    progress& of = *static_cast<progress*>(context);
    try {
      of.call(key, item);
      ++of.at;
      return true;
    } catch (...) {
      of.thrown = std::current_exception();
      return false;
    }
  };
  shape.visit(from, guarded, &state);
  try {
    if (state.thrown) std::rethrow_exception(state.thrown);
  } catch (...) {
    rethrow_inside(state.at);
  }
}

/// Removes the items of an array from `size` on.
inline void truncate(const type_shape& shape, void* to, std::size_t size) {
  shape.prepare ? void(shape.prepare(to, size)) : static_cast<std::vector<bool>*>(to)->resize(size);
}
/// Makes room in an array for the items from `at` to `end`, and calls `fill(item)` for each, until that returns false.
/// Returns whether it never did. `at` becomes the number of items that are filled.
template <class Fill>
KAFKA_ALWAYS_INLINE inline bool fill_items(const type_shape& shape, void* to, std::size_t& at, std::size_t end,
                                           const Fill& fill) {
  if (!shape.prepare) return fill_bits(to, at, end, std::cref(fill));
  const std::size_t stride = shape.parts[0].shape->size;
  char* const items = static_cast<char*>(shape.prepare(to, end));
  bool goes_on = true;
  std::size_t next = at;
  try {
    for (; goes_on && next < end; ++next) goes_on = fill(items + next * stride);
  } catch (...) {
    rethrow_inside(next);
  }
  at = next;
  return goes_on;
}

/// What an entry of a map allocates besides its value.
inline constexpr std::size_t map_entry_bytes = 64;

/// For serde_format::copy.
void copy_value(const type_shape& shape, const void* from, void* to, error& failure);

}  // namespace kafka::schemas
