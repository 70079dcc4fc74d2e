// SPDX-License-Identifier: Apache-2.0
// The loops of the blocking and asynchronous consumers and processors, with failing handlers.
#include <array>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <vector>

#include <kafka/async_consumer.hpp>
#include <kafka/async_transactional_processor.hpp>
#include <kafka/consumer.hpp>
#include <kafka/transactional_processor.hpp>

#include "random/failing/failing_member.hpp"
#include "random/frame/faults.hpp"
#include "random/frame/injection.hpp"
#include "random/frame/io_threads.hpp"

namespace kafka::test {
namespace {

/// `handler`, whose last parameter is a stop token, or one without that parameter.
template <class Result, class... Arguments>
loop_handler<Result, Arguments...> with_token_if(bool takes_token, const auto& handler) {
  if (takes_token) return handler;
  return [handler](Arguments... arguments) { return handler(arguments..., std::stop_token()); };
}

std::vector<int> numbers_in(const auto& batch) {
  std::vector<int> out;
  out.reserve(batch.size());
  for (const record_view& record : batch) out.push_back(number_in(record.value()));
  return out;
}

class failing_consumer final : public failing_member {
 public:
  explicit failing_consumer(const failing_setup& setup) : failing_member(setup) {
    if (loop_ == loop::run_parallel) concurrency_ = static_cast<std::size_t>(threads_ = one_of({2, 4}));
    client_.subscribe({failing_plan::input});
  }

 private:
  enum class loop : std::uint8_t { run, run_batches, run_parallel };

  error run() override {
    constexpr const char* names[] = {"run", "run_batches", "run_parallel"};
    const auto each = with_token_if<void, const record_view&>(
        takes_token_,
        [this](const record_view& record, const std::stop_token& stop) { handle(std::array{record}, stop); });
    const auto all = with_token_if<void, const records&>(
        takes_token_, [this](const records& batch, const std::stop_token& stop) { handle(batch, stop); });
    const auto on_error = [this](const error& problem) { report(problem); };
    return timed({name_, " uses ", names[static_cast<int>(loop_)]}, never, [&] {
      for (int left = catch_ups(); left > 0; --left) {
        const partition_ends due = setup_.book.ends();
        if (!judge_catch_up(client_.catch_up(each, stop_.get_token(), on_error), due)) return;
      }
      if (loop_ == loop::run) return client_.run(each, stop_.get_token(), on_error);
      if (loop_ == loop::run_batches) return client_.run_batches(all, stop_.get_token(), on_error);
      client_.run_parallel(concurrency_, each, stop_.get_token(), on_error);
    });
  }
  void stop_loop() override { stops_by_token_ ? void(stop_.request_stop()) : client_.stop(); }
  error close() override { return client_.close(10s); }

  void handle(const auto& batch, const std::stop_token& stop) {
    const std::vector<int> numbers = numbers_in(batch);
    begin(numbers);
    for (const record_view& record : batch) {
      if (!work_on(record, stop)) return;
    }
    finish(numbers);
  }

  const loop loop_ = setup_.plan.is_large && chance(70) ? loop::run_parallel
                                                        : one_of({loop::run, loop::run_batches, loop::run_parallel});
  const bool stops_by_token_ = chance(50);
  std::stop_source stop_;
  consumer client_{config_};
};

/// What the members with coroutines have in common.
class failing_async_member : public failing_member {
 protected:
  explicit failing_async_member(const failing_setup& setup) : failing_member(setup) {
    concurrency_ = one_of<std::size_t>({1, 1, 3, 100});
  }

  [[nodiscard]] async::consumer::run_options options_with(std::size_t concurrency) {
    return {.on_error = [this](const error& problem) { report(problem); }, .concurrency = concurrency};
  }

  /// Waits for the loop that `start` begins, which may outlast stop_timeout by `grace`.
  error await_loop(const auto& start, millis grace = 0ms) {
    const millis began = now();
    error failure = io_threads::await(start);
    if (config_.stop_timeout && now() > began + slack)
      judge_delay("late-stop", "the end comes for the loop", *config_.stop_timeout + grace);
    return failure;
  }

  /// Like work_on. It also gives up if it is cancelled.
  boost::asio::awaitable<bool> async_work_on(const record_view& record, std::stop_token stop) {
    namespace asio = boost::asio;
    const asio::cancellation_state state = co_await asio::this_coro::cancellation_state;
    const auto is_over = [&] { return state.cancelled() != asio::cancellation_type::none || must_give_up(stop); };
    for (millis left = time_for(record); left > 0ms && !is_over(); left -= step_of(left)) {
      asio::steady_timer timer(threads_of_client_.context(), step_of(left));
      boost::system::error_code cancelled;
      co_await timer.async_wait(asio::redirect_error(asio::use_awaitable, cancelled));
    }
    if (is_over()) {
      give_up(number_in(record.value()));
      co_return false;
    }
    setup_.book.maybe_fail(setup_.number, number_in(record.value()));
    co_return true;
  }

  io_threads threads_of_client_;
};

class failing_async_consumer final : public failing_async_member {
 public:
  explicit failing_async_consumer(const failing_setup& setup) : failing_async_member(setup) {
    client_.subscribe({failing_plan::input});
  }

 private:
  error run() override {
    note({name_, takes_batches_ ? " uses async_run_batches" : " uses async_run", " with a concurrency of ",
          concurrency_});
    const auto each = with_token_if<boost::asio::awaitable<void>, const record_view&>(
        takes_token_,
        [this](const record_view& record, const std::stop_token& stop) { return handle({record}, stop); });
    const auto all = with_token_if<boost::asio::awaitable<void>, const records&>(
        takes_token_, [this](const records& batch, const std::stop_token& stop) {
          return handle(std::vector<record_view>(batch.begin(), batch.end()), stop);
        });
    for (int left = catch_ups(); left > 0; --left) {
      const partition_ends due = setup_.book.ends();
      bool has_arrived = false;
      error failure = await_loop([&](error& result, const auto& done) {
        client_.async_catch_up(options_with(1), each, result,
                               [&, done](boost::system::error_code code, bool is_at_end) {
                                 has_arrived = is_at_end;
                                 done(code);
                               });
      });
      if (failure || !judge_catch_up(has_arrived, due)) return failure;
    }
    return await_loop([&](error& result, auto done) {
      if (takes_batches_) return client_.async_run_batches(options_with(1), all, result, std::move(done));
      client_.async_run(options_with(concurrency_), each, result, std::move(done));
    });
  }
  void stop_loop() override { client_.stop(); }
  error close() override {
    return io_threads::await(
        [this](error& result, auto done) { client_.async_close(10'000ms, result, std::move(done)); });
  }

  boost::asio::awaitable<void> handle(std::vector<record_view> batch, std::stop_token stop) {
    const std::vector<int> numbers = numbers_in(batch);
    begin(numbers);
    for (const record_view& record : batch) {
      const bool is_done = co_await async_work_on(record, stop);
      if (!is_done) co_return;
    }
    finish(numbers);
  }

  const bool takes_batches_ = concurrency_ == 1 && chance(50);
  async::consumer client_{threads_of_client_.context(), config_};
};

transactional_processor_config any_processor(const consumer_config& reading, int slot) {
  transactional_processor_config out{.consumer = reading, .topics = {failing_plan::input}};
  out.producer = {
      .bootstrap_servers = reading.bootstrap_servers, .client_id = reading.client_id, .connection = reading.connection};
  out.producer.transactional_id = joined({"slot ", slot});
  out.producer.transaction_timeout = 20s;
  out.producer.delivery_timeout = one_of({3000ms, 20'000ms});
  out.producer.log = reading.log;
  apply_defaults(out.producer);
  if (has_default_settings) return out;
  out.batch_records_max = one_of<std::size_t>({5, 1000});
  out.batch_time_max = one_of({100ms, 100ms, 3000ms});
  return out;
}

/// The output of one call of a processor's handler. It is sent before the handler's work, or after it.
class attempt_output {
 public:
  attempt_output(attempt_book& book, int number, transactional_output& output, bool sends_first)
      : book_(book), number_(number), output_(output), sends_first_(sends_first) {
    if (sends_first_) send(attempt_);
  }

  void succeed() {
    if (!sends_first_) send(attempt_);
    if (planned_bug() == bug::leaked && number_ == 0) {
      send(book_.new_attempt(0));
      (void)injects(bug::leaked);
    }
    book_.succeed(attempt_);
  }

 private:
  void send(int serial) { output_.send({.topic = failing_plan::copies, .value = std::to_string(serial)}); }

  attempt_book& book_;
  const int number_;
  transactional_output& output_;
  const bool sends_first_;
  const int attempt_ = book_.new_attempt(number_);
};

class failing_processor final : public failing_member {
 public:
  explicit failing_processor(const failing_setup& setup) : failing_member(setup) {}

 private:
  error run() override {
    const auto handler = with_token_if<void, const record_view&, transactional_output&>(
        takes_token_, [this](const record_view& record, transactional_output& output, const std::stop_token& stop) {
          handle(record, output, stop);
        });
    return timed({name_, " uses a processor"}, never, [&] {
      processor_.run(handler, stop_.get_token(), [this](const error& problem) { report(problem); });
    });
  }
  void stop_loop() override { stops_by_token_ ? void(stop_.request_stop()) : processor_.stop(); }
  error close() override { return processor_.close(10s); }

  void handle(const record_view& record, transactional_output& output, const std::stop_token& stop) {
    const std::array numbers{number_in(record.value())};
    begin(numbers);
    attempt_output attempt(setup_.book, numbers[0], output, chance(early_percent_));
    if (!work_on(record, stop)) return;
    attempt.succeed();
    finish(numbers);
  }

  const int early_percent_ = one_of({0, 50, 100});
  const bool stops_by_token_ = chance(50);
  std::stop_source stop_;
  transactional_processor processor_{any_processor(config_, slot())};
};

class failing_async_processor final : public failing_async_member {
 public:
  explicit failing_async_processor(const failing_setup& setup) : failing_async_member(setup) {}

 private:
  /// After stop_timeout, committing and aborting still get a second each.
  static constexpr millis last_calls_time = 2s;

  error run() override {
    note({name_, " uses an asynchronous processor with a concurrency of ", concurrency_});
    const auto handler = with_token_if<boost::asio::awaitable<void>, const record_view&, transactional_output&>(
        takes_token_, [this](const record_view& record, transactional_output& output, const std::stop_token& stop) {
          return handle(record, output, stop);
        });
    const auto start = [&](error& result, auto done) {
      processor_.async_run(options_with(concurrency_), handler, result, std::move(done));
    };
    return await_loop(start, last_calls_time);
  }
  void stop_loop() override { processor_.stop(); }
  error close() override {
    return io_threads::await(
        [this](error& result, auto done) { processor_.async_close(10'000ms, result, std::move(done)); });
  }

  boost::asio::awaitable<void> handle(const record_view& record, transactional_output& output, std::stop_token stop) {
    const std::array numbers{number_in(record.value())};
    begin(numbers);
    attempt_output attempt(setup_.book, numbers[0], output, chance(early_percent_));
    const bool is_done = co_await async_work_on(record, stop);
    if (!is_done) co_return;
    attempt.succeed();
    finish(numbers);
  }

  const int early_percent_ = one_of({0, 50, 100});
  async::transactional_processor processor_{threads_of_client_.context(), any_processor(config_, slot())};
};

}  // namespace

std::unique_ptr<failing_member> make_failing_consumer(const failing_setup& setup) {
  return std::make_unique<failing_consumer>(setup);
}

std::unique_ptr<failing_member> make_failing_async_consumer(const failing_setup& setup) {
  return std::make_unique<failing_async_consumer>(setup);
}

std::unique_ptr<failing_member> make_failing_processor(const failing_setup& setup) {
  return std::make_unique<failing_processor>(setup);
}

std::unique_ptr<failing_member> make_failing_async_processor(const failing_setup& setup) {
  return std::make_unique<failing_async_processor>(setup);
}

}  // namespace kafka::test
