// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/timed_list.hpp"
#include "client/share/abandoned_records.hpp"
#include "client/share/share_session.hpp"

namespace kafka::client {

/// The operations that wait for all sessions of a share_machine: flushes of acknowledgements, and of abandonment
/// letters. Their results go to share_results::flushes. Pure.
class share_flushes {
 public:
  share_flushes(share_context& context, share_sessions& sessions, abandoned_records& abandoned)
      : context_(context), sessions_(sessions), abandoned_(abandoned) {}

  void add_flush(operation_id operation, steady_time until) { flushes_.add(operation, {operation}, until); }
  void cancel_flush(operation_id operation) { flushes_.erase(operation); }
  /// Completes without an error, because closing repeats and reports the letters that have failed.
  void add_letter_flush(operation_id operation, steady_time until);

  /// Completes the operations that have nothing left to wait for, or whose time is over.
  void step();
  [[nodiscard]] bool empty() const noexcept { return flushes_.empty() && letter_flushes_.empty(); }

 private:
  struct waiting_flush {
    operation_id operation = 0;
    /// From the counter share_context::flushes. 0 until the acknowledgements that it must wait for are collected.
    std::uint64_t number = 0;
  };
  struct letter_flush {
    operation_id operation = 0;
    steady_time until;
  };

  /// While a loop is ending, the records of fetches in flight must still be released, handled or written.
  [[nodiscard]] bool expects_records() const noexcept;
  /// A broker that has not confirmed an acknowledgement from before flush `number`.
  [[nodiscard]] std::optional<std::int32_t> broker_delaying(std::uint64_t number) const noexcept;
  void number_new_flushes();
  void complete_flushes();
  void complete_letter_flushes();

  share_context& context_;
  share_sessions& sessions_;
  abandoned_records& abandoned_;
  timed_list<waiting_flush> flushes_;
  std::vector<letter_flush> letter_flushes_;
  /// Each letter_flush repeats the failed letters once.
  abandoned_records::failed_letters failed_letters_ = abandoned_records::failed_letters::leave;
};

}  // namespace kafka::client
