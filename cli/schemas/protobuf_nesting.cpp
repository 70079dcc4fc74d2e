// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/protobuf_nesting.hpp"

#include <utility>

#include "cli/schemas/json.hpp"

namespace kafka::cli {
namespace {

constexpr int built_depth_max = 31;
constexpr int declared_depth_max = 64;
/// The depth of a moved message. The entries of its maps must stay inside it.
constexpr int moved_depth = built_depth_max - 1;

std::string name_in(const std::string& scope, const std::string& name) {
  return scope.empty() ? name : scope + '.' + name;
}

}  // namespace

void message_nesting::flatten(google::protobuf::FileDescriptorProto& file) {
  const std::string& package = file.package();
  declared_message& root = files_[file.name()] = {.name = package, .built_name = package};
  for (const auto& each : file.enum_type())
    enums_.emplace(name_in(package, each.name()), name_in(package, each.name()));
  for (const message_proto& each : file.message_type()) declare(each, root, 1, nullptr);
  if (!has_moved_) return;
  // They do not affect payloads, and could name a moved message.
  file.clear_service();
  for (auto& each : *file.mutable_extension()) {
    rename_type(*each.mutable_extendee(), package);
    if (each.has_type_name()) rename_type(*each.mutable_type_name(), package);
  }
  for (int at = 0; at < file.message_type_size(); ++at) {
    rename_types(*file.mutable_message_type(at), package);
    move_out(*file.mutable_message_type(at), *root.nested[static_cast<std::size_t>(at)], nullptr, 1);
  }
}

const declared_message* message_nesting::find(std::string_view name) const {
  const auto found = messages_.find(name);
  return found == messages_.end() ? nullptr : &found->second;
}

void message_nesting::declare(const message_proto& message, declared_message& parent, int depth,
                              const declared_message* new_parent) {
  const bool is_map_entry = message.options().map_entry();
  if (depth > declared_depth_max + (is_map_entry ? 1 : 0))
    throw schema_error("the schema is nested more than " + std::to_string(declared_depth_max) + " levels deep");
  const std::string name = name_in(parent.name, message.name());
  const auto [added, is_new] = messages_.try_emplace(name);
  if (!is_new) throw schema_error("invalid Protobuf schema", '"' + name + "\" is already defined");
  const bool moves =
      !is_map_entry && (depth > built_depth_max || (depth == built_depth_max && message.nested_type_size() > 0));
  has_moved_ = has_moved_ || moves;
  declared_message& out = added->second = {
      .name = name,
      .built_name = moves
                        ? name_in(new_parent->built_name, message.name() + "_moved_" + std::to_string(messages_.size()))
                        : name_in(parent.built_name, message.name()),
      .is_map_entry = is_map_entry,
      .parent = &parent};
  parent.nested.push_back(&out);
  for (const auto& each : message.enum_type())
    enums_.emplace(name_in(name, each.name()), name_in(out.built_name, each.name()));
  for (const message_proto& each : message.nested_type())
    declare(each, out, depth + 1, depth == moved_depth - 1 ? &out : new_parent);
}

void message_nesting::rename_types(message_proto& message, const std::string& scope) const {
  const std::string name = name_in(scope, message.name());
  for (auto* const fields : {message.mutable_field(), message.mutable_extension()}) {
    for (auto& each : *fields) {
      if (each.has_extendee()) rename_type(*each.mutable_extendee(), name);
      if (each.has_type_name()) rename_type(*each.mutable_type_name(), name);
    }
  }
  for (message_proto& each : *message.mutable_nested_type()) rename_types(each, name);
}

/// The innermost scope that has the type wins. The library reports a type that none has.
void message_nesting::rename_type(std::string& type, std::string scope) const {
  const bool is_full = type.starts_with('.');
  for (;;) {
    const std::string name = is_full ? type.substr(1) : name_in(scope, type);
    const declared_message* const message = find(name);
    const auto enumeration = enums_.find(name);
    if (message || enumeration != enums_.end()) {
      type = '.' + (message ? message->built_name : enumeration->second);
      return;
    }
    if (is_full || scope.empty()) return;
    const std::size_t dot = scope.rfind('.');
    scope.resize(dot == std::string::npos ? 0 : dot);
  }
}

void message_nesting::move_out(message_proto& message, const declared_message& declared, message_proto* new_parent,
                               int depth) const {
  if (depth == moved_depth - 1) new_parent = &message;
  google::protobuf::RepeatedPtrField<message_proto> nested;
  nested.Swap(message.mutable_nested_type());
  for (int at = 0; at < nested.size(); ++at) {
    const declared_message& inner = *declared.nested[static_cast<std::size_t>(at)];
    message_proto& each = nested[at];
    move_out(each, inner, new_parent, depth + 1);
    const bool stays = inner.built_name == name_in(declared.built_name, each.name());
    each.set_name(inner.built_name.substr(inner.built_name.rfind('.') + 1));
    (stays ? message : *new_parent).add_nested_type()->Swap(&each);
  }
}

}  // namespace kafka::cli
