// SPDX-License-Identifier: Apache-2.0
#include "client/engine/admin_engine.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace kafka::client {

admin_engine::admin_engine(admin_config config, std::shared_ptr<runtime> running)
    : config_(std::move(config)), runtime_(std::move(running)) {}

std::shared_ptr<admin_engine> admin_engine::make(admin_config config, std::shared_ptr<runtime> running) {
  const core_config settings = checked_core_config(config, false);
  auto made = std::make_shared<admin_engine>(std::move(config), std::move(running));
  made->start(settings);
  return made;
}

void admin_engine::start(const core_config& settings) {
  runtime_->start(std::make_unique<core>(settings), sink_of(weak_from_this()));
}

void admin_engine::take(actions& step) {
  for (completed_call& over : step.calls) {
    const auto done = calls_.take(over.id);
    if (done) guarded(config_.log, "an admin handler", [&] { done(std::move(over)); });
  }
  continue_closing();
}

operation_id admin_engine::call(std::shared_ptr<admin_operation> what, callback done,
                                std::optional<std::chrono::milliseconds> timeout, const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  if (closed_) {
    lock.unlock();
    done({0, nullptr, closed_by_user()});
    return 0;
  }
  const operation_id id = calls_.add(std::move(done));
  lock.unlock();
  runtime_->post(event::admin_call_started{id, std::move(what), after(timeout.value_or(config_.api_timeout))}, stop);
  return id;
}

void admin_engine::cancel(operation_id id) {
  const auto done = calls_.take(id);
  if (!done) return;
  runtime_->post(event::operation_cancelled{id});
  done({id, nullptr, cancelled_by_user()});
}

void admin_engine::close(steady_time deadline, std::function<void(error)> done) {
  std::unique_lock lock(mutex_);
  if (is_ending_) {
    lock.unlock();
    return shut_down(closed_by_user(), [done = std::move(done)] { done({}); });
  }
  close_deadline_ = std::min(close_deadline_, deadline);
  closed_ = true;
  closes_.push_back(std::move(done));
  runtime_->wake();
}

void admin_engine::continue_closing() {
  steady_time push_by;
  {
    const std::lock_guard lock(mutex_);
    if (closes_.empty() || is_ending_) return;
    if (!calls_.empty()) {
      if (std::chrono::steady_clock::now() < close_deadline_) return runtime_->wake_at(close_deadline_);
      close_result_ = {client_errc::timed_out, "admin calls were still running"};
    }
    push_by = close_deadline_;
  }
  shut_down(closed_by_user(), nullptr, push_by);
}

void admin_engine::shut_down(const error& why, std::function<void()> done, steady_time push_by) {
  std::unique_lock lock(mutex_);
  closed_ = is_ending_ = true;
  if (!close_result_ && !calls_.empty()) close_result_ = why;
  auto last = [closes = std::exchange(closes_, {}), result = close_result_, done = std::move(done)] {
    for (const auto& close : closes) close(result);
    if (done) done();
  };
  lock.unlock();
  runtime_->shut_down(
      why,
      [self = shared_from_this(), why, last = std::move(last)]() mutable {
        for (auto& [id, left] : self->calls_.take_all()) left({id, nullptr, why});
        keeping_alive(std::move(self), std::move(last))();
      },
      push_by);
}

}  // namespace kafka::client
