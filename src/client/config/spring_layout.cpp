// SPDX-License-Identifier: Apache-2.0
// Reads Spring Boot properties files, whose names are those of Spring's class KafkaProperties.
#include <algorithm>
#include <array>
#include <cstdlib>
#include <map>
#include <optional>
#include <utility>

#include "base/syntax/characters.hpp"
#include "base/text.hpp"
#include "client/config/layout_sorter.hpp"
#include "client/config/name_lookup.hpp"
#include "client/config/placeholders.hpp"
#include "client/config/spring_values.hpp"

namespace kafka::client {
namespace {

constexpr std::string_view spring_prefix = "spring.kafka.";
/// The prefix of Spring's Kafka settings in the form of environment variables. Files may use this form too.
constexpr std::string_view variable_prefix = "SPRING_KAFKA_";
/// The precedence (`rank` in layout_sorter::take) of `spring.kafka.NAME`. Both `spring.kafka.properties.NAME` and the
/// settings for one kind of client override it.
constexpr int lowest_rank = -1;

/// A setting of Spring's own whose name or value differs from Kafka's.
struct spring_name {
  /// Spring's name for the setting, as letters_of() returns it.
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
    // Spring appends a different number to this prefix for each of its producers. A client here is a single producer,
    // so it uses the prefix as its id.
    {"transactionidprefix", "transactional.id"},
}};

/// Settings that configure Spring itself and not the Kafka client, in the form of letters_of(). A final `*` matches any
/// suffix.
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

/// Applications often keep their topic names under `spring.kafka.`, although Spring defines no such settings.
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

/// The part of the key after `spring.kafka.` or `SPRING_KAFKA_`, separated by dots. Returns nullopt for other keys.
std::optional<std::string> name_below(std::string_view key) {
  if (take_off(key, spring_prefix)) return without_brackets(key);
  if (!take_off(key, variable_prefix)) return std::nullopt;
  std::string name = to_lower(key);
  std::ranges::replace(name, '_', '.');
  return name;
}

/// The position of the first character of `text` that is in `wanted` and outside all parentheses, or npos.
std::size_t find_outside(std::string_view text, std::string_view wanted) noexcept {
  std::size_t depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '(') ++depth;
    if (text[at] == ')' && depth > 0) --depth;
    if (depth == 0 && wanted.find(text[at]) != std::string_view::npos) return at;
  }
  return std::string_view::npos;
}

/// Removes leading white space and `!` characters, and trailing white space. Returns whether the number of `!` was odd.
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

/// The documents of a file, which are the parts between `#---` lines. A document may apply only to certain profiles.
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

  /// If the property is in an inactive document, returns that document's profile expression. Otherwise returns null.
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

/// Builds sasl.jaas.config from the `spring.kafka.jaas.*` settings. Spring installs them as the JAAS configuration of
/// the whole program, so they apply only if sasl.jaas.config is not set.
class spring_login {
 public:
  /// Records a `jaas.*` setting. Returns false if `name` is not such a setting.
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
      // Pass the credentials as properties of their own. A variable is expanded later, and inside the JAAS text, quotes
      // or backslashes in its value would not be escaped.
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

/// The parts of a name of the form `[OWNER.][properties.]NAME`, which determine its precedence. In Spring, a setting
/// for one kind of client (`owner`) overrides the setting for all clients. At each of these two levels, an entry of the
/// map `properties` (`is_map`) overrides Spring's own name for the setting.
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

/// Whether an error in this line must make loading fail, because the line is clearly meant for this client: it is an
/// entry of the map `properties`, or sets `bootstrap-servers`, `client-id` or `group-id`, either for all clients or for
/// this kind.
bool is_binding(std::string_view written, std::string_view client) {
  if (!take_off(written, spring_prefix)) return false;
  (void)take_off(written, std::string(client) + '.');
  return written.starts_with("properties.") || written == "bootstrap-servers" || written == "client-id" ||
         written == "group-id";
}

/// Removes a final list index from `name`, and returns whether there was one. A list may have one property per element,
/// such as `bootstrap-servers[0]`, which without_brackets() has turned into `bootstrap-servers.0`.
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
      // The property is for an inactive profile or another kind of client, or it is an id with a value such as
      // `${random.uuid}`, which only the running application can resolve.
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
