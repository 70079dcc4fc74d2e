// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <functional>
#include <future>
#include <thread>

namespace kafka::test {

/// Runs an asynchronous client, so that scenarios can be plain blocking code. It must live until the cell ends.
class io_thread {
 public:
  using finisher = std::function<void()>;

  io_thread() {
    std::thread([this] { context_.run(); }).detach();
  }

  [[nodiscard]] boost::asio::any_io_executor executor() { return context_.get_executor(); }
  [[nodiscard]] bool is_current() { return context_.get_executor().running_in_this_thread(); }

  /// Calls `start` on `where`, and waits until it has thrown or its argument has been called.
  static void await(const boost::asio::any_io_executor& where, const std::function<void(const finisher&)>& start) {
    const auto finished = std::make_shared<std::promise<void>>();
    std::future<void> result = finished->get_future();
    boost::asio::post(where, [start, finished] {
      try {
        start([finished] { finished->set_value(); });
      } catch (...) {
        finished->set_exception(std::current_exception());
      }
    });
    result.get();
  }
  /// Calls `function` on `where`, and waits for that.
  static void call(const boost::asio::any_io_executor& where, const std::function<void()>& function) {
    await(where, [&function](const finisher& finish) {
      function();
      finish();
    });
  }

 private:
  boost::asio::io_context context_;
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work_{context_.get_executor()};
};

}  // namespace kafka::test
