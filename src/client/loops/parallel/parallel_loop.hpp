// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <exception>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <stop_token>
#include <vector>

#include <kafka/record.hpp>

#include "base/assertion.hpp"
#include "client/engine/consumer_engine.hpp"
#include "client/loops/kept_batch.hpp"
#include "client/loops/loop_control.hpp"
#include "client/loops/loop_errors.hpp"
#include "client/loops/parallel/backpressure.hpp"
#include "client/loops/parallel/failed_records.hpp"
#include "client/loops/parallel/paused_failures.hpp"
#include "client/progress/key_schedule.hpp"

namespace kafka::client {

/// The common part of run_parallel and of an async_run with a concurrency. It polls records into a key_schedule, within
/// limits, and reports for each partition the offset before which all records are processed, and which later ones are.
/// It neither waits nor calls a handler: the derived class does both, and connects the loop to the engine.
///
/// "The lock" is `mutex_`. A parameter `spent` collects batches that have no unfinished record any more, so that the
/// caller can free them after it has released the lock.
class parallel_loop : public record_loop {
 public:
  void report_progress() final;
  void report_progress_of(const std::vector<topic_partition>& partitions) final;
  [[nodiscard]] revocation_step prepare_revocation(const std::vector<topic_partition>& partitions,
                                                   bool may_commit) final;
  void give_up(const std::vector<topic_partition>& partitions, bool may_commit) override;

 protected:
  using ticket = key_schedule::ticket;
  using batches = std::vector<std::unique_ptr<kept_batch>>;

  /// About how many records of one partition may be unfinished per handler.
  static constexpr std::size_t unfinished_max = 1000;

  /// An unfinished record, and what keeps it alive.
  struct task {
    record_view record;
    kept_batch* batch = nullptr;
  };
  enum class poll_result : std::uint8_t {
    records,  ///< They are in the schedule.
    again,    ///< There was an error, or the loop is ending.
    nothing,  ///< Wait until the engine has something, or for take_wakeup_request().
    full,     ///< Wait for take_wakeup_request().
  };

  /// For the two limits see `backpressure`. With style::transactional, no progress is stored beyond the offsets.
  parallel_loop(consumer_engine& engine, const loop_options& options, loop_control& control, std::size_t records_max,
                std::size_t ready_max, style how = style::parallel)
      : engine_(engine),
        control_(control),
        errors_(engine, options),
        handlers_max_(options.concurrency),
        style_(how),
        limits_{.records_max = records_max, .ready_max = ready_max} {}
  ~parallel_loop() = default;

  // --- what the derived class knows and does

  /// Whether the application has asked the loop to end.
  [[nodiscard]] virtual bool is_stopped() const noexcept = 0;
  /// Makes this exception the result of the loop, unless it has one. `record` may be null. The lock may be held.
  virtual void on_failure(const std::exception_ptr& thrown, const record_view* record) = 0;
  [[nodiscard]] virtual bool is_polling_thread() const = 0;

  // --- the same, with the lock

  /// Whether a handler has a record of these partitions, even one from before a seek.
  [[nodiscard]] virtual bool is_handling(const std::vector<topic_partition>& partitions) const = 0;
  /// How many handlers have a record, or are about to take one.
  [[nodiscard]] virtual std::size_t busy_handlers() const = 0;
  // The others are for handlers on other threads than the polling one.
  /// Calls finish() for the records that handlers have processed since the last call.
  virtual void collect_finished(batches& /*spent*/) {}
  /// The same, and takes back the records that threads have taken but not started.
  virtual void reclaim_records(batches& /*spent*/) {}
  /// More records may be ready.
  virtual void wake_handlers() {}
  /// may_start_handler() may have become true.
  virtual void resume_handlers() {}

  // --- the same for a processor, which holds the output of finished records until it is in a transaction

  /// The first record that a commit must not pass.
  [[nodiscard]] virtual key_schedule::position processed_position(key_schedule::queue_id queue) const {
    return schedule_.position_of(queue);
  }
  /// Whether no more records of the queue should be polled. `partitions` are assigned.
  [[nodiscard]] virtual bool holds_too_much(key_schedule::queue_id /*queue*/, std::size_t /*partitions*/) {
    return false;
  }
  /// The queue's records from this offset on are forgotten, also the finished ones.
  virtual void on_dropped(key_schedule::queue_id /*queue*/, std::int64_t /*from*/) {}
  /// Whether the revocation of these partitions must wait, as for a handler.
  [[nodiscard]] virtual bool has_uncommitted(const std::vector<topic_partition>& /*partitions*/) { return false; }
  /// Without the lock, before the error is reported. It may throw, which ends the loop.
  virtual void on_poll_error(const error& /*failure*/) {}

  // --- for the polling thread (parallel_loop.cpp)

  /// Throws if the membership has already ended.
  void begin();
  /// Applies seeks and pauses, commits the progress, and polls once if there is room.
  [[nodiscard]] poll_result step();
  /// Whether step() will have something to do even if no records arrive.
  [[nodiscard]] bool has_pending_work();
  /// When to call step() or continue_shutdown() again at the latest.
  [[nodiscard]] steady_time next_step_at(std::chrono::milliseconds longest);
  /// Takes the place of step() once is_running() is false, until it returns `finish`.
  [[nodiscard]] shutdown_step continue_shutdown(shutdown_mode mode);
  /// Reports the progress for the last time, rewinds all partitions to their unprocessed records, and forgets them.
  void finish_shutdown();

  // --- for handlers

  /// False once the loop is ending.
  [[nodiscard]] bool is_running() const noexcept {
    return !is_stopped() && !has_failed_.load(std::memory_order_relaxed);
  }
  /// Ends the loop with this exception. That of a record's handler goes to apply_failure_policy() instead.
  void fail(const std::exception_ptr& thrown, const record_view* record = nullptr) {
    has_failed_ = true;
    on_failure(thrown, record);
  }
  [[nodiscard]] bool may_start_handler() const noexcept {
    // A seek or a pause that the polling thread has not applied yet may have made the scheduled records obsolete.
    if (engine_.change_count() != applied_change_count_.load(std::memory_order_relaxed)) return false;
    if (control_.has_report_backlog()) return false;
    return is_running();
  }
  /// loop_control::on_unfinished for a taken record. Pass the result to on_unfinished().
  [[nodiscard]] unfinished_outcome apply_failure_policy(ticket one, const record_view& record,
                                                        const std::exception_ptr& thrown, const std::stop_token& stop);
  /// The seek of the handler that has the record `own`. One that seeks back to its own record, or further, cannot know
  /// which earlier records are unfinished. Reading then continues at the first of these.
  [[nodiscard]] error seek_in_handler(const record_view* own, const topic_partition& partition, position to);

  // --- with the lock

  /// For a record that is processed.
  void finish(ticket one, batches& spent) {
    const key_schedule::queue_id queue = schedule_.queue_of(one);
    schedule_.finish(one);
    release(one, spent);
    if (queue == key_schedule::none) return;
    if (!is_over_share_[queue]) return;
    if (!limits_.exceeds_share(schedule_, queue, /*is_suspended=*/true)) wakeup_requested_ = true;
  }
  /// For any other record whose handler has ended. It stays unfinished, so that no commit passes it and later records
  /// with its key do not start.
  void on_unfinished(ticket one, unfinished_outcome&& outcome, batches& spent);
  /// For a record that has left the schedule.
  void release(ticket one, batches& spent) {
    if (!failed_.empty()) failed_.remove(one);
    kept_batch* const batch = tasks_[one].batch;
    KAFKA_ASSERT(batch->unfinished > 0, "each record is released once");
    if (--batch->unfinished == 0) spent.emplace_back(batch);
  }
  /// Call it after handlers have ended. Returns true, once, if the polling thread must be woken: because there is room
  /// again, a suspended partition can be resumed, or a record has begun to wait.
  [[nodiscard]] bool take_wakeup_request();
  /// Tells the metrics how busy the handlers are. While records wait, for a handler or for their key, no capacity
  /// counts as spare.
  void report_load();

  [[nodiscard]] static bool is_record_of(const record_view* record, const topic_partition& partition) {
    if (!record) return false;
    return record->partition() == partition.partition && record->topic() == partition.topic;
  }
  /// For the polling thread: whether the record's partition is being revoked, or is lost.
  [[nodiscard]] bool is_revoked(const record_view& record) const;
  [[nodiscard]] static stall stall_of(const topic_partition& where, std::int64_t offset, steady_time::duration lasts);

  consumer_engine& engine_;
  loop_control& control_;
  loop_errors errors_;
  const std::size_t handlers_max_;
  const style style_;
  /// A paused partition waits for its handlers or its dead letters. Only for the polling thread.
  bool has_pending_pause_ = false;
  std::atomic<bool> has_failed_{false};

  /// Guards the next two members, and those below that say so.
  std::mutex mutex_;
  key_schedule schedule_;
  /// By ticket.
  std::vector<task> tasks_;

 private:
  /// After the application has paused a partition, it passes through these states, and is then forgotten.
  enum class pause_state : std::uint8_t { not_paused, awaiting_handlers, awaiting_letters };

  /// A partition from its assignment, or the last seek, on. Other threads than the polling one use it only in
  /// report_progress(), with the lock.
  struct partition_state {
    key_schedule::queue_id queue = 0;
    uuid topic_id;
    std::stop_token stop;
    std::uint64_t seek_version = 0;
    /// The offset after its last polled record.
    std::int64_t polled_end = 0;

    bool is_suspended = false;
    /// If not 0, it is suspended while records before this offset are unfinished; see postpone_error().
    std::int64_t postponed_error_at = 0;

    pause_state pause = pause_state::not_paused;
    steady_time awaits_letters_since = never;

    /// The engine counts some of its polled records as unprocessed.
    bool is_reported_unfinished = false;
    /// What was reported last: the offset, and how many records were finished then.
    std::int64_t reported_offset = -1;
    std::uint64_t reported_count = 0;
    /// If only the list of processed records beyond the offset has changed, that is reported at this time.
    steady_time report_ranges_at{};
  };
  using partition_map = std::map<topic_partition, partition_state>;

  /// The partitions for which prepare_revocation() was called, and give_up() not yet.
  struct pending_revocation {
    std::vector<topic_partition> partitions;
    steady_time since;
    bool may_commit = true;
  };

  // --- polling (parallel_loop_polling.cpp)

  [[nodiscard]] poll_result poll();
  /// Allocates room for a poll, and returns for how many records. Without room, it calls wake_when_room().
  [[nodiscard]] std::optional<std::size_t> reserve_for_poll();
  /// With the lock. Makes take_wakeup_request() return true when there is room again.
  void wake_when_room();
  /// Leaves an error with next_offset() to a later poll if records before that offset are unfinished, because a seek in
  /// on_error would drop them. Returns false if it is to be reported now.
  [[nodiscard]] bool postpone_error(const error& failure);
  /// With the lock.
  [[nodiscard]] bool has_unfinished_before(const partition_state& state, std::int64_t offset) const;
  /// Adds the polled records to the schedule.
  void schedule(std::vector<record_chunk> chunks);
  /// Returns the size of their keys and values.
  std::size_t schedule_records(std::span<const record_view> records, kept_batch& batch, partition_state& state);
  /// The state of the partition whose next polled record is `first`.
  [[nodiscard]] partition_state& prepare_partition(const topic_partition& where, const record_view& first);
  [[nodiscard]] partition_state& find_or_add_partition(const topic_partition& where, const record_view& first);
  /// The log was truncated: `first` replaces a record that was polled before.
  void drop_truncated(const partition_state& state, const record_view& first);
  /// Suspends the partitions that exceed their share of the room for unfinished records, and resumes the others.
  void update_suspensions();

  // --- memory (parallel_loop_memory.cpp)

  /// How much the unfinished records may keep in memory: what fetched records leave of prefetch_bytes_max, at least
  /// half.
  [[nodiscard]] std::size_t bytes_max() const;
  [[nodiscard]] bool is_memory_full() const { return memory_.bytes() >= bytes_max(); }
  [[nodiscard]] bool is_compaction_due() const;
  /// Copies records that keep much other memory alive.
  void compact_memory();
  /// With the lock. `tickets` are all unfinished records of the batch.
  void replace_by_copy(kept_batch* from, const std::vector<ticket>& tickets, batches& spent);

  // --- progress (parallel_loop_progress.cpp)

  /// Reports and commits the progress, unless that was done a moment ago.
  void commit_if_due();
  /// These four need the lock.
  [[nodiscard]] bool has_progress(const partition_state& state) const;
  [[nodiscard]] bool is_report_due(const partition_state& state, steady_time now) const;
  void report_partition(const topic_partition& where, partition_state& state);
  [[nodiscard]] processed_ranges processed_beyond_offset(const topic_partition& where,
                                                         const partition_state& state) const;

  // --- seeks, pauses and revocations (parallel_loop_partitions.cpp)

  [[nodiscard]] bool has_lost_partitions() const noexcept { return revocation_ && !revocation_->may_commit; }
  enum class rebalances : std::uint8_t { apply, ignore };
  /// Forgets the partitions that the application has moved, paused or unassigned. Paused ones are read again after they
  /// are resumed. With rebalances::apply, the group's changes are applied before that.
  void apply_partition_changes(rebalances group_changes);
  /// The same for one partition, whose entry it may erase.
  void apply_change(partition_map::iterator which);
  /// These two need the lock. The second returns true when the partition has nothing left to wait for.
  void begin_pause(partition_state& state, batches& spent);
  [[nodiscard]] bool continue_pause(const topic_partition& where, partition_state& state);
  /// rewind_and_forget() that keeps the attempts of failed records.
  void finish_pause(partition_map::iterator which);
  /// Drops the unfinished records of recreated topics: they are neither started nor committed any more.
  void drop_recreated_topics();
  /// Reports the partition's progress, so that its unprocessed records are read again, and forgets it.
  void rewind_and_forget(partition_map::iterator which);
  /// These two need the lock.
  void forget(partition_map::iterator which, batches& spent);
  void release(const std::vector<ticket>& dropped, batches& spent);

  // --- failed records (parallel_loop_failures.cpp)

  /// Finishes the records whose dead letters are written, and makes those ready whose retry is due.
  void resume_failed_records();
  /// With the lock: what the record's earlier failures have used up.
  [[nodiscard]] failure_count count_of(ticket one, const record_view& record) const;
  /// With the lock: whether resume_failed_records() has yet to finish a record of the partition.
  [[nodiscard]] bool has_acknowledged_letter(const partition_state& state) const;

  /// consumer_engine::change_count() at the last apply_partition_changes().
  std::atomic<std::uint64_t> applied_change_count_{0};

  // Only for the polling thread.
  partition_map partitions_;
  std::optional<pending_revocation> revocation_;
  steady_time commit_at_{};
  /// The mean size of the records that were polled last.
  std::size_t record_bytes_ = 1U << 20U;
  std::size_t bytes_after_compaction_ = 0;
  steady_time may_compact_at_{};
  buffer_pool copies_{0};
  kept_memory memory_;

  /// Makes each handler that seeks see the seeks of the others. Taken before all other locks.
  std::mutex seek_mutex_;
  /// Guarded by it: the first unfinished record when a handler sought to a position that has to be looked up.
  std::map<topic_partition, position> unfinished_at_seek_;

  // With the lock.
  /// As of the last update_suspensions(). The second is by queue.
  backpressure limits_;
  std::vector<bool> is_over_share_;
  /// What report_load() reported last, in handlers.
  std::size_t load_ = 0;
  /// If not 0, the polling thread waits for free memory, and until fewer records than this are unfinished.
  std::size_t wake_below_records_ = 0;
  bool wakeup_requested_ = false;
  failed_records failed_;
  std::map<topic_partition, paused_failures> paused_failures_;
};

}  // namespace kafka::client
