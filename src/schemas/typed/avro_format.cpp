// SPDX-License-Identifier: Apache-2.0
// The serde_format of Avro, and the schema that follows from a C++ type.
#include <algorithm>
#include <map>
#include <memory>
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
  if (!name.empty() && !defined.insert(name).second) return '"' + name + '"';
  const std::string last(short_name(name));
  const std::string space = name.substr(0, std::max(name.size() - last.size(), std::size_t{1}) - 1);
  const std::string head = R"({"name":")" + last + R"(","namespace":")" + space + R"(","type":)";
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
      for (const type_shape::part& each : shape.parts) add('"' + std::string(each.name) + '"');
      return head + R"("enum","symbols":[)" + list + "]}";
    case record:
      for (const type_shape::part& each : shape.parts) {
        add(R"({"name":")" + std::string(each.name) + R"(","type":)" + derive(*each.shape) +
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

class typed_avro {
 public:
  static constexpr registry::schema_type type = registry::schema_type::avro;
  static constexpr const char* serde_name = "avro_serde";

  typed_avro(std::shared_ptr<const shape_set> shapes, const registry::serde_config& settings)
      : text(settings.schema),
        shapes_(std::move(shapes)),
        names_(!text.empty()                                        ? name_check::exact
               : settings.naming == registry::subject_naming::topic ? name_check::none
                                                                    : name_check::similar) {
    if (std::set<std::string> defined; text.empty()) text = derive_avro(shapes_->root(), *shapes_, {}, defined);
    for (const registry::serde_reference& each : settings.references) by_text_[each.schema] = &types_.add(each.schema);
    own_ = by_text_[text] = &types_.add(text);
    if (own_->is == avro_kind::record || own_->is == avro_kind::enumeration || own_->is == avro_kind::fixed)
      record_name = own_->name;
    // Reading its own data reaches every type, so this finds what does not fit.
    const avro_decoder check(match_with(*own_));
  }

  [[nodiscard]] auto reader(const registry::schema_ptr& written) const {
    const auto types = std::make_shared<avro_schema>();
    const auto decoder =
        std::make_shared<const avro_decoder>(match_with(parse(*written, *types, client_errc::unsupported_feature)));
    return [types, decoder](std::string_view payload, void* to) { decoder->decode(payload, to); };
  }
  [[nodiscard]] auto writer(const registry::schema_ptr& written) const {
    const auto types = std::make_shared<avro_schema>();
    const auto encoder =
        std::make_shared<const avro_encoder>(match_with(parse(*written, *types, client_errc::invalid_config)));
    return [types, encoder](const void* from, output_buffer& out) { encoder->encode(from, out); };
  }

  void check_registrable() const {
    if (types_.repeated_branch().empty()) return;
    reject(client_errc::invalid_config, "a union would have the type " + types_.repeated_branch() +
                                            " twice, which Avro forbids; put one of these alternatives into a struct");
  }
  void check_successor(const registry::schema& own, const registry::registered_schema& latest) const {
    avro_schema types;
    const avro_type& earlier = parse(latest, types, client_errc::unsupported_feature);
    check_same_meanings(earlier, *by_text_.at(own.text));
    check_same_meanings(*by_text_.at(own.text), earlier);
  }

  std::string text;
  std::string record_name;

 private:
  static const avro_type& parse(const registry::registered_schema& source, avro_schema& to, client_errc if_invalid) {
    try {
      for (const registry::resolved_reference& each : source.dependencies) to.add(each.schema.text);
      return to.add(source.schema.text);
    } catch (const schema_error& invalid) {
      reject(if_invalid, invalid.what());
    }
  }
  [[nodiscard]] avro_match match_with(const avro_type& wire) const { return {&wire, own_, &shapes_->root(), names_}; }

  std::shared_ptr<const shape_set> shapes_;
  name_check names_;
  avro_schema types_;
  const avro_type* own_ = nullptr;
  /// The own schema and its references.
  std::map<std::string, const avro_type*> by_text_;
};

}  // namespace
}  // namespace kafka::schemas

kafka::client::serde_format kafka::client::avro_format(type_shape::describer type,
                                                       const registry::serde_config& settings) {
  return schemas::make_typed_format<schemas::typed_avro>(type, settings);
}
