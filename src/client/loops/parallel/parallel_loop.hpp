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
#include <set>
#include <stop_token>
#include <unordered_map>
#include <utility>
#include <vector>

#include <kafka/record.hpp>

#include "client/engine/consumer_engine.hpp"
#include "client/loops/sequential/consumer_loop.hpp"
#include "client/loops/kept_batch.hpp"
#include "client/loops/loop_control.hpp"
#include "client/progress/key_schedule.hpp"

namespace kafka::client {

/// The rules of a loop that runs several handlers at a time. It polls records into a key_schedule, within limits, and
/// reports for each partition the position before which all records are handled, and with it what is handled beyond.
/// It neither waits nor calls a handler: the derived class does both, and connects the loop to the engine.
///
/// When partitions go, or the loop ends, no handler begins a record of them. Running handlers and dead letters are
/// waited for, while the other partitions go on.
class parallel_loop : public record_loop {
 public:
  void report_progress() final;
  [[nodiscard]] bool may_give_up(const std::vector<topic_partition>& partitions, bool may_store) final;
  void give_up(const std::vector<topic_partition>& partitions, bool may_store) override;

 protected:
  using batches = std::vector<std::unique_ptr<kept_batch>>;

  /// About how many records of one partition may be unfinished per handler.
  static constexpr std::size_t unfinished_max = 1000;

  /// By ticket: the record, and what keeps it alive.
  struct task {
    record_view record;
    kept_batch* of = nullptr;
  };
  enum class polled : std::uint8_t {
    records,  ///< They are in the schedule.
    again,    ///< There was an error.
    nothing,  ///< Wait until the engine has something, or needs_look().
    full,     ///< Wait until needs_look().
  };

  /// About `records_max` records may be unfinished, and `ready_max` ready for a handler; see exceeds_share().
  parallel_loop(consumer_engine& engine, const loop_options& options, loop_control& control, std::size_t records_max,
                std::size_t ready_max)
      : engine_(engine),
        control_(control),
        errors_(engine, options),
        handlers_max_(options.concurrency),
        records_max_(records_max),
        ready_max_(ready_max) {}
  ~parallel_loop() = default;

  // --- what the derived class knows and does

  /// Whether the application has asked the loop to end.
  [[nodiscard]] virtual bool is_stopped() const noexcept = 0;
  /// Makes this exception the result of the loop, unless it has one. `record` may be null. The lock may be held.
  virtual void on_failure(const std::exception_ptr& thrown, const record_view* record) = 0;
  [[nodiscard]] virtual bool is_polling_thread() const = 0;

  // --- the same, with the lock

  /// Whether a handler has a record of these partitions, even one from before a seek, which is in no reading.
  [[nodiscard]] virtual bool is_handling(const std::vector<topic_partition>& partitions) const = 0;
  /// How many handlers have a record, or are about to take one.
  [[nodiscard]] virtual std::size_t busy_handlers() const = 0;
  // The others are for handlers on other threads than the polling one.
  /// Finishes the records that were handled and not reported yet.
  virtual void collect(batches& /*spent*/) {}
  /// Also takes back the records that were taken but not begun.
  virtual void gather(batches& /*spent*/) {}
  /// More records may be ready.
  virtual void wake_handlers() {}
  /// may_begin() may have become true.
  virtual void resume_handlers() {}

  // --- for the polling thread

  /// Throws if the membership has already ended.
  void begin();
  /// Applies the user's choices, stores the progress, and polls once if there is room.
  [[nodiscard]] polled step();
  /// Whether there will be progress to store or a partition to forget, even if no records arrive.
  [[nodiscard]] bool is_busy();
  /// When to call step() or wind_down() again at the latest.
  [[nodiscard]] steady_time look_by(std::chrono::milliseconds longest);
  /// Takes the place of step() once the loop is ending. Returns true when no handler is running and no letter is
  /// awaited.
  [[nodiscard]] bool wind_down(bool awaits_letters);
  /// Forgets partitions that the user has moved, paused or deselected. Those of paused partitions are read again after
  /// they are resumed. `serves`: the group's changes are applied before that.
  void heed_choices(bool serves);
  /// Goes back to what is not handled, and forgets all partitions.
  void hand_back_all();

  // --- for handlers

  /// False once the loop is ending.
  [[nodiscard]] bool goes_on() const noexcept { return !is_stopped() && !has_failed_.load(std::memory_order_relaxed); }
  /// Ends the loop with this exception. That of a record's handler goes to judge() instead.
  void fail(const std::exception_ptr& thrown, const record_view* record = nullptr) {
    has_failed_ = true;
    on_failure(thrown, record);
  }
  /// Whether handlers may begin records now. Not while the user's latest choices wait to be heeded, or many failures to
  /// be reported.
  [[nodiscard]] bool may_begin() const noexcept {
    return engine_.choices() == choices_.load(std::memory_order_relaxed) && goes_on() && !control_.is_congested();
  }
  /// loop_control::judge for a record in hand. Pass the result to set_back().
  [[nodiscard]] setback judge(key_schedule::ticket one, const record_view& record, const std::exception_ptr& thrown,
                              const std::stop_token& stop);
  /// The seek of the handler that has the record `own`. One that seeks back to its own record, or further, cannot know
  /// which earlier records are unfinished. Reading then continues at the first of these.
  [[nodiscard]] error seek_in_handler(const record_view* own, const topic_partition& partition, position to);

  // --- with the lock

  /// For a record that is handled.
  void finish(key_schedule::ticket one, batches& spent) {
    const key_schedule::line of = schedule_.line_of(one);
    schedule_.finish(one);
    release(one, spent);
    if (of != key_schedule::none && over_share_[of] && !exceeds_share(of, 2)) needs_look_ = true;
  }
  /// For any other record whose handler has ended. It stays unfinished, so that no commit passes it and later records
  /// with its key do not begin.
  void set_back(key_schedule::ticket one, setback&& state, batches& spent);
  void release(key_schedule::ticket one, batches& spent) {
    if (!setbacks_.empty()) forget_setback(one);
    kept_batch* const of = tasks_[one].of;
    if (--of->left == 0) spent.emplace_back(of);
  }
  /// After records were finished: whether there is room again, or a suspended partition can be resumed. True only once.
  [[nodiscard]] bool needs_look();
  /// Tells the metrics how busy the handlers are. While records wait, for a handler or for their key, no capacity
  /// counts as spare.
  void report_load();

  [[nodiscard]] static bool is_record_of(const record_view* record, const topic_partition& partition) {
    return record && record->partition() == partition.partition && record->topic() == partition.topic;
  }
  [[nodiscard]] static stall stall_of(const topic_partition& where, std::int64_t offset, steady_time::duration lasts);

  consumer_engine& engine_;
  loop_control& control_;
  loop_errors errors_;
  const std::size_t handlers_max_;
  /// Some reading is_parting. Only for the polling thread.
  bool parts_ = false;
  /// consumer_engine::choices() when they were last heeded.
  std::atomic<std::uint64_t> choices_{0};
  std::atomic<bool> has_failed_{false};

  std::mutex mutex_;  // "the lock"; guards the next two members
  key_schedule schedule_;
  std::vector<task> tasks_;

 private:
  /// A partition from its assignment, or the last seek, on. Other threads than the polling one use it only in
  /// report_progress(), with the lock.
  struct reading {
    key_schedule::line number = 0;
    uuid topic;
    std::stop_token stop;
    std::uint64_t seek_version = 0;
    /// Where its records end that were polled.
    std::int64_t polled_end = 0;
    bool is_suspended = false;
    /// It is held while records before this offset are unfinished; see hold_back().
    std::int64_t suspended_before = 0;
    /// The user has paused it: it is forgotten when nothing of it runs any more, and its letters are written.
    bool is_parting = false;
    /// Since when it has waited only for letters.
    steady_time idle_since = never;
    /// The engine does not know yet that all polled records are handled.
    bool is_open = false;
    /// What was reported last: the position, and how many records were handled then.
    std::int64_t stored = -1;
    std::uint64_t stored_count = 0;
    steady_time store_metadata_at{};
  };
  using readings = std::map<topic_partition, reading>;
  /// The failed records that a pause has taken out of the schedule, so that they keep their attempts.
  struct paused_failures {
    struct failure {
      failure_count count;
      steady_time retry_at;
    };
    /// Differs from the engine's after the application's seek.
    std::uint64_t seek_version = 0;
    /// By offset and timestamp, which tells a record from one that has replaced it.
    std::map<std::pair<std::int64_t, timestamp_ms>, failure> records;
  };

  [[nodiscard]] polled poll();
  void store_handled();
  /// Finishes the records whose letters are written, and lets those begin whose retry is due.
  void resume_waiting();
  /// With the lock.
  void forget_setback(key_schedule::ticket one);
  /// With the lock: what the record's earlier failures have used up.
  [[nodiscard]] failure_count count_of(key_schedule::ticket one, const record_view& record) const;
  /// With the lock: whether a paused partition without running handlers should still wait for letters.
  [[nodiscard]] bool awaits_letters_of(const topic_partition& where, const reading& one) const;
  /// hand_back() for a paused partition.
  readings::iterator set_aside(readings::iterator which);
  /// Leaves an error with next_offset() to a later poll if records before that offset are unfinished, because a seek in
  /// on_error would drop them. False: it is to be reported now.
  [[nodiscard]] bool hold_back(const error& failure);
  /// With the lock.
  [[nodiscard]] bool has_unfinished_before(const reading& one, std::int64_t offset) const;
  void dispatch(std::vector<record_chunk> chunks);
  [[nodiscard]] reading& reading_of(const topic_partition& where, const record_view& first);
  /// The log was truncated: `first` replaces a record that was polled before.
  void rewind(const reading& one, const record_view& first);
  /// Stops reading partitions that use up the room for unfinished records, and goes on with them when there is some.
  void share_room();
  /// With the lock. A partition may use any room that is free. Once the ready records, the unfinished ones or their
  /// bytes reach a limit, it must not have more than its equal share of that. `weight` is 2 for one that is suspended,
  /// so that it is not suspended and resumed with each record.
  [[nodiscard]] bool exceeds_share(key_schedule::line of, std::size_t weight) const noexcept;
  /// How much the records in hand may keep in memory: what fetched records leave of prefetch_bytes_max, at least half.
  [[nodiscard]] std::size_t bytes_max() const;
  [[nodiscard]] bool is_full() const { return memory_.bytes() >= bytes_max(); }
  /// Copies records that keep much other memory alive.
  void squeeze();
  /// With the lock.
  void move_out(kept_batch* from, const std::vector<key_schedule::ticket>& tickets, batches& spent);
  /// With the lock.
  [[nodiscard]] bool has_advanced(const reading& one) const;
  /// With the lock: reports the progress of a partition to the engine.
  void advance(const topic_partition& where, reading& one);
  /// With the lock: what is handled beyond the position.
  [[nodiscard]] processed_ranges beyond(const topic_partition& where, const reading& one) const;
  /// With the lock.
  readings::iterator forget(readings::iterator which, batches& spent);
  /// Goes back to what is not handled, and forgets the partition.
  readings::iterator hand_back(readings::iterator which);
  /// Drops the unfinished records of recreated topics: they are neither started nor stored any more.
  void drop_replaced();
  /// With the lock.
  void release(const std::vector<key_schedule::ticket>& dropped, batches& spent);

  const std::size_t records_max_;
  const std::size_t ready_max_;
  steady_time store_at_{};
  readings readings_;
  /// The mean size of the records that were polled last.
  std::size_t record_bytes_ = 1U << 20U;
  std::size_t squeezed_at_ = 0;
  steady_time may_squeeze_at_{};
  /// The partitions for which may_give_up() was called and give_up() not yet, and since when.
  std::vector<topic_partition> going_;
  steady_time going_since_ = never;
  /// They cannot be committed.
  bool has_lost_ = false;
  buffer_pool copies_{0};
  kept_memory memory_;

  /// Makes each handler that seeks see the seeks of the others. Taken before all other locks.
  std::mutex seek_mutex_;
  /// Guarded by it: the first unfinished record when a handler sought to a position that has to be looked up.
  std::map<topic_partition, position> unfinished_at_seek_;

  /// With the lock. What report_load() reported last, in handlers.
  std::size_t load_ = 0;
  /// With the lock. The polling thread waits for room, and until fewer records than this are unfinished; 0: it does not
  /// wait.
  std::size_t room_below_ = 0;
  /// With the lock, as of the last share_room(): the number of assigned partitions, bytes_max(), and by line whether
  /// exceeds_share().
  std::size_t partitions_ = 1;
  std::size_t bytes_max_ = 0;
  std::vector<bool> over_share_;
  bool needs_look_ = false;
  /// With the lock: the unfinished records that have failed, and those among them that wait for a time.
  std::unordered_map<key_schedule::ticket, setback> setbacks_;
  std::set<std::pair<steady_time, key_schedule::ticket>> retries_;
  /// With the lock.
  std::map<topic_partition, paused_failures> paused_failures_;
};

}  // namespace kafka::client
