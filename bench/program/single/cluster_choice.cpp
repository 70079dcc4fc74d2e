// SPDX-License-Identifier: Apache-2.0
#include "bench/program/single/cluster_choice.hpp"

#include "cli/cluster_flags.hpp"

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

}  // namespace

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
  return with_command_line(options_, std::move(config), defaults, given);
}

consumer_config cluster_choice::configure(const consumer_config& defaults,
                                          const std::function<void(consumer_config&)>& given) const {
  consumer_config config = cli::make_config(options_, defaults);
  config.group_id = defaults.group_id;
  config.group_instance_id = defaults.group_instance_id;
  config.offset_reset = defaults.offset_reset;
  return with_command_line(options_, std::move(config), defaults, given);
}

}  // namespace kafka::bench
