// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <exception>
#include <string_view>
#include <system_error>

#include <kafka/error.hpp>
#include <kafka/failure_policy.hpp>
#include <kafka/record.hpp>

#include "base/backoff.hpp"
#include "base/time.hpp"
#include "client/progress/letter_allowance.hpp"

namespace kafka::client {

/// What a loop remembers of a record between its attempts.
struct failure_count {
  /// The attempts that are used up.
  std::int32_t attempts = 0;
  /// All failures, including those of outages. The backoff grows with them.
  std::uint32_t failures = 0;
};

/// What becomes of a record whose handler has thrown.
struct failure_verdict {
  enum class step : std::uint8_t { retry, write_letter, stop };

  step next = step::stop;
  /// With `retry`.
  std::chrono::milliseconds wait{};
  /// The handler's exception, or that of failure_policy::classify.
  std::exception_ptr thrown;
  /// The same as an error.
  error cause;
  /// With `retry`: set if only the allowance has prevented a dead letter. Keep it until the record's next failure.
  letter_allowance::hold hold = {};
};

/// A call of a handler that has thrown. Borrows.
struct failed_call {
  const record_view& record;
  const std::exception_ptr& thrown;
  steady_time now{};
  /// Chooses the jitter.
  std::uint64_t random = 0;
};

/// Returns the exception inside one of Asio's, or null.
using exception_unwrapper = std::exception_ptr (*)(const std::exception_ptr& thrown);
/// The blocking library must not know the application's Asio. So the asynchronous part sets this, if it is linked.
inline std::atomic<exception_unwrapper> asio_unwrapper{nullptr};  // NOLINT(*-avoid-non-const-global-variables)

/// Whether this library has defined the code.
[[nodiscard]] inline bool is_ours(const std::error_code& code) {
  return std::string_view(code.category().name()).starts_with("kafka.");
}

/// A kafka::error as it is, also if only its code was thrown, or if it is nested in other exceptions. Anything else as
/// handler_failed.
[[nodiscard]] error cause_of(const std::exception_ptr& thrown);

/// Whether a producer does not accept a record because of its content.
[[nodiscard]] bool is_rejected_by_producer(const error& why) noexcept;
/// The same for a broker.
[[nodiscard]] bool is_rejected_by_broker(const error& why) noexcept;
[[nodiscard]] inline bool rejects_record(const error& why) noexcept {
  return is_rejected_by_producer(why) || is_rejected_by_broker(why);
}

/// False for the default policy, with which each exception ends the loop, or releases a share group's record.
[[nodiscard]] inline bool is_on(const failure_policy& policy) noexcept {
  if (policy.attempts > 1) return true;
  if (policy.classify) return true;
  return !policy.dead_letters.topic.empty();
}

/// The waits between a record's attempts.
[[nodiscard]] inline backoff backoff_of(const failure_policy& policy) noexcept {
  return {policy.backoff, std::max(policy.backoff, policy.backoff_max)};
}

/// The same for retries that the application has not asked for, and that no number of attempts ends: those of a record
/// that the allowance holds back, and of a letter. They must not become a busy loop if the policy has no backoff.
[[nodiscard]] inline backoff outage_backoff_of(const failure_policy& policy) noexcept {
  const std::chrono::milliseconds first = std::max(policy.backoff, std::chrono::milliseconds(100));
  return {first, std::max(first, policy.backoff_max)};
}

/// Applies the policy for all loops: a retry, a dead letter or the end of the loop. Share groups then apply their
/// delivery limit. Updates `count` and `allowance`. It calls the application's `classify`, so hold no lock.
[[nodiscard]] failure_verdict judge_failure(const failure_policy& policy, const failed_call& call, failure_count& count,
                                            letter_allowance& allowance);

/// Whether a dead letter that has failed with `why` may succeed later, without anybody's help.
[[nodiscard]] inline bool is_letter_retriable(const error& why) noexcept {
  // The first is for a topic that has never existed, and the second for one that was deleted after a letter.
  if (why.underlying_code() == broker_errc::unknown_topic_or_partition) return false;
  if (why.underlying_code() == broker_errc::unknown_topic_id) return false;
  return why.retriable();
}

}  // namespace kafka::client
