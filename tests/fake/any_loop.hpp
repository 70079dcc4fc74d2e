// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <atomic>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <chrono>
#include <cstdint>
#include <exception>
#include <functional>
#include <kafka/async.hpp>
#include <kafka/producer.hpp>
#include <kafka/transactional_processor.hpp>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "fake/group_cluster.hpp"

namespace kafka {

/// A member of group g that runs one of the loops on a thread, with a handler that knows records by their values.
/// Dead letters go to the topic "dead", and a processor copies each value to "copy" before it calls the handler.
struct any_loop : group_cluster {
  enum kind : std::uint8_t {
    run,
    run_batches,
    async_run,
    async_run_batches,
    processor,
    async_processor,
    run_parallel,
    concurrent_async_run,
    concurrent_processor
  };
  using values = std::vector<std::string>;

  any_loop() : group_cluster(2, {.auto_create_topics = false}) {
    cluster.create_topic("dead");
    cluster.create_topic("copy");
    config.log = [](log_level, std::string_view) {};
    config.fetch_wait_max = std::chrono::milliseconds(50);
  }
  any_loop(const any_loop&) = delete;
  any_loop& operator=(const any_loop&) = delete;
  ~any_loop() {
    is_released = true;
    finish();
  }

  /// Runs the rest of the test once with each loop.
  void with_each_loop() {
    how = GENERATE(run, run_batches, async_run, async_run_batches, processor, async_processor, run_parallel,
                   concurrent_async_run, concurrent_processor);
  }
  void with_each_consumer_loop() {
    how = GENERATE(run, run_batches, async_run, async_run_batches, run_parallel, concurrent_async_run);
  }
  void with_each_sequential_consumer_loop() { how = GENERATE(run, run_batches, async_run, async_run_batches); }
  void with_each_processor() { how = GENERATE(processor, async_processor, concurrent_processor); }
  void with_both_parallel_loops() { how = GENERATE(run_parallel, concurrent_async_run); }
  [[nodiscard]] bool is_parallel() const { return how >= run_parallel; }
  [[nodiscard]] bool is_processor() const {
    return how == processor || how == async_processor || how == concurrent_processor;
  }
  [[nodiscard]] bool takes_batches() const { return how == run_batches || how == async_run_batches; }

  /// One batch. The first letter of a value is its key.
  void append(const values& all, std::int32_t partition = 0) {
    std::vector<fake_record> batch;
    for (const std::string& one : all) batch.push_back({.key = one.substr(0, 1), .value = one});
    cluster.append("t", partition, batch);
  }
  [[nodiscard]] producer_config producing() const {
    producer_config out{.bootstrap_servers = cluster.bootstrap_servers(), .log = [](log_level, std::string_view) {}};
    out.max_block = std::chrono::seconds(5);
    return out;
  }
  /// For the producer of the letters, which is a processor's own.
  void write_with(const producer_config& settings) {
    writing = settings;
    writer = producer(writing);
  }
  void write_letters(std::int32_t attempts, const std::string& topic = "dead") {
    config.on_failure.attempts = attempts;
    config.on_failure.dead_letters = dead_letters_to(writer, topic);
  }

  void start() {
    has_ended = false;
    blocking.reset();
    asynchronous.reset();
    copier.reset();
    async_copier.reset();
    transactional_processor_config copying{config, writing, {"t"}};
    copying.producer.transactional_id = "copier";
    if (how == processor) {
      copier.emplace(copying);
    } else if (is_processor()) {
      async_copier.emplace(context, copying);
    } else if (how == async_run || how == async_run_batches || how == concurrent_async_run) {
      asynchronous.emplace(context, config).subscribe({"t"});
    } else {
      blocking.emplace(config).subscribe({"t"});
    }
    thread_ = std::thread([this] {
      try {
        takes_token ? run_loop<std::stop_token>() : run_loop<>();
      } catch (const std::exception& thrown) {
        result = {client_errc::handler_failed, thrown.what()};
      }
      if (blocking) (void)blocking->close();
      if (copier) (void)copier->close();
      has_ended = true;
    });
  }
  void stop() {
    if (blocking) blocking->stop();
    if (asynchronous) asynchronous->stop();
    if (copier) copier->stop();
    if (async_copier) async_copier->stop();
  }
  /// Stops the loop, and waits until its consumer is closed.
  void finish() {
    stop();
    if (thread_.joinable()) thread_.join();
  }

  [[nodiscard]] consumer_metrics metrics() const {
    if (blocking) return blocking->metrics();
    if (async_copier) return async_copier->metrics();
    return copier ? copier->metrics() : asynchronous->metrics();
  }
  [[nodiscard]] failure_counts counts() const { return metrics().failures; }
  /// The values for which the handler has returned, of those that begin with `prefix`.
  [[nodiscard]] values handled(std::string_view prefix = {}) {
    const std::lock_guard lock(mutex);
    values out = handled_;
    std::erase_if(out, [&](const std::string& one) { return !one.starts_with(prefix); });
    return out;
  }
  [[nodiscard]] std::ptrdiff_t calls(const std::string& value) {
    const std::lock_guard lock(mutex);
    return std::ranges::count(called_, value);
  }
  /// The committed values of a topic's first partition.
  [[nodiscard]] values values_in(const std::string& topic) const {
    consumer reader({.bootstrap_servers = config.bootstrap_servers});
    reader.assign({{topic, 0, position::oldest()}});
    values out;
    while (!reader.is_at_end({topic, 0})) {
      for (const records some = reader.poll(std::chrono::milliseconds(10)); const record_view& one : some)
        out.push_back(one.value().str());
    }
    return out;
  }
  static void pass(std::chrono::milliseconds time) {
    until([] { return false; }, time);
  }

  kind how = run;
  consumer_config config = settings();
  producer_config writing = producing();
  producer writer{writing};
  std::function<void(const record_view& record, const std::stop_token& stop)> handler;
  bool takes_token = false;
  /// For handlers that block until the test lets them go.
  std::atomic<bool> is_released = false;

  boost::asio::io_context context;
  std::optional<consumer> blocking;
  std::optional<async::consumer> asynchronous;
  std::optional<transactional_processor> copier;
  std::optional<async::transactional_processor> async_copier;
  std::atomic<bool> has_ended = false;
  /// Read these after finish().
  error result;
  std::vector<error> reports;
  std::mutex mutex;

 private:
  void call(const record_view& record, const std::stop_token& token = {}) {
    std::unique_lock lock(mutex);
    called_.push_back(record.value().str());
    lock.unlock();
    if (handler) handler(record, token);
    lock.lock();
    handled_.push_back(record.value().str());
  }

  template <class... Token>
  void run_loop() {
    const auto report = [this](const error& failure) { reports.push_back(failure); };
    const auto each = [this](const record_view& record, const Token&... token) { call(record, token...); };
    const auto all = [this](const records& batch, const Token&... token) {
      for (const record_view& record : batch) call(record, token...);
    };
    const auto copy = [this](const record_view& record, transactional_output& output, const Token&... token) {
      output.send({.topic = "copy", .value = record.value()});
      call(record, token...);
    };
    const auto awaited = [this](const record_view& record, const Token&... token) -> boost::asio::awaitable<void> {
      co_await boost::asio::post(boost::asio::use_awaitable);
      call(record, token...);
    };
    const auto all_awaited = [all](const records& batch, const Token&... token) -> boost::asio::awaitable<void> {
      co_await boost::asio::post(boost::asio::use_awaitable);
      all(batch, token...);
    };
    const auto copy_awaited = [copy](const record_view& record, transactional_output& output,
                                     const Token&... token) -> boost::asio::awaitable<void> {
      co_await boost::asio::post(boost::asio::use_awaitable);
      copy(record, output, token...);
    };
    if (how == run) blocking->run(each, result, {}, report);
    if (how == run_batches) blocking->run_batches(all, result, {}, report);
    if (how == run_parallel) blocking->run_parallel(4, each, result, {}, report);
    if (how == processor) copier->run(copy, result, {}, report);
    if (blocking || copier) return;

    const async::consumer::run_options options{report, is_parallel() ? 100U : 1U};
    const auto close = [this](boost::system::error_code) {
      if (asynchronous) asynchronous->async_close(boost::asio::detached);
      if (async_copier) async_copier->async_close(boost::asio::detached);
    };
    if (async_copier) {
      async_copier->async_run(options, copy_awaited, result, close);
    } else if (takes_batches()) {
      asynchronous->async_run_batches(options, all_awaited, result, close);
    } else {
      asynchronous->async_run(options, awaited, result, close);
    }
    context.restart();
    // A second thread keeps the client running while a handler blocks.
    const std::jthread other([this] { context.run(); });
    context.run();
  }

  values called_;
  values handled_;
  std::thread thread_;
};

}  // namespace kafka
