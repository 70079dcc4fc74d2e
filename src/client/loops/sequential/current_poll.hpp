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
#include <span>
#include <stop_token>
#include <thread>
#include <vector>

#include <kafka/record.hpp>
#include <kafka/types.hpp>

#include "base/assertion.hpp"
#include "base/time.hpp"
#include "client/engine/consumer_engine.hpp"
#include "client/loops/loop_control.hpp"
#include "client/loops/sequential/failed_partitions.hpp"
#include "system/coarse_clock.hpp"

namespace kafka::client {

/// The records of one poll while a loop passes them to its handler in order. Skips records that a seek, a pause or an
/// assignment change has made obsolete, and reports to the engine how far the handler has got. Only for the loop's
/// thread or strand, except for report_progress() and slow_handlers().
///
/// A loop calls begin(), then receive() and on_handler_ended() for each record, and then end().
class current_poll final : public record_loop {
 public:
  /// `is_on_strand` returns whether the calling thread runs on the loop's strand. Pass null if the loop stays on the
  /// thread that constructs this object.
  current_poll(consumer_engine& engine, loop_control& control, style how, std::function<bool()> is_on_strand = nullptr);
  current_poll(const current_poll&) = delete;
  current_poll& operator=(const current_poll&) = delete;
  ~current_poll() = default;

  /// Takes the result of a poll. Call end() before the next poll. If this returns out_of_memory, no records are kept,
  /// and a later poll reads them again.
  [[nodiscard]] error begin(std::vector<record_chunk> polled);
  /// Reports the progress and releases the poll's records. Unprocessed records will be read again.
  void end();
  /// Ends the loop as the destructor does, but keeps the records for a handler that still uses them.
  void detach();
  [[nodiscard]] const records& all() const noexcept { return records_; }
  [[nodiscard]] std::span<const record_chunk> chunks() const noexcept { return chunks_; }
  [[nodiscard]] failed_partitions& failures() noexcept { return failures_; }

  // --- one record at a time

  /// Call it for each record of all(), in order, which makes it the current record. Returns false if the handler must
  /// not get it.
  [[nodiscard]] bool receive(const record_view& record) {
    if (engine_.change_count() != applied_change_count_) apply_partition_changes();
    if (left_in_run_ == 0) begin_run(record);
    --left_in_run_;
    if (partition_->rest != remainder::deliver) return false;

    partition_->received.extend(record);
    record_ = &record;
    if (control_.is_interrupted(stop())) {
      leave_unprocessed();
      return false;
    }
    if (partition_->has_failure) return receive_after_failure();
    return true;
  }
  /// The token for the handler of the current record.
  [[nodiscard]] const std::stop_token& stop() const noexcept { return partition_->stop; }
  /// Null unless the current record has failed before.
  [[nodiscard]] const failed_record* previous_failure() const;
  /// `thrown` is the handler's exception, or null. Returns whether the current record is now processed. If it is not,
  /// the rest of its partition is skipped. Throws what ends the loop.
  bool on_handler_ended(const std::exception_ptr& thrown) {
    if (thrown || control_.is_interrupted(stop())) {
      on_unfinished(thrown);
      return false;
    }
    mark_processed();
    control_.on_processed();
    return true;
  }
  /// In place of on_handler_ended(), for a record that has its dead letter.
  void on_letter_written() noexcept { mark_processed(); }
  /// The same for a record whose output a processor has added to its transaction.
  void on_output_written() noexcept { mark_processed(); }
  /// Leaves the current record unprocessed, and skips the rest of its partition.
  void leave_unprocessed();

  // --- several records as one batch, which batch_calls receives one by one

  /// The point in all() that receive() has reached.
  struct cursor {
    std::size_t next_run = 0;
    std::size_t left_in_run = 0;
  };
  [[nodiscard]] cursor position() const noexcept { return {next_run_, left_in_run_}; }
  /// Whether the record that receive() gets next has failed before.
  [[nodiscard]] bool has_failed(const record_view& next) const {
    const polled_partition* const of = left_in_run_ > 0 ? partition_ : runs_[next_run_].of;
    return of->has_failure && failures_.find(next);
  }
  /// Notes how far all() is iterated from now on.
  [[nodiscard]] std::shared_ptr<iteration_mark> watch_iteration();
  void mark_received_processed() noexcept;
  /// Marks the received records among the first `count` of all() as processed. The partitions of the other received
  /// records are skipped.
  void mark_first_processed(std::size_t count);
  /// Makes the unprocessed records unreceived, so that receive() can continue at `to`. No record after that point must
  /// be processed.
  void go_back(cursor to);

  // --- staying in the group during a long poll

  /// Whether it is time for the loop to report its progress, tell its group that it is alive and handle rebalances.
  /// That is ten times a second, or ten times within max.poll.interval.ms if that is more often.
  [[nodiscard]] bool is_keep_alive_due() const noexcept {
    // Check the coarse clock first, because reading the exact clock takes as long as a quick handler.
    if (system::coarse_now() + system::coarse_clock_lag < keep_alive_at_) return false;
    return std::chrono::steady_clock::now() >= keep_alive_at_;
  }
  void schedule_next_keep_alive() noexcept;

  // --- record_loop

  void report_progress() override;
  [[nodiscard]] revocation_step prepare_revocation(const std::vector<topic_partition>& partitions,
                                                   bool may_commit) override;
  void give_up(const std::vector<topic_partition>& partitions, bool may_commit) override;
  [[nodiscard]] std::vector<stall> slow_handlers(steady_time now) override;

 private:
  /// The first `count` records of a partition, and where they end.
  struct prefix {
    progress_mark end;
    std::size_t count = 0;

    void extend(const record_view& next) noexcept {
      end = {next.offset() + 1, next.leader_epoch()};
      ++count;
    }
  };
  /// What becomes of a partition's remaining records in this poll.
  enum class remainder : std::uint8_t {
    deliver,
    /// They are skipped, even if the partition is assigned again, and end() rewinds the partition.
    skip,
    /// They are skipped, and failed_partitions has them read again when the failed record is due.
    retry_later,
  };
  /// The records of one partition.
  struct polled_partition {
    std::uint64_t seek_version = 0;
    std::size_t count = 0;
    prefix received;
    prefix processed;
    std::size_t reported_received = 0;
    std::size_t reported_processed = 0;
    /// The last processed record, or null once it has been reported to the engine. report_progress() reads this when it
    /// is called on another thread.
    std::atomic<const record_view*> unreported{nullptr};
    remainder rest = remainder::deliver;
    /// failed_partitions has a record of it, which may be among these.
    bool has_failure = false;
    std::stop_token stop;

    void skip_rest() noexcept {
      if (rest == remainder::deliver) rest = remainder::skip;
    }
    [[nodiscard]] bool needs_rewind() const noexcept {
      if (rest == remainder::deliver) return processed.count < count;
      return rest == remainder::skip;
    }
  };
  /// Consecutive records of one partition.
  struct run {
    polled_partition* of = nullptr;
    std::size_t count = 0;
  };

  [[nodiscard]] polled_partition& add_partition(const record_chunk& chunk);
  void begin_run(const record_view& first) noexcept;

  /// These four are about the current record.
  void mark_processed() noexcept {
    KAFKA_ASSERT(partition_->received.count > 0, "a record is received before it is processed");
    partition_->processed = partition_->received;
    partition_->unreported.store(record_, std::memory_order_release);
  }
  /// The rest of receive(), for a partition with a failed record.
  [[nodiscard]] bool receive_after_failure();
  void on_unfinished(const std::exception_ptr& thrown);
  void postpone_until_due();

  [[nodiscard]] bool is_on_loop_thread() const;
  void report_to_engine();
  void report_partition(const topic_partition& where, polled_partition& one);
  void report_from_other_thread();
  /// Skips the remaining records of partitions that were moved, paused, unassigned or lost.
  void apply_partition_changes();

  consumer_engine& engine_;
  loop_control& control_;
  const style style_;
  const std::thread::id thread_ = std::this_thread::get_id();
  const std::function<bool()> is_on_strand_;

  const std::chrono::milliseconds keep_alive_interval_;
  steady_time keep_alive_at_{};
  /// A copy of `keep_alive_at_` for other threads, or `never` while there are no records. If this time has passed, the
  /// loop has not finished a record since then.
  std::atomic<steady_time> stalls_from_{never};
  /// The value of consumer_engine::change_count() at the last apply_partition_changes().
  std::uint64_t applied_change_count_ = 0;

  /// Serializes the progress reports, and keeps `records_` and `partitions_` alive while another thread reads them.
  std::mutex mutex_;
  records records_;
  /// Owned by `records_`. Moving a vector leaves its elements in place.
  std::span<const record_chunk> chunks_;
  std::map<topic_partition, polled_partition> partitions_;
  std::vector<run> runs_;
  std::size_t next_run_ = 0;
  std::size_t left_in_run_ = 0;
  /// The current record and its partition.
  const record_view* record_ = nullptr;
  polled_partition* partition_ = nullptr;

  failed_partitions failures_;
  /// `never` unless a revocation is being prepared.
  steady_time revocation_since_ = never;
  /// The last member, because its destructor calls report_progress(), which uses the other members.
  std::optional<consumer_engine::loop_scope> scope_;
};

}  // namespace kafka::client
