// SPDX-License-Identifier: Apache-2.0
#include "client/config/layout_sorter.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <utility>

#include "client/config/name_lookup.hpp"
#include "client/config/property_names.hpp"

namespace kafka::client {
namespace {

/// The configuration keys that `name` may stand for. A known name has one key. For an unknown name, returns the most
/// similar key, and the keys that remain after removing prefixes that resemble `consumer.`, `properties.` and the like.
std::vector<std::string> keys_meant_by(std::string_view name) {
  if (const std::string known = known_name(name); !known.empty()) return {row_key_of(known)};
  std::string dotted(name);
  std::replace(dotted.begin(), dotted.end(), '-', '.');
  std::vector<std::string> keys{row_key_of(std::string(nearest_name(dotted, all_config_keys())))};
  // Only prefixes that resemble these words are removed. Any other prefix may belong to a plug-in with a client of its
  // own, as in `my.interceptor.security.protocol`.
  const std::vector<std::string_view> prefix_words{"admin",    "consumer",   "override",
                                                   "producer", "properties", "property"};
  constexpr int words_max = 3;
  for (int word = 0; word < words_max; ++word) {
    const std::size_t dot = name.find('.');
    if (dot == std::string_view::npos) break;
    const std::string_view nearest = nearest_name(letters_of(name.substr(0, dot)), prefix_words);
    if (std::ranges::find(prefix_words, nearest) == prefix_words.end()) break;
    name.remove_prefix(dot + 1);
    keys.push_back(row_key_of(known_name(name)));
  }
  return keys;
}

}  // namespace

void layout_sorter::mark_optional(const property& one, std::string_view name, bool is_for_client, int rank) {
  if (is_for_client) {
    const std::vector<std::string> keys = keys_meant_by(name);
    if (concerns_security(name) || std::any_of(keys.begin(), keys.end(), concerns_security)) return;
    if (std::find(keys.begin(), keys.end(), servers_key) != keys.end()) servers_ranks_[one.line] = rank;
  }
  optional_.insert(one.line);
}

bool layout_sorter::has_login_for_servers(int rank) const {
  const auto has_other_servers = [&](const ranked& login) {
    return login.rank <= 0 || std::any_of(taken_.begin(), taken_.end(), [&](const ranked& each) {
             return each.rank >= login.rank && each.rank < rank && row_key_of(each.what.key) == servers_key;
           });
  };
  return std::any_of(taken_.begin(), taken_.end(), [&](const ranked& each) {
    return is_of_login(each.what) && (each.rank >= rank || !has_other_servers(each));
  });
}

void layout_sorter::take(property one, int rank) {
  if (!skipped_.contains(one.line)) taken_.push_back({std::move(one), rank});
}

void layout_sorter::leave(property one, std::string owner) {
  left_.push_back({std::move(one), std::move(owner)});
}

void layout_sorter::refuse_name(const property& one, std::string_view shown, std::string_view searched) {
  std::string cause(shown);
  cause += ": no such property";
  if (const std::string_view meant = nearest_name(searched, all_config_keys()); !meant.empty())
    cause.append("; did you mean ").append(meant).append("?");
  refuse(one, std::move(cause));
}

void layout_sorter::refuse(const property& one, std::string cause) {
  if (!skipped_.contains(one.line)) mistakes_.push_back({one.line, std::move(cause)});
}

void layout_sorter::mark_required(const property& one) {
  optional_.erase(one.line);
}

std::string layout_sorter::value_of(std::string_view key) const {
  const ranked* best = nullptr;
  for (const ranked& each : taken_) {
    if (row_key_of(each.what.key) == key && (!best || each.rank >= best->rank)) best = &each;
  }
  return best ? best->what.value : std::string();
}

bool layout_sorter::has(std::string_view key) const {
  return std::any_of(taken_.begin(), taken_.end(),
                     [&](const ranked& each) { return row_key_of(each.what.key) == key; });
}

file_content layout_sorter::finish() {
  std::map<std::string, int> highest;
  for (const ranked& each : taken_) {
    int& rank = highest.try_emplace(row_key_of(each.what.key), each.rank).first->second;
    rank = std::max(rank, each.rank);
  }
  for (const auto& [line, rank] : servers_ranks_) {
    if (has_login_for_servers(rank)) optional_.erase(line);
  }
  file_content content{.mistakes = std::move(mistakes_), .optional_lines = std::move(optional_)};
  for (ranked& each : taken_) {
    if (each.rank == highest[row_key_of(each.what.key)]) content.properties.push_back(std::move(each.what));
  }
  // An INI section, Quarkus channel or kind of client with its own bootstrap.servers may connect to another cluster, so
  // its security.protocol is no hint about this client.
  const auto has_servers = [this](const left_out& one) {
    return !one.owner.empty() && std::any_of(left_.begin(), left_.end(), [&](const left_out& each) {
      return each.owner == one.owner && letters_of(each.what.key).ends_with("bootstrapservers");
    });
  };
  for (const left_out& each : left_) {
    if (letters_of(each.what.key).ends_with("securityprotocol") && !has_servers(each))
      content.protocols_elsewhere.push_back(each.what);
  }
  return content;
}

bool concerns_security(std::string_view name) {
  constexpr std::array<std::string_view, 11> beginnings{
      "ssl",       "tls",        "sasl",        "security",        "https", "jaas",
      "enablessl", "enablesasl", "oauthbearer", "configproviders", "socks5"};
  const std::string letters = letters_of(name);
  return std::any_of(beginnings.begin(), beginnings.end(),
                     [&](std::string_view each) { return letters.starts_with(each); });
}

std::string row_key_of(const std::string& name) {
  const property_alias* alias = find_alias(name);
  return alias ? std::string(alias->key) : name;
}

bool is_of_connection(const std::string& key) {
  return row_key_of(key) == servers_key || concerns_security(key);
}

bool is_of_login(const property& one) {
  const std::string key = row_key_of(one.key);
  if (key != "security.protocol") return key.starts_with("sasl.") || key.starts_with("ssl.key");
  const std::string protocol = letters_of(one.value);
  return protocol != "plaintext" && protocol != "ssl";
}

bool names_one_client(std::string_view key) noexcept {
  constexpr std::array<std::string_view, 4> names{"client.id", "group.id", "group.instance.id", "transactional.id"};
  return std::find(names.begin(), names.end(), key) != names.end();
}

bool is_made_at_start(std::string_view value) noexcept {
  return value.find("${env:quarkus.") != std::string_view::npos ||
         value.find("${env:random.") != std::string_view::npos;
}

}  // namespace kafka::client
