// SPDX-License-Identifier: Apache-2.0
#include "bench/program/single/cluster_choice.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "base/syntax/words.hpp"
#include "bench/program/load/client_settings.hpp"
#include "cli/cluster_flags.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::bench {
namespace {

template <class Config>
Config with_command_line(const cli::cluster_options& options, Config config, const Config& defaults,
                         const std::function<void(Config&)>& given) {
  if (given) given(config);
  cli::apply_last(options, config);
  if (options.log_level.empty()) config.log = defaults.log;
  return config;
}

std::set<std::string> server_set(std::string servers) {
  std::erase(servers, ' ');
  const std::vector<std::string> all = words_of(cli::with_ports(servers), ",");
  return {all.begin(), all.end()};
}

bool command_line_selects_cluster(const cli::cluster_options& options) {
  return !options.brokers.empty() || !options.profile.empty() || !options.properties_file.empty() ||
         std::ranges::any_of(cli::overriding_properties(options), [](const property& each) {
           return each.key == "bootstrap.servers" || each.key == "metadata.broker.list";
         });
}

}  // namespace

void cluster_choice::confirm(const std::string& servers) const {
  // Either variable may be left over from other work, and a benchmark must not load the wrong cluster.
  const std::set<std::string> named = server_set(options_.default_brokers);
  if (!options_.default_profile.empty() && !named.empty() && !command_line_selects_cluster(options_) &&
      std::ranges::none_of(server_set(servers), [&named](const std::string& each) { return named.contains(each); })) {
    throw cli::usage_error("KAFKA_BROKERS names " + servers_text(options_.default_brokers) +
                           ", but KAFKA_PROFILE=" + options_.default_profile + " names " + servers_text(servers) +
                           ": unset one, or choose with -b or -c");
  }
  if (std::exchange(confirmed_, servers) != servers) cli::notice("cluster: " + servers_text(servers));
}

void cluster_choice::add_to(CLI::App& app) {
  cli::add_cluster_flags(app, options_);
  cli::add_log_flag(app, options_);
  // One -X takes several properties, because no benchmark has positional arguments.
  app.get_option("-X")->allow_extra_args();
}

void cluster_choice::select(const CLI::App& app, bool with_producer, bool with_consumer) {
  options_ = cli::selected_cluster(app, options_);
  options_.program = "kafka-bench";
  // kafka-cli shortens the timeouts of connections to fit into its own. A benchmark measures the library's.
  options_.timeout = std::chrono::hours(24);
  options_.timeout_given = true;
  cli::check_properties(options_, with_producer, with_consumer);
}

producer_config cluster_choice::configure(const producer_config& defaults,
                                          const std::function<void(producer_config&)>& given) const {
  producer_config config = cli::make_config(options_, defaults);
  config.transactional_id = defaults.transactional_id;
  config.transactions_optional = defaults.transactions_optional;
  config = with_command_line(options_, std::move(config), defaults, given);
  confirm(config.bootstrap_servers);
  return config;
}

consumer_config cluster_choice::configure(const consumer_config& defaults,
                                          const std::function<void(consumer_config&)>& given) const {
  consumer_config uncommitted = defaults;
  uncommitted.read_committed = false;  // like the clients and the earlier results that measurements are compared with
  consumer_config config = cli::make_config(options_, std::move(uncommitted));
  config.group_id = defaults.group_id;
  config.group_instance_id = defaults.group_instance_id;
  config.offset_reset = defaults.offset_reset;
  config = with_command_line(options_, std::move(config), defaults, given);
  confirm(config.bootstrap_servers);
  return config;
}

}  // namespace kafka::bench
