// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <stop_token>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/error.hpp>
#include <kafka/producer.hpp>

#include "base/buffer_pool.hpp"
#include "client/engine/client_base.hpp"
#include "client/engine/sending/declared_topics.hpp"
#include "client/engine/sending/drop_log.hpp"
#include "client/engine/sending/hooked_record.hpp"
#include "client/engine/sending/letter_holds.hpp"
#include "client/engine/sending/outage_watch.hpp"
#include "client/engine/sending/topic_routes.hpp"
#include "client/engine/sending/transaction_admission.hpp"
#include "client/engine/sending/unreported_failures.hpp"
#include "client/engine/sending/waiting_records.hpp"
#include "client/produce/accumulator.hpp"
#include "client/produce/produce_metrics.hpp"
#include "client/produce/waiting_calls.hpp"
#include "client/runtime/codec_workers.hpp"
#include "client/runtime/runtime.hpp"

namespace kafka::client {

enum class engine_status : std::uint8_t {
  accepted,
  needs_topic,  ///< The topic, or the partition, is not known yet; try again when the view changes.
  needs_room,   ///< buffer_memory is used up; try again when there is room.
  failed,       ///< `failure` says why.
};

/// A record that would have to wait fails instead while the copies that wait occupy more than `bytes`.
struct waiting_limit {
  std::size_t bytes = 0;
  /// See outage_watch.
  bool only_in_outage = false;
};

/// The limit for the records of async_send.
[[nodiscard]] inline waiting_limit limit_of_operations(const producer_config& config) noexcept {
  // A few thousand operations at a time are normal, however small the buffer is.
  constexpr std::size_t bytes_least = std::size_t{2} << 20U;
  return {.bytes = std::max(config.buffer_memory, bytes_least), .only_in_outage = true};
}

/// For an interface whose records have notes and go to declared topics. It admits them with a record_budget.
struct note_options {
  produce_rules rules;
  /// Gets the result of each record, a batch at a time, on the strand. Records that never got into a partition come in
  /// batches of partition -1.
  std::function<void(completed_batch&)> on_result;
};

/// The common part of the blocking and the asynchronous producer: puts records into batches, and calls the callbacks of
/// completed batches. Thread-safe.
///
/// A record that has to wait for its topic or for room waits here, whichever call sent it: as a copy, or with its
/// blocked caller. So flush, purge, close and the end of a transaction cover every record that was sent before them.
class producer_engine : public std::enable_shared_from_this<producer_engine> {
 public:
  /// Throws kafka::error (invalid_config).
  static std::shared_ptr<producer_engine> make(producer_config config, std::shared_ptr<runtime> running,
                                               note_options notes = {});

  struct taken {
    engine_status status = engine_status::accepted;
    /// How many records were appended.
    std::size_t count = 0;
    /// With needs_room: how much memory must be free for the next record.
    std::size_t wanted_bytes = 0;
    /// With needs_room: set instead if this thread's earlier records for that partition have to be appended first.
    const topic_partition* held_for = nullptr;
  };
  /// See transaction_admission::permit.
  [[nodiscard]] send_permit admit() const noexcept { return admission_.permit(); }
  /// Appends records in order, for as long as that is possible now; never blocks. `done`: for a single record, may be
  /// null. `urgent`: do not linger. A refused topic fails the record only if the brokers were asked about it at `since`
  /// or later; otherwise it must be looked up again.
  taken try_append(const send_permit& permit, std::span<const message> records, delivery_callback* done, bool urgent,
                   error& failure, steady_time since = never);
  /// Appends all records. Blocks for at most max_block while the topic is unknown or there is no room. False: `failure`
  /// says why.
  bool append(send_permit& permit, std::span<const message> records, delivery_callback* done, bool urgent,
              error& failure);
  /// try_append for callers that cannot wait: starts the look-up of a missing topic, and returns how many records were
  /// appended. Throws if the first one cannot be sent, as far as is known now.
  std::size_t try_send(std::span<const message> records, delivery_callback* done);

  /// Never blocks and never throws for the record: `done` gets its outcome on the strand, or the next flush does if
  /// `done` is null. A record that has to wait is copied, and its turn is returned; otherwise 0.
  std::uint64_t enqueue(const message& record, delivery_callback done, waiting_limit limit);
  /// The same for one of several records of a call, which all belong to the transaction of one permit.
  std::uint64_t enqueue(send_permit& permit, const message& record, delivery_callback&& done, waiting_limit limit);
  /// Removes the record with this turn, and its transaction fails. Returns `cancelled` with what the record was waiting
  /// for, or no error if it does not wait. With the outcome not_written, its callback is not called.
  [[nodiscard]] error withdraw(std::uint64_t turn);
  /// The error for a cancelled record of this topic that is in a batch, with what is known to delay it.
  [[nodiscard]] error cancelled_in_batch(std::string_view topic) const;

  // With producer_config::on_send (producer_engine_hooks.cpp). try_send and enqueue call the hook themselves;
  // try_append and append do not.
  [[nodiscard]] hooked_record apply_hook(send_permit& permit, const message& record, delivery_callback* done) const;
  /// After the hook: if the hook itself began a transaction, the record belongs to that one.
  void follow_hook(send_permit& permit) const;
  /// append() with the hook. `failure` must be no error before.
  bool append_hooked(std::span<const message> records, delivery_callback* done, error& failure);

  // For a processor, which checks records long before it appends them.
  /// Why no cluster would accept the record, if the record alone shows that.
  [[nodiscard]] error why_impossible(const send_permit& permit, const message& record) const;
  /// Whether the record's topic and partition are known. If not, it looks them up, and fails as append() would after
  /// max_block. Never blocks. Pass `never` in `since`, which is set to the beginning of the wait.
  [[nodiscard]] engine_status check_destination(const message& record, steady_time& since, error& failure);

  /// Requests a look-up of the topic until `until`.
  void want(std::string_view topic, steady_time until);
  /// Calls `again` once: on the strand when the view changes or memory is released, or on the thread that ends the
  /// sending of records. All of that may have happened before this call, so the caller must try once more after it.
  void on_change(std::function<void()> again);
  /// Why brokers refuse this client, if that was found out at `since` or later.
  [[nodiscard]] error refusal_since(steady_time since) const;

  // --- with note_options (producer_engine_topics.cpp)

  /// The first call for a name decides its settings and its partitioner.
  [[nodiscard]] declared_topic& declare(const std::string& name, const topic_settings& settings,
                                        declared_topic::partitioner&& choose);
  /// Appends the record, or keeps it until its topic is known, for at most the topic's delivery_timeout. It must have
  /// its timestamp, and no value in pieces. False: `failure`, which must be no error before, says why the record was
  /// not accepted; invalid_argument: the topic has no such partition.
  [[nodiscard]] bool submit(const send_permit& permit, declared_topic& topic, const message& record,
                            const record_note& note, error& failure);
  /// Calls `done` on the strand.
  void describe(std::function<void(produce_status)> done);

  // --- calls with a result (producer_engine_calls.cpp). `done` is called once: on the strand, or inside a call of the
  // engine if the producer is closed or the call is cancelled.

  using result_callback = std::function<void(error)>;
  /// Ends when the record that try_send refused last on this thread might be accepted; after max_block with timed_out.
  operation_id await_room(result_callback done);
  using flusher = unreported_failures::reader;
  /// `caller`: topic_routes::this_sender(), or no_sender if the thread says nothing about whose records these are.
  [[nodiscard]] flusher begin_flush(sender_id caller) const;
  /// Ends when all records that were sent before have their results. `done` gets take_failure(), or timed_out at
  /// `deadline`.
  operation_id flush(flusher who, steady_time deadline, result_callback done);
  enum class progress : std::uint8_t {
    sending,
    reporting,  ///< All records have their outcomes, but not all of their callbacks have returned.
    idle,
  };
  /// For a flush that has no time to wait for the strand.
  [[nodiscard]] progress progress_now() const;
  /// The failure of a record that has no other way to report it; see unreported_failures.
  [[nodiscard]] error take_failure(flusher who);
  /// `why` a call has waited in vain for earlier records, with the underlying code of what holds them up.
  [[nodiscard]] error held_up(const error& why) const;
  /// Inside the callback of a blocking send: sets `to` once the whole batch counts as reported.
  void wake_sender(std::shared_ptr<promised<delivery_result>> to, const delivery_result& result);
  /// See producer::wait_ready. The call sends nothing if `stop` is requested before the core sees it.
  operation_id await_ready(std::vector<std::string> topics, steady_time deadline, result_callback done,
                           const std::stop_token& stop = {});
  /// Ends await_room, await_ready or flush with `cancelled`. False if the call has another result.
  bool cancel(operation_id id);
  /// The call sends nothing if `stop` is requested before the core sees it.
  operation_id transact(transaction_call::any call, steady_time deadline, result_callback done,
                        const std::stop_token& stop = {});
  /// Whether a commit has failed with an unknown outcome, and no later call has found that outcome.
  [[nodiscard]] bool is_commit_in_doubt() const;
  /// See transaction::cancel.
  void cancel_transaction_call(operation_id id);
  /// Accepts no more records, flushes until `deadline`, and ends the producer. A later close only waits for that end.
  void close(sender_id caller, steady_time deadline, result_callback done);
  void purge(kafka::purge what);

  [[nodiscard]] producer_metrics metrics() const;
  [[nodiscard]] std::vector<stall> stalls() const { return metrics_.snapshot(after({})).stalls; }

  /// Accepts no more records, and fails those that wait for their topic or for room. Those in batches are still sent.
  void stop_accepting();
  /// Ends everything; unfinished records fail with `why` and with what kept them waiting. `done` is called on the
  /// strand.
  void shut_down(error why, std::function<void()> done, steady_time push_by = without_last_push);

  /// For a destructor, before it closes: the result of that close does not count as a report.
  void begin_destruction();
  /// For a destructor, after shut_down: logs how many records have an outcome that nothing will report.
  void log_unreported(const error& cause = {}) const;

  [[nodiscard]] runtime& running() const noexcept { return *runtime_; }
  [[nodiscard]] const producer_config& config() const noexcept { return config_; }
  [[nodiscard]] const accumulator& records() const noexcept { return records_; }
  [[nodiscard]] accumulator& records() noexcept { return records_; }
  [[nodiscard]] letter_holds& holds() noexcept { return holds_; }
  [[nodiscard]] codec_workers& workers() noexcept { return workers_; }
  [[nodiscard]] bool is_over() const noexcept { return over_; }

  /// Handles the results of a step of the core; on the strand.
  void take(actions& step);

  producer_engine(producer_config config, std::shared_ptr<runtime> running, note_options notes);
  ~producer_engine() { workers_.stop(); }

 private:
  /// A thread that waits inside append().
  struct blocked_sender {
    explicit blocked_sender(send_permit& held) : permit(held) {}

    send_permit& permit;
    std::thread::id thread;
    std::uint64_t turn = 0;
    std::atomic<bool> is_interrupted{false};
    error interruption;  // guarded by mutex_
  };
  /// A record that has failed outside a batch.
  struct failed_record {
    failed_record(const send_permit& permit, delivery_callback& from, sender_id by)
        : is_detached(client::is_detached(permit, &from)), done(std::move(from)), sender(by) {}

    bool is_detached;
    delivery_callback done;
    sender_id sender;
  };
  using lock_type = std::unique_lock<std::mutex>;

  void start(const core_config& settings);
  void publish(const action::publish_view& reported);
  void complete(completed_batch& done);
  void call_waiters(completed_batch& done);
  /// Keeps the outcome of the records for which only a flush waits.
  void keep_for_flush(const completed_batch& done);
  void on_last_failure(const action::report_last_failure& reported);
  void keep_transaction_failure(error why);
  [[nodiscard]] error transaction_failure() const;
  /// Something has changed that may let a record be appended.
  void report_change();
  /// append_admitted with a result that is also valid after an exception of the partitioner.
  void append_counting(const send_permit& permit, std::span<const message> records, delivery_callback* done,
                       bool urgent, error& failure, steady_time since, taken& out);
  /// try_append for records whose call has been admitted.
  taken append_admitted(const send_permit& permit, std::span<const message> records, delivery_callback* done,
                        bool urgent, error& failure, steady_time since);
  /// The error for a record whose topic or partition did not appear in time.
  [[nodiscard]] error topic_timed_out(const message& record) const;

  // With producer_config::on_send (producer_engine_hooks.cpp)
  void try_append_hooked(std::span<const message> records, delivery_callback* done, error& failure, taken& out);
  /// Whether try_send can be expected to accept the record. A caller that keeps trying must not start a span each time.
  [[nodiscard]] engine_status check_before_hook(const send_permit& permit, const message& record, error& failure);
  /// Also sets has_detached for records whose only callback is that of their observer.
  void report_to_observers(completed_batch& done);

  // Records that wait (producer_engine_waiting.cpp)
  std::uint64_t enqueue_as_is(const send_permit& permit, const message& record, delivery_callback&& done,
                              waiting_limit limit);
  /// From add_blocked until remove_blocked, flushes and commits wait for the sender. False: it may not block.
  [[nodiscard]] bool add_blocked(blocked_sender& sender, error& failure);
  void remove_blocked(blocked_sender& sender, const error& why);
  /// Waits and tries again until all records are appended. `last`: the result of the first attempt.
  bool append_blocking(blocked_sender& sender, std::span<const message> records, delivery_callback* done, bool urgent,
                       taken last, std::uint64_t seen, error& failure);
  /// Ends the claim of a record that no longer waits for room, and lets the records after it try again.
  void drop_claim(std::uint64_t& place);
  bool wait_for_view(const blocked_sender& sender, std::uint64_t seen, steady_time since, steady_time until);
  bool wait_for_own_records(const blocked_sender& sender, const topic_partition& where, steady_time until);
  /// Whether a record that this thread appended now could overtake one that it has enqueued.
  [[nodiscard]] bool would_overtake(const accumulator::queue& to);
  [[nodiscard]] bool must_wait(std::string_view topic) const;
  /// append_admitted for a caller that cannot take an exception of the user's partitioner.
  [[nodiscard]] taken append_enqueued(const send_permit& permit, const message& record, delivery_callback& done,
                                      steady_time since, error& failure);
  /// On the strand, after each step: appends and fails what can be, and continues the deferred calls.
  void advance_waiting(bool has_delivered);
  void append_waiting(lock_type& lock);
  void expire_waiting(lock_type& lock, steady_time now);
  // The following functions need the lock.
  /// Why one more record of this topic may not wait; no error if it may.
  [[nodiscard]] error check_limit(std::string_view topic, waiting_limit limit) const;
  /// The last error of the topic, or else of the brokers or of a stalled partition; no error if there is none.
  [[nodiscard]] error last_obstacle(std::string_view topic) const;
  [[nodiscard]] error cancelled_while_waiting(const message& record) const;
  /// The line about dropped records that is due; may be empty. On the strand.
  [[nodiscard]] std::string take_drop_line(steady_time now);
  /// Gives it its turn.
  void add_waiting(const waiting_records::record_ptr& record);
  /// A record that was admitted will not be written: neither will its transaction.
  void fail_transaction(const error& why);
  /// The same, and reports that on the strand for records whose calls have returned.
  void fail_records(std::span<failed_record> records, const error& why);
  /// `is_stray`: see unreported_failures::add.
  void report_failed(std::span<failed_record> records, const error& why, bool is_stray = false);
  void fail_record(waiting_record& record, const error& why);
  void interrupt_blocked(const error& why);
  /// Fails all records that wait, and all blocked senders.
  void discard_waiting(const error& why);
  /// The lowest turn that still waits.
  [[nodiscard]] std::uint64_t oldest_turn(bool with_blocked = true) const;

  // Records with notes (producer_engine_topics.cpp)
  /// Returns the topic's queues if the record need not wait after all. Otherwise it waits, or `failure` is set.
  [[nodiscard]] const declared_topic::queue_list* add_to_waiting_run(const send_permit& permit, declared_topic& topic,
                                                                     const message& record, const record_note& note,
                                                                     error& failure);
  /// On the strand: appends the records of the run, fails them, or lets them wait on.
  void advance_run(lock_type& lock, const waiting_records::record_ptr& run);
  // The following functions need the lock.
  /// For a run that was removed from the waiting records.
  void fail_run(waiting_record& run, const error& why);
  [[nodiscard]] error run_timed_out(const waiting_record& run) const;
  void report_run(const completed_batch& failed);
  void end_run(waiting_record& run);

  // Calls with a result (producer_engine_calls.cpp)
  /// Runs the call now if it is due, otherwise on the strand. Releases the lock.
  void defer(lock_type lock, operation_id id, waiting_calls::line where, waiting_calls::call call);
  /// The same for a call that is due when no record waits any more that waits now.
  void after_waiting(lock_type lock, operation_id id, steady_time deadline, std::function<void(bool is_due)> then);
  void finish_call(operation_id id, error result);
  void finish_readiness(const completed_call& call);
  /// The last step of await_ready: waits until the producer's own metadata has the topics. Releases the lock.
  void await_routes(lock_type lock, operation_id id, std::vector<std::string> topics, steady_time deadline);
  /// With the lock.
  [[nodiscard]] bool has_route(std::string_view topic) const;
  /// After the end, no event reaches the core, so a late call is completed here.
  void post_call(operation_id id, any_event call);
  /// With the lock; see producer_config::transactions_optional. False if records were sent without a transaction.
  [[nodiscard]] bool choose_transactions();
  void on_begin_result(const error& failure);
  void on_end_result(error& failure, bool is_commit);

  struct destination {
    /// Null: the status and the failure say why not.
    accumulator::queue* queue = nullptr;
    /// How many of the records, from the first on, go to this queue.
    std::size_t count = 0;
  };
  [[nodiscard]] destination find_destination(const send_permit& permit, std::span<const message> records,
                                             steady_time since, engine_status& status, error& failure) const;
  /// For a record whose topic or partition is not known: needs_topic, or `failed` if a look-up would not help.
  [[nodiscard]] engine_status without_route(const send_permit& permit, const message& record, const topic_route* route,
                                            steady_time since, error& failure) const;
  /// The error for a missing topic or partition; no error while it may still appear.
  [[nodiscard]] error why_missing(const message& record);
  [[nodiscard]] error no_partition(const topic_route& route, const message& record, std::int32_t partition) const;
  [[nodiscard]] error why_refused(const accumulator::append_result& refused, const message& record) const;

  const producer_config config_;
  std::shared_ptr<runtime> runtime_;
  buffer_pool pool_;
  codec_workers workers_;
  accumulator records_;
  pending_calls<error> calls_;
  produce_metrics metrics_;
  letter_holds holds_;
  const std::function<void(completed_batch&)> on_result_;
  const std::shared_ptr<const log_handler> hook_log_;  // null without on_send
  const core* machine_ = nullptr;                      // for the strand, until over_

  mutable std::mutex mutex_;
  std::condition_variable changed_;
  topic_routes routes_;
  declared_topics declared_;
  std::vector<std::function<void()>> listeners_;
  unreported_failures failures_;
  error unreachable_;                      // why brokers cannot be reached; no error if they can
  std::optional<steady_time> refused_at_;  // when it became certain that waiting does not help
  waiting_records waiting_;
  const topic_partition* last_held_ = nullptr;  // for which would_overtake() was last true
  outage_watch outage_;
  drop_log drops_;
  waiting_records::record_ptr in_hand_;      // the one that the strand is trying to append, without the lock
  bool lacks_room_ = false;                  // the next of waiting_ does
  std::uint64_t place_ = room_claims::last;  // of its claim; for the strand
  std::vector<blocked_sender*> blocked_;     // oldest first
  std::uint64_t next_turn_ = 1;
  waiting_calls deferred_;
  /// The topics and deadline of each await_ready that the core has.
  std::map<operation_id, std::pair<std::vector<std::string>, steady_time>> readiness_;
  transaction_admission admission_;

  // Changed with the lock held.
  std::atomic<bool> over_{false};
  /// Set whenever waiting_, deferred_ or drops_ has something; the strand clears it.
  std::atomic<bool> has_waiting_{false};

  bool leaves_open_ = false;  // of the transaction call that the strand is completing
  std::vector<std::pair<std::shared_ptr<promised<delivery_result>>, delivery_result>>
      senders_to_wake_;  // on the strand
  /// The appended records whose callbacks have returned.
  std::atomic<std::uint64_t> reported_{0};
  /// Those of accumulator::appended_for_flush() that have their outcomes. For a failure, it changes with the lock held.
  std::atomic<std::uint64_t> completed_for_flush_{0};
  /// The unfinished tasks of report_failed(), which may outlive the engine.
  const std::shared_ptr<std::atomic<std::size_t>> posted_reports_ = std::make_shared<std::atomic<std::size_t>>(0);
  std::atomic<bool> has_listeners_{false};
  std::atomic<std::uint64_t> changes_{0};  // counts report_change()
  /// With on_send: the size of the last record for which try_send found no room; 0 once there may be room.
  std::atomic<std::size_t> refused_size_{0};
};

[[nodiscard]] inline error buffer_timed_out() {
  return {client_errc::buffer_full, "buffer.memory was exhausted for longer than max.block.ms"};
}

}  // namespace kafka::client
