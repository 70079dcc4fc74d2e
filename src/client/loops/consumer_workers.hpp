// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <stop_token>
#include <thread>
#include <vector>

#include <kafka/consumer.hpp>
#include <kafka/record.hpp>

#include "client/consume/key_schedule.hpp"
#include "client/engine/consumer_engine.hpp"
#include "client/loops/claimed_records.hpp"
#include "client/loops/consumer_loop.hpp"
#include "client/loops/kept_batch.hpp"
#include "system/thread.hpp"

namespace kafka::client {

/// Hands records to several threads, as key_schedule decides. The calling thread polls, so the group's changes are
/// applied whatever the handlers do. It reports for each partition the position before which all records are handled,
/// and with it what is handled beyond.
///
/// Before partitions go, or when the loop ends, no thread begins a record behind those that were begun, and the others
/// close the gaps before these. That has a time limit; handlers that are running are waited for.
class consumer_workers final : public record_loop {
 public:
  using record_handler = std::function<void(const record_view& record)>;

  consumer_workers(consumer_engine& engine, std::size_t threads, const record_handler& handler, std::stop_token stop,
                   const loop_errors::error_handler& on_error);
  consumer_workers(const consumer_workers&) = delete;
  consumer_workers& operator=(const consumer_workers&) = delete;
  ~consumer_workers();

  /// Runs until a stop is requested or a handler throws; rethrows the handler's exception.
  void run();

  /// What consumer::seek does, on any thread. A handler that seeks back to its own record, or further, cannot know
  /// which earlier records are unfinished. Reading then continues at the first of these.
  [[nodiscard]] static error seek(consumer_engine& engine, const topic_partition& partition, position to);

  void report_progress() override;
  void give_up(const std::vector<topic_partition>& partitions, bool may_store) override;
  [[nodiscard]] std::vector<stall> slow_handlers(steady_time now) override;

 private:
  using batches = std::vector<std::unique_ptr<kept_batch>>;

  /// A partition from its assignment, or the last seek, on. Other threads than the polling one use it only in
  /// report_progress(), with the lock.
  struct reading {
    key_schedule::line number = 0;
    uuid topic;
    std::uint64_t seek_version = 0;
    /// Where its records end that were polled.
    std::int64_t polled_end = 0;
    bool is_suspended = false;
    /// It is held while records before this offset are unfinished; see hold_back().
    std::int64_t suspended_before = 0;
    /// The user has paused it: it is forgotten when nothing of it runs any more.
    bool is_parting = false;
    /// The engine does not know yet that all polled records are handled.
    bool is_open = false;
    /// What was reported last: the position, and how many records were handled then.
    std::int64_t stored = -1;
    std::uint64_t stored_count = 0;
    steady_time store_metadata_at{};
  };
  using readings = std::map<topic_partition, reading>;
  /// By ticket: the record, and what keeps it alive.
  struct task {
    record_view record;
    kept_batch* of = nullptr;
  };
  struct worker {
    system::thread thread;
    claimed_records taken;
    /// How many records to take together: more where handlers are quick.
    std::size_t pace = 1;
    /// When it began the first of these.
    std::atomic<steady_time> begun_at{};
    std::exception_ptr thrown;
    key_schedule::ticket failed = key_schedule::none;
    /// Batches without records, to be freed without the lock.
    batches spent;
  };

  [[nodiscard]] bool must_stop() const noexcept { return stop_.stop_requested() || engine_.loops_stopped(); }
  /// Whether threads may begin records that are not needed to close gaps.
  [[nodiscard]] bool goes_on() const noexcept { return !must_stop() && !has_thrown_.load(std::memory_order_relaxed); }
  /// Whether threads may begin records now. Not while the user's latest choices wait to be heeded.
  [[nodiscard]] bool may_begin() const noexcept {
    return engine_.choices() == choices_.load(std::memory_order_relaxed) &&
           (goes_on() || is_closing_.load(std::memory_order_relaxed));
  }

  // --- the polling thread

  void poll();
  /// Leaves an error with next_offset() to a later poll if records before that offset are unfinished, because a seek in
  /// on_error would drop them. False: it is to be reported now.
  [[nodiscard]] bool hold_back(const error& failure);
  /// With the lock.
  [[nodiscard]] bool has_unfinished_before(const reading& one, std::int64_t offset) const;
  void dispatch(std::vector<record_chunk> polled);
  [[nodiscard]] reading& reading_of(const topic_partition& where, const record_view& first);
  /// The log was truncated: `first` replaces a record that was polled before.
  void rewind(const reading& one, const record_view& first);
  /// Stops reading partitions that use up the room for unfinished records, and goes on with them when there is some.
  void share_room();
  /// How much the records in hand may keep in memory: what fetched records leave of prefetch_bytes_max, at least half.
  [[nodiscard]] std::size_t bytes_max() const;
  [[nodiscard]] std::size_t records_max() const noexcept;
  [[nodiscard]] bool is_full() const;
  /// Waits a moment for room. With the lock.
  void wait_for_room(std::unique_lock<std::mutex>& lock);
  /// Copies records that keep much other memory alive.
  void squeeze();
  /// With the lock.
  void move_out(kept_batch* from, const std::vector<key_schedule::ticket>& tickets, batches& spent);
  void store_handled();
  /// With the lock.
  [[nodiscard]] bool has_advanced(const reading& one) const;
  /// With the lock: reports the progress of a partition to the engine.
  void advance(const topic_partition& where, reading& one);
  /// With the lock: what is handled beyond the position.
  [[nodiscard]] processed_ranges beyond(const topic_partition& where, const reading& one) const;
  /// Waits until `is_over`, which is called with the lock, at most until `until`. `serves`: and serves the group.
  /// Meanwhile threads report each record at once.
  void await(steady_time until, bool serves, const std::function<bool()>& is_over);
  /// Lets threads begin only what closes gaps, of all partitions.
  void begin_closing();
  /// With the lock.
  readings::iterator forget(readings::iterator which, batches& spent);
  /// Goes back to what is not handled, and forgets the partition.
  readings::iterator hand_back(readings::iterator which);
  /// Forgets partitions that the user has moved, paused or deselected. Those of paused partitions are read again after
  /// they are resumed. `serves`: the group's changes are applied before that.
  void heed_choices(bool serves);
  /// Drops the unfinished records of recreated topics: they are neither started nor stored any more.
  void drop_replaced();
  void end();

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

  /// Whether a handler has a record of these partitions, even one from before a seek, which is in no reading.
  [[nodiscard]] bool is_handling(const std::vector<topic_partition>& partitions) const;
  void release(key_schedule::ticket one, batches& spent);
  void release(const std::vector<key_schedule::ticket>& dropped, batches& spent);
  void report(worker& of, batches& spent);
  void take_back(worker& of, batches& spent);
  /// Calls the polling thread if it waits for room.
  void notify_of_room();
  /// Learns what all threads have handled, and takes back what they have not begun.
  void gather(batches& spent);
  /// Tells the metrics how busy the threads are. While records wait, for a thread or for their key, no capacity counts
  /// as spare.
  void report_load();
  void call_thread();
  /// As many as are worth it.
  void wake_threads();

  consumer_engine& engine_;
  const record_handler& handler_;
  const std::stop_token stop_;
  loop_errors errors_;
  const std::thread::id polling_thread_ = std::this_thread::get_id();
  steady_time store_at_{};
  readings readings_;
  bool parts_ = false;  // some reading is_parting
  /// The mean size of the records that were polled last.
  std::size_t record_bytes_ = 1U << 20U;
  std::size_t squeezed_at_ = 0;
  buffer_pool copies_{0};
  kept_memory memory_;

  /// Makes each handler that seeks see the seeks of the others. Taken before all other locks.
  std::mutex seek_mutex_;
  /// Guarded by it: the first unfinished record when a handler sought to a position that has to be looked up.
  std::map<topic_partition, position> unfinished_at_seek_;
  std::mutex mutex_;  // guards everything below
  std::condition_variable ready_;
  std::condition_variable polling_wakeup_;
  key_schedule schedule_;
  std::vector<task> tasks_;
  std::deque<worker> workers_;
  std::size_t idle_ = 0;
  /// What report_load() reported last, in threads.
  std::size_t load_ = 0;
  /// How many of the idle threads were called and have not come yet.
  std::size_t called_ = 0;
  /// One of them watches the others; see rest().
  bool is_watched_ = false;
  /// The pace of the thread that came last; 1 if records are held up.
  std::size_t pace_ = 1;
  /// The polling thread waits for room, and until fewer records than this are unfinished; 0: it does not wait.
  std::size_t room_below_ = 0;
  bool is_over_ = false;
  std::exception_ptr thrown_;
  /// Some partitions are held, and it is time to look again when fewer records than this are unfinished.
  std::size_t look_again_below_ = 0;

  std::atomic<bool> has_thrown_{false};
  std::atomic<bool> is_closing_{false};
  std::atomic<bool> has_room_{false};
  /// How often await() is running.
  std::atomic<std::size_t> awaited_{0};
  /// consumer_engine::choices() when they were last heeded.
  std::atomic<std::uint64_t> choices_{0};
  const consumer_engine::loop_scope scope_;  // last, because its destructor asks for the progress
};

}  // namespace kafka::client
