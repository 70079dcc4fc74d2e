// SPDX-License-Identifier: Apache-2.0
#include "client/loops/loop_control.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "client/progress/letter.hpp"
#include "system/random.hpp"

namespace kafka::client {

namespace {

constexpr std::size_t reports_max = 256;
/// How long a stop or a revocation waits for letters. One that takes longer may be written twice.
constexpr std::chrono::milliseconds letter_time{2000};

}  // namespace

loop_control::loop_control(consumer_engine& engine, const std::stop_token& stop_by, bool takes_token,
                           bool in_transactions)
    : engine_(engine),
      takes_token_(takes_token),
      in_transactions_(in_transactions),
      seed_(system::random_number()),
      stop_by_(stop_by),
      on_stop_(stop_by, [this] { stop(), engine_.nudge(); }) {
  signals_->is_watched = (takes_token || engine.config().stop_timeout) && engine.running().has_io_thread();
}

steady_time loop_control::deadline() const noexcept {
  const auto& timeout = engine_.config().stop_timeout;
  return timeout ? deadline_after(signals_->stopped_at(), *timeout) : never;
}

setback loop_control::judge(const record_view& failed, const std::exception_ptr& thrown, const std::stop_token& stop,
                            failure_count count, std::uint32_t tag) noexcept {
  setback out;
  if (!thrown || excuses(stop)) return out;
  try {
    const consumer_config& config = engine_.config();
    const failure_verdict verdict = judge_failure(config.on_failure, failed, thrown, count, seed_++);
    if (verdict.next == failure_verdict::step::stop) std::rethrow_exception(verdict.thrown);
    const topic_partition where = failed.to_topic_partition();
    std::string context = "offset " + std::to_string(failed.offset()) + " of " + to_string(where);
    if (verdict.next == failure_verdict::step::retry) {
      context += " is retried in " + std::to_string(verdict.wait.count()) + " ms";
      out.retry_at = after(verdict.wait);
      ++engine_.failures.retries;
    } else {
      context += " goes to " + config.on_failure.dead_letters.topic;
      record content = make_letter(config.on_failure.dead_letters, failed, {config.group_id, count.attempts, thrown});
      out.letter = std::make_shared<pending_letter>();
      out.letter->tag = tag;
      if (in_transactions_) {
        out.letter->content = std::move(content);
        out.retry_at = after({});
      } else {
        write(where, std::move(content), out.letter);
      }
    }
    add_report(verdict.cause.with_context(context).with_partition(where));
    out.count = count;
    ++engine_.failures.waiting;
    out.waits.reset(&engine_.failures.waiting);
  } catch (...) {
    out.thrown = std::current_exception();
  }
  return out;
}

void loop_control::add_report(error failure) {
  {
    const std::lock_guard lock(mail_->mutex);
    mail_->reports.push_back(std::move(failure));
    is_congested_ = mail_->reports.size() >= reports_max;
  }
  if (!signals_->has_news.exchange(true)) engine_.wake_loop();
}

void loop_control::write(const topic_partition& source, record content, const std::shared_ptr<pending_letter>& letter) {
  std::unique_lock lock(mail_->mutex);
  ++mail_->writing[source];
  lock.unlock();
  auto done = [mail = mail_, signals = signals_, weak = engine_.weak_from_this(), source,
               letter](const error& failure) {
    const auto engine = std::static_pointer_cast<consumer_engine>(weak.lock());
    if (!engine) return;
    {
      const std::lock_guard relocked(mail->mutex);
      letter->is_written = !failure;
      if (failure) mail->failure = letter_failure(engine->config().on_failure.dead_letters, failure);
      if (!failure) mail->written.push_back(letter), ++engine->failures.dead_letters;
      if (--mail->writing[source] == 0) mail->writing.erase(source);
      signals->has_news = true;
    }
    engine->wake_loop();
  };
  write_letter(engine_.config().on_failure.dead_letters, std::move(content), std::move(done));
}

void loop_control::report(const loop_options::error_handler& on_error) {
  if (!signals_->has_news || !signals_->has_news.exchange(false)) return;
  std::unique_lock lock(mail_->mutex);
  const std::vector<error> reports = std::exchange(mail_->reports, {});
  const error failure = std::exchange(mail_->failure, {});
  is_congested_ = false;
  lock.unlock();
  for (const error& one : reports) {
    if (engine_.is_abandoned()) return;
    on_error ? on_error(one) : engine_.config().log(log_level::error, one.what());
  }
  if (failure && !engine_.is_abandoned()) throw error(failure);
}

std::vector<std::shared_ptr<pending_letter>> loop_control::take_written() {
  if (!has_policy_) return {};
  const std::lock_guard lock(mail_->mutex);
  return std::exchange(mail_->written, {});
}

bool loop_control::awaits_letters(steady_time since, const std::vector<topic_partition>* partitions) const {
  const auto longest = std::min(letter_time, engine_.config().max_poll_interval / 4);
  if (after({}) >= std::min(deadline_after(since, longest), deadline()) || engine_.is_closed()) return false;
  const std::lock_guard lock(mail_->mutex);
  const auto is_writing = [this](const topic_partition& one) { return mail_->writing.contains(one); };
  return partitions ? std::ranges::any_of(*partitions, is_writing) : !mail_->writing.empty();
}

}  // namespace kafka::client
