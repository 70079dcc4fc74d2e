// SPDX-License-Identifier: Apache-2.0
// Two clusters, what happens to their topics, and the record of it. One thread makes all calls.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>

#include "copy/cli_process.hpp"

namespace kafka::test {

inline constexpr const char* progress_topic = "_kafka-cli-copy";

struct source_record {
  enum class status : std::uint8_t { open, committed, aborted };

  fake_record content;
  status state = status::committed;
  /// When retention deleted it from the source.
  millis deleted = never;
};

struct source_partition {
  /// By the number that starts the value. Numbers increase over all topics.
  std::map<int, source_record> records;
  /// The committed offsets.
  std::map<std::string, std::int64_t> groups;
};

struct source_topic {
  std::vector<source_partition> partitions;
  bool is_compacted = false;
  /// When the source or the target was last recreated, unless the copy has started afresh since.
  std::optional<millis> recreated;
  /// Whether the target deletes records sooner than the source.
  bool target_expires = false;
  /// Whether the target has ever had a timestamp limit that a record exceeds.
  bool has_rejected = false;
};

[[nodiscard]] int number_of(const std::optional<std::string>& value);
[[nodiscard]] bool is_from_copy(const fake_request& request);
[[nodiscard]] std::vector<record> committed_records(const fake_cluster& cluster, const topic_partition& where);

class migration {
 public:
  explicit migration(const fake_cluster_options& from = {}, const fake_cluster_options& to = {});
  ~migration();

  /// Starts `kafka-cli copy` with these arguments and the two clusters.
  cli_process& copy(words arguments);
  cli_process& copy_back(words arguments);
  /// Returns when the runs have sent this many more requests, or false after `limit`. `at_once` is called before the
  /// last of them is handled.
  bool await_requests(int count, millis limit, std::function<void()> at_once = {});

  void create_source(const std::string& topic, int partitions, bool is_compacted = false);
  void recreate_source(const std::string& topic);
  /// Replaces the target, if there is one.
  void create_target(const std::string& topic, bool expires = false);
  void add_partition(const std::string& topic);

  void write(const topic_partition& where, int count, compression codec = compression::none, std::size_t size = 10);
  /// Writes a record whose timestamp is two hours ahead.
  void write_ahead(const topic_partition& where);
  /// Sets whether the target rejects such records.
  void limit_timestamps(const std::string& topic, bool is_strict);
  /// At most one is open at a time.
  void open_transaction(const topic_partition& where, int count);
  void end_transaction(bool commits);
  void commit_offset(const std::string& group, const topic_partition& where, std::int64_t offset);
  void delete_before(const topic_partition& where, std::int64_t offset);

  [[nodiscard]] source_partition& at(const topic_partition& where);
  [[nodiscard]] std::vector<topic_partition> partitions_of(const std::string& topic) const;
  [[nodiscard]] std::int64_t stable_end(const topic_partition& where);
  [[nodiscard]] bool target_has(const topic_partition& where) const;
  /// What a read_committed consumer gets from the target now.
  [[nodiscard]] std::vector<record> copied(const topic_partition& where) const;

  fake_cluster source;
  fake_cluster target;
  std::map<std::string, source_topic> topics;
  int next_number = 0;
  std::optional<topic_partition> open_partition;

 private:
  void send(producer& writer, const topic_partition& where, int count, std::size_t size, source_record::status state,
            timestamp_ms time = -1);
  void count_request();

  std::optional<producer> transaction_;
  /// Guards the next two, which the clusters' threads use.
  std::mutex mutex_;
  int requests_left_ = 0;
  std::function<void()> at_once_;
  std::condition_variable counted_;
};

}  // namespace kafka::test
