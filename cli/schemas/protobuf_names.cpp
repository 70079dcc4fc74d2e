// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/protobuf_names.hpp"

#include <cstddef>
#include <map>
#include <set>

#include "base/text.hpp"

namespace kafka::cli {
namespace {

/// The field's number follows. Without underscores, the suffix is the same in the name of a map's entry type.
constexpr std::string_view similar_mark = "0KafkaCliSimilar";

std::string camel_case_of(std::string_view name) {
  std::string out;
  for (std::size_t at = 0; at < name.size(); ++at) {
    if (name[at] != '_') out += at > 0 && name[at - 1] == '_' ? to_upper(name[at]) : name[at];
  }
  return out;
}

void separate_in(google::protobuf::DescriptorProto& message) {
  std::map<std::string, google::protobuf::DescriptorProto*> entries;
  for (auto& each : *message.mutable_nested_type()) {
    separate_in(each);
    if (each.options().map_entry()) entries.emplace(each.name(), &each);
  }
  std::set<std::string> folded_names;
  std::set<std::string> json_names;
  for (auto& field : *message.mutable_field()) {
    const std::string camel_case = camel_case_of(field.name());
    const std::string json_name = field.has_json_name() ? field.json_name() : camel_case;
    const bool is_similar = !folded_names.insert(to_lower(camel_case)).second;
    // The library rightly rejects equal JSON names.
    if (!json_names.insert(json_name).second || !is_similar) continue;
    const std::string suffix = std::string(similar_mark) + std::to_string(field.number());
    field.set_json_name(json_name);
    field.mutable_name()->append(suffix);
    constexpr std::string_view ending = "Entry";
    const auto entry = entries.find(field.type_name().substr(field.type_name().rfind('.') + 1));
    if (entry == entries.end() || !entry->first.ends_with(ending)) continue;
    for (std::string* const name : {field.mutable_type_name(), entry->second->mutable_name()})
      name->insert(name->size() - ending.size(), suffix);
  }
}

}  // namespace

void separate_similar_fields(google::protobuf::FileDescriptorProto& file) {
  if (file.syntax() != "proto3") return;
  for (auto& each : *file.mutable_message_type()) separate_in(each);
}

std::string_view declared_name(const google::protobuf::FieldDescriptor& field) {
  const std::string_view name = field.name();
  return name.substr(0, name.find(similar_mark));
}

std::string with_declared_names(std::string_view text) {
  std::string out;
  for (std::size_t at = 0; (at = text.find(similar_mark)) != std::string_view::npos;) {
    out += text.substr(0, at);
    text = trimmed_front(text.substr(at + similar_mark.size()), "0123456789");
  }
  return out.append(text);
}

}  // namespace kafka::cli
