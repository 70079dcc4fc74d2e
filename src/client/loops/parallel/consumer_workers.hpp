// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <exception>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

#include <kafka/consumer.hpp>
#include <kafka/record.hpp>

#include "client/loops/parallel/claimed_records.hpp"
#include "client/loops/parallel/parallel_loop.hpp"
#include "system/thread.hpp"

namespace kafka::client {

/// The parallel_loop of run_parallel, which hands records to several threads. The calling thread polls, so the group's
/// changes are applied whatever the handlers do.
class consumer_workers final : public parallel_loop {
 public:
  using record_handler = loop_handler<void, const record_view&>;

  consumer_workers(consumer_engine& engine, const record_handler& handler, const loop_options& options,
                   loop_control& control);
  consumer_workers(const consumer_workers&) = delete;
  consumer_workers& operator=(const consumer_workers&) = delete;
  ~consumer_workers() = default;

  /// Runs until a stop is requested or an exception ends the loop, which it rethrows.
  void run();

  /// What consumer::seek does, on any thread.
  [[nodiscard]] static error seek(consumer_engine& engine, const topic_partition& partition, position to);

  void give_up(const std::vector<topic_partition>& partitions, bool may_commit) override;
  [[nodiscard]] std::vector<stall> slow_handlers(steady_time now) override;

 private:
  struct worker {
    system::thread thread;
    claimed_records claimed;
    /// How many records to claim at once: more where handlers are quick.
    std::size_t claim_size = 1;
    /// When it began the first of these.
    std::atomic<steady_time> begun_at{};
    /// The record whose handler has ended without finishing it, if any, and what becomes of that.
    ticket unfinished = key_schedule::none;
    unfinished_outcome outcome;
    /// Batches without records, to be freed without the lock.
    batches spent;
  };

  [[nodiscard]] bool is_stopped() const noexcept override { return control_.is_stopped(); }
  [[nodiscard]] bool is_polling_thread() const override { return std::this_thread::get_id() == polling_thread_; }

  // --- the polling thread

  void poll_records();
  /// Waits for wake_polling_thread(), a stop, a seek or a pause. `for_records`: also until the engine has something.
  void wait(std::chrono::milliseconds longest, bool for_records = false);

  // --- a worker's thread

  void work(worker& self);
  void handle_claimed(worker& self);
  // The others need the lock.
  /// Tells the schedule what has become of the claimed records.
  void end_claim(worker& self);
  /// Claims more records, and waits if none is ready. Returns false when the loop is over.
  [[nodiscard]] bool await_claim(worker& self, std::unique_lock<std::mutex>& lock);
  void claim_ready_records(worker& self);
  /// Waits to be woken. While other workers have claimed several records, one idle worker is the watcher: it wakes
  /// after a moment, and takes back the records that wait behind a slow handler.
  void wait_idle(worker& self, std::unique_lock<std::mutex>& lock);
  [[nodiscard]] bool needs_watcher() const;

  // --- with the lock

  [[nodiscard]] bool is_handling(const std::vector<topic_partition>& partitions) const override;
  [[nodiscard]] std::size_t busy_handlers() const override { return workers_.size() - idle_ + woken_; }
  void on_failure(const std::exception_ptr& thrown, const record_view* record) override;
  void collect_from(worker& of, batches& spent);
  void take_back_from(worker& of, batches& spent);
  void wake_polling_thread();
  void collect_finished(batches& spent) override;
  void reclaim_records(batches& spent) override;
  void wake_one_worker();
  /// As many as are worth it.
  void wake_handlers() override;
  void resume_handlers() override { ready_.notify_all(); }

  const record_handler& handler_;
  const std::thread::id polling_thread_ = std::this_thread::get_id();

  // With the lock.
  std::condition_variable ready_;
  std::deque<worker> workers_;
  std::size_t idle_ = 0;
  /// How many of the idle threads were notified and have not woken yet.
  std::size_t woken_ = 0;
  /// See wait_idle().
  bool has_watcher_ = false;
  /// The claim size of the worker that came last; 1 if records have waited behind a slow handler.
  std::size_t claim_size_ = 1;
  bool is_over_ = false;
  std::exception_ptr thrown_;

  std::atomic<bool> must_step_{false};
  const consumer_engine::loop_scope scope_;  // last, because its destructor asks for the progress
};

}  // namespace kafka::client
