// SPDX-License-Identifier: Apache-2.0
#include "fake/registry/schema_identity.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>

#include "base/fnv1a.hpp"
#include "base/syntax/uuid_text.hpp"
#include "schemas/json_scalars.hpp"
#include "schemas/json_value.hpp"

namespace kafka::fake {

namespace {

/// `space` is set where Avro expects a type or a name. Keywords and field names get it too, as they do in equal
/// schemas.
void append_canonical(std::string& out, schemas::json_value& json, bool sorts, std::optional<std::string> space) {
  using json_kind = schemas::json_value::kind;
  if (space && json.items.size() == 1 && json.find("type")) return append_canonical(out, json.items[0], sorts, space);
  if (json.is == json_kind::string) {
    const bool is_short = space && json.text.find('.') == std::string::npos;
    schemas::append_json_string(out, is_short ? *space + '.' + json.text : json.text);
    return;
  }
  if (json.items.empty()) return schemas::append_compact_json(out, json.raw);
  constexpr std::string_view named_types[] = {"record", "error", "enum", "fixed"};
  constexpr std::string_view typed_members[] = {"", "name", "type", "items", "values", "fields"};
  const bool is_named = space && std::ranges::count(named_types, json.text_of("type")) > 0;
  if (is_named && json.find("namespace")) space = json.text_of("namespace");
  if (const std::size_t dot = json.text_of("name").rfind('.'); is_named && dot != std::string_view::npos)
    space = json.text_of("name").substr(0, dot);
  if (sorts && json.is == json_kind::object) std::ranges::sort(json.items, {}, &schemas::json_value::name);
  out += json.raw.front();
  for (schemas::json_value& each : json.items) {
    if (is_named && each.name == "namespace") continue;
    schemas::append_json_string(out, each.name);
    append_canonical(out, each, sorts, std::ranges::count(typed_members, each.name) > 0 ? space : std::nullopt);
  }
  out += json.raw.back();
}

}  // namespace

std::string canonical_schema(std::string_view type, std::string text, bool normalizes) {
  if (type == "PROTOBUF") return text;
  const bool is_avro = type == "AVRO";
  if (is_avro) schemas::blank_json_comments(text);
  schemas::json_value json = schemas::parse_json(text);
  std::string out;
  append_canonical(out, json, is_avro || normalizes, is_avro ? std::optional<std::string>("") : std::nullopt);
  return out;
}

std::string guid_of_content(std::string_view content) {
  const std::uint64_t first = fnv1a_64(content);
  const std::uint64_t second = fnv1a_64(content, ~first);
  uuid_bytes bytes{};
  for (std::size_t at = 0; at < bytes.size(); ++at)
    bytes[at] = static_cast<std::uint8_t>((at < 8 ? first : second) >> (at % 8 * 8));
  std::string out;
  append_uuid_text(out, bytes);
  return out;
}

}  // namespace kafka::fake
