// SPDX-License-Identifier: Apache-2.0
// The parts of src/schemas that all of kafka-cli uses: JSON that keeps its numbers, and the error for data that is
// wrong.
#pragma once

#include "schemas/exact_number.hpp"
#include "schemas/json_value.hpp"
#include "schemas/schema_error.hpp"

namespace kafka::cli {

using schemas::append_compact_json;
using schemas::exact_number;
using schemas::field_path;
using schemas::json_value;
using schemas::parse_json;
using schemas::schema_error;

}  // namespace kafka::cli
