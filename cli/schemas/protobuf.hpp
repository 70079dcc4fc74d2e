// SPDX-License-Identifier: Apache-2.0
// What needs the Protobuf library. The functions throw schema_error, and always do so in a build without it. A schema
// is the text of a .proto file, or a FileDescriptorProto in base64.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/schemas/payload_codec.hpp"

namespace kafka::cli {

[[nodiscard]] std::unique_ptr<compiled_schema> compile_protobuf(const registry::registered_schema& source);

/// The paths that a schema imports, except those that are built in.
[[nodiscard]] std::vector<std::string> protobuf_imports(const std::string& schema);

/// The path and the schema of each file of a FileDescriptorSet.
[[nodiscard]] std::vector<std::pair<std::string, std::string>> split_descriptor_set(std::string_view bytes);

/// Whether the schema defines a message with this name, with or without its package.
[[nodiscard]] bool has_protobuf_message(const std::string& schema, std::string_view message);

/// The schema as the text of a .proto file.
[[nodiscard]] std::string protobuf_text(const registry::registered_schema& source);

}  // namespace kafka::cli
