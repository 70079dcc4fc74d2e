// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <deque>
#include <memory>
#include <set>
#include <stop_token>
#include <string>
#include <vector>

#include "client/engine/client_base.hpp"
#include "client/engine/poll_waiter.hpp"
#include "client/share/acquired_queue.hpp"
#include "client/share/share_machine.hpp"

namespace kafka::client {

/// The common part of the blocking and the asynchronous share consumer: keeps the machine's results until the user
/// takes them. Thread-safe, but only one poll may wait at a time.
class share_engine final : public poll_waiter, public std::enable_shared_from_this<share_engine> {
 public:
  /// How long a consumer may take to close when it is destroyed.
  static constexpr std::chrono::seconds ending_patience{5};

  struct poll_request {
    share_demand demand;
    /// Whether the result may be a problem after which the member goes on.
    bool hears_problems = false;
    /// See acquired_queue::take.
    bool hands_over = true;
  };
  struct poll_result {
    acquired_records records = {};
    error failure = {};
    /// Further polls would fail in the same way.
    bool is_final = false;
  };

  /// Throws kafka::error (invalid_config).
  static std::shared_ptr<share_engine> make(consumer_config config, decision_handler on_decided,
                                            std::shared_ptr<runtime> running);
  share_engine(consumer_config config, decision_handler on_decided, std::shared_ptr<runtime> running);

  /// Throws kafka::error.
  void subscribe(const std::vector<std::string>& topics);
  void let_locks_expire() { command(&share_machine::let_locks_expire); }
  void set_poll_records_max(std::size_t count) noexcept { poll_records_max_ = count; }
  [[nodiscard]] share_demand usual_demand() const noexcept;
  /// If nothing is there, records are asked for until some arrive.
  [[nodiscard]] poll_result poll_now(const poll_request& request);
  /// The same, but waits; see poll_waiter::wait.
  [[nodiscard]] poll_result poll(const poll_request& request, steady_time until,
                                 const std::function<bool()>& interrupted);
  void end_demand() noexcept { machine_.want({}); }
  /// For callers that wait without a thread. False if another poll has begun and not ended.
  [[nodiscard]] bool begin_poll() noexcept { return !is_polled_.exchange(true); }
  void end_poll() noexcept { is_polled_ = false; }

  /// `done` is called once, on any thread.
  void flush(steady_time until, std::function<void(error)> done);
  [[nodiscard]] error flush_and_wait(steady_time until, const std::stop_token& stop = {});
  [[nodiscard]] std::vector<decided_range> take_failed() { return report_all(failed_); }
  [[nodiscard]] std::deque<error> take_problems() { return report_all(problems_); }
  [[nodiscard]] share_metrics metrics() const {
    return locked([&] { return metrics_; });
  }

  /// Closes the machine. `done` is called once, on any thread; the caller keeps the engine until then, and shuts it
  /// down.
  void leave(steady_time until, std::function<void(error)> done);
  void shut_down(error why, std::function<void()> done);

  [[nodiscard]] const consumer_config& config() const noexcept { return config_; }
  [[nodiscard]] runtime& running() const noexcept { return *runtime_; }
  /// Handles the results of a step of the core; on the strand.
  void take(actions& step);

 private:
  bool has_ready() override;
  template <class List>
  List report_all(List& from) {
    const auto guard = lock();
    if (!is_closed()) unreported_ = {};
    return std::exchange(from, {});
  }
  /// Calls the machine on the strand, and lets a step follow.
  void command(std::function<void(share_machine&)> what);
  /// With the lock held.
  void keep(share_results& results);

  const consumer_config config_;
  const decision_handler on_decided_;
  share_machine machine_;
  const std::shared_ptr<runtime> runtime_;
  pending_calls<error> flushes_;
  std::atomic<std::size_t> poll_records_max_{config_.poll_records_max};
  std::atomic<bool> is_polled_{false};

  // Under the lock.
  std::set<std::string> topics_;
  acquired_queue queue_;
  std::deque<error> problems_;
  bool hears_problems_ = false;
  error refusal_;
  /// No broker accepts this client at present. The next poll fails with it.
  error shut_out_;
  std::vector<decided_range> failed_;
  share_metrics metrics_;
  std::vector<std::function<void(error)>> leaving_;
  /// The first failed decision that no call has returned. Closing returns it.
  error unreported_;
  bool has_left_ = false;
};

}  // namespace kafka::client
