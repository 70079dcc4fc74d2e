// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/schemas/schema_options.hpp"

#include "base/text.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

constexpr const char* schema_heading = "Schema options";

void declare_schema_files(const command& of, schema_options& to, const char* purpose) {
  of.repeatable("--schema-file", to.value.files, purpose).under(schema_heading);
  of.repeatable("--key-schema-file", to.key.files, "Like --schema-file, but for keys").under(schema_heading);
  of.add("--message", to.value.message, "The Protobuf message of values (default: the first one of the schema)")
      .under(schema_heading);
  of.add("--key-message", to.key.message, "Like --message, but for keys").under(schema_heading);
  of.repeatable("-I,--import-path", to.import_paths, "A directory with the imports of .proto files (repeatable)")
      .under(schema_heading);
}

}  // namespace

void declare_registry(const command& of, registry_options& to, bool has_records) {
  const option url =
      of.add("--registry", to.url, "URL of the schema registry (default: schema.registry.url of the properties)");
  if (!has_records) return;
  url.under(schema_heading);
  of.flag("--no-registry", to.is_off, "Ignore schema.registry.url of the properties")
      .excludes(url)
      .under(schema_heading);
}

void declare_decoding(const command& consume, schema_options& to) {
  declare_registry(consume, to.registry, true);
  declare_schema_files(
      consume, to,
      "Decode values with this file instead of a registry: .avsc, .proto or a Protobuf descriptor set. "
      "Repeat the option for .avsc files that use each other, with the main one last.");
  consume
      .flag("--stop-on-decode-error", to.stops_on_error,
            "Exit with code 1 at a record that cannot be decoded with its schema, instead of printing it unchanged. "
            "With --group, only the records before it are committed.")
      .under(schema_heading);
}

void declare_encoding(const command& produce, schema_options& to) {
  produce
      .add("--registry", to.registry.url,
           "Encode JSON values with a schema of the registry at this URL. schema.registry.url of the properties "
           "names the registry for the other schema options, but encodes nothing by itself. With it, data without a "
           "schema ID is rejected if the topic has a subject, unless you pass --no-registry.")
      .under(schema_heading);
  produce
      .flag("--no-registry", to.registry.is_off,
            "Send data without a schema ID even if the topic has a subject. No registry is used, unless another option "
            "takes a schema from it.")
      .under(schema_heading);
  const option subject =
      produce
          .add("--subject", to.value.subject,
               "Encode JSON values with the schema of this subject (default with --registry: TOPIC-value)")
          .under(schema_heading);
  const option version =
      produce.add("--schema-version", to.value.version, "The version of the subject: a number, or latest (the default)")
          .under(schema_heading);
  const option id =
      produce.add("--schema-id", to.value.id, "Encode JSON values with the schema that has this ID or GUID")
          .excludes(subject)
          .excludes(version)
          .under(schema_heading);
  const option key_subject =
      produce.add("--key-subject", to.key.subject, "Like --subject, but for keys").under(schema_heading);
  const option key_version =
      produce.add("--key-schema-version", to.key.version, "Like --schema-version, but for keys").under(schema_heading);
  const option key_id = produce.add("--key-schema-id", to.key.id, "Like --schema-id, but for keys")
                            .excludes(key_subject)
                            .excludes(key_version)
                            .under(schema_heading);
  declare_schema_files(
      produce, to,
      "Encode JSON values with this file: .avsc, .proto, .json or a Protobuf descriptor set. Repeat the "
      "option for files that use each other, with the main one last. With a registry, the subject must "
      "have this schema. Without one, values have no schema ID unless --schema-id is given.");
  produce.flag("--register", to.registers, "Register the schema files and their references first")
      .excludes(id)
      .excludes(key_id)
      .under(schema_heading);
  produce.flag("--schema-id-in-header", to.id_in_header, "Put schema IDs in record headers, not in front of the data")
      .under(schema_heading);
}

registry::schema_id schema_id_of(const std::string& text) {
  const auto id = registry::schema_id::parse(text);
  if (!id) throw usage_error('"' + text + "\" is neither a schema ID nor a GUID");
  return *id;
}

std::int32_t schema_version_of(const std::optional<std::string>& text) {
  if (!text || *text == "latest") return registry::latest_version;
  const std::int32_t number = parse_integer<std::int32_t>(*text).value_or(0);
  if (number < 1) throw usage_error("a schema version is a whole number from 1, or latest, but not \"" + *text + '"');
  return number;
}

}  // namespace kafka::cli
