// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>

#include <kafka/registry.hpp>

namespace kafka::cli {

/// A header with the structs and enums of an Avro schema, for avro_serde. `name`, such as the subject, names the struct
/// that holds a value which is not a record. Pure. Throws schema_error, also for a schema of another format.
[[nodiscard]] std::string cpp_header_for(const registry::registered_schema& source, std::string_view name);

}  // namespace kafka::cli
