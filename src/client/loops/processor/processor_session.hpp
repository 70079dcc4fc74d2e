// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <mutex>
#include <vector>

#include <kafka/transactional_processor.hpp>

#include "client/engine/client_base.hpp"
#include "client/engine/consumer_engine.hpp"
#include "client/engine/producer_engine.hpp"
#include "client/loops/processor/held_output.hpp"
#include "client/loops/processor/processor_machine.hpp"
#include "client/loops/processor/retry_series.hpp"
#include "client/progress/loop_options.hpp"

namespace kafka::client {

/// The driver of a processor_machine, and all else that the blocking and the asynchronous processor share. It makes the
/// machine's calls on the engines, executes its actions, and appends held output. It outlasts their runs. Only for the
/// loop's thread or strand, unless a function says otherwise.
class processor_session {
 public:
  /// Returns a new producer. Throws kafka::error.
  using producer_factory = std::function<std::shared_ptr<producer_engine>(const producer_config& config)>;
  static constexpr std::chrono::hours default_renewal_interval{1};
  /// Committed outside the transactions, a first position could come late and move the group back.
  static constexpr consumer_rules rules_of_consumer{.has_first_positions = true};

  /// Throws kafka::error (invalid_config). For `renewal_interval` see processor_machine.
  processor_session(transactional_processor_config config, producer_factory make_producer,
                    std::chrono::milliseconds renewal_interval = default_renewal_interval);
  ~processor_session();
  /// The configuration for the consumer that attach() gets.
  [[nodiscard]] consumer_config config_of_consumer() const;
  /// Subscribes to the topics. Throws kafka::error.
  void attach(std::shared_ptr<consumer_engine> consumer);

  [[nodiscard]] const transactional_processor_config& config() const noexcept { return config_; }
  [[nodiscard]] processor_machine& machine() noexcept { return machine_; }
  [[nodiscard]] consumer_engine& consumer() const noexcept { return *consumer_; }
  [[nodiscard]] const std::shared_ptr<producer_engine>& producer() const noexcept { return producer_; }

  // --- for any thread

  [[nodiscard]] const std::shared_ptr<consumer_engine>& shared_consumer() const noexcept { return consumer_; }
  [[nodiscard]] runtime& running() const noexcept { return consumer_->running(); }
  [[nodiscard]] std::shared_ptr<producer_engine> current_producer() const;
  /// Ends the producer without waiting. It gets no successor.
  void end_producer();
  [[nodiscard]] transactional_processor_counts counts() const noexcept;
  [[nodiscard]] consumer_metrics metrics() const;

  // --- runs

  struct run_callbacks {
    /// May be empty. What it throws becomes failure().
    loop_options::error_handler on_error = {};
    /// Called on any thread when a call has its result. May be empty.
    std::function<void()> wake = {};
    /// Gets the offsets of each committed transaction. May be empty.
    std::function<void(const std::vector<group_offset>& offsets)> on_committed = {};
  };
  void begin_run(run_callbacks callbacks);
  void end_run();
  /// What must end the run; null if nothing does.
  [[nodiscard]] const std::exception_ptr& failure() const noexcept { return failure_; }
  [[nodiscard]] bool has_error_handler() const noexcept { return static_cast<bool>(callbacks_.on_error); }
  /// Passes an error to on_error, or else to the log.
  void report(const error& failure);
  /// The same for the error of an operation that is retried, which counts towards a stall.
  void report_setback(const error& failure);

  // --- calls

  /// Passes the result of the call in progress to the machine if it has arrived, and executes the machine's actions.
  void apply_result();
  /// Starts the machine's next call, if it has one. Returns whether a call is in progress.
  [[nodiscard]] bool start_call();
  [[nodiscard]] bool is_calling() const noexcept { return result_ != nullptr; }
  /// Blocks until the call in progress has its result, but for a minute at most.
  void await_result() const;

  // --- input

  /// Passes new first positions from the consumer to the machine.
  void take_first_positions();
  /// For the error of a poll. Throws it if it ends the run.
  void check_poll_error(const error& failure);

  // --- output

  /// Why the producer would reject the record in any cluster; no error otherwise.
  [[nodiscard]] static error check_content(const producer_engine& producer, const message& record, bool is_letter);
  /// Returns how long to wait before asking again whether the record's topic and partition exist, or 0 if they do or
  /// `failure` is set. `since` is when the wait began; pass `never` at first.
  [[nodiscard]] std::chrono::milliseconds check_destination(const message& record, steady_time& since, error& failure);
  /// The error with which the record fails if its handler's output gets `failure` from one of these two. No error if
  /// the record is not at fault.
  [[nodiscard]] error as_record_failure(const error& failure) const;
  /// For a letter that can never be written as it is. Shortens it if that may help, and throws otherwise.
  void shorten_or_throw(record& letter, const error& why) const;

  /// Starts adding a record to the transaction. If it returns false, try again when no call is in progress.
  [[nodiscard]] bool begin_record(const processed_record& record);
  enum class waiting : std::uint8_t { block, never };
  enum class append_result : std::uint8_t {
    appended,
    /// For waiting::never: call append() again soon.
    must_wait,
    /// The transaction is being aborted.
    failed,
  };
  /// Appends what is left of the output of that record.
  [[nodiscard]] append_result append(held_output& output, bool is_letter, waiting how);
  /// Once: why the producer or a broker has rejected the output of that record. Null if none has.
  [[nodiscard]] std::exception_ptr take_rejection() { return std::exchange(rejection_, nullptr); }

 private:
  using call_result = processor_machine::call_result;
  using result_callback = std::function<void(call_result)>;

  void send_call();
  void make_call(const result_callback& done);
  [[nodiscard]] error replace_producer();
  [[nodiscard]] std::vector<group_offset> read_positions();
  void find_deleted(const result_callback& done);

  void execute(const processor_actions& actions);
  void count_setback(const error& failure);
  /// Whether a repeated call has only waited for a broker, and not for long.
  [[nodiscard]] bool is_only_slow(const error& failure) const;
  void end_run_with(std::exception_ptr thrown);

  [[nodiscard]] engine_status append_one(const held_output::unpacked& held, bool is_letter, waiting how,
                                         error& failure);

  const transactional_processor_config config_;
  const producer_factory make_producer_;
  /// Guards changes of the next two members.
  mutable std::mutex producer_mutex_;
  std::shared_ptr<producer_engine> producer_;
  bool has_ended_producer_ = false;
  std::shared_ptr<consumer_engine> consumer_;
  processor_machine machine_;

  run_callbacks callbacks_;
  std::exception_ptr failure_;
  /// Of the call in progress; null without one.
  std::shared_ptr<promised<call_result>> result_;
  std::exception_ptr rejection_;
  /// Since when append() has returned must_wait for one record.
  steady_time append_waits_since_ = never;
  retry_series retries_;

  std::atomic<std::uint64_t> records_{0};
  std::atomic<std::uint64_t> committed_{0};
  std::atomic<std::uint64_t> aborted_{0};
};

}  // namespace kafka::client
