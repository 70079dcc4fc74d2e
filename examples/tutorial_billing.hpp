// SPDX-License-Identifier: Apache-2.0
// The logic of the tutorial's service, which its test also uses.
#pragma once

#include <boost/asio.hpp>
#include <iostream>
#include <kafka/async.hpp>
#include <kafka/async_serde.hpp>

#include "tutorial_records.hpp"

namespace asio = boost::asio;

inline void report(const kafka::error& failure) {
  if (failure) std::cerr << failure.what() << '\n';
}

/// Returns false after an error.
inline asio::awaitable<bool> run_billing(kafka::async::consumer& consumer, kafka::async::producer& producer,
                                         kafka::registry::async_client& schemas) {
  using namespace std::chrono_literals;
  const auto as_result = asio::as_tuple(asio::use_awaitable);
  const kafka::registry::async_avro_serde<Order> orders(schemas, {.topic = "orders"});
  const kafka::registry::async_avro_serde<Invoice> invoices(schemas, {.auto_register = true, .topic = "invoices"});

  const auto bill = [&](const kafka::record_view& record) -> asio::awaitable<void> {
    const Order order = co_await orders.async_deserialize(record);
    std::cout << "billing " << record.key().view() << '\n' << std::flush;
    const Invoice invoice{"invoice for " + order.item};  // g++ 12 miscompiles a struct inside co_await
    const std::string value = co_await invoices.async_serialize(invoice);
    const kafka::message result{.topic = "invoices", .key = record.key(), .value = value};
    kafka::error failure;
    co_await producer.async_send(result, failure, as_result);  // waits for the acknowledgement
    if (failure) throw failure;
  };
  consumer.subscribe({"orders"});

  const kafka::async::consumer::run_options options{.on_error = report};
  kafka::error loop_error, consumer_error, producer_error;
  co_await consumer.async_run(options, bill, loop_error, as_result);
  co_await consumer.async_close(3s, consumer_error, as_result);  // commits, and leaves the group
  co_await producer.async_close(1s, producer_error, as_result);

  report(loop_error);
  report(consumer_error);
  report(producer_error);
  co_return !loop_error && !consumer_error && !producer_error;
}

inline kafka::failure_policy billing_policy(kafka::async::producer& producer) {
  const auto classify = [](const kafka::handler_failure& failure) {
    const bool is_from_kafka = failure.cause != kafka::client_errc::handler_failed;
    if (!is_from_kafka && failure.is<boost::system::system_error>()) return kafka::failure_action::wait;
    return failure.usual;
  };
  return {.attempts = 3, .dead_letters = kafka::dead_letters_to(producer, "orders-dead"), .classify = classify};
}
