// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <exception>
#include <memory>
#include <mutex>
#include <stop_token>
#include <vector>

#include <kafka/share_consumer.hpp>

#include "client/engine/share_engine.hpp"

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
  struct supply {
    acquired_records owner;
    std::vector<acquired_record> records;
    std::atomic<std::size_t> next{0};
  };

  void work() noexcept;
  /// `appetite`: how many records a thread will soon need. Null at the end.
  [[nodiscard]] std::shared_ptr<supply> next_supply(std::size_t appetite);
  void handle(const acquired_record& record);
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
  std::shared_ptr<supply> supply_;
  std::mutex reporting_;
  std::atomic<bool> has_failed_{false};
  std::exception_ptr thrown_;
};

}  // namespace kafka::client
