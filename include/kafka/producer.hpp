// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/close_guard.hpp>
#include <kafka/config.hpp>
#include <kafka/error.hpp>
#include <kafka/group.hpp>
#include <kafka/language.hpp>
#include <kafka/metrics.hpp>
#include <kafka/record.hpp>
#include <kafka/types.hpp>

namespace kafka::client {
class producer_engine;
class producer_facade;
struct completed_batch;
struct tool_producer;
}  // namespace kafka::client

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// Where a record was written.
struct delivery {
  std::int32_t partition = -1;
  /// -1 with acks::none, because brokers then send no response.
  std::int64_t offset = -1;
  /// The record's timestamp: set by the broker if the topic uses log-append time, otherwise the one it was sent with.
  timestamp_ms timestamp = -1;

  friend bool operator==(const delivery&, const delivery&) = default;
};

/// A delivery, or the error that prevented it. `error().outcome()` says whether the record may be in the log anyway.
class delivery_result {
 public:
  delivery_result(const kafka::delivery& delivered) : delivery_(delivered) {}
  delivery_result(kafka::error failure) : error_(std::move(failure)) {}

  [[nodiscard]] explicit operator bool() const noexcept { return !error_; }
  [[nodiscard]] const kafka::error& error() const noexcept { return error_; }
  [[nodiscard]] const kafka::delivery& delivery() const noexcept { return delivery_; }

 private:
  kafka::delivery delivery_;
  kafka::error error_;
};

/// The outcome of one batch, reported in one call instead of one per record. Borrows; valid during the call.
class delivery_batch {
 public:
  [[nodiscard]] std::string_view topic() const noexcept;
  [[nodiscard]] std::int32_t partition() const noexcept;
  /// No error: all records were acknowledged.
  [[nodiscard]] const kafka::error& error() const noexcept;
  [[nodiscard]] explicit operator bool() const noexcept { return !error(); }
  /// The offset of the first record. The other records follow without gaps. -1 if the broker did not report it.
  [[nodiscard]] std::int64_t base_offset() const noexcept;
  /// The broker's timestamp of all records if the topic uses log-append time, otherwise -1.
  [[nodiscard]] timestamp_ms log_append_time() const noexcept;
  [[nodiscard]] std::size_t count() const noexcept;
  /// message::opaque of each record, in offset order.
  [[nodiscard]] std::span<const std::uint64_t> opaques() const noexcept;
  /// The records themselves, decoded from the batch, for example to handle those that failed. Offsets start at 0. Empty
  /// if the batch cannot be decoded.
  [[nodiscard]] KAFKA_SAME_CONTAINERS records content() const;

 private:
  friend class client::producer_engine;
  explicit delivery_batch(client::completed_batch& batch) : batch_(&batch) {}
  client::completed_batch* batch_;
};

/// Pass this instead of a callback: producer_config::on_delivery or the next flush then reports the outcome.
struct detached_t {};
inline constexpr detached_t detached{};

/// Which records purge discards.
enum class purge : std::uint8_t {
  queued = 1,     ///< Records that were not sent yet. They are certainly not written.
  in_flight = 2,  ///< Records waiting for a response. Their errors have the outcome `unknown`.
  all = 3,
};

/// Called once for each record, where the client does its IO (see producer). Must not block and must not throw.
using delivery_callback = std::function<void(const delivery_result& result)>;

/// Sends records. Collects records into batches per partition, and batches into requests per broker.
///
/// Thread-safe: any number of threads may send at the same time. The producer owns one IO thread. A thread that waits
/// in a blocking send may do the IO meanwhile, including callbacks and logging, but never at the same time as the IO
/// thread. After fork() the child process may destroy the producer, but its calls fail there at once, with
/// invalid_state.
///
/// The destructor aborts an open transaction, closes the producer within 30 seconds, and logs a failure. Callbacks may
/// run until it returns. In one of those callbacks it cannot wait, so the pending records fail with
/// client_errc::closed.
class producer {
 public:
  /// Starts the IO thread; connects in the background. Throws kafka::error (invalid_config) for a value out of range.
  KAFKA_SAME_LIBRARY explicit producer(producer_config config);
  /// Like the constructor, but sets `failure` and returns nothing instead of throwing.
  KAFKA_SAME_LIBRARY [[nodiscard]] static std::optional<producer> create(producer_config config, error& failure);
  producer(producer&&) noexcept;
  producer& operator=(producer&&) noexcept;
  ~producer();

  /// Sends one record and waits for its acknowledgement: at most max_block for metadata and buffer space, then at most
  /// delivery_timeout. Throws kafka::error; its outcome() says whether the record may have been written.
  delivery send(const message& record);
  delivery send(std::string_view topic, bytes_view key, bytes_view value) {
    return send({.topic = topic, .key = key, .value = value});
  }
  /// As above, but sets `failure` (cleared first) instead of throwing.
  delivery send(const message& record, error& failure);

  /// Appends the record to its batch and returns. `done` is called once, when the record is acknowledged or has failed.
  /// Blocks for at most max_block, to wait for the metadata of a new topic or for buffer space. Throws kafka::error if
  /// the record was not accepted; `done` is then never called.
  void send(const message& record, delivery_callback done);

  /// As above, but sets `failure` (cleared first) instead of throwing.
  void send(const message& record, delivery_callback done, error& failure);

  /// The same without a callback.
  void send(const message& record, detached_t);
  template <class = void>  // so that in send(record, {}, failure), the braces are a callback
  void send(const message& record, detached_t, error& failure) {
    send(record, nullptr, failure);
  }
  /// The same for many records; faster than one call per record. Throws kafka::error at the first record that is not
  /// accepted; the records before it were accepted.
  template <class = void>  // so that send({}, detached) means one record
  void send(std::span<const message> records, detached_t) {
    error failure;
    send_all(records, failure);
    client::throw_if_set(failure);
  }
  template <class = void>
  void send(std::span<const message> records, detached_t, error& failure) {
    send_all(records, failure);
  }

  /// Never blocks: for event loops and callbacks. `done` is called once, never inside this call, also for a record that
  /// cannot be sent. A record whose topic is not known yet, or that finds the buffer full, is copied and waits for at
  /// most max_block; while more than buffer_memory of such records wait, further ones fail with
  /// client_errc::buffer_full. In a transaction, each such failure makes the commit fail. Records of one topic are
  /// written in the order of the calls. Without `done`, the next flush reports a failure.
  void enqueue(const message& record, delivery_callback done = nullptr);
  void enqueue(const message& record, detached_t);

  /// Never blocks. Returns false if there is no buffer space, or if the topic or partition is not known yet; the call
  /// then starts a metadata lookup. Throws kafka::error for a record that cannot be sent: the record is too large, the
  /// topic name is invalid, the brokers deny access to the topic, or they have reported for three seconds that the
  /// topic or partition does not exist. In that case the client looks the topic up again, so a later call may succeed.
  /// It also returns false while a record that this thread has enqueued for the partition is waiting.
  [[nodiscard]] bool try_send(const message& record, delivery_callback done = {});
  /// As above, but sets `failure` (cleared first) instead of throwing.
  [[nodiscard]] bool try_send(const message& record, delivery_callback done, error& failure);
  [[nodiscard]] bool try_send(const message& record, error& failure) { return try_send(record, nullptr, failure); }
  /// Returns how many records were accepted, in order.
  [[nodiscard]] std::size_t try_send(std::span<const message> records);
  [[nodiscard]] std::size_t try_send(std::span<const message> records, error& failure);

  /// The calls for a single message also take a retained record. It goes to its `topic`, with its key, value, headers
  /// and timestamp. record::partition says how its partition is chosen.
  template <std::same_as<kafka::record> Record, class... Rest>
  auto send(const Record& kept, Rest&&... rest) {
    return send(client::retained_message(kept).get(), std::forward<Rest>(rest)...);
  }
  template <std::same_as<kafka::record> Record, class... Rest>
  void enqueue(const Record& kept, Rest&&... rest) {
    enqueue(client::retained_message(kept).get(), std::forward<Rest>(rest)...);
  }
  template <std::same_as<kafka::record> Record, class... Rest>
  [[nodiscard]] bool try_send(const Record& kept, Rest&&... rest) {
    return try_send(client::retained_message(kept).get(), std::forward<Rest>(rest)...);
  }
  /// The calls for several messages also take records that own their data.
  template <record_range Records, class... Rest>
  void send(const Records& kept, Rest&&... rest) {
    send(client::retained_messages(kept).get(), std::forward<Rest>(rest)...);
  }
  template <record_range Records, class... Rest>
  [[nodiscard]] std::size_t try_send(const Records& kept, Rest&&... rest) {
    return try_send(client::retained_messages(kept).get(), std::forward<Rest>(rest)...);
  }

  /// Sends all open batches now and waits until every record sent before has been acknowledged or has failed. Returns
  /// timed_out if `timeout` passes first. Otherwise returns the first failure since the last flush or the end of the
  /// last transaction, counting only records sent without a callback while on_delivery is not set. Another thread's
  /// flush does not hide a failure from the thread that sent the record: its next flush or close returns it too. Never
  /// throws.
  error flush(std::chrono::milliseconds timeout = std::chrono::minutes(3));

  /// Waits until a broker responds, these topics exist, and the leader of each of their partitions responds. Asks the
  /// brokers on every call, and neither creates a topic nor writes to one. Returns no error if all of that holds, and
  /// otherwise timed_out, whose cause says what was wrong. Errors that waiting cannot resolve are returned at once,
  /// such as topic_authorization_failed and closed. So is authentication_failed if no broker has ever accepted this
  /// producer; otherwise only after security_config::rejected_login_timeout. Never throws. After a success, try_send
  /// knows these topics, until they have been unused for metadata_max_idle.
  [[nodiscard]] error wait_ready(std::vector<std::string> topics,
                                 std::chrono::milliseconds timeout = std::chrono::seconds(30));

  /// Discards records now. Their callbacks are called soon, but not inside this call, with client_errc::cancelled.
  /// Records that wait for topic metadata or buffer space count as queued; a send that is blocked for one fails.
  void purge(kafka::purge what);

  /// Flushes for at most `timeout`, then ends the producer. Records not acknowledged by then fail with
  /// client_errc::closed. When close returns, every callback has returned, unless close was called inside a callback:
  /// the producer then ends after that callback returns. An open transaction is not aborted here, so call abort()
  /// first, or its coordinator aborts it after transaction_timeout. Later calls fail with closed.
  error close(std::chrono::milliseconds timeout = std::chrono::minutes(3));

  // --- transactions (KIP-98, KIP-447, KIP-890). They need transactional_id. Only one thread may use them at a time.
  // The severity() of an error says what to do next. abortable: call abort(). fatal: create a new producer; another
  // producer uses the same transactional id, or the coordinator aborted the transaction on timeout. retriable
  // (timed_out): retry the same call; its outcome is unknown, and no other call is accepted until it is known.

  /// Call this once, before the other transaction calls. Fences older producers with the same id and waits until their
  /// transactions have ended.
  void init_transactions(std::chrono::milliseconds timeout = std::chrono::minutes(1));
  void init_transactions(error& failure, std::chrono::milliseconds timeout = std::chrono::minutes(1));
  /// Starts a transaction. Records sent after this call belong to it.
  void begin();
  void begin(error& failure);
  /// Adds the group's offsets to the transaction. Fails with invalid_argument if group_metadata::has_auto_commit is
  /// set.
  void send_offsets(std::span<const group_offset> offsets, const group_metadata& group,
                    std::chrono::milliseconds timeout = std::chrono::minutes(1));
  void send_offsets(std::span<const group_offset> offsets, const group_metadata& group, error& failure,
                    std::chrono::milliseconds timeout = std::chrono::minutes(1));
  /// Flushes, then makes all records and offsets of the transaction visible. After an error none of them are visible
  /// yet, unless its outcome() is unknown.
  void commit(std::chrono::milliseconds timeout = std::chrono::minutes(1));
  void commit(error& failure, std::chrono::milliseconds timeout = std::chrono::minutes(1));
  /// Discards queued records and aborts the transaction, so that `read_committed` readers never see what was written.
  void abort(std::chrono::milliseconds timeout = std::chrono::minutes(1));
  void abort(error& failure, std::chrono::milliseconds timeout = std::chrono::minutes(1));

  [[nodiscard]] KAFKA_SAME_CONTAINERS producer_metrics metrics() const;
  /// The id by which the cluster identifies this client's pushed metrics (KIP-714). It never changes. Waits until a
  /// broker has assigned it. Fails with invalid_state if connection_config::push_metrics is off, with
  /// unsupported_version if the brokers have no client telemetry plugin, and with timed_out.
  [[nodiscard]] uuid instance_id(std::chrono::milliseconds timeout = std::chrono::seconds(30));
  [[nodiscard]] uuid instance_id(error& failure, std::chrono::milliseconds timeout = std::chrono::seconds(30));

 private:
  friend class close_guard;
  void close_for_guard(std::chrono::milliseconds timeout, bool is_unwinding);

  friend dead_letter_topic dead_letters_to(producer& writer, std::string topic, letter_headers headers);
  friend struct client::tool_producer;
  producer(const client::tool_producer&, producer_config config);
  void send_all(std::span<const message> records, error& failure);

  std::shared_ptr<client::producer_facade> facade_;
};

}  // namespace kafka
KAFKA_END_EXPORTS
