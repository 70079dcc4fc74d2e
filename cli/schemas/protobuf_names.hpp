// SPDX-License-Identifier: Apache-2.0
// Protobuf 3.21 rejects proto3 fields whose names differ only in case and underscores, such as `deleted` and
// `__deleted`. Later releases require only different JSON names. So such fields are built under other names.
#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>

#include <string>
#include <string_view>

namespace kafka::cli {

/// Gives these fields a suffix. Their JSON names stay.
void separate_similar_fields(google::protobuf::FileDescriptorProto& file);

/// The name without that suffix. It points into the pool.
[[nodiscard]] std::string_view declared_name(const google::protobuf::FieldDescriptor& field);

/// Removes the suffixes from the text of a file.
[[nodiscard]] std::string with_declared_names(std::string_view text);

}  // namespace kafka::cli
