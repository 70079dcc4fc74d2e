// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include <kafka/close_guard.hpp>
#include <kafka/config.hpp>
#include <kafka/error.hpp>
#include <kafka/group.hpp>
#include <kafka/language.hpp>
#include <kafka/loop_handler.hpp>
#include <kafka/metrics.hpp>
#include <kafka/record.hpp>
#include <kafka/types.hpp>

namespace kafka::client {
class consumer_facade;
struct tool_consumer;
}  // namespace kafka::client

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// Where to start reading.
class position {
 public:
  enum class kind : std::uint8_t { oldest, newest, absolute, timestamp };

  /// The first record that the partition still has.
  static constexpr position oldest() noexcept { return {kind::oldest, 0, -1}; }
  /// The first record written after the position was looked up. With read_committed, the start of the first open
  /// transaction, if there is one.
  static constexpr position newest() noexcept { return {kind::newest, 0, -1}; }
  /// Exactly this `offset`, which must be >= 0. If it is outside the log, the fetch detects that and
  /// consumer_config::offset_reset applies. Pass the leader epoch of the preceding record if you know it: the consumer
  /// then detects that the log was truncated below this offset (KIP-320), and offset_reset applies as well.
  static constexpr position at(std::int64_t offset, std::int32_t leader_epoch = -1) noexcept {
    return {kind::absolute, offset, leader_epoch};
  }
  /// The first record with this timestamp (milliseconds since the epoch) or a later one. If there is none: newest.
  static constexpr position since(timestamp_ms timestamp) noexcept { return {kind::timestamp, timestamp, -1}; }
  /// The committed offset of the consumer's group. Without one, or without a group, consumer_config::offset_reset
  /// applies. what() returns `newest`.
  static constexpr position stored() noexcept { return {kind::newest, 1, -1}; }

  [[nodiscard]] constexpr kind what() const noexcept { return kind_; }
  [[nodiscard]] constexpr bool is_stored() const noexcept { return *this == stored(); }
  [[nodiscard]] constexpr std::int64_t value() const noexcept { return value_; }
  /// -1: unknown.
  [[nodiscard]] constexpr std::int32_t leader_epoch() const noexcept { return leader_epoch_; }

  friend constexpr bool operator==(position, position) noexcept = default;

 private:
  constexpr position(kind what, std::int64_t value, std::int32_t leader_epoch) noexcept
      : kind_(what), leader_epoch_(leader_epoch), value_(value) {}
  kind kind_;
  std::int32_t leader_epoch_;
  std::int64_t value_;
};

/// A partition and the position to start from.
struct assignment {
  std::string topic;
  std::int32_t partition = 0;
  kafka::position from = position::stored();

  friend bool operator==(const assignment&, const assignment&) = default;
};

/// The result of a lookup by timestamp.
struct offset_at_time {
  std::int64_t offset = -1;
  timestamp_ms timestamp = -1;

  friend bool operator==(const offset_at_time&, const offset_at_time&) = default;
};

/// Reads records, either from partitions that the application assigns, or as a member of the group `group_id` from the
/// partitions that the group assigns.
///
/// Only one thread may use a consumer at a time, except for wakeup(), stop() and metrics(), which any thread may call.
/// Handlers of run_parallel() may call more; see docs/callbacks.md.
///
/// The consumer owns one IO thread, which prefetches up to prefetch_bytes_max and sends heartbeats. The destructor
/// closes the consumer within five seconds and logs a failure, but calls no listener and does not commit the last poll.
/// The consumer's own callbacks (listeners, handlers, on_error, commits) may destroy it, unless it has a close_guard:
/// the call that is in progress then returns soon, without records and without an exception. On the IO thread and in a
/// handler of run_parallel(), the destructor cannot wait, so it neither commits nor leaves the group.
///
/// An overload with `error& failure` clears it, and sets it instead of throwing a kafka::error.
class consumer {
 public:
  /// Reads one topic as a member of a group. `reset` says where to start if the group has no committed offset.
  KAFKA_SAME_CONTAINERS consumer(std::string bootstrap_servers, std::string topic, std::string group,
                                 offset_reset reset = offset_reset::automatic);
  /// Starts the IO thread; connects in the background. Throws kafka::error (invalid_config) for a value out of range.
  KAFKA_SAME_CONTAINERS explicit consumer(consumer_config config);
  /// Like the constructor, but sets `failure` and returns nothing instead of throwing.
  KAFKA_SAME_CONTAINERS [[nodiscard]] static std::optional<consumer> create(consumer_config config, error& failure);
  consumer(consumer&&) noexcept;
  consumer& operator=(consumer&&) noexcept;
  ~consumer();

  /// Replaces the assigned partitions. Positions that need a lookup are resolved in the background, before the first
  /// fetch. With a group_id, partitions without a position continue at the group's committed offset. With auto_commit
  /// or in a loop, processed records are committed first, and if the assignment changes, the partitions that stay in it
  /// without a position continue where they are. Later polls return no records of other partitions. Throws kafka::error
  /// (invalid_state) while the consumer is subscribed to topics: call unsubscribe() first. An empty list is the same as
  /// unsubscribe().
  void assign(std::vector<assignment> partitions);
  /// Assigns all partitions of these topics, without a group deciding who reads them. `from` applies to each of them.
  /// Partitions that are added later, and topics that are created later, are read from the beginning; that is noticed
  /// within metadata_max_age. Everything else is as with assign().
  void assign_topics(std::vector<std::string> topics, position from = position::stored());
  /// Reads these topics as a member of the group. Replaces the previous subscription. Topics that do not exist yet may
  /// be created later. The consumer joins the group in poll. Throws kafka::error (invalid_state) without a group_id, or
  /// while the application has assigned partitions itself: call unsubscribe() first.
  void subscribe(const std::vector<std::string>& topics);
  /// Subscribes to all topics whose whole name matches `pattern`, including topics created later (noticed within
  /// metadata_max_age). Internal topics never match. With group_protocol `consumer` (brokers 4.0 or newer) the group
  /// coordinator matches the names and `pattern` is an RE2 pattern. Otherwise this client does, and it is a std::regex.
  /// Throws kafka::error (invalid_argument) for an invalid pattern; if the coordinator rejects it, poll reports
  /// invalid_regular_expression.
  void subscribe_matching(const std::string& pattern);
  /// Stops reading all assigned or subscribed partitions. The polls that follow revoke the group's partitions and then
  /// leave the group. You may call assign() right away; like a poll, that marks all returned records as processed.
  void unsubscribe() { subscribe({}); }
  /// The partitions that are read now.
  [[nodiscard]] std::vector<topic_partition> assigned() const;

  /// Commits the positions after all records returned so far: all of them count as processed, even after a `break`.
  /// Waits for the result. During a loop, it covers the records whose handler has returned. In a handler of run() or
  /// run_batches(), it also covers that handler's own record or batch. In a listener that keep_alive() calls, it leaves
  /// out the last poll.
  ///
  /// Throws kafka::error, as the other overloads do:
  /// - illegal_generation, unknown_member_id or rebalance_in_progress: the partitions were reassigned in the meantime,
  ///   and their new owners read the records again.
  /// - cancelled: wakeup() or `stop` ended the wait. The offsets may still be committed.
  /// - invalid_argument: an offset is negative, which would make the group lose its position, or a name or the metadata
  ///   is not UTF-8.
  void commit(std::chrono::milliseconds timeout = std::chrono::minutes(1), std::stop_token stop = {});
  void commit(error& failure, std::chrono::milliseconds timeout = std::chrono::minutes(1), std::stop_token stop = {});
  /// Commits this record or these records as processed, and with them all earlier records of their partitions.
  void commit(const record_view& record, std::chrono::milliseconds timeout = std::chrono::minutes(1),
              std::stop_token stop = {});
  void commit(const record_view& record, error& failure, std::chrono::milliseconds timeout = std::chrono::minutes(1),
              const std::stop_token& stop = {});
  void commit(const records& processed, std::chrono::milliseconds timeout = std::chrono::minutes(1),
              std::stop_token stop = {});
  void commit(const records& processed, error& failure, std::chrono::milliseconds timeout = std::chrono::minutes(1),
              const std::stop_token& stop = {});
  void commit(std::span<const group_offset> offsets, std::chrono::milliseconds timeout = std::chrono::minutes(1),
              std::stop_token stop = {});
  void commit(std::span<const group_offset> offsets, error& failure,
              std::chrono::milliseconds timeout = std::chrono::minutes(1), const std::stop_token& stop = {});
  /// The same for a retained record.
  template <std::same_as<kafka::record> Record>
  void commit(const Record& kept, std::chrono::milliseconds timeout = std::chrono::minutes(1),
              std::stop_token stop = {}) {
    const group_offset next[] = {{{kept.topic_to_commit(), kept.partition}, kept.offset + 1, kept.epoch_to_commit()}};
    commit(next, timeout, std::move(stop));
  }
  template <std::same_as<kafka::record> Record>
  void commit(const Record& kept, error& failure, std::chrono::milliseconds timeout = std::chrono::minutes(1),
              const std::stop_token& stop = {}) {
    const group_offset next[] = {{{kept.topic_to_commit(), kept.partition}, kept.offset + 1, kept.epoch_to_commit()}};
    commit(next, failure, timeout, stop);
  }
  /// Commits without waiting. `done`, if set, is called on the IO thread. Commits are executed in the order of the
  /// calls. After a minute, `done` gets timed_out, though the offsets may still be committed. Without `done`, a failure
  /// is reported like that of an automatic commit. Called from such a callback, it covers only processed records.
  void commit_async(std::function<void(const error& failure)> done = {});
  /// Throws kafka::error (invalid_argument) for impossible offsets.
  void commit_async(std::span<const group_offset> offsets, std::function<void(const error& failure)> done);
  template <class Offsets>
    requires std::convertible_to<const Offsets&, std::span<const group_offset>>
  void commit_async(const Offsets& offsets) {
    commit_async(offsets, nullptr);
  }
  /// The committed offsets of the group, once this consumer's earlier commits of these partitions have completed.
  /// Partitions without one are left out. Throws kafka::error.
  [[nodiscard]] std::vector<group_offset> committed(const std::vector<topic_partition>& partitions,
                                                    std::chrono::milliseconds timeout = std::chrono::minutes(1),
                                                    std::stop_token stop = {});
  [[nodiscard]] std::vector<group_offset> committed(const std::vector<topic_partition>& partitions, error& failure,
                                                    std::chrono::milliseconds timeout = std::chrono::minutes(1),
                                                    const std::stop_token& stop = {});
  /// Whether the group currently rejects this member. If a missing permission or a setting is the cause, poll reports
  /// the error once and the member keeps trying. If the rejection is final (fenced_instance_id and similar), every poll
  /// that times out reports it, until the application subscribes again.
  [[nodiscard]] bool is_refused() const;
  /// For producer::send_offsets. Reflects the rebalances that poll has reported. After a newer rebalance, the group
  /// rejects offsets sent with this metadata. Outside a loop, send_offsets rejects it while auto_commit is on.
  [[nodiscard]] kafka::group_metadata group_metadata() const;

  /// Polls, passes each record to `handler`, and commits a record only after its handler has returned. Runs until
  /// `stop` is requested or the handler throws. run() rethrows that exception, and the record is read again.
  /// With consumer_config::on_failure, it retries the record instead or writes a dead letter, while the record's
  /// partition waits and the others go on. See also consumer_config::stop_timeout.
  ///
  /// Recoverable errors, those of single partitions, and failures that lead to a retry or a dead letter go to
  /// `on_error`, or to config.log without one; other errors are thrown. Without `on_error`, run() also throws errors
  /// that someone must fix before the group accepts this consumer, such as group_authorization_failed for a missing
  /// permission. Like poll with an `error&`, run() also reports brokers that do not respond and topics that do not
  /// exist.
  ///
  /// Processed records are committed at once if the last commit is older than loop_commit_interval, and otherwise at
  /// the end of that interval. Slow processing is safe: between records, every 100 ms, run() reports its progress and
  /// applies rebalances, as keep_alive does. The consumer loses its partitions only if a single handler call takes
  /// longer than max_poll_interval.
  ///
  /// seek, pause and assign apply at once inside `handler`: it gets no more of the records that the last poll returned
  /// of these partitions. Positions set by seek are committed as well. Inside any callback, poll and the loops fail
  /// with invalid_state, or with would_deadlock on the IO thread. But while all partitions are paused, the handler may
  /// poll, which acts like keep_alive().
  void run(const loop_handler<void, const record_view&>& handler, std::stop_token stop = {},
           const std::function<void(const error& failure)>& on_error = {});
  void run(const loop_handler<void, const record_view&>& handler, error& failure, const std::stop_token& stop = {},
           const std::function<void(const error& failure)>& on_error = {});
  /// Like run(), but passes all records of a poll at once. If the handler throws, the whole batch is read again. If its
  /// iteration ends early, so are the records that it has not reached. If one call takes longer than max_poll_interval,
  /// the consumer loses its partitions and the batch is read again. After a call that took more than a quarter of
  /// max_poll_interval, batches become smaller. With consumer_config::on_failure, a failed batch is retried in halves,
  /// down to the record that fails, and only single records use up attempts. While bad records are frequent, batches
  /// are smaller. The batch's stop token is triggered by any of its partitions.
  void run_batches(const loop_handler<void, const records&>& handler, std::stop_token stop = {},
                   const std::function<void(const error& failure)>& on_error = {});
  void run_batches(const loop_handler<void, const records&>& handler, error& failure, const std::stop_token& stop = {},
                   const std::function<void(const error& failure)>& on_error = {});
  /// Like run(), but returns true once each assigned partition has been at its end, or false if it is stopped before
  /// that. It starts at the consumer's positions, so to load a table, call assign_topics with position::oldest() first.
  /// A later loop or poll continues with the next record.
  ///
  /// The handler gets all records that were written before the call, and may get later ones. With read_committed, it
  /// waits for the transactions that are open. If compaction has removed records on the way, it reads on to those that
  /// may have replaced them, so that no key is missing. Every five seconds, it logs its lag and what it waits for: as a
  /// warning, if the lag has not shrunk.
  ///
  /// It also waits for paused partitions, for records that are retried, and for the topics of assign_topics that do not
  /// exist yet. A member waits for its assignment and for the end of a rebalance. If it has no partition of one of its
  /// topics, it gives the other members 15 seconds to release some. Partitions that it gets later are not covered.
  ///
  /// Throws kafka::error (invalid_state) if nothing is assigned or subscribed to. Without `on_error`, it also throws a
  /// partition's errors that are not retriable, such as topic_authorization_failed, instead of waiting forever.
  bool catch_up(const loop_handler<void, const record_view&>& handler, std::stop_token stop = {},
                const std::function<void(const error& failure)>& on_error = {});
  bool catch_up(const loop_handler<void, const record_view&>& handler, error& failure, const std::stop_token& stop = {},
                const std::function<void(const error& failure)>& on_error = {});
  /// Like run(), but calls `handler` from this many threads at the same time. Records with the same key are processed
  /// one after the other, in order, and so are the records of a partition that have no key.
  ///
  /// The partitions take turns, and a free thread takes the earliest record whose key no other thread is busy with. A
  /// position is committed only when all records before it have been processed. The commit also lists the records that
  /// were processed after that position, so that the next owner skips them (docs/parallel-processing.md). That list has
  /// room for some hundred gaps. Once it is full, a slow or failing key holds up its whole partition, instead of
  /// causing repeats. About two thousand records per thread are read ahead at most, within prefetch_bytes_max, and each
  /// partition gets its share of that.
  ///
  /// When partitions are revoked, or run_parallel ends, the running handlers finish, and no other record of these
  /// partitions starts. Partitions that stay go on meanwhile. `on_error` and the rebalance listeners are called on the
  /// calling thread. A handler may call close(), which then follows at the end.
  void run_parallel(std::size_t threads, const loop_handler<void, const record_view&>& handler,
                    std::stop_token stop = {}, const std::function<void(const error& failure)>& on_error = {});
  void run_parallel(std::size_t threads, const loop_handler<void, const record_view&>& handler, error& failure,
                    const std::stop_token& stop = {}, const std::function<void(const error& failure)>& on_error = {});

  /// Continues reading from another position. Later polls return no record that was fetched before this call. Throws
  /// kafka::error (invalid_argument) for a partition that is not assigned, and for a negative offset. An offset refers
  /// to the topic that topic_id_of identifies. If that topic was recreated in the meantime, a poll reports
  /// topic_recreated.
  /// If a handler of run_parallel() seeks back to its record, earlier unfinished records are read again too.
  void seek(const topic_partition& partition, position to);
  void seek(const topic_partition& partition, position to, error& failure);
  /// The offset of the next record that poll will return, or that the handler of run() or run_batches() will get. In
  /// run_parallel(), of the next one that the loop reads. Empty while the position is being looked up.
  [[nodiscard]] std::optional<std::int64_t> position_of(const topic_partition& partition) const;
  /// The id of the topic that this partition is read from. If the topic is recreated, the id changes when a poll
  /// reports topic_recreated, or after a seek to a position without an offset. Zero if the partition is not assigned,
  /// or the id is not known yet; brokers before 2.8 have no ids.
  [[nodiscard]] uuid topic_id_of(const topic_partition& partition) const;

  /// Pauses and resumes partitions. Polls return no records of a paused partition; after resume they continue where
  /// they stopped. With assign_topics, you can also pause partitions that are not known yet; otherwise, partitions that
  /// are not assigned are ignored.
  void pause(const std::vector<topic_partition>& partitions);
  void resume(const std::vector<topic_partition>& partitions);

  /// Returns the records that are available, or waits up to `timeout` for the first ones. Returns none on timeout or
  /// wakeup().
  ///
  /// The records of earlier polls now count as processed, unless an iteration over them has ended early. If such
  /// records are destroyed, this poll returns those after the one at which the iteration stopped. While records exist
  /// that were not iterated to their end, no automatic commit passes them.
  ///
  /// Rethrows what a rebalance listener, on_position_moved or on_partition_end has thrown; the overloads with `failure`
  /// report it as handler_failed, or as the kafka::error that it is.
  ///
  /// Throws kafka::error: `closed` after close, or the error of a partition (no_such_offset, corrupt_batch,
  /// topic_authorization_failed, ...), which names the partition. Each error is reported once for as long as it lasts.
  /// Other partitions continue, and so does the failed one where that is possible. Problems that may resolve themselves
  /// are only logged: brokers that do not respond, missing topics and partitions, an unavailable coordinator.
  records poll(std::chrono::milliseconds timeout);
  /// As above, but sets `failure` (cleared first) instead of throwing. Also reports the problems that may resolve
  /// themselves, once for as long as they last.
  records poll(std::chrono::milliseconds timeout, error& failure);
  /// Also returns, without records, as soon as `stop` is requested.
  records poll(std::chrono::milliseconds timeout, std::stop_token stop);
  records poll(std::chrono::milliseconds timeout, std::stop_token stop, error& failure);

  /// For epoll, libuv and other event loops: a file descriptor that is readable while polls have something to return.
  /// Then call poll with a timeout of 0, once per turn of the loop. It stays readable, without a new edge, until a poll
  /// returns no records. In a group, also poll from a timer, at least every auto_commit_interval: those polls commit
  /// offsets and keep the consumer in its group. The descriptor belongs to the consumer; only wait for it. Throws
  /// kafka::error if the process is out of file descriptors. On Windows it is a socket.
  [[nodiscard]] native_descriptor descriptor();

  /// Call this during long processing. It does what `poll` does, but returns no records. It keeps the consumer in its
  /// group, and it applies rebalances: partitions may be revoked and assigned, and the listener is called inside this
  /// call. The records of the last poll do not count as processed yet. It is cheap enough to call for every record.
  /// Call it on the polling thread. Does nothing without a group, and applies no rebalances inside a listener, a
  /// commit callback or a handler of run_parallel(). Never throws: the next poll or close reports a listener's
  /// exception.
  void keep_alive();

  /// Makes the waiting poll, or the next one, return at once. Any other call that is waiting (commit, committed,
  /// offsets_for_times, beginning_offsets, end_offsets) ends with cancelled; calls that start later are not affected.
  /// close() keeps its own timeout, and run() continues until its stop token or stop() ends it. Thread-safe and
  /// async-signal-safe: a signal handler may call it through a pointer that is set after the consumer is constructed
  /// and cleared before it is destroyed.
  void wakeup() noexcept;
  /// Stops run(), run_batches(), catch_up() and run_parallel() as their stop token does. Later calls of them stop as
  /// well. Thread-safe and async-signal-safe, like wakeup().
  void stop() noexcept;

  /// The end of the partition as last reported by its leader (the high watermark): the last record's offset plus one.
  [[nodiscard]] std::optional<std::int64_t> end_offset_of(const topic_partition& partition) const;
  /// The number of offsets between position_of and the end of the partition as last reported. With read_committed the
  /// end is the start of the first open transaction. Empty while either value is unknown. Sends no request.
  [[nodiscard]] std::optional<std::int64_t> lag_of(const topic_partition& partition) const;
  /// Whether polls have returned everything up to that end. See also consumer_config::on_partition_end. If only a
  /// poll is missing for auto_commit to commit the first position, it returns false once.
  [[nodiscard]] bool is_at_end(const topic_partition& partition) const;

  /// The partitions that a topic has now. Queries a broker, and never creates the topic. Throws kafka::error
  /// (unknown_topic_or_partition, topic_authorization_failed, timed_out, cancelled).
  [[nodiscard]] std::vector<topic_partition> partitions_of(const std::string& topic,
                                                           std::chrono::milliseconds timeout = std::chrono::minutes(1),
                                                           std::stop_token stop = {});
  [[nodiscard]] std::vector<topic_partition> partitions_of(const std::string& topic, error& failure,
                                                           std::chrono::milliseconds timeout = std::chrono::minutes(1),
                                                           const std::stop_token& stop = {});

  // The next three calls query the partition leaders. The partitions need not be assigned. They throw kafka::error:
  // timed_out, cancelled (by wakeup() or `stop`), or a broker's error for a partition, which it names.

  /// The first record of each partition with this timestamp or a later one. Partitions without such a record are left
  /// out.
  [[nodiscard]] std::map<topic_partition, offset_at_time> offsets_for_times(
      const std::map<topic_partition, timestamp_ms>& times, std::chrono::milliseconds timeout = std::chrono::minutes(1),
      std::stop_token stop = {});
  [[nodiscard]] std::map<topic_partition, offset_at_time> offsets_for_times(
      const std::map<topic_partition, timestamp_ms>& times, error& failure,
      std::chrono::milliseconds timeout = std::chrono::minutes(1), const std::stop_token& stop = {});
  /// The first offset that each partition still has.
  [[nodiscard]] std::map<topic_partition, std::int64_t> beginning_offsets(
      const std::vector<topic_partition>& partitions, std::chrono::milliseconds timeout = std::chrono::minutes(1),
      std::stop_token stop = {});
  [[nodiscard]] std::map<topic_partition, std::int64_t> beginning_offsets(
      const std::vector<topic_partition>& partitions, error& failure,
      std::chrono::milliseconds timeout = std::chrono::minutes(1), const std::stop_token& stop = {});
  /// The offset after the last record. With read_committed: the start of the first open transaction, if there is one.
  [[nodiscard]] std::map<topic_partition, std::int64_t> end_offsets(
      const std::vector<topic_partition>& partitions, std::chrono::milliseconds timeout = std::chrono::minutes(1),
      std::stop_token stop = {});
  [[nodiscard]] std::map<topic_partition, std::int64_t> end_offsets(
      const std::vector<topic_partition>& partitions, error& failure,
      std::chrono::milliseconds timeout = std::chrono::minutes(1), const std::stop_token& stop = {});

  /// Counters since the consumer was created, and its current state.
  [[nodiscard]] consumer_metrics metrics() const;
  /// The id by which the cluster identifies this client's pushed metrics; see producer::instance_id.
  [[nodiscard]] uuid instance_id(std::chrono::milliseconds timeout = std::chrono::seconds(30));
  [[nodiscard]] uuid instance_id(error& failure, std::chrono::milliseconds timeout = std::chrono::seconds(30));

  /// With auto_commit, commits the records that an iteration has moved beyond, and those of earlier polls. Then leaves
  /// the group, so that other members get the partitions at once, and ends the consumer. Later calls fail with closed.
  /// Returns timed_out if the consumer could not leave the group in time; the consumer is closed anyway. A rebalance
  /// listener may call it, too. If the commit has not succeeded shortly before `timeout` expires, the consumer leaves
  /// without it, so the next owners of its partitions read some records again. Returns the error of that commit, or of
  /// a loop's last one, unless a rebalance or a deleted topic is the reason. If a listener throws, that is the error.
  /// In a handler, the current record or batch is not committed. Nor is the last poll if an exception has destroyed its
  /// records after their iteration.
  error close(std::chrono::milliseconds timeout = std::chrono::seconds(30));

 private:
  friend class close_guard;
  friend struct client::tool_consumer;
  void close_for_guard(std::chrono::milliseconds timeout, bool is_unwinding);

  std::shared_ptr<client::consumer_facade> facade_;
};

}  // namespace kafka
KAFKA_END_EXPORTS
