// SPDX-License-Identifier: Apache-2.0
#include "client/loops/share/share_loop_end.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/assertion.hpp"

namespace kafka::client {

// --- share_loop_stop

void share_loop_stop::stop() noexcept {
  if (config_.stop_timeout) {
    steady_time unset = never;
    deadline_.compare_exchange_strong(unset, after(*config_.stop_timeout));
  }
  stopped_.source.request_stop();
}

void share_loop_stop::interrupt() noexcept {
  stop();
  interrupted_.source.request_stop();
}

void share_loop_stop::time_out() noexcept {
  interrupt();
  timed_out_.source.request_stop();
}

// --- letter_wait

letter_wait::letter_wait(share_attempt& attempt, const share_loop_stop& stop, letter_callback done) {
  const auto has_ended = std::make_shared<std::atomic<bool>>(false);
  const auto end_once = [has_ended, done = std::move(done)](const error& result) {
    if (!has_ended->exchange(true)) done(result);
  };
  // The write starts even after stop_timeout, because closing still waits for the letter of a last delivery.
  attempt.write_letter(std::chrono::steady_clock::now(), end_once);
  on_timeout_.emplace(stop.timed_out(), [end_once] {
    end_once(error(client_errc::timed_out, "the loop's stop_timeout has passed").with_outcome(write_outcome::unknown));
  });
}

// --- share_loop_end

share_loop_end::task share_loop_end::advance(const std::function<void()>& wake) {
  if (must_wait()) return task::wait;
  switch (step_) {
    case step::finish_handlers:
      return begin_flush(step::flush, wake);

    case step::flush:
      note_flush_result();
      return begin_last_deliveries(wake);

    case step::handle_last_deliveries:
      if (last_deliveries_) std::exchange(last_deliveries_, nullptr)->put_back(engine_);
      // If the brokers have not responded to the first flush, a second one would only double the wait.
      if (flush_failure_) return begin_letters(wake);
      return begin_flush(step::flush_again, wake);

    case step::flush_again:
      note_flush_result();
      return begin_letters(wake);

    case step::write_letters:
    case step::done:
      break;
  }
  step_ = step::done;
  return task::finish;
}

bool share_loop_end::must_wait() const noexcept {
  if (!awaited_ || awaited_->is_complete) return false;
  // A cancellation does not end the wait for letters. Closing does, because it waits for them itself.
  if (step_ == step::write_letters) return !engine_.is_closed();
  return !is_cancelled_;
}

steady_time share_loop_end::deadline_of_step() const {
  return std::min(stop_.deadline(), after(engine_.config().connection.request_timeout));
}

share_loop_end::task share_loop_end::begin_flush(step which, const std::function<void()>& wake) {
  if (is_cancelled_) return begin_letters(wake);
  step_ = which;
  const auto started = std::make_shared<operation>();
  engine_.flush(deadline_of_step(), completion_of(started, wake));
  awaited_ = started;
  return task::wait;
}

void share_loop_end::note_flush_result() {
  const auto flush = std::exchange(awaited_, nullptr);
  if (is_cancelled_) return;
  KAFKA_ASSERT(flush->is_complete, "only a cancellation overtakes a flush");
  // A flush that stop_timeout ends has not failed: its acknowledgements are still sent, and closing waits for them.
  if (std::chrono::steady_clock::now() < stop_.deadline()) flush_failure_ = flush->result;
}

share_loop_end::task share_loop_end::begin_last_deliveries(const std::function<void()>& wake) {
  if (is_cancelled_) return begin_letters(wake);
  acquired_records unreleased = engine_.take_unreleased();
  if (unreleased.empty()) return begin_letters(wake);
  last_deliveries_ = std::make_shared<polled_records>(std::move(unreleased));
  step_ = step::handle_last_deliveries;
  return task::handle_last_deliveries;
}

share_loop_end::task share_loop_end::begin_letters(const std::function<void()>& wake) {
  if (!has_dead_letters(engine_.config().on_failure) || engine_.is_closed()) {
    step_ = step::done;
    return task::finish;
  }
  step_ = step::write_letters;
  const auto started = std::make_shared<operation>();
  engine_.write_abandonment_letters(deadline_of_step(), completion_of(started, wake));
  awaited_ = started;
  return task::wait;
}

std::function<void(error)> share_loop_end::completion_of(std::shared_ptr<operation> started,
                                                         std::function<void()> wake) {
  return [started = std::move(started), wake = std::move(wake)](error result) {
    started->result = std::move(result);
    started->is_complete = true;
    wake();
  };
}

error share_loop_end::take_error() {
  KAFKA_ASSERT(step_ == step::done, "a loop reports its errors last");
  if (flush_failure_) return std::exchange(flush_failure_, {});
  if (is_cancelled_ || !reports_problems_) return {};
  return engine_.take_problem();
}

}  // namespace kafka::client
