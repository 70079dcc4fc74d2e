// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <exception>
#include <functional>
#include <memory>
#include <mutex>

#include <kafka/share_consumer.hpp>

#include "client/loops/share/demand_estimate.hpp"
#include "client/loops/share/polled_records.hpp"
#include "client/loops/share/share_loop_end.hpp"
#include "client/progress/failure_rules.hpp"
#include "client/progress/loop_options.hpp"
#include "client/progress/retry_log.hpp"

namespace kafka::client {

/// One call of share_consumer::run_parallel. All threads take records from the result of the last poll, without a lock.
/// The first thread that finds no record left polls on behalf of all idle threads.
class share_workers {
 public:
  share_workers(share_engine& engine, const share_consumer::any_handler& handler, const loop_options& options)
      : engine_(engine), handler_(handler), options_(options) {}

  void run();

 private:
  /// Calls `each` on `threads` threads, including the calling thread, and waits for all of them.
  void on_threads(std::size_t threads, const std::function<void()>& each) noexcept;
  void work() noexcept;
  void work_through(polled_records& supply, demand_estimate& estimate);
  /// Returns the records of the last poll, and polls first if they are used up. Returns null when the loop must end.
  [[nodiscard]] std::shared_ptr<polled_records> next_supply(const demand_estimate& estimate);
  void poll(const demand_estimate& estimate);

  /// Calls the handler and applies the failure policy. Returns false if there was something to report.
  bool handle(const acquired_record& record);
  void write_letter(share_attempt& attempt);

  /// Waits for the stop and then for stop_timeout. It has a thread of its own, because all others may be in handlers.
  void watch_deadline() noexcept;
  /// Takes the steps of share_loop_end, after the workers have ended.
  void take_final_steps() noexcept;
  /// Returns false after an exception.
  [[nodiscard]] bool try_final_steps() noexcept;
  void handle_last_deliveries(polled_records& supply);

  /// Passes the error to `on_error`, or logs it if there is no such handler. An exception from `on_error` goes to
  /// fail().
  void report(const error& problem, bool is_retried = false);
  /// Makes all threads stop. run() rethrows the first exception that was passed here.
  void fail(std::exception_ptr thrown) noexcept;
  [[nodiscard]] bool must_stop() const noexcept {
    return has_failed_ || options_.stop.stop_requested() || engine_.loops_stopped() || engine_.is_closed();
  }

  share_engine& engine_;
  const share_consumer::any_handler& handler_;
  const loop_options& options_;
  const share_rules rules_{engine_.config().on_failure, engine_.config().group_id, [] { return after({}); }};
  const bool guards_ = is_on(rules_.policy) || handler_.takes_token();
  share_loop_stop stop_{engine_.config()};
  share_loop_end end_{engine_, stop_, static_cast<bool>(options_.on_error)};
  std::atomic<std::size_t> free_threads_{0};
  std::mutex polling_;  // guards supply_
  std::shared_ptr<polled_records> supply_;
  std::mutex reporting_;  // guards retry_log_
  retry_log retry_log_;
  std::atomic<bool> has_failed_{false};
  std::exception_ptr thrown_;
};

}  // namespace kafka::client
