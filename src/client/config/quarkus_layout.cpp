// SPDX-License-Identifier: Apache-2.0
// Reads Quarkus properties files: `kafka.NAME` for all clients, and the channels of SmallRye Reactive Messaging.
#include <algorithm>
#include <array>
#include <cstdlib>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "base/syntax/characters.hpp"
#include "base/syntax/words.hpp"
#include "client/config/layout_sorter.hpp"
#include "client/config/name_lookup.hpp"
#include "client/config/placeholders.hpp"
#include "client/config/property_names.hpp"

namespace kafka::client {
namespace {

/// Channel attributes that configure SmallRye's Kafka connector and not the Kafka client. A final `*` matches any
/// suffix.
constexpr std::string_view connector_names[] = {
    // both directions
    "client-id-prefix", "cloud-events*", "concurrency", "connector", "enabled", "health-*", "kafka-configuration",
    "lazy-client", "topic", "tracing-enabled",
    // incoming
    "assign-seek", "batch", "broadcast", "checkpoint.*", "commit-strategy", "consumer-rebalance-listener.name",
    "dead-letter-queue.*", "delayed-retry-topic.*", "fail-on-deserialization-failure", "failure-strategy",
    "graceful-shutdown", "key-deserialization-failure-handler", "max-queue-size-factor", "ordered*", "partitions",
    "pattern", "pause-if-no-requests", "poll-timeout", "requests", "retry", "retry-attempts", "retry-max-wait",
    "share-group*", "throttled.*", "topics", "value-deserialization-failure-handler",
    // outgoing
    "close-timeout", "interceptor-bean", "key", "key-serialization-failure-handler", "max-inflight-messages", "merge",
    "partition", "pooled-producer*", "propagate-*", "value-serialization-failure-handler", "waitForWriteCompletion"};

bool is_for_connector(std::string_view name) noexcept {
  return std::any_of(std::begin(connector_names), std::end(connector_names), [name](std::string_view each) {
    return each.ends_with('*') ? name.starts_with(each.substr(0, each.size() - 1)) : name == each;
  });
}

/// Removes the profile prefix from a key such as `%prod.NAME` or `%{prod,test}.NAME`, and returns the profile or the
/// list of profiles. Returns an empty string if the key has no such prefix, and so applies to all profiles.
std::string_view take_profile_off(std::string_view& key) noexcept {
  if (!key.starts_with('%')) return {};
  const std::size_t end = key.starts_with("%{") ? key.find("}.") : key.find('.');
  if (end == std::string_view::npos) return {};
  const bool is_list = key[1] == '{';
  const std::string_view profile = key.substr(is_list ? 2 : 1, end - (is_list ? 2 : 1));
  key.remove_prefix(end + (is_list ? 2 : 1));
  return profile;
}

/// The active profiles and their parents. The profile is `prod`, unless the file or the environment selects others.
class quarkus_profiles {
 public:
  explicit quarkus_profiles(const std::vector<property>& properties) {
    const std::string parents =
        value_of(properties, parent_names, {"SMALLRYE_CONFIG_PROFILE_PARENT", "QUARKUS_CONFIG_PROFILE_PARENT"});
    for (const std::string_view name : list_items(parents, " ")) add(properties, name);
    const std::string chosen = value_of(properties, {"quarkus.profile", "smallrye.config.profile"},
                                        {"SMALLRYE_CONFIG_PROFILE", "QUARKUS_PROFILE"});
    if (chosen.empty()) add(properties, "prod");
    for (const std::string_view name : list_items(chosen, " ")) add(properties, name);
  }

  /// The precedence of a property for `profiles`, a comma-separated list. Profiles that were activated later rank
  /// higher. Returns 0 for an empty list, which stands for all profiles, and nullopt if no profile of the list is
  /// active.
  [[nodiscard]] std::optional<int> rank_of(std::string_view profiles) const {
    if (profiles.empty()) return 0;
    std::optional<int> rank;
    for (const std::string_view name : list_items(profiles, " ")) {
      const auto found = std::find(active_.begin(), active_.end(), name);
      if (found != active_.end()) rank = std::max(rank.value_or(0), static_cast<int>(found - active_.begin()) + 1);
    }
    return rank;
  }

 private:
  using names = std::array<std::string_view, 2>;
  static constexpr names parent_names{"quarkus.config.profile.parent", "smallrye.config.profile.parent"};

  /// The value of the last property with one of the `keys`. An environment variable in `variables` overrides that
  /// value.
  static std::string value_of(const std::vector<property>& properties, const names& keys,
                              const std::array<const char*, 2>& variables) {
    std::string value;
    for (const property& each : properties) {
      if (std::find(keys.begin(), keys.end(), each.key) != keys.end()) value = each.value;
    }
    for (const char* const variable : variables) {
      if (const char* const text = std::getenv(variable); text && *text) value = text;
    }
    return value;
  }

  /// Activates a profile after its parents (`%NAME.quarkus.config.profile.parent`), so that it overrides them.
  void add(const std::vector<property>& properties, std::string_view name) {
    if (!seen_.emplace(name).second) return;
    for (const property& each : properties) {
      std::string_view key = each.key;
      if (take_profile_off(key) == name &&
          std::find(parent_names.begin(), parent_names.end(), key) != parent_names.end())
        for (const std::string_view parent : list_items(each.value, " ")) add(properties, parent);
    }
    active_.emplace_back(name);
  }

  std::set<std::string, std::less<>> seen_;
  std::vector<std::string> active_;
};

/// The precedence (`rank` in layout_sorter::take) of the properties for all channels of the Kafka connector. Those of a
/// single channel have twice this rank. The value is large so that the scope of a property matters more than its
/// profile, which only adds a small number.
constexpr int place_rank = 100;

/// The scope of a property: all clients (`kafka.`), all messaging channels, or one channel.
struct quarkus_place {
  int rank = 0;
  /// The kind of client, or empty if the property applies to all kinds.
  std::string_view client = {};
  std::string_view channel = {};
};

/// Removes the first segment and the following dot from `key`, and returns the segment without its quotes, if any.
std::string_view take_name_off(std::string_view& key) noexcept {
  const bool is_quoted = key.starts_with('"');
  const std::size_t end = is_quoted ? key.find("\".", 1) : key.find('.');
  if (end == std::string_view::npos) return {};
  const std::string_view name = key.substr(is_quoted ? 1 : 0, end - (is_quoted ? 1 : 0));
  key.remove_prefix(end + (is_quoted ? 2 : 1));
  return name;
}

/// Removes the Quarkus prefix from `key`, which leaves the Kafka name, and returns the scope that the prefix denotes.
/// Returns nullopt if the key has no prefix for Kafka settings.
std::optional<quarkus_place> take_place_off(std::string_view& key) noexcept {
  if (take_off(key, "kafka.")) return quarkus_place{};
  if (!take_off(key, "mp.messaging.")) return std::nullopt;
  if (take_off(key, "connector."))
    return take_name_off(key) == "smallrye-kafka" ? std::optional(quarkus_place{place_rank}) : std::nullopt;
  const bool reads = take_off(key, "incoming.");
  if (!reads && !take_off(key, "outgoing.")) return std::nullopt;
  const std::string_view channel = take_name_off(key);
  if (channel.empty()) return std::nullopt;
  return quarkus_place{2 * place_rank, reads ? "consumer" : "producer", channel};
}

/// Collects the settings of all channels and merges them. A client has only one value per setting, so the channels must
/// agree.
class channel_settings {
 public:
  void take(property one, std::string_view channel, int rank, std::string shown) {
    auto& [what, counts, name] = settings_[one.key][std::string(channel)];
    if (!what.key.empty() && counts > rank) return;
    what = std::move(one);
    counts = rank;
    name = std::move(shown);
  }

  void give(const std::vector<property>& winning, layout_sorter& sorter) {
    separate_clusters(winning, sorter);
    for (auto& [key, channels] : settings_) {
      setting& first = channels.begin()->second;
      const auto other = find_different(channels);
      if (other == channels.end() || override_of(key, winning)) {
        sorter.take(std::move(first.what), 2 * place_rank);
      } else if (!names_one_client(key)) {
        // The shared value instead would mean another user or another cluster.
        if (is_of_connection(key)) sorter.mark_required(other->second.what);
        sorter.refuse(other->second.what, other->second.shown + ": differs from " + first.shown + " on line " +
                                              std::to_string(first.what.line) + ", but a client can have only one " +
                                              key);
      }
    }
  }

 private:
  struct setting {
    property what = {};
    int rank = 0;
    std::string shown = {};
  };

  using by_channel = std::map<std::string, setting>;

  /// Equal for all spellings of a value.
  static std::string meaning_of(const property& one) {
    if (one.key == "security.protocol") return letters_of(one.value);
    if (row_key_of(one.key) != servers_key) return one.value;
    std::vector<std::string_view> servers = list_items(one.value, " \t");
    std::ranges::sort(servers);
    return join_list(servers, ",");
  }

  static by_channel::const_iterator find_different(const by_channel& channels) {
    const std::string first = meaning_of(channels.begin()->second.what);
    return std::ranges::find_if(channels, [&](const auto& each) { return meaning_of(each.second.what) != first; });
  }

  /// Null unless the caller overrides this setting.
  static const property* override_of(const std::string& key, const std::vector<property>& winning) {
    const auto found =
        std::ranges::find(winning, row_key_of(key), [](const property& each) { return row_key_of(each.key); });
    return found == winning.end() ? nullptr : &*found;
  }

  /// Keeps a channel's credentials from being sent to the servers of another. If the caller chooses one of the file's
  /// clusters, the connections to the others are dropped. Otherwise such credentials are a mistake.
  void separate_clusters(const std::vector<property>& winning, layout_sorter& sorter) {
    const std::string key_of_servers(servers_key);
    if (!settings_.contains(key_of_servers)) return;
    const by_channel servers = settings_.at(key_of_servers);
    const setting& first = servers.begin()->second;
    const property* const chosen = override_of(key_of_servers, winning);
    const std::string used = meaning_of(chosen ? *chosen : first.what);
    std::string shared = meaning_of({key_of_servers, sorter.value_of(servers_key)});
    if (shared.empty() && chosen) shared = used;
    const auto cluster_of = [&](const std::string& channel) {
      return servers.contains(channel) ? meaning_of(servers.at(channel).what) : shared;
    };
    std::set<std::string> clusters;
    for (const auto& [key, channels] : settings_) {
      for (const auto& [channel, each] : channels) {
        if (is_of_connection(key)) clusters.insert(cluster_of(channel));
      }
    }
    const bool selects_cluster = chosen && (used == shared || clusters.contains(used));
    if (!selects_cluster && clusters.size() == 1) return;  // any other address leads to the only cluster
    for (auto& [key, channels] : settings_) {
      if (!is_of_connection(key)) continue;
      const auto is_foreign = [&](const auto& each) { return cluster_of(each.first) != used; };
      if (selects_cluster) std::erase_if(channels, is_foreign);
      if (channels.empty() || override_of(key, winning) || !std::ranges::all_of(channels, is_foreign)) continue;
      const setting& login = channels.begin()->second;
      if (!is_of_login(login.what)) continue;
      sorter.refuse(login.what, login.shown + (chosen ? ": the channels have different servers; choose those of one"
                                                      : ": belongs to a different channel than " + first.shown));
    }
    std::erase_if(settings_, [](const auto& each) { return each.second.empty(); });
  }

  std::map<std::string, by_channel> settings_;
};

}  // namespace

bool is_of_quarkus(const std::vector<property>& properties) {
  bool is_plain = false;
  bool has_servers = false;
  bool has_names = false;
  for (const property& each : properties) {
    std::string_view key = each.key;
    is_plain = is_plain || key == "bootstrap.servers" || key == "metadata.broker.list";
    const bool has_profile = !take_profile_off(key).empty();
    has_servers = has_servers || key == "kafka.bootstrap.servers";
    const bool has_channel = key.starts_with("mp.messaging.");
    has_names = has_names || has_channel || (take_off(key, "kafka.") && (has_profile || !known_name(key).empty()));
  }
  // A file with a plain bootstrap.servers is an ordinary properties file, even if it has some names with a Quarkus
  // prefix. Only kafka.bootstrap.servers overrules that.
  return has_servers || (has_names && !is_plain);
}

void read_quarkus(std::string_view client, const std::vector<property>& winning, std::vector<property> properties,
                  layout_sorter& sorter) {
  const quarkus_profiles profiles(properties);
  application_values values;
  std::map<std::string, int, std::less<>> value_ranks;
  std::map<std::string, bool, std::less<>> is_foreign_channel;
  for (const property& each : properties) {
    std::string_view key = each.key;
    const std::optional<int> rank = profiles.rank_of(take_profile_off(key));
    if (!rank) continue;
    int& before = value_ranks[std::string(key)];
    if (*rank >= before) values[std::string(key)] = each.value;
    before = std::max(before, *rank);
    if (const auto place = take_place_off(key); place && key == "connector")
      is_foreign_channel[std::string(place->channel)] = each.value != "smallrye-kafka";
  }
  channel_settings channels;
  for (property& each : properties) {
    const std::string written = each.key;
    std::string_view name = written;
    const std::optional<int> rank = profiles.rank_of(take_profile_off(name));
    const std::optional<quarkus_place> place = take_place_off(name);
    if (place && place->rank > 0 && name == "kafka.bootstrap.servers") name = "bootstrap.servers";
    const auto foreign = place ? is_foreign_channel.find(place->channel) : is_foreign_channel.end();
    const bool is_of_other = !place || (foreign != is_foreign_channel.end() && foreign->second);
    if (is_of_other || (place->rank > 0 && is_for_connector(name))) {
      sorter.leave(std::move(each), {});
      continue;
    }
    each.value = replace_placeholders(each.value, values);
    const bool is_for_client = rank && (place->client.empty() || place->client == client);
    const int place_and_profile = place->rank + (place->channel.empty() ? rank.value_or(0) : 0);
    if (!written.starts_with("kafka.")) sorter.mark_optional(each, name, is_for_client, place_and_profile);
    std::string key = known_name(name);
    if (key.empty()) {
      sorter.refuse_name(each, name, name);
    } else if (!is_for_client) {
      sorter.leave(std::move(each), rank ? std::string(place->channel) : std::string());
    } else if (names_one_client(key) && is_made_at_start(each.value)) {
      sorter.leave(std::move(each), {});
    } else {
      each.key = std::move(key);
      if (place->channel.empty()) {
        sorter.take(std::move(each), place_and_profile);
      } else {
        channels.take(std::move(each), place->channel, *rank, written);
      }
    }
  }
  channels.give(winning, sorter);
}

}  // namespace kafka::client
