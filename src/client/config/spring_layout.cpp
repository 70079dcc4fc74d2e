// SPDX-License-Identifier: Apache-2.0
// Files of Spring Boot, with the names of its class KafkaProperties.
#include <algorithm>
#include <array>
#include <cstdlib>
#include <map>
#include <optional>
#include <utility>

#include "base/text.hpp"
#include "client/config/layout_sorter.hpp"
#include "client/config/name_lookup.hpp"
#include "client/config/placeholders.hpp"
#include "client/config/spring_values.hpp"

namespace kafka::client {
namespace {

constexpr std::string_view spring_prefix = "spring.kafka.";
/// How the names of environment variables begin, which such files may have, too.
constexpr std::string_view variable_prefix = "SPRING_KAFKA_";
/// Of Spring's own names for all clients. The map `properties` for all clients overrides them.
constexpr int lowest_rank = -1;

/// A setting of Spring's own whose name or value differs from Kafka's.
struct spring_name {
  /// The letters of its name.
  std::string_view letters;
  std::string_view key;
  spring_type type = spring_type::text;
};
constexpr std::array<spring_name, 12> own_names{{
    {"autocommitinterval", "auto.commit.interval.ms", spring_type::duration},
    {"batchsize", "batch.size", spring_type::size},
    {"buffermemory", "buffer.memory", spring_type::size},
    {"enableautocommit", "enable.auto.commit", spring_type::truth},
    {"fetchmaxwait", "fetch.max.wait.ms", spring_type::duration},
    {"fetchminsize", "fetch.min.bytes", spring_type::size},
    {"heartbeatinterval", "heartbeat.interval.ms", spring_type::duration},
    {"isolationlevel", "isolation.level", spring_type::word},
    {"maxpollinterval", "max.poll.interval.ms", spring_type::duration},
    {"sslkeystorelocation", "ssl.keystore.location", spring_type::file},
    {"ssltruststorelocation", "ssl.truststore.location", spring_type::file},
    // Spring puts a number behind it, for each of its producers another one. A client is one producer.
    {"transactionidprefix", "transactional.id"},
}};

/// Settings that only Spring's own classes need, by the letters of their names.
constexpr std::string_view framework_names[] = {"listener*",
                                                "template*",
                                                "retrytopic*",
                                                "adminautocreate",
                                                "adminclosetimeout",
                                                "adminfailfast",
                                                "adminmodifytopicconfigs",
                                                "adminoperationtimeout",
                                                "streamsapplicationid",
                                                "streamsautostartup",
                                                "streamscachemaxsizebuffering",
                                                "streamscleanup*",
                                                "streamsleavegrouponclose",
                                                "streamsreplicationfactor",
                                                "streamsstatedir",
                                                "streamsstatestorecachemaxsize",
                                                "streamscachemaxbytesbuffering"};

bool is_for_framework(std::string_view name) {
  const std::string letters = letters_of(name);
  return std::any_of(std::begin(framework_names), std::end(framework_names), [&](std::string_view each) {
    return each.ends_with('*') ? letters.starts_with(each.substr(0, each.size() - 1)) : letters == each;
  });
}

/// Applications keep the names of their topics beside Spring's settings.
bool is_for_application(std::string_view letters) noexcept {
  return letters == "topic" || letters == "topics" || letters == "topicname";
}

/// A name with dots in place of the brackets and quotes that may surround keys of maps and indexes of lists.
std::string without_brackets(std::string_view name) {
  std::string out;
  for (const char one : name) {
    if (one == '"' || one == '\'' || one == ']') continue;
    if (one != '[') {
      out += one;
    } else if (!out.ends_with('.')) {
      out += '.';
    }
  }
  return out;
}

/// The name behind `spring.kafka.`; nothing for names of others.
std::optional<std::string> name_below(std::string_view key) {
  if (take_off(key, spring_prefix)) return without_brackets(key);
  if (!take_off(key, variable_prefix)) return std::nullopt;
  std::string name = to_lower(key);
  std::ranges::replace(name, '_', '.');
  return name;
}

/// The first of the characters in `wanted` that is in no parentheses.
std::size_t find_outside(std::string_view text, std::string_view wanted) noexcept {
  std::size_t depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '(') ++depth;
    if (text[at] == ')' && depth > 0) --depth;
    if (depth == 0 && wanted.find(text[at]) != std::string_view::npos) return at;
  }
  return std::string_view::npos;
}

/// Takes off white space and `!` at the beginning, and white space at the end. Returns whether the `!` negate the rest.
bool take_negations_off(std::string_view& text) noexcept {
  bool is_negated = false;
  for (; !text.empty() && std::string_view(" \t!").find(text.front()) != std::string_view::npos; text.remove_prefix(1))
    is_negated = is_negated != (text.front() == '!');
  text = trimmed_back(text, " \t");
  return is_negated;
}

/// Whether the active profiles satisfy `expression`: `prod`, `prod, test`, `prod & !(eu | us)`.
bool is_active(std::string_view expression, const std::vector<std::string>& profiles) {
  constexpr std::ptrdiff_t groups_max = 64;  // bounds the recursion
  if (std::count(expression.begin(), expression.end(), '(') > groups_max) return false;
  for (std::size_t end = 0; (end = find_outside(expression, ",|")) != std::string_view::npos;) {
    if (is_active(expression.substr(0, end), profiles)) return true;
    expression.remove_prefix(end + 1);
  }
  for (std::size_t end = 0; (end = find_outside(expression, "&")) != std::string_view::npos;) {
    if (!is_active(expression.substr(0, end), profiles)) return false;
    expression.remove_prefix(end + 1);
  }
  const bool is_negated = take_negations_off(expression);
  const bool is_group = expression.starts_with('(') && expression.ends_with(')');
  const bool is_true = is_group ? is_active(expression.substr(1, expression.size() - 2), profiles)
                                : std::find(profiles.begin(), profiles.end(), expression) != profiles.end();
  return is_true != is_negated;
}

std::vector<std::string> profiles_in(std::string_view list) {
  std::vector<std::string> names(1);
  for (const char one : list) {
    if (one == ',') names.emplace_back();
    if (one != ',' && one != ' ') names.back() += one;
  }
  return names;
}

/// The documents of a file, of which some are only for certain profiles.
class spring_documents {
 public:
  spring_documents(const std::vector<std::size_t>& starts, const std::vector<property>& properties) : starts_(starts) {
    std::vector<std::string> profiles{"default"};
    for (const property& each : properties) {
      if (each.key == "spring.profiles.active") profiles = profiles_in(each.value);
    }
    if (const char* const chosen = std::getenv("SPRING_PROFILES_ACTIVE"); chosen && *chosen)
      profiles = profiles_in(chosen);
    for (const property& each : properties) {
      const bool is_condition = each.key == "spring.config.activate.on-profile" || each.key == "spring.profiles";
      if (is_condition && !starts_.empty() && !is_active(each.value, profiles)) idle_[document_of(each)] = each.value;
    }
  }

  /// The profile for which the property is, if that is not active.
  [[nodiscard]] const std::string* idle_profile(const property& one) const {
    const auto found = idle_.find(document_of(one));
    return found == idle_.end() ? nullptr : &found->second;
  }

 private:
  [[nodiscard]] std::ptrdiff_t document_of(const property& one) const {
    return std::upper_bound(starts_.begin(), starts_.end(), one.line) - starts_.begin();
  }

  const std::vector<std::size_t>& starts_;
  std::map<std::ptrdiff_t, std::string> idle_;
};

/// The login that `spring.kafka.jaas` describes: Spring gives it to the whole program, so that it counts where
/// sasl.jaas.config is not set.
class spring_login {
 public:
  /// False if the name is not about it.
  bool take(std::string_view name, const property& one) {
    if (!take_off(name, "jaas.")) return false;
    const std::string letters = letters_of(name);
    if (letters == "enabled") {
      is_enabled_ = from_spring(spring_type::truth, one.value) == "true";
      line_ = one.line;
    } else if (letters == "loginmodule") {
      module_ = one.value;
    } else if (take_off(name, "options.")) {
      options_[std::string(name)] = one.value;
    } else if (letters != "controlflag") {
      return false;
    }
    return true;
  }

  void give(layout_sorter& sorter) {
    if (!is_enabled_ || sorter.has("sasl.jaas.config")) return;
    std::string text = module_ + " required";
    for (const auto& [name, value] : options_) {
      // Outside of the quotes, a password that comes from a variable may have any character.
      if (name == "username" || name == "password") {
        sorter.take({"sasl." + name, value, line_}, lowest_rank);
        continue;
      }
      text += ' ' + name + "=\"";
      for (const char one : value) text.append(one == '"' || one == '\\' ? "\\" : "").append(1, one);
      text += '"';
    }
    sorter.take({"sasl.jaas.config", text + ';', line_}, lowest_rank);
  }

 private:
  bool is_enabled_ = false;
  std::size_t line_ = 0;
  std::string module_ = "com.sun.security.auth.module.Krb5LoginModule";
  std::map<std::string, std::string> options_;
};

/// Whose setting a name is, and how much it counts. Spring lets those of one client override those for all, and the map
/// `properties` the settings with names of their own.
struct spring_place {
  std::string_view owner;
  bool is_map = false;
  std::string_view name;
};
spring_place place_of(std::string_view name) {
  spring_place place{.owner = {}, .name = name};
  for (const std::string_view owner : {"consumer", "producer", "admin", "streams"}) {
    if (name.starts_with(owner) && name.substr(owner.size()).starts_with('.')) {
      place.owner = owner;
      place.name.remove_prefix(owner.size() + 1);
    }
  }
  place.is_map = take_off(place.name, "properties.");
  return place;
}

/// Whether the line is written for Kafka's client itself, so that a mistake in it is an error: an entry of the map
/// `properties`, or where and as whom the client connects.
bool is_binding(std::string_view written, std::string_view client) {
  if (!take_off(written, spring_prefix)) return false;
  (void)take_off(written, std::string(client) + '.');
  return written.starts_with("properties.") || written == "bootstrap-servers" || written == "client-id" ||
         written == "group-id";
}

/// Lists may have one property for each value: `bootstrap-servers[0]`.
bool take_index_off(std::string_view& name) {
  const std::size_t end = name.find_last_not_of("0123456789");
  if (end == std::string_view::npos || end + 1 == name.size() || name[end] != '.') return false;
  name = name.substr(0, end);
  return true;
}

}  // namespace

bool is_of_spring(std::string_view key) noexcept {
  return key.starts_with(spring_prefix) || key.starts_with(variable_prefix);
}

void read_spring(std::string_view client, const std::vector<std::size_t>& starts, std::vector<property> properties,
                 layout_sorter& sorter) {
  const spring_documents documents(starts, properties);
  application_values values;
  for (const property& each : properties) {
    if (!documents.idle_profile(each)) values[each.key] = each.value;
  }
  spring_login login;
  std::map<std::string, property> lists;
  for (property& each : properties) {
    const std::optional<std::string> below = name_below(each.key);
    if (!below) {
      sorter.leave(std::move(each), {});
      continue;
    }
    each.value = replace_placeholders(each.value, values);
    const bool is_idle = documents.idle_profile(each) != nullptr;
    if (is_for_framework(*below)) {
      sorter.leave(std::move(each), {});
      continue;
    }
    if (!is_idle && login.take(*below, each)) continue;
    if (is_idle && below->starts_with("jaas.")) continue;
    spring_place place = place_of(*below);
    const bool is_item = !place.is_map && take_index_off(place.name);
    const int rank = lowest_rank + (place.owner.empty() ? 0 : 2) + (place.is_map ? 1 : 0);
    if (is_idle || !is_binding(each.key, client))
      sorter.mark_optional(each, place.name, !is_idle && (place.owner.empty() || place.owner == client), rank);
    const std::string letters = letters_of(place.name);
    const auto own = place.is_map ? own_names.end()
                                  : std::find_if(own_names.begin(), own_names.end(),
                                                 [&](const spring_name& one) { return one.letters == letters; });
    std::string key = own == own_names.end() ? known_name(place.name) : std::string(own->key);
    if (key.empty() && is_for_application(letters)) {
      sorter.leave(std::move(each), {});
    } else if (key.empty()) {
      sorter.refuse_name(each, place.is_map ? std::string_view(place.name) : std::string_view(each.key), place.name);
    } else if (is_idle || (!place.owner.empty() && place.owner != client) ||
               (names_one_client(key) && is_made_at_start(each.value))) {
      sorter.leave(std::move(each), is_idle ? std::string() : std::string(place.owner));
    } else {
      if (own != own_names.end()) each.value = from_spring(own->type, each.value);
      each.key = std::move(key);
      if (!is_item) {
        sorter.take(std::move(each), rank);
        continue;
      }
      const auto [list, is_new] = lists.try_emplace(std::string(place.owner) + each.key, each);
      if (!is_new) list->second.value += ',' + each.value;
      sorter.take(list->second, rank);
    }
  }
  login.give(sorter);
}

}  // namespace kafka::client
