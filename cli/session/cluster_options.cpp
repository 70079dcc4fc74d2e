// SPDX-License-Identifier: Apache-2.0
#include "cli/session/cluster_options.hpp"

#include <algorithm>
#include <cstdio>
#include <utility>

#include <kafka/properties.hpp>

#include "base/syntax/words.hpp"
#include "cli/session/plaintext.hpp"
#include "cli/session/profiles.hpp"
#include "cli/text/escapes.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

/// How long a server may take to accept a connection and to say its first word, unless the user set a timeout. A lost
/// packet is sent again after one second, and garbage collections of healthy brokers take less, too.
constexpr std::chrono::milliseconds first_answer{2000};
/// The same for a broker. With TLS through a tunnel, its first response takes three round trips, of up to a second
/// each.
constexpr std::chrono::milliseconds first_broker_response{3500};
/// How long nothing else may work either before a command gives up. A broker that was started just before the command
/// gets this time.
constexpr std::chrono::milliseconds starting_time{500};

/// The error does not repeat a text that is no known key, because it may be a password.
std::pair<std::string_view, std::string_view> split_property(std::string_view text) {
  const std::size_t equals = text.find('=');
  if (equals == std::string_view::npos) {
    throw usage_error("-X: expected key=value" +
                      (is_known_key(text) ? ": " + std::string(text) + "=..." : std::string()));
  }
  if (equals == 0) throw usage_error("-X: expected key=value, but the key is empty");
  return {text.substr(0, equals), text.substr(equals + 1)};
}

log_handler handler_of(std::string_view wanted) {
  for (const log_level least : {log_level::debug, log_level::info, log_level::warning, log_level::error}) {
    if (wanted != to_string(least)) continue;
    return [least](log_level level, std::string_view line) {
      if (level < least) return;
      const std::string text = std::string(to_string(level)) + ": " + visible(line) + "\n";
      std::fwrite(text.data(), 1, text.size(), stderr);
    };
  }
  return [](log_level, std::string_view) {};  // commands report outages themselves
}

/// The caller holds the lock of the texts.
void warn_once(const cluster_options& options, const std::string& text) {
  if (options.texts->warnings.insert(text).second) notice(options.program + ": warning: " + text);
}

template <class Config>
void load_file(const cluster_options& options, Config& config) {
  const std::string file = properties_file_of(options);
  if (file.empty()) return;
  const std::lock_guard lock(options.texts->mutex);
  std::vector<std::string> skipped;
  load_options from{.texts = &options.texts->by_path, .winning = overriding_properties(options), .skipped = &skipped};
  if (!options.brokers.empty()) from.winning.push_back({"bootstrap.servers", options.brokers});
  if (const error failure = load_properties(file, config, from)) throw usage_error(failure.cause());
  std::string lines;
  for (const std::string& each : skipped) {
    if (options.texts->warnings.insert(each).second) lines += (lines.empty() ? "" : "; ") + each;
  }
  if (!lines.empty()) warn_once(options, file + ": skipped " + lines);
}

template <class Config>
void set_overriding(const cluster_options& options, Config& config) {
  for (const std::string& each : options.properties) {
    const auto [key, value] = split_property(each);
    if (!has_property(config, key)) continue;
    if (const error failure = set_property(config, key, value)) throw usage_error("-X: " + failure.cause());
  }
}

/// Whether the file or -X chooses PLAINTEXT for this kind of client, instead of leaving the default.
template <class Config>
bool chooses_plaintext(const cluster_options& options) {
  Config probe;
  probe.connection.security.protocol = security_protocol::ssl;
  load_file(options, probe);
  set_overriding(options, probe);
  return probe.connection.security.protocol == security_protocol::plaintext;
}

template <class Config>
void override_with(const cluster_options& options, Config& config) {
  set_overriding(options, config);
  if (config.connection.security.protocol == security_protocol::plaintext && chooses_plaintext<Config>(options))
    confirm_plaintext(config);
  config.bootstrap_servers = with_ports(config.bootstrap_servers);
  config.log = handler_of(options.log_level);
}

/// An attempt must fail before the command's own timeout. Then the client can try another broker, or the error can say
/// what a single broker did not do.
void limit_waits(const cluster_options& options, connection_config& config) {
  const std::chrono::milliseconds part = std::max(options.timeout * 2 / 5, std::chrono::milliseconds(1));
  config.connect_timeout =
      std::min(config.connect_timeout, options.timeout_given ? part : std::min(part, first_broker_response));
  if (options.timeout_given) return;
  config.security.login_connect_timeout = std::min({config.security.login_connect_timeout, part, first_answer});
  config.security.login_read_timeout = std::min(config.security.login_read_timeout, part);
}

void apply_routes(const cluster_options& options, connection_config& config) {
  if (options.socks5_proxy) config.socks5_proxy = *options.socks5_proxy;
  if (!options.address_map.empty()) config.address_map = join_list(options.address_map, ",");
}

template <class Config>
Config make(const cluster_options& options, Config config) {
  limit_waits(options, config.connection);
  load_file(options, config);
  if (!options.brokers.empty()) config.bootstrap_servers = options.brokers;
  if (config.bootstrap_servers.empty()) config.bootstrap_servers = options.default_brokers;
  if (config.bootstrap_servers.empty()) config.bootstrap_servers = "127.0.0.1:9092";
  apply_routes(options, config.connection);
  override_with(options, config);
  return config;
}

}  // namespace

std::string properties_file_of(const cluster_options& options) {
  if (!options.properties_file.empty()) return options.properties_file;
  const std::string& profile = options.profile.empty() ? options.default_profile : options.profile;
  return profile.empty() ? std::string() : existing_profile(profile);
}

std::vector<property> overriding_properties(const cluster_options& options) {
  std::vector<property> out;
  for (const std::string& each : options.properties) {
    const auto [key, value] = split_property(each);
    out.push_back({std::string(key), std::string(value)});
  }
  return out;
}

std::string with_ports(std::string_view brokers) {
  std::string list;
  for (const std::string_view broker : list_items(brokers, "")) {
    if (!list.empty()) list += ',';
    list += broker;
    const std::size_t scheme = broker.find("://");
    const std::string_view host = scheme == std::string_view::npos ? broker : broker.substr(scheme + 3);
    const bool has_port = host.starts_with('[') ? !host.ends_with(']') : host.find(':') != std::string_view::npos;
    if (!has_port) list += ":9092";
  }
  return list;
}

void check_properties(const cluster_options& options, bool with_producer, bool with_consumer) {
  producer_config producer;
  consumer_config consumer;
  admin_config admin;
  // Whether some properties are refused depends on the mechanism, wherever that stands.
  for (const std::string& each : options.properties) {
    const auto [key, value] = split_property(each);
    if (key != "sasl.mechanism" && key != "sasl.mechanisms") continue;
    for (security_config* const security :
         {&producer.connection.security, &consumer.connection.security, &admin.connection.security}) {
      security->mechanism = value;
    }
  }
  for (const std::string& each : options.properties) {
    const auto [key, value] = split_property(each);
    if (has_property(admin, key) || (with_producer && has_property(producer, key)) ||
        (with_consumer && has_property(consumer, key))) {
      continue;
    }
    // registry_session checks these.
    if (key.starts_with("schema.registry.") || key.starts_with("basic.auth.") || key.starts_with("bearer.auth."))
      continue;
    // Properties that only Java uses, such as key.serializer, are accepted and ignored.
    const error failure = with_producer   ? set_property(producer, key, value)
                          : with_consumer ? set_property(consumer, key, value)
                                          : set_property(admin, key, value);
    if (failure) throw usage_error("-X: " + failure.cause());
  }
}

void give_up_soon(const cluster_options& options, connection_config& config) {
  if (!options.timeout_given && config.bootstrap_connect_timeout.count() == 0)
    config.bootstrap_connect_timeout = starting_time;
}

void apply_last(const cluster_options& options, producer_config& config) {
  override_with(options, config);
}
void apply_last(const cluster_options& options, consumer_config& config) {
  override_with(options, config);
}

bool is_known_key(std::string_view key) {
  const producer_config producer;
  const consumer_config consumer;
  const admin_config admin;
  return has_property(producer, key) || has_property(consumer, key) || has_property(admin, key);
}

producer_config make_producer_config(const cluster_options& options, std::chrono::milliseconds default_linger) {
  return make(options, producer_config{.client_id = options.program,
                                       .linger = default_linger,
                                       .max_block = options.timeout,
                                       .compression_threads = -1});
}

consumer_config make_consumer_config(const cluster_options& options) {
  // The user chose the start position. If it is outside the log, the command must not silently read elsewhere.
  return make(
      options,
      consumer_config{.client_id = options.program, .offset_reset = offset_reset::none, .compression_threads = -1});
}

admin_config make_admin_config(const cluster_options& options) {
  admin_config config{.client_id = options.program, .api_timeout = options.timeout};
  config.connection.push_metrics = false;  // brokers would remember a new client instance for each command
  return make(options, std::move(config));
}

producer_config make_config(const cluster_options& options, producer_config defaults) {
  return make(options, std::move(defaults));
}
consumer_config make_config(const cluster_options& options, consumer_config defaults) {
  return make(options, std::move(defaults));
}
admin_config make_config(const cluster_options& options, admin_config defaults) {
  return make(options, std::move(defaults));
}

}  // namespace kafka::cli
