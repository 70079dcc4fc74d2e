// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/fake_cluster.hpp>
#include <kafka/group.hpp>
#include <kafka/producer.hpp>

#include "random/frame/injection.hpp"
#include "random/frame/program_cluster.hpp"

namespace kafka::test {

/// Writes the topic that consumers read. The value of a record is its number, and numbers grow with time. One thread
/// may write, and any thread may ask.
class history {
 public:
  static constexpr const char* topic = "events";
  static constexpr int partitions_max = 5;

  /// With `may_truncate`, some histories have unclean elections. Others have transactions.
  history(program_cluster& cluster, int nodes, bool may_truncate);

  [[nodiscard]] std::vector<topic_partition> partitions() const;
  [[nodiscard]] topic_partition any_partition() const { return {topic, between(0, partition_count_ - 1)}; }
  [[nodiscard]] bool truncates() const { return truncates_; }
  [[nodiscard]] bool has_transactions() const { return has_transactions_; }

  /// A part of the records has the key `busy`.
  void append(std::int32_t partition, int count);
  /// Appends, compacts or truncates.
  void change();
  /// Replaces the topic by a new one with a few records. Like a truncation, this gives offsets to other records, so it
  /// needs truncates(). The cluster must be healthy.
  void recreate();
  /// Adds partitions with a few records, unless there are partitions_max or a node is stopped.
  void grow(int added = one_of({1, 1, 2}));
  /// Writes a few transactions and aborts some. The cluster must be healthy.
  void write_transactions();

  [[nodiscard]] bool is_aborted(int number) const;
  /// The records that a read_committed consumer would get now.
  [[nodiscard]] std::vector<fake_record> visible(std::int32_t partition) const;
  /// The offset of the first visible record from `offset` on.
  [[nodiscard]] std::optional<std::int64_t> first_from(std::int32_t partition, std::int64_t offset) const;
  /// Whether the group has committed the end of every partition.
  [[nodiscard]] bool is_committed_by(const std::string& group) const;

 private:
  [[nodiscard]] std::string any_key() const;

  program_cluster& cluster_;
  int nodes_;
  std::atomic<int> partition_count_ = one_of({1, 1, 2, 3});
  bool truncates_;
  bool has_transactions_;
  // Compaction and truncation could remove the record of an injected bug.
  bool compacts_ = chance(25) && planned_bug() == bug::none;
  int keys_ = one_of({3, 20, 300});
  int busy_percent_ = one_of({0, 5, 20, 20});
  int written_ = 0;
  mutable std::mutex mutex_;
  std::set<int> aborted_;
};

/// Commits an offset for a group that has no members. The cluster must be healthy.
void commit_for(const program_cluster& cluster, const std::string& group, const group_offset& offset);

/// The number after the next `name` in a request, which `json` is advanced to.
[[nodiscard]] std::optional<int> take_field(std::string_view& json, std::string_view name);

/// Whether the group rejects a static member through no fault of the client: its predecessor's session has not expired,
/// or the broker has applied a JoinGroup request after its connection was closed.
[[nodiscard]] bool is_instance_conflict(const program_cluster& cluster, const error& problem);

/// Random settings for fetching.
[[nodiscard]] consumer_config any_consumer(const program_cluster& cluster, const std::string& name);

}  // namespace kafka::test
