// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/record.hpp>

namespace kafka::cli {

/// A record as `consume --json` writes it. Does not own its bytes.
struct json_record {
  std::optional<std::int32_t> partition;
  /// -1 unless the object has a valid one.
  std::int64_t offset = -1;
  /// -1 for a record without one. `has_timestamp` says whether a JSON object states that, or lacks the member.
  timestamp_ms timestamp = -1;
  bool has_timestamp = false;
  /// Unset: the object has no such member, which is different from null.
  std::optional<bytes_view> key;
  bytes_view value;
  std::vector<header> headers;
  /// Only from CSV: the JSON objects that name the schemas of a decoded key and value. Otherwise empty.
  std::string key_schema;
  std::string value_schema;
};

/// Reads one JSON object per line: {"partition", "offset", "timestamp", "key", "value", "headers": [[name, value],
/// ...]}. Only the value is required. Other members are ignored. Bytes are a string, null, or {"base64": "..."}. A
/// timestamp is a number of milliseconds, or a date and time as in parse_iso_time. Not thread-safe.
class json_record_reader {
 public:
  json_record_reader();
  json_record_reader(const json_record_reader&) = delete;
  json_record_reader& operator=(const json_record_reader&) = delete;
  ~json_record_reader();

  /// The result is valid until the next call. Throws a std::runtime_error that says what is wrong.
  const json_record& read(std::string_view line);
  /// The same for the headers cell of CSV, which has only headers and schemas.
  const json_record& read_headers(std::string_view text);

 private:
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace kafka::cli
