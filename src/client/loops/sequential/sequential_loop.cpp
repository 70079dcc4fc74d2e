// SPDX-License-Identifier: Apache-2.0
#include "client/loops/sequential/sequential_loop.hpp"

#include <utility>
#include <vector>

namespace kafka::client {

namespace {

/// After this time, the IO thread commits the processed records in place of the loop. It is longer than the loop's
/// keep-alive interval, so that only a slow handler causes such a commit.
constexpr std::chrono::milliseconds commit_overdue_after{200};

}  // namespace

sequential_loop::sequential_loop(consumer_engine& engine, const loop_options& options, loop_control& control,
                                 std::function<bool()> is_on_strand, loop_goal* goal)
    : engine_(engine),
      control_(control),
      goal_(goal),
      errors_(engine, options),
      current_(engine, control, record_loop::style::sequential, std::move(is_on_strand)) {
  errors_.check_membership();
}

sequential_loop::poll_result sequential_loop::poll(std::size_t records_max, const std::function<bool()>& must_stop) {
  end_poll();
  errors_.report_handler_failures(control_);
  errors_.check_background_errors();
  // The goal is checked when no polled record is left, so that a later loop need not fetch anything again.
  if (must_stop() || update_goal()) return poll_result::again;

  error failure;
  std::vector<record_chunk> chunks = current_.failures().take_due();
  if (chunks.empty()) chunks = engine_.poll_unprocessed(failure, records_max);
  if (!chunks.empty()) {
    failure = current_.begin(std::move(chunks));
    if (current_.all().size() > 1) engine_.commit_by(after(commit_overdue_after));
    if (!failure) return poll_result::records;
  }
  if (failure && goal_) goal_->on_poll_error(failure);
  errors_.check_poll(failure);
  engine_.commit_progress();  // a callback may have called seek
  // Even a poll without records may have applied an assignment, or moved a position.
  if (failure || update_goal()) return poll_result::again;
  return poll_result::nothing;
}

bool sequential_loop::update_goal() {
  if (!goal_) return false;
  goal_->update();
  return goal_->is_reached();
}

void sequential_loop::keep_alive() {
  current_.report_progress();
  errors_.report_handler_failures(control_);
  if (engine_.config().group_id.empty()) return;
  engine_.commit_progress();
  engine_.keep_alive();
  errors_.check_background_errors();
  engine_.commit_by(after(commit_overdue_after));
}

void sequential_loop::end_poll() {
  if (current_.all().empty()) return;
  current_.end();
  engine_.commit_progress();
}

shutdown_step sequential_loop::continue_shutdown(shutdown_mode mode) {
  control_.stop();
  // The decision comes first, so that the two calls after it see the result of the last letter.
  const shutdown_step step = control_.check_shutdown(mode, /*has_running_handlers=*/false);
  current_.failures().apply_written_letters();
  errors_.report_handler_failures(control_);
  return step;
}

}  // namespace kafka::client
