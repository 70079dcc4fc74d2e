// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>
#include <google/protobuf/util/type_resolver.h>

#include <memory>
#include <span>
#include <string>

#include "cli/schemas/json.hpp"
#include "cli/schemas/protobuf_checks.hpp"

namespace kafka::cli {

/// Protobuf's standard JSON for the messages of a pool. The library's converter copies all fields of each type for
/// every message, and searches them for every value. So it is used only for the well-known types that have their
/// own JSON, except Any, for which it knows only one prefix. The functions throw schema_error.
class protobuf_json {
 public:
  /// The pool must outlive this.
  explicit protobuf_json(const google::protobuf::DescriptorPool& pool);

  /// The message must have passed has_omitted_fields, which limits its depth.
  /// With `only`, it appends just the fields with these names, at any depth, and includes default values.
  void append(std::string& out, const google::protobuf::Message& message, std::span<const std::string> only = {});
  /// Replaces the content of `out`, which may then lack required fields.
  void parse(const json_value& value, google::protobuf::Message& out);

 private:
  // The value has passed check_protobuf_json.
  void fill(google::protobuf::Message& message, const json_value& value);
  void fill_any(google::protobuf::Message& any, const json_value& value);
  void put(google::protobuf::Message& message, const google::protobuf::FieldDescriptor& field, const json_value& value);

  /// Continues an object that is open.
  void append_members(std::string& out, const google::protobuf::Message& message);
  void append_any(std::string& out, const google::protobuf::Message& any);
  void append_well_known(std::string& out, const google::protobuf::Message& message);
  void append_field(std::string& out, const google::protobuf::Message& message,
                    const google::protobuf::FieldDescriptor& field);
  void append_value(std::string& out, const google::protobuf::Message& message,
                    const google::protobuf::FieldDescriptor& field, int index);

  std::unique_ptr<google::protobuf::util::TypeResolver> types_;
  protobuf_fields fields_;
  /// The argument of the running append().
  std::span<const std::string> only_;
};

}  // namespace kafka::cli
