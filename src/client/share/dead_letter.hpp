// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <exception>
#include <string>
#include <vector>

#include <kafka/share_consumer.hpp>

#include "client/share/share_lease.hpp"

namespace kafka::client {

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
  /// Call this once, after the handler. True: write to_message(), and call on_written().
  [[nodiscard]] bool is_due(const std::exception_ptr& thrown);
  /// Borrows from this object.
  [[nodiscard]] message to_message();
  /// Rejects the record. With a `failure`, keeps it for another write and throws that.
  void on_written(const error& failure);

 private:
  const dead_letter_options& options_;
  const acquired_record record_;
  share_lease& lease_;
  /// What the handler has left.
  acknowledged state_ = acknowledged::guarded;
  std::string reason_;
  std::string partition_;
  std::string offset_;
  std::string attempt_;
  std::vector<header> headers_;
};

}  // namespace kafka::client
