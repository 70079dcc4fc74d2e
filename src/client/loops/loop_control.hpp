// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/record.hpp>

#include "base/time.hpp"
#include "client/engine/consumer_engine.hpp"
#include "client/loops/failed_record.hpp"
#include "client/loops/letter_outbox.hpp"
#include "client/progress/failure_rules.hpp"
#include "client/progress/loop_options.hpp"
#include "client/progress/loop_signals.hpp"
#include "client/progress/retry_log.hpp"
#include "client/progress/revocation_rule.hpp"
#include "client/progress/shutdown_rule.hpp"

namespace kafka::client {

/// What becomes of a record that its handler has not finished. At most one member is set. With neither, the record
/// stays unprocessed, and whoever reads its partition next gets it again.
struct unfinished_outcome {
  /// This exception ends the loop.
  std::exception_ptr fatal = {};
  /// The record waits for its retry or its dead letter.
  std::optional<failed_record> waiting = {};
};

/// What all loops of a consumer have in common: the handlers' stop tokens, the failure policy, and the failures that
/// wait to be reported. It collects the facts for the rules in progress/, which make the decisions. Thread-safe.
class loop_control {
 public:
  /// Who sends dead letters: the failure policy's producer, or the loop in its transactions.
  enum class letter_sender : std::uint8_t { policy, transaction };

  /// A request of `stop_by` calls stop() and wakes the loop. `takes_token`: the handler has a stop token parameter.
  loop_control(consumer_engine& engine, const std::stop_token& stop_by, bool takes_token,
               letter_sender sender = letter_sender::policy);

  [[nodiscard]] const std::shared_ptr<loop_signals>& signals() const noexcept { return signals_; }
  [[nodiscard]] bool has_policy() const noexcept { return has_policy_; }

  // --- stop tokens, shutdown and revocations

  /// Empty if neither the handler nor the policy needs one.
  [[nodiscard]] std::stop_token token_of(const topic_partition& partition) const;
  /// Whether a handler that has just ended may have returned early because of its token.
  [[nodiscard]] bool is_interrupted(const std::stop_token& stop) const noexcept {
    return takes_token_ && stop.stop_requested();
  }
  /// Whether the application has asked the loop to end.
  [[nodiscard]] bool is_stopped() const noexcept { return stop_by_.stop_requested() || engine_.loops_stopped(); }
  /// Begins the shutdown, unless it has begun: triggers all tokens, and starts stop_timeout. Hold no lock.
  void stop() const { signals_->stop_all(after({})); }
  /// When stop_timeout expires; `never` without it, and before stop().
  [[nodiscard]] steady_time deadline() const noexcept {
    return stop_deadline(engine_.config(), signals_->stopped_at());
  }
  /// Asks next_shutdown_step(). Call stop() first.
  [[nodiscard]] shutdown_step check_shutdown(shutdown_mode mode, bool has_running_handlers) const;
  /// Asks next_revocation_step().
  [[nodiscard]] revocation_step check_revocation(const std::vector<topic_partition>& partitions, steady_time since,
                                                 bool may_commit, bool has_running_handlers) const;
  /// Whether a paused partition, which has waited `since` then, must still wait for its dead letters.
  [[nodiscard]] bool pause_awaits_letters(const topic_partition& partition, steady_time since) const;

  // --- handlers that have finished their records

  /// Not for records that have become dead letters. Call it before the next handler of the same thread starts.
  void on_processed(std::size_t count = 1) noexcept { allowance_.on_processed(count); }

  // --- handlers that have not finished their record

  /// Whether an exception may be due to the end of the loop or to a revocation. It then does not count as a failure.
  [[nodiscard]] bool may_be_caused_by_stop(const std::stop_token& stop) const noexcept;
  /// Applies the failure policy to a handler that has thrown. If it was only interrupted, `thrown` is null. `count` has
  /// the record's earlier failures. Sends the dead letter, if there is one, with this `ticket`. Calls the application's
  /// code, so hold no lock.
  [[nodiscard]] unfinished_outcome on_unfinished(const record_view& failed, const std::exception_ptr& thrown,
                                                 const std::stop_token& stop, failure_count count,
                                                 std::uint32_t ticket = 0) noexcept;
  /// What follows from a failure. Without an error handler, not every retry is logged.
  enum class consequence : std::uint8_t { retry, letter };
  /// Keeps a failure for report().
  void add_report(error failure, consequence next);
  /// Whether so many failures wait for report() that no handler should start.
  [[nodiscard]] bool has_report_backlog() const noexcept { return has_report_backlog_.load(std::memory_order_relaxed); }

  // --- for the polling thread

  /// Passes the failures to `on_error`, or to the log, and sends the dead letters again that are due. Throws if one can
  /// never be written. Call it before each wait for the engine, and take_acknowledged_letters() afterwards.
  void report(const loop_options::error_handler& on_error);
  /// When to call report() again at the latest.
  [[nodiscard]] steady_time next_report() const noexcept { return letters_->next_resend(); }
  [[nodiscard]] std::vector<std::shared_ptr<pending_letter>> take_acknowledged_letters();

 private:
  struct failure_report {
    error failure;
    consequence next;
  };

  [[nodiscard]] failed_record schedule_retry(const record_view& failed, const failure_verdict& verdict,
                                             failure_count count);
  [[nodiscard]] failed_record start_letter(const record_view& failed, const failure_verdict& verdict,
                                           failure_count count, std::uint32_t ticket);
  void on_stop_requested();
  void log(const failure_report& one);

  consumer_engine& engine_;
  letter_allowance& allowance_ = engine_.allowance();
  const bool takes_token_;
  const letter_sender letter_sender_;
  const bool has_policy_ = is_on(engine_.config().on_failure);
  const std::shared_ptr<loop_signals> signals_ = std::make_shared<loop_signals>();
  const std::shared_ptr<letter_outbox> letters_ = std::make_shared<letter_outbox>(signals_);
  std::atomic<std::uint64_t> jitter_seed_;

  std::mutex reports_mutex_;
  std::vector<failure_report> reports_;
  std::atomic<bool> has_report_backlog_{false};
  /// Only for the polling thread.
  retry_log retry_log_;

  const std::stop_token stop_by_;
  /// The last member, because its constructor calls the callback if a stop has already been requested.
  const std::stop_callback<std::function<void()>> on_stop_;
};

}  // namespace kafka::client
