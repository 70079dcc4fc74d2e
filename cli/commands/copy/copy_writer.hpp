// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <kafka/producer.hpp>

#include "cli/commands/copy/copy_job.hpp"
#include "cli/commands/copy/other_writers.hpp"

namespace kafka::cli::copying {

/// Thrown if what is being written cannot be committed, because a topic has ended or the run was fenced. The other
/// topics continue from their stored progress.
struct session_void {
  /// No error if a topic has ended.
  error cause = {};
};

/// Without a codec, it is for claims and heartbeats.
[[nodiscard]] producer_config writer_config(const copy_job& job, std::optional<compression> codec,
                                            const std::string& id = {});

/// A producer for the target, and its open transaction. It ends a topic whose records the target rejects. After an
/// exception, which is session_void or kafka::error, all its topics need a new writer and a new plan.
class copy_writer {
 public:
  /// Without a codec, it is for claims, and has no transactions. With one, it ends the transaction of this run's last
  /// writer for that codec. `job` must outlive this.
  copy_writer(copy_job& job, std::optional<compression> codec);
  copy_writer(const copy_writer&) = delete;
  copy_writer& operator=(const copy_writer&) = delete;
  /// Aborts an open transaction, which would hold up the target's readers, or waits for the last responses.
  ~copy_writer();

  /// Looks the topics up together. Otherwise the first record of each waits for a request of its own.
  [[nodiscard]] error await_topics(std::vector<std::string> names, std::chrono::milliseconds timeout);

  /// Records of one partition, with their source offsets as `opaque`. `bytes` is their size.
  void send(std::span<const message> records, std::uint64_t bytes);
  /// About the size of the records that have no response yet.
  [[nodiscard]] std::uint64_t pending_bytes() const noexcept { return pending_bytes_; }
  void send_progress(const std::string& key, bytes_view value);
  /// Sends the open batches without waiting for them.
  void push();
  /// `patience`: see wait_for. Calls `on_delay` after every half second of waiting.
  void flush(std::optional<std::chrono::milliseconds> patience = {}, const std::function<void()>& on_delay = {});
  /// Drops the records that are not sent yet. After that, flush() only waits for the others, and nothing may be
  /// committed.
  void drop_queued();
  /// Moves what was acknowledged since the last call.
  void take_acknowledged(acknowledged_runs& runs);
  /// Call flush() first.
  void commit();

  [[nodiscard]] producer_metrics metrics() const { return producer_->metrics(); }

 private:
  using clock = std::chrono::steady_clock;

  void start(const std::string& id);
  [[nodiscard]] bool init_transactions();
  void begin();
  void note_delivery(const delivery_batch& batch);
  /// Repeats a call while it times out, but for at most `patience` without an acknowledgement.
  error wait_for(const std::function<error(std::chrono::milliseconds)>& call,
                 std::optional<std::chrono::milliseconds> patience = {});
  /// A deleted target would hold up the other topics until its records time out.
  void look_for_deleted_targets();
  /// Handles the failed deliveries, and `failure` if it is one. A kafka::error is retriable if a new writer may
  /// succeed.
  void check(const error& failure);
  /// Returns false if the error is not about the records of one topic.
  [[nodiscard]] bool end_rejected_topic(const error& failure);

  copy_job& job_;
  const std::optional<compression> codec_;
  bool is_transactional_ = false;
  bool is_open_ = false;
  bool is_void_ = false;
  bool has_timed_out_ = false;

  /// Guards the next three, which the producer's thread sets.
  std::mutex mutex_;
  acknowledged_runs acknowledged_;
  std::map<topic_partition, work_done> pending_;
  std::vector<error> delivery_failures_;
  std::atomic<std::uint64_t> pending_bytes_ = 0;
  std::atomic<clock::time_point> acknowledged_at_{};
  /// The last member, because its thread uses the others.
  std::optional<producer> producer_;
};

}  // namespace kafka::cli::copying
