// SPDX-License-Identifier: Apache-2.0
// Follows a table's change data in Debezium's format until SIGTERM, and prints what a copy of the table has to do.
// Changes to any other table are printed as JSON. customers.hpp is the output of
//   kafka-cli schemas show --schema-file customers.avsc --cpp
// Usage: change_sink BOOTSTRAP_SERVERS REGISTRY_URL [OTHER_TOPIC...]
#include <boost/asio.hpp>
#include <iostream>
#include <kafka/async.hpp>
#include <kafka/async_serde.hpp>

#include "customers.hpp"

namespace asio = boost::asio;
using shop::customers::Envelope;

/// Stands in for a database. A change may come twice after a restart, and then has the same effect.
static void apply(const Envelope& change) {
  if (change.op == "t") {
    std::cout << "delete all" << std::endl;
  } else if (change.op == "d") {
    std::cout << "delete " << change.before.value().id << std::endl;
  } else {
    const shop::customers::Value& row = change.after.value();
    const std::chrono::year_month_day joined(std::chrono::floor<std::chrono::days>(row.joined));
    std::cout << "upsert " << row.id << ": " << row.name << ", " << row.class_.value_or("no class") << ", credit "
              << row.credit.with_scale(2).value_or(row.credit).str() << ", since " << int{joined.year()} << std::endl;
  }
}

int main(int argc, char** argv) try {
  if (argc < 3) return 2;
  asio::io_context context;
  kafka::registry::async_client schemas(context.get_executor(), {.url = argv[2]});
  const kafka::registry::async_avro_serde<Envelope> changes(schemas, {.topic = "customers"});
  kafka::async::consumer consumer(context, {.bootstrap_servers = argv[1], .group_id = "copying"});
  std::vector<std::string> topics(argv + 3, argv + argc);
  topics.emplace_back("customers");
  consumer.subscribe(topics);

  const auto handle = [&](const kafka::record_view& record) -> asio::awaitable<void> {
    if (record.value().is_null()) co_return;  // the tombstone that follows a delete, for compaction
    if (record.topic() == "customers") {
      const Envelope change = co_await changes.async_deserialize(record);
      apply(change);
    } else {
      const std::string json = co_await schemas.async_to_json(record);
      std::cout << record.topic() << ": " << json << std::endl;
    }
  };
  asio::signal_set signals(context, SIGTERM, SIGINT);
  signals.async_wait([&](boost::system::error_code, int) { consumer.stop(); });
  kafka::error failures[2];
  const auto serve = [&]() -> asio::awaitable<void> {
    const auto as_result = asio::as_tuple(asio::use_awaitable);
    co_await consumer.async_run(1, handle, failures[0], as_result);
    co_await consumer.async_close(failures[1], as_result);
    signals.cancel();
  };
  auto served = asio::co_spawn(context, serve, asio::use_future);
  context.run();
  served.get();
  for (const kafka::error& failure : failures) {
    if (failure) throw failure;
  }
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
