// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/group.hpp>
#include <kafka/transactional_processor.hpp>

#include "base/backoff.hpp"
#include "base/time.hpp"

namespace kafka::client {

/// Whether the call's own deadline passed, so that the same call must be repeated. The severity decides this and not
/// the code, since the timeout of a record has the same code.
[[nodiscard]] inline bool is_open_outcome(const error& why) noexcept {
  return why == client_errc::timed_out && why.retriable();
}
/// Whether processing the same records again cannot succeed until somebody removes the cause.
[[nodiscard]] bool is_permanent(const error& why, const connection_config& connection) noexcept;

/// An input record whose output enters a transaction. Borrows.
struct processed_record {
  enum class result : std::uint8_t { no_output, output, letter };

  std::string_view topic;
  std::int32_t partition = 0;
  std::int64_t offset = 0;
  std::int32_t leader_epoch = -1;
  result has = result::no_output;
};

/// What the driver of a processor_machine must do besides its calls, in the order of the members.
struct processor_actions {
  struct commit_attempt {
    steady_time::duration took{};
    bool has_failed = false;
  };
  struct committed_transaction {
    std::size_t records = 0;
    std::size_t letters = 0;
    std::vector<group_offset> offsets;
  };
  enum class setback : std::uint8_t {
    /// The application hears of it.
    failure,
    /// A call has timed out and is repeated. The application hears of it only if it is more than a slow broker.
    repeated_call,
    /// It only counts towards a stall.
    silent,
  };

  /// Read these partitions again from these offsets, and drop what is held for them.
  std::vector<group_offset> seeks;
  std::optional<commit_attempt> commit;
  std::optional<committed_transaction> committed;
  bool has_aborted = false;
  /// The earlier setbacks are over.
  bool has_recovered = false;
  /// A broker has rejected the output of the record that was being added.
  error rejection;
  /// It ends the run.
  error fatal;
  std::vector<std::pair<setback, error>> setbacks;
};

/// Decides what the producer of a transactional processor does next: when a transaction begins and ends, which offsets
/// it commits, where reading continues after a failure, and which errors end a run. Pure: processor_session makes its
/// calls, one at a time, and the loops add the records of each partition in offset order.
///
/// What always holds:
/// - No transaction ends with a commit between begin_record() and end_record().
/// - After a transaction that was not committed, no record is accepted before its partitions have been sought back. If
///   its outcome is unknown, the group's offsets decide where.
/// - After each failure the machine is paused, and makes no call until the loop resumes it.
class processor_machine {
 public:
  enum class phase : std::uint8_t {
    paused,
    replacing_producer,  ///< A call: close the producer, and create a new one.
    initializing,        ///< A call: init_transactions.
    looking_up,          ///< A call: the committed offsets of input_partitions().
    idle,
    beginning,  ///< A call.
    open,
    adding,             ///< The output of a record is being appended.
    flushing,           ///< A call, for that record.
    checking,           ///< A call that fails if the transaction has: send_offsets without offsets.
    reading_positions,  ///< A call: the consumer's positions in input_partitions(), or in all if is_renewing().
    sending_offsets,    ///< A call, with offsets().
    finding_deleted,    ///< A call: which partitions of offsets() no longer exist.
    committing,         ///< A call.
    aborting,           ///< A call.
  };
  struct call_result {
    error failure = {};
    /// For `looking_up` and `reading_positions`.
    std::vector<group_offset> offsets = {};
    /// For `finding_deleted`.
    std::set<topic_partition> deleted = {};
  };
  /// The timeout of each call. One whose outcome is then unknown is repeated.
  static constexpr std::chrono::milliseconds call_timeout{1000};

  /// `config` must outlive the machine. Positions are committed again after `renewal_interval` even if they have not
  /// changed, because brokers forget offsets that are not stored for offsets.retention.minutes.
  processor_machine(const transactional_processor_config& config, std::chrono::milliseconds renewal_interval,
                    steady_time now, std::uint64_t seed);

  // --- runs

  /// Without an error handler, permanent errors end the run.
  void begin_run(bool has_error_handler);
  /// The run is ending: calls are repeated for 30 more seconds at most, and not after `deadline`.
  void stop(steady_time deadline);
  /// Ends a pause whose time is over, and starts what is due while no transaction is open.
  void resume(steady_time now);
  /// For the end of a run: ends a pause at once, unless the producer needs recovery.
  void skip_backoff(steady_time now);
  /// What a run that has ended must throw: that the producer was fenced, or that an outcome is unknown.
  [[nodiscard]] error final_error() const;
  /// When resume() or commit_if_due() has something to do.
  [[nodiscard]] steady_time deadline() const noexcept;

  [[nodiscard]] phase current() const noexcept { return phase_; }
  [[nodiscard]] bool is_paused() const noexcept { return phase_ == phase::paused; }
  /// Whether the producer is initialized, and no failure is being recovered from.
  [[nodiscard]] bool is_ready() const noexcept { return phase_ >= phase::idle; }
  [[nodiscard]] bool has_transaction() const noexcept { return phase_ > phase::idle; }
  /// Whether a producer has been initialized, so that its credentials and its coordinator are known to work.
  [[nodiscard]] bool was_accepted() const noexcept { return was_accepted_; }

  // --- calls

  /// Returns true if the driver must now make the call of current(), and pass its result to on_result().
  [[nodiscard]] bool start_call(steady_time now);
  void on_result(call_result result, steady_time now);
  [[nodiscard]] processor_actions take_actions() { return std::exchange(actions_, {}); }
  [[nodiscard]] std::vector<topic_partition> input_partitions() const;
  [[nodiscard]] bool is_renewing() const noexcept { return transaction_.is_renewing; }
  [[nodiscard]] const std::vector<group_offset>& offsets() const noexcept { return transaction_.offsets; }

  // --- records

  /// Whether a transaction is open and has room for a record.
  [[nodiscard]] bool accepts_record() const noexcept {
    if (phase_ != phase::open || transaction_.records >= records_max_) return false;
    return !must_commit_first_positions();
  }
  /// The same. If not, such a transaction begins as soon as that is possible.
  [[nodiscard]] bool request_transaction();
  /// The same for this record, which may need a transaction without the output of earlier ones.
  [[nodiscard]] bool request_transaction_for(const processed_record& record);
  /// Whether begin_record() needs no topic id, because the previous record was of the same partition.
  [[nodiscard]] bool continues_partition(const processed_record& record) const noexcept;
  /// Call it after request_transaction_for() has returned true.
  void begin_record(const processed_record& record, const uuid& topic_id);
  /// Call it when the record's output is appended. If it returns true, the output is awaited first: the phase then
  /// returns to `adding`, or the transaction is aborted.
  [[nodiscard]] bool start_check();
  void end_record();
  /// Whether a record has begun, and has neither ended nor been aborted.
  [[nodiscard]] bool is_adding() const noexcept {
    return phase_ == phase::adding || phase_ == phase::flushing || phase_ == phase::checking;
  }
  /// The producer has not accepted the output of the current record, because of its content.
  void reject_record(steady_time now);
  /// Whether the record was part of a transaction whose output was rejected. The error does not tell which record is
  /// the cause, so the output of each is awaited when they are repeated.
  [[nodiscard]] bool is_suspect(const processed_record& record) const;

  // --- the end of a transaction

  /// These two only have an effect in the phase `open`.
  void commit();
  void commit_if_due(steady_time now) {
    if (phase_ == phase::open && is_due(now)) commit();
  }
  [[nodiscard]] std::size_t record_count() const noexcept { return has_transaction() ? transaction_.records : 0; }
  /// Aborts the transaction, unless it is being committed. Its records are read again. If `why` is an error, it is
  /// reported, and a backoff follows.
  void abort_transaction(const error& why, steady_time now);
  /// The same because an exception ends the run. The next transaction takes only the records before that exception:
  /// otherwise a handler that throws now and then might never finish one.
  void abort_for_exception(steady_time now);

  // --- partitions

  /// The position at which a partition without a committed offset starts. It is committed in a transaction of its own
  /// before further records, so that it outlasts a failure of those.
  void add_first_position(group_offset position);
  /// An input topic was recreated. `replaced` are the partitions of restart_offsets() that now have another topic id.
  /// They are not read again after an abort, but their output stays in the transaction.
  void on_recreated(const std::vector<topic_partition>& replaced);
  [[nodiscard]] std::vector<group_offset> restart_offsets() const;
  /// Whether a revocation of these partitions should wait for a transaction.
  [[nodiscard]] bool is_committing_any(const std::vector<topic_partition>& partitions) const;
  /// These partitions are no longer ours. A transaction with their records is aborted.
  void on_revoked(const std::vector<topic_partition>& partitions, steady_time now);
  /// The same, but any transaction is aborted: a later generation of the group could commit it.
  void on_lost(const std::vector<topic_partition>& partitions, steady_time now);

 private:
  /// A partition of which the transaction has records.
  struct input {
    /// Where it is read again after an abort.
    std::optional<group_offset> restart;
    /// The offset after its last record.
    std::int64_t end = 0;
  };
  using input_map = std::map<topic_partition, input>;
  enum class output_state : std::uint8_t {
    /// The brokers have accepted all of it.
    confirmed,
    unconfirmed,
    /// The output of the current record has yet to be awaited, and there is no other that is unconfirmed.
    needs_check,
  };
  struct transaction {
    steady_time opened_at{};
    std::size_t records = 0;
    std::size_t letters = 0;
    output_state output = output_state::confirmed;
    /// An input topic was recreated since it began.
    bool spans_recreation = false;
    bool is_renewing = false;
    steady_time ending_since = never;
    std::vector<group_offset> offsets;
    /// Set from the decision to abort it.
    std::optional<error> abort_cause;
  };
  struct suspect_range {
    std::int64_t end = 0;
    /// The record whose output was last found to be rejected, or -1.
    std::int64_t rejected = -1;
  };

  [[nodiscard]] bool is_due(steady_time now) const noexcept;
  [[nodiscard]] bool must_commit_first_positions() const noexcept {
    // Ending a transaction before all its partitions are in the new topic would abort the output of records that no
    // longer exist.
    return !first_positions_.empty() && !transaction_.spans_recreation;
  }
  [[nodiscard]] bool has_offset_of(const topic_partition& where) const;
  [[nodiscard]] const suspect_range* find_suspects(const processed_record& record) const;
  void forget(const std::vector<topic_partition>& partitions);

  void on_initialized(const error& failure, steady_time now);
  void on_looked_up(const call_result& result, steady_time now);
  void on_begun(const error& failure, steady_time now);
  void on_checked(const error& failure, steady_time now);
  void on_offsets_sent(const error& failure, steady_time now);
  void on_deleted_found(const std::set<topic_partition>& deleted, steady_time now);
  void on_commit_ended(const error& failure, steady_time now);
  void on_committed(steady_time now);
  void on_abort_ended(const error& failure, steady_time now);

  /// Returns true if the call that has ended with `failure` is made again.
  [[nodiscard]] bool repeats_call(const error& failure, steady_time now);
  /// Whether to try again after the login of a new producer was rejected.
  [[nodiscard]] bool retries_login(steady_time now);
  void send_offsets(std::vector<group_offset> offsets);
  void count_commit(bool has_failed, steady_time now);
  void fail_commit(const error& why, steady_time now);
  /// Decides whether `why` ends the run or is only reported.
  void judge_abort_cause(const error& why);
  void seek_back();
  void become_idle(steady_time now);
  void become_ready(steady_time now);
  void pause(phase then, steady_time until);
  [[nodiscard]] steady_time end_of_backoff(steady_time now);
  void recover_producer();

  const transactional_processor_config& config_;
  const std::chrono::milliseconds renewal_interval_;
  random_source random_;
  processor_actions actions_;

  phase phase_ = phase::initializing;
  bool is_calling_ = false;
  /// With phase::paused.
  phase after_pause_ = phase::idle;
  steady_time resume_at_{};
  /// With phase::idle.
  steady_time idle_since_ = never;
  bool wants_transaction_ = false;

  // The run.
  bool has_error_handler_ = false;
  /// Set by stop().
  std::optional<steady_time> stop_deadline_;

  // The producer.
  /// Why it has failed for good.
  error producer_failure_;
  /// It has replaced one that failed, and has committed nothing yet.
  bool is_replacement_ = false;
  bool was_accepted_ = false;
  steady_time login_rejected_since_ = never;
  /// The transactions that have failed since the last one that was committed.
  unsigned failures_ = 0;

  transaction transaction_;
  /// It outlasts a transaction that was not committed, until its partitions are sought back.
  input_map inputs_;
  /// The partition of the last record, or null.
  input_map::value_type* last_input_ = nullptr;
  std::size_t records_max_;
  std::map<topic_partition, suspect_range> suspects_;
  std::map<topic_partition, group_offset> first_positions_;
  steady_time renew_at_;
};

}  // namespace kafka::client
