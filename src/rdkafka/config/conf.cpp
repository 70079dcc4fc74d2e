// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/config/conf.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <optional>
#include <utility>
#include <vector>

#include "base/syntax/words.hpp"
#include "base/text.hpp"
#include "protocol/version_limits.hpp"
#include "rdkafka/base/errors.hpp"
#include "rdkafka/system/plugin.hpp"

namespace kafka::rdkafka {

namespace {

using kind = property_row::kind;

/// What this build can do, in librdkafka's words.
constexpr std::string_view features =
    "regex,plugins,sasl_gssapi,sasl_plain,sasl_oauthbearer"
#if KAFKA_WITH_ZLIB
    ",gzip"
#endif
#if KAFKA_WITH_SNAPPY
    ",snappy"
#endif
#if KAFKA_WITH_LZ4
    ",lz4"
#endif
#if KAFKA_WITH_ZSTD
    ",zstd"
#endif
#if KAFKA_WITH_TLS
    ",ssl,sasl,sasl_scram,http,oidc"
#endif
    ;

/// They decide who is trusted and how to log in, so a program must hear that they have no effect here.
constexpr std::string_view unsupported[] = {"ssl.engine.id", "ssl.engine.location", "ssl.sigalgs.list",
                                            "ut_handle_ProduceResponse"};

bool has_word(std::string_view words, std::string_view word) {
  return std::ranges::any_of(words_of(words, ", "),
                             [&](const std::string& one) { return equal_ignoring_case(one, word); });
}

/// What is wrong with the value of a text property; empty if nothing is.
std::string problem_of_text(std::string_view name, const std::string& value) {
  return name == "api.max.versions" ? protocol::version_limits().add(value).cause() : "";
}

/// The normal form of a value; what is wrong with it goes to `problem`.
std::string check(const property_row& row, const std::string& value, const std::string& before, std::string& problem) {
  switch (row.what) {
    case kind::flag: {
      if (has_word("true, t, 1", value)) return "true";
      if (has_word("false, f, 0", value)) return "false";
      problem = "Expected bool value for \"" + std::string(row.name) + "\": true or false";
      return {};
    }
    case kind::number:
    case kind::fraction: {
      if (has_word(row.words, value)) return "-1";
      char* end = nullptr;
      const double number = row.what == kind::fraction ? std::strtod(value.c_str(), &end)
                                                       : static_cast<int>(std::strtoll(value.c_str(), &end, 0));
      if (end == value.c_str()) {
        problem = "Invalid value \"" + value + "\" for configuration property \"" + row.name + "\"";
      } else if (!(number >= static_cast<double>(row.min) && number <= static_cast<double>(row.max))) {
        problem = "Configuration property \"" + std::string(row.name) + "\" value " + value +
                  " is outside allowed range " + std::to_string(row.min) + ".." + std::to_string(row.max);
      }
      // Not with printf, whose decimal point depends on the locale.
      char digits[32];
      const int precision = row.what == kind::fraction ? 6 : 10;
      return {digits, std::to_chars(digits, std::end(digits), number, std::chars_format::general, precision).ptr};
    }
    case kind::word:
      if (std::string_view(row.name) == "auto.offset.reset") {
        if (has_word("earliest, beginning", value)) return "smallest";
        if (has_word("latest, end", value)) return "largest";
      }
      for (const std::string& word : words_of(row.words, ", ")) {
        if (has_word(word, value)) return word;
      }
      if (std::string_view(row.name) == "partitioner")
        problem = "Invalid value for configuration property \"partitioner\": " + value;
      else if (*row.words)
        problem = "Invalid value \"" + value + "\" for configuration property \"" + row.name + "\"";
      return value;
    case kind::words: {
      const std::string_view known = std::string_view(row.name) == "builtin.features" ? features : row.words;
      // Words are added to those before, or taken from them with a minus.
      std::vector<std::string> chosen = words_of(before, ",");
      for (const std::string& change : words_of(value, ", +\t\n\r")) {
        const std::string word = change.substr(change.starts_with('-') ? 1 : 0);
        if (!has_word(known, word))
          problem = "Invalid value \"" + word + "\" for configuration property \"" + row.name + "\"";
        std::erase_if(chosen, [&](const std::string& one) { return word == "all" || one == word; });
        if (word == change) chosen.push_back(word);
      }
      std::string out;
      for (const std::string& word : words_of(known, ", ")) {
        if (std::ranges::any_of(chosen, [&](const std::string& one) { return has_word(one, word); }))
          out.append(out.empty() ? "" : ",").append(word);
      }
      return out;
    }
    case kind::object:
      problem = "Property \"" + std::string(row.name) + "\" must be set through dedicated .._set_..() function";
      return {};
    default:
      problem = problem_of_text(row.name, value);
      return value;
  }
}

rd_kafka_conf_res_t copy_value(const std::string& value, char* to, size_t* size) {
  const size_t needed = value.size() + 1;
  if (to) write_text(value, to, *size);
  *size = needed;
  return RD_KAFKA_CONF_OK;
}

struct named_pointer {
  std::string_view name;
  const void* address;
};

template <class Pointer>
named_pointer named(std::string_view name, Pointer pointer) {
  return {name, reinterpret_cast<const void*>(pointer)};
}

/// The properties that functions set.
std::vector<named_pointer> pointers_of(const rd_kafka_conf_t& conf) {
  return {named("error_cb", conf.on_error),
          named("throttle_cb", conf.on_throttle),
          named("stats_cb", conf.on_statistics),
          named("log_cb", conf.on_log),
          named("background_event_cb", conf.on_background_event),
          named("socket_cb", conf.open_socket),
          named("connect_cb", conf.connect),
          named("closesocket_cb", conf.close_socket),
          named("open_cb", conf.open_file),
          named("resolve_cb", conf.resolve),
          named("opaque", conf.opaque),
          named("default_topic_conf", conf.topic_defaults.get()),
          named("ssl.certificate.verify_cb", conf.verify_certificate),
          named("oauthbearer_token_refresh_cb", conf.on_token_needed),
          named("consume_cb", conf.on_message),
          named("rebalance_cb", conf.on_rebalance),
          named("offset_commit_cb", conf.on_commit),
          named("dr_cb", conf.on_delivery),
          named("dr_msg_cb", conf.on_delivered_message)};
}
std::vector<named_pointer> pointers_of(const rd_kafka_topic_conf_t& conf) {
  return {named("partitioner_cb", conf.partitioner), named("opaque", conf.opaque)};
}

/// Nothing for a property without a default that was not set: programs tell by that whether it was.
template <class Conf>
std::optional<std::string> shown_value(const Conf& conf, const property_row& row) {
  if (row.what != kind::object) {
    std::string value = conf.texts.get(row.name);
    const bool may_be_empty = row.what == kind::words || std::string_view(row.name) == "client.rack";
    return value.empty() && !may_be_empty ? std::nullopt : std::optional(std::move(value));
  }
  for (const auto& [name, address] : pointers_of(conf)) {
    char text[24];
    if (name == row.name && address && std::snprintf(text, sizeof text, "%p", address) > 0) return text;
  }
  return std::nullopt;
}

template <class Conf>
rd_kafka_conf_res_t copy_property(const Conf& conf, const char* name, char* to, size_t* size) {
  const property_row* const row = find_property(conf.texts.scope(), name);
  const std::optional<std::string> value = row ? shown_value(conf, *row) : std::nullopt;
  return value ? copy_value(*value, to, size) : RD_KAFKA_CONF_UNKNOWN;
}

/// Names and values in turn, for rd_kafka_conf_dump_free(): those that are set, and all defaults.
template <class Conf>
const char** dump(const Conf& conf, size_t* count) {
  std::vector<char*> out;
  for (const property_row& row : all_properties()) {
    if (row.of != conf.texts.scope() || *row.alias_of) continue;
    const std::optional<std::string> value = shown_value(conf, row);
    if (!value) continue;
    out.push_back(copy_text(row.name));
    out.push_back(copy_text(*value));
  }
  auto* const memory = static_cast<char**>(std::calloc(out.size() + 1, sizeof(char*)));
  std::copy(out.begin(), out.end(), memory);
  *count = out.size();
  return const_cast<const char**>(memory);
}

/// Each library gets the configuration, and adds its interceptors. It stays loaded, since copies and clients call it.
rd_kafka_conf_res_t load_plugins(rd_kafka_conf_t& conf, std::string_view paths, char* text, std::size_t text_size) {
  for (const std::string& path : words_of(paths, ";")) {
    std::string problem;
    auto* const begin =
        reinterpret_cast<rd_kafka_plugin_f_conf_init_t*>(load_plugin_function(path, "conf_init", problem));
    char why[512] = "";
    void* opaque = nullptr;
    if (begin && begin(&conf, &opaque, why, sizeof why) == RD_KAFKA_RESP_ERR_NO_ERROR) continue;
    write_text("plugin " + path + ": " + (begin ? why : problem), text, text_size);
    return RD_KAFKA_CONF_INVALID;
  }
  return RD_KAFKA_CONF_OK;
}

}  // namespace

rd_kafka_conf_res_t property_texts::set(std::string_view name, const char* value, char* text, std::size_t text_size) {
  const property_row* const row = find_property(scope_, name);
  if (scope_ == property_row::scope::client && (name == "ssl.truststore.location" || name == "sasl.jaas.config")) {
    // Invalid, since programs print no text for unknown ones. Some skip a property whose text says "not supported".
    write_text(std::string(name) + " is a setting of the Java client and is not supported: set " +
                   (name.starts_with("ssl") ? "ssl.ca.location" : "sasl.username and sasl.password"),
               text, text_size);
    return RD_KAFKA_CONF_INVALID;
  }
  if (!row) {
    write_text("No such configuration property: \"" + std::string(name) + "\"", text, text_size);
    return RD_KAFKA_CONF_UNKNOWN;
  }
  const bool is_text = row->what == kind::text || row->what == kind::words;
  if (!is_text && (!value || !*value)) {
    write_text("Configuration property \"" + std::string(name) + "\" cannot be set to empty value", text, text_size);
    return RD_KAFKA_CONF_INVALID;
  }
  if (value) value += std::strspn(value, " \t\n\v\f\r");
  if (row->what == kind::word && !*value) return RD_KAFKA_CONF_OK;
  if (is_text && (!value || !*value)) {
    texts_.erase(std::string(row->name));
    return RD_KAFKA_CONF_OK;
  }
  std::string problem;
  std::string checked = check(*row, value, get(name), problem);
  const bool has_effect = std::find(std::begin(unsupported), std::end(unsupported), row->name) == std::end(unsupported);
  if (!has_effect && problem.empty() && checked != row->standard) {
    problem = "Configuration property \"" + std::string(row->name) + "\" is not supported by this library";
  }
  if (!problem.empty()) {
    write_text(problem, text, text_size);
    return RD_KAFKA_CONF_INVALID;
  }
  texts_.insert_or_assign(row->name, std::move(checked));
  return RD_KAFKA_CONF_OK;
}

const std::string* property_texts::find_set(std::string_view name) const {
  const property_row* const row = find_property(scope_, name);
  const auto found = row ? texts_.find(std::string_view(row->name)) : texts_.end();
  return found == texts_.end() ? nullptr : &found->second;
}

std::string property_texts::get(std::string_view name) const {
  if (name == "builtin.features") return std::string(features);
  if (const std::string* const set = find_set(name)) return *set;
  const property_row* const row = find_property(scope_, name);
  return row ? row->standard : "";
}

std::int64_t property_texts::number(std::string_view name) const {
  const std::string text = get(name);
  // Only a fraction far below 1 has an exponent.
  return text.find('e') == std::string::npos ? std::strtoll(text.c_str(), nullptr, 10) : 0;
}

}  // namespace kafka::rdkafka

using namespace kafka::rdkafka;

rd_kafka_conf_s::rd_kafka_conf_s(const rd_kafka_conf_s& other)
    : conf_objects(other),
      texts(other.texts),
      topic_defaults(other.topic_defaults ? std::make_unique<rd_kafka_topic_conf_t>(*other.topic_defaults) : nullptr) {}

rd_kafka_topic_conf_t& rd_kafka_conf_s::topic() {
  if (!topic_defaults) topic_defaults = std::make_unique<rd_kafka_topic_conf_t>();
  return *topic_defaults;
}

/// Each part prepares itself when it is first used.
void rd_kafka_global_init(void) {}

// --- of clients

rd_kafka_conf_t* rd_kafka_conf_new(void) {
  return new rd_kafka_conf_t;
}
void rd_kafka_conf_destroy(rd_kafka_conf_t* conf) {
  if (!conf) return;
  conf->interceptors.on_destroy.call();
  delete conf;
}
rd_kafka_conf_t* rd_kafka_conf_dup(const rd_kafka_conf_t* conf) {
  return rd_kafka_conf_dup_filter(conf, 0, nullptr);
}
rd_kafka_conf_t* rd_kafka_conf_dup_filter(const rd_kafka_conf_t* conf, size_t filter_count, const char** filter) {
  auto* const out = new rd_kafka_conf_t(*conf);
  out->texts = property_texts(property_row::scope::client);
  for (const auto& one : conf->interceptors.on_dup) (void)one.call(out, conf, filter_count, filter, one.opaque);
  const auto is_left_out = [&](const std::string& name) {
    return std::any_of(filter, filter + filter_count,
                       [&name](const char* prefix) { return name.compare(0, std::strlen(prefix), prefix) == 0; });
  };
  for (const auto& [name, value] : conf->texts.all()) {
    if (is_left_out(name)) continue;
    out->texts.set(name, value.c_str(), nullptr, 0);
    if (name == "plugin.library.paths") continue;  // plugins have added themselves to the copy
    const auto on_set = out->interceptors.on_set;
    char ignored[512];
    for (const auto& one : on_set)
      (void)one.call(out, name.c_str(), value.c_str(), ignored, sizeof ignored, one.opaque);
  }
  for (const auto& [name, value] : conf->interceptors.taken) {
    if (!is_left_out(name)) (void)rd_kafka_conf_set(out, name.c_str(), value.c_str(), nullptr, 0);
  }
  return out;
}
rd_kafka_conf_res_t rd_kafka_conf_set(rd_kafka_conf_t* conf, const char* name, const char* value, char* text,
                                      size_t text_size) {
  if (!name) name = "";
  if (value && !*value) value = nullptr;
  // A copy, because they may add others.
  const auto on_set = conf->interceptors.on_set;
  for (const auto& one : on_set) {
    const rd_kafka_conf_res_t taken = one.call(conf, name, value, text, text_size, one.opaque);
    if (taken == RD_KAFKA_CONF_UNKNOWN) continue;
    if (taken == RD_KAFKA_CONF_OK) conf->interceptors.taken.emplace_back(name, value ? value : "");
    return taken;
  }
  if (value && std::string_view(name) == "plugin.library.paths" &&
      load_plugins(*conf, value, text, text_size) != RD_KAFKA_CONF_OK)
    return RD_KAFKA_CONF_INVALID;
  if (value && std::string_view(name) == "enabled_events")
    conf->events = static_cast<int>(std::strtol(value, nullptr, 0));
  // A setting of topics becomes their default.
  const bool is_of_topics =
      !find_property(property_row::scope::client, name) && find_property(property_row::scope::topic, name);
  return (is_of_topics ? conf->topic().texts : conf->texts).set(name, value, text, text_size);
}
rd_kafka_conf_res_t rd_kafka_conf_get(const rd_kafka_conf_t* conf, const char* name, char* to, size_t* to_size) {
  const rd_kafka_conf_res_t found = copy_property(*conf, name, to, to_size);
  if (found == RD_KAFKA_CONF_OK || !conf->topic_defaults) return found;
  return copy_property(*conf->topic_defaults, name, to, to_size);
}
const char** rd_kafka_conf_dump(rd_kafka_conf_t* conf, size_t* count) {
  return dump(*conf, count);
}
void rd_kafka_conf_dump_free(const char** names_and_values, size_t count) {
  for (size_t index = 0; index < count; ++index) std::free(const_cast<char*>(names_and_values[index]));
  std::free(const_cast<char**>(names_and_values));
}
void rd_kafka_conf_properties_show(FILE* to) {
  for (const property_row& row : all_properties()) {
    (void)std::fprintf(to, "%s = %s\n", row.name, row.standard);
  }
}

void rd_kafka_conf_set_events(rd_kafka_conf_t* conf, int events) {
  conf->events = events;
  (void)conf->texts.set("enabled_events", std::to_string(events).c_str(), nullptr, 0);
}
void rd_kafka_conf_enable_sasl_queue(rd_kafka_conf_t* conf, int enable) {
  (void)conf->texts.set("enable_sasl_queue", enable != 0 ? "true" : "false", nullptr, 0);
}
void rd_kafka_conf_set_opaque(rd_kafka_conf_t* conf, void* opaque) {
  conf->opaque = opaque;
}
void rd_kafka_conf_set_default_topic_conf(rd_kafka_conf_t* conf, rd_kafka_topic_conf_t* topic) {
  if (topic != conf->topic_defaults.get()) conf->topic_defaults.reset(topic);
}
rd_kafka_topic_conf_t* rd_kafka_conf_get_default_topic_conf(rd_kafka_conf_t* conf) {
  return conf->topic_defaults.get();
}

void rd_kafka_conf_set_background_event_cb(rd_kafka_conf_t* conf, void (*call)(rd_kafka_t*, rd_kafka_event_t*, void*)) {
  conf->on_background_event = call;
}
void rd_kafka_conf_set_dr_cb(rd_kafka_conf_t* conf,
                             void (*call)(rd_kafka_t*, void*, size_t, rd_kafka_resp_err_t, void*, void*)) {
  conf->on_delivery = call;
}
void rd_kafka_conf_set_dr_msg_cb(rd_kafka_conf_t* conf, void (*call)(rd_kafka_t*, const rd_kafka_message_t*, void*)) {
  conf->on_delivered_message = call;
}
void rd_kafka_conf_set_consume_cb(rd_kafka_conf_t* conf, void (*call)(rd_kafka_message_t*, void*)) {
  conf->on_message = call;
}
void rd_kafka_conf_set_rebalance_cb(rd_kafka_conf_t* conf, void (*call)(rd_kafka_t*, rd_kafka_resp_err_t,
                                                                        rd_kafka_topic_partition_list_t*, void*)) {
  conf->on_rebalance = call;
}
void rd_kafka_conf_set_offset_commit_cb(rd_kafka_conf_t* conf, void (*call)(rd_kafka_t*, rd_kafka_resp_err_t,
                                                                            rd_kafka_topic_partition_list_t*, void*)) {
  conf->on_commit = call;
}
void rd_kafka_conf_set_error_cb(rd_kafka_conf_t* conf, void (*call)(rd_kafka_t*, int, const char*, void*)) {
  conf->on_error = call;
}
void rd_kafka_conf_set_throttle_cb(rd_kafka_conf_t* conf, void (*call)(rd_kafka_t*, const char*, int32_t, int, void*)) {
  conf->on_throttle = call;
}
void rd_kafka_conf_set_log_cb(rd_kafka_conf_t* conf, void (*call)(const rd_kafka_t*, int, const char*, const char*)) {
  conf->on_log = call;
}
void rd_kafka_conf_set_stats_cb(rd_kafka_conf_t* conf, int (*call)(rd_kafka_t*, char*, size_t, void*)) {
  conf->on_statistics = call;
}
void rd_kafka_conf_set_oauthbearer_token_refresh_cb(rd_kafka_conf_t* conf,
                                                    void (*call)(rd_kafka_t*, const char*, void*)) {
  conf->on_token_needed = call;
}
void rd_kafka_conf_set_open_cb(rd_kafka_conf_t* conf, decltype(conf->open_file) call) {
  conf->open_file = call;
}
void rd_kafka_conf_set_socket_cb(rd_kafka_conf_t* conf, decltype(conf->open_socket) call) {
  conf->open_socket = call;
}
void rd_kafka_conf_set_connect_cb(rd_kafka_conf_t* conf, decltype(conf->connect) call) {
  conf->connect = call;
}
void rd_kafka_conf_set_closesocket_cb(rd_kafka_conf_t* conf, decltype(conf->close_socket) call) {
  conf->close_socket = call;
}
void rd_kafka_conf_set_resolve_cb(rd_kafka_conf_t* conf, decltype(conf->resolve) call) {
  conf->resolve = call;
}
rd_kafka_conf_res_t rd_kafka_conf_set_ssl_cert_verify_cb(rd_kafka_conf_t* conf,
                                                         decltype(conf->verify_certificate) call) {
  conf->verify_certificate = call;
  return KAFKA_WITH_TLS ? RD_KAFKA_CONF_OK : RD_KAFKA_CONF_INVALID;
}

// --- of topics

rd_kafka_topic_conf_t* rd_kafka_topic_conf_new(void) {
  return new rd_kafka_topic_conf_t;
}
rd_kafka_topic_conf_t* rd_kafka_topic_conf_dup(const rd_kafka_topic_conf_t* conf) {
  return new rd_kafka_topic_conf_t(*conf);
}
void rd_kafka_topic_conf_destroy(rd_kafka_topic_conf_t* conf) {
  delete conf;
}
rd_kafka_conf_res_t rd_kafka_topic_conf_set(rd_kafka_topic_conf_t* conf, const char* name, const char* value,
                                            char* text, size_t text_size) {
  return conf->texts.set(name, value, text, text_size);
}
rd_kafka_conf_res_t rd_kafka_topic_conf_get(const rd_kafka_topic_conf_t* conf, const char* name, char* to,
                                            size_t* to_size) {
  return copy_property(*conf, name, to, to_size);
}
const char** rd_kafka_topic_conf_dump(rd_kafka_topic_conf_t* conf, size_t* count) {
  return dump(*conf, count);
}
void rd_kafka_topic_conf_set_opaque(rd_kafka_topic_conf_t* conf, void* opaque) {
  conf->opaque = opaque;
}
void rd_kafka_topic_conf_set_partitioner_cb(rd_kafka_topic_conf_t* conf,
                                            int32_t (*choose)(const rd_kafka_topic_t*, const void*, size_t, int32_t,
                                                              void*, void*)) {
  conf->partitioner = choose;
}
