// SPDX-License-Identifier: Apache-2.0
#include "client/config/name_lookup.hpp"

#include <algorithm>
#include <map>
#include <type_traits>

#include "base/syntax/phrases.hpp"
#include "base/text.hpp"
#include "client/config/config_table.hpp"
#include "client/config/property_names.hpp"

namespace kafka::client {
namespace {

template <class Config>
void append_keys(std::vector<std::string_view>& keys) {
  for (const config_row<Config>& row : config_rows<Config>()) {
    if (!row.key.empty()) keys.push_back(row.key);
  }
}

/// The name in Kafka's form: words in lower case with dots between them.
std::string with_dots(std::string_view name) {
  std::string dotted;
  for (std::size_t at = 0; at < name.size(); ++at) {
    const bool begins_word =
        at > 0 && is_upper_case(name[at]) && !is_upper_case(name[at - 1]) && !dotted.ends_with('.');
    if (begins_word) dotted += '.';
    dotted += name[at] == '-' || name[at] == '_' ? '.' : to_lower(name[at]);
  }
  return dotted;
}

/// An index of the known property names by letters_of(). Patterns that end with `*` are not in the index, but has()
/// matches them too.
struct known_names {
  known_names() {
    std::vector<std::string_view> names = all_config_keys();
    for (const property_alias& each : property_aliases()) names.push_back(each.name);
    for (const memberless_property& each : memberless_properties()) names.push_back(each.name);
    for (const std::string_view name : names) {
      if (!name.ends_with('*')) by_letters.emplace(letters_of(name), name);
    }
  }

  [[nodiscard]] bool has(std::string_view name) const {
    const auto same = by_letters.find(letters_of(name));
    return (same != by_letters.end() && same->second == name) || find_memberless(name) || is_foreign(name);
  }

  std::map<std::string, std::string_view> by_letters;
};

}  // namespace

template <class Config>
std::vector<std::string_view> config_keys() {
  std::vector<std::string_view> keys;
  append_keys<Config>(keys);
  if constexpr (requires(Config config) { config.connection; }) append_keys<connection_config>(keys);
  if constexpr (!std::is_same_v<Config, security_config>) append_keys<security_config>(keys);
  return keys;
}

template std::vector<std::string_view> config_keys<producer_config>();
template std::vector<std::string_view> config_keys<consumer_config>();
template std::vector<std::string_view> config_keys<admin_config>();
template std::vector<std::string_view> config_keys<security_config>();

std::vector<std::string_view> all_config_keys() {
  std::vector<std::string_view> keys = config_keys<producer_config>();
  append_keys<consumer_config>(keys);
  append_keys<admin_config>(keys);
  return keys;
}

std::string_view nearest_name(std::string_view unknown, const std::vector<std::string_view>& keys) {
  std::size_t distance = std::min<std::size_t>(4, unknown.size() / 3 + 1);
  std::string_view found;
  const auto consider = [&](std::string_view name) {
    const std::size_t least = std::max(name.size(), unknown.size()) - std::min(name.size(), unknown.size());
    if (name.ends_with('*') || least >= distance) return;
    const std::size_t now = edit_distance(unknown, name);
    if (now >= distance) return;
    distance = now;
    found = name;
  };
  std::for_each(keys.begin(), keys.end(), consider);
  for (const property_alias& each : property_aliases()) {
    if (std::find(keys.begin(), keys.end(), each.key) != keys.end()) consider(each.name);
  }
  for (const memberless_property& each : memberless_properties()) consider(each.name);
  return found;
}

std::string letters_of(std::string_view name) {
  std::string letters;
  for (const char one : name) {
    const char low = to_lower(one);
    if ((low >= 'a' && low <= 'z') || (low >= '0' && low <= '9')) letters += low;
  }
  return letters;
}

std::string known_name(std::string_view written) {
  static const known_names& names = *new known_names;  // never destroyed: a client may be created at exit
  if (names.has(written)) return std::string(written);
  if (const auto same = names.by_letters.find(letters_of(written)); same != names.by_letters.end())
    return std::string(same->second);
  std::string dotted = with_dots(written);
  return names.has(dotted) ? dotted : std::string();
}

}  // namespace kafka::client
