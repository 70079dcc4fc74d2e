// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/cpp/header.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "base/fnv1a.hpp"
#include "base/syntax/words.hpp"
#include "base/text.hpp"
#include "cli/schemas/cpp/defaults.hpp"
#include "cli/schemas/cpp/definitions.hpp"
#include "schemas/cpp_keywords.hpp"
#include "schemas/schema_error.hpp"

namespace kafka::cli {
namespace {

/// Code that several headers may have, behind a guard of its own. The guard is named after the code without its
/// comments, so equal definitions are shared, and different ones of the same name do not compile together.
class guarded_section {
 public:
  explicit guarded_section(std::string name) : name_(std::move(name)) {}

  void enter(const std::string& space) {
    if (space == space_) return;
    if (!space_.empty()) add("\n}  // namespace " + space_ + '\n');
    if (!space.empty()) add("namespace " + space + " {\n");
    space_ = space;
  }
  void add(const std::string& code) {
    text_ += code;
    hash_ = fnv1a_64(code, hash_);
  }
  void add_comment(std::string_view text, std::string_view marker) { text_ += cpp_comment(text, marker); }

  [[nodiscard]] std::string finish() {
    enter({});
    std::string guard = "KAFKA_AVRO_" + to_upper(trimmed(name_, "_")) + '_';
    for (unsigned shift = 0; shift < 64; shift += 4)
      guard += hex_digit(static_cast<unsigned>(hash_ >> shift) & 15U, letter_case::upper);
    return "\n#ifndef " + guard + "\n#define " + guard + '\n' + text_ + "#endif\n";
  }

 private:
  std::string name_;
  std::string space_;
  std::string text_;
  std::uint64_t hash_ = fnv1a_64("");
};

/// Writes the definitions of one group.
class definition_writer {
 public:
  definition_writer(cpp_definitions& all, guarded_section& out) : all_(all), out_(out) {}

  void write(const cpp_definition& one) {
    out_.enter(one.space);
    if (one.type->is == avro_type::kind::record) {
      write_record(one);
    } else if (one.type->is == avro_type::kind::fixed || is_enum_in_string(*one.type)) {
      return write_alias(one);
    } else {
      write_enum(one);
    }
    write_schema_names(one);
  }

 private:
  /// A struct with some of a record's fields, or with bases that have them.
  struct struct_part {
    std::string name;
    std::vector<std::string> bases = {};
    std::size_t first_field = 0;
    std::size_t fields = 0;
  };

  void write_alias(const cpp_definition& one) {
    const avro_type& type = *one.type;
    const bool is_fixed = type.is == avro_type::kind::fixed;
    if (is_fixed && type.size == 0) throw schemas::schema_error("no C++ type holds a fixed of size 0", type.name);
    out_.add("\n");
    out_.add_comment(type.doc, "///");
    if (!type.symbols.empty()) out_.add_comment("One of " + join_list(type.symbols, ", ") + '.', "///");
    const std::string target = is_fixed ? "std::array<std::uint8_t, " + std::to_string(type.size) + '>' : "std::string";
    out_.add("using " + one.name + " = " + target + ";\n");
  }

  void write_enum(const cpp_definition& one) {
    const std::string enumerators = join_list(one.members, ", ");
    out_.add("\n");
    out_.add_comment(one.type->doc, "///");
    out_.add(cpp_wrapped("enum class " + one.name + " { " + enumerators + " };\n", "    "));
    out_.add(cpp_wrapped("BOOST_DESCRIBE_ENUM(" + one.name + ", " + enumerators + ")\n", "    "));
  }

  /// Boost.Describe lists only so many members or bases, so a wide record becomes a tree of bases.
  void write_record(const cpp_definition& one) {
    const std::size_t count = one.members.size();
    if (count <= described_names_max) return write_struct(one, {.name = one.name, .fields = count});
    std::size_t parts = 0;
    std::vector<std::string> bases;
    for (std::size_t first = 0; first < count; first += described_names_max) {
      bases.push_back(all_.add_base_name(one, ++parts));
      write_struct(one, {bases.back(), {}, first, std::min(count - first, described_names_max)});
    }
    while (bases.size() > described_names_max) {
      const auto end = bases.begin() + described_names_max;
      const struct_part joined{all_.add_base_name(one, ++parts), {bases.begin(), end}};
      write_struct(one, joined);
      bases.erase(bases.begin() + 1, end);
      bases[0] = joined.name;
    }
    write_struct(one, {one.name, std::move(bases)});
  }

  void write_struct(const cpp_definition& one, const struct_part& part) {
    const std::string bases = join_list(part.bases, ", ");
    out_.add("\n");
    out_.add_comment(part.name == one.name ? one.type->doc : "Some of the fields of " + one.name + '.', "///");
    out_.add(cpp_wrapped("struct " + part.name + (bases.empty() ? "" : " : " + bases) + " {\n", "    "));
    for (std::size_t at = part.first_field; at < part.first_field + part.fields; ++at) write_member(one, at);
    if (one.is_plain) {
      const std::string gap = part.fields == 0 ? "" : "\n";
      out_.add(gap + "  friend bool operator==(const " + part.name + "&, const " + part.name + "&) = default;\n");
    }
    out_.add("};\n");
    const std::string members = join_list(std::span(one.members).subspan(part.first_field, part.fields), ", ");
    out_.add(cpp_wrapped("BOOST_DESCRIBE_STRUCT(" + part.name + ", (" + bases + "), (" + members + "))\n", "    "));
  }

  void write_member(const cpp_definition& owner, std::size_t at) {
    const avro_type::field& field = owner.type->fields[at];
    const std::optional<std::string> initializer = field.default_value ? cpp_default(field, owner, all_) : "{}";
    out_.add_comment(field.doc, "  ///");
    if (!initializer) out_.add_comment("Its default is only in the schema.", "  ///");
    out_.add(cpp_wrapped("  " + all_.spelled(*field.type, owner) + ' ' + owner.members[at], "      "));
    // An initializer would need a type that is not complete yet.
    const bool is_recursive = all_.is_recursive(*field.type, owner);
    out_.add(is_recursive ? ";\n" : " = " + initializer.value_or("{}") + ";\n");
  }

  void write_schema_names(const cpp_definition& one) {
    const avro_type& type = *one.type;
    std::vector<std::string> designators;
    std::vector<std::string> path = words_of(one.space, ":");
    path.push_back(one.name);
    if (join_list(path, ".") != type.name) designators.push_back(".type = " + cpp_literal(type.name));
    std::vector<std::string> members;
    for (std::size_t at = 0; at < one.members.size(); ++at) {
      const std::string& member = one.members[at];
      const std::string& in_schema = type.fields.empty() ? type.symbols[at] : type.fields[at].name;
      const bool is_keyword = !in_schema.empty() && schemas::keyword_in(member) == in_schema;
      if (member != in_schema && !is_keyword)
        members.push_back('{' + cpp_literal(member) + ", " + cpp_literal(in_schema) + '}');
    }
    if (!members.empty()) designators.push_back(".members = {" + join_list(members, ",\n                      ") + '}');
    if (designators.empty()) return;
    out_.add("\ninline ::kafka::registry::schema_names schema_names_of(std::type_identity<" + one.name + ">) {\n");
    out_.add("  return {" + join_list(designators, ",\n          ") + "};\n}\n");
  }

  cpp_definitions& all_;
  guarded_section& out_;
};

std::string group_section(const cpp_definitions::group& types, cpp_definitions& all) {
  guarded_section out(all.of(*types[0]).name);
  for (const avro_type* const type : types) {
    const cpp_definition& each = all.of(*type);
    // The bases of a wide struct come before it.
    const bool is_used_early = types.size() > 1 || (!each.is_plain && each.members.size() > described_names_max);
    if (!is_used_early) continue;
    out.enter(each.space);
    out.add("struct " + each.name + ";\n");
  }
  for (const avro_type* const each : types) definition_writer(all, out).write(all.of(*each));
  return out.finish();
}

std::string reference_initializer(const registry::schema_reference& one) {
  return "{.name = " + cpp_literal(one.name) + ", .subject = " + cpp_literal(one.subject) + '}';
}

/// `target` is an expression for a registry::schema.
std::string schema_assignments(const std::string& target, const registry::schema& one) {
  std::string out = "  " + target + ".text =" + cpp_long_string(one.text, "      ") + ";\n";
  for (const registry::schema_reference& each : one.references)
    out += "  " + target + ".references.push_back(" + reference_initializer(each) + ");\n";
  return out;
}

std::string schema_section(const registry::registered_schema& source, const cpp_definition& root) {
  guarded_section out("schema_" + root.name);
  out.enter(root.space);
  out.add("\n");
  out.add_comment("The schema that kafka::registry::avro_serde<" + root.name + "> uses.", "///");
  out.add("inline ::kafka::registry::carried_schema avro_schema_of(std::type_identity<" + root.name + ">) {\n");
  out.add("  ::kafka::registry::carried_schema out;\n");
  out.add(schema_assignments("out.schema", source.schema));
  for (const registry::resolved_reference& each : source.dependencies) {
    out.add("  out.dependencies.push_back({.reference = " + reference_initializer(each.reference) + "});\n");
    out.add(schema_assignments("out.dependencies.back().schema", each.schema));
  }
  out.add("  return out;\n}\n");
  return out.finish();
}

std::string includes_for(std::string_view code) {
  constexpr std::pair<std::string_view, std::string_view> headers[] = {
      {"array", "std::array<"},       {"chrono", "std::chrono::"}, {"cstdint", "int"},
      {"limits", "std::numeric"},     {"map", "std::map<"},        {"memory", "std::unique_ptr<"},
      {"optional", "std::optional<"}, {"string", "std::string"},   {"type_traits", "std::type_identity<"},
      {"variant", "std::variant<"},   {"vector", "std::vector<"}};
  std::string out;
  for (const auto& [header, use] : headers) {
    if (code.find(use) != std::string_view::npos) out += "#include <" + std::string(header) + ">\n";
  }
  return out + "\n#include <kafka/avro_serde.hpp>\n";
}

}  // namespace

std::string cpp_header_for(const registry::registered_schema& source, std::string_view name) {
  if (source.schema.type != registry::schema_type::avro) {
    const bool is_json = source.schema.type == registry::schema_type::json;
    throw schemas::schema_error(std::string("--cpp needs an Avro schema, but this one is ") +
                                (is_json ? "a JSON Schema" : "Protobuf; generate its classes with protoc"));
  }
  schemas::avro_schema types;
  cpp_definitions all(types.add_with_references(source), name);
  std::string code;
  for (const cpp_definitions::group& each : all.groups()) code += group_section(each, all);
  code += schema_section(source, all.root());
  return "// Generated from an Avro schema by `kafka-cli schemas show --cpp`. Each type has a guard of its own, so "
         "that other\n"
         "// generated headers can share it.\n#pragma once\n\n" +
         includes_for(code) + code;
}

}  // namespace kafka::cli
