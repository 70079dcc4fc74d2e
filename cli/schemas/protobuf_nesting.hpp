// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <google/protobuf/descriptor.pb.h>

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace kafka::cli {

/// A message where its schema declares it.
struct declared_message {
  /// Both are full names. They differ for a message that was moved.
  std::string name;
  std::string built_name;
  bool is_map_entry = false;
  /// Null for a file.
  const declared_message* parent = nullptr;
  std::vector<const declared_message*> nested = {};
};

/// The library builds no message that is declared more than 31 levels deep. This moves such messages further out,
/// which changes neither payloads nor JSON, and remembers where all messages were.
class message_nesting {
 public:
  /// Call it for each file after those that it imports. Throws schema_error beyond 64 levels.
  void flatten(google::protobuf::FileDescriptorProto& file);

  /// The messages of a flattened file are the `nested` of the result.
  [[nodiscard]] const declared_message& file(const std::string& path) const { return files_.at(path); }
  /// Null if there is no message with this full name.
  [[nodiscard]] const declared_message* find(std::string_view name) const;

 private:
  using message_proto = google::protobuf::DescriptorProto;

  void declare(const message_proto& message, declared_message& parent, int depth, const declared_message* new_parent);
  void rename_types(message_proto& message, const std::string& scope) const;
  void rename_type(std::string& type, std::string scope) const;
  void move_out(message_proto& message, const declared_message& declared, message_proto* new_parent, int depth) const;

  std::map<std::string, declared_message> files_;
  std::map<std::string, declared_message, std::less<>> messages_;
  /// The built names of enums, by their declared ones.
  std::map<std::string, std::string> enums_;
  bool has_moved_ = false;
};

}  // namespace kafka::cli
