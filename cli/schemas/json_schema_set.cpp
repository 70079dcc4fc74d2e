// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/json_schema_set.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "cli/schemas/schema_error.hpp"

namespace kafka::cli {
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
  resources_[name] = &root;
  uris_[&root] = name;
  index(root, &root, draft_of(root));
  return {&root, &root};
}

void json_schema_set::index(const json_value& value, const json_value* resource, json_draft draft) {
  constexpr std::size_t uri_max = 2000;
  const std::string_view id = declared_uri(value, &value == resource, draft);
  if (const std::string_view uri = id.substr(0, id.find('#')); !uri.empty()) {
    const std::string full = join_uri(uris_.at(resource), uri);
    if (full.size() > uri_max)
      throw schema_error("the schema has an $id of more than " + std::to_string(uri_max) + " characters");
    resource = &value;
    resources_.emplace(full, resource);
    uris_[resource] = full;
  }
  const std::string_view anchor = id.starts_with('#') ? id.substr(1) : value.text_of("$anchor");
  if (!anchor.empty()) anchors_.emplace(std::pair(resource, std::string(anchor)), &value);
  for (const json_value& each : value.items) index(each, resource, draft);
}

json_schema_set::place json_schema_set::enter(const place& outer, const json_value& schema) const {
  return {&schema, uris_.contains(&schema) ? &schema : outer.resource};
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
  if (!uri.empty()) {
    auto found = resources_.find(join_uri(uris_.at(from.resource), uri));
    // Registries name a reference as it is written.
    if (found == resources_.end()) found = resources_.find(uri);
    if (found == resources_.end()) found = resources_.find(reference);
    out.schema = out.resource = found == resources_.end() ? nullptr : found->second;
  }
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

}  // namespace kafka::cli
