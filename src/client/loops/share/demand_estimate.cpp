// SPDX-License-Identifier: Apache-2.0
#include "client/loops/share/demand_estimate.hpp"

#include <algorithm>
#include <chrono>

namespace kafka::client {

namespace {

/// A worker requests as many records as it can handle in this time. Further records would wait in this consumer while
/// other members are idle.
constexpr std::chrono::nanoseconds work_ahead = std::chrono::milliseconds(100);
/// The number of records that a worker requests grows to at most this multiple of the records that it has just handled,
/// because a few quick records say little about the next ones.
constexpr std::size_t estimate_growth_max = 8;
/// After a pause of this length, a worker requests only one record again: the next records may be slow ones that
/// another member has just released.
constexpr std::chrono::milliseconds estimate_lifetime{500};
/// Brokers may return more records than requested to complete a batch only if one worker, and all free workers
/// together, want at least this many. At that pace, even a large batch is handled before its records count as surplus.
constexpr std::size_t whole_batch_per_worker = 100;
constexpr std::size_t whole_batch_in_total = 500;

}  // namespace

void demand_estimate::learn(steady_time::duration spent, std::size_t succeeded) noexcept {
  engine_.speed.learn(spent, succeeded);
  const steady_time now = std::chrono::steady_clock::now();
  if (valid_until_ < now) records_per_worker_ = 1;
  valid_until_ = now + estimate_lifetime;
  if (succeeded == 0) {
    records_per_worker_ = 1;
    return;
  }
  const auto per_record = spent / static_cast<std::int64_t>(succeeded) + std::chrono::nanoseconds(1);
  const auto fitting = static_cast<std::size_t>(work_ahead / per_record);
  const std::size_t most = std::max(records_per_worker_, estimate_growth_max * succeeded);
  records_per_worker_ = std::clamp<std::size_t>(fitting, 1, most);
}

share_demand demand_estimate::demand(std::size_t free_workers) const noexcept {
  share_demand out = engine_.usual_demand();
  const auto most = static_cast<std::size_t>(out.records);
  const std::size_t workers = std::min(free_workers, most);
  const std::size_t wanted = records_per_worker_ * workers;
  out.records = static_cast<std::int32_t>(std::min(most, wanted));
  // With exact_records, the application accepts no surplus record, so the loop waits at one broker at a time.
  if (!out.is_exact) out.brokers_max = engine_.speed.brokers_max(free_workers);
  if (records_per_worker_ < whole_batch_per_worker || wanted < whole_batch_in_total) out.is_exact = true;
  out.shrinks_at = valid_until_;
  out.records_later = static_cast<std::int32_t>(workers);
  return out;
}

}  // namespace kafka::client
