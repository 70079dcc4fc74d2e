// SPDX-License-Identifier: Apache-2.0
// Protobuf's JSON converter changes or drops some data without an error. These functions find such data first.
#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include "cli/schemas/json_value.hpp"

namespace kafka::cli {

/// Throws a schema_error that names the field unless the value is the standard JSON of such a message.
void check_protobuf_json(const google::protobuf::Descriptor& type, const json_value& value);

/// Whether the message has unknown fields or extensions, which its JSON would omit. Throws schema_error if it has a
/// group or a string that is not UTF-8, or is nested more than 60 levels deep. `factory` parses the contents of Any.
[[nodiscard]] bool has_omitted_fields(const google::protobuf::Message& message,
                                      google::protobuf::MessageFactory& factory);

}  // namespace kafka::cli
