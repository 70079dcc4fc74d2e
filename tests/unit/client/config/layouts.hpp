// SPDX-License-Identifier: Apache-2.0
// All layouts of files, and what one property does in each of them.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <ostream>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/properties.hpp>

#include "client/config/config_table.hpp"
#include "client/config/name_lookup.hpp"

namespace kafka {

/// What becomes of a property: it sets a member, it changes nothing, or it is refused or skipped by its name.
enum class outcome : std::uint8_t { effect, nothing, refused, refused_without_name, several_effects, skipped };

inline std::ostream& operator<<(std::ostream& out, outcome what) {
  constexpr std::array<std::string_view, 6> words{"effect",          "nothing", "refused", "refused without name",
                                                  "several effects", "skipped"};
  return out << words[static_cast<std::size_t>(what)];
}

enum class spelling : std::uint8_t { dotted, kebab, camel, snake, upper };

/// `fetch.min.bytes` as fetch-min-bytes, fetchMinBytes, fetch_min_bytes or FETCH_MIN_BYTES.
inline std::string spelled(std::string_view name, spelling how) {
  std::string out;
  for (std::size_t at = 0; at < name.size(); ++at) {
    const bool is_start = at > 0 && name[at - 1] == '.';
    const char upper = name[at] >= 'a' && name[at] <= 'z' ? static_cast<char>(name[at] - ('a' - 'A')) : name[at];
    const bool raises = how == spelling::upper || (how == spelling::camel && is_start);
    if (name[at] != '.' || how == spelling::dotted) {
      out += raises ? upper : name[at];
    } else if (how != spelling::camel) {
      out += how == spelling::kebab ? '-' : '_';
    }
  }
  return out;
}

struct layout {
  std::string_view before;
  std::string_view after = "=";
  spelling how = spelling::dotted;
};

/// The layouts in which a property can be for that kind of client.
template <class Config>
std::vector<layout> layouts_for() {
  std::vector<layout> all{
      {""},
      {"[default]\n"},
      {"spring.kafka.properties."},
      {"spring.kafka.properties[", "]="},
      {"spring.kafka.properties.[", "]="},
      {"spring.kafka.", "=", spelling::kebab},
      {"spring.kafka.", "=", spelling::camel},
      {"spring.kafka.", "=", spelling::snake},
      {"SPRING_KAFKA_", "=", spelling::upper},
      {"SPRING_KAFKA_PROPERTIES_", "=", spelling::upper},
      {"kafka."},
      {"%prod.kafka."},
      {"%{test,prod}.kafka."},
      {"mp.messaging.connector.smallrye-kafka."},
      {"%prod.mp.messaging.connector.smallrye-kafka."},
  };
  std::vector<layout> own;
  if constexpr (std::is_same_v<Config, producer_config>) {
    own = {{"[default]\n[producer]\n"},
           {"producer."},
           {"producer.override."},
           {"spring.kafka.producer.properties."},
           {"spring.kafka.producer.properties[", "]="},
           {"spring.kafka.producer.", "=", spelling::kebab},
           {"SPRING_KAFKA_PRODUCER_", "=", spelling::upper},
           {"mp.messaging.outgoing.orders."},
           {"%prod.mp.messaging.outgoing.\"my.orders\"."}};
  } else if constexpr (std::is_same_v<Config, consumer_config>) {
    own = {{"[default]\n[consumer]\n"},
           {"consumer."},
           {"main.consumer."},
           {"consumer.override."},
           {"spring.kafka.consumer.properties."},
           {"spring.kafka.consumer.properties[", "]="},
           {"spring.kafka.consumer.", "=", spelling::kebab},
           {"SPRING_KAFKA_CONSUMER_", "=", spelling::upper},
           {"mp.messaging.incoming.orders."},
           {"%prod.mp.messaging.incoming.\"my.orders\"."}};
  } else {
    own = {{"[default]\n[admin]\n"},
           {"admin."},
           {"admin.override."},
           {"spring.kafka.admin.properties."},
           {"spring.kafka.admin.", "=", spelling::kebab}};
  }
  all.insert(all.end(), own.begin(), own.end());
  return all;
}

/// How many properties differ.
template <class Config>
int differences(const Config& left, const Config& right) {
  int count = 0;
  for (const auto& row : client::config_rows<Config>())
    count += row.key.empty() || client::same_member(row, left, right) ? 0 : 1;
  if constexpr (requires { left.connection; }) count += differences(left.connection, right.connection);
  if constexpr (requires { left.security; }) count += differences(left.security, right.security);
  return count;
}

/// What a file with these lines does to a client's configuration. An error must have `name`, in any spelling.
template <class Config>
outcome outcome_of(std::string_view text, std::string_view name, std::string& reported) {
  std::map<std::string, std::string> texts{{"file", std::string(text)}};
  Config config;
  std::vector<std::string> skipped;
  const error failure = load_properties("file", config, {.texts = &texts, .skipped = &skipped});
  reported = skipped.empty() ? failure.cause() : skipped.front();
  if (!reported.empty()) {
    const bool is_named = client::letters_of(reported).find(client::letters_of(name)) != std::string::npos;
    return !is_named ? outcome::refused_without_name : failure ? outcome::refused : outcome::skipped;
  }
  const int changed = differences(config, Config{});
  return changed == 0 ? outcome::nothing : changed == 1 ? outcome::effect : outcome::several_effects;
}

/// Whether a line that cannot be applied is skipped instead of refused, as docs/configuration-files.md says.
inline bool is_skipped_in(const layout& form, std::string_view name) {
  for (const std::string_view secure :
       {"ssl", "sasl.", "security.", "https.", "enable.ssl", "enable.sasl", "oauthbearer"}) {
    if (name.starts_with(secure)) return false;
  }
  const bool is_map = form.before.ends_with("properties.") || form.before.ends_with("properties.[");
  return !form.before.empty() && !form.before.starts_with('[') && form.before != "kafka." && !is_map;
}

/// The layouts in which a property does something else than expected, with what it does; empty: none.
template <class Config>
std::string surprises(std::string_view name, std::string_view value, outcome expected) {
  std::ostringstream out;
  for (const layout& each : layouts_for<Config>()) {
    const std::string text =
        std::string(each.before) + spelled(name, each.how) + std::string(each.after) + std::string(value) + "\n";
    std::string reported;
    const outcome found = outcome_of<Config>(text, name, reported);
    const outcome wanted = expected == outcome::refused && is_skipped_in(each, name) ? outcome::skipped : expected;
    if (found != wanted) out << text << "  " << found << ", not " << wanted << ": " << reported << '\n';
  }
  return out.str();
}

}  // namespace kafka
