// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <vector>

#include <kafka/record.hpp>
#include <kafka/types.hpp>

#include "base/time.hpp"
#include "client/engine/consumer_engine.hpp"
#include "client/loops/failed_record.hpp"
#include "client/loops/kept_batch.hpp"
#include "client/loops/loop_control.hpp"

namespace kafka::client {

/// The partitions of a sequential loop in which a record has failed. Each has one such record, until it is processed.
/// While the record waits, its partition is suspended, and the loop continues with the others.
///
/// The record stays in memory with the partition's later records of its poll, and take_due() returns them in place of a
/// poll. If that would take too much memory, they are fetched again. Only for the loop's thread or strand.
class failed_partitions {
 public:
  failed_partitions(consumer_engine& engine, loop_control& control, record_loop::style style)
      : engine_(engine), control_(control), style_(style) {}

  [[nodiscard]] bool contains(const topic_partition& where) const { return failed_.contains(where); }
  /// Null unless this very record has failed.
  [[nodiscard]] const failed_record* find(const record_view& record) const;

  /// Replaces the failed record of the partition. `seek_version` is the one under which `record` was polled.
  void add(const record_view& record, failed_record waiting, std::uint64_t seek_version);
  void remove(const topic_partition& where) { failed_.erase(where); }
  /// Removes the partition's failed record if it lies before this offset.
  void remove_before(const topic_partition& where, std::int64_t offset);

  /// Who arranges that the failed record and the later ones of its poll are read again.
  enum class reread_by : std::uint8_t { caller, take_due };
  /// Suspends a partition until its failed record is due.
  [[nodiscard]] reread_by suspend(const topic_partition& where);
  /// Keeps the records of a suspended partition for take_due(), if memory allows. `poll` has the failed record, which
  /// follows `processed` records of the partition.
  void keep(const topic_partition& where, std::span<const record_chunk> poll, std::size_t processed);
  /// consumer_engine::rewind, which unlike the application's seek keeps the attempts of a failed record.
  void rewind(const topic_partition& where);

  /// Reports the records whose dead letters are written as processed.
  void apply_written_letters();
  /// Call it before each poll, after loop_control::report. Resumes the partitions whose record is due. If it returns
  /// records, process them instead of polling. It never does that twice in a row, so that retries do not keep the loop
  /// from polling.
  [[nodiscard]] std::vector<record_chunk> take_due();
  /// When to call take_due() again at the latest.
  [[nodiscard]] steady_time next_check() const noexcept {
    return std::min(std::max(next_check_, earliest_check_), keeps_fetched_until_);
  }
  void check_soon() noexcept { next_check_ = {}; }

  /// Suspends partitions whose revocation waits for dead letters. Their records are not retried.
  void suspend_revoked(const std::vector<topic_partition>& partitions);
  /// Call it when that revocation is over.
  void resume_revoked();

 private:
  /// Tells a record from one that has replaced it after a truncation or in a recreated topic.
  struct identity {
    std::int64_t offset = 0;
    std::int32_t leader_epoch = -1;
    timestamp_ms timestamp{};
    uuid topic_id;

    friend bool operator==(const identity&, const identity&) = default;
  };
  enum class suspension : std::uint8_t {
    none,
    /// The partition is rewound to the failed record.
    rewound,
    /// The engine still counts the failed record as polled and unprocessed, so its letter can advance the progress.
    polled,
  };
  struct failure {
    failed_record waiting;
    identity record;
    /// Differs from the engine's after the application's seek.
    std::uint64_t seek_version = 0;
    suspension suspended = suspension::none;
    /// With suspension::polled: the polled records from the failed one on. Empty if they must be fetched again.
    std::vector<kept_batch> kept = {};
  };

  [[nodiscard]] identity identity_of(const record_view& record) const;
  [[nodiscard]] std::vector<kept_batch> keep_records(const topic_partition& where, std::span<const record_chunk> poll,
                                                     std::size_t processed);
  /// Resumes the partition if its record is due, or if a seek has moved it. Returns false if the failure is obsolete.
  [[nodiscard]] bool resume_if_due(const topic_partition& where, failure& failed, steady_time now,
                                   std::vector<record_chunk>& out);
  void resume(const topic_partition& where, failure& failed, const consumer_engine::standing& standing,
              std::vector<record_chunk>& out);

  consumer_engine& engine_;
  loop_control& control_;
  const record_loop::style style_;
  kept_memory memory_;
  std::map<topic_partition, failure> failed_;
  std::set<topic_partition> revoked_;
  /// take_due() examines `failed_` at this time, or when consumer_engine::change_count() differs from this value.
  steady_time next_check_ = never;
  std::uint64_t checked_change_count_ = 0;
  /// It does not do so before this time.
  steady_time earliest_check_{};
  /// Until then, the fetched records of suspended partitions are not dropped for others. `never` while they may be.
  steady_time keeps_fetched_until_ = never;
  /// The last take_due() has returned records.
  bool must_poll_next_ = false;
};

}  // namespace kafka::client
