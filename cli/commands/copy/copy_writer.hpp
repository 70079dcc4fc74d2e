// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <vector>

#include <kafka/producer.hpp>

#include "cli/commands/copy/copy_job.hpp"

namespace kafka::cli::copying {

/// Writes the records of one topic, and commits them together with their pages. Without transactions, the pages are
/// written after their records are acknowledged. After an exception, the topic needs a new writer and a new plan.
class copy_writer {
 public:
  /// Fences earlier runs and ends their transactions. The arguments must outlive this.
  copy_writer(copy_job& job, topic_copy& topic);
  copy_writer(const copy_writer&) = delete;
  copy_writer& operator=(const copy_writer&) = delete;
  /// Aborts an open transaction, which would hold up the target's readers.
  ~copy_writer();

  [[nodiscard]] topic_copy& topic() const noexcept { return topic_; }

  /// Stores the plan, so that a later run finds the same start and knows whose records the target has.
  void start();
  /// The record must stay valid until send() or commit(). Returns about the memory that it needs until the commit.
  std::uint64_t add(const record_view& record);
  void send();
  void commit();
  /// The last commit.
  void finish();

 private:
  using clock = std::chrono::steady_clock;

  struct pending_records {
    std::int64_t read = 0;
    std::int64_t written = 0;
  };

  [[nodiscard]] producer_config config_for(bool transactional);
  [[nodiscard]] bool init_transactions();
  void begin();
  void flush();
  void note_delivery(const delivery_batch& batch);
  void add_runs(partition_copy& part, const std::vector<offset_run>& runs);
  void send_page(const progress_page& page);
  /// Repeats a call while it times out, but for at most `patience` without an acknowledgement.
  error wait_for(const std::function<error(std::chrono::milliseconds)>& call,
                 std::optional<std::chrono::milliseconds> patience = {});
  /// Throws `failure`, if it is one. It is a retriable kafka::error if a new writer may succeed.
  void check(const error& failure);

  copy_job& job_;
  topic_copy& topic_;
  std::vector<message> unsent_;
  std::map<std::int32_t, pending_records> pending_;
  /// The partitions in which no unlisted records of an earlier run follow the listed ones.
  std::set<std::int32_t> clean_;
  std::optional<clock::time_point> open_since_;
  std::chrono::milliseconds transaction_timeout_{};
  bool has_reported_timestamp_ = false;

  /// Guards the next two, which the producer's thread sets.
  std::mutex mutex_;
  std::map<std::int32_t, std::vector<offset_run>> acknowledged_;
  error delivery_failure_;
  std::atomic<clock::time_point> acknowledged_at_{};
  /// The last member, because its thread uses the others.
  std::optional<producer> producer_;
};

}  // namespace kafka::cli::copying
