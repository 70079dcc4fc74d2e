// SPDX-License-Identifier: Apache-2.0
// What a run has measured. Times are seconds since the start of the load, unless a member says otherwise.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bench/program/result/distribution.hpp"
#include "bench/program/result/ledger.hpp"

namespace kafka::bench {

enum class phase_kind : std::uint8_t {
  warm_up,
  search,    ///< tries one rate
  backlog,   ///< consumers are paused
  catch_up,  ///< consumers read that backlog
  measure,
};

/// `warm-up`, `search`, `backlog`, `catch-up` or `measure`.
[[nodiscard]] std::string_view to_string(phase_kind kind) noexcept;

/// The requests of all clients to one broker.
struct broker_figures {
  std::string address = {};
  /// Acknowledged records.
  std::uint64_t records = 0;
  /// Of Produce requests and Fetch responses, so after compression.
  std::uint64_t bytes_sent = 0;
  std::uint64_t bytes_fetched = 0;
  /// Produce and Fetch requests without a response.
  std::uint64_t requests_failed = 0;
  /// The sum over all clients of the time for which a quota held them up.
  std::uint64_t throttle_ms = 0;
  /// One value for each Produce request that got a response.
  distribution produce_time = {};
  /// Of the batches that held `records`, after compression.
  std::uint64_t batch_bytes = 0;

  void merge(const broker_figures& other);
};

struct client_counts {
  /// Per topic.
  std::uint32_t producers = 0;
  /// Per group.
  std::uint32_t members = 0;

  friend bool operator==(const client_counts&, const client_counts&) = default;
};

/// The range in which a search has found the limit, in records per second.
struct search_answer {
  /// The highest rate that has held for the whole duration and in a second trial, or 0.
  double confirmed_rate = 0;
  /// The lowest rate above it up to which two trials have failed, or 0.
  double failed_rate = 0;
  client_counts clients = {};
  /// Whether more of them were tried, and did not raise the rate.
  bool enough_producers = false;
  bool enough_members = false;
  /// On how many trials it rests.
  std::uint32_t trials = 0;
  /// Only if the disk budget was too small: the best rate that has held, a budget in bytes that would get further, and
  /// whether the brokers lack the space for that.
  double lower_bound = 0;
  double disk_budget_needed = 0;
  bool disks_too_small = false;

  [[nodiscard]] bool is_conclusive() const noexcept { return failed_rate > 0 && failed_rate <= confirmed_rate * 1.25; }
  friend bool operator==(const search_answer&, const search_answer&) = default;
};

/// A part of a run with one rate.
struct phase {
  /// The mean number of waiting records in each tenth of the phase. A single process of several may have negative ones.
  using trend = std::array<double, 10>;

  phase_kind kind = phase_kind::measure;
  double start = 0;
  double seconds = 0;
  /// Requested of all processes together, in records per second. 0: flat out.
  double rate = 0;
  /// A search ended it early, because too many records were waiting.
  bool given_up = false;
  /// A search did not accept its rate.
  bool rejected = false;

  /// The records that were due in this phase, and their latencies from that time on, however late they ended.
  std::uint64_t due = 0;
  std::uint64_t failed = 0;
  distribution until_acknowledged = {};
  /// Counts a record once per group.
  distribution until_read = {};

  /// What happened during the phase, whenever the records were due. `read` counts neither repeated records nor foreign
  /// ones, here and in the timeline.
  std::uint64_t accepted = 0;  ///< by the producers, into their buffers
  std::uint64_t acknowledged = 0;
  std::uint64_t read = 0;
  /// Records that were due and had no outcome yet.
  trend waiting = {};
  /// Records that were acknowledged and not read yet, summed over the groups.
  trend backlog = {};
  /// The longest time in which records waited and none was acknowledged, and when it began.
  double stall_seconds = 0;
  double stall_start = 0;
  std::uint64_t rebalances = 0;
  std::map<std::int32_t, broker_figures> brokers = {};

  /// Of all threads of the generator, without an embedded cluster.
  double cpu_seconds = 0;
  /// The share of a core that the busiest of them used.
  double busiest_thread = 0;
  /// The longest time by which one of them woke up late to send a record.
  double late_seconds = 0;
  /// The share of the time for which the average producer waited for buffer space, and so for the brokers.
  double blocked = 0;
  /// Only in a search.
  client_counts clients = {};
  /// The highest share of the time for which one of the generator's threads waited for a core. 0 if it is unknown.
  double cpu_wait = 0;
  /// The highest share of its cores that a process used. 0 if it is unknown.
  double cpu_share = 0;
  /// With several processes: the one whose thread or cores were busiest.
  std::optional<std::uint32_t> busiest_process = {};

  /// Adds what clients measure: the counts, the latencies, the brokers and `late_seconds`.
  void add_counts(const phase& other);
  /// Adds the same phase of other processes. `own_weight` is the share of the processes that this one covers.
  void merge(const phase& other, double own_weight);
};

/// What happened in one interval of the timeline.
struct interval {
  /// run_result::interval_seconds, except for the last one.
  double seconds = 0;
  std::uint64_t due = 0;
  std::uint64_t acknowledged = 0;
  std::uint64_t failed = 0;
  std::uint64_t unsent = 0;
  std::uint64_t read = 0;
  /// Of the records that were acknowledged or read in this interval.
  distribution until_acknowledged = {};
  distribution until_read = {};

  /// Adds everything but `seconds`.
  void merge(const interval& other);
};

/// A limit for a percentile of the latency.
struct latency_limit {
  /// 0.99 for p99; 1 for the maximum.
  double share = 0.99;
  double seconds = 0;
  /// Otherwise until read, if the run has groups.
  bool until_acknowledged = false;

  friend bool operator==(const latency_limit&, const latency_limit&) = default;
};

struct error_count {
  std::uint64_t count = 0;
  std::string first = {};
};

/// What the brokers have told. A member is empty or 0 if they have not.
struct cluster_facts {
  std::string id = {};
  std::string version = {};
  /// The lowest among the topics of the run.
  std::uint32_t replication_factor = 0;
  std::uint32_t min_in_sync_replicas = 0;
  /// The addresses of all brokers at the start, by id.
  std::map<std::int32_t, std::string> brokers = {};

  friend bool operator==(const cluster_facts&, const cluster_facts&) = default;
};

struct run_result {
  /// When the timeline exceeds this length, its intervals are joined in pairs.
  static constexpr std::size_t intervals_max = 512;
  static constexpr std::size_t limits_max = 100;

  /// Free text of the user; may be empty.
  std::string title = {};
  /// The same in all processes of a run, and different in other runs.
  std::string id = {};
  /// `kafka-bench 0.5.0`.
  std::string program = {};
  /// The start of the load, in milliseconds since the epoch.
  std::int64_t started_ms = 0;
  std::uint32_t processes = 1;
  /// The processes whose figures this result contains, in ascending order.
  std::vector<std::uint32_t> indexes = {0};
  /// Names and values for people, without secrets.
  std::vector<std::pair<std::string, std::string>> settings = {};
  std::uint64_t record_bytes = 0;
  /// Per topic. 0: nothing was read.
  std::uint32_t groups = 0;
  std::vector<latency_limit> limits = {};
  /// In records per second; 0: none.
  double rate_min = 0;
  bool searched = false;
  bool interrupted = false;
  /// Why the run could not go on; empty if it could.
  std::string failure = {};

  std::vector<phase> phases = {};
  double interval_seconds = 1;
  /// Interval n begins at n * interval_seconds.
  std::vector<interval> timeline = {};
  accounts records = {};
  /// Only until the results of all processes are merged. `records.lost` and `unread` are 0 so long.
  bench::ledger ledger = {};
  /// By the kind of client and the name of the error.
  std::map<std::string, error_count> errors = {};
  /// Records that were read before they were due, by the reader's clock.
  std::uint64_t read_too_early = 0;
  /// Of the largest process.
  std::uint64_t peak_memory_bytes = 0;
  /// The searches of release 0.5.0 have none.
  std::optional<search_answer> search = {};
  cluster_facts cluster = {};
  /// The mean size of a record with its key and headers, if the producers compress. Otherwise 0.
  double uncompressed_record_bytes = 0;
  bool reached_disk_budget = false;
  /// Those that the smallest process could use. 0 if it is unknown.
  std::uint32_t cores = 0;

  [[nodiscard]] bool is_complete() const noexcept { return indexes.size() == processes; }
  /// Whether what the groups have read can be compared with what was due.
  [[nodiscard]] bool has_reading() const noexcept { return groups != 0 && is_complete(); }
  /// Whether the disk budget held back records of this phase, whose outcome then says nothing about the cluster.
  [[nodiscard]] bool is_cut_short(const phase& one) const noexcept {
    return reached_disk_budget && &one == &phases.back();
  }
  /// The phase that the result is about: the last measurement that a search accepted, if possible at its confirmed
  /// rate, else the last measurement, else the last phase. The trial of a lower bound precedes them all. Null if there
  /// is none.
  [[nodiscard]] const phase* main_phase() const noexcept;
  /// Empty if there is no such setting.
  [[nodiscard]] std::string setting(std::string_view name) const;

  void add_errors(const std::map<std::string, error_count>& more);
  /// Halves the length of the timeline.
  void join_intervals();
  /// Adds the result of other processes of the same run. Throws std::invalid_argument if they do not fit together.
  void merge(run_result other);
};

}  // namespace kafka::bench
