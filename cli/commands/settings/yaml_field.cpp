// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/settings/yaml_field.hpp"

#include <algorithm>

#include "base/syntax/words.hpp"
#include "cli/commands/settings/report.hpp"

namespace kafka::cli::settings {

yaml_field yaml_field::operator[](std::string_view key) const {
  for (const yaml_field& each : members()) {
    if (each.key_ == key) return each;
  }
  return {key, nullptr, where_};
}

std::vector<yaml_field> yaml_field::children(yaml_node::kind expected) const {
  std::vector<yaml_field> out;
  if (!*this) return out;
  if (node_->type != expected)
    reject(expected == yaml_node::kind::list ? "must be a list" : "must consist of lines of the form \"key: value\"");
  out.reserve(node_->children.size());
  for (const auto& [key, value] : node_->children)
    out.push_back(key ? yaml_field(key->text, value, key->where) : yaml_field(key_, value, value->where));
  return out;
}

yaml_field yaml_field::required() const {
  if (!*this) reject(node_ ? "has no value" : "is missing");
  return *this;
}

std::string yaml_field::text() const {
  if (node_ && !*this) reject("has no value; an empty text and the word null need quotes");
  if (required().node_->type != yaml_node::kind::scalar) reject("must be a single value");
  if (node_->text.size() > INT16_MAX) reject("exceeds Kafka's limit of 32,767 bytes");
  return node_->text;
}

std::string yaml_field::name() const {
  std::string out = text();
  if (out.empty()) reject("is empty");
  return out;
}

void yaml_field::allow(std::initializer_list<std::string_view> keys) const {
  for (const yaml_field& each : members()) {
    if (std::ranges::find(keys, each.key_) != keys.end()) continue;
    const std::string known = join_list(keys, ", ");
    settings::reject(each.where_, "unknown key \"" + each.key() + "\" in " + key() + "; expected one of: " + known);
  }
}

void yaml_field::reject(std::string_view predicate) const {
  settings::reject(where_, key().append(" ").append(predicate));
}

void yaml_field::reject_value(std::string_view expected) const {
  settings::reject(where_, (key() + ": \"" + text() + "\" is not ").append(expected));
}

}  // namespace kafka::cli::settings
