// SPDX-License-Identifier: Apache-2.0
// Which schemas are the same for a registry.
#pragma once

#include <string>
#include <string_view>

namespace kafka::fake {

/// A text that is the same for equal schemas. Avro ignores white space, the order of attributes, and how names and
/// primitive types are spelled. JSON Schema ignores white space, and with `normalizes` the order of members. Protobuf
/// ignores nothing. Throws schemas::schema_error for invalid JSON.
[[nodiscard]] std::string canonical_schema(std::string_view type, std::string text, bool normalizes);

/// A hash in the form of a UUID.
[[nodiscard]] std::string guid_of_content(std::string_view content);

}  // namespace kafka::fake
