// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <stop_token>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/record.hpp>

#include "base/time.hpp"
#include "client/engine/consumer_engine.hpp"
#include "client/progress/failure_rules.hpp"
#include "client/progress/loop_options.hpp"
#include "client/progress/loop_signals.hpp"

namespace kafka::client {

/// The dead letter of a waiting record.
struct pending_letter {
  /// What the loop knows the record by.
  std::uint32_t tag = 0;
  std::atomic<bool> is_written{false};
  /// Only for a processor, which writes it itself.
  record content;
};

/// What becomes of a record that its handler has not finished. If it neither ends the loop nor waits, it is left for
/// the next owner of its partition.
struct setback {
  struct count_down {
    void operator()(std::atomic<std::uint64_t>* waiting) const noexcept { --*waiting; }
  };

  /// If set, this ends the loop.
  std::exception_ptr thrown = {};
  /// Set while the record waits for `retry_at` or its letter, which failure_counts::waiting shows.
  std::unique_ptr<std::atomic<std::uint64_t>, count_down> waits = {};
  steady_time retry_at = never;
  std::shared_ptr<pending_letter> letter = {};
  failure_count count = {};
};

/// What all loops of a group's consumer do about failed handlers and about their own end: applies the failure policy,
/// writes the letters, keeps the reports for the polling thread, and has the tokens and deadlines. Thread-safe.
class loop_control {
 public:
  /// `stop_by` calls stop() and wakes the loop. `in_transactions`: the loop writes the letters itself.
  loop_control(consumer_engine& engine, const std::stop_token& stop_by, bool takes_token, bool in_transactions = false);

  [[nodiscard]] const std::shared_ptr<loop_signals>& signals() const noexcept { return signals_; }
  [[nodiscard]] bool has_policy() const noexcept { return has_policy_; }
  /// Empty if neither the handler nor the policy needs one.
  [[nodiscard]] std::stop_token token_of(const topic_partition& partition) const {
    return takes_token_ || has_policy_ ? signals_->token_of(partition) : std::stop_token();
  }
  /// Whether a handler that has just ended may have given up because of its token.
  [[nodiscard]] bool is_interrupted(const std::stop_token& stop) const noexcept {
    return takes_token_ && stop.stop_requested();
  }

  /// Whether the application has asked the loop to end.
  [[nodiscard]] bool is_stopped() const noexcept { return stop_by_.stop_requested() || engine_.loops_stopped(); }
  /// The loop is ending: triggers all tokens, and starts stop_timeout. Hold no lock.
  void stop() const { signals_->stop_all(after({})); }
  /// When stop_timeout ends; `never` without it, and before stop().
  [[nodiscard]] steady_time deadline() const noexcept;

  /// Whether a failure may be due to the end of the loop or to the loss of its partition, and therefore is none.
  [[nodiscard]] bool excuses(const std::stop_token& stop) const noexcept {
    return is_interrupted(stop) || (has_policy_ && (stop.stop_requested() || is_stopped()));
  }
  /// For a handler that has thrown, or else was interrupted or cancelled. `count` is that of the record's last setback.
  /// Starts the letter, if there is one. Calls the application's code, so hold no lock.
  [[nodiscard]] setback judge(const record_view& failed, const std::exception_ptr& thrown, const std::stop_token& stop,
                              failure_count count, std::uint32_t tag = 0) noexcept;
  /// Keeps a failure for report().
  void add_report(error failure);
  /// Whether so many reports wait that no handler should begin.
  [[nodiscard]] bool is_congested() const noexcept { return is_congested_.load(std::memory_order_relaxed); }

  // --- for the polling thread

  /// Passes the failures to `on_error`, or to the log. Throws if a letter could not be written. Call it before each
  /// wait for the engine, and take_written() afterwards.
  void report(const loop_options::error_handler& on_error);
  /// The letters that were acknowledged since the last call.
  [[nodiscard]] std::vector<std::shared_ptr<pending_letter>> take_written();
  /// Whether a wait that began at `since` should go on for letters in flight of these partitions, or of any if null.
  [[nodiscard]] bool awaits_letters(steady_time since, const std::vector<topic_partition>* partitions) const;

 private:
  /// Shared with the callbacks of letters, which may outlive the loop.
  struct mailbox {
    std::mutex mutex;
    std::vector<error> reports;
    std::vector<std::shared_ptr<pending_letter>> written;
    /// How many letters of each partition are in flight.
    std::map<topic_partition, std::size_t> writing;
    error failure;
  };

  void write(const topic_partition& source, record content, const std::shared_ptr<pending_letter>& letter);

  consumer_engine& engine_;
  const bool takes_token_;
  const bool in_transactions_;
  const bool has_policy_ = is_on(engine_.config().on_failure);
  const std::shared_ptr<loop_signals> signals_ = std::make_shared<loop_signals>();
  const std::shared_ptr<mailbox> mail_ = std::make_shared<mailbox>();
  std::atomic<std::uint64_t> seed_;
  std::atomic<bool> is_congested_{false};
  const std::stop_token stop_by_;
  const std::stop_callback<std::function<void()>> on_stop_;
};

}  // namespace kafka::client
