// SPDX-License-Identifier: Apache-2.0
#include "client/loops/share/share_workers.hpp"

#include <algorithm>
#include <condition_variable>
#include <optional>
#include <stop_token>
#include <utility>
#include <vector>

#include "client/loops/share/share_handler_error.hpp"
#include "client/runtime/thread_start.hpp"
#include "system/thread.hpp"

namespace kafka::client {

namespace {

constexpr std::size_t share_threads_max = 4096;

}  // namespace

void share_workers::run() {
  const bool has_valid_threads = options_.concurrency >= 1 && options_.concurrency <= share_threads_max;
  if (!has_valid_threads || !handler_)
    throw error(client_errc::invalid_argument, "a handler and 1 to 4096 threads are required");
  if (engine_.is_closed()) throw error(client_errc::closed, "the consumer was closed");

  const std::stop_callback on_stop_token(options_.stop, [this] {
    engine_.stop_acquiring();
    engine_.nudge();
    stop_.stop();
  });
  engine_.begin_loop(guards_);
  // Watching for share_consumer::stop() costs the IO thread a timer. Unless a running handler is affected, it is enough
  // that the workers check between records.
  std::stop_token stop_call;
  if (handler_.takes_token() || engine_.config().stop_timeout) stop_call = engine_.watch_stop();
  const std::stop_callback on_stop_call(stop_call, [this] { stop_.stop(); });
  const std::stop_callback on_close(engine_.watch_close(), [this] { stop_.interrupt(); });
  std::optional<system::thread> timer;
  try {
    if (engine_.config().stop_timeout) timer.emplace([this] { watch_deadline(); });
  } catch (...) {
    fail(std::current_exception());
  }

  on_threads(options_.concurrency, [this] { work(); });
  take_final_steps();

  // This lets the timer's thread end.
  stop_.time_out();
  timer.reset();
  engine_.end_loop();
  while (!has_failed_) {
    const error problem = end_.take_error();
    if (!problem) break;
    report(problem);
  }
  if (thrown_) std::rethrow_exception(thrown_);
}

// --- the workers

void share_workers::on_threads(std::size_t threads, const std::function<void()>& each) noexcept {
  std::vector<system::thread> others;
  const auto body = [&] {
    begin_thread(engine_.config().connection, "worker");
    each();
  };
  try {
    while (others.size() + 1 < threads) others.emplace_back(body, system::thread::signals::inherited);
  } catch (...) {
    fail(std::current_exception());
  }
  each();
}

void share_workers::work() noexcept {
  try {
    demand_estimate estimate(engine_);
    while (const auto supply = next_supply(estimate)) work_through(*supply, estimate);
  } catch (...) {
    fail(std::current_exception());
  }
  // Stop acquiring records now, because the other threads may stay in their handlers for a long time.
  engine_.stop_acquiring();
  stop_.stop();
}

void share_workers::work_through(polled_records& supply, demand_estimate& estimate) {
  const steady_time begin = std::chrono::steady_clock::now();
  std::size_t started = 0;
  std::size_t succeeded = 0;
  while (!must_stop()) {
    const acquired_record* const record = supply.take();
    if (!record) break;
    ++started;
    if (handle(*record)) ++succeeded;
  }
  if (started > 0) estimate.learn(std::chrono::steady_clock::now() - begin, succeeded);
}

std::shared_ptr<polled_records> share_workers::next_supply(const demand_estimate& estimate) {
  ++free_threads_;
  // With a slow handler, the free threads decide at how many brokers the poll of another thread may wait.
  if (!engine_.speed.is_quick()) engine_.nudge();
  const std::lock_guard lock(polling_);
  while (!must_stop()) {
    if (supply_ && !supply_->is_used_up()) break;
    poll(estimate);
  }
  --free_threads_;
  if (must_stop()) return nullptr;
  return supply_;
}

void share_workers::poll(const demand_estimate& estimate) {
  supply_.reset();
  const std::size_t free = free_threads_;
  const auto is_outdated = [&] {
    if (must_stop()) return true;
    return free_threads_ > free && !engine_.speed.is_quick();
  };
  const share_engine::poll_request request{estimate.demand(free), static_cast<bool>(options_.on_error), taken_by::loop};
  auto polled = engine_.poll(request, never, is_outdated);
  supply_ = std::make_shared<polled_records>(std::move(polled.records));
  if (must_stop()) return;
  if (polled.is_final) throw polled.failure;
  if (polled.failure) report(polled.failure);
}

// --- one record

bool share_workers::handle(const acquired_record& record) {
  share_attempt attempt(rules_, record, guards_);
  const std::stop_token& token = stop_.token_for(record);
  std::exception_ptr thrown;
  try {
    if (attempt.needs_handler()) handler_(record, token);
  } catch (...) {
    thrown = std::current_exception();
  }
  // A handler whose token was triggered may have returned early, or thrown because of that.
  const bool is_interrupted = handler_.takes_token() && token.stop_requested();
  if (is_interrupted) thrown = nullptr;
  attempt.on_handler_ended(thrown, is_interrupted);
  if (attempt.needs_letter()) write_letter(attempt);

  if (attempt.fatal()) fail(attempt.fatal());
  if (!attempt.problem()) return true;
  report(error_of_attempt(record, attempt.problem()), attempt.is_retried());
  return false;
}

void share_workers::write_letter(share_attempt& attempt) {
  const auto promise = std::make_shared<promised<error>>();
  const letter_wait wait(attempt, stop_, [promise](const error& result) { promise->set(result); });
  const error result = promise->get();
  attempt.on_letter_ended(result, std::chrono::steady_clock::now());
}

// --- the end

void share_workers::watch_deadline() noexcept {
  begin_thread(engine_.config().connection, "worker");
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any sleep;
  sleep.wait(lock, stop_.stopped(), [] { return false; });
  sleep.wait_until(lock, stop_.timed_out(), stop_.deadline(), [] { return false; });
  stop_.time_out();
}

void share_workers::take_final_steps() noexcept {
  if (try_final_steps()) return;
  // Memory has run out. The dead letters are worth another try, because they save records.
  end_.cancel();
  (void)try_final_steps();
}

bool share_workers::try_final_steps() noexcept {
  try {
    if (supply_) std::exchange(supply_, nullptr)->put_back(engine_);
    while (true) {
      const auto woken = std::make_shared<promised<bool>>();
      switch (end_.advance([woken] { woken->set(true); })) {
        case share_loop_end::task::wait:
          (void)woken->get();
          break;
        case share_loop_end::task::handle_last_deliveries:
          handle_last_deliveries(*end_.last_deliveries());
          break;
        case share_loop_end::task::finish:
          return true;
      }
    }
  } catch (...) {
    fail(std::current_exception());
    return false;
  }
}

void share_workers::handle_last_deliveries(polled_records& supply) {
  on_threads(std::min(options_.concurrency, supply.size()), [&] {
    try {
      // A failure does not end this, because the group may never deliver these records again.
      while (!engine_.is_closed()) {
        const acquired_record* const record = supply.take();
        if (!record) break;
        handle(*record);
      }
    } catch (...) {
      fail(std::current_exception());
    }
  });
}

// --- errors

void share_workers::report(const error& problem, bool is_retried) {
  const std::lock_guard lock(reporting_);
  if (engine_.is_abandoned()) return;
  try {
    if (options_.on_error) {
      options_.on_error(problem);
    } else if (const std::optional<std::string> line = retry_log_.line_for(problem, is_retried, after({}))) {
      engine_.config().log(log_level::error, *line);
    }
  } catch (...) {
    fail(std::current_exception());
  }
}

void share_workers::fail(std::exception_ptr thrown) noexcept {
  const bool is_first = !has_failed_.exchange(true);
  if (is_first) thrown_ = std::move(thrown);
  engine_.nudge();
}

}  // namespace kafka::client
