// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>

#include "schemas/avro_schema.hpp"

namespace kafka::schemas {

/// Appends the JSON of one value in Avro's binary encoding, which must take all of `payload`. Throws schema_error if it
/// does not fit the type, is deeper than avro_depth_max, or if its JSON would be larger than 1 MiB plus 1,000 times the
/// payload, or than 256 MiB. For `keeps_branches`, see needs_wrapping.
void append_avro_as_json(std::string& out, const avro_type& type, std::string_view payload,
                         bool keeps_branches = false);

/// The same for the whole key or value of a record. Confluent's serializers write one of type bytes without its length.
/// The JSON of a key keeps even those differences between values that only their bytes show.
void append_avro_payload_as_json(std::string& out, const avro_type& type, std::string_view payload, bool is_key);

}  // namespace kafka::schemas
