// SPDX-License-Identifier: Apache-2.0
// The write of a share group's dead letter, which a handler's thread or the share_machine may start.
#pragma once

#include <atomic>
#include <cstdint>
#include <exception>
#include <memory>
#include <string_view>

#include "client/progress/letter.hpp"
#include "client/share/shared_member_state.hpp"

namespace kafka::client {

enum class letter_state : std::uint8_t { none, in_flight, written, failed };

/// One write to the dead-letter topic. Any thread may complete it.
struct letter_write {
  std::atomic<letter_state> state{letter_state::in_flight};
  /// Set before `state` becomes `failed`.
  error failure;
};

/// `none` for null.
[[nodiscard]] inline letter_state state_of(const std::shared_ptr<const letter_write>& write) noexcept {
  return write ? write->state.load() : letter_state::none;
}

/// Whether a further write would duplicate this one.
[[nodiscard]] constexpr bool is_written_or_in_flight(letter_state state) noexcept {
  return state == letter_state::in_flight || state == letter_state::written;
}

/// The result of a write for somebody who cannot wait for it.
[[nodiscard]] inline error unfinished_write() {
  return error(client_errc::timed_out, "the write is still in flight").with_outcome(write_outcome::unknown);
}

/// Why a record gets a dead letter.
struct letter_cause {
  /// The handler's exception, if any.
  std::exception_ptr thrown;
  /// A constant text, which is used if there is no exception.
  std::string_view text;

  [[nodiscard]] letter_reason reason(std::string_view group, int attempts) const {
    if (thrown) return {group, attempts, thrown};
    return {group, attempts, nullptr, text};
  }
};

/// A dead letter that could not be written, or that its loop has stopped waiting for.
struct unwritten_letter {
  letter_cause cause;
  /// Why the last write failed.
  error failure;
  /// The last write; null if a letter_pause prevented it.
  std::shared_ptr<const letter_write> write;
  /// How many writes in a row have failed; 0 if a letter_pause prevented the last one.
  int failed_writes = 0;
  /// The remaining time of the letter_pause.
  steady_time::duration pause{};
};

/// Starts writing the record's dead letter. When it has a result, wakes the share_machine and calls `done`, on any
/// thread, and possibly inside this call.
[[nodiscard]] std::shared_ptr<const letter_write> start_letter(std::shared_ptr<shared_member_state> member_state,
                                                               const dead_letter_topic& to, const record_view& failed,
                                                               const letter_reason& why, letter_callback done);

}  // namespace kafka::client
