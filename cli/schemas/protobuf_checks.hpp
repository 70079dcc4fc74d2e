// SPDX-License-Identifier: Apache-2.0
// Protobuf's JSON converter changes or drops some data without an error. These functions find such data first.
#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include <map>
#include <string>
#include <string_view>
#include <unordered_map>

#include "cli/schemas/json.hpp"

namespace kafka::cli {

/// Finds fields by either of their names.
class protobuf_fields {
 public:
  /// Null if the type has no such field.
  [[nodiscard]] const google::protobuf::FieldDescriptor* find(const google::protobuf::Descriptor& type,
                                                              std::string_view name);

 private:
  std::map<const google::protobuf::Descriptor*, std::unordered_map<std::string_view, int>> indexes_;
};

/// The type that the last segment of the URL names; the prefix is free. Null if the pool of `any` lacks it.
[[nodiscard]] const google::protobuf::Descriptor* type_in_any(const google::protobuf::Descriptor& any,
                                                              const std::string& url);

/// Whether it is a well-known type whose JSON is not an object with its fields.
[[nodiscard]] bool has_own_json(const google::protobuf::Descriptor& type);

/// Whether JSON null is a value of the field. For other fields, it means that they are not set.
[[nodiscard]] bool holds_null(const google::protobuf::FieldDescriptor& field);

/// Throws a schema_error that names the field unless the value is the standard JSON of such a message.
void check_protobuf_json(const google::protobuf::Descriptor& type, const json_value& value, protobuf_fields& fields);

/// Whether the message has unknown fields or extensions, which its JSON would omit. Throws schema_error if it has a
/// group or a string that is not UTF-8, or is nested more than 64 levels deep. `factory` parses the contents of Any.
[[nodiscard]] bool has_omitted_fields(const google::protobuf::Message& message,
                                      google::protobuf::MessageFactory& factory);

}  // namespace kafka::cli
