// SPDX-License-Identifier: Apache-2.0
#include <filesystem>

#include "cli/commands/commands.hpp"
#include "cli/commands/schemas/schema_options.hpp"
#include "cli/schemas/cpp/header.hpp"
#include "cli/schemas/protobuf.hpp"
#include "cli/schemas/schema_files.hpp"
#include "cli/text/escapes.hpp"
#include "cli/text/json_text.hpp"
#include "cli/text/table.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

struct schemas_options {
  cluster_options cluster = {};
  registry_options registry = {};
  std::optional<std::string> subject = {};
  std::optional<std::string> version = {};
  std::optional<std::string> id = {};
  std::vector<std::string> files = {};
  bool json = false;
  bool cpp = false;
};

constexpr const char* schemas_examples =
    "Examples:\n"
    "  kafka-cli schemas list --registry http://localhost:8081\n"
    "  kafka-cli schemas list orders-value --registry http://localhost:8081  the versions of a subject\n"
    "  kafka-cli schemas show orders-value --registry http://localhost:8081 > orders.avsc\n"
    "  kafka-cli schemas show orders-value --cpp --registry http://localhost:8081 > orders.hpp\n"
    "  kafka-cli schemas show --schema-id 7 --json --registry http://localhost:8081\n";

std::optional<std::int64_t> unless_negative(std::int32_t number) {
  return known(number);
}

void list_schemas(const schemas_options& options, context& work) {
  registry_session session(options.cluster, options.registry, work.interrupted);
  std::string& out = work.out.text;
  session.ask([&](registry::client& from, const std::stop_token& stop) {
    if (!options.subject) {
      for (const std::string& subject : from.list_subjects(stop))
        append_line(out, options.json, {{"subject", subject}});
      return;
    }
    const std::vector<std::int32_t> versions = from.list_versions(*options.subject, stop);
    if (!options.json) append_heading(out, {"subject", "version", "id", "type"});
    for (const std::int32_t version : versions) {
      const registry::schema_ptr one = from.by_subject(*options.subject, version, stop);
      append_line(out, options.json,
                  {{"subject", one->subject},
                   {"version", version},
                   {"id", one->id},
                   {"type", registry::to_string(one->schema.type)}});
    }
  });
}

void append_schema_object(std::string& out, const registry::registered_schema& one) {
  out += '{';
  append_json_text(out, "subject", one.subject.empty() ? bytes_view() : bytes_view(one.subject));
  append_json_number(out, "version", unless_negative(one.version));
  append_json_number(out, "id", unless_negative(one.id));
  if (!one.guid.is_zero()) append_json_text(out, "guid", registry::schema_id{.guid = one.guid}.str());
  append_json_text(out, "type", registry::to_string(one.schema.type));
  append_json_text(out, "schema", one.schema.text);
  append_json_name(out, "references");
  out += '[';
  for (const registry::schema_reference& each : one.schema.references) {
    out += out.back() == '[' ? "{" : ",{";
    append_json_text(out, "name", each.name);
    append_json_text(out, "subject", each.subject);
    append_json_number(out, "version", each.version);
    out += '}';
  }
  out += "]}\n";
}

void show_schema(const schemas_options& options, context& work) {
  std::string& out = work.out.text;
  if (!options.files.empty()) {
    if (!options.cpp) throw usage_error("--schema-file requires --cpp");
    const std::string name = std::filesystem::path(options.files.back()).stem().string();
    out += cpp_header_for(read_schema_files({options.files}), name);
    return;
  }
  if (!options.subject && !options.id) throw usage_error("schemas show requires a subject or --schema-id");
  registry_session session(options.cluster, options.registry, work.interrupted);
  const registry::schema_ptr one = session.ask([&](registry::client& from, const std::stop_token& stop) {
    return options.id ? from.by_id(schema_id_of(*options.id), stop)
                      : from.by_subject(*options.subject, schema_version_of(options.version), stop);
  });
  if (options.cpp) {
    out += cpp_header_for(*one, one->subject);
    return;
  }
  if (options.json) {
    append_schema_object(out, *one);
    if (work.out.is_terminal()) escape_controls(out, 0);
    return;
  }
  // A descriptor in base64 has no spaces.
  const bool is_descriptor =
      one->schema.type == registry::schema_type::protobuf && one->schema.text.find(' ') == std::string::npos;
  const std::string text = is_descriptor ? protobuf_text(*one) : one->schema.text;
  work.out.is_terminal() ? append_visible(out, text, "\n\t") : void(out += text);
  if (!out.ends_with('\n')) out += '\n';
}

}  // namespace

void declare_schemas(command_set& program) {
  program.add_family("schemas", "List and show the schemas of a schema registry", schemas_examples);
  const shared_options<schemas_options> listed;
  const command list = program.add(
      "schemas list",
      "List the subjects, or the versions of one subject. Columns for a subject: subject, version, ID, type.",
      schemas_examples);
  list.add("SUBJECT", listed->subject, "List the versions of this subject");
  declare_registry(list, listed->registry, false);
  list.flag("--json", listed->json, "Print one JSON object per line");
  list.runs(list_schemas, listed);

  const shared_options<schemas_options> shown;
  const command show = program.add("schemas show", "Print a schema", schemas_examples);
  const option subject = show.add("SUBJECT", shown->subject, "The subject");
  const option version =
      show.add("--schema-version", shown->version, "The version of the subject: a number, or latest (the default)");
  const option id = show.add("--schema-id", shown->id, "Print the schema with this ID or GUID");
  id.excludes(subject).excludes(version);
  show.repeatable("--schema-file", shown->files,
                  "With --cpp, read this .avsc file instead of a registry. Repeat the option for files that use each "
                  "other, with the main one last.")
      .excludes(subject)
      .excludes(version)
      .excludes(id);
  declare_registry(show, shown->registry, false);
  const option json =
      show.flag("--json", shown->json, "Print a JSON object with subject, version, ID, type, schema and references");
  show.flag("--cpp", shown->cpp, "Print a C++ header with the structs of an Avro schema, for avro_serde")
      .excludes(json);
  show.runs(show_schema, shown);
}

}  // namespace kafka::cli
