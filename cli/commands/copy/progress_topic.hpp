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

/// Reads the topic in which all copies to a cluster store their pages and claims. Unlike a group's offsets, its records
/// never expire. Records are decoded only by the functions that return them, which throw std::runtime_error if a record
/// is damaged or has a newer format.
class progress_topic {
 public:
  using last_pages = std::map<std::int32_t, progress_page>;
  using page_visitor = std::function<void(std::string_view copy, const progress_page& page)>;

  /// `cluster` must outlive this.
  progress_topic(copy_cluster& cluster, const std::string& name) : cluster_(cluster), place_{name, 0} {}

  /// Throws if the topic's cleanup.policy is not `compact`, or if the topic is missing and cannot be created.
  void check();
  void create_if_missing();
  /// Whether this run has created the topic, and has read nothing from it.
  [[nodiscard]] bool is_new() const noexcept { return is_new_ && claims_end_ == 0; }

  /// Reads the new pages and claims, after waiting at most `timeout` for the transactions that are open now.
  void read_available(std::chrono::milliseconds timeout = {});
  void read_all() { read_available(std::chrono::milliseconds::max()); }
  /// False if an open transaction may have hidden pages from the last read.
  [[nodiscard]] bool is_current() const noexcept { return is_current_; }
  [[nodiscard]] bool knows(const std::string& copy) const { return copies_.contains(copy); }
  [[nodiscard]] last_pages pages_of(const std::string& copy) const;
  /// The timestamp of the copy's most recent page.
  [[nodiscard]] timestamp_ms written_at(const std::string& copy) const { return stored(copy).written_at; }
  /// Whether the record's producer has also written pages of the copy, and therefore belongs to one of its runs.
  [[nodiscard]] bool is_from_run(const std::string& copy, const record_view& record) const {
    return stored(copy).producers.contains(record.batch().producer_id);
  }
  [[nodiscard]] std::set<std::int64_t> producers_of(const std::string& copy) const { return stored(copy).producers; }
  /// Reads the pages of these copies again, including versions that compaction has not removed yet.
  void for_each_page(const std::set<std::string_view>& copies, const page_visitor& visit);

  /// Reads the new claims and heartbeats. They are written outside transactions, so this does not wait for open
  /// transactions. `is_regular`: the caller reads again within seconds, so the consumer is kept for reuse.
  void read_claims(bool is_regular = false);
  /// Notes offsets that this run has written, so that read_claims() need not fetch them. Thread-safe. The caller must
  /// also pass each written claim to note_claim().
  void note_written(offset_span span, bool has_pages);
  void note_claim(std::string_view key, bytes_view value, std::int64_t offset = -1);
  /// The offset of a run's last heartbeat, or -1, and whether the run was stalled.
  [[nodiscard]] std::pair<std::int64_t, bool> heartbeat_of(const std::string& run) const;
  [[nodiscard]] std::vector<run_claim> claims_of(const std::string& copy) const;
  [[nodiscard]] bool has_claim(const std::string& copy, const std::string& run) const {
    return stored(copy).claims.contains(run);
  }
  /// Whether a successor has deleted the claim of a run without transactions that had not ended it. A broker may append
  /// that run's requests at any later time.
  [[nodiscard]] bool has_killed_run(const std::string& copy) const { return stored(copy).has_killed_run; }
  /// The offset up to which claims were read.
  [[nodiscard]] std::int64_t claims_end() const noexcept { return claims_end_; }

 private:
  struct stored_record {
    std::int64_t offset = 0;
    std::string text;
  };
  struct stored_copy {
    /// The last page of each partition, and the last claim of each run.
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
  /// The offset up to which claims were read. Never below `pages_end_`, the offset up to which pages were read.
  std::int64_t claims_end_ = 0;
  std::map<std::string, stored_copy> copies_;
  /// The consumer of read_claims(). It is kept while other runs write, because reading each of their heartbeats would
  /// otherwise need a new connection and authentication.
  std::optional<consumer> claims_reader_;
  std::chrono::steady_clock::time_point others_wrote_at_;
  std::mutex written_mutex_;
  /// The offset ranges from note_written(). Maps the first offset to the end offset, and to whether the records are
  /// pages.
  std::map<std::int64_t, std::pair<std::int64_t, bool>> written_;
};

}  // namespace kafka::cli::copying
