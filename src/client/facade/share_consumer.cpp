// SPDX-License-Identifier: Apache-2.0
// The blocking interface of share_engine. It starts the engine's operations and waits for their results.
#include <kafka/share_consumer.hpp>

#include "base/construct.hpp"
#include "base/process.hpp"
#include "client/engine/share_engine.hpp"
#include "client/facade/close_failure.hpp"
#include "client/loops/share/share_workers.hpp"
#include "client/runtime/inherited.hpp"

namespace kafka {

namespace {

/// The share_engine for which this thread is inside a single-threaded run(), or null.
thread_local const client::share_engine* looping_alone = nullptr;

/// The exclusive right to wait for records, held during one call of poll or run. With two waiting threads, the first to
/// return would stop the fetching for both. A single-threaded loop does not wait while it calls the application, so its
/// callbacks may poll under the loop's permit.
class poll_permit {
 public:
  /// Keeps the share_engine alive, because a callback may destroy the consumer during the poll or loop.
  poll_permit(std::shared_ptr<client::share_engine> engine, const char* call, bool is_single_threaded_loop)
      : engine_(std::move(engine)),
        outer_(std::exchange(looping_alone, is_single_threaded_loop ? engine_.get() : nullptr)) {
    if (client::is_inherited(engine_->origin, failure_)) return;
    if (engine_->running().inside()) {
      failure_ = {client_errc::would_deadlock, std::string(call) + " was called from inside a consumer callback"};
    } else if (outer_ != engine_.get() && !engine_->begin_poll()) {
      failure_ = {client_errc::invalid_state,
                  std::string(call) + " was called while another poll or loop is in progress"};
    }
  }
  poll_permit(const poll_permit&) = delete;
  poll_permit& operator=(const poll_permit&) = delete;
  ~poll_permit() {
    looping_alone = outer_;
    if (!failure_ && outer_ != engine_.get()) engine_->allow_next_poll();
  }

  [[nodiscard]] const error& failure() const noexcept { return failure_; }
  [[nodiscard]] client::share_engine& engine() const noexcept { return *engine_; }

 private:
  std::shared_ptr<client::share_engine> engine_;
  const client::share_engine* outer_;
  error failure_;
};

client::share_engine::poll_result poll_once(const std::shared_ptr<client::share_engine>& of,
                                            std::chrono::milliseconds timeout, const std::stop_token& stop,
                                            bool reports_problems) {
  const poll_permit permit(of, "poll", false);
  if (permit.failure()) return {.failure = permit.failure()};
  client::share_engine& engine = permit.engine();
  const std::stop_callback wake(stop, [&] { engine.nudge(); });
  const steady_time until = timeout.count() <= 0 ? steady_time::min() : client::after(timeout);
  return engine.poll({engine.usual_demand(), reports_problems}, until, [&] { return stop.stop_requested(); });
}

}  // namespace

share_consumer::share_consumer(consumer_config config, decision_handler on_decided) {
  client::runtime_options options = client::runtime_options_of(config);
  engine_ = bound_to_process(client::share_engine::make(std::move(config), std::move(on_decided),
                                                        client::make_threaded_runtime(std::move(options))));
}
share_consumer::share_consumer(std::string bootstrap_servers, std::string topic, std::string group)
    : share_consumer(consumer_config{.bootstrap_servers = std::move(bootstrap_servers), .group_id = std::move(group)}) {
  subscribe({std::move(topic)});
}
std::optional<share_consumer> share_consumer::create(consumer_config config, error& failure) {
  return construct_or_report<share_consumer>(failure, std::move(config));
}
std::optional<share_consumer> share_consumer::create(consumer_config config, decision_handler on_decided,
                                                     error& failure) {
  return construct_or_report<share_consumer>(failure, std::move(config), std::move(on_decided));
}
share_consumer& share_consumer::operator=(share_consumer&& other) noexcept {
  share_consumer ending(std::move(other));
  engine_.swap(ending.engine_);
  return *this;
}
share_consumer::~share_consumer() {
  if (!engine_ || engine_->origin.is_inherited()) return;
  const error failure = close(client::share_engine::closing_wait_max);
  if (failure != client_errc::would_deadlock)
    client::log_close_failure(engine_->config().log, "share consumer", failure);
  engine_->running().meter().silence();
  engine_->abandon();
}

void share_consumer::subscribe(const std::vector<std::string>& topics) {
  client::throw_if_inherited(engine_->origin);
  engine_->subscribe(topics);
}

acquired_records share_consumer::poll(std::chrono::milliseconds timeout, const std::stop_token& stop) {
  auto polled = poll_once(engine_, timeout, stop, false);
  if (polled.failure) throw polled.failure;
  return std::move(polled.records);
}
acquired_records share_consumer::poll(std::chrono::milliseconds timeout, error& failure, const std::stop_token& stop) {
  auto polled = poll_once(engine_, timeout, stop, true);
  failure = std::move(polled.failure);
  return std::move(polled.records);
}

std::vector<decided_range> share_consumer::flush(std::chrono::milliseconds timeout, const std::stop_token& stop) {
  client::throw_if_inherited(engine_->origin);
  const auto engine = engine_;  // a callback may destroy the consumer
  if (error failure = engine->flush_and_wait(client::after(timeout), stop)) throw failure;
  return engine->take_failed();
}

void share_consumer::run_parallel(std::size_t threads, const any_handler& handler, const std::stop_token& stop,
                                  const error_handler& on_error) {
  const poll_permit permit(engine_, "run", threads == 1);
  if (permit.failure()) throw permit.failure();
  client::share_workers(permit.engine(), handler, client::loop_options::of_call(stop, on_error, threads)).run();
}

void share_consumer::set_poll_records_max(std::size_t count) noexcept {
  engine_->set_poll_records_max(count);
}
void share_consumer::wakeup() noexcept {
  engine_->wakeup();
}
void share_consumer::stop() noexcept {
  engine_->stop_loops();
}
share_metrics share_consumer::metrics() const {
  return client::unless_inherited(engine_->origin, [&] { return engine_->metrics(); });
}
uuid share_consumer::instance_id(std::chrono::milliseconds timeout) {
  return client::wait_for_instance_id(engine_->running(), timeout, nullptr);
}
uuid share_consumer::instance_id(error& failure, std::chrono::milliseconds timeout) {
  return client::wait_for_instance_id(engine_->running(), timeout, &failure);
}

error share_consumer::close(std::chrono::milliseconds timeout) {
  if (engine_->origin.is_inherited()) return client::inherited_client();
  if (engine_->running().inside()) {
    engine_->leave(client::after(timeout),
                   [engine = engine_](const error&) { engine->shut_down(client_errc::closed, nullptr); });
    return {client_errc::would_deadlock,
            "close was called from inside a callback; the consumer will close after the callback returns"};
  }
  const auto over = std::make_shared<client::promised<error>>();
  const steady_time until = client::after(timeout);
  const auto engine = engine_;  // a callback may destroy the consumer
  engine->leave(until, [over](error why) { over->set(std::move(why)); });
  error outcome = over->get();
  client::shut_down_and_wait(*engine, client_errc::closed, until);
  return outcome;
}

void share_consumer::close_for_guard(std::chrono::milliseconds timeout, bool /*is_unwinding*/) {
  const auto engine = engine_;  // a callback may destroy the consumer
  if (!engine || engine->origin.is_inherited()) return;
  client::log_close_failure(engine->config().log, "share consumer", close(timeout));
}

// --- without exceptions

std::vector<decided_range> share_consumer::flush(error& failure, std::chrono::milliseconds timeout,
                                                 const std::stop_token& stop) {
  return call_or_report(failure, [&] { return flush(timeout, stop); });
}
void share_consumer::run(const any_handler& handler, error& failure, const std::stop_token& stop,
                         const error_handler& on_error) {
  call_or_report(failure, [&] { run(handler, stop, on_error); });
}
void share_consumer::run_parallel(std::size_t threads, const any_handler& handler, error& failure,
                                  const std::stop_token& stop, const error_handler& on_error) {
  call_or_report(failure, [&] { run_parallel(threads, handler, stop, on_error); });
}

}  // namespace kafka
