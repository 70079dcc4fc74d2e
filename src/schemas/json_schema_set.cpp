// SPDX-License-Identifier: Apache-2.0
#include "schemas/json_schema_set.hpp"

#include <algorithm>
#include <charconv>
#include <tuple>
#include <utility>
#include <vector>

#include "schemas/schema_error.hpp"

namespace kafka::schemas {
namespace {

/// Resolves a URI without a fragment against another (RFC 3986, 5.2).
std::string join_uri(std::string_view base, std::string_view relative) {
  if (relative.find(':') < relative.find('/')) return std::string(relative);
  const std::size_t authority = base.find("://");
  const std::size_t root =
      authority == std::string_view::npos ? 0 : std::min(base.find('/', authority + 3), base.size());
  if (relative.starts_with('/')) return std::string(base.substr(0, root)).append(relative);
  std::string path(base.substr(root));
  path.resize(path.rfind('/') + 1);
  if (root > 0 && path.empty()) path = "/";
  for (; relative.starts_with("./") || relative.starts_with("../"); relative.remove_prefix(relative.find('/') + 1)) {
    if (relative[1] != '.' || path == "/") continue;
    // The name of a local file can lead out of the current directory.
    path = path.empty() || path.ends_with("../") ? path + "../" : path.substr(0, path.rfind('/', path.size() - 2) + 1);
  }
  return std::string(base.substr(0, root)).append(path).append(relative);
}

/// Resolves the escapes of a URI's fragment and of a JSON pointer.
std::string member_of_pointer(std::string_view token) {
  std::string out;
  for (std::size_t at = 0; at < token.size(); ++at) {
    const std::string_view next = token.substr(at + 1, 2);
    unsigned byte = 0;
    if (token[at] == '%' && std::from_chars(next.data(), next.data() + next.size(), byte, 16).ptr - next.data() == 2) {
      out += static_cast<char>(byte);
      at += 2;
    } else if (token[at] == '~' && !next.empty()) {
      out += token[++at] == '1' ? '/' : '~';
    } else {
      out += token[at];
    }
  }
  return out;
}

const json_value* part_of(const json_value& whole, const std::string& name) {
  if (whole.is != json_value::kind::array) return whole.find(name);
  std::size_t index = SIZE_MAX;
  std::from_chars(name.data(), name.data() + name.size(), index);
  return index < whole.items.size() ? &whole.items[index] : nullptr;
}

bool is_same_json(const json_value& left, const json_value& right) {
  if (left.is != right.is || left.items.size() != right.items.size()) return false;
  if (left.is == json_value::kind::array) return std::ranges::equal(left.items, right.items, is_same_json);
  if (left.is != json_value::kind::object)
    return left.is == json_value::kind::string ? left.text == right.text : left.raw == right.raw;
  return std::ranges::all_of(left.items, [&](const json_value& member) {
    const json_value* const other = right.find(member.name);
    return other && is_same_json(member, *other);
  });
}

/// The URI that a schema declares for itself; empty if it has none.
std::string_view declared_uri(const json_value& schema, bool is_root, json_draft draft) {
  if (!is_root && draft != json_draft::from_2019 && schema.find("$ref")) return {};
  // Draft 4 has `id`, which is also a common name in examples and defaults.
  return schema.text_of((is_root || draft == json_draft::four) && !schema.find("$id") ? "id" : "$id");
}

}  // namespace

json_draft draft_of(const json_value& document) noexcept {
  const std::string_view uri = document.text_of("$schema");
  if (uri.find("/draft/") != std::string_view::npos) return json_draft::from_2019;
  return uri.find("/draft-04/") != std::string_view::npos ? json_draft::four : json_draft::six_or_seven;
}

json_schema_set::place json_schema_set::add(const std::string& name, std::string text) {
  const json_value& root = documents_.emplace_back(parse_json(texts_.emplace_back(std::move(text))));
  name_resource(root, name);
  index(root, &root, draft_of(root));
  return {&root, &root};
}

json_schema_set::place json_schema_set::add_with_references(const registry::registered_schema& source) {
  std::map<std::tuple<std::string_view, std::string_view, std::int32_t>, const json_value*> added;
  std::vector<std::pair<const json_value*, const registry::schema*>> all;
  for (const auto& [reference, schema] : source.dependencies) {
    all.emplace_back(add(reference.name, schema.text).schema, &schema);
    added[{reference.name, reference.subject, reference.version}] = all.back().first;
  }
  const place root = add("", source.schema.text);
  all.emplace_back(root.schema, &source.schema);
  for (const auto& [document, schema] : all) {
    for (const registry::schema_reference& each : schema->references) {
      const auto found = added.find({each.name, each.subject, each.version});
      if (found != added.end()) references_.emplace(std::pair(document, each.name), found->second);
    }
  }
  return root;
}

void json_schema_set::name_resource(const json_value& resource, const std::string& uri) {
  const json_value* const document = &documents_.back();
  resources_[&resource] = {uri, document};
  if (!own_resources_.emplace(std::pair(document, uri), &resource).second) return;
  const json_value*& known = by_uri_.emplace(uri, &resource).first->second;
  if (known && known != &resource && !is_same_json(*known, resource)) known = nullptr;
}

const json_value* json_schema_set::find_resource(const json_value* from, std::string_view reference) const {
  const resource_facts& base = resources_.at(from);
  const std::string written(reference.substr(0, reference.find('#')));
  const std::string full = join_uri(base.uri, written);
  const auto own = own_resources_.find({base.document, full});
  const bool is_own = own != own_resources_.end();
  // A document's own name is the one that another gave it, in whose folder it need not be.
  if (is_own && own->second != base.document) return own->second;
  // Registries name a reference as it is written.
  const std::string names[] = {written, std::string(reference), full};
  for (const std::string& name : names) {
    if (const auto listed = references_.find({base.document, name}); listed != references_.end()) return listed->second;
  }
  if (is_own) return own->second;
  for (const std::string& name : {full, written, std::string(reference)}) {
    const auto found = by_uri_.find(name);
    if (found == by_uri_.end()) continue;
    if (!found->second) throw schema_error("the schema has a $ref that names several different schemas", name);
    return found->second;
  }
  return nullptr;
}

void json_schema_set::index(const json_value& value, const json_value* resource, json_draft draft) {
  constexpr std::size_t uri_max = 2000;
  const std::string_view id = declared_uri(value, &value == resource, draft);
  if (const std::string_view uri = id.substr(0, id.find('#')); !uri.empty()) {
    const std::string full = join_uri(resources_.at(resource).uri, uri);
    if (full.size() > uri_max)
      throw schema_error("the schema has an $id of more than " + std::to_string(uri_max) + " characters");
    resource = &value;
    name_resource(value, full);
  }
  const std::string_view anchor = id.starts_with('#') ? id.substr(1) : value.text_of("$anchor");
  if (!anchor.empty()) anchors_.emplace(std::pair(resource, std::string(anchor)), &value);
  for (const json_value& each : value.items) index(each, resource, draft);
}

json_schema_set::place json_schema_set::enter(const place& outer, const json_value& schema) const {
  return {&schema, resources_.contains(&schema) ? &schema : outer.resource};
}

void json_schema_set::for_each_reference(const place& in,
                                         const std::function<void(const place&, const std::string&)>& visit) const {
  for (const json_value& each : in.schema->items) {
    if (each.name == "$ref" && each.is == json_value::kind::string) visit(in, each.text);
    for_each_reference(enter(in, each), visit);
  }
}

json_schema_set::place json_schema_set::resolve(const place& from, std::string_view reference) const {
  const std::string_view uri = reference.substr(0, reference.find('#'));
  std::string_view fragment = reference.substr(std::min(uri.size() + 1, reference.size()));
  place out{from.resource, from.resource};
  if (!uri.empty()) out.schema = out.resource = find_resource(from.resource, reference);
  if (!fragment.empty() && !fragment.starts_with('/')) {
    const auto found = anchors_.find({out.resource, std::string(fragment)});
    out.schema = found == anchors_.end() ? nullptr : found->second;
  }
  while (out.schema && fragment.starts_with('/')) {
    const std::string_view token = fragment.substr(1, fragment.find('/', 1) - 1);
    fragment.remove_prefix(1 + token.size());
    const json_value* const part = part_of(*out.schema, member_of_pointer(token));
    out = part ? enter(out, *part) : place();
  }
  if (!out.schema) throw schema_error("the schema has a $ref that cannot be resolved", std::string(reference));
  return out;
}

}  // namespace kafka::schemas
