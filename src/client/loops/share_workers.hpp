// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <exception>
#include <functional>
#include <memory>
#include <mutex>
#include <stop_token>

#include <kafka/share_consumer.hpp>

#include "client/loops/share_loop.hpp"

namespace kafka::client {

/// One call of share_consumer::run_parallel. All threads take records from the result of the last poll, without a lock.
/// The first that finds none polls for all that are free.
class share_workers {
 public:
  share_workers(share_engine& engine, const share_consumer::record_handler& handler, std::stop_token stop,
                const share_consumer::error_handler& on_error)
      : engine_(engine), handler_(handler), stop_(std::move(stop)), on_error_(on_error) {}

  void run(std::size_t threads);

 private:
  /// Calls `each` on so many threads, of which the caller's is one, and waits for them.
  void on_threads(std::size_t threads, const std::function<void()>& each) noexcept;
  void work() noexcept;
  /// Null at the end.
  [[nodiscard]] std::shared_ptr<share_supply> next_supply(const share_appetite& appetite);
  /// False if the handler threw.
  bool handle(const acquired_record& record);
  /// After the threads: sends the decisions, and handles the records that cannot be released. Returns why not all
  /// decisions have ended.
  [[nodiscard]] error finish(std::size_t threads) noexcept;
  /// What `on_error` throws goes to fail().
  void report(const error& problem);
  /// Ends all threads; run() throws the first of these.
  void fail(std::exception_ptr thrown) noexcept;
  [[nodiscard]] bool is_over() const noexcept {
    return has_failed_ || stop_.stop_requested() || engine_.loops_stopped() || engine_.is_closed();
  }

  share_engine& engine_;
  const share_consumer::record_handler& handler_;
  const std::stop_token stop_;
  const share_consumer::error_handler& on_error_;
  std::atomic<std::size_t> free_threads_{0};
  std::mutex polling_;  // guards supply_
  std::shared_ptr<share_supply> supply_;
  std::mutex reporting_;
  std::atomic<bool> has_failed_{false};
  std::exception_ptr thrown_;
};

}  // namespace kafka::client
