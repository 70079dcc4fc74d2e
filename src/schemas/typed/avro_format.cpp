// SPDX-License-Identifier: Apache-2.0
// The serde_format of Avro, and the schema that follows from a C++ type.
#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include <kafka/type_shape.hpp>

#include "schemas/schema_error.hpp"
#include "schemas/typed/avro_plans.hpp"
#include "schemas/typed/typed_format.hpp"

namespace kafka::schemas {
namespace {

/// `defined` has the names of the types that came before. A type without a namespace gets `outer`, the outermost one
/// around it, because a name without a dot would be looked up in the namespace of each record that uses it.
std::string derive_avro(const type_shape& shape, const shape_set& all, const std::string& outer,
                        std::set<std::string>& defined) {
  using enum type_shape::kind;
  const auto logical = [](const std::string& base, const std::string& name) {
    return R"({"type":")" + base + R"(","logicalType":")" + name + "\"}";
  };
  const std::string unit = shape.tick % 1'000'000 == 0 ? "-millis" : shape.tick % 1000 == 0 ? "-micros" : "-nanos";
  std::string name = shape.is == fixed ? "fixed" + std::to_string(shape.size) : shape.name;
  if (!name.empty() && !outer.empty() && name.find('.') == std::string::npos) {
    name.insert(0, outer + '.');
    while (all.has_name(name)) name += '_';
  }
  if (!name.empty() && !defined.insert(name).second) return quoted_name(name);
  const std::string last(short_name(name));
  const std::string space = name.substr(0, std::max(name.size() - last.size(), std::size_t{1}) - 1);
  const std::string head = R"({"name":)" + quoted_name(last) + R"(,"namespace":)" + quoted_name(space) + R"(,"type":)";
  const auto derive = [&](const type_shape& part) {
    return derive_avro(part, all, outer.empty() ? space : outer, defined);
  };
  std::string list;
  const auto add = [&list](const std::string& item) { list += (list.empty() ? "" : ",") + item; };
  switch (shape.is) {
    case null:
      return R"("null")";
    case boolean:
      return R"("boolean")";
    case integer:
      return shape.size + (shape.is_signed ? 0 : 1) <= 4 ? R"("int")" : R"("long")";
    case float32:
      return R"("float")";
    case float64:
      return R"("double")";
    case decimal:
      return logical("bytes", "big-decimal");
    case date:
      return logical("int", "date");
    case time:
      return unit == "-millis" ? logical("int", "time-millis") : logical("long", "time-micros");
    case timestamp:
      return logical("long", "timestamp" + unit);
    case local_timestamp:
      return logical("long", "local-timestamp" + unit);
    case uuid:
      return logical("string", "uuid");
    case string:
      return R"("string")";
    case bytes:
      return R"("bytes")";
    case fixed:
      return head + R"("fixed","size":)" + std::to_string(shape.size) + '}';
    case array:
      return R"({"type":"array","items":)" + derive(*shape.parts[0].shape) + '}';
    case map:
      return R"({"type":"map","values":)" + derive(*shape.parts[0].shape) + '}';
    case enumeration:
      for (const type_shape::part& each : shape.parts) add(quoted_name(each.name));
      return head + R"("enum","symbols":[)" + list + "]}";
    case record:
      for (const type_shape::part& each : shape.parts) {
        add(R"({"name":)" + quoted_name(each.name) + R"(,"type":)" + derive(*each.shape) +
            (each.shape->is_optional ? R"(,"default":null})" : "}"));
      }
      return head + R"("record","fields":[)" + list + "]}";
    case choice:
      break;
  }
  bool has_null = false;
  for (const type_shape* const each : shape.leaves) {
    if (each->is != null || !std::exchange(has_null, true)) add(derive(*each));
  }
  return '[' + list + ']';
}

client::local_schemas carried_schemas(const std::string& name, registry::carried_schema carried) {
  client::local_schemas out = std::move(carried.dependencies);
  out.push_back({{name, name}, std::move(carried.schema)});
  std::set<std::string> earlier;
  // Avro has one schema for each name, so no version is needed to tell references apart.
  for (registry::resolved_reference& each : out) {
    for (registry::schema_reference& used : each.schema.references) {
      if (!earlier.contains(used.name))
        reject(client_errc::invalid_config, "avro_schema_of lacks the dependency " + used.name);
      used.version = 0;
    }
    each.reference.version = 0;
    earlier.insert(each.reference.name);
  }
  return out;
}

client::local_schemas own_avro_schemas(const shape_set& shapes, const registry::serde_config& settings,
                                       const std::optional<registry::carried_schema>& carried) {
  const type_shape& root = shapes.root();
  if (!settings.schema.empty())
    return local_schemas_of(registry::schema_type::avro, name_of(root), settings.schema, settings);
  if (carried) return carried_schemas(name_of(root), *carried);
  std::set<std::string> defined;
  const std::string derived = derive_avro(root, shapes, {}, defined);
  return local_schemas_of(registry::schema_type::avro, name_of(root), derived, settings);
}

name_check name_check_for(const registry::serde_config& settings, bool carries_schema) {
  if (!settings.schema.empty() || carries_schema) return name_check::exact;
  return settings.naming == registry::subject_naming::topic ? name_check::none : name_check::similar;
}

class typed_avro {
 public:
  static constexpr registry::schema_type type = registry::schema_type::avro;
  static constexpr const char* serde_name = "avro_serde";

  typed_avro(std::shared_ptr<const shape_set> shapes, const registry::serde_config& settings,
             const std::optional<registry::carried_schema>& carried)
      : own_schemas(own_avro_schemas(*shapes, settings, carried)),
        shapes_(std::move(shapes)),
        names_(name_check_for(settings, carried.has_value())) {
    for (const registry::resolved_reference& each : own_schemas) {
      own_ = &types_.add(each.schema.text);
      by_text_[each.schema.text] = own_;
    }
    const type_shape& root = shapes_->root();
    const bool is_wrapper =
        carried && root.is == shape_kind::record && root.parts.size() == 1 && own_->is != avro_kind::record;
    value_ = is_wrapper ? root.parts[0] : type_shape::part{.shape = &root};
    if (own_->is == avro_kind::record || own_->is == avro_kind::enumeration || own_->is == avro_kind::fixed)
      record_name = own_->name;
    // Reading its own data reaches every type, so this finds what does not fit.
    const avro_decoder check(match_with(*own_));
  }

  [[nodiscard]] auto reader(const registry::schema_ptr& written) const {
    const auto types = std::make_shared<avro_schema>();
    const auto decoder =
        std::make_shared<const avro_decoder>(match_with(parse(*written, *types, client_errc::unsupported_feature)));
    return [types, decoder, offset = value_.value](std::string_view payload, void* to) {
      decoder->decode(payload, static_cast<char*>(to) + offset);
    };
  }
  [[nodiscard]] auto writer(const registry::schema_ptr& written) const {
    const auto types = std::make_shared<avro_schema>();
    const auto encoder =
        std::make_shared<const avro_encoder>(match_with(parse(*written, *types, client_errc::invalid_config)));
    return [types, encoder, offset = value_.value](const void* from, output_buffer& out) {
      encoder->encode(static_cast<const char*>(from) + offset, out);
    };
  }

  void check_registrable() const {
    if (types_.repeated_branch().empty()) return;
    reject(client_errc::invalid_config, "a union would have the type " + types_.repeated_branch() +
                                            " twice, which Avro forbids; put one of these alternatives into a struct");
  }
  void check_successor(const registry::schema& own, const registry::registered_schema& latest) const {
    avro_schema types;
    const avro_type& earlier = parse(latest, types, client_errc::unsupported_feature);
    const avro_type& later = *by_text_.at(own.text);
    check_same_meanings(earlier, later);
    check_same_meanings(later, earlier);
    check_same_namespace(earlier, later);
  }

  client::local_schemas own_schemas;
  std::string record_name;

 private:
  static const avro_type& parse(const registry::registered_schema& source, avro_schema& to, client_errc if_invalid) {
    try {
      return to.add_with_references(source);
    } catch (const schema_error& invalid) {
      reject(if_invalid, invalid.what());
    }
  }
  [[nodiscard]] avro_match match_with(const avro_type& wire) const { return {&wire, own_, value_.shape, names_}; }

  std::shared_ptr<const shape_set> shapes_;
  name_check names_;
  avro_schema types_;
  const avro_type* own_ = nullptr;
  /// The whole of the application's type, or the member that a struct wraps so that it can carry a schema.
  type_shape::part value_;
  /// The own schema and its references.
  std::map<std::string, const avro_type*> by_text_;
};

}  // namespace
}  // namespace kafka::schemas

kafka::client::serde_format kafka::client::avro_format(type_shape::describer type,
                                                       const registry::serde_config& settings,
                                                       const std::optional<registry::carried_schema>& carried) {
  return schemas::make_typed_format<schemas::typed_avro>(type, settings, carried);
}
