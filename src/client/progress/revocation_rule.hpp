// SPDX-License-Identifier: Apache-2.0
// Decides when a consumer's loop may give up partitions that the group has revoked, or that the member has lost.
//
// The loop starts no more records of these partitions. It waits for their running handlers, so that the next owner does
// not process a key at the same time. Then it waits for their dead letters, so that its last commit covers those
// records. Meanwhile it keeps polling the other partitions, and each poll asks again. All this waiting ends after two
// thirds of max.poll.interval.ms, even if handlers are still running.
#pragma once

#include <cstdint>

#include <kafka/config.hpp>

#include "base/deadline.hpp"
#include "base/time.hpp"
#include "client/progress/shutdown_rule.hpp"

namespace kafka::client {

struct revocation_state {
  /// When the loop first saw the revocation.
  steady_time since = never;
  /// When the loop began to shut down, if it has.
  steady_time stopped_at = never;
  /// False if the partitions are lost: they may have another owner already.
  bool may_commit = true;
  /// These two are about the revoked partitions only. A sequential loop asks between two records, so it has no running
  /// handler.
  bool has_running_handlers = false;
  bool has_letters_in_flight = false;
  bool is_consumer_closed = false;
};

enum class revocation_step : std::uint8_t { wait_for_handlers, wait_for_letters, give_up };

[[nodiscard]] inline revocation_step next_revocation_step(const consumer_config& config, const revocation_state& state,
                                                          steady_time now) noexcept {
  // The group removes a member that takes max.poll.interval.ms to rejoin, and then the last commit would fail.
  const auto longest = config.max_poll_interval - config.max_poll_interval / 3;
  if (now >= deadline_after(state.since, longest)) return revocation_step::give_up;

  if (state.has_running_handlers) return revocation_step::wait_for_handlers;
  if (!state.has_letters_in_flight) return revocation_step::give_up;

  // Waiting for a letter is only useful if its record can be committed afterwards.
  if (!state.may_commit) return revocation_step::give_up;
  if (state.is_consumer_closed) return revocation_step::give_up;

  // The time for letters counts from the revocation, so slow handlers use it up. The next owner then reads the record
  // again, and may write a second letter.
  if (now >= letter_deadline(config, state.since, state.stopped_at)) return revocation_step::give_up;
  return revocation_step::wait_for_letters;
}

}  // namespace kafka::client
