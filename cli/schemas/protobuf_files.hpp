// SPDX-License-Identifier: Apache-2.0
// Builds Protobuf's descriptors from schemas. The functions throw schema_error.
#pragma once

#include <google/protobuf/descriptor.h>

#include <kafka/registry.hpp>

namespace kafka::cli {

/// Adds a schema and what it imports to the pool.
[[nodiscard]] const google::protobuf::FileDescriptor& build_proto_file(google::protobuf::DescriptorPool& pool,
                                                                       const registry::registered_schema& source);

/// Whether the entries of maps are messages of their own in this schema: in a descriptor, or in a text made from one.
[[nodiscard]] bool shows_map_entries(const std::string& schema);

}  // namespace kafka::cli
