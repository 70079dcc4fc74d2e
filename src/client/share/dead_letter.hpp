// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <exception>
#include <string>
#include <vector>

#include <kafka/share_consumer.hpp>

#include "client/share/share_lease.hpp"

namespace kafka::client {

/// What with_dead_letters returns in a `Function`, so that a loop knows the attempts before its first record.
template <class Function>
struct letter_handler {
  Function call;
  int attempts = 0;

  auto operator()(const acquired_record& record) const { return call(record); }
};

/// 0 if the handler is no letter_handler.
template <class Function>
[[nodiscard]] int letter_attempts_of(const Function& handler) noexcept {
  const auto* const known = handler.template target<letter_handler<Function>>();
  return known ? known->attempts : 0;
}

/// The rules of with_dead_letters for one call of its handler. From its construction on, a decision that could end the
/// record without a letter waits for this object.
class dead_letter {
 public:
  /// Throws kafka::error (invalid_argument).
  static void check(const dead_letter_options& options, bool has_handler);

  dead_letter(const dead_letter_options& options, const acquired_record& record);
  dead_letter(const dead_letter&) = delete;
  dead_letter& operator=(const dead_letter&) = delete;
  ~dead_letter() = default;

  /// False if the record has failed before, and only its letter is missing.
  [[nodiscard]] bool needs_handler() const noexcept { return !lease_.letter; }
  /// Call this once, after the handler. True: write to_message(), and call on_written(). During a
  /// letter_pause, it keeps the record and throws as on_written() does. `is_cancelled`: what was thrown says nothing
  /// about the record.
  [[nodiscard]] bool is_due(const std::exception_ptr& thrown, steady_time now, bool is_cancelled = false);
  /// Borrows from this object.
  [[nodiscard]] message to_message();
  /// Rejects the record. With a `failure`, keeps it for another write and throws that.
  void on_written(const error& failure, steady_time now);

 private:
  [[noreturn]] void keep_unwritten(const error& failure, int writes, steady_time::duration pause);

  const dead_letter_options& options_;
  const acquired_record record_;
  share_lease& lease_;
  /// What the handler has left.
  acknowledged state_ = acknowledged::guarded;
  steady_time due_at_{};
  std::string reason_;
  std::string partition_;
  std::string offset_;
  std::string attempt_;
  std::vector<header> headers_;
};

}  // namespace kafka::client
