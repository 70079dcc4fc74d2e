// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/io_context.hpp>
#include <deque>
#include <kafka/async.hpp>
#include <string>
#include <string_view>

#include "fake/group_cluster.hpp"

namespace kafka {

/// A cluster with the topic t that creates no others, and a context that runs only while the test waits.
struct async_scene : group_cluster {
  /// One asynchronous operation.
  struct call {
    [[nodiscard]] auto handler() {
      return boost::asio::bind_cancellation_slot(signal.slot(), [this](boost::system::error_code with, auto... result) {
        code = with;
        is_over = true;
        (keep(std::move(result)), ...);
      });
    }
    void cancel(boost::asio::cancellation_type how = boost::asio::cancellation_type::terminal) { signal.emit(how); }
    void keep(std::vector<delivery_result> all) { results = std::move(all); }
    void keep(const auto& /*other*/) {}

    boost::asio::cancellation_signal signal;
    bool is_over = false;
    boost::system::error_code code;
    error failure;
    std::vector<delivery_result> results;
  };

  explicit async_scene(std::int32_t nodes = 1) : group_cluster(2, {.nodes = nodes, .auto_create_topics = false}) {}

  [[nodiscard]] producer_config producing() const {
    producer_config out{.bootstrap_servers = cluster.bootstrap_servers(), .log = [](log_level, std::string_view) {}};
    out.connection.request_timeout = std::chrono::minutes(1);
    return out;
  }
  call& new_call() { return calls.emplace_back(); }
  bool run_until(const std::function<bool()>& done) {
    return until([&] {
      context.restart();
      context.run_one_for(std::chrono::milliseconds(1));
      return done();
    });
  }
  call& await(call& one) {
    REQUIRE(run_until([&] { return one.is_over; }));
    return one;
  }
  static bool mentions(const error& failure, std::string_view words) {
    UNSCOPED_INFO(failure.message());
    return failure.cause().find(words) != std::string::npos;
  }

  std::deque<call> calls;
  boost::asio::io_context context;
};

}  // namespace kafka
