// SPDX-License-Identifier: Apache-2.0
#include "schemas/avro_schema.hpp"

#include <cmath>
#include <optional>
#include <set>
#include <utility>

#include <kafka/registry.hpp>

#include "schemas/avro_unions.hpp"
#include "schemas/exact_number.hpp"
#include "schemas/json_scalars.hpp"
#include "schemas/schema_error.hpp"

namespace kafka::schemas {
namespace {

using avro_kind = avro_type::kind;
using avro_logic = avro_type::logic;

[[noreturn]] void reject_schema(const std::string& why) {
  throw schema_error("invalid Avro schema", why);
}

std::optional<avro_kind> primitive_named(std::string_view name) {
  // In the order of avro_type::kind.
  constexpr std::string_view names[] = {"null", "boolean", "int", "long", "float", "double", "bytes", "string"};
  for (std::size_t at = 0; at < std::size(names); ++at) {
    if (names[at] == name) return static_cast<avro_kind>(at);
  }
  return std::nullopt;
}

const json_value& required(const json_value& object, const char* member) {
  const json_value* const found = object.find(member);
  if (!found) reject_schema('"' + std::string(member) + "\" is missing in " + std::string(object.raw.substr(0, 60)));
  return *found;
}

const std::vector<json_value>& required_list(const json_value& object, const char* member) {
  const json_value& found = required(object, member);
  if (found.is != json_value::kind::array) reject_schema('"' + std::string(member) + "\" is not an array");
  return found.items;
}

std::optional<std::size_t> count_in(const json_value* json) {
  const auto number = json ? exact_number::parse(json->raw) : std::nullopt;
  const auto count = number ? number->to_integer() : std::nullopt;
  if (!count || *count < 0 || *count > INT32_MAX) return std::nullopt;
  return static_cast<std::size_t>(*count);
}

std::vector<std::string> aliases_in(const json_value& json) {
  std::vector<std::string> out;
  if (const json_value* const list = json.find("aliases")) {
    for (const json_value& each : list->items) out.push_back(each.text);
  }
  return out;
}

void set_decimal(const json_value& json, avro_type& type) {
  const auto precision = count_in(json.find("precision"));
  const auto scale = json.find("scale") ? count_in(json.find("scale")) : 0;
  if (!precision || !scale || *precision == 0 || *precision > avro_precision_max || *scale > *precision) return;
  const double digits_of_fixed = std::log10(2.0) * (8 * static_cast<double>(type.size) - 1);
  if (type.is == avro_kind::fixed && static_cast<double>(*precision) > digits_of_fixed) return;
  type.means = avro_logic::decimal;
  type.precision = *precision;
  type.scale = *scale;
}

void set_logical_type(const json_value& json, avro_type& type) {
  struct time_type {
    std::string_view name;
    avro_kind base;
    avro_logic means;
    std::size_t scale;
  };
  constexpr time_type times[] = {{"date", avro_kind::int32, avro_logic::date, 0},
                                 {"time-millis", avro_kind::int32, avro_logic::time, 3},
                                 {"time-micros", avro_kind::int64, avro_logic::time, 6},
                                 {"timestamp-millis", avro_kind::int64, avro_logic::timestamp, 3},
                                 {"timestamp-micros", avro_kind::int64, avro_logic::timestamp, 6},
                                 {"timestamp-nanos", avro_kind::int64, avro_logic::timestamp, 9},
                                 {"local-timestamp-millis", avro_kind::int64, avro_logic::local_timestamp, 3},
                                 {"local-timestamp-micros", avro_kind::int64, avro_logic::local_timestamp, 6},
                                 {"local-timestamp-nanos", avro_kind::int64, avro_logic::local_timestamp, 9}};
  const std::string_view name = json.text_of("logicalType");
  for (const time_type& each : times) {
    if (each.name != name || each.base != type.is) continue;
    type.means = each.means;
    type.scale = each.scale;
  }
  if (name == "decimal" && (type.is == avro_kind::bytes || type.is == avro_kind::fixed)) set_decimal(json, type);
  type.is_big_decimal = name == "big-decimal" && type.is == avro_kind::bytes;
  if (name == "uuid" && (type.is == avro_kind::string || (type.is == avro_kind::fixed && type.size == 16)))
    type.means = avro_logic::uuid;
}

void set_connect_time(const json_value& json, avro_type& type) {
  struct connect_time {
    std::string_view name;
    avro_kind base;
    avro_logic means;
    std::int64_t tick;
  };
  constexpr std::int64_t day = 86'400'000'000'000;
  constexpr std::int64_t millisecond = 1'000'000;
  constexpr connect_time times[] = {
      {"org.apache.kafka.connect.data.Date", avro_kind::int32, avro_logic::date, day},
      {"org.apache.kafka.connect.data.Time", avro_kind::int32, avro_logic::time, millisecond},
      {"org.apache.kafka.connect.data.Timestamp", avro_kind::int64, avro_logic::timestamp, millisecond},
      {"io.debezium.time.Date", avro_kind::int32, avro_logic::date, day},
      {"io.debezium.time.Time", avro_kind::int32, avro_logic::time, millisecond},
      {"io.debezium.time.MicroTime", avro_kind::int64, avro_logic::time, 1000},
      {"io.debezium.time.NanoTime", avro_kind::int64, avro_logic::time, 1},
      {"io.debezium.time.MicroDuration", avro_kind::int64, avro_logic::time, 1000},
      {"io.debezium.time.NanoDuration", avro_kind::int64, avro_logic::time, 1},
      {"io.debezium.time.Timestamp", avro_kind::int64, avro_logic::timestamp, millisecond},
      {"io.debezium.time.MicroTimestamp", avro_kind::int64, avro_logic::timestamp, 1000},
      {"io.debezium.time.NanoTimestamp", avro_kind::int64, avro_logic::timestamp, 1},
      {"io.debezium.time.IsoDate", avro_kind::string, avro_logic::date, 0},
      {"io.debezium.time.IsoTime", avro_kind::string, avro_logic::time, 0},
      {"io.debezium.time.IsoTimestamp", avro_kind::string, avro_logic::timestamp, 0},
      {"io.debezium.time.ZonedTimestamp", avro_kind::string, avro_logic::timestamp, 0}};
  const std::string_view name = json.text_of("connect.name");
  for (const connect_time& each : times) {
    if (each.name != name || each.base != type.is) continue;
    type.connect_means = each.means;
    type.connect_tick = each.tick;
  }
}

void add_index(avro_type& to, const std::string& name) {
  if (!to.indexes.emplace(name, to.indexes.size()).second) reject_schema(to.name + " has \"" + name + "\" twice");
}

}  // namespace

const avro_type& avro_schema::add(std::string text) {
  blank_json_comments(text);  // Avro's parser for Java accepts them
  first_definition_.clear();
  const std::size_t first = types_.size();
  const avro_type& root = parse(documents_.emplace_back(parse_json(texts_.emplace_back(std::move(text)))), {});
  // Only now do recursive records have all their fields.
  for (std::size_t at = first; at < types_.size(); ++at) choose_displays(types_[at]);
  return root;
}

const avro_type& avro_schema::add_with_references(const registry::registered_schema& source) {
  for (const registry::resolved_reference& each : source.dependencies) add(each.schema.text);
  return add(source.schema.text);
}

const avro_type& avro_schema::parse(const json_value& json, std::string_view space) {
  if (json.is == json_value::kind::string) return parse_name(json.text, space);
  if (json.is == json_value::kind::array) return parse_union(json, space);
  const json_value& type = required(json, "type");
  if (type.is != json_value::kind::string) return parse(type, space);
  if (type.text == "record" || type.text == "error") {
    avro_type& out = define(json, avro_kind::record, space);
    parse_fields(json, out);
    return out;
  }
  if (type.text == "enum") {
    avro_type& out = define(json, avro_kind::enumeration, space);
    for (const json_value& each : required_list(json, "symbols")) add_index(out, out.symbols.emplace_back(each.text));
    out.default_symbol = json.text_of("default");
    return out;
  }
  if (type.text == "array" || type.text == "map") {
    const bool is_array = type.text == "array";
    const avro_type& items = parse(required(json, is_array ? "items" : "values"), space);
    return types_.emplace_back(
        avro_type{.is = is_array ? avro_kind::array : avro_kind::map, .name = type.text, .items = &items});
  }
  if (type.text == "fixed") {
    avro_type& out = define(json, avro_kind::fixed, space);
    const auto size = count_in(json.find("size"));
    if (!size) reject_schema(out.name + " has no valid size");
    out.size = *size;
    set_logical_type(json, out);
    return out;
  }
  const auto primitive = primitive_named(type.text);
  if (!primitive) return parse_name(type.text, space);
  avro_type& out = types_.emplace_back(avro_type{.is = *primitive, .name = type.text});
  set_logical_type(json, out);
  if (out.means == avro_logic::none) set_connect_time(json, out);
  return out;
}

const avro_type& avro_schema::parse_name(std::string_view name, std::string_view space) {
  if (const auto primitive = primitive_named(name)) {
    const avro_type*& known = primitives_[std::string(name)];
    if (!known) known = &types_.emplace_back(avro_type{.is = *primitive, .name = std::string(name)});
    return *known;
  }
  const bool is_short = name.find('.') == std::string_view::npos;
  auto found = is_short ? named_.find(std::string(space) + '.' + std::string(name)) : named_.end();
  if (found == named_.end()) found = named_.find(name.substr(name.starts_with('.') ? 1 : 0));
  if (found == named_.end()) reject_schema("the type \"" + std::string(name) + "\" is not defined");
  return *found->second.first;
}

const avro_type& avro_schema::parse_union(const json_value& json, std::string_view space) {
  avro_type& out = types_.emplace_back(avro_type{.is = avro_kind::choice, .name = "union"});
  for (const json_value& each : json.items) {
    const avro_type& branch = parse(each, space);
    if (branch.is == avro_kind::choice) reject_schema("a union directly contains another union");
    // Some writers repeat a type, for example with different logical types.
    if (!out.indexes.emplace(branch.name, out.branches.size()).second) repeated_branch_ = branch.name;
    out.branches.push_back({&branch});
  }
  return out;
}

avro_type& avro_schema::define(const json_value& json, avro_kind is, std::string_view space) {
  constexpr std::size_t name_max = 1000;
  std::string name = required(json, "name").text;
  if (json.find("namespace")) space = json.text_of("namespace");
  if (name.empty()) reject_schema("a type has no name");
  if (name.find('.') == std::string::npos && !space.empty()) name = std::string(space) + '.' + name;
  if (name.size() > name_max) reject_schema("a name has more than " + std::to_string(name_max) + " characters");
  avro_type& out =
      types_.emplace_back(avro_type{.is = is, .name = name, .aliases = aliases_in(json), .doc = json.text_of("doc")});
  // A schema may repeat a definition of one of its references.
  auto& [known, document] = named_[name];
  if (known && document == documents_.size()) reject_schema("the type \"" + name + "\" is defined twice");
  if (first_definition_.empty()) first_definition_ = name;
  known = &out;
  document = documents_.size();
  return out;
}

void avro_schema::parse_fields(const json_value& json, avro_type& record) {
  const std::size_t dot = record.name.rfind('.');
  const std::string_view space = std::string_view(record.name).substr(0, dot == std::string::npos ? 0 : dot);
  for (const json_value& each : required_list(json, "fields")) {
    avro_type::field field{.name = required(each, "name").text,
                           .default_value = each.find("default"),
                           .aliases = aliases_in(each),
                           .doc = each.text_of("doc")};
    add_index(record, field.name);
    append_json_string(field.json_name, field.name);
    field.json_name += ':';
    field.type = &parse(required(each, "type"), space);
    record.fields.push_back(std::move(field));
  }
}

}  // namespace kafka::schemas
