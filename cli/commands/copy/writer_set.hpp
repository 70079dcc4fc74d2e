// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <future>
#include <map>
#include <string>
#include <vector>

#include "cli/commands/copy/copy_writer.hpp"
#include "cli/commands/copy/topic_claims.hpp"

namespace kafka::cli::copying {

/// Writes the records of all topics, with one producer for each codec, and commits them together with their progress
/// pages. Without transactions, the progress is written after the records are acknowledged. Throws like copy_writer.
class writer_set {
 public:
  /// Ends the transactions that this job's earlier producers have left open. The arguments must outlive this.
  writer_set(copy_job& job, topic_claims& claims);

  /// Writes each partition's initial progress page before the first record, so that a restarted copy finds the same
  /// start offsets and can recognize the records of this process.
  void start();
  /// Queues a record, which must stay valid until send() or commit(). Call send() before adding a record of another
  /// partition. Returns roughly how many bytes the record occupies until it is acknowledged.
  std::uint64_t add(topic_copy& topic, partition_copy& part, const record_view& record);
  void send();
  /// Sends the batches that are still lingering, without waiting for the responses.
  void push();
  [[nodiscard]] std::uint64_t pending_bytes() const;
  void commit();
  /// Call it after the last commit. Clears `progress_page::may_repeat` in the progress topic, except for partitions
  /// whose target may still have records of an earlier process that the progress does not list.
  void finish();

  /// By target topic, the size of the batches that were written.
  [[nodiscard]] std::map<std::string, std::uint64_t> written_bytes() const;

 private:
  /// The writer for the topic's codec, which is started if needed. The codec must not change while the topic has
  /// uncommitted records.
  [[nodiscard]] copy_writer& writer_of(const topic_copy& topic);
  [[nodiscard]] std::future<error> look_up_targets(copy_writer& writer);
  void flush();
  [[nodiscard]] acknowledged_runs take_acknowledged();
  void add_runs(const acknowledged_runs& acknowledged);
  void send_pages(topic_copy& topic);
  void note_committed(topic_copy& topic);

  copy_job& job_;
  topic_claims& claims_;
  /// The topics that are being copied, including those that were given up since the last commit.
  topic_list topics_;
  std::map<compression, copy_writer> writers_;
  /// The metadata lookups of the writers. They run while this process takes over from earlier copy processes, and
  /// start() waits for them.
  std::vector<std::future<error>> lookups_;
  std::vector<message> unsent_;
  std::uint64_t unsent_bytes_ = 0;
  topic_copy* unsent_topic_ = nullptr;
};

}  // namespace kafka::cli::copying
