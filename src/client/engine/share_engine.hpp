// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <deque>
#include <memory>
#include <set>
#include <stop_token>
#include <string>
#include <vector>

#include "base/process.hpp"
#include "client/engine/client_base.hpp"
#include "client/engine/poll_waiter.hpp"
#include "client/runtime/codec_workers.hpp"
#include "client/share/acquired_queue.hpp"
#include "client/share/poll_pace.hpp"
#include "client/share/share_machine.hpp"

namespace kafka::client {

/// The common part of the blocking and the asynchronous share consumer: keeps the machine's results until the user
/// takes them. Thread-safe, but only one poll may wait at a time.
class share_engine final : public poll_waiter, public std::enable_shared_from_this<share_engine> {
 public:
  /// How long a consumer may take to close when it is destroyed.
  static constexpr std::chrono::seconds closing_wait_max{5};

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
  /// `until`: the deadline of the poll, so that no fetch acquires records after it.
  [[nodiscard]] share_demand usual_demand(steady_time until = never) const noexcept;
  /// If nothing is there, records are asked for until some arrive, or until end_poll().
  [[nodiscard]] poll_result poll_now(const poll_request& request);
  /// The same, but waits, so not on the strand; see poll_waiter::wait. Its demand ends with it.
  [[nodiscard]] poll_result poll(poll_request request, steady_time until, const std::function<bool()>& interrupted);
  /// False if another poll or loop has begun and not ended.
  [[nodiscard]] bool begin_poll() noexcept { return !is_polled_.exchange(true); }
  void end_poll() noexcept;
  /// The two halves of end_poll().
  void end_demand() noexcept;
  void allow_next_poll() noexcept { is_polled_ = false; }
  /// For a loop's last poll: the records that it has not started go to the next one, at the same attempt.
  void put_back(acquired_records taken);
  /// The same for all records of a cancelled poll. If the consumer is closed, returns false and leaves `taken` as it
  /// is: closing counts these records as received, so the application must get them.
  [[nodiscard]] bool take_back(acquired_records& taken);

  /// `on_interrupt` is called on any thread, by interrupt_loop() and when the consumer closes.
  /// `letter_attempts`: of the handler's dead letters, if it is known to write them.
  void begin_loop(int letter_attempts, std::function<void()> on_interrupt = {});
  void interrupt_loop();
  /// As poll_waiter::stop_loops. A loop acquires nothing more, even if all its threads are busy.
  void stop_loops() noexcept;
  /// Until the next poll, nothing is acquired, and records are released that were not shown or wait for a retry.
  void stop_acquiring();
  /// After stop_acquiring() and a flush: the records that were not released, because their delivery may be the last.
  [[nodiscard]] acquired_records take_rest();
  void end_loop();

  /// `done` is called once, on any thread.
  operation_id flush(steady_time until, std::function<void(error)> done);
  /// Calls its `done` now, with `cancelled`. The decisions are sent all the same.
  void cancel_flush(operation_id id);
  /// As runtime::ask_instance_id, but fail_calls() does not wait for the runtime's end. Only the first call of `done`
  /// counts.
  operation_id ask_instance_id(steady_time until, const runtime::instance_id_callback& done,
                               const std::stop_token& stop);
  /// Ends all flushes and calls of ask_instance_id now.
  void fail_calls(const error& why);
  [[nodiscard]] error flush_and_wait(steady_time until, const std::stop_token& stop = {});
  [[nodiscard]] std::vector<decided_range> take_failed();
  /// No error if none is left.
  [[nodiscard]] error take_problem();
  [[nodiscard]] share_metrics metrics() const {
    return runtime_->meter().added_to(locked([&] { return metrics_; }));
  }

  /// Closes the machine. `done` is called once, on any thread; the caller keeps the engine until then, and shuts it
  /// down.
  void leave(steady_time until, std::function<void(error)> done);
  void shut_down(error why, std::function<void()> done, steady_time push_by = without_last_push);

  [[nodiscard]] const consumer_config& config() const noexcept { return config_; }
  [[nodiscard]] runtime& running() const noexcept { return *runtime_; }
  /// Handles the results of a step of the core; on the strand.
  void take(actions& step);

  const process_origin origin;

 private:
  bool has_ready() override;
  /// Calls the machine on the strand, and lets a step follow.
  void command(std::function<void(share_machine&)> what);
  /// These three with the lock held.
  [[nodiscard]] error next_problem();
  void keep(share_results& results);
  void keep_for_flush(decided_range failed);

  const consumer_config config_;
  const decision_handler on_decided_;
  share_machine machine_;
  const std::shared_ptr<runtime> runtime_;
  codec_workers workers_;
  pending_calls<error> flushes_;
  pending_calls<error, uuid> id_calls_;
  std::atomic<std::size_t> poll_records_max_{config_.poll_records_max};
  std::atomic<bool> is_polled_{false};
  /// A handler may run a loop of its own.
  std::atomic<int> loops_{0};

  // Under the lock.
  std::set<std::string> topics_;
  acquired_queue queue_;
  /// Records have ended the demand of a poll. It must look again, even if they have left the queue since.
  bool has_met_demand_ = false;
  poll_pace pace_;
  std::function<void()> on_interrupt_;
  std::deque<error> problems_;
  bool hears_problems_ = false;
  error refusal_;
  /// No broker accepts this client at present. The next poll fails with it.
  error shut_out_;
  std::vector<decided_range> failed_;
  /// How many connections had been closed before the first of these.
  std::uint64_t closed_before_failed_ = 0;
  bool has_flushed_ = false;
  share_metrics metrics_;
  std::vector<std::function<void(error)>> leaving_;
  /// The first failed decision that no call has returned. Closing returns it.
  error unreported_;
  error given_up_;
  bool has_left_ = false;
};

}  // namespace kafka::client
