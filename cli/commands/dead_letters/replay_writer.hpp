// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>

#include <kafka/producer.hpp>

#include "cli/commands/dead_letters/replay_progress.hpp"

namespace kafka::cli::letters {

/// Sends records in short transactions, each of which also commits the progress. All calls throw kafka::error.
class replay_writer {
 public:
  /// Fences any other run with this progress, and waits until its transaction has ended.
  replay_writer(const cluster_options& cluster, const replay_progress& progress, interrupts& interrupted);
  replay_writer(const replay_writer&) = delete;
  replay_writer& operator=(const replay_writer&) = delete;
  /// Aborts an open transaction, which would hold up the readers of the origins.
  ~replay_writer();

  void send(const message& record);
  /// Notes that the dead-letter topic's partition is done before `next`.
  void advance(const topic_partition& where, std::int64_t next);
  /// Whether the open transaction has become large or old.
  [[nodiscard]] bool is_commit_due() const;
  /// Commits the progress of all partitions, even without a record. That also keeps it from expiring.
  void commit();

  [[nodiscard]] std::uint64_t committed_count() const noexcept { return committed_count_; }

 private:
  struct transaction {
    std::chrono::steady_clock::time_point began_at;
    std::uint64_t records = 0;
    std::size_t bytes = 0;
  };

  transaction& open_transaction();

  const replay_progress& progress_;
  const interrupts& interrupted_;
  producer producer_;
  std::map<topic_partition, std::int64_t> next_offsets_;
  std::optional<transaction> open_;
  std::uint64_t committed_count_ = 0;
};

}  // namespace kafka::cli::letters
