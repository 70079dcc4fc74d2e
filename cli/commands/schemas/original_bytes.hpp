// SPDX-License-Identifier: Apache-2.0
// The checksums in the JSON object that names the schema of an exported key or value. Releases 0.5.0 to 0.11.0 also
// wrote its bytes there. Users keep such output, so every later release must compute the same checksums.
#pragma once

#include <string>
#include <string_view>

#include <kafka/types.hpp>

#include "cli/schemas/json.hpp"

namespace kafka::cli {

/// What a user can edit to get other bytes.
struct decoded_part {
  /// Valid JSON. White space, the order of members and the notation of numbers and strings do not matter.
  std::string_view json;
  /// The object that names the schema.
  const json_value& description;
  /// The record's schema id header.
  bytes_view header;
};

/// Replaces `bytes` with the member "base64" of the description, which "check" ties to `given`. Returns false if it has
/// none, or if anything was edited.
[[nodiscard]] bool read_original(const decoded_part& given, std::string& bytes);

/// For data that rules have changed. Appends the description with the member
/// "data_check", which ties `shown` to `transforms`, the result of transforms_of.
void append_with_data_check(std::string& out, const decoded_part& shown, std::string_view transforms);

/// Whether the description has a "data_check" that was made for this data and these rules.
[[nodiscard]] bool matches_data_check(const decoded_part& given, std::string_view transforms);

}  // namespace kafka::cli
