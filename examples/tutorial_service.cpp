// SPDX-License-Identifier: Apache-2.0
// The tutorial's service: `billing [PROPERTIES [METRICS_FILE]]` writes an invoice for each order. On SIGTERM or an
// error, the service commits the finished orders and leaves the group. It stops within seconds, even during an outage.
#include <chrono>
#include <csignal>
#include <exception>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <kafka/metric_list.hpp>
#include <kafka/properties.hpp>
#include <string>
#include <system_error>

#include "tutorial_billing.hpp"

namespace {

using namespace std::chrono_literals;

/// Renames a new file over the old one, so that a reader never sees half of it.
void replace_file(const std::string& path, const std::string& text) {
  const bool written = (std::ofstream(path + ".new", std::ios::binary) << text).flush().good();
  std::error_code failure;
  if (written) std::filesystem::rename(path + ".new", path, failure);
  if (!written || failure) std::cerr << "cannot write " << path << '\n';
}

asio::awaitable<void> export_metrics(kafka::async::consumer& consumer, kafka::async::producer& producer,
                                     std::string path) {
  asio::steady_timer timer(co_await asio::this_coro::executor);
  while (true) {
    kafka::prometheus_writer writer;
    writer.add(consumer.metrics());
    writer.add(producer.metrics());
    replace_file(path, writer.text());
    timer.expires_after(1s);
    co_await timer.async_wait(asio::use_awaitable);
  }
}

}  // namespace

int main(int argc, char** argv) try {
  const std::string file = argc > 1 ? argv[1] : "client.properties";
  asio::io_context context;

  kafka::registry::config registry{.log = kafka::log_to_stderr};
  if (const kafka::error failure = kafka::registry::load_properties(file, registry)) throw failure;
  kafka::registry::async_client schemas(context.get_executor(), registry);

  // The handler waits for each invoice, so no other record could join a lingering batch.
  kafka::producer_config output{.linger = 0ms, .log = kafka::log_to_stderr};
  if (const kafka::error failure = kafka::load_properties(file, output)) throw failure;
  kafka::async::producer producer(context, output);

  kafka::consumer_config input{.group_id = "billing", .on_failure = billing_policy(producer), .stop_timeout = 3s};
  if (const kafka::error failure = kafka::load_properties(file, input)) throw failure;
  kafka::async::consumer consumer(context, input);

  asio::signal_set signals(context, SIGTERM, SIGINT);
  signals.async_wait([&](boost::system::error_code failure, int) {
    if (!failure) consumer.stop();
  });
  if (argc > 2) asio::co_spawn(context, export_metrics(consumer, producer, argv[2]), asio::detached);

  int exit_code = 1;
  const auto finish = [&](const std::exception_ptr& thrown, bool succeeded) {
    if (thrown) std::rethrow_exception(thrown);
    exit_code = succeeded ? 0 : 1;
    context.stop();  // ends the wait for signals, and the export of metrics
  };
  asio::co_spawn(context, run_billing(consumer, producer, schemas), finish);
  context.run();
  return exit_code;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
