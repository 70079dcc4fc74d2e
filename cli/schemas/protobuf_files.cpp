// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/protobuf_files.hpp"

#include <google/protobuf/any.pb.h>
#include <google/protobuf/api.pb.h>
#include <google/protobuf/compiler/parser.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/duration.pb.h>
#include <google/protobuf/empty.pb.h>
#include <google/protobuf/field_mask.pb.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/struct.pb.h>
#include <google/protobuf/timestamp.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include <algorithm>

#include "base/syntax/base64.hpp"
#include "cli/schemas/json.hpp"
#include "cli/schemas/protobuf.hpp"
#include "cli/schemas/protobuf_known_types.hpp"
#include "cli/schemas/protobuf_names.hpp"
#include "cli/text/json_text.hpp"

namespace kafka::cli {
namespace {

namespace pb = google::protobuf;

/// Keeps the first error of the parser or the pool.
class proto_errors final : public pb::io::ErrorCollector, public pb::DescriptorPool::ErrorCollector {
 public:
#if GOOGLE_PROTOBUF_VERSION < 4022000
  void AddError(int line, int /*column*/, const std::string& text) override { add(line, text); }
  void AddError(const std::string& /*file*/, const std::string& element, const pb::Message* /*descriptor*/,
                ErrorLocation /*location*/, const std::string& text) override {
    add(element, text);
  }
#else
  void RecordError(int line, int /*column*/, absl::string_view text) override { add(line, std::string(text)); }
  void RecordError(absl::string_view /*file*/, absl::string_view element, const pb::Message* /*descriptor*/,
                   ErrorLocation /*location*/, absl::string_view text) override {
    add(std::string(element), std::string(text));
  }
#endif

  [[noreturn]] void raise() const { throw schema_error("invalid Protobuf schema", first_); }

 private:
  void add(int line, const std::string& text) { add("line " + std::to_string(line + 1), text); }
  void add(const std::string& place, const std::string& text) {
    if (first_.empty()) first_ = place + ": " + text;
  }

  std::string first_;
};

/// The library prints what it also reports as an error.
void silence_protobuf() {
#if GOOGLE_PROTOBUF_VERSION < 4022000
  pb::SetLogHandler(nullptr);
#endif
}

/// Protobuf 3's parser recurses without a limit. The innermost message may still contain an enum, a map or an option.
void check_nesting(const std::string& text) {
  constexpr int depth_max = 64;
  pb::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
  proto_errors ignored;
  pb::io::Tokenizer tokens(&input, &ignored);
  for (int depth = 0; tokens.Next();) {
    const std::string& token = tokens.current().text;
    if (token == "}" || token == ">") depth = std::max(depth - 1, 0);
    if ((token == "{" || token == "<") && ++depth > depth_max + 16)
      throw schema_error("the schema is nested more than " + std::to_string(depth_max) + " levels deep");
  }
}

bool parse_descriptor(const std::string& schema, pb::FileDescriptorProto& out) {
  std::string bytes;
  return schema.find_first_of(" ;{") == std::string::npos && decode_any_base64(schema, bytes) &&
         out.ParseFromString(bytes);
}

constexpr std::string_view map_entry_option = "option map_entry";

/// Custom options affect neither payloads nor JSON, and Kafka Connect uses some without importing their definitions.
void remove_custom_options(pb::Message& part) {
  const pb::Reflection& access = *part.GetReflection();
  std::vector<const pb::FieldDescriptor*> fields;
  access.ListFields(part, &fields);
  for (const pb::FieldDescriptor* const field : fields) {
    if (!field->message_type()) continue;
    if (!field->is_repeated()) remove_custom_options(*access.MutableMessage(&part, field));
    for (int at = field->is_repeated() ? access.FieldSize(part, field) : 0; at-- > 0;) {
      pb::Message& item = *access.MutableRepeatedMessage(&part, field, at);
      if (field->message_type() != pb::UninterpretedOption::descriptor()) {
        remove_custom_options(item);
        continue;
      }
      const auto& name = static_cast<const pb::UninterpretedOption&>(item).name(0);
      if (!name.is_extension()) continue;
      if (name.name_part() == "map_entry" && part.GetDescriptor() == pb::MessageOptions::descriptor())
        static_cast<pb::MessageOptions&>(part).set_map_entry(true);
      access.SwapElements(&part, field, at, access.FieldSize(part, field) - 1);
      access.RemoveLast(&part, field);
    }
  }
}

/// Confluent's registry has printed this option, but newer parsers reject it. As a custom option, it gets past them.
std::string with_custom_map_entries(std::string_view text) {
  std::string out;
  for (std::size_t at = 0; (at = text.find(map_entry_option)) != std::string_view::npos;) {
    out.append(text.substr(0, at)).append("option (map_entry)");
    text.remove_prefix(at + map_entry_option.size());
  }
  return out.append(text);
}

pb::FileDescriptorProto parse_proto(const std::string& schema) {
  silence_protobuf();
  pb::FileDescriptorProto out;
  if (parse_descriptor(schema, out)) return out;
  out.Clear();
  check_nesting(schema);
  const std::string text = with_custom_map_entries(schema);
  pb::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
  proto_errors errors;
  pb::io::Tokenizer tokens(&input, &errors);
  pb::compiler::Parser parser;
  parser.RecordErrorsTo(&errors);
  if (!parser.Parse(&tokens, &out)) errors.raise();
  out.clear_source_code_info();
  remove_custom_options(out);
  return out;
}

const pb::FileDescriptor* well_known_file(const std::string& path) {
  // A static library contains only the files that the program refers to.
  static const pb::Descriptor* const linked[] = {
      pb::Any::descriptor(),       pb::Api::descriptor(),    pb::Duration::descriptor(),  pb::Empty::descriptor(),
      pb::FieldMask::descriptor(), pb::Struct::descriptor(), pb::Timestamp::descriptor(), pb::BoolValue::descriptor()};
  return linked[0]->file()->pool()->FindFileByName(path);
}

/// Builds the files that a schema imports, directly or not, before those that import them.
class proto_builder {
 public:
  proto_builder(pb::DescriptorPool& pool, const registry::registered_schema& source, message_nesting* nesting)
      : pool_(pool), source_(source), nesting_(nesting) {}

  const pb::FileDescriptor& build(pb::FileDescriptorProto file, const std::string& path, std::size_t depth) {
    if (depth > 2 * registry::reference_depth_max)
      throw schema_error("the schema's imports form a cycle or are nested too deeply");
    file.set_name(path);
    for (const std::string& imported : file.dependency()) {
      if (!pool_.FindFileByName(imported)) build(find(imported), imported, depth + 1);
    }
    separate_similar_fields(file);
    if (nesting_) nesting_->flatten(file);
    proto_errors errors;
    const pb::FileDescriptor* const out = pool_.BuildFileCollectingErrors(file, &errors);
    if (!out) errors.raise();
    return *out;
  }

 private:
  /// The library's own files come first, because its JSON relies on their fields.
  [[nodiscard]] pb::FileDescriptorProto find(const std::string& path) const {
    if (const pb::FileDescriptor* const known = well_known_file(path)) {
      pb::FileDescriptorProto out;
      known->CopyTo(&out);
      return out;
    }
    for (const registry::resolved_reference& each : source_.dependencies) {
      if (each.reference.name == path) return parse_proto(each.schema.text);
    }
    const std::string text = known_proto_file(path);
    if (text.empty())
      throw schema_error("invalid Protobuf schema", "it imports " + path + ", which is not among its references");
    return parse_proto(text);
  }

  pb::DescriptorPool& pool_;
  const registry::registered_schema& source_;
  message_nesting* nesting_;
};

template <class Messages>
bool has_nested(const Messages& messages, std::string_view name) {
  const std::string_view first = name.substr(0, name.find('.'));
  return std::ranges::any_of(messages, [&](const pb::DescriptorProto& each) {
    return each.name() == first && (first == name || has_nested(each.nested_type(), name.substr(first.size() + 1)));
  });
}

}  // namespace

const pb::FileDescriptor& build_proto_file(pb::DescriptorPool& pool, const registry::registered_schema& source,
                                           message_nesting* nesting) {
  proto_builder builder(pool, source, nesting);
  // An Any can contain these without an import.
  pb::FileDescriptorProto well_known;
  for (const char* const name : {"duration", "empty", "field_mask", "struct", "timestamp", "wrappers"})
    well_known.add_dependency("google/protobuf/" + std::string(name) + ".proto");
  // Names that no import can have.
  builder.build(well_known, "(well-known types)", 0);
  return builder.build(parse_proto(source.schema.text), "(schema)", 0);
}

bool shows_map_entries(const std::string& schema) {
  pb::FileDescriptorProto ignored;
  return schema.find(map_entry_option) != std::string::npos || parse_descriptor(schema, ignored);
}

std::vector<std::string> protobuf_imports(const std::string& schema) {
  const pb::FileDescriptorProto file = parse_proto(schema);
  std::vector<std::string> out;
  for (const std::string& each : file.dependency()) {
    if (!well_known_file(each) && known_proto_file(each).empty()) out.push_back(each);
  }
  return out;
}

std::vector<std::pair<std::string, std::string>> split_descriptor_set(std::string_view bytes) {
  silence_protobuf();
  pb::FileDescriptorSet set;
  if (!set.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())) || set.file().empty())
    throw schema_error(
        "the file is not a Protobuf descriptor set, and its name does not end with .avsc, .proto or .json");
  std::vector<std::pair<std::string, std::string>> out;
  for (const pb::FileDescriptorProto& each : set.file())
    append_base64(out.emplace_back(each.name(), "").second, each.SerializeAsString());
  return out;
}

bool has_protobuf_message(const std::string& schema, std::string_view message) {
  const pb::FileDescriptorProto file = parse_proto(schema);
  const std::string prefix = std::string(file.package()) + '.';
  return has_nested(file.message_type(), message) ||
         (message.starts_with(prefix) && has_nested(file.message_type(), message.substr(prefix.size())));
}

std::string protobuf_text(const registry::registered_schema& source) {
  if (pb::FileDescriptorProto ignored; !parse_descriptor(source.schema.text, ignored)) return source.schema.text;
  pb::DescriptorPool pool;
  return with_declared_names(build_proto_file(pool, source).DebugString());
}

}  // namespace kafka::cli
