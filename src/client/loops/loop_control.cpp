// SPDX-License-Identifier: Apache-2.0
#include "client/loops/loop_control.hpp"

#include <cstddef>
#include <string>
#include <utility>

#include "base/assertion.hpp"
#include "client/progress/letter.hpp"
#include "system/random.hpp"

namespace kafka::client {

namespace {

constexpr std::size_t reports_max = 256;

/// The error that on_error gets. `predicate` completes a sentence about the record.
error report_of(const record_view& failed, const error& cause, const std::string& predicate) {
  const topic_partition where = failed.to_topic_partition();
  const std::string subject = "offset " + std::to_string(failed.offset()) + " of " + to_string(where);
  return cause.with_context(subject + " " + predicate).with_partition(where);
}

}  // namespace

loop_control::loop_control(consumer_engine& engine, const std::stop_token& stop_by, bool takes_token,
                           letter_sender sender)
    : engine_(engine),
      takes_token_(takes_token),
      letter_sender_(sender),
      jitter_seed_(system::random_number()),
      stop_by_(stop_by),
      on_stop_(stop_by, [this] { on_stop_requested(); }) {
  // Tokens and stop_timeout must work while a handler blocks the polling thread.
  const bool needs_prompt_stop = takes_token || engine.config().stop_timeout;
  signals_->is_watched = needs_prompt_stop && engine.running().has_io_thread();
}

// --- stop tokens, shutdown and revocations

void loop_control::on_stop_requested() {
  stop();
  engine_.nudge();
}

std::stop_token loop_control::token_of(const topic_partition& partition) const {
  if (takes_token_ || has_policy_) return signals_->token_of(partition);
  return {};
}

shutdown_step loop_control::check_shutdown(shutdown_mode mode, bool has_running_handlers) const {
  const shutdown_state state{.mode = mode,
                             .stopped_at = signals_->stopped_at(),
                             .has_running_handlers = has_running_handlers,
                             .has_letters_in_flight = letters_->has_in_flight(),
                             .is_consumer_closed = engine_.is_closed()};
  KAFKA_ASSERT(state.stopped_at != never, "a shutdown begins with stop()");
  return next_shutdown_step(engine_.config(), state, after({}));
}

revocation_step loop_control::check_revocation(const std::vector<topic_partition>& partitions, steady_time since,
                                               bool may_commit, bool has_running_handlers) const {
  const revocation_state state{.since = since,
                               .stopped_at = signals_->stopped_at(),
                               .may_commit = may_commit,
                               .has_running_handlers = has_running_handlers,
                               .has_letters_in_flight = letters_->has_in_flight(partitions),
                               .is_consumer_closed = engine_.is_closed()};
  return next_revocation_step(engine_.config(), state, after({}));
}

bool loop_control::pause_awaits_letters(const topic_partition& partition, steady_time since) const {
  if (engine_.is_closed()) return false;
  if (after({}) >= letter_deadline(engine_.config(), since, signals_->stopped_at())) return false;
  return letters_->has_in_flight({partition});
}

// --- handlers that have not finished their record

bool loop_control::may_be_caused_by_stop(const std::stop_token& stop) const noexcept {
  if (is_interrupted(stop)) return true;
  // Without a policy, the application gets every exception of a handler that knows nothing of the stop.
  if (!has_policy_) return false;
  return stop.stop_requested() || is_stopped();
}

unfinished_outcome loop_control::on_unfinished(const record_view& failed, const std::exception_ptr& thrown,
                                               const std::stop_token& stop, failure_count count,
                                               std::uint32_t ticket) noexcept try {
  if (!thrown) return {};
  if (may_be_caused_by_stop(stop)) return {};
  const failed_call call{.record = failed, .thrown = thrown, .now = after({}), .random = jitter_seed_++};
  const failure_verdict verdict = judge_failure(engine_.config().on_failure, call, count, allowance_);
  switch (verdict.next) {
    case failure_verdict::step::retry:
      return {.waiting = schedule_retry(failed, verdict, count)};
    case failure_verdict::step::write_letter:
      return {.waiting = start_letter(failed, verdict, count, ticket)};
    case failure_verdict::step::stop:
      break;
  }
  return {.fatal = verdict.thrown};
} catch (...) {
  return {.fatal = std::current_exception()};
}

failed_record loop_control::schedule_retry(const record_view& failed, const failure_verdict& verdict,
                                           failure_count count) {
  const steady_time retry_at = after(verdict.wait);
  ++engine_.failures.retries;
  const std::string wait = std::to_string(verdict.wait.count()) + " ms";
  add_report(report_of(failed, verdict.cause, "is retried in " + wait), consequence::retry);
  return failed_record::for_retry(count, retry_at, verdict.hold, engine_.failures.waiting);
}

failed_record loop_control::start_letter(const record_view& failed, const failure_verdict& verdict, failure_count count,
                                         std::uint32_t ticket) {
  const consumer_config& config = engine_.config();
  const dead_letter_topic& target = config.on_failure.dead_letters;
  error report = report_of(failed, verdict.cause, "goes to " + target.topic);
  auto letter = std::make_shared<pending_letter>();
  letter->ticket = ticket;
  letter->content = make_letter(target, failed, {config.group_id, count.attempts, verdict.thrown});

  if (letter_sender_ == letter_sender::transaction) {
    add_report(std::move(report), consequence::letter);
    return failed_record::for_unsent_letter(count, std::move(letter), engine_.failures.waiting);
  }
  letters_->send(engine_, failed.to_topic_partition(), letter);
  add_report(std::move(report), consequence::letter);
  return failed_record::for_sent_letter(count, std::move(letter), engine_.failures.waiting);
}

void loop_control::add_report(error failure, consequence next) {
  {
    const std::lock_guard lock(reports_mutex_);
    reports_.push_back({std::move(failure), next});
    has_report_backlog_ = reports_.size() >= reports_max;
  }
  const bool is_loop_woken = signals_->has_results.exchange(true);
  if (!is_loop_woken) engine_.wake_loop();
}

// --- for the polling thread

void loop_control::report(const loop_options::error_handler& on_error) {
  // A loop that is ending leaves such a record to the partition's next owner.
  if (next_report() != never && signals_->stopped_at() == never) letters_->resend_due(engine_);
  if (!signals_->has_results) return;
  signals_->has_results = false;

  std::unique_lock lock(reports_mutex_);
  std::vector<failure_report> reports = std::exchange(reports_, {});
  has_report_backlog_ = false;
  lock.unlock();
  const letter_outbox::failures failed_letters = letters_->take_failures();
  if (failed_letters.retried) reports.push_back({failed_letters.retried, consequence::letter});

  if (engine_.is_abandoned()) return;
  if (const std::optional<std::string> line = allowance_.take_log_line()) engine_.config().log(log_level::error, *line);
  for (const failure_report& one : reports) {
    if (engine_.is_abandoned()) return;  // on_error may destroy the consumer
    if (on_error) {
      on_error(one.failure);
    } else {
      log(one);
    }
  }
  if (engine_.is_abandoned()) return;
  if (failed_letters.fatal) throw error(failed_letters.fatal);
}

void loop_control::log(const failure_report& one) {
  const bool is_retried = one.next == consequence::retry;
  const std::optional<std::string> line = retry_log_.line_for(one.failure, is_retried, after({}));
  if (line) engine_.config().log(log_level::error, *line);
}

std::vector<std::shared_ptr<pending_letter>> loop_control::take_acknowledged_letters() {
  if (!has_policy_) return {};
  return letters_->take_acknowledged();
}

}  // namespace kafka::client
