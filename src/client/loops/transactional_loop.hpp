// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <exception>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include <kafka/consumer.hpp>
#include <kafka/producer.hpp>
#include <kafka/transactional_processor.hpp>

#include "base/backoff.hpp"
#include "base/process.hpp"
#include "base/time.hpp"
#include "client/loops/blocking_clients.hpp"
#include "client/loops/retry_series.hpp"
#include "client/progress/loop_options.hpp"

namespace kafka::client {

class consumer_engine;
class loop_control;
class current_poll;
struct record_chunk;

/// The loop behind transactional_processor. Everything except counts() and metrics() runs on the thread that calls
/// run(). That includes the group's changes, which consumer::poll applies.
class transactional_loop : public std::enable_shared_from_this<transactional_loop> {
 public:
  /// What the user holds. When he lets go inside a callback of run() or close(), that call goes on with the loop alive,
  /// and ends soon.
  [[nodiscard]] static std::shared_ptr<transactional_loop> make(transactional_processor_config config,
                                                                blocking_clients clients);

  /// Positions are stored again after `store_again` even if they have not changed, because brokers forget offsets that
  /// are not stored for offsets.retention.minutes.
  transactional_loop(transactional_processor_config config, blocking_clients clients,
                     std::chrono::milliseconds store_again = std::chrono::hours(1));
  transactional_loop(const transactional_loop&) = delete;
  transactional_loop& operator=(const transactional_loop&) = delete;
  /// Aborts an open transaction and leaves the group, within close_guard::default_timeout.
  ~transactional_loop();

  void run(const transactional_processor::any_handler& handler, loop_options options);
  void send(const message& record);
  [[nodiscard]] transactional_processor_counts counts() const noexcept;
  [[nodiscard]] consumer_metrics metrics() const;
  error close(std::chrono::milliseconds timeout);
  [[nodiscard]] consumer_engine& engine() const noexcept;

  const process_origin origin;

 private:
  using clock = std::chrono::steady_clock;

  /// Thrown to end run() when the user has destroyed the processor inside it.
  struct abandoned {};
  void check_abandoned() const {
    if (is_abandoned_) throw abandoned();
  }
  /// Also throws `to_throw_`. Only for places where run() may end.
  void check_callbacks() const;
  [[nodiscard]] bool must_stop() const noexcept;
  /// The body of run(). If it throws, no transaction is open any more.
  void run_rounds(const transactional_processor::any_handler& handler);

  void on_revoked(const std::vector<topic_partition>& partitions);
  void on_lost(const std::vector<topic_partition>& partitions);
  void forget(const std::vector<topic_partition>& partitions);
  /// Offsets of a topic that was recreated are neither stored for the new one nor read again there. What was made of
  /// its records stays in the transaction.
  void forget_replaced();

  /// One round: makes the producer ready, polls, handles the records, and ends the transaction if that is due.
  void round(const transactional_processor::any_handler& handler);
  void make_ready();
  /// Whether to try again after the login of a new producer was rejected.
  [[nodiscard]] bool retries_login();
  void read(const transactional_processor::any_handler& handler);
  [[nodiscard]] std::vector<record_chunk> poll(error& failure);
  void work_on(const transactional_processor::any_handler& handler);
  /// For use between two records. Reports to the group that this member polls, and applies the
  /// group's changes. Before partitions are revoked, the transaction is committed with the positions of the records
  /// handled so far. False: the transaction was aborted because of a change, and the records of the poll are read
  /// again.
  bool keep_alive();
  /// False: the transaction was aborted, and the records of the poll are read again.
  bool handle(const transactional_processor::any_handler& handler, const record_view& record);
  /// The same for the record's dead letter, in place of its handler.
  bool write_letter(record& letter);
  [[nodiscard]] bool is_suspect(const record_view& record);
  /// With `checks_output_`: waits for what was sent for the current record, and returns its first failure.
  [[nodiscard]] error await_output();
  [[nodiscard]] bool begin();
  [[nodiscard]] bool is_due() const;
  [[nodiscard]] bool must_store_again() const { return clock::now() >= store_again_at_; }
  [[nodiscard]] std::chrono::milliseconds poll_timeout() const;

  /// Commits. If that fails, aborts and goes back. `all_handled`: no record of the last poll waits.
  bool end(bool all_handled);
  /// The same for first positions, in a transaction of their own, so that they outlast a failure of the first records.
  bool commit_first_positions();
  [[nodiscard]] bool commit(std::vector<group_offset>& stored);
  [[nodiscard]] std::vector<group_offset> positions() const;
  /// Removes the offsets of deleted partitions from `stored`, and fails if the transaction has records of these.
  error send_offsets(std::vector<group_offset>& stored);
  /// Includes those of recreated topics. Asks a broker; without its response, a partition does not count as deleted.
  [[nodiscard]] std::set<topic_partition> deleted_among(const std::vector<group_offset>& offsets);
  /// Aborts a transaction that failed with `why`; its records are read again.
  void give_up(const error& why);
  void go_back();
  void replace_producer();
  /// After a producer has failed for good, the stored positions show whether its last transaction was committed. This
  /// looks them up. False: not known yet.
  bool ask_where_to_go_on();

  /// Repeats a call while its outcome is unknown, but not for longer than `after_stop` after a stop was requested.
  template <class Call>
  error insist(std::chrono::seconds after_stop, Call call);
  /// Counts the failure towards a stall, and logs it if there is no on_error.
  void note_retry(const error& failure);
  /// Also passes it to on_error.
  void report(const error& failure);
  /// The same for an attempt that is repeated. Its timeout is only the loop's own, so on_error gets it only if a
  /// connection has failed, a broker has rejected a request after the start, or the loop has made no progress for long.
  void report_attempt(const error& failure);
  /// Keeps an exception of on_error for check_callbacks(), so that it interrupts no change of state.
  void call_on_error(const error& failure);
  void pause();

  const transactional_processor_config config_;
  const blocking_clients clients_;
  std::optional<producer> producer_;
  std::unique_ptr<blocking_consumer> consumer_;
  bool initialized_ = false;   // producer_ has ended what its predecessor left open
  bool ready_ = false;         // and the consumer is at the stored positions
  bool was_accepted_ = false;  // an earlier producer was initialized
  std::optional<clock::time_point> rejected_since_;
  bool closed_ = false;
  bool is_abandoned_ = false;

  bool open_ = false;
  clock::time_point opened_at_{};
  std::size_t handled_count_ = 0;
  /// How many records a transaction takes. After the handler threw, only those before its record: otherwise a handler
  /// that fails now and then might never finish one.
  std::size_t records_max_;
  /// The offset from which each partition is read again if the transaction is aborted.
  std::map<topic_partition, group_offset> restart_;
  /// The partitions of which the transaction has handled records.
  std::set<topic_partition> done_;
  /// The one of the last record, unless `done_` is empty.
  const topic_partition* last_done_ = nullptr;
  /// The dead letters in the transaction.
  std::size_t letters_ = 0;
  /// Whether the running handler has sent output. If it fails then, only an abort takes that back.
  bool has_sent_ = false;
  /// The transaction has reached a record that has failed before. It is committed before the next handler's output, so
  /// that failures never undo each other's attempts, nor the same records again and again.
  bool has_retry_ = false;
  /// With a failure policy: where the records end of a transaction whose output a broker has rejected. The error does
  /// not tell which of them is the cause.
  std::map<topic_partition, std::int64_t> suspects_;
  /// Set if the current record is a suspect or has failed before. Its output is then awaited before it counts as
  /// processed, so that the policy gets a rejection.
  bool checks_output_ = false;
  /// The transaction has output that was not awaited. It is committed before any that is, because its rejection would
  /// fail that too.
  bool has_unchecked_output_ = false;
  /// First positions that were taken from the engine, until they are committed.
  std::map<topic_partition, group_offset> first_;
  /// An input topic was recreated since the transaction began.
  bool spans_recreation_ = false;
  /// The error of a send since the transaction began.
  error send_failure_;
  /// Why the producer has failed for good.
  error fatal_;
  bool replaced_ = false;   // and nothing was committed since
  bool went_back_ = false;  // in this round: the records of the poll are read again
  /// The records of the last poll are being handled, and some of them wait.
  bool in_the_middle_ = false;
  current_poll* in_hand_ = nullptr;  // null outside run()
  loop_control* control_ = nullptr;  // the same
  const std::chrono::milliseconds store_again_;
  clock::time_point store_again_at_;
  unsigned failures_ = 0;  // transactions that failed since the last one that was committed
  retry_series retries_;
  random_source random_;

  /// Of the latest run(). Its on_error is empty after that has returned.
  loop_options options_;
  std::optional<clock::time_point> stopped_at_;
  /// What on_error has thrown; without on_error, a permanent error.
  std::exception_ptr to_throw_;
  /// The timeout of a close() that a callback has called. It follows at the end of run().
  std::optional<std::chrono::milliseconds> close_then_;

  std::atomic<std::uint64_t> records_{0};
  std::atomic<std::uint64_t> committed_{0};
  std::atomic<std::uint64_t> aborted_{0};
};

}  // namespace kafka::client
