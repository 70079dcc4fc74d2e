// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <memory>
#include <stop_token>

#include <kafka/consumer.hpp>

#include "random/consuming/handled_records.hpp"

namespace kafka::test {

/// What members do besides processing records. A program has only some of these, because each hides the faults that
/// others would show.
struct member_habits {
  bool commits_in_handler = false;
  /// In the listener and in the other callbacks without a record.
  bool commits_in_listener = false;
  /// Seeks back to the current record instead of processing it.
  bool retries = false;
  /// Seeks back to records that are committed.
  bool rewinds = false;
  bool pauses = false;
  bool keeps_alive = false;
  /// Changes between poll and the loops, also after an exception.
  bool alternates = false;
  bool has_slow_callbacks = false;
  bool has_throwing_callbacks = false;
  bool ends_in_callback = false;
  bool makes_forbidden_calls = false;

  friend bool operator==(const member_habits&, const member_habits&) = default;
};

/// What the members of a program have in common.
struct group_plan {
  /// For topics that grow.
  static constexpr millis metadata_max_age = 3s;

  program_cluster& cluster;
  const history& written;
  handled_records& judge;
  bool has_new_protocol = chance(50) && !has_default_settings;
  std::string assignors = one_of({"range", "roundrobin", "cooperative-sticky"});
  /// With thousands of records, run_parallel fills the metadata of its commits.
  bool is_large = chance(2);
  /// How long the handler takes for the busy key, and for the others.
  millis busy_time = is_large ? 0ms : one_of({0ms, 30ms, 90ms, 600ms});
  millis other_time = is_large ? 0ms : one_of({0ms, 0ms, 0ms, 20ms, 120ms});
  /// How many of the members fail, or end after a few polls.
  int failing_percent = is_large ? 80 : one_of({20, 50, 90});
  bool has_static_members = chance(25) && !has_default_settings;
  bool grows = chance(25);
  bool resets_to_latest = grows && !written.truncates() && chance(60) && !has_default_settings;
  member_habits habits = {};
  /// The number of a record that an injected bug hides from all handlers.
  std::optional<int> lost_record = {};
};

struct member_role {
  int number = 0;
  /// No two members with the same slot run at the same time. Static members derive their instance id from it.
  int slot = 0;
  /// A reliable member has no habits, and neither fails nor crashes.
  bool is_reliable = false;
};

/// What blocking and asynchronous members have in common. Thread-safe.
class group_member {
 public:
  group_member(const group_plan& plan, member_role role);
  virtual ~group_member() = default;

  /// Runs the member until `stop` is requested or it fails.
  void live(const std::stop_token& stop);
  /// Makes a member that alternates change its loop.
  virtual void interrupt() {}
  /// The other loops commit when they have handled the records of a poll, however long that takes.
  [[nodiscard]] virtual bool commits_by_time() const { return false; }

  [[nodiscard]] int slot() const { return role_.slot; }
  [[nodiscard]] const consumer_config& config() const { return config_; }
  [[nodiscard]] bool has_ended() const { return has_ended_; }
  [[nodiscard]] bool has_crashed() const { return has_ended_ && !closes_; }
  [[nodiscard]] bool has_failed_to_close() const { return has_failed_to_close_; }
  /// How many errors its polls, loops and commits have reported.
  [[nodiscard]] int reports() const { return reports_; }
  /// How many successful commits its poll loop has requested and waited for.
  [[nodiscard]] std::uint64_t awaited_commits() const { return awaited_commits_; }
  /// From the consumer's metrics. Only for a reliable member that has partitions and has not been stopped.
  [[nodiscard]] virtual std::uint64_t successful_commits() const = 0;

 protected:
  virtual void consume(const std::stop_token& stop) = 0;
  virtual void act_in_callback(const char* callback) = 0;
  virtual void seek(const topic_partition& partition, position to) = 0;
  /// Whether the member may get records that run_parallel has processed beyond the committed offset.
  [[nodiscard]] virtual bool ignores_stored_progress() const { return true; }

  void process(const record_view& record, const std::function<void()>& work);
  [[nodiscard]] millis time_for(const record_view& record) const;
  /// Calls `handle` for each record, until it returns false for the partition or the partition is revoked. Returns
  /// whether all records were processed.
  bool for_each_owned(const records& batch, const std::function<bool(const record_view&)>& handle);
  /// Sometimes seeks so that the record comes again, and then returns true.
  bool retries(const record_view& record, bool is_parallel = false);
  void rewind();
  void report(const error& problem);

  const group_plan& plan_;
  const member_role role_;
  const std::string name_ = joined({"member ", role_.number});
  const member_habits habits_ = role_.is_reliable ? member_habits() : plan_.habits;
  const bool closes_ = role_.is_reliable || chance(80);
  consumer_config config_ = any_consumer(plan_.cluster, name_);
  std::atomic<bool> must_subscribe_ = true;
  std::atomic<bool> has_failed_to_close_ = false;
  std::atomic<std::uint64_t> awaited_commits_ = 0;

 private:
  void listen();
  bool try_seek(std::int32_t partition, std::int64_t offset);

  std::atomic<int> retries_left_ = between(1, 8);
  std::atomic<int> rewinds_left_ = between(1, 3);
  std::atomic<int> reports_ = 0;
  std::atomic<bool> has_ended_ = false;
};

[[nodiscard]] std::unique_ptr<group_member> make_blocking_member(const group_plan& plan, member_role role);
[[nodiscard]] std::unique_ptr<group_member> make_async_member(const group_plan& plan, member_role role);
[[nodiscard]] std::unique_ptr<group_member> make_async_loop_member(const group_plan& plan, member_role role);

}  // namespace kafka::test
