// SPDX-License-Identifier: Apache-2.0
#include "cli/cluster_flags.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include <CLI/CLI.hpp>

#include "cli/session/profiles.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/usage_error.hpp"
#include "system/number.hpp"

namespace kafka::cli {
namespace {

constexpr const char* brokers_doc =
    "Comma-separated bootstrap servers (host:port). The default is bootstrap.servers "
    "from the configuration file, then KAFKA_BROKERS, then 127.0.0.1:9092.";

constexpr const char* config_file_doc =
    "Read client properties from this file, in Java or librdkafka format. Use this for passwords.";

constexpr const char* profile_doc =
    "Read client properties from a profile, which is the file ~/.config/kafka-cli/NAME.properties (default: "
    "KAFKA_PROFILE)";

constexpr const char* property_doc =
    "Set a client property, such as -X acks=1, overriding the configuration file. Do not pass passwords "
    "this way, because other users of this machine can see the command line.";

constexpr const char* address_map_doc =
    "Connect to a broker at another address than it advertises, as ADVERTISED=REACHABLE, such as "
    "kafka:9092=localhost:19092 (repeatable). Sets broker.address.map.";

constexpr const char* socks5_doc =
    "Connect to brokers through the SOCKS5 proxy at this host:port, such as that of ssh -D. The proxy resolves "
    "their names. Sets socks5.proxy.";

/// kcat's -c is a count, and rpk's a setting.
void check_profile(const std::string& name) {
  if (name.empty()) throw usage_error("-c: the profile name is empty");
  const bool is_count = name.find_first_not_of("0123456789") == std::string::npos;
  const std::size_t equals = name.find('=');
  if (!is_count && equals == std::string::npos) return;
  const std::vector<std::string> known = profile_names();
  if (std::find(known.begin(), known.end(), name) != known.end()) return;
  throw usage_error(
      "-c: there is no profile " + name + "; " +
      (is_count ? "-n " + name + " limits the number of records" : "to set a topic property, use --config"));
}

}  // namespace

void add_cluster_flags(CLI::App& app, cluster_options& to) {
  app.add_option("-b,--brokers,--bootstrap-server", to.brokers, brokers_doc);
  app.add_option("-X", to.properties, property_doc)->allow_extra_args(false)->expected(1)->take_all();
  CLI::Option* file = app.add_option("-F,--command-config,--config-file", to.properties_file, config_file_doc);
  app.add_option("-c,--profile", to.profile, profile_doc)->excludes(file);
  app.add_option("--address-map", to.address_map, address_map_doc)->allow_extra_args(false)->expected(1)->take_all();
  app.add_option_function<std::string>(
      "--socks5", [&to](const std::string& proxy) { to.socks5_proxy = proxy; }, socks5_doc);
}

void add_log_flag(CLI::App& app, cluster_options& to) {
  app.add_option("--log", to.log_level, "Print client log messages of this level and above to standard error")
      ->check(CLI::IsMember({"debug", "info", "warning", "error"}));
}

cluster_options selected_cluster(const CLI::App& app, cluster_options options) {
  // An empty list would silently select another cluster.
  if (app.count("--brokers") > 0 && with_ports(options.brokers).empty())
    throw usage_error("-b: \"" + options.brokers + "\" does not contain a broker address");
  if (app.count("--profile") > 0) check_profile(options.profile);
  if (const char* profile = std::getenv("KAFKA_PROFILE")) options.default_profile = profile;
  if (const char* brokers = std::getenv("KAFKA_BROKERS")) options.default_brokers = brokers;
  return options;
}

std::chrono::milliseconds timeout_of(const std::string& text) {
  const std::optional<double> seconds = system::parse_double(text);
  const auto duration = seconds ? std::chrono::milliseconds(std::llround(std::clamp(*seconds, 0.0, 1e9) * 1000))
                                : parse_duration(text).value_or(std::chrono::milliseconds(0));
  if (duration > std::chrono::milliseconds(0) && duration <= std::chrono::seconds(1'000'000)) return duration;
  throw usage_error("--timeout: \"" + text +
                    "\" is not a number of seconds, such as 0.5, or a duration, such as 500ms or 2m");
}

}  // namespace kafka::cli
