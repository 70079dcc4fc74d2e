// SPDX-License-Identifier: Apache-2.0
// The loops of kafka::consumer, kafka::async::consumer and kafka::transactional_processor, with failing handlers.
#include <array>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <future>
#include <thread>
#include <vector>

#include <kafka/async_consumer.hpp>
#include <kafka/consumer.hpp>
#include <kafka/transactional_processor.hpp>

#include "random/failing/failing_member.hpp"
#include "random/frame/faults.hpp"
#include "random/frame/injection.hpp"

namespace kafka::test {
namespace {

/// `handler`, whose last parameter is a stop token, or one without that parameter.
template <class Result, class... Arguments>
loop_handler<Result, Arguments...> with_token_if(bool takes_token, const auto& handler) {
  if (takes_token) return handler;
  return [handler](Arguments... arguments) { return handler(arguments..., std::stop_token()); };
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
      if (loop_ == loop::run) return client_.run(each, stop_.get_token(), on_error);
      if (loop_ == loop::run_batches) return client_.run_batches(all, stop_.get_token(), on_error);
      client_.run_parallel(concurrency_, each, stop_.get_token(), on_error);
    });
  }
  void stop_loop() override { stops_by_token_ ? void(stop_.request_stop()) : client_.stop(); }
  error close() override { return client_.close(10s); }

  void handle(const auto& batch, const std::stop_token& stop) {
    std::vector<int> numbers;
    numbers.reserve(batch.size());
    for (const record_view& record : batch) numbers.push_back(number_in(record.value()));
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

class failing_async_consumer final : public failing_member {
 public:
  explicit failing_async_consumer(const failing_setup& setup) : failing_member(setup) {
    concurrency_ = one_of<std::size_t>({1, 1, 3, 100});
    client_->subscribe({failing_plan::input});
    for (int left = between(1, 3); left > 0; --left) runners_.emplace_back([this] { context_.run(); });
  }
  ~failing_async_consumer() override {
    client_.reset();
    work_.reset();
  }

 private:
  error run() override {
    note({name_, " uses async_run with a concurrency of ", concurrency_});
    const auto handler = with_token_if<boost::asio::awaitable<void>, const record_view&>(
        takes_token_, [this](const record_view& record, const std::stop_token& stop) { return handle(record, stop); });
    const auto on_error = [this](const error& problem) { report(problem); };
    const millis began = now();
    error failure = await([&](error& result, auto done) {
      client_->async_run({.on_error = on_error, .concurrency = concurrency_}, handler, result, std::move(done));
    });
    if (config_.stop_timeout && now() > began + slack)
      judge_delay("late-stop", "the end comes for the loop", *config_.stop_timeout);
    return failure;
  }
  void stop_loop() override { client_->stop(); }
  error close() override {
    return await([this](error& result, auto done) { client_->async_close(10'000ms, result, std::move(done)); });
  }

  static error await(const auto& start) {
    error out;
    const auto ended = std::make_shared<std::promise<void>>();
    std::future<void> end = ended->get_future();
    start(out, [ended](boost::system::error_code) { ended->set_value(); });
    end.get();
    return out;
  }

  boost::asio::awaitable<void> handle(const record_view& record, std::stop_token stop) {
    namespace asio = boost::asio;
    const std::array numbers{number_in(record.value())};
    begin(numbers);
    const asio::cancellation_state state = co_await asio::this_coro::cancellation_state;
    const auto is_over = [&] { return state.cancelled() != asio::cancellation_type::none || must_give_up(stop); };
    for (millis left = time_for(record); left > 0ms && !is_over(); left -= step_of(left)) {
      asio::steady_timer timer(context_, step_of(left));
      boost::system::error_code cancelled;
      co_await timer.async_wait(asio::redirect_error(asio::use_awaitable, cancelled));
    }
    if (is_over()) co_return give_up(numbers[0]);
    setup_.book.maybe_fail(setup_.number, numbers[0]);
    finish(numbers);
  }

  boost::asio::io_context context_;
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work_{context_.get_executor()};
  std::optional<async::consumer> client_{std::in_place, context_, config_};
  std::vector<std::jthread> runners_;
};

class failing_processor final : public failing_member {
 public:
  explicit failing_processor(const failing_setup& setup) : failing_member(setup) {}

 private:
  [[nodiscard]] transactional_processor_config any_config() const {
    transactional_processor_config out{.consumer = config_, .topics = {failing_plan::input}};
    out.producer = {
        .bootstrap_servers = config_.bootstrap_servers, .client_id = name_, .connection = config_.connection};
    out.producer.transactional_id = joined({"slot ", slot()});
    out.producer.transaction_timeout = 20s;
    out.producer.delivery_timeout = one_of({3000ms, 20'000ms});
    out.producer.log = config_.log;
    apply_defaults(out.producer);
    if (has_default_settings) return out;
    out.batch_records_max = one_of<std::size_t>({5, 1000});
    out.batch_time_max = one_of({100ms, 100ms, 3000ms});
    return out;
  }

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
    const int attempt = setup_.book.new_attempt(numbers[0]);
    const auto send = [&](int serial) {
      output.send({.topic = failing_plan::copies, .value = std::to_string(serial)});
    };
    const bool sends_first = chance(early_percent_);
    if (sends_first) send(attempt);
    if (!work_on(record, stop)) return;
    if (!sends_first) send(attempt);
    if (planned_bug() == bug::leaked && numbers[0] == 0) send(setup_.book.new_attempt(0)), (void)injects(bug::leaked);
    setup_.book.succeed(attempt);
    finish(numbers);
  }

  const int early_percent_ = one_of({0, 50, 100});
  const bool stops_by_token_ = chance(50);
  std::stop_source stop_;
  transactional_processor processor_{any_config()};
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

}  // namespace kafka::test
