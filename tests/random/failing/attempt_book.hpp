// SPDX-License-Identifier: Apache-2.0
// The records of a program with failing handlers, and the judge of what becomes of them.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/record.hpp>

#include "random/frame/letter_bound.hpp"
#include "random/frame/program_cluster.hpp"

namespace kafka::test {

/// What the members of a program have in common.
struct failing_plan {
  static constexpr const char* group = "workers";
  static constexpr const char* input = "events";
  static constexpr const char* letters = "letters";
  /// Only for processors. The value of a copy is the serial of its attempt.
  static constexpr const char* copies = "copies";

  bool has_processors = chance(30);
  bool has_new_protocol = chance(50) && !has_default_settings;
  std::string assignors = one_of({"range", "roundrobin", "cooperative-sticky"});
  processing_order order = has_default_settings || chance(80)
                               ? processing_order::key
                               : one_of({processing_order::partition, processing_order::none});
  /// Behind a slow key, a parallel loop finds more records than its stored progress can describe.
  bool is_large = !has_processors && chance(4);
  /// Without a policy, no handler fails by itself.
  bool has_policy = chance(90);
  /// Without letters, no record fails for ever.
  bool has_letters = has_policy && chance(90);
  int attempts = between(has_letters ? 1 : 2, 4);
  millis backoff = one_of({1ms, 100ms, 100ms, 1500ms});
  millis backoff_max = one_of({200ms, 2000ms, 2000ms, 10'000ms});
  int letter_allowance = has_default_settings ? failure_policy().letter_allowance : one_of({1, 3, 10});
  bool classifies = has_policy && chance(40);
  bool rejects_letters = has_letters && chance(25);
  /// How long the handler takes for the busiest key, and for the others.
  millis busy_time = is_large ? 20ms : one_of({0ms, 10ms, 60ms});
  millis other_time = is_large ? 0ms : one_of({0ms, 0ms, 15ms});
};

/// An outage that only failure_policy::classify knows to be one.
struct database_outage : std::runtime_error {
  database_outage() : std::runtime_error("the database is down") {}
};

/// End offsets, by partition.
using partition_ends = std::map<std::int32_t, std::int64_t>;

/// Thread-safe. The value of an input record is its number.
class attempt_book {
 public:
  static constexpr const char* busiest_key = "0";

  /// Creates the topics, and watches the cluster's OffsetCommit requests.
  attempt_book(program_cluster& cluster, const failing_plan& plan);
  ~attempt_book() { cluster_.remove_control(control_); }

  // --- for the program's thread

  [[nodiscard]] const std::vector<topic_partition>& partitions() const { return partitions_; }
  /// Adds records with skewed keys. Some of them make their handler fail.
  void append(std::int32_t partition, int count);
  /// Whether the policy can tell from a handler's exception that its record is not at fault.
  enum class outage : std::uint8_t { recognized, unrecognized };
  /// Until then, all handlers fail because of an outage.
  void begin_outage(outage kind, millis end);
  /// Commits the bugs that concern the first records. The group must not have members yet.
  void inject_at_start();
  /// Compares the group's offsets with the finished records. Only this sees the commits of transactions.
  void judge_offsets();
  [[nodiscard]] bool is_all_committed() const;
  /// By partition: the offset that follows the group's offset and the letters directly after it.
  [[nodiscard]] std::map<std::int32_t, std::int64_t> due_offsets();
  [[nodiscard]] std::int64_t committed(std::int32_t partition) const;
  /// When the group has committed the ends of all partitions, and has no members.
  void judge_end();

  // --- for members

  [[nodiscard]] letter_bound& bound() { return bound_; }
  [[nodiscard]] partition_ends ends() const;
  /// Reports `kind` unless the records before `offset` are finished or letters.
  void require_done(std::string_view kind, std::int32_t partition, std::int64_t offset);
  /// A handler is called with these records. Those that `order` puts before them must be finished.
  void begin(int member, std::span<const int> numbers, processing_order order);
  /// The serial of a new attempt. Its output may become visible only after succeed().
  [[nodiscard]] int new_attempt(int number);
  /// Throws what this record's handler throws now, if anything.
  void maybe_fail(int member, int number);
  void succeed(int attempt);
  /// The handler returns with its work done. `may_repeat`: the loop cannot know that.
  void finish(int member, std::span<const int> numbers, bool may_repeat);
  /// A commit of the member has failed, so what it has finished may be repeated.
  void excuse(int member);
  /// A loop may end before its letters are acknowledged.
  void allow_repeated_letters();

 private:
  enum class fate : std::uint8_t {
    good,
    flaky,      ///< Fails less often than the policy tries.
    unlucky,    ///< Meets more outages than the policy has attempts.
    poison,     ///< Always fails.
    malformed,  ///< Always fails, in a way that needs no retry.
    framed,     ///< An injected bug treats this good record as malformed.
  };
  struct entry {
    std::int32_t partition;
    std::int64_t offset;
    std::string key;
    fate what;
    int failures_planned = 0;
    int failures = 0;
    /// The failures that use up an attempt, also those in an unrecognized outage.
    int attempts_used = 0;
    bool is_finished = false;
    /// The member that has finished it last, or 0 if it may be repeated.
    int finished_by = 0;
    bool has_letter = false;

    [[nodiscard]] bool is_hopeless() const { return what == fate::poison || what == fate::malformed; }
  };

  [[nodiscard]] entry any_entry(std::int32_t partition, std::int64_t offset) const;
  /// Reads the dead-letter topic.
  void note_letters();
  /// How often each record has a letter.
  [[nodiscard]] std::map<int, int> judge_letters();
  /// How often each record has a copy.
  [[nodiscard]] std::map<int, int> judge_copies();
  /// These require the lock.
  [[nodiscard]] entry& at(int number) { return entries_.at(static_cast<std::size_t>(number)); }
  [[nodiscard]] bool deserves_letter(const entry& one) const;
  [[nodiscard]] bool is_settled(const entry& one) const;
  /// The first of these records that is neither finished nor a letter, after removing those before it. -1: none.
  [[nodiscard]] int first_open(std::set<int>& numbers);

  program_cluster& cluster_;
  const failing_plan& plan_;
  std::vector<topic_partition> partitions_;
  std::vector<topic_partition> letter_partitions_;
  std::vector<topic_partition> copy_partitions_;
  const int keys_ = plan_.is_large ? 3000 : one_of({3, 20, 300});
  const int failing_percent_ = !plan_.has_policy ? 0 : plan_.is_large ? 1 : one_of({3, 15, 40});

  /// The cluster's thread takes it, so nobody calls the cluster while holding it.
  std::mutex mutex_;
  std::vector<entry> entries_;
  /// The numbers of the records that may be open, by partition and by its keys.
  std::map<std::int32_t, std::set<int>> open_;
  std::map<std::pair<std::int32_t, std::string>, std::set<int>> open_by_key_;
  /// By serial: the record's number, and whether the attempt has succeeded.
  std::vector<std::pair<int, bool>> attempts_;
  std::set<int> excused_members_;
  outage outage_kind_ = outage::recognized;
  millis outage_end_ = 0ms;
  letter_bound bound_;
  bool allows_repeated_letters_ = false;
  fake_cluster::control_id control_;
};

}  // namespace kafka::test
