// SPDX-License-Identifier: Apache-2.0
// The tutorial's service: `service [PROPERTIES [METRICS_FILE]]` writes an invoice for each order. On SIGTERM or an
// error, the service commits the finished orders and leaves the group. It stops within seconds, even during an outage.
#include <kafka/properties.hpp>

#include "tutorial_billing.hpp"
#include "tutorial_metrics.hpp"

int main(int argc, char** argv) try {
  using namespace std::chrono_literals;
  const std::string file = argc > 1 ? argv[1] : "client.properties";
  asio::io_context context;

  kafka::registry::config registry{.log = kafka::log_to_stderr};
  if (const kafka::error failure = kafka::registry::load_properties(file, registry)) throw failure;
  kafka::registry::async_client schemas(context.get_executor(), registry);

  // The handler waits for each invoice, so no other record could join a lingering batch.
  kafka::producer_config output{.linger = 0ms, .log = kafka::log_to_stderr};
  if (const kafka::error failure = kafka::load_properties(file, output)) throw failure;
  kafka::async::producer producer(context, output);

  kafka::consumer_config input{.group_id = "billing", .log = kafka::log_to_stderr, .stop_timeout = 3s};
  if (const kafka::error failure = kafka::load_properties(file, input)) throw failure;
  input.on_failure = billing_policy(producer);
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
    context.stop();  // ends all other waits
  };
  asio::co_spawn(context, run_billing(consumer, producer, schemas), finish);
  context.run();
  return exit_code;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
