// SPDX-License-Identifier: Apache-2.0
// The judge of share groups: the jobs, and what became of each.
#pragma once

#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <vector>

#include <kafka/acquired_records.hpp>
#include <kafka/fake_cluster.hpp>

#include "random/frame/letter_bound.hpp"
#include "random/frame/program.hpp"

namespace kafka::test {

struct job_plan {
  millis duration{};
  /// How many attempts fail before one succeeds.
  int failures = 0;
  bool is_rejected = false;
};

enum class job_result : std::uint8_t { done, failed, rejected };

struct board_rules {
  int attempts_max = 5;
  bool has_dead_letters = false;
  /// How long a loop waits before it retries a job for the first time.
  millis retry_delay{};
  /// Members may not read the group's limit, and none is configured with it.
  bool hides_limit = false;
  int letter_allowance = failure_policy().letter_allowance;
  millis backoff_max = failure_policy().backoff_max;
};

/// Thread-safe. Members have numbers.
class job_board {
 public:
  static constexpr const char* topic = "jobs";
  static constexpr const char* letter_topic = "letters";
  static constexpr const char* group = "workers";

  job_board(fake_cluster& cluster, std::size_t partitions, board_rules rules)
      : cluster_(cluster), partitions_(partitions), rules_(rules) {}

  /// Faults end locks, so a job may run twice or wait with them.
  void set_calm(bool is_calm) { is_calm_ = is_calm; }
  void add(std::int32_t partition, const std::vector<job_plan>& plans);
  void create_letter_topic();
  /// Until then, all jobs fail because the handlers' service is away.
  void begin_outage(millis end);
  /// Its consumers are the workers' members.
  [[nodiscard]] letter_bound& bound() { return bound_; }

  /// `threads`: 0 for a member that polls.
  void starts(int member, int threads);
  void stops(int member);
  /// A poll has returned the record.
  void shown(const acquired_record& record);
  /// Returns how long the job takes.
  [[nodiscard]] millis begin(int member, const acquired_record& record);
  /// A cancelled attempt fails, whatever the job's plan says.
  [[nodiscard]] job_result end(int member, const acquired_record& record, bool is_cancelled = false);

  /// Whether the broker will not deliver the job again.
  [[nodiscard]] bool is_past_redelivery(const acquired_record& record) const;

  void decided(const decided_range& range);
  /// Takes a line of a member's log, which may name jobs that closing has given up.
  void logged(std::string_view text);
  /// on_request has reported a ShareFetch without a response.
  void fetch_failed();

  /// From time to time: no job waits while a loop has a free thread.
  void judge_waiting();
  [[nodiscard]] bool is_finished();
  /// When all members have ended, so that all their reports are there.
  void judge_end();

 private:
  struct job {
    job_plan plan;
    std::int32_t partition = 0;
    std::int64_t offset = 0;
    millis added{};
    /// The highest attempt that the program has seen, and when.
    int attempt = 0;
    millis seen{};
    int calls = 0;
    bool is_in_work = false;
    bool is_done = false;
    bool is_given_up = false;
    /// A member has logged that it released the job on its last delivery.
    bool is_reported = false;
    /// The end of the last call, and who made it.
    millis ended{};
    int member = 0;
  };
  struct worker {
    int threads = 0;
    int busy = 0;
    millis free_since{};
    millis stopped = never;
  };

  /// The first delivery that a member may have to take for the last. A fault can keep it from reading the limit.
  [[nodiscard]] int lowest_limit() const { return rules_.hides_limit || !is_calm_ ? 2 : rules_.attempts_max; }
  void judge_lost(int number, const job& lost) const;

  fake_cluster& cluster_;
  std::size_t partitions_;
  board_rules rules_;
  bool is_calm_ = true;
  std::mutex mutex_;
  std::deque<job> jobs_;
  std::map<int, worker> workers_;
  bool has_letter_topic_ = false;
  std::optional<millis> last_failed_fetch_;
  millis outage_end_{};
  letter_bound bound_;
};

}  // namespace kafka::test
