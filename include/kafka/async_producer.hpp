// SPDX-License-Identifier: Apache-2.0
// The asynchronous producer; include async.hpp.
#pragma once

#include <boost/asio/any_completion_handler.hpp>
#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/async_result.hpp>
#include <boost/asio/execution_context.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/system/error_code.hpp>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <kafka/async_abi.hpp>
#include <kafka/async_tail.hpp>
#include <kafka/config.hpp>
#include <kafka/error.hpp>
#include <kafka/group.hpp>
#include <kafka/language.hpp>
#include <kafka/producer.hpp>
#include <kafka/record.hpp>

namespace kafka::client {
class admin_engine;
class consumer_engine;
class producer_engine;
class share_engine;
}  // namespace kafka::client

KAFKA_BEGIN_EXPORTS
/// Common to all operations here:
/// - After its operands, an operation takes the optional arguments that its comment shows in brackets, in that order: a
///   timeout, which is any duration that converts to std::chrono::milliseconds; a `kafka::error&`, which receives the
///   full error with its cause and must live until completion; and a completion token, by default use_awaitable. Leave
///   out any of them: they are told apart by their types. A pointer to the error, which may be nullptr, also works.
/// - A template argument changes the default token, as in `async_flush<asio::deferred_t>()`.
/// - The signature is `void(boost::system::error_code, T)`, so all completion tokens work as usual in Asio. The code is
///   in one of kafka's categories, or asio::error::operation_aborted.
/// - An operation keeps its own copy of everything else that it is given, even if it starts later (use_awaitable,
///   deferred): the caller's data may change as soon as the call has returned.
/// - The completion handler runs on its associated executor, by default the client's, and never inside the initiating
///   call.
/// - Operations can be cancelled through their cancellation slot (terminal, partial or total; async_close only by
///   terminal). A request that has not left the client by then is not sent. The exception is a record that is already
///   in a batch: it is sent anyway, and its error has the outcome `unknown`.
/// - An operation has the same default timeout as the blocking call.
/// - Destroying a client, or assigning to it, ends its operations with client_errc::closed. Destroying the executor's
///   context destroys their handlers. The context must outlive the client, unless such a handler owns the client.
/// - Several threads may use the client if several threads run its executor's context.
namespace kafka::async {

template <class Result>
using result_handler = boost::asio::any_completion_handler<void(boost::system::error_code, Result)>;
using plain_handler = boost::asio::any_completion_handler<void(boost::system::error_code)>;

template <class Token, class... Result>
concept completion_token = boost::asio::completion_token_for<Token, void(boost::system::error_code, Result...)>;

/// Distinguishes a completion token from an optional argument before it. An integer in place of a pointer is NULL.
template <class Argument, class Other>
concept other_than =
    !std::convertible_to<Argument, Other> && !(std::integral<Argument> && std::convertible_to<std::nullptr_t, Other>);

/// Consecutive records to send, such as a vector, an array or a span.
template <class Records>
concept message_range = std::convertible_to<const Records&, std::span<const message>>;

/// Where an operation stores its full error: a kafka::error, which must live until completion, or nowhere.
class failure_target {
 public:
  failure_target(error* where = nullptr) noexcept : where_(where) {}
  failure_target(error& where) noexcept : where_(&where) {}
  operator error*() const noexcept { return where_; }

 private:
  error* where_;
};

/// The record of an async_send until the operation starts. It refers to the caller's data, but a copy of it owns its
/// data: Asio copies the arguments of operations that start after the call.
class record_argument {
 public:
  explicit record_argument(const message& record KAFKA_BORROWED) noexcept : record_(&record) {}
  record_argument(const record_argument& other);
  record_argument& operator=(const record_argument&) = delete;
  ~record_argument() = default;
  [[nodiscard]] const message& get() const noexcept { return *record_; }
  /// Gives up the data that it owns, if any. What get() has returned stays valid as long as the result.
  [[nodiscard]] std::shared_ptr<const message> release() && noexcept { return std::move(owned_); }

 private:
  std::shared_ptr<const message> owned_;
  const message* record_;
};

/// The same for several records.
class records_argument {
 public:
  explicit records_argument(std::span<const message> records KAFKA_BORROWED) noexcept : records_(records) {}
  records_argument(const records_argument& other);
  records_argument& operator=(const records_argument&) = delete;
  ~records_argument() = default;
  [[nodiscard]] std::span<const message> get() const noexcept { return records_; }

 private:
  std::shared_ptr<const void> owned_;
  std::span<const message> records_;
};

// Used by the clients.

using client::omitted;
using client::timed_tail;
using client::untimed_tail;

[[nodiscard]] boost::asio::any_io_executor executor_of(const client::producer_engine& of) noexcept;
[[nodiscard]] boost::asio::any_io_executor executor_of(const client::consumer_engine& of) noexcept;
[[nodiscard]] boost::asio::any_io_executor executor_of(const client::admin_engine& of) noexcept;
[[nodiscard]] boost::asio::any_io_executor executor_of(const client::share_engine& of) noexcept;

/// Starts an operation of a client. Tokens such as asio::cancel_after ask it for the client's executor.
template <class Client, class Start>
struct initiation {
  using executor_type = boost::asio::any_io_executor;

  std::shared_ptr<Client> client;
  Start start;

  [[nodiscard]] executor_type get_executor() const noexcept { return executor_of(*client); }
  template <class Handler, class... Arguments>
  void operator()(Handler&& handler, Arguments&&... arguments) const {
    start(client, std::forward<Handler>(handler), std::forward<Arguments>(arguments)...);
  }
};

/// The operation begins with `start(client, handler, arguments...)`.
template <class... Result, class Token, class Client, class Start, class... Arguments>
auto initiate(Token&& token, const std::shared_ptr<Client>& client, Start start, Arguments&&... arguments) {
  constexpr bool fits = completion_token<Token, Result...>;
  static_assert(
      fits,
      "The last argument must be a completion token of Boost.Asio, such as asio::use_awaitable, or a function "
      "that takes a boost::system::error_code and the operation's result.");
  if constexpr (fits) {
    return boost::asio::async_initiate<Token, void(boost::system::error_code, Result...)>(
        initiation<Client, Start>{client, start}, token, std::forward<Arguments>(arguments)...);
  }
}

/// The asynchronous version of kafka::producer, with the same behaviour except that no call blocks.
///
/// Defects of g++ 12 affect coroutines that use these clients (docs/asynchronous.md lists all that are known):
/// - It miscompiles a configuration written in the same expression as `co_await asio::this_coro::executor`; the program
///   then fails with `free(): invalid pointer`. Store the executor and the configuration in named variables first.
/// - It cannot compile braced lists inside a `co_await` expression. Store the list in a named variable first.
class producer {
 public:
  using executor_type = boost::asio::any_io_executor;

  /// Throws kafka::error (invalid_config).
  KAFKA_SAME_ASIO producer(const boost::asio::any_io_executor& executor, producer_config config);
  /// Uses the executor of a context, such as boost::asio::io_context.
  template <class Context>
    requires std::convertible_to<Context&, boost::asio::execution_context&>
  producer(Context& context, producer_config config)
      : producer(boost::asio::any_io_executor(context.get_executor()), std::move(config)) {}
  /// Like the constructor, but sets `failure` and returns nothing instead of throwing.
  KAFKA_SAME_ASIO [[nodiscard]] static std::optional<producer> create(const boost::asio::any_io_executor& executor,
                                                                      producer_config config, error& failure);
  producer(producer&&) noexcept;
  producer& operator=(producer&&) noexcept;
  ~producer();

  /// The executor that was passed to the constructor.
  [[nodiscard]] executor_type get_executor() const noexcept;

  /// Appends a record if its topic is known and there is buffer space. This is the fastest way to send, because it
  /// starts no operation per record. If it returns false, wait with async_room and try again. Throws kafka::error for a
  /// record that cannot be sent, as kafka::producer::try_send does. producer_config::on_delivery or the next
  /// async_flush reports the outcome.
  [[nodiscard]] bool try_send(const message& record);
  [[nodiscard]] bool try_send(const message& record, error& failure);
  /// Returns how many records were accepted, in order.
  [[nodiscard]] std::size_t try_send(std::span<const message> records);
  [[nodiscard]] std::size_t try_send(std::span<const message> records, error& failure);
  /// The same with a callback for the outcome. It is called on the client's strand and must not block.
  [[nodiscard]] bool try_send(const message& record, delivery_callback done);
  [[nodiscard]] bool try_send(const message& record, delivery_callback done, error& failure);
  /// Completes when it is worth trying again: the topic that try_send asked for may be known now, or there is buffer
  /// space. Ends with timed_out after max_block; `failure` then says what was missing, and why. Ends with closed if the
  /// producer is closed.
  /// `async_room([error&], [token])` completes with `void(error_code)`.
  template <class... Token, class A = omitted, class B = omitted>
  auto async_room(A&& failure = {}, B&& token = {}) {
    const untimed_tail<A, B, Token...> tail(failure, token);
    return initiate(tail.token(), engine_, start_room, tail.failure());
  }

  /// Sends one record. Completes when the record is acknowledged or has failed; it waits at most max_block for the
  /// topic's metadata and for buffer space. Records of one topic are written in the order in which these operations
  /// start, whatever they wait for. Any number of them may be pending; each that waits holds a copy of its record.
  ///
  /// In an outage, the copies are limited: while they exceed buffer_memory (at least 2 MiB), further records that would
  /// have to wait fail with buffer_full, are logged, and count in records_failed. An outage means that no broker is
  /// reachable, or that for eight seconds the buffer was full without an acknowledgement or the topic was missing.
  ///
  /// If the operation is cancelled, the cause in `failure` says what the record was waiting for, and why.
  /// async_flush and async_close do not report this operation's failure, even if its token is asio::detached.
  /// `async_send(record, [error&], [token])` completes with `void(error_code, delivery)`.
  template <class... Token, class A = omitted, class B = omitted>
  auto async_send(const message& record, A&& failure = {}, B&& token = {}) {
    const untimed_tail<A, B, Token...> tail(failure, token);
    return initiate<delivery>(tail.token(), engine_, send_starter(), record_argument(record), tail.failure());
  }

  /// Sends several records, each as async_send does, and completes when just these have their outcomes. The result has
  /// one entry for each record, in the same order; a record that fails does not stop the others. The operation's error
  /// is that of the first record that failed, with the outcome not_written only if none of the records can have been
  /// written. After a cancellation, the records that were already acknowledged have their deliveries.
  /// `async_send(records, [error&], [token])` completes with `void(error_code, std::vector<delivery_result>)`.
  template <class... Token, message_range Records, class A = omitted, class B = omitted>
  auto async_send(const Records& records, A&& failure = {}, B&& token = {}) {
    const untimed_tail<A, B, Token...> tail(failure, token);
    return initiate<std::vector<delivery_result>>(tail.token(), engine_, start_send_all, records_argument(records),
                                                  tail.failure());
  }

  /// The calls for a single message also take a retained record; see kafka::producer.
  template <std::same_as<kafka::record> Record, class... Rest>
  auto async_send(const Record& kept, Rest&&... rest) {
    return async_send(client::retained_message(kept).get(), std::forward<Rest>(rest)...);
  }
  template <std::same_as<kafka::record> Record, class... Rest>
  [[nodiscard]] bool try_send(const Record& kept, Rest&&... rest) {
    return try_send(client::retained_message(kept).get(), std::forward<Rest>(rest)...);
  }
  /// The calls for several messages also take records that own their data.
  template <record_range Records, class... Rest>
  auto async_send(const Records& kept, Rest&&... rest) {
    return async_send(client::retained_messages(kept).get(), std::forward<Rest>(rest)...);
  }
  template <record_range Records, class... Rest>
  [[nodiscard]] std::size_t try_send(const Records& kept, Rest&&... rest) {
    return try_send(client::retained_messages(kept).get(), std::forward<Rest>(rest)...);
  }

  /// Sends all open batches and completes when every record sent before has been acknowledged or has failed. Reports
  /// the first failure since the last flush among records that try_send accepted without a callback. All flushes in
  /// progress report it, and later ones do not: senders that share the producer and need their own outcomes use
  /// async_send or a callback. Ends with timed_out after `timeout`.
  /// `async_flush([timeout], [error&], [token])` completes with `void(error_code)`.
  template <class... Token, class A = std::chrono::milliseconds, class B = omitted, class C = omitted>
  auto async_flush(A&& timeout = std::chrono::minutes(3), B&& failure = {}, C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail(std::chrono::minutes(3), timeout, failure, token);
    return initiate(tail.token(), engine_, start_flush, tail.timeout(), tail.failure());
  }
  /// In `async_flush({})`, the braces are the token and not a timeout of zero.
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_flush(std::nullptr_t) {
    return async_flush(Token{});
  }

  /// As kafka::producer::wait_ready.
  /// `async_wait_ready(topics, [timeout], [error&], [token])` completes with `void(error_code)`.
  template <class... Token, class A = std::chrono::milliseconds, class B = omitted, class C = omitted>
  auto async_wait_ready(std::vector<std::string> topics, A&& timeout = std::chrono::seconds(30), B&& failure = {},
                        C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail(std::chrono::seconds(30), timeout, failure, token);
    return initiate(tail.token(), engine_, start_wait_ready, std::move(topics), tail.timeout(), tail.failure());
  }

  void purge(kafka::purge what);
  [[nodiscard]] producer_metrics metrics() const;
  /// As kafka::producer::instance_id.
  /// `async_instance_id([timeout], [error&], [token])` completes with `void(error_code, uuid)`.
  template <class... Token, class A = std::chrono::milliseconds, class B = omitted, class C = omitted>
  auto async_instance_id(A&& timeout = std::chrono::seconds(30), B&& failure = {}, C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail(std::chrono::seconds(30), timeout, failure, token);
    return initiate<uuid>(tail.token(), engine_, start_instance_id, tail.timeout(), tail.failure());
  }

  /// As kafka::producer::close: delivers what was sent before, then ends the producer, so that `io_context::run` can
  /// return. Records without an outcome after `timeout` fail, and the operation ends with timed_out. A terminal
  /// cancellation ends the producer at once.
  /// `async_close([timeout], [error&], [token])` completes with `void(error_code)`.
  template <class... Token, class A = std::chrono::milliseconds, class B = omitted, class C = omitted>
  auto async_close(A&& timeout = std::chrono::minutes(3), B&& failure = {}, C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail(std::chrono::minutes(3), timeout, failure, token);
    return initiate(tail.token(), engine_, start_close, tail.timeout(), tail.failure());
  }

  /// As kafka::producer::init_transactions. Each call for transactions can be retried after it was cancelled.
  /// `async_init_transactions([timeout], [error&], [token])` completes with `void(error_code)`.
  template <class... Token, class A = std::chrono::milliseconds, class B = omitted, class C = omitted>
  auto async_init_transactions(A&& timeout = std::chrono::minutes(1), B&& failure = {}, C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail(std::chrono::minutes(1), timeout, failure, token);
    return initiate(tail.token(), engine_, start_init, tail.timeout(), tail.failure());
  }
  /// Begins a transaction.
  /// `async_begin([error&], [token])` completes with `void(error_code)`.
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_begin(failure_target failure = {}, Token&& token = {}) {
    return initiate(std::forward<Token>(token), engine_, start_begin, failure);
  }
  template <other_than<failure_target> Token>
  auto async_begin(Token&& token) {
    return initiate(std::forward<Token>(token), engine_, start_begin, nullptr);
  }
  /// Adds a group's offsets to the transaction.
  /// `async_send_offsets(offsets, group, [timeout], [error&], [token])` completes with `void(error_code)`.
  template <class... Token, class A = std::chrono::milliseconds, class B = omitted, class C = omitted>
  auto async_send_offsets(std::vector<group_offset> offsets, group_metadata group,
                          A&& timeout = std::chrono::minutes(1), B&& failure = {}, C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail(std::chrono::minutes(1), timeout, failure, token);
    return initiate(tail.token(), engine_, start_send_offsets, std::move(offsets), std::move(group), tail.timeout(),
                    tail.failure());
  }
  /// Commits the transaction. If it is cancelled and the error has the outcome not_written, the transaction is still
  /// open and can be aborted, too; with `unknown`, only another commit is accepted.
  /// `async_commit([timeout], [error&], [token])` completes with `void(error_code)`.
  template <class... Token, class A = std::chrono::milliseconds, class B = omitted, class C = omitted>
  auto async_commit(A&& timeout = std::chrono::minutes(1), B&& failure = {}, C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail(std::chrono::minutes(1), timeout, failure, token);
    return initiate(tail.token(), engine_, start_end, true, tail.timeout(), tail.failure());
  }
  /// Aborts the transaction. A cancelled abort continues.
  /// `async_abort([timeout], [error&], [token])` completes with `void(error_code)`.
  template <class... Token, class A = std::chrono::milliseconds, class B = omitted, class C = omitted>
  auto async_abort(A&& timeout = std::chrono::minutes(1), B&& failure = {}, C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail(std::chrono::minutes(1), timeout, failure, token);
    return initiate(tail.token(), engine_, start_end, false, tail.timeout(), tail.failure());
  }

 private:
  using engine_ptr = std::shared_ptr<client::producer_engine>;

  static void start_init(const engine_ptr& engine, plain_handler handler, std::chrono::milliseconds timeout,
                         error* failure);
  static void start_begin(const engine_ptr& engine, plain_handler handler, error* failure);
  static void start_send_offsets(const engine_ptr& engine, plain_handler handler, std::vector<group_offset> offsets,
                                 group_metadata group, std::chrono::milliseconds timeout, error* failure);
  static void start_end(const engine_ptr& engine, plain_handler handler, bool commit, std::chrono::milliseconds timeout,
                        error* failure);
  static void start_room(const engine_ptr& engine, plain_handler handler, error* failure);
  static void start_wait_ready(const engine_ptr& engine, plain_handler handler, std::vector<std::string> topics,
                               std::chrono::milliseconds timeout, error* failure);
  static void start_instance_id(const engine_ptr& engine, result_handler<uuid> handler,
                                std::chrono::milliseconds timeout, error* failure);
  static void start_close(const engine_ptr& engine, plain_handler handler, std::chrono::milliseconds timeout,
                          error* failure);
  static void start_send(const engine_ptr& engine, result_handler<delivery> handler, const record_argument& record,
                         error* failure);
  struct send_starter {
    void operator()(const engine_ptr& engine, result_handler<delivery> handler, const record_argument& record,
                    error* failure) const {
      start_send(engine, std::move(handler), record, failure);
    }
    /// Frees the argument's copy of the record while that is still in the processor's cache. A coroutine would keep
    /// it until the operation completes.
    void operator()(const engine_ptr& engine, result_handler<delivery> handler, record_argument&& record,
                    error* failure) const {
      const record_argument borrowed(record.get());
      const std::shared_ptr<const message> copy = std::move(record).release();
      start_send(engine, std::move(handler), borrowed, failure);
    }
  };
  static void start_send_all(const engine_ptr& engine, result_handler<std::vector<delivery_result>> handler,
                             const records_argument& records, error* failure);
  static void start_flush(const engine_ptr& engine, plain_handler handler, std::chrono::milliseconds timeout,
                          error* failure);

  friend dead_letter_topic kafka::dead_letters_to(producer& writer, std::string topic, letter_headers headers);

  engine_ptr engine_;
};

}  // namespace kafka::async
KAFKA_END_EXPORTS
