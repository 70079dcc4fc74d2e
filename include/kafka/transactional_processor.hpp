// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include <kafka/close_guard.hpp>
#include <kafka/config.hpp>
#include <kafka/error.hpp>
#include <kafka/language.hpp>
#include <kafka/loop_handler.hpp>
#include <kafka/metrics.hpp>
#include <kafka/record.hpp>

namespace kafka::client {
class blocking_processor;
class output_sink;
}  // namespace kafka::client

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// Configuration of kafka::transactional_processor and kafka::async::transactional_processor.
struct transactional_processor_config {
  /// Needs group_id. The processor always turns read_committed on and auto_commit off, because only its transactions
  /// may commit progress. commit_first_position has an effect with `latest` and `by_duration`: a transaction of its
  /// own then commits the start position. The rebalance listener is called as usual; on_revoked after the transaction
  /// has ended.
  consumer_config consumer = {};
  /// Needs a transactional_id that only this processor uses: a later producer with the same id fences this one.
  producer_config producer = {};
  /// The topics to read.
  std::vector<std::string> topics = {};
  /// A transaction ends after this many records, or this long after its first record. The time must be less than
  /// producer.transaction_timeout. `read_committed` readers see the output later by up to this time.
  std::size_t batch_records_max = 1000;
  std::chrono::milliseconds batch_time_max = std::chrono::milliseconds(100);
};

/// Where a handler sends its output records.
class transactional_output {
 public:
  /// Copies the record. It enters the transaction when the handler has returned, and is dropped if the handler fails.
  /// Throws kafka::error if the record cannot be sent. The call of the handler then fails, even if it catches that.
  void send(const message& record);
  void send(const message& record, error& failure);
  /// The same for a record that owns its data, as in producer::send.
  template <std::same_as<kafka::record> Record, class... Rest>
  void send(const Record& kept, Rest&&... rest) {
    send(client::retained_message(kept).get(), std::forward<Rest>(rest)...);
  }

 private:
  friend class client::output_sink;
  explicit transactional_output(client::output_sink& sink) : sink_(&sink) {}
  client::output_sink* sink_;
};

/// What a processor has done so far.
struct transactional_processor_counts {
  /// Records read in committed transactions.
  std::uint64_t records = 0;
  std::uint64_t committed = 0;
  std::uint64_t aborted = 0;
};

/// Reads records as a member of a group, passes each to a handler, and writes the handler's output together with the
/// group's offsets in transactions. `read_committed` readers therefore see the output of each record exactly once,
/// whatever fails, in the order of each input partition (KIP-98, KIP-447). This does not cover other side effects of
/// the handler: they are repeated when a transaction is repeated.
///
/// Only one thread may use a processor at a time, except for stop(), counts() and metrics(). Give each processor
/// of the group its own transactional id, and keep that id across restarts: the restarted processor then immediately
/// ends the transaction that its predecessor left open. The destructor leaves the group within five seconds, without
/// calling the listener. The processor's own callbacks may destroy it: run() then aborts the open transaction and
/// returns.
class transactional_processor {
 public:
  using record_handler = std::function<void(const record_view& record, transactional_output& output)>;
  /// A record_handler, or one that also takes a std::stop_token.
  using any_handler = loop_handler<void, const record_view&, transactional_output&>;
  using error_handler = std::function<void(const error& failure)>;

  /// Connects in the background. Throws kafka::error (invalid_config).
  KAFKA_SAME_CONTAINERS explicit transactional_processor(transactional_processor_config config);
  /// Like the constructor, but sets `failure` and returns nothing instead of throwing.
  KAFKA_SAME_CONTAINERS [[nodiscard]] static std::optional<transactional_processor> create(
      transactional_processor_config config, error& failure);
  transactional_processor(transactional_processor&&) noexcept;
  transactional_processor& operator=(transactional_processor&&) noexcept;
  ~transactional_processor();

  /// Reads, processes and commits records until `stop` is requested, then commits the processed records. May be called
  /// again.
  ///
  /// If a transaction cannot be committed, it is aborted and its records are processed again. Records of partitions
  /// lost in the meantime are processed again by the new owner. Partitions are revoked only after their processed
  /// records are committed, if necessary between two records. Slow processing therefore loses partitions only if a
  /// single handler call takes longer than max_poll_interval. `on_error`, if set, receives the errors that the
  /// processor recovers from, and each error of a partition. Calls that keep failing are retried less and less often,
  /// down to once a second. A coordinator that is only slow counts as an error after ten seconds.
  ///
  /// With consumer_config::on_failure, a failed record is retried while the other partitions go on, and its dead letter
  /// is written in the transaction that commits its offset. A call that fails or is interrupted by its stop token
  /// needs no abort, unless its output has exceeded producer_config::buffer_memory and was therefore written early.
  /// No commit is made in the background while a handler runs, even after consumer_config::stop_timeout. Output for a
  /// topic that is invalid, or still missing after max_block, counts as a failure of its record. So does output that a
  /// broker rejects for its content, such as its size. To find that record, the processor repeats the aborted records
  /// and waits for the output of each.
  ///
  /// Otherwise, rethrows what the handler throws, after aborting the transaction; the next run() processes its records
  /// again. The same holds for `on_error`. Throws kafka::error:
  /// - invalid_state: one of its callbacks has called run().
  /// - producer_fenced or invalid_producer_epoch: another producer uses this transactional id now.
  /// - The group's error, if the group rejects this member.
  /// - An error that persists with a new producer.
  /// - The error of a record or a dead letter that can never be sent.
  /// - Without `on_error`: other errors that retries cannot solve, such as a missing permission. The rest is logged.
  /// - timed_out: the outcome of a transaction is still unknown 30 s after `stop` was requested, or at the consumer's
  ///   stop_timeout. Committing and aborting then still get a second each.
  void run(const any_handler& handler, std::stop_token stop = {}, const error_handler& on_error = {});
  void run(const any_handler& handler, error& failure, const std::stop_token& stop = {},
           const error_handler& on_error = {});

  /// Stops run() as its stop token does. Later calls of run() stop as well. Thread-safe and async-signal-safe, like
  /// consumer::stop.
  void stop() noexcept;

  [[nodiscard]] transactional_processor_counts counts() const noexcept;
  /// The metrics of the processor's consumer. `lag` counts from the first record that the handler has not finished.
  [[nodiscard]] consumer_metrics metrics() const;
  /// Leaves the group, so that other members get the partitions at once, and ends the processor. Returns timed_out if
  /// it could not leave in time; the processor is closed anyway. run() then throws closed. Inside a callback of run(),
  /// it stops that call as `stop` does, and the close follows at its end.
  error close(std::chrono::milliseconds timeout = std::chrono::seconds(30));

 private:
  friend class close_guard;
  void close_for_guard(std::chrono::milliseconds timeout, bool is_unwinding);

  std::shared_ptr<client::blocking_processor> loop_;
};

}  // namespace kafka
KAFKA_END_EXPORTS
