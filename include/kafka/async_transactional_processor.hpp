// SPDX-License-Identifier: Apache-2.0
// The asynchronous transactional processor; include async.hpp. async_producer.hpp describes what all operations have in
// common.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/execution_context.hpp>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include <kafka/async_abi.hpp>
#include <kafka/async_consumer.hpp>
#include <kafka/async_producer.hpp>
#include <kafka/error.hpp>
#include <kafka/language.hpp>
#include <kafka/loop_handler.hpp>
#include <kafka/metrics.hpp>
#include <kafka/record.hpp>
#include <kafka/transactional_processor.hpp>

namespace kafka::client {
class processor_session;
}

KAFKA_BEGIN_EXPORTS
namespace kafka::async {

/// Used by the operations of transactional_processor.
boost::asio::any_io_executor executor_of(const client::processor_session& of) noexcept;

/// The asynchronous version of kafka::transactional_processor, with the same configuration and the same guarantee. Its
/// handler is a coroutine, and many of them may be in progress at a time.
///
/// The destructor cancels the handlers, but cannot wait for brokers. An open transaction then blocks `read_committed`
/// readers until a processor with the same id starts, or until transaction_timeout. So call async_close first.
class transactional_processor {
 public:
  using executor_type = boost::asio::any_io_executor;
  /// The record and the output are valid until the coroutine ends.
  using record_handler =
      std::function<boost::asio::awaitable<void>(const record_view& record, transactional_output& output)>;
  /// A record_handler, or one that also takes a std::stop_token.
  using any_handler = loop_handler<boost::asio::awaitable<void>, const record_view&, transactional_output&>;
  using run_options = consumer::run_options;

  /// Throws kafka::error (invalid_config).
  KAFKA_SAME_ASIO transactional_processor(const boost::asio::any_io_executor& executor,
                                          transactional_processor_config config);
  /// Uses the executor of a context, such as boost::asio::io_context.
  template <class Context>
    requires std::convertible_to<Context&, boost::asio::execution_context&>
  transactional_processor(Context& context, transactional_processor_config config)
      : transactional_processor(boost::asio::any_io_executor(context.get_executor()), std::move(config)) {}
  /// Like the constructor, but sets `failure` and returns nothing instead of throwing.
  KAFKA_SAME_ASIO [[nodiscard]] static std::optional<transactional_processor> create(
      const boost::asio::any_io_executor& executor, transactional_processor_config config, error& failure);
  transactional_processor(transactional_processor&&) noexcept;
  transactional_processor& operator=(transactional_processor&&) noexcept;
  ~transactional_processor();

  /// The executor that was passed to the constructor.
  [[nodiscard]] executor_type get_executor() const noexcept;

  /// The loop of kafka::transactional_processor::run for a coroutine, with the same errors. Handlers run as in
  /// consumer::async_run: on one strand, as many at a time as the concurrency says, and in the order that
  /// consumer_config::processing_order asks for. They go on while a transaction commits.
  ///
  /// A handler's output is held until the earlier records of its partition have finished, however large it is. So a
  /// slow or failing record holds back its partition's later output. Once held output takes half of
  /// producer_config::buffer_memory, a partition with more than its share starts no handlers for later records. What is
  /// held when the loop ends, or at an abort or a rebalance, is dropped, and its records are processed again.
  /// `output.send` never waits: a record whose output topic is still missing after max_block fails when its handler has
  /// returned.
  ///
  /// It ends as consumer::async_run does, after committing the records that have finished in order. That includes those
  /// before a handler's exception. After a terminal cancellation or async_close, it commits one more transaction at
  /// most, and gives each of its requests a second.
  ///
  /// `async_run([options or concurrency], handler, [error&], [token])` completes with `void(error_code)`.
  template <class... Token, class A = omitted, class B = omitted>
  auto async_run(run_options options, any_handler handler, A&& failure = {}, B&& token = {}) {
    const untimed_tail<A, B, Token...> tail(failure, token);
    return consumer::run(session_, start_run, std::move(options), std::move(handler), tail.failure(), tail.token());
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
  /// Stops async_run once the records in progress are finished and committed. Later calls of async_run stop as well.
  /// Thread-safe, but not async-signal-safe.
  void stop();

  /// Any thread may call these two. The metrics are those of the processor's consumer, and `lag` counts from the first
  /// record whose output is not in a transaction.
  [[nodiscard]] transactional_processor_counts counts() const noexcept;
  [[nodiscard]] consumer_metrics metrics() const;

  /// Ends a running loop, leaves the group, and closes the producer. Ends with timed_out if it could not leave in time.
  /// A terminal cancellation ends the processor at once, as its destructor does.
  /// `async_close([timeout], [error&], [token])` completes with `void(error_code)`.
  template <class... Token, class A = std::chrono::milliseconds, class B = omitted, class C = omitted>
  auto async_close(A&& timeout = std::chrono::seconds(30), B&& failure = {}, C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail(std::chrono::seconds(30), timeout, failure, token);
    return initiate(tail.token(), session_, start_close, tail.timeout(), tail.failure());
  }

 private:
  using session_ptr = std::shared_ptr<client::processor_session>;

  static void start_run(const session_ptr& session, plain_handler done, run_options options, any_handler handler,
                        error* failure);
  static void start_close(const session_ptr& session, plain_handler handler, std::chrono::milliseconds timeout,
                          error* failure);

  session_ptr session_;
  /// It has the engine of `session_`, and ends that as any consumer does.
  consumer consumer_;
};

}  // namespace kafka::async
KAFKA_END_EXPORTS
