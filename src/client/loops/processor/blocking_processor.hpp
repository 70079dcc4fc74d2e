// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include <kafka/producer.hpp>
#include <kafka/transactional_processor.hpp>

#include "base/process.hpp"
#include "client/loops/processor/blocking_clients.hpp"
#include "client/loops/processor/held_output.hpp"
#include "client/loops/processor/processor_session.hpp"
#include "client/progress/loop_options.hpp"

namespace kafka::client {

class current_poll;
class loop_control;

/// The loop behind transactional_processor. It calls the handler for one record at a time, and waits for each call of
/// its processor_session. Everything except counts() and metrics() runs on the thread that calls run(). That includes
/// the group's changes, which a poll applies.
class blocking_processor final : public std::enable_shared_from_this<blocking_processor>, private output_sink {
 public:
  /// What the application holds. If it releases that inside a callback of run() or close(), that call goes on with the
  /// loop alive, and ends soon.
  [[nodiscard]] static std::shared_ptr<blocking_processor> make(transactional_processor_config config,
                                                                blocking_clients clients);

  blocking_processor(transactional_processor_config config, blocking_clients clients,
                     std::chrono::milliseconds renewal_interval = processor_session::default_renewal_interval);
  /// Aborts an open transaction and leaves the group, within close_guard::default_timeout.
  ~blocking_processor();

  void run(const transactional_processor::any_handler& handler, loop_options options);
  error close(std::chrono::milliseconds timeout);
  [[nodiscard]] transactional_processor_counts counts() const noexcept { return session_.counts(); }
  [[nodiscard]] consumer_metrics metrics() const { return session_.metrics(); }
  [[nodiscard]] consumer_engine& engine() const noexcept { return session_.consumer(); }

  const process_origin origin;

 private:
  using any_handler = transactional_processor::any_handler;
  using partition_list = std::vector<topic_partition>;

  enum class lifetime : std::uint8_t {
    open,
    closed,
    /// The application has destroyed the processor.
    abandoned,
  };
  /// Thrown to end run() after that.
  struct abandonment {};
  /// The call of the handler that is in progress.
  struct handler_call {
    /// Null if there is none.
    const record_view* record = nullptr;
    /// Some of its output is in the transaction already, so only an abort takes that back.
    bool is_writing_through = false;
  };

  // --- the loop

  [[nodiscard]] bool must_stop() const noexcept;
  void check_abandoned() const;
  /// Also throws what a callback or the session has ended the run with. Only for places where run() may end.
  void check_callbacks() const;
  /// If it throws, no transaction is open any more.
  void run_until_stopped(const any_handler& handler);
  /// Waits for the end of a backoff and for the producer. Returns false if it is not ready yet.
  [[nodiscard]] bool prepare();
  [[nodiscard]] std::vector<record_chunk> poll(error& failure);
  void process_poll(const any_handler& handler);
  void process_records(const any_handler& handler);

  // --- transactions

  /// Makes the machine's calls until it has none. If one has failed, the machine is then paused.
  void settle();
  /// Commits the transaction if it is due, and new first positions.
  void commit_if_due();
  /// The same, whether it is due or not.
  void commit();
  void abort_transaction(const error& why);
  /// These two return false if the machine is paused.
  [[nodiscard]] bool begin_transaction();
  [[nodiscard]] bool begin_record(const record_view& record, processed_record::result has);

  // --- the group's changes

  [[nodiscard]] std::function<void(const partition_list&)> listener(
      void (blocking_processor::*own)(const partition_list&), std::function<void(const partition_list&)> users);
  void on_revoked(const partition_list& partitions);
  void on_lost(const partition_list& partitions);

  // --- one record

  void call_handler(const any_handler& handler, const record_view& record);
  /// Applies the failure policy. `thrown` is null if the handler was only interrupted.
  void leave_unfinished(const std::exception_ptr& thrown);
  /// After an abort: applies the failure policy if the output of the current record was the cause.
  void fail_rejected();
  void send(const message& record) override;
  /// Waits until the record's topic is known, and returns why it cannot be sent.
  [[nodiscard]] error check_output(const message& record, bool is_letter);
  /// For a call whose output exceeds buffer_memory.
  void write_through();
  /// Adds the rest of the output to the transaction. Returns false if that was aborted.
  [[nodiscard]] bool finish_record(bool is_letter);
  void write_letter(const record_view& failed, record& letter);

  const blocking_clients clients_;
  std::optional<producer> producer_;
  processor_session session_;
  processor_machine& machine_ = session_.machine();
  std::unique_ptr<blocking_consumer> consumer_;
  lifetime lifetime_ = lifetime::open;

  /// These two are null outside run().
  loop_control* control_ = nullptr;
  current_poll* poll_ = nullptr;
  /// The timeout of a close() that a callback has called. It follows at the end of run().
  std::optional<std::chrono::milliseconds> close_after_run_;
  handler_call call_;
  /// The error of the first send of the latest call that has failed.
  std::optional<error> send_failure_;
  held_output output_;
};

}  // namespace kafka::client
