// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "schemas/avro_schema.hpp"

namespace kafka::schemas {

/// Appends a value in Avro's binary encoding. Missing fields get their defaults. Throws a schema_error that names the
/// field if the value does not fit the type; `out` may then have gained any bytes.
void append_json_as_avro(std::string& out, const avro_type& type, const json_value& value);
/// The same for the default of a field that has one.
void append_avro_default(std::string& out, const avro_type::field& field);

}  // namespace kafka::schemas
