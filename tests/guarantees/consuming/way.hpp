// SPDX-License-Identifier: Apache-2.0
// A way to consume is an application's use of one client API, as the manual recommends it.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <stdexcept>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/consumer.hpp>
#include <kafka/metrics.hpp>
#include <kafka/record.hpp>

#include "guarantees/cell.hpp"

namespace kafka::test {

/// What a way or mode offers, and an event needs.
enum trait : unsigned {
  /// The application has the consumer, and can seek, pause and change what it reads.
  steers = 1U << 0U,
  /// The application may commit with the consumer.
  commits = 1U << 1U,
  /// The library calls a handler.
  has_handler = 1U << 2U,
  /// Each record is copied to `output_topic` in the transaction that commits its offset.
  transacts = 1U << 3U,
  /// `parallel_threads` threads process records.
  is_parallel = 1U << 4U,
  assigns_partitions = 1U << 5U,
  assigns_topics = 1U << 6U,
  subscribes = 1U << 7U,
  /// Partitions that are added to a topic are read.
  follows_topics = 1U << 8U,
  /// For events that are too expensive to run in every mode.
  is_default_mode = 1U << 9U,
  /// The application has a consumer of the C++ API.
  has_cpp_consumer = 1U << 10U,
  /// Partitions that stay in a changed assignment continue where they are.
  keeps_positions = 1U << 11U,
  /// A record counts as processed before the rest of its poll does.
  finishes_each_record = 1U << 12U,
  /// Closing does not wait for the running handlers, and their commits do not cover their records.
  interrupts_handlers = 1U << 13U,
  /// The handlers are coroutines, which stop_timeout cancels.
  has_coroutines = 1U << 14U,
};

constexpr std::size_t parallel_threads = 2;
constexpr std::string_view output_topic = "output";

/// What a handler throws if the failure policy is to use up an attempt.
struct bad_record : std::runtime_error {
  bad_record() : std::runtime_error("the record is bad") {}
};

/// The part of an application that is the same for all ways.
class application {
 public:
  virtual ~application() = default;
  /// Takes time, and may throw.
  virtual void process(const topic_partition& partition, std::int64_t offset, std::string_view value) = 0;
  virtual void process(const record_view& record) = 0;
  /// Makes the calls that an event has asked for. A handler calls this last, and a poll loop before it polls again.
  virtual void take_turn() = 0;
  [[nodiscard]] virtual bool is_stopping() const = 0;

  [[nodiscard]] virtual bool takes_token() const { return false; }
  /// The library has called a handler.
  virtual void enter_handler() {}
  /// The token of the handler for which this thread works from now on.
  virtual void use_token(const std::stop_token&) {}
};

/// Makes a loop's handler of `function`, whose last parameter is a stop token. The handler has that parameter only if
/// the application wants it.
template <class Result, class... Arguments>
[[nodiscard]] auto handler_for(application& app, const auto& function) {
  const auto with_token = [&app, function](Arguments... arguments, const std::stop_token& stop) {
    app.enter_handler();
    return function(arguments..., stop);
  };
  const auto plain = [with_token](Arguments... arguments) { return with_token(arguments..., {}); };
  using handler = loop_handler<Result, Arguments...>;
  return app.takes_token() ? handler(with_token) : handler(plain);
}

struct reader_setup {
  application& app;
  consumer_config consumer;
  /// For ways that transact.
  producer_config producer;
  millis poll_timeout;
};

/// A client and the loop around it. A way leaves out the calls for which it lacks the trait.
class reader {
 public:
  using commit_callback = std::function<void(const error&)>;

  virtual ~reader() = default;
  /// Until the application is stopping and stop() was called, or until close().
  virtual void run() = 0;
  /// Any thread may call these three.
  virtual void stop() {}
  virtual void wakeup() {}
  [[nodiscard]] virtual consumer_metrics metrics() { return {}; }

  virtual error close() = 0;
  virtual void subscribe(const std::vector<std::string>& topics) = 0;
  virtual void subscribe_matching(const std::string&) { lacks("patterns"); }
  virtual void assign(const std::vector<assignment>&) { lacks("assign"); }
  virtual void assign_topics(const std::vector<std::string>&) { lacks("assign_topics"); }
  virtual void seek(const topic_partition&, position) { lacks("seek"); }
  virtual void pause(const topic_partition&) { lacks("pause"); }
  virtual void resume(const topic_partition&) { lacks("resume"); }
  /// Commits without offsets.
  virtual error commit() { lacks("commit"); }
  virtual void commit_async(const commit_callback&) { lacks("commit_async"); }
  virtual error commit_retained(const record&) { lacks("retained records"); }
  /// Asks for the committed offset and the end offset, and ignores the results.
  virtual void query_offsets(const topic_partition&, millis) { lacks("offset queries"); }
  [[nodiscard]] virtual bool has_committed_offset(const topic_partition&) { lacks("offset queries"); }

 private:
  [[noreturn]] static void lacks(const char* call) { throw std::logic_error(text("this way has no ", call)); }
};

using reader_factory = std::unique_ptr<reader>(const reader_setup& setup);

reader_factory read_by_poll, read_by_poll_and_commit, read_by_run, read_by_run_batches, read_by_run_parallel,
    read_in_own_transactions, read_by_processor, read_by_async_poll, read_by_async_run, read_by_async_run_concurrent,
    read_by_rdkafka, read_by_rdkafka_and_store, read_by_catch_up, read_by_async_catch_up, read_by_async_run_batches,
    read_by_async_processor, read_by_concurrent_processor;

/// In how many of its modes a way meets each event, unless the way is named on the command line or seeds draw cells.
enum class mode_coverage : std::uint8_t {
  all,
  /// For ways that share most of their code with others. The mode differs between events.
  one,
};

struct way {
  std::string_view name;
  reader_factory* make;
  unsigned traits;
  mode_coverage modes = mode_coverage::all;
};

constexpr unsigned rdkafka_traits = steers | commits | assigns_partitions | subscribes | follows_topics;
constexpr unsigned manual_traits = rdkafka_traits | assigns_topics | has_cpp_consumer;
constexpr unsigned consumer_traits = manual_traits | keeps_positions;
constexpr unsigned processor_traits = subscribes | follows_topics | has_handler | transacts;

constexpr way ways[] = {
    {"poll", read_by_poll, consumer_traits},
    {"poll_commit", read_by_poll_and_commit, manual_traits},
    {"run", read_by_run, consumer_traits | has_handler | finishes_each_record},
    {"run_batches", read_by_run_batches, consumer_traits | has_handler},
    {"run_parallel", read_by_run_parallel, consumer_traits | has_handler | finishes_each_record | is_parallel},
    {"catch_up", read_by_catch_up, consumer_traits | has_handler | finishes_each_record, mode_coverage::one},
    {"async_poll", read_by_async_poll, consumer_traits},
    {"async_run", read_by_async_run, consumer_traits | has_handler | finishes_each_record | has_coroutines},
    {"async_run_batches", read_by_async_run_batches, consumer_traits | has_handler | has_coroutines,
     mode_coverage::one},
    {"async_catch_up", read_by_async_catch_up, consumer_traits | has_handler | finishes_each_record | has_coroutines,
     mode_coverage::one},
    {"async_run_concurrent", read_by_async_run_concurrent,
     consumer_traits | has_handler | finishes_each_record | is_parallel | interrupts_handlers | has_coroutines},
    {"send_offsets", read_in_own_transactions, (manual_traits & ~unsigned{commits}) | transacts},
    {"transactional_processor", read_by_processor, processor_traits},
    {"async_processor", read_by_async_processor, processor_traits | has_coroutines, mode_coverage::one},
    {"concurrent_processor", read_by_concurrent_processor, processor_traits | has_coroutines | is_parallel,
     mode_coverage::one},
#ifdef KAFKA_TEST_RDKAFKA
    {"rdkafka", read_by_rdkafka, rdkafka_traits},
    {"rdkafka_store", read_by_rdkafka_and_store, rdkafka_traits},
#endif
};

/// How an application gets its partitions.
struct mode {
  std::string_view name;
  /// A way needs those of them that are among mode_traits.
  unsigned traits;
  group_protocol protocol = group_protocol::classic;
  std::string_view assignor = {};
};

constexpr unsigned mode_traits = assigns_partitions | assigns_topics | subscribes | follows_topics;

constexpr mode modes[] = {
    {"assign", assigns_partitions},
    {"assign_topics", assigns_topics | follows_topics},
    {"classic", subscribes | follows_topics | is_default_mode, group_protocol::classic, "range"},
    {"cooperative", subscribes | follows_topics, group_protocol::classic, "cooperative-sticky"},
    {"kip848", subscribes | follows_topics, group_protocol::consumer},
};

[[nodiscard]] constexpr unsigned traits_of(const way& how, const mode& assigned_by) {
  return (how.traits & ~mode_traits) | assigned_by.traits;
}

}  // namespace kafka::test
