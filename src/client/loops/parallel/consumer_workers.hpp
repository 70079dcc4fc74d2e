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

  void give_up(const std::vector<topic_partition>& partitions, bool may_store) override;
  [[nodiscard]] std::vector<stall> slow_handlers(steady_time now) override;

 private:
  struct worker {
    system::thread thread;
    claimed_records taken;
    /// How many records to take together: more where handlers are quick.
    std::size_t pace = 1;
    /// When it began the first of these.
    std::atomic<steady_time> begun_at{};
    /// The record that it has begun and not finished, if any.
    key_schedule::ticket failed = key_schedule::none;
    setback failure;
    /// Batches without records, to be freed without the lock.
    batches spent;
  };

  [[nodiscard]] bool is_stopped() const noexcept override { return control_.is_stopped(); }
  [[nodiscard]] bool is_polling_thread() const override { return std::this_thread::get_id() == polling_thread_; }

  // --- the polling thread

  void poll_records();
  /// Waits for call_polling_thread(), a stop or a choice. `for_records`: also until the engine has something.
  void wait(std::chrono::milliseconds longest, bool for_records = false);

  // --- the threads

  void work(worker& self);
  void handle(worker& self);
  /// With the lock: tells what was handled, and takes more records or waits for some. False: it is over.
  [[nodiscard]] bool take(worker& self, std::unique_lock<std::mutex>& lock);
  /// With the lock. False: no record can be begun.
  [[nodiscard]] bool fill(worker& self);
  /// Waits to be called. If others have taken records together, one free thread looks after a moment whether these are
  /// held up.
  void rest(worker& self, std::unique_lock<std::mutex>& lock);

  // --- with the lock

  [[nodiscard]] bool is_handling(const std::vector<topic_partition>& partitions) const override;
  [[nodiscard]] std::size_t busy_handlers() const override { return workers_.size() - idle_ + called_; }
  void on_failure(const std::exception_ptr& thrown, const record_view* record) override;
  void report(worker& of, batches& spent);
  void take_back(worker& of, batches& spent);
  void call_polling_thread();
  void collect(batches& spent) override;
  void gather(batches& spent) override;
  void call_thread();
  /// As many as are worth it.
  void wake_handlers() override;
  void resume_handlers() override { ready_.notify_all(); }

  const record_handler& handler_;
  const std::thread::id polling_thread_ = std::this_thread::get_id();

  // With the lock.
  std::condition_variable ready_;
  std::deque<worker> workers_;
  std::size_t idle_ = 0;
  /// How many of the idle threads were called and have not come yet.
  std::size_t called_ = 0;
  /// One of them watches the others; see rest().
  bool is_watched_ = false;
  /// The pace of the thread that came last; 1 if records are held up.
  std::size_t pace_ = 1;
  bool is_over_ = false;
  std::exception_ptr thrown_;

  std::atomic<bool> must_look_{false};
  const consumer_engine::loop_scope scope_;  // last, because its destructor asks for the progress
};

}  // namespace kafka::client
