// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include <kafka/acquired_records.hpp>
#include <kafka/config.hpp>
#include <kafka/error.hpp>
#include <kafka/language.hpp>

namespace kafka::client {
class share_engine;
}

#pragma GCC visibility push(default)
namespace kafka {

class admin;
class producer;

/// A member of a share group (KIP-932, Kafka 4.2): each record goes to one member, which accepts, releases or rejects
/// it. An IO thread sends the decisions and renews the locks of undecided records, for max_poll_interval after they
/// were handed out.
///
/// One thread at a time may poll or run. Any thread may call everything else.
class share_consumer {
 public:
  using record_handler = std::function<void(const acquired_record& record)>;
  using error_handler = std::function<void(const error& problem)>;

  /// Subscribes to the topic.
  share_consumer(std::string bootstrap_servers, std::string topic, std::string group);
  /// Throws kafka::error (invalid_config) without a group_id, and for what only the group's own settings can do:
  /// offset_reset, read_committed. Settings about commits and rebalances have no effect.
  KAFKA_SAME_CONTAINERS explicit share_consumer(consumer_config config, decision_handler on_decided = {});
  share_consumer(share_consumer&&) noexcept = default;
  share_consumer& operator=(share_consumer&& other) noexcept;
  /// Closes, within five seconds.
  ~share_consumer();

  /// Replaces the topics, and joins the group. Throws kafka::error (invalid_argument, closed).
  void subscribe(const std::vector<std::string>& topics);
  /// Leaves the group. Records that polls have returned can still be decided. As after subscribe(), polls still return
  /// the records that were acquired at their last delivery.
  void unsubscribe() { subscribe({}); }

  /// At most poll_records_max records; none after `timeout`, wakeup() or `stop`. Nothing is fetched ahead of a poll,
  /// because each delivery uses up an attempt. Records that arrive too late for this poll, or exceed its limit, wait
  /// two seconds for further polls, or up to 20 between polls that do not wait. They are then released if that leaves
  /// two deliveries; see consumer_config::share_delivery_count_limit.
  /// Throws kafka::error if no records can come: closed, invalid_state without topics, or the group has refused this
  /// member for good.
  [[nodiscard]] acquired_records poll(std::chrono::milliseconds timeout, const std::stop_token& stop = {});
  /// Also reports failed decisions, unreadable batches, and problems that may pass, these once for as long as they
  /// last.
  [[nodiscard]] acquired_records poll(std::chrono::milliseconds timeout, error& failure,
                                      const std::stop_token& stop = {});
  /// For the next polls, such as the number of free workers; at least 1. Only with exact_records does it limit what is
  /// acquired.
  void set_poll_records_max(std::size_t count) noexcept;

  /// Waits until all decisions so far have ended. Returns those that failed since the last flush, the first 10,000
  /// ranges at most. Throws kafka::error (timed_out, cancelled, would_deadlock).
  std::vector<decided_range> flush(std::chrono::milliseconds timeout = std::chrono::minutes(1),
                                   const std::stop_token& stop = {});

  /// Calls the handler for each record until `stop` or stop(), and then waits for the decisions. Unless the handler has
  /// decided, the record is accepted if it returns. If it throws or releases the record, that is retried after a
  /// delay (acquired_record::retry) while the loop goes on. Acquires only as many records as the handler will soon
  /// need. When it stops, it releases the records that it has not started and those that wait for a retry. Only a
  /// record at its last attempt is still handled then, because a release would skip it for good.
  ///
  /// `on_error` hears of what poll(timeout, error&) reports, and of what the handler throws: a kafka::error with its
  /// code, anything else as handler_failed. Without it they are logged. Throws what poll(timeout) and `on_error` throw.
  void run(const record_handler& handler, const std::stop_token& stop = {}, const error_handler& on_error = {}) {
    run_parallel(1, handler, stop, on_error);
  }
  /// The same on 1 to 4096 threads, of which the caller's is one. Each free thread takes the next record. They call
  /// `on_error` one at a time.
  void run_parallel(std::size_t threads, const record_handler& handler, const std::stop_token& stop = {},
                    const error_handler& on_error = {});

  /// Makes the waiting poll, or the next one, return at once. Async-signal-safe.
  void wakeup() noexcept;
  /// Ends run() and run_parallel() after the records in hand, and each that starts later. Async-signal-safe.
  void stop() noexcept;

  [[nodiscard]] share_metrics metrics() const;

  /// Sends the decisions, releases all other records, and leaves the group. Returns an error if that ends a record at
  /// its last delivery which the program has not got, or which may need a dead letter. Otherwise returns the first
  /// failed decision that no call has reported yet, or timed_out. The consumer is closed anyway.
  error close(std::chrono::milliseconds timeout = std::chrono::seconds(30));

 private:
  std::shared_ptr<client::share_engine> engine_;
};

/// How often the brokers deliver a record of this share group at most. Throws kafka::error.
[[nodiscard]] int delivery_count_limit(admin& cluster, const std::string& group);

struct dead_letter_options {
  std::string topic = {};
  /// For the headers.
  std::string group = {};
  /// The attempt from which on a failure is final; at most delivery_count_limit().
  int attempts = 0;
};

/// Dead letters for brokers before 4.4, as a handler for run(). If `handler` rejects a record, or throws or releases it
/// at the last attempt, the record is written to the topic, with its own headers and those that Kafka 4.4 adds. Only
/// then is it rejected. What was thrown is passed on.
///
/// If the letter cannot be written, that error is thrown, and the record stays locked. It comes back after a growing
/// delay for another write, without a call of `handler`. The last attempt, too, is made under the lock of the one
/// before, so that the broker has a delivery left if this member ends before the letter is written. After a write
/// that blocked and failed, no letter is tried for the same time again.
///
/// `writer` must outlive the result. Throws kafka::error (invalid_argument) without a topic or attempts.
[[nodiscard]] share_consumer::record_handler with_dead_letters(producer& writer, dead_letter_options options,
                                                               share_consumer::record_handler handler);

}  // namespace kafka
#pragma GCC visibility pop
