// SPDX-License-Identifier: Apache-2.0
// The serde_format of JSON, and the JSON Schema that follows from a C++ type.
#include <algorithm>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/type_shape.hpp>

#include "base/syntax/characters.hpp"
#include "base/text.hpp"
#include "schemas/json_validator.hpp"
#include "schemas/schema_error.hpp"
#include "schemas/typed/json_plan.hpp"
#include "schemas/typed/typed_format.hpp"

namespace kafka::schemas {
namespace {

/// A name that a `$ref` can have without escapes.
std::string definition_name(std::string_view name) {
  std::string out;
  for (const char one : name) {
    if (is_alphanumeric(one, "._-")) {
      out += one;
      continue;
    }
    out += '_';
    append_hex_byte(out, static_cast<unsigned char>(one));
  }
  return out;
}

/// The keywords of a schema, without braces. Records other than the root go to `definitions`.
std::string derive_json(const type_shape& shape, const type_shape& root,
                        std::map<std::string, std::string>& definitions) {
  using enum type_shape::kind;
  const auto schema_of = [&](const type_shape& part) {
    if (part.is != record) return '{' + derive_json(part, root, definitions) + '}';
    if (&part == &root) return std::string(R"({"$ref":"#"})");
    const std::string name = definition_name(part.name);
    if (definitions.try_emplace(name).second) definitions[name] = derive_json(part, root, definitions);
    return R"({"$ref":"#/definitions/)" + name + "\"}";
  };
  const auto add = [](std::string& list, const std::string& item) { list += (list.empty() ? "" : ",") + item; };
  std::string list;
  if (shape.is == choice) {
    for (const type_shape* const each : shape.leaves) add(list, schema_of(*each));
    // Registries expect oneOf for a nullable type, but other alternatives may overlap.
    return (shape.is_optional && shape.leaves.size() == 2 ? R"("oneOf":[)" : R"("anyOf":[)") + list + ']';
  }
  const std::string type = R"("type":")" + std::string(json_type_of(shape)) + '"';
  if (shape.is == date || shape.is == timestamp || shape.is == uuid)
    return type + R"(,"format":")" + (shape.is == date ? "date" : shape.is == uuid ? "uuid" : "date-time") + '"';
  if (shape.is == bytes || shape.is == fixed) return type + R"(,"contentEncoding":"base64")";
  if (shape.is == array) return type + R"(,"items":)" + schema_of(*shape.parts[0].shape);
  if (shape.is == map) return type + R"(,"additionalProperties":)" + schema_of(*shape.parts[0].shape);
  if (shape.name.empty()) return type;
  std::string names;
  for (const type_shape::part& each : shape.parts) {
    if (shape.is == record) add(list, quoted_name(each.name) + ':' + schema_of(*each.shape));
    if (shape.is == enumeration || !each.shape->is_optional) add(names, quoted_name(each.name));
  }
  if (shape.is == enumeration) return type + R"(,"enum":[)" + names + ']';
  const std::string_view title = shape.given_names.type.empty() ? short_name(shape.name) : shape.given_names.type;
  // Confluent's registry accepts a new optional property only if there could be no others before.
  return R"("title":)" + quoted_name(title) + ',' + type + R"(,"properties":{)" + list + R"(},"required":[)" + names +
         R"(],"additionalProperties":false)";
}

std::string derive_json(const type_shape& root) {
  std::map<std::string, std::string> definitions;
  std::string out = R"({"$schema":"http://json-schema.org/draft-07/schema#",)" + derive_json(root, root, definitions);
  std::string list;
  for (const auto& [name, keywords] : definitions)
    list += (list.empty() ? "\"" : ",\"") + name + "\":{" + keywords + '}';
  return out + (list.empty() ? "}" : R"(,"definitions":{)" + list + "}}");
}

/// A validator for each thread that is checking at the moment.
class validator_pool {
 public:
  explicit validator_pool(registry::schema_ptr source) : source_(std::move(source)) {}

  /// `code` is for a value that violates the schema.
  void check(std::string_view payload, client_errc code) {
    const json_value value = parse_json(payload);
    std::unique_ptr<json_validator> validator;
    if (const std::lock_guard lock(mutex_); !idle_.empty()) {
      validator = std::move(idle_.back());
      idle_.pop_back();
    }
    try {
      if (!validator) validator = std::make_unique<json_validator>(*source_);
      validator->check(value);
    } catch (const schema_error& failure) {
      reject(validator && validator->blames_value() ? code : client_errc::unsupported_feature, failure.what());
    }
    const std::lock_guard lock(mutex_);
    idle_.push_back(std::move(validator));
  }

 private:
  registry::schema_ptr source_;
  std::mutex mutex_;
  std::vector<std::unique_ptr<json_validator>> idle_;
};

class typed_json {
 public:
  static constexpr registry::schema_type type = registry::schema_type::json;
  static constexpr const char* serde_name = "json_serde";

  typed_json(std::shared_ptr<const shape_set> shapes, const registry::serde_config& settings)
      : own_schemas(local_schemas_of(type, name_of(shapes->root()),
                                     settings.schema.empty() ? derive_json(shapes->root()) : settings.schema,
                                     settings)),
        shapes_(std::move(shapes)),
        validates_(settings.validate),
        names_subjects_by_title_(settings.naming != registry::subject_naming::topic),
        own_(with_dependencies(own_schemas)) {
    record_name = json_plan(shapes_->root(), own_, json_plan::purpose::reading).title();
  }

  [[nodiscard]] auto reader(const registry::schema_ptr& written) const {
    const std::unique_ptr<const json_plan> description = description_of(*written);
    if (description) check_title(description->record_title());
    const auto plan =
        std::make_shared<const json_plan>(shapes_->root(), own_, json_plan::purpose::reading, description.get());
    return [plan, validators = pool_for(written)](std::string_view payload, void* to) {
      if (validators) validators->check(payload, client_errc::malformed_record);
      plan->decode(payload, to);
    };
  }
  [[nodiscard]] auto writer(const registry::schema_ptr& written) const {
    return [plan = std::make_shared<const json_plan>(shapes_->root(), *written, json_plan::purpose::writing),
            validators = pool_for(written)](const void* from, output_buffer& out) {
      const std::size_t begin = out.size();
      plan->encode(from, out);
      if (validators) validators->check(out.view().substr(begin), client_errc::invalid_argument);
    };
  }

  client::local_schemas own_schemas;
  std::string record_name;

 private:
  static registry::registered_schema with_dependencies(const client::local_schemas& all) {
    return {.schema = all.back().schema, .dependencies = {all.begin(), all.end() - 1}};
  }
  /// Where titles tell the types of a topic apart, an unknown type must not pass for one with similar members.
  void check_title(std::string_view title) const {
    if (title.empty() || title == record_name) return;
    const std::vector<const type_shape*>& leaves = shapes_->root().leaves;
    const auto structs = std::ranges::count(leaves, shape_kind::record, &type_shape::is);
    const bool chooses_by_title = structs > 1 || (structs == 1 && names_subjects_by_title_);
    const auto takes_title = [title](const type_shape* each) {
      return each->is == shape_kind::map || has_title(*each, title);
    };
    if (chooses_by_title && std::ranges::none_of(leaves, takes_title))
      reject_record("no struct is named like its title, " + std::string(title));
  }
  /// JSON can be read without its schema, so an invalid one only yields no description.
  [[nodiscard]] std::unique_ptr<const json_plan> description_of(const registry::registered_schema& written) const {
    try {
      return std::make_unique<const json_plan>(shapes_->root(), written, json_plan::purpose::describing);
    } catch (const schema_error&) {
      return nullptr;
    }
  }
  [[nodiscard]] std::shared_ptr<validator_pool> pool_for(const registry::schema_ptr& written) const {
    return validates_ ? std::make_shared<validator_pool>(written) : nullptr;
  }

  std::shared_ptr<const shape_set> shapes_;
  bool validates_;
  bool names_subjects_by_title_;
  registry::registered_schema own_;
};

}  // namespace
}  // namespace kafka::schemas

kafka::client::serde_format kafka::client::json_format(type_shape::describer type,
                                                       const registry::serde_config& settings) {
  return schemas::make_typed_format<schemas::typed_json>(type, settings);
}
