// SPDX-License-Identifier: Apache-2.0
// Any bytes as an Avro payload. Before a zero byte, they may have a schema in place of the built-in one. What is read
// is valid JSON, and stays the same when it is written and read again.
#include <cstddef>
#include <cstdint>

#include "schemas/avro_reader.hpp"
#include "schemas/avro_writer.hpp"
#include "schemas/schema_error.hpp"

namespace {

using namespace kafka::schemas;

constexpr const char* every_type =
    R"({"type":"record","name":"All","fields":[{"name":"a","type":["null","boolean","long","double",
  "string","bytes",{"type":"int","logicalType":"date"},{"type":"array","items":"All"},{"type":"map","values":["null","All"]},"All",
  {"type":"enum","name":"E","symbols":["NaN","x"]},{"type":"fixed","name":"U","size":16,"logicalType":"uuid"},
  {"type":"fixed","name":"D","size":9,"logicalType":"decimal","precision":21,"scale":3},
  {"type":"record","name":"T","fields":[{"name":"at","type":{"type":"long","logicalType":"timestamp-micros"}},
    {"name":"f","type":"float"}]}]}]})";

void check_round_trip(const avro_type& type, const std::string& json) {
  std::string compact;
  append_compact_json(compact, json);
  if (compact != json) __builtin_trap();
  std::string written;
  try {
    append_json_as_avro(written, type, parse_json(json));
  } catch (const schema_error&) {
    return;  // readers accept more: repeated map keys, and decimals beyond their precision
  }
  std::string again;
  append_avro_as_json(again, type, written);
  if (again != json) __builtin_trap();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static avro_schema built_in;
  static const avro_type& all = built_in.add(every_type);
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const std::size_t end = bytes.find('\0');
  const bool has_schema = end != std::string_view::npos && (bytes.starts_with('{') || bytes.starts_with('['));
  avro_schema given;
  std::string json;
  try {
    append_avro_as_json(json, has_schema ? given.add(std::string(bytes.substr(0, end))) : all,
                        bytes.substr(has_schema ? end + 1 : 0));
  } catch (const schema_error&) {
    return 0;
  }
  if (!has_schema) check_round_trip(all, json);
  return 0;
}
