// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <mutex>
#include <stop_token>
#include <thread>

#include "random/frame/program_cluster.hpp"
#include "random/sharing/job_board.hpp"
#include "random/sharing/member_client.hpp"

namespace kafka::test {

/// One share consumer that alternates between polls and loops, and whose callbacks make calls, take long and throw.
/// Runs on a thread of its own from its construction on.
class share_member {
 public:
  /// A member that `is_steady` runs one loop until it is stopped. One that `floods` has the injected bug of that name.
  share_member(int number, const program_cluster& cluster, job_board& board, const board_rules& rules, bool is_calm,
               bool is_steady, bool floods = false);

  void stop() { thread_.request_stop(); }
  [[nodiscard]] bool has_ended() const { return has_ended_; }

 private:
  /// One loop, or a series of polls. Each is a worker of its own for the board.
  struct phase {
    int worker = 0;
    /// 0: it polls.
    int threads = 0;
    bool is_last = false;
    std::stop_source stop = {};
    std::atomic<bool> has_nested_polls = false;
    std::atomic<bool> may_end = false;
  };

  void live(const std::stop_token& stop);
  /// These two return records without a decision.
  acquired_records pass_phases(const std::stop_token& stop);
  acquired_records poll_during(phase& current);
  void run_during(phase& current);
  [[nodiscard]] loop_plan plan_loop(phase& current);
  [[nodiscard]] producer_config letter_writer() const;
  void set_policy(producer& writer);
  /// Tells the judges that the phase's loop may end from now on.
  void note_end(phase& current);
  void end(phase& current);
  void close(const acquired_records& held);

  /// These two pass a loop's job to the board, with the injected bug if there is one.
  [[nodiscard]] millis begin_job(phase& current, const acquired_record& record);
  [[nodiscard]] job_result end_job(const phase& current, const acquired_record& record);
  /// Ends a loop's handler by throwing, or by releasing the record.
  void fail_job(const phase& current, const acquired_record& record);
  void decide(int worker, const acquired_records& found);

  [[nodiscard]] bool meddles(int percent);
  void meddle_in_loop(phase& current);
  void meddle_in_hook(bool is_on_io_thread);
  void poll_in_handler(phase& current);
  void let_hooks_call(member_client* client);

  void report(const error& problem) const;
  /// A member that asks for no jobs gets none.
  void judge_idle(const phase& current, const std::function<bool()>& is_over, const char* who) const;

  int number_;
  const program_cluster& cluster_;
  job_board& board_;
  const board_rules& rules_;
  bool is_calm_;
  bool is_steady_;
  bool floods_;
  consumer_config config_;
  std::unique_ptr<member_client> client_;
  std::atomic<int> meddlings_left_;
  std::atomic<bool> is_closed_ = false;
  /// The job that an injected bug keeps from the board.
  std::atomic<int> dropped_job_ = -1;
  std::mutex hook_mutex_;  // guards hook_client_
  member_client* hook_client_ = nullptr;
  std::atomic<bool> has_ended_ = false;
  std::jthread thread_;
};

}  // namespace kafka::test
