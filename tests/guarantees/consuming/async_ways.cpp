// SPDX-License-Identifier: Apache-2.0
// The ways of kafka::async::consumer and kafka::async::transactional_processor. The application works on a thread of
// its own, while the coroutine or completion handler that it stands for waits. Its calls are made on that one's
// executor.
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/thread_pool.hpp>
#include <optional>
#include <span>

#include <kafka/async_consumer.hpp>
#include <kafka/async_transactional_processor.hpp>

#include "guarantees/consuming/way.hpp"
#include "guarantees/io_thread.hpp"

namespace kafka::test {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;

/// A completion handler for any operation.
struct completion {
  io_thread::finisher finish;
  void operator()(error_code, const auto&...) const { finish(); }
};

/// Throws what has ended a loop. `thrown` is what a handler has thrown, if any has.
void throw_if_failed(const error& failure, const std::exception_ptr& thrown) {
  if (thrown && failure == client_errc::handler_failed) std::rethrow_exception(thrown);
  if (failure) throw failure;
}

class async_reader : public reader {
 public:
  explicit async_reader(const reader_setup& setup) : setup_(setup), client_(io_.executor(), setup.consumer) {}

  void stop() override { client_.stop(); }
  void wakeup() override { client_.wakeup(); }
  consumer_metrics metrics() override { return client_.metrics(); }
  error close() override {
    error failure;
    await([&](const auto& finish) { client_.async_close(30s, failure, completion{finish}); });
    return failure;
  }
  void subscribe(const std::vector<std::string>& topics) override {
    call([&] { client_.subscribe(topics); });
  }
  void subscribe_matching(const std::string& pattern) override {
    call([&] { client_.subscribe_matching(pattern); });
  }
  void assign(const std::vector<assignment>& partitions) override {
    call([&] { client_.assign(partitions); });
  }
  void assign_topics(const std::vector<std::string>& topics) override {
    call([&] { client_.assign_topics(topics); });
  }
  void seek(const topic_partition& partition, position to) override {
    call([&] { client_.seek(partition, to); });
  }
  void pause(const topic_partition& partition) override {
    call([&] { client_.pause({partition}); });
  }
  void resume(const topic_partition& partition) override {
    call([&] { client_.resume({partition}); });
  }
  error commit() override {
    error failure;
    if (io_.is_current()) {
      commit_async([](const error&) {});  // a listener cannot wait
    } else {
      await([&](const auto& finish) { client_.async_commit(failure, completion{finish}); });
    }
    return failure;
  }
  void commit_async(const commit_callback& done) override {
    const auto failure = std::make_shared<error>();
    call([&] { client_.async_commit(*failure, completion{[failure, done] { done(*failure); }}); });
  }
  error commit_retained(const record& kept) override {
    error failure;
    await([&](const auto& finish) { client_.async_commit(kept, failure, completion{finish}); });
    return failure;
  }
  void query_offsets(const topic_partition& partition, millis timeout) override {
    await([&](const auto& finish) { client_.async_committed({partition}, timeout, completion{finish}); });
    await([&](const auto& finish) { client_.async_end_offsets({partition}, timeout, completion{finish}); });
  }
  bool has_committed_offset(const topic_partition& partition) override {
    bool found = false;
    if (io_.is_current()) return found;  // a listener cannot wait
    await([&](const auto& finish) {
      client_.async_committed({partition}, 30s, [&found, finish](error_code, const auto& offsets) {
        found = !offsets.empty();
        finish();
      });
    });
    return found;
  }

 protected:
  void await(const std::function<void(const io_thread::finisher&)>& start) { io_thread::await(executor(), start); }
  void call(const std::function<void()>& function) {
    io_.is_current() ? function() : io_thread::call(executor(), function);
  }
  [[nodiscard]] virtual asio::any_io_executor executor() const { return executor_; }

  reader_setup setup_;
  io_thread io_;
  asio::any_io_executor executor_ = io_.executor();
  async::consumer client_;
};

class async_poll_reader : public async_reader {
 public:
  using async_reader::async_reader;

  void run() override {
    while (!setup_.app.is_stopping()) {
      error failure;
      records polled;
      await([&](const auto& finish) {
        client_.async_poll(setup_.poll_timeout, failure, [&polled, finish](error_code, records result) {
          polled = std::move(result);
          finish();
        });
      });
      note_error(failure);
      for (const record_view& record : polled) setup_.app.process(record);
      if (!polled.empty()) setup_.app.take_turn();
    }
  }
};

/// The loops that have one handler at a time.
class sequential_reader : public async_reader {
 public:
  enum class loop : std::uint8_t { run, run_batches, catch_up };

  sequential_reader(const reader_setup& setup, loop first) : async_reader(setup), first_(first) {}

  void run() override {
    has_arrived_ = false;
    run_loop(first_);
    if (has_arrived_) run_loop(loop::run);
  }

 private:
  struct job {
    std::span<const record_view> batch;
    std::stop_token stop;
    asio::steady_timer finished;
    std::exception_ptr thrown = {};
  };

  void run_loop(loop which) {
    error failure;
    std::exception_ptr thrown;
    await([&](const auto& finish) {
      resume_application_ = finish;
      start(which, failure);
    });
    while (job_) {
      try {
        setup_.app.use_token(job_->stop);
        for (const record_view& record : job_->batch) setup_.app.process(record);
        setup_.app.take_turn();
      } catch (...) {
        job_->thrown = thrown = std::current_exception();
      }
      await([&](const auto& finish) {
        resume_application_ = finish;
        std::exchange(job_, nullptr)->finished.cancel();
      });
    }
    executor_ = io_.executor();
    throw_if_failed(failure, thrown);
  }

  void start(loop which, error& failure) {
    const async::consumer::run_options options{note_error};
    const auto each = handler_for<asio::awaitable<void>, const record_view&>(
        setup_.app, [this](const record_view& one, const std::stop_token& stop) { return hand_over({one}, stop); });
    const auto all = handler_for<asio::awaitable<void>, const records&>(
        setup_.app, [this](const records& batch, const std::stop_token& stop) {
          return hand_over(std::vector<record_view>(batch.begin(), batch.end()), stop);
        });
    const auto on_end = [this](error_code, bool has_arrived = false) {
      has_arrived_ = has_arrived;
      resume_application_();
    };
    if (which == loop::run) return client_.async_run(options, each, failure, on_end);
    if (which == loop::run_batches) return client_.async_run_batches(options, all, failure, on_end);
    client_.async_catch_up(options, each, failure, on_end);
  }

  asio::awaitable<void> hand_over(std::vector<record_view> batch, std::stop_token stop) {
    executor_ = co_await asio::this_coro::executor;
    co_await asio::this_coro::reset_cancellation_state(asio::disable_cancellation());  // the thread would go on anyway
    job current{batch, stop, asio::steady_timer(executor_, 24h)};
    job_ = &current;
    std::exchange(resume_application_, nullptr)();
    error_code cancelled;
    co_await current.finished.async_wait(asio::redirect_error(asio::use_awaitable, cancelled));
    if (current.thrown) std::rethrow_exception(current.thrown);
  }

  const loop first_;
  bool has_arrived_ = false;
  job* job_ = nullptr;
  /// Called with the next job, or without one when the loop has ended.
  io_thread::finisher resume_application_;
};

/// Each handler waits while one of these threads does the application's work.
class application_threads {
 public:
  explicit application_threads(application& app) : app_(app) {}

  asio::awaitable<void> hand_over(const record_view& record, std::stop_token stop) {
    const asio::any_io_executor own = co_await asio::this_coro::executor;
    co_await asio::this_coro::reset_cancellation_state(asio::disable_cancellation());  // the thread would go on anyway
    const std::exception_ptr thrown = co_await asio::co_spawn(pool_, work(record, stop, own), asio::use_awaitable);
    if (!thrown) co_return;
    if (!thrown_) thrown_ = thrown;
    std::rethrow_exception(thrown);
  }

  /// The first exception of the handlers since the last call.
  [[nodiscard]] std::exception_ptr take_exception() { return std::exchange(thrown_, nullptr); }
  /// The executor of the handler for which this thread works, or else `other`.
  [[nodiscard]] static asio::any_io_executor executor_or(const asio::any_io_executor& other) {
    return of_handler() ? *of_handler() : other;
  }

 private:
  static const asio::any_io_executor*& of_handler() {
    thread_local const asio::any_io_executor* executor = nullptr;
    return executor;
  }

  asio::awaitable<std::exception_ptr> work(const record_view& record, const std::stop_token& stop,
                                           const asio::any_io_executor& handler) {
    app_.use_token(stop);
    of_handler() = &handler;
    try {
      app_.process(record);
      app_.take_turn();
    } catch (...) {
      co_return std::current_exception();
    }
    co_return nullptr;
  }

  application& app_;
  asio::thread_pool pool_{parallel_threads};
  std::exception_ptr thrown_;
};

class concurrent_reader : public async_reader {
 public:
  using async_reader::async_reader;

  void run() override {
    const auto handler = handler_for<asio::awaitable<void>, const record_view&>(
        setup_.app,
        [this](const record_view& record, const std::stop_token& stop) { return threads_.hand_over(record, stop); });
    const async::consumer::run_options options{note_error, parallel_threads};
    error failure;
    await([&](const auto& finish) { client_.async_run(options, handler, failure, completion{finish}); });
    throw_if_failed(failure, threads_.take_exception());
  }

 private:
  [[nodiscard]] asio::any_io_executor executor() const override { return application_threads::executor_or(executor_); }

  application_threads threads_{setup_.app};
};

class async_processor_reader : public reader {
 public:
  async_processor_reader(const reader_setup& setup, std::size_t concurrency)
      : setup_(setup), concurrency_(concurrency) {}

  void run() override {
    const auto copy = [this](const record_view& record, transactional_output& output, const std::stop_token& stop) {
      output.send({.topic = output_topic, .value = record.value()});  // it must stay invisible if the handler fails
      return threads_.hand_over(record, stop);
    };
    const auto handler =
        handler_for<asio::awaitable<void>, const record_view&, transactional_output&>(setup_.app, copy);
    const async::consumer::run_options options{note_error, concurrency_};
    error failure;
    await([&](const auto& finish) { processor_->async_run(options, handler, failure, completion{finish}); });
    throw_if_failed(failure, threads_.take_exception());
  }
  void stop() override { processor_->stop(); }
  consumer_metrics metrics() override { return processor_->metrics(); }
  error close() override {
    error failure;
    await([&](const auto& finish) { processor_->async_close(30s, failure, completion{finish}); });
    return failure;
  }
  void subscribe(const std::vector<std::string>& topics) override {
    processor_.emplace(io_.executor(), transactional_processor_config{setup_.consumer, setup_.producer, topics});
  }

 private:
  void await(const std::function<void(const io_thread::finisher&)>& start) {
    io_thread::await(application_threads::executor_or(io_.executor()), start);
  }

  reader_setup setup_;
  const std::size_t concurrency_;
  io_thread io_;
  application_threads threads_{setup_.app};
  std::optional<async::transactional_processor> processor_;
};

}  // namespace

std::unique_ptr<reader> read_by_async_poll(const reader_setup& setup) {
  return std::make_unique<async_poll_reader>(setup);
}

std::unique_ptr<reader> read_by_async_run(const reader_setup& setup) {
  return std::make_unique<sequential_reader>(setup, sequential_reader::loop::run);
}

std::unique_ptr<reader> read_by_async_run_batches(const reader_setup& setup) {
  return std::make_unique<sequential_reader>(setup, sequential_reader::loop::run_batches);
}

std::unique_ptr<reader> read_by_async_catch_up(const reader_setup& setup) {
  return std::make_unique<sequential_reader>(setup, sequential_reader::loop::catch_up);
}

std::unique_ptr<reader> read_by_async_run_concurrent(const reader_setup& setup) {
  return std::make_unique<concurrent_reader>(setup);
}

std::unique_ptr<reader> read_by_async_processor(const reader_setup& setup) {
  return std::make_unique<async_processor_reader>(setup, 1);
}

std::unique_ptr<reader> read_by_concurrent_processor(const reader_setup& setup) {
  return std::make_unique<async_processor_reader>(setup, parallel_threads);
}

}  // namespace kafka::test
