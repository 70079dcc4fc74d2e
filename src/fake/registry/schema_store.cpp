// SPDX-License-Identifier: Apache-2.0
#include "fake/registry/schema_store.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "fake/registry/avro_compatibility.hpp"
#include "fake/registry/schema_identity.hpp"
#include "schemas/schema_error.hpp"

namespace kafka::fake {

namespace {

/// `otherwise` if the subject names no context.
std::string context_of(std::string_view name, const std::string& otherwise = ".") {
  const std::size_t end = name.find(':', 1);
  return name.starts_with(":.") && end != std::string_view::npos ? std::string(name.substr(1, end - 1)) : otherwise;
}

/// The name under which a subject is stored.
std::string qualified(std::string_view name, const std::string& otherwise = ".") {
  if (const std::string own = context_of(name, ""); !own.empty()) return qualified(name.substr(own.size() + 2), own);
  return (otherwise == "." ? "" : ':' + otherwise + ':') + std::string(name);
}

/// The schema's direct and indirect references, and then its own text.
std::vector<std::string_view> texts_of(const stored_schema& schema) {
  std::map<std::size_t, const stored_schema*> used;
  for (std::vector<const stored_schema*> open = schema.referenced; !open.empty();) {
    const stored_schema* const next = open.back();
    open.pop_back();
    if (used.emplace(next->sequence, next).second)
      open.insert(open.end(), next->referenced.begin(), next->referenced.end());
  }
  std::vector<std::string_view> out;
  out.reserve(used.size() + 1);
  for (const auto& [sequence, each] : used) out.emplace_back(each->text);
  out.emplace_back(schema.text);
  return out;
}

}  // namespace

void schema_store::complete(stored_schema& schema, std::string_view name, bool normalizes) const try {
  if (schema.type != "AVRO" && schema.type != "JSON" && schema.type != "PROTOBUF")
    throw schemas::schema_error("the type " + schema.type + " is not AVRO, JSON or PROTOBUF");
  if (schema.text.empty()) throw schemas::schema_error("it is empty");
  std::string content = schema.type + canonical_schema(schema.type, schema.text, normalizes);
  for (const fake_schema_reference& each : schema.references) {
    const auto found = subjects_.find(qualified(each.subject, context_of(name)));
    if (found == subjects_.end() || each.version < 1 || std::cmp_greater(each.version, found->second.versions.size()))
      throw schemas::schema_error("the subject " + each.subject + " has no version " + std::to_string(each.version));
    schema.referenced.push_back(&version{&found->second, static_cast<std::size_t>(each.version)}.schema());
    content += '\0' + each.name + '\0' + each.subject + '\0' + std::to_string(each.version);
    content += schema.referenced.back()->guid;
  }
  if (schema.type == "AVRO") (void)avro_version(texts_of(schema));
  schema.plain_guid = guid_of_content(content);
  schema.guid = guid_of_content(content + schema.contract);
} catch (const schemas::schema_error& wrong) {
  throw registry_error(42201, std::string("Invalid schema: ") + wrong.what());
}

std::string schema_store::conflict_with(const subject& earlier, const stored_schema& schema, std::size_t only) const {
  const std::string& level = level_of(earlier.name, true);
  const std::size_t last = only > 0 ? only : earlier.versions.size();
  const std::size_t first = only == 0 && level.ends_with("TRANSITIVE") ? 1 : last;
  for (std::size_t number = last; number >= first && level != "NONE"; --number) {
    const stored_schema& old = version{&earlier, number}.schema();
    const std::string place = level + ", version " + std::to_string(number) + ": ";
    if (old.type != schema.type) return place + "its type is " + old.type;
    if (schema.type != "AVRO") continue;
    const avro_version newer(texts_of(schema));
    const avro_version older(texts_of(old));
    std::string why = level.starts_with("FORWARD") ? "" : newer.why_cannot_read(older);
    if (why.empty() && !level.starts_with("BACKWARD")) why = older.why_cannot_read(newer);
    if (!why.empty()) return place + why;
  }
  return {};
}

schema_store::version schema_store::add(std::string_view name, stored_schema schema, bool normalizes) {
  const std::string full_name = qualified(name);
  if (full_name.empty()) throw registry_error(42208, "The subject is empty");
  complete(schema, name, normalizes);
  if (const auto found = subjects_.find(full_name); found != subjects_.end()) {
    const subject& earlier = found->second;
    if (earlier.by_guid.contains(schema.guid)) return {&earlier, earlier.by_guid.at(schema.guid)};
    if (const std::string why = conflict_with(earlier, schema, 0); !why.empty()) {
      throw registry_error(409, "Schema being registered is incompatible with an earlier schema for subject \"" +
                                    full_name + "\", details: " + why);
    }
  }
  context& place = contexts_[context_of(full_name)];
  const stored_schema*& stored = place.by_guid[schema.guid];
  if (!stored) {
    schema.id = static_cast<std::int32_t>(place.schemas.size() + 1);
    schema.sequence = ++count_;
    stored = &place.schemas.emplace_back(std::move(schema));
  }
  subject& to = subjects_.try_emplace(full_name, subject{full_name}).first->second;
  to.versions.push_back(stored);
  to.by_guid[stored->plain_guid] = to.versions.size();
  to.by_guid[stored->guid] = to.versions.size();
  return {&to, to.versions.size()};
}

schema_store::version schema_store::find(std::string_view name, stored_schema schema, bool normalizes) const {
  const subject& in = subject_named(name);
  complete(schema, in.name, normalizes);
  if (!in.by_guid.contains(schema.guid)) throw registry_error(40403, "Schema not found");
  return {&in, in.by_guid.at(schema.guid)};
}

std::string schema_store::conflict(std::string_view name, stored_schema schema, std::string_view only) const {
  complete(schema, name, false);
  if (!subjects_.contains(qualified(name)) && (only.empty() || only == "latest")) return {};
  return conflict_with(subject_named(name), schema, only.empty() ? 0 : version_of(name, only).number);
}

const schema_store::subject& schema_store::subject_named(std::string_view name) const {
  for (const auto& [each, ignored] : contexts_) {
    if (const auto found = subjects_.find(qualified(name, each)); found != subjects_.end()) return found->second;
  }
  throw registry_error(40401, "Subject '" + std::string(name) + "' not found.");
}

schema_store::version schema_store::version_of(std::string_view name, std::string_view number) const {
  const bool is_latest = number == "latest" || number == "-1";
  const std::size_t wanted = parse_integer<std::size_t>(number).value_or(0);
  if (!is_latest && wanted == 0) throw registry_error(42202, "'" + std::string(number) + "' is not a valid version.");
  const subject& in = subject_named(name);
  if (wanted > in.versions.size()) throw registry_error(40402, "Version " + std::string(number) + " not found.");
  return {&in, is_latest ? in.versions.size() : wanted};
}

std::pair<const stored_schema*, std::string> schema_store::by_id(std::string_view id, std::string_view name) const {
  const std::size_t number = parse_integer<std::size_t>(id).value_or(0);
  const stored_schema* out = nullptr;
  for (const auto& [each, place] : contexts_) {
    if (number == 0 || number > place.schemas.size() || context_of(name, each) != each) continue;
    const stored_schema& schema = place.schemas[number - 1];
    const auto found = subjects_.find(qualified(name, each));
    if (found != subjects_.end() && found->second.by_guid.contains(schema.guid)) return {&schema, found->first};
    if (each == context_of(name)) out = &schema;
  }
  if (!out) throw registry_error(40403, "Schema " + std::string(id) + " not found");
  return {out, qualified(name)};
}

std::vector<schema_store::version> schema_store::versions_with(const stored_schema& schema) const {
  std::vector<version> out;
  for (const auto& [name, each] : subjects_) {
    for (std::size_t at = 0; at < each.versions.size(); ++at) {
      if (each.versions[at] == &schema) out.push_back({&each, at + 1});
    }
  }
  return out;
}

std::map<std::string, const stored_schema*> schema_store::by_guid(const std::string& guid) const {
  std::map<std::string, const stored_schema*> out;
  for (const auto& [name, place] : contexts_) {
    if (const auto found = place.by_guid.find(guid); found != place.by_guid.end()) out.emplace(name, found->second);
  }
  if (out.empty()) throw registry_error(40403, "Schema " + guid + " not found");
  return out;
}

void schema_store::set_level(std::string_view name, std::string_view level) {
  constexpr std::string_view known[] = {
      "NONE", "BACKWARD", "BACKWARD_TRANSITIVE", "FORWARD", "FORWARD_TRANSITIVE", "FULL", "FULL_TRANSITIVE"};
  if (std::ranges::count(known, to_upper(level)) == 0)
    throw registry_error(42203, "Invalid compatibility level '" + std::string(level) + "'");
  levels_[qualified(name)] = to_upper(level);
}

const std::string& schema_store::level_of(std::string_view name, bool inherits) const {
  if (const auto own = levels_.find(qualified(name)); own != levels_.end()) return own->second;
  const std::string whole_context = qualified("", context_of(name));
  if (inherits || qualified(name) == whole_context)
    return levels_.at(levels_.contains(whole_context) ? whole_context : "");
  throw registry_error(40408, "Subject '" + std::string(name) + "' has no compatibility level of its own");
}

}  // namespace kafka::fake
