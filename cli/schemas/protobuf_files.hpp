// SPDX-License-Identifier: Apache-2.0
// Builds Protobuf's descriptors from schemas. The functions throw schema_error.
#pragma once

#include <google/protobuf/descriptor.h>

#include <kafka/registry.hpp>

#include "cli/schemas/protobuf_nesting.hpp"

namespace kafka::cli {

/// Adds a schema and what it imports to the pool. Without `nesting`, the library's limit for nested messages applies.
[[nodiscard]] const google::protobuf::FileDescriptor& build_proto_file(google::protobuf::DescriptorPool& pool,
                                                                       const registry::registered_schema& source,
                                                                       message_nesting* nesting = nullptr);

/// Whether the entries of maps are messages of their own in this schema: in a descriptor, or in a text made from one.
[[nodiscard]] bool shows_map_entries(const std::string& schema);

}  // namespace kafka::cli
