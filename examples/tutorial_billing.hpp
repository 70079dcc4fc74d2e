// SPDX-License-Identifier: Apache-2.0
// The logic of the tutorial's service, which its test also uses.
#pragma once

#include <iostream>
#include <kafka/consumer.hpp>
#include <kafka/producer.hpp>

/// Writes an invoice for each order, until the consumer is stopped or an invoice cannot be written.
inline void run_billing(kafka::consumer& consumer, kafka::producer& producer) {
  const auto bill = [&](const kafka::record_view& order) {
    std::cout << "billing " << order.key().view() << '\n' << std::flush;
    producer.send("invoices", order.key(), "invoice for " + order.value().str());  // waits for the acknowledgement
  };
  consumer.subscribe({"orders"});
  consumer.run(bill, {}, [](const kafka::error& failure) { std::cerr << failure.what() << '\n'; });
}
