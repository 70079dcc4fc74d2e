// SPDX-License-Identifier: Apache-2.0
// Writes the metrics of the tutorial's service to a file, once per second.
#pragma once

#include <filesystem>
#include <fstream>
#include <kafka/metric_list.hpp>

#include "tutorial_billing.hpp"

inline asio::awaitable<void> export_metrics(kafka::async::consumer& consumer, kafka::async::producer& producer,
                                            std::string path) {
  asio::steady_timer timer(co_await asio::this_coro::executor);
  while (true) {
    kafka::prometheus_writer writer;
    writer.add(consumer.metrics());
    writer.add(producer.metrics());

    std::ofstream next(path + ".new");  // renamed, so that no reader sees half a file
    next << writer.text();
    next.close();
    std::error_code failure;
    if (next) std::filesystem::rename(path + ".new", path, failure);
    if (!next || failure) std::cerr << "cannot write " << path << '\n';

    timer.expires_after(std::chrono::seconds(1));
    co_await timer.async_wait(asio::use_awaitable);
  }
}
