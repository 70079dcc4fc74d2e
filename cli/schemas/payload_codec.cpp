// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/payload_codec.hpp"

#include <charconv>
#include <optional>
#include <set>
#include <utility>

#include <kafka/serde_core.hpp>

#include "base/fnv1a.hpp"
#include "cli/schemas/protobuf.hpp"
#include "schemas/avro_reader.hpp"
#include "schemas/avro_scalars.hpp"
#include "schemas/avro_writer.hpp"
#include "schemas/json_validator.hpp"

namespace kafka::cli {
namespace {

class schema_of_one_type : public compiled_schema, public payload_codec {
 public:
  payload_codec& at(std::span<const std::int32_t> /*message_indexes*/) override { return *this; }
  payload_codec& named(std::string_view wanted) override {
    if (!wanted.empty()) throw schema_error("a message was named, but the schema is not Protobuf");
    return *this;
  }
};

class avro_codec final : public schema_of_one_type {
 public:
  explicit avro_codec(const registry::registered_schema& source) : root_(&types_.add_with_references(source)) {}

  bool decode(std::string_view payload, bool is_key, std::string& out) override {
    schemas::append_avro_payload_as_json(out, *root_, payload, is_key);
    return true;
  }

  // Confluent's serializers write a value of type bytes without its length.
  void encode(const json_value& value, std::string& out) override {
    if (root_->is != schemas::avro_type::kind::bytes) return schemas::append_json_as_avro(out, *root_, value);
    const auto bytes = schemas::avro_bytes_of(*root_, value);
    if (!bytes) throw schema_error("expected " + schemas::describe_avro_type(*root_));
    out += *bytes;
  }

 private:
  schemas::avro_schema types_;
  const schemas::avro_type* root_;
};

class json_codec final : public schema_of_one_type {
 public:
  explicit json_codec(registry::schema_ptr source) : source_(std::move(source)) {}

  bool decode(std::string_view payload, bool /*is_key*/, std::string& out) override {
    append_compact_json(out, payload);
    return true;
  }

  void encode(const json_value& value, std::string& out) override {
    if (!validator_) validator_.emplace(*source_);
    validator_->check(value);
    append_compact_json(out, value.raw);
  }

 private:
  registry::schema_ptr source_;
  /// Reading does not need the schema, so it works with any.
  std::optional<schemas::json_validator> validator_;
};

/// FNV-1a with 64 bits, in hexadecimal.
std::string hash_of(const registry::registered_schema& source) {
  std::uint64_t hash = fnv1a_64(source.schema.text, fnv1a_64(registry::to_string(source.schema.type)));
  // Exported files contain this hash, and it has always covered one schema per name.
  std::set<std::string_view> names;
  for (const registry::resolved_reference& each : source.dependencies) {
    if (names.insert(each.reference.name).second) hash = fnv1a_64(each.schema.text, hash);
  }
  char digits[16];
  return {digits, std::to_chars(digits, digits + sizeof digits, hash, 16).ptr};
}

std::unique_ptr<compiled_schema> codecs_for(const registry::schema_ptr& source) {
  if (source->schema.type == registry::schema_type::protobuf) return compile_protobuf(*source);
  if (source->schema.type == registry::schema_type::json) return std::make_unique<json_codec>(source);
  return std::make_unique<avro_codec>(*source);
}

}  // namespace

std::unique_ptr<compiled_schema> compile_schema(const registry::schema_ptr& source) {
  std::unique_ptr<compiled_schema> out = codecs_for(source);
  out->hash = hash_of(*source);
  out->rules = source->rules;
  return out;
}

std::string transforms_of(const compiled_schema& schema) {
  std::string out;
  for (const registry::schema_rule& each : schema.rules) {
    if (client::changes_on_writing(each)) out.append(each.name).append("\n").append(each.type) += '\n';
  }
  return out;
}

std::string describe_rule(const registry::schema_rule& rule) {
  return "the rule \"" + rule.name + "\" (" + rule.type + ')';
}

}  // namespace kafka::cli
