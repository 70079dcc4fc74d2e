// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <kafka/fake_cluster.hpp>

#include "guarantees/sending/form.hpp"

namespace kafka::test {

/// Makes the records to send, learns what the producer says about them, and compares that with the log. Thread-safe.
class ledger {
 public:
  static constexpr const char* topic = "payments";
  static constexpr std::int32_t partitions = 2;

  /// `cluster` is never empty, but a failover replaces it.
  ledger(std::optional<fake_cluster>& cluster, told_by outcomes) : cluster_(cluster), outcomes_(outcomes) {}

  /// Records with consecutive ids, for the partitions in turn. They are valid as long as the ledger.
  [[nodiscard]] std::vector<message> make(int thread, std::size_t count, std::size_t size);
  void report(std::uint64_t id, const delivery_result& result);
  /// The thread that has sent `records` has flushed, with this result.
  void flushed(std::span<const message> records, const error& result);
  /// The flush of `records` says nothing about them after all.
  void disregard_flush(std::span<const message> records);
  /// The transaction of `records` has ended, and this was the result of its commit.
  void ended(std::span<const message> records, const error& commit_result);
  [[nodiscard]] bool has_failure(std::span<const message> records);
  /// Remembers what the topic holds, and deletes it.
  void delete_topic();
  /// docs/failures.md: a late request by name may write records of a deleted topic to its successor.
  void allow_late_copies();
  /// Remembers what the topic holds in a cluster whose nodes have stopped for good.
  void leave_cluster();
  /// Checks all that can be checked only at the end. `may_fail`: whether the event is a reason for a record to fail.
  void check(bool may_fail, const connection_config& connection);

 private:
  struct entry {
    std::string value;
    int thread = 0;
    std::optional<delivery_result> outcome = {};
    /// A flush has vouched for it.
    bool is_flushed = false;
    /// Whether its transaction was committed, if that is known.
    std::optional<bool> is_committed = {};
    /// Where it was found in the log.
    std::optional<delivery> place = {};
    /// The same in the cluster before a failover.
    std::optional<delivery> former_place = {};
    bool is_deleted = false;
  };

  void read_log();
  void check_transactions(const connection_config& connection);

  std::optional<fake_cluster>& cluster_;
  told_by outcomes_;
  std::mutex mutex_;
  std::deque<entry> entries_;
  bool has_transactions_ = false;
  bool allows_late_copies_ = false;
};

}  // namespace kafka::test
