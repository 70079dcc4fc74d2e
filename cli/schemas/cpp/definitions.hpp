// SPDX-License-Identifier: Apache-2.0
// The C++ types for an Avro schema: their names, their order, and how a member's type is spelled. All of that depends
// only on a type and on those that it uses, unless names collide, so that the headers of several schemas can share it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "cli/schemas/cpp/source_text.hpp"
#include "schemas/avro_schema.hpp"

namespace kafka::cli {

using schemas::avro_type;

/// The most names that a macro of Boost.Describe takes. Larger variants are nested, because they compile slowly.
inline constexpr std::size_t described_names_max = 52;

/// A struct, an enum, or the alias for a fixed or for an enum that Boost.Describe cannot list.
struct cpp_definition {
  const avro_type* type = nullptr;
  /// `a::b`. Empty for the global namespace.
  std::string space = {};
  std::string name = {};
  /// For each field or symbol.
  std::vector<std::string> members = {};
  cpp_scope member_names = {};
  /// The index of its group, and its own index in that.
  std::size_t group = 0;
  std::size_t position = 0;
  /// Whether it neither is nor contains a recursive type, and so can be copied and compared.
  bool is_plain = true;
};

/// Whether a std::string holds this enum.
[[nodiscard]] bool is_enum_in_string(const avro_type& type);
/// The branches of a union apart from null, in the order of the variant's alternatives.
[[nodiscard]] std::vector<const avro_type*> alternatives_of(const avro_type& choice);
/// `std::chrono::milliseconds`, or another unit. Empty if the type is no time in C++.
[[nodiscard]] std::string duration_of(const avro_type& type);

class cpp_definitions {
 public:
  /// Types that contain each other, or else one type. A member's type comes first, unless it is held by a pointer or a
  /// container.
  using group = std::vector<const avro_type*>;

  /// Unless the root is a struct or an enum, a struct that is named like `wrapper_name` holds it. Throws schema_error.
  cpp_definitions(const avro_type& root, std::string_view wrapper_name);
  cpp_definitions(const cpp_definitions&) = delete;
  cpp_definitions& operator=(const cpp_definitions&) = delete;

  /// Each comes after those that it uses.
  [[nodiscard]] const std::vector<group>& groups() const noexcept { return groups_; }
  [[nodiscard]] const cpp_definition& of(const avro_type& named) const { return definitions_.at(&named); }
  /// The type that carries the schema.
  [[nodiscard]] const cpp_definition& root() const { return of(*root_); }
  /// A new name in the namespace of a struct, for one of its bases.
  [[nodiscard]] std::string add_base_name(const cpp_definition& derived, std::size_t number);

  /// The type as a member of `owner`, or as a part of one. Throws schema_error.
  [[nodiscard]] std::string spelled(const avro_type& type, const cpp_definition& owner) const;
  [[nodiscard]] bool is_plain(const avro_type& type) const;
  /// Whether the type uses one in the group of `owner`, which may be incomplete there.
  [[nodiscard]] bool is_recursive(const avro_type& type, const cpp_definition& owner) const;

 private:
  /// How a type is held: by a member itself, in an optional or variant that is a member, or in a vector or map.
  enum class holder : std::uint8_t { member, choice, container };

  void name_types();
  [[nodiscard]] std::string spelled(const avro_type& type, const cpp_definition& owner, holder in) const;
  [[nodiscard]] std::string spelled_name(const avro_type& type, const cpp_definition& owner, holder in) const;
  [[nodiscard]] std::string spelled_union(const avro_type& type, const cpp_definition& owner, holder in) const;

  /// A record whose only field is the root, if that needs one.
  avro_type wrapper_;
  const avro_type* root_;
  std::vector<group> groups_;
  std::map<const avro_type*, cpp_definition> definitions_;
  /// By the names of namespaces.
  std::map<std::string, cpp_scope> spaces_;
};

}  // namespace kafka::cli
