// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <stop_token>
#include <thread>
#include <tuple>
#include <utility>
#include <vector>

#include <kafka/record.hpp>
#include <kafka/types.hpp>

#include "base/time.hpp"
#include "client/engine/consumer_engine.hpp"
#include "client/loops/kept_batch.hpp"
#include "client/loops/loop_control.hpp"
#include "system/coarse_clock.hpp"

namespace kafka::client {

/// The records of one poll while a loop passes them to its handler in order. Leaves out records that a seek, a pause or
/// an assignment change has made obsolete, and reports to the engine how far the handler has got. Only for the loop's
/// thread or strand, except for report_progress() and slow_handlers().
///
/// A record that waits for its retry or its letter suspends its partition. It is kept with the partition's later
/// records of its poll, and take_due() returns them in place of a poll. If that would take too much memory, they are
/// fetched again.
class poll_in_hand final : public record_loop {
 public:
  /// `is_on_strand` returns whether the calling thread runs on the loop's strand. Pass null if the loop stays on the
  /// thread that constructs this object.
  poll_in_hand(consumer_engine& engine, loop_control& control, style how, std::function<bool()> is_on_strand = nullptr);
  poll_in_hand(const poll_in_hand&) = delete;
  poll_in_hand& operator=(const poll_in_hand&) = delete;
  ~poll_in_hand() = default;

  /// Takes the result of a poll. Call end() before the next poll. If this returns out_of_memory, no records are kept,
  /// and a later poll reads them again.
  [[nodiscard]] error begin(std::vector<record_chunk> polled);
  /// Reports the progress and releases the poll's records. Unprocessed records will be read again.
  void end();
  /// Ends the loop as the destructor does, but keeps the records for a handler that still uses them.
  void detach() {
    note_letters();
    scope_.reset();
  }
  [[nodiscard]] const records& all() const noexcept { return records_; }
  [[nodiscard]] std::span<const record_chunk> chunks() const noexcept { return chunks_; }

  /// Call it for each record of all(), in order. Returns false if the record must be skipped. Otherwise the record now
  /// counts as received.
  [[nodiscard]] bool receive(const record_view& record) {
    if (engine_.choices() != choices_) heed_choices();
    if (left_in_run_ == 0) begin_run(record);
    --left_in_run_;
    if (current_->is_gone) return false;
    current_->received = {{record.offset() + 1, record.leader_epoch()}, current_->received.count + 1};
    last_received_ = &record;
    return (!current_->has_failure && !control_.is_interrupted(stop())) || admits();
  }
  /// The token for the handler of the last received record.
  [[nodiscard]] const std::stop_token& stop() const noexcept { return current_->stop; }
  /// Call it when the handler of the last received record has ended. Returns whether the record is processed.
  /// Otherwise, the rest of its partition is skipped. Throws what ends the loop.
  bool settle(const std::exception_ptr& thrown) {
    if (thrown || control_.is_interrupted(stop())) return set_back(thrown), false;
    current_->processed = current_->received;
    current_->unreported.store(last_received_, std::memory_order_release);
    return true;
  }
  /// Leaves the last received record unprocessed, and skips the rest of its partition.
  void leave();
  /// Makes all records unreceived, for another pass over all(). None must be processed.
  void restart();
  /// Calls `function` with the token of each partition.
  template <class Function>
  void for_each_token(const Function& function) const {
    for (const auto& [where, one] : parts_) function(one.stop);
  }
  /// Notes how far all() is iterated from now on.
  [[nodiscard]] std::shared_ptr<iteration_mark> watch_iteration();
  /// Marks the received records among the first `count` of all() as processed.
  void finish_first(std::size_t count);

  // --- records that have failed (poll_in_hand_failures.cpp)

  /// Whether all() may have such a record.
  [[nodiscard]] bool has_failures() const;
  /// What became of the last received record after its previous attempt; null if there was none.
  [[nodiscard]] setback* last_setback();
  /// Call it before each poll, after loop_control::report. If it returns records, pass them to begin() instead of
  /// polling. It never does that twice in a row, so that retries do not keep the loop from polling.
  [[nodiscard]] std::vector<record_chunk> take_due();
  /// When to call that again at the latest.
  [[nodiscard]] steady_time look_at() const noexcept { return look_at_; }
  /// Reports the records whose letters are written as processed.
  void note_letters();

  /// Whether it is time for the loop to report its progress, tell its group that it is alive and handle rebalances.
  /// True up to ten times a second, or ten times within max.poll.interval.ms if that is more often.
  [[nodiscard]] bool is_sign_due() {
    // Check the coarse clock first, because reading the exact clock takes as long as a quick handler.
    if (system::coarse_now() + system::coarse_clock_lag < due_at_) return false;
    const steady_time now = std::chrono::steady_clock::now();
    if (now < due_at_) return false;
    due_at_ = now + interval_;
    stalls_from_.store(due_at_, std::memory_order_relaxed);
    return true;
  }

  void report_progress() override;
  [[nodiscard]] bool may_give_up(const std::vector<topic_partition>& partitions, bool may_store) override;
  void give_up(const std::vector<topic_partition>& partitions, bool may_store) override;
  [[nodiscard]] std::vector<stall> slow_handlers(steady_time now) override;

 private:
  /// The first `count` records of a partition, and where they end.
  struct prefix {
    progress_mark end;
    std::size_t count = 0;
  };
  /// The records of one partition.
  struct part {
    std::uint64_t seek_version = 0;
    std::size_t count = 0;
    prefix received;
    prefix processed;
    std::size_t reported_received = 0;
    std::size_t reported_processed = 0;
    /// The last processed record, or null once it has been reported to the engine. report_progress() reads this when it
    /// is called on another thread.
    std::atomic<const record_view*> unreported{nullptr};
    /// If set, the partition's remaining records of this poll are skipped, even if the partition is assigned again.
    bool is_gone = false;
    /// They are not read again yet either, because a failed_record has them or will fetch them.
    bool is_kept = false;
    bool has_failure = false;
    std::stop_token stop;
  };
  /// Tells a record from one that has replaced it after a truncation or in a recreated topic: its offset, leader epoch,
  /// timestamp and topic id.
  using identity = std::tuple<std::int64_t, std::int32_t, timestamp_ms, uuid>;
  /// The record of a partition that has failed last, until it is processed.
  struct failed_record {
    setback state;
    identity which;
    /// Differs from the engine's after the application's seek.
    std::uint64_t seek_version = 0;
    bool suspends = false;
    /// The engine still counts it as polled and unprocessed, so its letter can advance the progress.
    bool is_polled = false;
    /// While it suspends its partition: the polled records from it on. Empty if they are fetched again.
    std::vector<kept_batch> rest = {};
  };
  /// Consecutive records of one partition.
  struct run {
    part* of = nullptr;
    std::size_t count = 0;
  };

  void begin_run(const record_view& first) noexcept;
  void report();
  /// These are about the last received record. admits() returns whether its handler may be called now.
  [[nodiscard]] bool admits();
  void set_back(const std::exception_ptr& thrown);
  [[nodiscard]] identity identity_of_last() const;
  /// Like leave(), but keeps the records and suspends the partition until the failed one is due.
  void wait_for(failed_record& failed);
  /// consumer_engine::rewind, which unlike a seek keeps the attempts of a failed record.
  void rewind(const topic_partition& where);
  /// Drops the records of partitions that were moved, paused, unassigned or lost.
  void heed_choices();

  consumer_engine& engine_;
  loop_control& control_;
  const style style_;
  const std::thread::id thread_ = std::this_thread::get_id();
  const std::function<bool()> is_on_strand_;
  const std::chrono::milliseconds interval_;
  steady_time due_at_{};
  /// A copy of `due_at_` for other threads, or `never` while there are no records. If this time has passed, the loop
  /// has not finished a record since then.
  std::atomic<steady_time> stalls_from_{never};
  /// The value of consumer_engine::choices() at the last heed_choices().
  std::uint64_t choices_ = 0;
  /// Serializes the progress reports, and keeps `records_` and `parts_` alive while another thread reads them.
  std::mutex mutex_;
  records records_;
  /// Owned by `records_`. Moving a vector leaves its elements in place.
  std::span<const record_chunk> chunks_;
  std::map<topic_partition, part> parts_;
  std::vector<run> runs_;
  std::size_t next_run_ = 0;
  std::size_t left_in_run_ = 0;
  part* current_ = nullptr;
  const record_view* last_received_ = nullptr;
  kept_memory memory_;
  std::map<topic_partition, failed_record> failures_;
  /// take_due() looks at `failures_` at this time, or when consumer_engine::choices() differs from this value.
  steady_time look_at_ = never;
  std::uint64_t looked_at_choices_ = 0;
  bool has_taken_due_ = false;
  /// Since when a revocation has waited for letters.
  steady_time going_since_ = never;
  /// Its partitions, which are suspended meanwhile.
  std::set<topic_partition> going_;
  /// The last member, because its destructor calls report_progress(), which uses the other members.
  std::optional<consumer_engine::loop_scope> scope_;
};

}  // namespace kafka::client
