// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <future>
#include <memory>
#include <thread>
#include <vector>

#include "random/frame/program.hpp"

namespace kafka::test {

/// A context on up to three threads. Destroy its clients first, because the destructor waits until it has no work.
class io_threads {
 public:
  io_threads() {
    for (int left = between(1, 3); left > 0; --left) runners_.emplace_back([this] { context_.run(); });
  }
  io_threads(const io_threads&) = delete;
  io_threads& operator=(const io_threads&) = delete;
  ~io_threads() { work_.reset(); }

  [[nodiscard]] boost::asio::io_context& context() { return context_; }

  /// Calls `start` with an `error&` and a completion handler, and waits for the operation that it starts with them.
  static error await(const auto& start) {
    error out;
    const auto ended = std::make_shared<std::promise<void>>();
    std::future<void> end = ended->get_future();
    start(out, [ended](boost::system::error_code) { ended->set_value(); });
    end.get();
    return out;
  }

 private:
  boost::asio::io_context context_;
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work_{context_.get_executor()};
  std::vector<std::jthread> runners_;
};

}  // namespace kafka::test
