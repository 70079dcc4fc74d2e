// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include <kafka/registry.hpp>

#include "schemas/json_value.hpp"

namespace kafka::schemas {

/// Before 2019, `$ref` replaces the other keywords of its object.
enum class json_draft : std::uint8_t { four, six_or_seven, from_2019 };

/// Draft 7 if the document has no `$schema`.
[[nodiscard]] json_draft draft_of(const json_value& document) noexcept;

/// A JSON Schema and its references, in which `$ref` finds its targets. Nothing is downloaded.
class json_schema_set {
 public:
  /// A schema with the document or embedded resource that it is in, against which its references are resolved.
  struct place {
    const json_value* schema = nullptr;
    const json_value* resource = nullptr;
  };

  json_schema_set() = default;
  json_schema_set(const json_schema_set&) = delete;
  json_schema_set& operator=(const json_schema_set&) = delete;

  /// `name` is how other documents refer to this one. Throws schema_error.
  place add(const std::string& name, std::string text);
  /// Adds a schema and its dependencies. The name of a reference applies to the document that lists it, so two
  /// documents can use one name for different schemas. Throws schema_error.
  place add_with_references(const registry::registered_schema& source);
  /// The place of a schema that is directly or indirectly inside `outer`.
  [[nodiscard]] place enter(const place& outer, const json_value& schema) const;
  /// Throws schema_error if there is no such schema, or if several different ones have that name.
  [[nodiscard]] place resolve(const place& from, std::string_view reference) const;

  /// Calls `visit` for each `$ref` in or below a schema, with its place.
  void for_each_reference(const place& in, const std::function<void(const place&, const std::string&)>& visit) const;

 private:
  struct resource_facts {
    std::string uri;
    const json_value* document = nullptr;
  };
  /// A name that is valid in one document or resource.
  using local_names = std::map<std::pair<const json_value*, std::string>, const json_value*>;

  void index(const json_value& value, const json_value* resource, json_draft draft);
  void name_resource(const json_value& resource, const std::string& uri);
  /// Null if there is none.
  [[nodiscard]] const json_value* find_resource(const json_value* from, std::string_view reference) const;

  std::deque<std::string> texts_;
  std::deque<json_value> documents_;
  std::map<const json_value*, resource_facts> resources_;
  /// Null for a URI that different schemas have.
  std::map<std::string, const json_value*, std::less<>> by_uri_;
  /// By document and URI.
  local_names own_resources_;
  /// By document and the name that it lists.
  local_names references_;
  local_names anchors_;
};

}  // namespace kafka::schemas
