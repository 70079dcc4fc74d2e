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
  /// The number of the first record of its transaction.
  std::optional<int> transaction = {};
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
/// A tombstone has its number in its last header.
[[nodiscard]] int number_of(const fake_record& content);
[[nodiscard]] fake_cluster_options any_side(const char* role);
[[nodiscard]] bool is_from_command(const fake_request& request);
[[nodiscard]] std::vector<record> committed_records(const fake_cluster& cluster, const topic_partition& where);
/// Starts a command of kafka-cli on this cluster.
cli_process& start_on(const fake_cluster& cluster, words arguments);

class migration {
 public:
  explicit migration(const fake_cluster_options& from = {}, const fake_cluster_options& to = {});
  ~migration();

  /// Starts `kafka-cli copy` with these arguments and the two clusters.
  cli_process& copy(words arguments);
  cli_process& copy_back(words arguments);
  /// Lets await_requests count the requests of these APIs too.
  void count_requests_of(std::initializer_list<api_key> keys);
  /// Returns when the runs have sent this many more requests, or false after `limit`. `at_once` is called before the
  /// last of them is handled.
  bool await_requests(int count, millis limit, std::function<void()> at_once = {});

  void create_source(const std::string& topic, int partitions, bool is_compacted = false);
  void create_source(const std::string& topic, int partitions, const fake_topic_options& options);
  /// Aborts the open transactions first.
  void delete_source(const std::string& topic);
  void recreate_source(const std::string& topic);
  /// Replaces the target, if there is one.
  void create_target(const std::string& topic, bool expires = false);
  void add_partition(const std::string& topic);

  void write(const topic_partition& where, int count, compression codec = compression::none, std::size_t size = 10);
  /// Appends one batch at once, whatever the topic's limits are. The records have numbers from `next_number`.
  void append(const topic_partition& where, const std::vector<fake_record>& records);
  /// Writes a record whose timestamp is two hours ahead.
  void write_ahead(const topic_partition& where);
  /// Sets whether the target rejects such records.
  void limit_timestamps(const std::string& topic, bool is_strict);
  /// Begins a transaction, unless this transactional id has an open one.
  void write_in_transaction(const topic_partition& where, int count, const std::string& id = "application");
  void end_transaction(bool commits, const std::string& id = "application");
  [[nodiscard]] bool has_transaction(const std::string& id = "application") const { return transactions_.contains(id); }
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

 private:
  struct open_transaction {
    producer writer;
    int first_number = 0;
  };

  void send(producer& writer, const topic_partition& where, int count, std::size_t size,
            std::optional<int> transaction = {}, timestamp_ms time = -1);
  void note_records(const topic_partition& where, std::int64_t from, std::optional<int> transaction);
  void count_request();

  std::map<std::string, open_transaction> transactions_;
  /// Guards the next two, which the clusters' threads use.
  std::mutex mutex_;
  int requests_left_ = 0;
  std::function<void()> at_once_;
  std::condition_variable counted_;
};

}  // namespace kafka::test
