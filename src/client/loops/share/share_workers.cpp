// SPDX-License-Identifier: Apache-2.0
#include "client/loops/share/share_workers.hpp"

#include <algorithm>
#include <condition_variable>
#include <optional>
#include <stop_token>
#include <utility>
#include <vector>

#include "client/runtime/thread_start.hpp"
#include "system/thread.hpp"

namespace kafka::client {

namespace {

constexpr std::size_t share_threads_max = 4096;

}  // namespace

void share_workers::run() {
  if (options_.concurrency == 0 || options_.concurrency > share_threads_max || !handler_)
    throw error(client_errc::invalid_argument, "a handler and 1 to 4096 threads are required");
  if (engine_.is_closed()) throw error(client_errc::closed, "the consumer was closed");
  const std::stop_callback wake(options_.stop, [this] {
    engine_.stop_acquiring();
    engine_.nudge();
    ending_.stop();
  });
  engine_.begin_loop(guards_);
  const bool hears_stop = handler_.takes_token() || engine_.config().stop_timeout;
  const std::stop_callback interrupt(hears_stop ? engine_.watch_stop() : std::stop_token(), [this] { ending_.stop(); });
  const std::stop_callback on_close(engine_.watch_close(), [this] { ending_.interrupt(); });
  std::optional<system::thread> timer;
  try {
    if (engine_.config().stop_timeout) timer.emplace([this] { watch_deadline(); });
  } catch (...) {
    fail(std::current_exception());
  }
  on_threads(options_.concurrency, [this] { work(); });
  const error late = finish();
  save_waiting();
  ending_.expire();
  timer.reset();
  engine_.end_loop();
  if (late && !has_failed_) report(late);
  // Take the errors one at a time, so that the next poll or close reports the rest if on_error throws.
  while (options_.on_error && !has_failed_) {
    const error problem = engine_.take_problem();
    if (!problem) break;
    report(problem);
  }
  if (thrown_) std::rethrow_exception(thrown_);
}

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
    for (share_appetite appetite(engine_); const auto from = next_supply(appetite);) {
      const steady_time begin = std::chrono::steady_clock::now();
      std::size_t started = 0;
      std::size_t succeeded = 0;
      for (const acquired_record* record = nullptr; !is_over() && (record = from->take()) != nullptr; ++started) {
        if (handle(*record)) ++succeeded;
      }
      if (started > 0) appetite.learn(std::chrono::steady_clock::now() - begin, succeeded);
    }
  } catch (...) {
    fail(std::current_exception());
  }
  // Stop acquiring records now, because the other threads may stay in their handlers for a long time.
  engine_.stop_acquiring();
  ending_.stop();
}

std::shared_ptr<share_supply> share_workers::next_supply(const share_appetite& appetite) {
  ++free_threads_;
  // With a slow handler, the free threads decide at how many brokers the poll of another thread may wait.
  const auto is_slow = [this] { return engine_.speed.brokers_max(0) == 0; };
  if (is_slow()) engine_.nudge();
  const std::lock_guard lock(polling_);
  while (!is_over() && (!supply_ || supply_->is_used_up())) {
    supply_.reset();
    const std::size_t free = free_threads_;
    auto polled = engine_.poll({appetite.demand(free), static_cast<bool>(options_.on_error), false}, never,
                               [&] { return is_over() || (free_threads_ > free && is_slow()); });
    supply_ = std::make_shared<share_supply>(std::move(polled.records));
    if (is_over()) break;
    if (polled.is_final) throw polled.failure;
    if (polled.failure) report(polled.failure);
  }
  --free_threads_;
  return is_over() ? nullptr : supply_;
}

bool share_workers::handle(const acquired_record& record) {
  share_attempt attempt(rules_, record, guards_);
  make_attempt(attempt, handler_, ending_.tokens());
  if (attempt.fatal) fail(attempt.fatal);
  if (attempt.problem) return report(retry_after(record, attempt.problem)), false;
  record.accept();
  return true;
}

void share_workers::watch_deadline() noexcept {
  begin_thread(engine_.config().connection, "worker");
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any sleep;
  sleep.wait(lock, ending_.tokens().stopped, [] { return false; });
  sleep.wait_until(lock, ending_.tokens().overdue, ending_.deadline(), [] { return false; });
  ending_.expire();
}

error share_workers::finish() noexcept {
  const auto flush = [this] { return ending_.failure_of_flush(engine_.flush_and_wait(ending_.flush_deadline())); };
  try {
    if (supply_) supply_->put_back(engine_);
    error late = flush();
    acquired_records last = engine_.take_rest();
    if (last.empty()) return late;
    const std::size_t threads = std::min(options_.concurrency, last.size());
    share_supply rest(std::move(last));
    on_threads(threads, [&] {
      try {
        for (const acquired_record* record = nullptr; !engine_.is_closed() && (record = rest.take()) != nullptr;)
          handle(*record);
      } catch (...) {
        fail(std::current_exception());
      }
    });
    rest.put_back(engine_);
    return late ? late : flush();
  } catch (...) {
    fail(std::current_exception());
    return {};
  }
}

void share_workers::save_waiting() noexcept {
  try {
    if (!engine_.needs_saving()) return;
    const auto over = std::make_shared<promised<error>>();
    engine_.save_waiting(ending_.flush_deadline(), [over](error why) { over->set(std::move(why)); });
    (void)over->get();
  } catch (...) {
    fail(std::current_exception());
  }
}

void share_workers::report(const error& problem) {
  const std::lock_guard lock(reporting_);
  if (engine_.is_abandoned()) return;
  try {
    options_.on_error ? options_.on_error(problem) : engine_.config().log(log_level::error, problem.message());
  } catch (...) {
    fail(std::current_exception());
  }
}

void share_workers::fail(std::exception_ptr thrown) noexcept {
  if (!has_failed_.exchange(true)) thrown_ = std::move(thrown);
  engine_.nudge();
}

}  // namespace kafka::client
