// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>

namespace kafka::cli {

/// The text of a .proto file that Confluent's serializers import without registering it, except those below
/// google/protobuf/, which the Protobuf library has. Empty for any other path.
[[nodiscard]] std::string known_proto_file(std::string_view path);

}  // namespace kafka::cli
