// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

namespace kafka::client {

/// The state of a record that this member has acquired. `accept`, `release` and `reject` have the values of
/// kafka::decision.
///
/// | from | to | by | when |
/// |---|---|---|---|
/// | unacknowledged | accept, release, reject, retry | application | it acknowledges; in a loop, a release is a retry |
/// | unacknowledged | guarded | share_attempt | the handler starts |
/// | guarded | accept, reject_pending, release_pending | application | it acknowledges |
/// | unacknowledged, guarded | accept | share_attempt | the handler has returned |
/// | unacknowledged, guarded | release_pending | share_attempt | the handler has thrown or was interrupted |
/// | reject_pending, release_pending | reject, release, retry, kept | share_attempt | see record_action |
/// | unacknowledged, guarded, *_pending | implicit_release | any thread | the record is surplus, or is destroyed |
/// | accept, release, reject, implicit_release, kept | collected | share_ledger | it has noticed the state |
/// | retry | in_backoff | share_ledger | it has noticed the state |
/// | in_backoff | collected | share_ledger | the backoff is over |
///
/// The order matters: the functions below compare values, because they run for every record.
enum class record_state : std::uint8_t {
  unacknowledged,

  accept,
  release,
  reject,
  implicit_release,  ///< Released by the client, without an acknowledgement by the application.
  retry,             ///< To be released after a backoff.
  kept,              ///< share_lease::keep() has moved the record to a lease of its own.

  collected,   ///< share_ledger has taken over. The state is final.
  in_backoff,  ///< share_ledger keeps the lock until the backoff of a retry ends.

  guarded,          ///< Not acknowledged yet. A rejection or release will be pending.
  reject_pending,   ///< Not sent until share_attempt has applied the failure policy.
  release_pending,  ///< Likewise.
};

/// Whether share_ledger has yet to act on this state.
[[nodiscard]] constexpr bool awaits_collection(record_state state) noexcept {
  return state >= record_state::accept && state <= record_state::kept;
}

/// Whether a share_attempt controls the record.
[[nodiscard]] constexpr bool is_guarded(record_state state) noexcept {
  return state >= record_state::guarded;
}

[[nodiscard]] constexpr bool is_pending(record_state state) noexcept {
  return state >= record_state::reject_pending;
}

/// The state after an acknowledgement, which is one of `accept` to `retry`. Returns `before` if it has no effect.
[[nodiscard]] constexpr record_state after_acknowledgement(record_state before, record_state wanted) noexcept {
  if (before == record_state::unacknowledged) return wanted;
  if (is_pending(before)) {
    // A record that is destroyed before its dead letter is written must be released, and not rejected.
    return wanted == record_state::implicit_release ? wanted : before;
  }
  if (before != record_state::guarded) return before;
  switch (wanted) {
    case record_state::reject:
      return record_state::reject_pending;
    case record_state::release:
    case record_state::retry:
      return record_state::release_pending;
    default:
      return wanted;
  }
}

}  // namespace kafka::client
