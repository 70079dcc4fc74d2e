// SPDX-License-Identifier: Apache-2.0
// A plugin for plugin_host.
#include <kafka/producer.hpp>
#include <optional>
#include <string>
#include <string_view>

namespace {

std::optional<kafka::producer> producer;

}  // namespace

extern "C" void start_plugin() {
  kafka::producer_config config{.bootstrap_servers = "broker.invalid:9092", .log = [](auto, auto) {}};
  // Destroying a copy of this handler runs code of the plugin.
  config.connection.on_thread_start = [name = std::string("plugin")](std::string_view) {};
  producer.emplace(config);
  producer->enqueue({.topic = "log", .value = "line"});
}

extern "C" void stop_plugin() {
  producer.reset();
}
