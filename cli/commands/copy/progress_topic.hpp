// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/commands/copy/copy_cluster.hpp"
#include "cli/commands/copy/progress_page.hpp"

namespace kafka::cli::copying {

/// Reads the topic in which copies to a cluster store their `progress_page` and `run_claim` records. Unlike a group's
/// offsets, its records never expire. The functions that return or visit decoded records throw std::runtime_error if a
/// record is damaged or has a newer format; read_available() and read_claims() accept such records.
class progress_topic {
 public:
  using last_pages = std::map<std::int32_t, progress_page>;
  using page_visitor = std::function<void(std::string_view copy, const progress_page& page)>;

  /// `cluster` must outlive this.
  progress_topic(copy_cluster& cluster, const std::string& name) : cluster_(cluster), place_{name, 0} {}

  /// Throws if the topic's cleanup.policy is not `compact`, or if the topic is missing and cannot be created.
  void check();
  void create_if_missing();
  /// Whether this process has created the progress topic, and has read nothing from it.
  [[nodiscard]] bool is_new() const noexcept { return is_new_ && claims_end_ == 0; }

  /// Reads the `progress_page` and `run_claim` records that were written since the last read, after waiting at most
  /// `timeout` for the transactions that are open now.
  void read_available(std::chrono::milliseconds timeout = {});
  void read_all() { read_available(std::chrono::milliseconds::max()); }
  /// False if an open transaction may have hidden progress records from the last call of read_available().
  [[nodiscard]] bool is_current() const noexcept { return is_current_; }
  [[nodiscard]] bool knows(const std::string& copy) const { return copies_.contains(copy); }
  [[nodiscard]] last_pages pages_of(const std::string& copy) const;
  /// The timestamp of the most recent `progress_page` record that was read for the copy with this name; 0 if there is
  /// none.
  [[nodiscard]] timestamp_ms written_at(const std::string& copy) const { return stored(copy).written_at; }
  /// Whether a `kafka-cli copy` process has written this record for the copy with this name. That is the case if the
  /// record has the same producer id as one of that copy's `progress_page` records.
  [[nodiscard]] bool is_from_run(const std::string& copy, const record_view& record) const {
    return stored(copy).producers.contains(record.batch().producer_id);
  }
  [[nodiscard]] std::set<std::int64_t> producers_of(const std::string& copy) const { return stored(copy).producers; }
  /// Reads the whole progress topic, and passes each `progress_page` of the named copies to `visit`. That includes
  /// overwritten values that compaction has not removed yet.
  void for_each_page(const std::set<std::string_view>& copies, const page_visitor& visit);

  /// Reads the new `run_claim` and heartbeat records. They are written outside transactions, so this does not wait for
  /// open transactions. `is_regular`: the caller reads again within seconds, so the consumer is kept for reuse.
  void read_claims(bool is_regular = false);
  /// Notes offsets of the progress topic that this process has written, so that read_claims() need not fetch them.
  /// Thread-safe. The caller must also pass each `run_claim` record among them to note_claim().
  void note_written(offset_span span, bool has_pages);
  void note_claim(std::string_view key, bytes_view value, std::int64_t offset = -1);
  /// The offset of the last heartbeat record of the copy process with the id `run`, or -1 if there is none, and that
  /// heartbeat's flag `stalled` (see copy_job::is_stalled).
  [[nodiscard]] std::pair<std::int64_t, bool> heartbeat_of(const std::string& run) const;
  [[nodiscard]] std::vector<run_claim> claims_of(const std::string& copy) const;
  [[nodiscard]] bool has_claim(const std::string& copy, const std::string& run) const {
    return stored(copy).claims.contains(run);
  }
  /// Whether a process without transactions was replaced before it had finished this copy, which shows in its
  /// `run_claim` being deleted without `has_ended`. A broker may append that process's last Produce requests at any
  /// later time.
  [[nodiscard]] bool has_killed_run(const std::string& copy) const { return stored(copy).has_killed_run; }
  /// The offset up to which the progress topic's `run_claim` records were read.
  [[nodiscard]] std::int64_t claims_end() const noexcept { return claims_end_; }

 private:
  struct stored_record {
    std::int64_t offset = 0;
    std::string text;
  };
  struct stored_copy {
    /// The undecoded record values: the last `progress_page` by partition number, and the last `run_claim` by the id of
    /// the copy process.
    std::map<std::string, stored_record> pages;
    std::map<std::string, stored_record> claims;
    timestamp_ms written_at = 0;
    std::set<std::int64_t> producers;
    bool has_killed_run = false;
  };

  [[nodiscard]] bool exists();
  void create(bool validate_only);
  [[nodiscard]] offset_span log(copy_cluster::up_to end);
  [[nodiscard]] offset_span settled_log(std::chrono::milliseconds timeout);
  void skip_written();
  [[nodiscard]] const stored_copy& stored(const std::string& copy) const;
  template <class Decoded>
  [[nodiscard]] Decoded decode(Decoded (*decoder)(std::string_view), std::int64_t offset, std::string_view text) const;

  copy_cluster& cluster_;
  const topic_partition place_;
  bool exists_ = false;
  bool is_new_ = false;
  bool is_current_ = true;
  std::int64_t pages_end_ = 0;
  /// The offset up to which `run_claim` records were read. `pages_end_` is the same for `progress_page` records, and is
  /// never higher.
  std::int64_t claims_end_ = 0;
  std::map<std::string, stored_copy> copies_;
  /// The consumer of read_claims(). It is kept while other copy processes write to the progress topic, because reading
  /// each of their heartbeats would otherwise need a new connection and authentication.
  std::optional<consumer> claims_reader_;
  std::chrono::steady_clock::time_point others_wrote_at_;
  std::mutex written_mutex_;
  /// The offset ranges from note_written(). Maps the first offset to the end offset, and to whether the records are
  /// `progress_page` records.
  std::map<std::int64_t, std::pair<std::int64_t, bool>> written_;
};

}  // namespace kafka::cli::copying
