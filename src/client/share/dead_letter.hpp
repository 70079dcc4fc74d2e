// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <exception>
#include <string>
#include <vector>

#include <kafka/share_consumer.hpp>

#include "client/share/share_lease.hpp"

namespace kafka::client {

/// The handler that with_dead_letters returns inside a `Function`. A consumer loop reads `attempts` with
/// letter_attempts_of(), so that the number is known before the first record arrives.
template <class Function>
struct letter_handler {
  Function call;
  int attempts = 0;

  auto operator()(const acquired_record& record) const { return call(record); }
};

/// The handler's number of attempts, or 0 if it did not come from with_dead_letters.
template <class Function>
[[nodiscard]] int letter_attempts_of(const Function& handler) noexcept {
  // Without RTTI, libc++ has no std::function::target(). The number then becomes known with the first record, as it
  // does for a wrapped handler.
  if constexpr (requires { handler.template target<letter_handler<Function>>(); }) {
    if (const auto* const known = handler.template target<letter_handler<Function>>()) return known->attempts;
  }
  return 0;
}

/// Applies the rules of with_dead_letters to one call of the handler. From construction on, it holds back the record's
/// rejection or release by the handler, so that the broker cannot archive the record before its dead letter is written.
class dead_letter {
 public:
  /// Throws kafka::error (invalid_argument) if the topic or the handler is missing, or `attempts` is below 1.
  static void check(const dead_letter_options& options, bool has_handler);

  dead_letter(const dead_letter_options& options, const acquired_record& record);
  dead_letter(const dead_letter&) = delete;
  dead_letter& operator=(const dead_letter&) = delete;
  ~dead_letter() = default;

  /// False if the handler has already failed, and only the dead letter remains to be written.
  [[nodiscard]] bool needs_handler() const noexcept { return !lease_.letter; }
  /// Call this once, after the handler. If it returns true, write to_message() and call on_written(). While writes are
  /// suspended after a failure (letter_pause), it keeps the record and throws like on_written(). With `is_cancelled`,
  /// an exception is attributed to the cancellation and not to the record.
  [[nodiscard]] bool is_due(const std::exception_ptr& thrown, steady_time now, bool is_cancelled = false);
  /// The dead letter. It refers to this object's memory.
  [[nodiscard]] message to_message();
  /// Rejects the record after a successful write. Otherwise keeps it for another write, and throws `failure`.
  void on_written(const error& failure, steady_time now);

 private:
  [[noreturn]] void keep_unwritten(const error& failure, int writes, steady_time::duration pause);

  const dead_letter_options& options_;
  const acquired_record record_;
  share_lease& lease_;
  /// The record's state after the handler.
  acknowledged state_ = acknowledged::guarded;
  steady_time due_at_{};
  std::string reason_;
  std::string partition_;
  std::string offset_;
  std::string attempt_;
  std::vector<header> headers_;
};

}  // namespace kafka::client
