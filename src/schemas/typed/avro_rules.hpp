// SPDX-License-Identifier: Apache-2.0
// Which types of Avro fit each other and the application's types, for reading and for writing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "base/syntax/utf8.hpp"
#include "schemas/avro_schema.hpp"
#include "schemas/typed/shapes.hpp"
#include "schemas/typed/unit_change.hpp"

namespace kafka::schemas {

using avro_kind = avro_type::kind;
using avro_logic = avro_type::logic;

/// How the names of records, enums and fixed types are compared.
enum class name_check : std::uint8_t {
  /// As the specification says. The other two are for a schema that follows from a C++ type.
  exact,
  /// By are_similar_names: to choose among several branches, and for the whole value if subjects are named after types.
  similar,
  /// Not at all, because the name of the field or the topic says what it is.
  none,
};

/// What a step converts between.
struct avro_match {
  /// The type of the payload.
  const avro_type* wire;
  /// The type in the application's own schema.
  const avro_type* own;
  const type_shape* shape;
  name_check names;

  /// For a field or an item.
  [[nodiscard]] avro_match inner(const avro_type* in_wire, const avro_type* in_own, const type_shape* part) const {
    return {in_wire, in_own, part, names == name_check::exact ? names : name_check::none};
  }
  /// For a branch of `wire` or `own`.
  [[nodiscard]] name_check names_in_branches() const;
  /// The units of the time in the payload and in the member. 0 if there is none.
  [[nodiscard]] std::int64_t wire_tick() const { return tick_of(*wire) != 0 ? tick_of(*wire) : tick_of(*own); }
  [[nodiscard]] std::int64_t member_tick() const { return shape->tick != 0 ? shape->tick : tick_of(*own); }
};

enum class avro_direction : std::uint8_t { reading, writing };

/// The branches of a union, or else the type alone.
[[nodiscard]] std::vector<const avro_type*> branches_of(const avro_type& type);
[[nodiscard]] inline const avro_type* branch_at(const avro_type& type, std::size_t index) {
  return type.is == avro_kind::choice ? type.branches[index].type : &type;
}
/// The index of the branch of `to` that takes the values of `from`, which is no union. Throws invalid_config if
/// its name fits several equally well.
[[nodiscard]] std::optional<std::size_t> branch_for(const avro_type& from, const avro_type& to, name_check names,
                                                    avro_direction way);
/// Whether the branch of `to` that would take `one`, a branch of `from`, is named more like another branch of `from`.
/// Throws like branch_for.
[[nodiscard]] bool is_outranked(const avro_type& one, const avro_type& from, const avro_type& to, name_check names);
/// Pairs the leaves of a shape with the branches of the application's own type.
struct leaf_pairs {
  /// Throws invalid_config if a branch gets no leaf, or if only the order could pair records or enums.
  leaf_pairs(const type_shape& shape, const avro_type& own);

  /// For each leaf. May be null.
  std::vector<const avro_type*> branches;
  /// The first leaf of each branch.
  std::map<const avro_type*, std::size_t> leaves;
};
/// The index of the field or symbol of `type` that a member or enumerator stands for.
[[nodiscard]] std::optional<std::size_t> index_for(const type_shape::part& part, const avro_type& type);
/// For each field or symbol of `own`, its member or enumerator, or null.
[[nodiscard]] std::vector<const type_shape::part*> parts_for(const type_shape& shape, const avro_type& own);
/// The index of the field or symbol of `in` that is called like `name`, one of `of`. In a schema that follows from a
/// C++ type, a keyword has an underscore.
[[nodiscard]] std::optional<std::size_t> index_like(const std::string& name, const avro_type& of, const avro_type& in,
                                                    name_check names);
/// For each field of `to`, the field of `from` that has its name or one of its aliases, or null.
[[nodiscard]] std::vector<const avro_type::field*> source_fields(const avro_type& from, const avro_type& to,
                                                                 name_check names);
/// For types without a union, which branch_for has matched: whether the member would understand the payload wrongly.
[[nodiscard]] bool changes_meaning(const avro_match& match);
/// Throws invalid_config if a reader that ignores logical types, as Java's does, would get other values than were
/// written.
void check_same_meanings(const avro_type& writer, const avro_type& reader);
/// Throws invalid_config if the whole value moves to another namespace without an alias. Registries allow that, but
/// Java's readers find their class by the writer's full name.
void check_same_namespace(const avro_type& earlier, const avro_type& later);
/// The logical type whose text Debezium writes into a string for a member that is a time. It also ends a date and a
/// time of day with `Z`.
[[nodiscard]] inline avro_type time_text_type_for(const type_shape& member) {
  return time_type_for(logic_of(member), member.tick);
}
/// For errors.
[[nodiscard]] std::string name_of(const avro_type& type);

[[nodiscard]] inline bool is_decimal(const avro_type& type) noexcept {
  return type.means == avro_logic::decimal || type.is_big_decimal;
}

/// is_utf8, but quicker for ASCII.
[[nodiscard]] KAFKA_ALWAYS_INLINE inline bool is_avro_string(std::string_view text) noexcept {
  const char* const data = text.data();
  const std::size_t size = text.size();
  std::uint64_t bits = 0;
  if (size >= 8) {
    bits = load<std::uint64_t>(data + size - 8);
    for (std::size_t at = 0; at + 8 < size; at += 8) bits |= load<std::uint64_t>(data + at);
  } else if (size >= 4) {
    bits = load<std::uint32_t>(data) | load<std::uint32_t>(data + size - 4);
  } else if (size > 0) {
    bits = static_cast<unsigned char>(data[0] | data[size / 2] | data[size - 1]);
  }
  return (bits & 0x8080808080808080U) == 0 || is_utf8(text);
}

/// Owns the steps of a plan, one for each match. A schema can chain any number of types, so steps are filled from a
/// queue instead of by recursion.
template <class Step>
class avro_steps {
 public:
  /// The step is filled later. `field` names it for errors; empty: like the step that is being filled.
  const Step* step_for(const avro_match& match, const std::string& field = {}) {
    const auto [place, is_new] = known_.try_emplace({match.wire, match.own, match.shape, match.names});
    if (is_new) queue_.emplace_back(place->second = &add(), match, field.empty() ? field_ : field);
    return place->second;
  }
  Step& add() { return steps_.emplace_back(); }
  /// Each branch of a union has a step, and all of them need the same pairs.
  const leaf_pairs& pairs_for(const avro_match& match) {
    return pairs_.try_emplace({match.shape, match.own}, *match.shape, *match.own).first->second;
  }

  /// Calls `fill(step, match)` until no step is left, and returns the first.
  template <class Fill>
  const Step& compile(const avro_match& root, const Fill& fill) {
    const Step* const out = step_for(root);
    for (; !queue_.empty(); queue_.pop_front()) {
      field_ = std::get<std::string>(queue_.front());
      try {
        fill(*std::get<Step*>(queue_.front()), std::get<avro_match>(queue_.front()));
      } catch (...) {
        rethrow_inside(field_);
      }
    }
    return *out;
  }

 private:
  std::deque<Step> steps_;
  std::map<std::tuple<const avro_type*, const avro_type*, const type_shape*, name_check>, Step*> known_;
  std::deque<std::tuple<Step*, avro_match, std::string>> queue_;
  std::string field_;
  std::map<std::pair<const type_shape*, const avro_type*>, leaf_pairs> pairs_;
};

}  // namespace kafka::schemas
