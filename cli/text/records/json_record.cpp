// SPDX-License-Identifier: Apache-2.0
#include "cli/text/records/json_record.hpp"

#include <array>
#include <deque>
#include <limits>
#include <stdexcept>
#include <string>

#include <boost/json.hpp>

#include "base/syntax/base64.hpp"
#include "base/syntax/iso_time.hpp"
#include "base/syntax/utf8.hpp"

namespace kafka::cli {
namespace {

namespace json = boost::json;

[[noreturn]] void refuse(std::string_view member, const char* what) {
  throw std::runtime_error("\"" + std::string(member) + "\" " + what);
}

}  // namespace

struct json_record_reader::state {
  // Reused for every line. Must outlive the object.
  std::array<unsigned char, 16U << 10U> first_memory;
  json::monotonic_resource memory{first_memory.data(), first_memory.size()};
  json::value object;
  /// Decoded base64 texts. A deque, so that views into them stay valid.
  std::deque<std::string> decoded;
  json_record record;

  /// Forgets the last record and puts what `text` holds into `object`.
  void parse(std::string_view text) {
    record.partition.reset();
    record.offset = record.timestamp = -1;
    record.has_timestamp = false;
    record.key.reset();
    record.value = {};
    record.headers.clear();
    record.key_schema.clear();
    record.value_schema.clear();
    decoded.clear();
    std::destroy_at(&object);
    // release() would keep the size of the next block, which doubles with each line that exceeds `first_memory`.
    std::destroy_at(&memory);
    std::construct_at(&memory, first_memory.data(), first_memory.size());
    std::construct_at(&object, json::storage_ptr(&memory));
    boost::system::error_code failure;
    json::value parsed = json::parse(text, failure, &memory);
    if (failure) {
      if (!is_utf8(text)) throw std::runtime_error("invalid JSON: the text is not valid UTF-8; save the file as UTF-8");
      throw std::runtime_error("invalid JSON: " + failure.message());
    }
    object = std::move(parsed);
  }

  bytes_view bytes_of(const json::value& of, std::string_view member) {
    if (of.is_null()) return {};
    if (const json::string* text = of.if_string()) return bytes_view(std::string_view(*text));
    const json::object* object_of = of.if_object();
    const json::value* packed =
        object_of != nullptr && object_of->size() == 1 ? object_of->if_contains("base64") : nullptr;
    if (packed == nullptr || !packed->is_string()) refuse(member, R"(must be a string, null or {"base64":"..."})");
    if (!decode_any_base64(packed->get_string(), decoded.emplace_back())) refuse(member, "is not valid base64");
    return bytes_view(std::string_view(decoded.back()));
  }

  static std::int64_t number_of(const json::value& of, std::string_view member, std::int64_t min, std::int64_t max) {
    const std::int64_t* number = of.if_int64();
    if (number == nullptr || *number < min || *number > max) refuse(member, "is not an integer in the valid range");
    return *number;
  }

  /// A number always means milliseconds, whatever its length, because `consume` writes every timestamp like that.
  static timestamp_ms time_of(const json::value& of) {
    const json::string* text = of.if_string();
    if (text == nullptr) return number_of(of, "timestamp", INT64_MIN, INT64_MAX);
    const std::optional<timestamp_ms> moment = parse_iso_time(*text);
    if (!moment) refuse("timestamp", "is neither a number nor a time such as 2026-11-24T08:15:00Z");
    return *moment;
  }

  /// Returns false for an ordinary header.
  bool read_schema(std::string_view name, const json::value& of) {
    if (!of.is_object() || !of.get_object().contains("check") || (name != "key_schema" && name != "value_schema"))
      return false;
    (name == "key_schema" ? record.key_schema : record.value_schema) = json::serialize(of);
    return true;
  }

  void read_headers(const json::value& of, bool has_schemas = false) {
    const json::array* list = of.if_array();
    if (list == nullptr) refuse("headers", "is not an array of pairs");
    for (const json::value& each : *list) {
      const json::array* pair = each.if_array();
      if (pair == nullptr || pair->size() != 2) refuse("headers", "is not an array of pairs");
      const bytes_view name = bytes_of((*pair)[0], "headers");
      if (name.is_null()) refuse("headers", "contains a null name");
      if (has_schemas && read_schema(name.view(), (*pair)[1])) continue;
      record.headers.push_back({name.view(), bytes_of((*pair)[1], "headers")});
    }
  }

  void read_members(const json::object& members) {
    const json::value* value = members.if_contains("value");
    if (value == nullptr) throw std::runtime_error(R"(the field "value" is missing; use null for a tombstone)");
    record.value = bytes_of(*value, "value");
    if (const json::value* key = members.if_contains("key")) record.key = bytes_of(*key, "key");
    if (const json::value* headers = members.if_contains("headers")) read_headers(*headers);
    // For a record without a timestamp, `consume` writes -1.
    const json::value* timestamp = members.if_contains("timestamp");
    record.has_timestamp = timestamp != nullptr && !timestamp->is_null();
    if (record.has_timestamp) record.timestamp = time_of(*timestamp);
    if (const json::value* offset = members.if_contains("offset"); offset != nullptr && offset->is_int64())
      record.offset = offset->get_int64();
    if (const json::value* partition = members.if_contains("partition"); partition != nullptr && !partition->is_null())
      record.partition =
          static_cast<std::int32_t>(number_of(*partition, "partition", 0, std::numeric_limits<std::int32_t>::max()));
  }
};

json_record_reader::json_record_reader() : state_(std::make_unique<state>()) {}
json_record_reader::~json_record_reader() = default;

const json_record& json_record_reader::read(std::string_view line) {
  state& my = *state_;
  my.parse(line);
  const json::object* members = my.object.if_object();
  if (members == nullptr) throw std::runtime_error("expected a JSON object");
  my.read_members(*members);
  return my.record;
}

const json_record& json_record_reader::read_headers(std::string_view text) {
  state& my = *state_;
  my.parse(text);
  my.read_headers(my.object, true);
  return my.record;
}

}  // namespace kafka::cli
