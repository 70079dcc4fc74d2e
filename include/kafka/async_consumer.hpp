// SPDX-License-Identifier: Apache-2.0
// The asynchronous consumer; include async.hpp. async_producer.hpp describes what all operations have in common.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/async_result.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/execution_context.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/system/error_code.hpp>
#include <boost/system/system_error.hpp>
#include <boost/throw_exception.hpp>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <kafka/async_abi.hpp>
#include <kafka/async_producer.hpp>
#include <kafka/config.hpp>
#include <kafka/consumer.hpp>
#include <kafka/error.hpp>
#include <kafka/group.hpp>
#include <kafka/language.hpp>
#include <kafka/record.hpp>

namespace kafka::client {
class consumer_engine;
}

KAFKA_BEGIN_EXPORTS
namespace kafka::async {

class transactional_processor;

/// The types that async_commit can commit. Any other type in that position is an optional argument.
template <class Argument>
concept committable =
    std::convertible_to<Argument, const records&> || std::convertible_to<Argument, const record_view&> ||
    std::convertible_to<Argument, std::vector<group_offset>> || std::same_as<std::remove_cvref_t<Argument>, record>;

/// The asynchronous version of kafka::consumer, with the same behaviour except that no call blocks. Use one operation
/// or call at a time; only while an async_poll waits or a loop such as async_run is in progress may you make other
/// calls.
///
/// As a group member, the consumer joins the group with the first async_poll. It stays a member as long as polls follow
/// each other within max_poll_interval (a waiting poll counts as polling) and the executor has a free thread for
/// heartbeats. A handler that blocks the only thread of a context for longer than session_timeout loses the partitions.
/// Rebalances are applied at the start of a poll and while it waits. The rebalance listener is called on the client's
/// strand; offsets that it commits (async_commit with asio::detached) still take effect.
class consumer {
 public:
  using executor_type = boost::asio::any_io_executor;
  /// The record is valid until the coroutine ends.
  using record_handler = std::function<boost::asio::awaitable<void>(const record_view& record)>;
  /// A record_handler, or one that also takes a std::stop_token.
  using any_handler = loop_handler<boost::asio::awaitable<void>, const record_view&>;
  /// The same for async_run_batches. The records are valid until the coroutine ends.
  using batch_handler = loop_handler<boost::asio::awaitable<void>, const records&>;

  struct run_options {
    /// As in kafka::consumer::run. If it throws, the loop ends with that error, or with handler_failed.
    std::function<void(const error& failure)> on_error = {};
    /// How many handlers may be in progress at a time; at least 1. Only async_run accepts more.
    std::size_t concurrency = 1;
  };

  /// Throws kafka::error (invalid_config).
  KAFKA_SAME_ASIO consumer(const boost::asio::any_io_executor& executor, consumer_config config);
  /// Uses the executor of a context, such as boost::asio::io_context.
  template <class Context>
    requires std::convertible_to<Context&, boost::asio::execution_context&>
  consumer(Context& context, consumer_config config)
      : consumer(boost::asio::any_io_executor(context.get_executor()), std::move(config)) {}
  /// Decompresses batches ahead of the polls on `unpack_on`, for example a thread pool. Replaces config.unpack_on.
  /// Without either, polls decompress them on the client's strand. The pool may be a separate one. It must outlive the
  /// consumer, unless no more polls follow.
  KAFKA_SAME_ASIO consumer(const boost::asio::any_io_executor& executor, consumer_config config,
                           const boost::asio::any_io_executor& unpack_on);
  /// Like the constructor, but sets `failure` and returns nothing instead of throwing.
  KAFKA_SAME_ASIO [[nodiscard]] static std::optional<consumer> create(const boost::asio::any_io_executor& executor,
                                                                      consumer_config config, error& failure);
  consumer(consumer&&) noexcept;
  consumer& operator=(consumer&&) noexcept;
  ~consumer();

  /// The executor that was passed to the constructor.
  [[nodiscard]] executor_type get_executor() const noexcept;

  /// Throws kafka::error (invalid_state) while the consumer is subscribed to topics.
  void assign(std::vector<assignment> partitions);
  /// All partitions of these topics; see kafka::consumer.
  void assign_topics(std::vector<std::string> topics, position from = position::stored());
  /// Throws kafka::error (invalid_state) without a group_id, or while the application has assigned partitions itself.
  void subscribe(const std::vector<std::string>& topics);
  /// All topics whose whole names match; see kafka::consumer.
  void subscribe_matching(const std::string& pattern);
  void unsubscribe() { subscribe({}); }
  [[nodiscard]] std::vector<topic_partition> assigned() const;
  [[nodiscard]] bool is_refused() const;
  [[nodiscard]] kafka::group_metadata group_metadata() const;

  void seek(const topic_partition& partition, position to);
  void seek(const topic_partition& partition, position to, error& failure);
  [[nodiscard]] std::optional<std::int64_t> position_of(const topic_partition& partition) const;
  /// As kafka::consumer::topic_id_of.
  [[nodiscard]] uuid topic_id_of(const topic_partition& partition) const;
  [[nodiscard]] std::optional<std::int64_t> end_offset_of(const topic_partition& partition) const;
  [[nodiscard]] std::optional<std::int64_t> lag_of(const topic_partition& partition) const;
  [[nodiscard]] bool is_at_end(const topic_partition& partition) const;
  /// Any thread may call this.
  [[nodiscard]] consumer_metrics metrics() const;
  /// As kafka::consumer::instance_id.
  /// `async_instance_id([timeout], [error&], [token])` completes with `void(error_code, uuid)`.
  template <class... Token, class A = std::chrono::milliseconds, class B = omitted, class C = omitted>
  auto async_instance_id(A&& timeout = std::chrono::seconds(30), B&& failure = {}, C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail(std::chrono::seconds(30), timeout, failure, token);
    return initiate<uuid>(tail.token(), engine_, start_instance_id, tail.timeout(), tail.failure());
  }
  void pause(const std::vector<topic_partition>& partitions);
  void resume(const std::vector<topic_partition>& partitions);
  /// Call this between records during long processing. It does what a poll does for the group, but returns no records.
  void keep_alive();

  /// Completes with the next records, however long that takes, or without records after `timeout` or wakeup(). Only one
  /// poll may be pending: a second one fails with invalid_state, unless the first was cancelled or woken. Records count
  /// as returned when the handler is called, so cancelling loses none, and seek and pause apply until then. With
  /// `failure`, it also reports problems that may resolve themselves, such as brokers that do not respond: once for as
  /// long as they last.
  /// `async_poll([timeout], [error&], [token])` completes with `void(error_code, records)`.
  template <class... Token, class A = std::chrono::milliseconds, class B = omitted, class C = omitted>
  auto async_poll(A&& timeout = (std::chrono::milliseconds::max)(), B&& failure = {}, C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail((std::chrono::milliseconds::max)(), timeout, failure, token);
    return initiate<records>(tail.token(), engine_, start_poll, tail.timeout(), tail.failure());
  }
  /// Makes the waiting poll, or the next one, complete at once without records, so that a poll loop can exit cleanly.
  /// Thread-safe, but not async-signal-safe; wait for signals with boost::asio::signal_set.
  void wakeup();

  /// The loop of kafka::consumer::run for a coroutine, with the same rules for commits, rebalances, seeks and errors.
  /// By default, it awaits `handler` for one record at a time. The handler, `on_error` and the rebalance listener run
  /// on one strand of the client's executor. It fails with invalid_state while a poll or another loop is pending, and
  /// so do they. Outside that strand, keep_alive and an async_commit without offsets have no effect meanwhile.
  ///
  /// Completes after the handler has ended and the last commit has started; async_close waits for that commit. It ends
  /// without an error after stop(), with operation_aborted if it was cancelled, and with closed if the consumer was
  /// closed or destroyed. If the handler throws, it ends with that kafka::error or with handler_failed, and the record
  /// is read again. Like stop(), partial and total cancellation let the handler finish its record. Terminal
  /// cancellation, destroying the consumer, and closing it from outside the loop cancel the handler, whose record is
  /// then read again even if it returns. With the default token, the exception's text has the cause: the record, and
  /// what the handler threw. consumer_config::on_failure applies as in kafka::consumer::run. However the loop ends,
  /// handlers that are still running at consumer_config::stop_timeout are cancelled, which does not change the result.
  ///
  /// With a concurrency above 1, it is the loop of kafka::consumer::run_parallel, without threads. Up to that many
  /// handlers are in progress on the strand, in the order that consumer_config::processing_order asks for. A commit
  /// never passes an unfinished record, not even an async_commit without offsets, and lists the finished records after
  /// it, which the next owner skips. A slow or failing key delays no other until that list is full, or the records that
  /// wait fill their partition's share of the room for reading ahead. It then holds up its partition.
  /// - After stop(), a partial or total cancellation, or an exception, the running handlers finish, and no other
  ///   starts. The first exception is the result.
  /// - A terminal cancellation and the destructor cancel all handlers, and start no more. So does async_close, which
  ///   does not wait for them, and spares a handler that calls it. The loop completes when all have ended.
  /// - Revoked partitions are finished as after stop(), and committed before the listener is called. Lost ones start no
  ///   more records. Either way, the rebalance waits for their handlers, while the partitions that stay go on.
  /// - After seek or pause, no earlier record of the partition starts. Running handlers go on, and still block their
  ///   keys. If a handler seeks back to its record, earlier unfinished records are read again too. Any other seek drops
  ///   the unfinished records before its target.
  /// - A handler that never returns blocks its key and its partition's committed offset, and appears in
  ///   consumer_metrics::slow_handlers. The consumer stays in its group. A rebalance goes on without the handler after
  ///   two thirds of max_poll_interval, but stop() waits for it, unless stop_timeout is set.
  ///
  /// `async_run([options or concurrency], handler, [error&], [token])` completes with `void(error_code)`.
  template <class... Token, class A = omitted, class B = omitted>
  auto async_run(run_options options, any_handler handler, A&& failure = {}, B&& token = {}) {
    const untimed_tail<A, B, Token...> tail(failure, token);
    return run<>(engine_, start_run, std::move(options), std::move(handler), tail.failure(), tail.token());
  }
  template <std::convertible_to<any_handler> Handler, class... Rest>
  auto async_run(Handler&& handler, Rest&&... rest) {
    return async_run(run_options(), std::forward<Handler>(handler), std::forward<Rest>(rest)...);
  }
  // `Count` is deduced, so that `{}` in its place still means run_options.
  template <std::integral Count, class... Rest>
  auto async_run(Count concurrency, any_handler handler, Rest&&... rest) {
    run_options options;
    options.concurrency = concurrency > 0 ? static_cast<std::size_t>(concurrency) : 0;
    return async_run(std::move(options), std::move(handler), std::forward<Rest>(rest)...);
  }
  /// Like async_run, but awaits `handler` for one batch at a time, with the rules of kafka::consumer::run_batches.
  /// `async_run_batches([options], handler, [error&], [token])` completes with `void(error_code)`.
  template <class... Token, class A = omitted, class B = omitted>
  auto async_run_batches(run_options options, batch_handler handler, A&& failure = {}, B&& token = {}) {
    const untimed_tail<A, B, Token...> tail(failure, token);
    return run<>(engine_, start_run_batches, std::move(options), std::move(handler), tail.failure(), tail.token());
  }
  template <std::convertible_to<batch_handler> Handler, class... Rest>
  auto async_run_batches(Handler&& handler, Rest&&... rest) {
    return async_run_batches(run_options(), std::forward<Handler>(handler), std::forward<Rest>(rest)...);
  }
  /// Like async_run, but ends as kafka::consumer::catch_up does. The result is true if each assigned partition has been
  /// at its end, and false after stop() or with an error.
  /// `async_catch_up([options], handler, [error&], [token])` completes with `void(error_code, bool)`.
  template <class... Token, class A = omitted, class B = omitted>
  auto async_catch_up(run_options options, any_handler handler, A&& failure = {}, B&& token = {}) {
    const untimed_tail<A, B, Token...> tail(failure, token);
    return run<bool>(engine_, start_catch_up, std::move(options), std::move(handler), tail.failure(), tail.token());
  }
  template <std::convertible_to<any_handler> Handler, class... Rest>
  auto async_catch_up(Handler&& handler, Rest&&... rest) {
    return async_catch_up(run_options(), std::forward<Handler>(handler), std::forward<Rest>(rest)...);
  }
  /// Stops these loops once the records in progress are finished. Later calls of them stop as well. Thread-safe, but
  /// not async-signal-safe.
  void stop();

  /// Commits for the group: the positions after all records returned so far, or after the given records or record, or
  /// the given offsets. The call itself determines the positions; later polls do not change them. Commits are executed
  /// in the order of the calls. Ends with timed_out after a minute, or after the timeout that follows the offsets. A
  /// commit that timed out, or that was cancelled after its request was sent, may still be executed.
  /// `async_commit([records, record or offsets], [timeout], [error&], [token])` completes with `void(error_code)`.
  template <class... Token, class A = std::chrono::milliseconds, class B = omitted, class C = omitted>
    requires(!committable<A>)
  auto async_commit(A&& timeout = std::chrono::minutes(1), B&& failure = {}, C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail(std::chrono::minutes(1), timeout, failure, token);
    return initiate(tail.token(), engine_, start_commit, positions(), false, tail.timeout(), tail.failure());
  }
  template <class... Token, class A = omitted, class B = omitted, class C = omitted>
  auto async_commit(const records& processed, A&& timeout = {}, B&& failure = {}, C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail(std::chrono::minutes(1), timeout, failure, token);
    return initiate(tail.token(), engine_, start_commit, ends_of(processed), true, tail.timeout(), tail.failure());
  }
  template <class... Token, class A = omitted, class B = omitted, class C = omitted>
  auto async_commit(const record_view& processed, A&& timeout = {}, B&& failure = {}, C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail(std::chrono::minutes(1), timeout, failure, token);
    return initiate(tail.token(), engine_, start_commit, end_of(processed), true, tail.timeout(), tail.failure());
  }
  template <class... Token, class A = omitted, class B = omitted, class C = omitted>
  auto async_commit(std::vector<group_offset> offsets, A&& timeout = {}, B&& failure = {}, C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail(std::chrono::minutes(1), timeout, failure, token);
    return initiate(tail.token(), engine_, start_commit, std::move(offsets), true, tail.timeout(), tail.failure());
  }
  template <std::same_as<kafka::record> Record, class... Rest>
  auto async_commit(const Record& kept, Rest&&... rest) {
    return async_commit(std::vector<group_offset>{{kept.to_topic_partition(), kept.offset + 1, kept.epoch_to_commit()}},
                        std::forward<Rest>(rest)...);
  }

  /// The committed offsets of the group. Partitions without one are left out. Ends with timed_out after a minute, or
  /// after `timeout`.
  /// `async_committed(partitions, [timeout], [error&], [token])` completes with
  /// `void(error_code, std::vector<group_offset>)`.
  template <class... Token, class A = omitted, class B = omitted, class C = omitted>
  auto async_committed(std::vector<topic_partition> partitions, A&& timeout = {}, B&& failure = {}, C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail(std::chrono::minutes(1), timeout, failure, token);
    return initiate<std::vector<group_offset>>(tail.token(), engine_, start_committed, std::move(partitions),
                                               tail.timeout(), tail.failure());
  }

  /// The partitions that a topic has now. See kafka::consumer.
  /// `async_partitions_of(topic, [timeout], [error&], [token])` completes with
  /// `void(error_code, std::vector<topic_partition>)`.
  template <class... Token, class A = std::chrono::milliseconds, class B = omitted, class C = omitted>
  auto async_partitions_of(std::string topic, A&& timeout = std::chrono::minutes(1), B&& failure = {}, C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail(std::chrono::minutes(1), timeout, failure, token);
    return initiate<std::vector<topic_partition>>(tail.token(), engine_, start_partitions_of, std::move(topic),
                                                  tail.timeout(), tail.failure());
  }

  /// Queries the partition leaders; the partitions need not be assigned. See kafka::consumer. It ends with timed_out,
  /// or with a broker's error for one of the partitions; the result then has the other partitions, for handlers that
  /// take both.
  /// `async_offsets_for_times(times, [timeout], [error&], [token])` completes with
  /// `void(error_code, std::map<topic_partition, offset_at_time>)`.
  template <class... Token, class A = std::chrono::milliseconds, class B = omitted, class C = omitted>
  auto async_offsets_for_times(std::map<topic_partition, timestamp_ms> times, A&& timeout = std::chrono::minutes(1),
                               B&& failure = {}, C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail(std::chrono::minutes(1), timeout, failure, token);
    return initiate<std::map<topic_partition, offset_at_time>>(tail.token(), engine_, start_offsets_for_times,
                                                               std::move(times), tail.timeout(), tail.failure());
  }
  /// As kafka::consumer::beginning_offsets. It fails as async_offsets_for_times does.
  /// `async_beginning_offsets(partitions, [timeout], [error&], [token])` completes with
  /// `void(error_code, std::map<topic_partition, std::int64_t>)`.
  template <class... Token, class A = std::chrono::milliseconds, class B = omitted, class C = omitted>
  auto async_beginning_offsets(std::vector<topic_partition> partitions, A&& timeout = std::chrono::minutes(1),
                               B&& failure = {}, C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail(std::chrono::minutes(1), timeout, failure, token);
    return initiate<std::map<topic_partition, std::int64_t>>(tail.token(), engine_, start_offsets_at,
                                                             std::move(partitions), position::oldest(), tail.timeout(),
                                                             tail.failure());
  }
  /// As kafka::consumer::end_offsets. It fails as async_offsets_for_times does.
  /// `async_end_offsets(partitions, [timeout], [error&], [token])` completes with
  /// `void(error_code, std::map<topic_partition, std::int64_t>)`.
  template <class... Token, class A = std::chrono::milliseconds, class B = omitted, class C = omitted>
  auto async_end_offsets(std::vector<topic_partition> partitions, A&& timeout = std::chrono::minutes(1),
                         B&& failure = {}, C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail(std::chrono::minutes(1), timeout, failure, token);
    return initiate<std::map<topic_partition, std::int64_t>>(tail.token(), engine_, start_offsets_at,
                                                             std::move(partitions), position::newest(), tail.timeout(),
                                                             tail.failure());
  }

  /// As kafka::consumer::close: the records that an iteration has moved beyond count as processed. Ends with timed_out
  /// if the consumer could not leave the group in time. A waiting poll ends with closed. A terminal cancellation ends
  /// the consumer at once, as its destructor does. A failure of the last commit is reported as by
  /// kafka::consumer::close.
  /// `async_close([timeout], [error&], [token])` completes with `void(error_code)`.
  template <class... Token, class A = std::chrono::milliseconds, class B = omitted, class C = omitted>
  auto async_close(A&& timeout = std::chrono::seconds(30), B&& failure = {}, C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail(std::chrono::seconds(30), timeout, failure, token);
    return initiate(tail.token(), engine_, start_close, tail.timeout(), tail.failure());
  }

 private:
  using engine_ptr = std::shared_ptr<client::consumer_engine>;
  friend class transactional_processor;
  explicit consumer(engine_ptr engine) noexcept : engine_(std::move(engine)) {}

  /// Starts a loop, which has at most one `Result`.
  template <class... Result, class Engine, class Start, class Handler, class Token>
  static auto run(const std::shared_ptr<Engine>& engine, Start start, run_options options, Handler handler,
                  error* failure, Token&& token) {
    if constexpr (std::same_as<std::remove_cvref_t<Token>, boost::asio::use_awaitable_t<>>) {
      return await_run<Result...>(engine, start, std::move(options), std::move(handler), failure);
    } else {
      return initiate<Result...>(std::forward<Token>(token), engine, start, std::move(options), std::move(handler),
                                 failure);
    }
  }
  /// Asio's own exception would have only the code.
  template <class Result = void, class Engine, class Start, class Handler>
  static boost::asio::awaitable<Result> await_run(std::shared_ptr<Engine> engine, Start start, run_options options,
                                                  Handler handler, error* failure) {
    error own;
    error* const why = failure ? failure : &own;
    boost::system::error_code code;
    auto token = boost::asio::redirect_error(boost::asio::use_awaitable, code);
    if constexpr (std::is_void_v<Result>) {
      auto loop = initiate(std::move(token), engine, start, std::move(options), std::move(handler), why);
      co_await std::move(loop);
      throw_if_failed(code, *why);
    } else {
      auto loop = initiate<Result>(std::move(token), engine, start, std::move(options), std::move(handler), why);
      const Result result = co_await std::move(loop);
      throw_if_failed(code, *why);
      co_return result;
    }
  }
  static void throw_if_failed(const boost::system::error_code& code, const error& why) {
    if (code) boost::throw_exception(boost::system::system_error(code, why.cause()));
  }
  [[nodiscard]] std::vector<group_offset> positions() const;
  [[nodiscard]] static std::vector<group_offset> ends_of(const records& processed);
  [[nodiscard]] static std::vector<group_offset> end_of(const record_view& processed);
  static void start_poll(const engine_ptr& engine, result_handler<records> handler, std::chrono::milliseconds timeout,
                         error* failure);
  static void start_run(const engine_ptr& engine, plain_handler done, run_options options, any_handler handler,
                        error* failure);
  static void start_run_batches(const engine_ptr& engine, plain_handler done, run_options options,
                                batch_handler handler, error* failure);
  static void start_catch_up(const engine_ptr& engine, result_handler<bool> done, run_options options,
                             any_handler handler, error* failure);
  /// `are_chosen`: the application has named the offsets.
  static void start_commit(const engine_ptr& engine, plain_handler handler, const std::vector<group_offset>& offsets,
                           bool are_chosen, std::chrono::milliseconds timeout, error* failure);
  static void start_committed(const engine_ptr& engine, result_handler<std::vector<group_offset>> handler,
                              const std::vector<topic_partition>& partitions, std::chrono::milliseconds timeout,
                              error* failure);
  static void start_partitions_of(const engine_ptr& engine, result_handler<std::vector<topic_partition>> handler,
                                  const std::string& topic, std::chrono::milliseconds timeout, error* failure);
  static void start_offsets_for_times(const engine_ptr& engine,
                                      result_handler<std::map<topic_partition, offset_at_time>> handler,
                                      const std::map<topic_partition, timestamp_ms>& times,
                                      std::chrono::milliseconds timeout, error* failure);
  static void start_offsets_at(const engine_ptr& engine,
                               result_handler<std::map<topic_partition, std::int64_t>> handler,
                               const std::vector<topic_partition>& partitions, position which,
                               std::chrono::milliseconds timeout, error* failure);
  static void start_instance_id(const engine_ptr& engine, result_handler<uuid> handler,
                                std::chrono::milliseconds timeout, error* failure);
  static void start_close(const engine_ptr& engine, plain_handler handler, std::chrono::milliseconds timeout,
                          error* failure);

  engine_ptr engine_;
};

}  // namespace kafka::async
KAFKA_END_EXPORTS
