// SPDX-License-Identifier: Apache-2.0
// A plugin for plugin_host.
#include <cstdlib>
#include <future>
#include <kafka/producer.hpp>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

namespace {

std::optional<kafka::producer> producer;

/// Sends a last line while the plugin is being unloaded.
struct farewell {
  bool is_wanted = false;
  ~farewell() {
    if (!is_wanted) return;
    kafka::producer({.bootstrap_servers = "broker.invalid:9092", .log = [](auto, auto) {}}).enqueue({.topic = "log"});
  }
} last;

/// Waits for an IO thread and a worker that compress, while the loader holds its lock.
struct greeter {
  greeter() { greet(); }
  ~greeter() { greet(); }

  static void greet() {
    const char* const brokers = std::getenv("PLUGIN_GREETS");
    if (!brokers) return;
    kafka::producer own(
        {.bootstrap_servers = brokers, .compression = kafka::compression::zstd, .compression_threads = 2});
    for (const std::size_t bytes : {1U, 200'000U}) own.send({.topic = "log", .value = std::string(bytes, 'x')});
  }
} const greetings;

}  // namespace

extern "C" void start_plugin() {
  kafka::producer_config config{.bootstrap_servers = "broker.invalid:9092", .log = [](auto, auto) {}};
  // Destroying a copy of this handler runs code of the plugin.
  config.connection.on_thread_start = [name = std::string("plugin")](std::string_view) {};
  producer.emplace(config);
  producer->enqueue({.topic = "log", .value = "line"});
}

/// Returns when the client has the result of its lookup. It does not try again soon.
extern "C" void use_plugin() {
  std::promise<void> failed;
  std::once_flag once;
  kafka::producer_config config{.bootstrap_servers = "broker.invalid:9092"};
  config.log = [&](kafka::log_level, std::string_view line) {
    if (line.find("resolve_failed") != std::string_view::npos) std::call_once(once, [&] { failed.set_value(); });
  };
  config.connection.reconnect_backoff = config.connection.reconnect_backoff_max = std::chrono::minutes(10);
  kafka::producer own(config);
  own.enqueue({.topic = "log", .value = "line"});
  failed.get_future().wait();
  last.is_wanted = true;
}

/// Leaves a client whose worker has just compressed a batch.
extern "C" void compress_in_plugin(const char* brokers) {
  producer.emplace(kafka::producer_config{
      .bootstrap_servers = brokers, .compression = kafka::compression::zstd, .compression_threads = 2});
  producer->send({.topic = "log", .value = std::string(200'000, 'x')});
}

extern "C" void stop_plugin() {
  producer.reset();
}
