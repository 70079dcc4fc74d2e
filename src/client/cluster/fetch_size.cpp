// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/fetch_size.hpp"

#include <algorithm>

#include "protocol/records/record_batch_reader.hpp"

namespace kafka::client {

namespace {

constexpr std::chrono::seconds usual_transfer{2};
/// The link is idle for one round trip per response, so a transfer should last at least this many round trips.
constexpr int round_trips_per_transfer = 24;
/// A transfer should also last this many times the latest response::backlog_wait (the broker's delay before it sends
/// records that it already has). That single wait may be an outlier, so this factor is smaller than
/// `round_trips_per_transfer`, which applies to the shortest wait.
constexpr int waits_per_transfer = 8;
/// A single wait for a response of up to `thread_pause` may only mean that a thread had to wait for a CPU. If the
/// latest wait was longer, idle_time() is at least that wait divided by `single_wait_parts`.
constexpr std::chrono::milliseconds thread_pause{60};
constexpr int single_wait_parts = 5;
/// A burst may pass a slow link at once, so a small response says little about the link's speed. A response therefore
/// raises the limit to at most its own size times this factor, or times its size in KiB if that is more.
constexpr double small_growth_max = 16;
constexpr std::size_t fetch_bytes_least = 4U << 10U;
/// It is acceptable to waste one part in this many of the link's time, either on round trips or on batches that are cut
/// off and must be fetched again.
constexpr int parts_per_loss = 12;

}  // namespace

void batch_sizes::add(const shared_bytes& set) {
  protocol::read_limits limits;
  limits.checks_crc = false;
  protocol::record_batch_reader reader(set, limits);
  while (reader.next() == protocol::batch_step::batch) {
    const std::size_t size = reader.batch().bytes().size();
    largest = std::max(largest, size);
    bytes += size;
    records += static_cast<std::size_t>(std::max(reader.batch().header().record_count, 1));
  }
}

std::int32_t fetch_size::limit(std::int32_t least, std::int32_t most) const noexcept {
  // A broker returns the first batch whole even if the limit is smaller, and then nothing else. So to request a single
  // batch, the limit is set far below the measured batch size, which also works if the next batches are smaller.
  const std::size_t sent = batches_ == 0 ? bytes_ : batches_ == 1 ? batch_bytes_ / 8 : batches_ * batch_bytes_;
  auto needed = static_cast<std::size_t>(std::max(least, 1));
  if (batch_bytes_ != 0 && needed > batch_bytes_) needed = (needed + batch_bytes_ - 1) / batch_bytes_ * batch_bytes_;
  const double wanted = std::max(static_cast<double>(sent) * inflation_, static_cast<double>(needed));
  return wanted >= most ? most : static_cast<std::int32_t>(wanted);
}

std::int32_t fetch_size::in_whole_batches(std::int32_t bytes) const noexcept {
  const auto all = static_cast<std::size_t>(bytes);
  return batch_bytes_ == 0 || all < batch_bytes_ ? bytes : static_cast<std::int32_t>(all - all % batch_bytes_);
}

steady_time::duration fetch_size::idle_time() const noexcept {
  if (round_trip_ == steady_time::duration::max()) return {};
  const auto single = waits_.front() > thread_pause ? waits_.front() / single_wait_parts : steady_time::duration();
  return std::max({round_trip_, std::ranges::min(waits_), single});
}

void fetch_size::on_response(const response& seen, steady_time::duration time_max) noexcept {
  using span = std::chrono::duration<double>;
  const auto& [timing, largest_batch, backlog_wait, asked, is_cut_short, starves] = seen;
  round_trip_ = std::min(round_trip_, timing.wait);
  if (backlog_wait) waits_ = {*backlog_wait, waits_[0], waits_[1]};
  const span target = std::min<span>(
      std::max<span>({usual_transfer, round_trips_per_transfer * round_trip_, waits_per_transfer * waits_.front()}),
      time_max);
  const double growth_max = std::max(small_growth_max, static_cast<double>(timing.bytes) / 1024);
  const double growth = timing.transfer * growth_max <= target ? growth_max : target / timing.transfer;
  const double fits = static_cast<double>(timing.bytes) * growth;
  const double next = growth < 1 ? fits : std::max(static_cast<double>(bytes_), fits);
  bytes_ = static_cast<std::size_t>(std::clamp<double>(next, fetch_bytes_least, INT32_MAX));
  const double counted = static_cast<double>(asked) / static_cast<double>(std::max<std::size_t>(timing.bytes, 1));
  // A response far below its limit suggests that the broker counts more bytes than it sends, so `inflation_` raises the
  // next limit. But responses also end at the end of a segment, or before a large batch, so the first short response at
  // most doubles `inflation_`. A slow response raises it only if `starves` is set, because the next response could be
  // much slower still.
  const bool inflates = is_cut_short && (starves || 2 * growth >= small_growth_max);
  const double step = !inflates ? 1 : has_inflated_ ? small_growth_max : 2;
  inflation_ = std::clamp(counted, 1.0, inflation_ * step);
  has_inflated_ = inflates;

  const bool was_single = takes_single_batches();
  batch_bytes_ = batches_ = 0;
  if (largest_batch == 0) return;
  const span per_batch = timing.transfer * (static_cast<double>(largest_batch) / static_cast<double>(timing.bytes));
  if (per_batch < slow_batch) return;
  // Request either so many batches that cutting off the last one wastes little, or single batches, which are never cut
  // off.
  batch_bytes_ = largest_batch;
  double count = target / per_batch;
  if (count < parts_per_loss) {
    // Once single batches are requested, the threshold for staying with them is lower, because the batches after one
    // smaller batch may be large again.
    const bool fills_link = per_batch >= (was_single ? parts_per_loss * 2 / 3 : parts_per_loss) * idle_time();
    count = fills_link ? 1 : std::clamp<double>(time_max / per_batch, 1, parts_per_loss);
  }
  batches_ = static_cast<std::size_t>(count);
}

void fetch_size::divide_first(std::size_t parts) noexcept {
  if (bytes_ == first_bytes) bytes_ = std::max(first_bytes / parts, fetch_bytes_least);
}

void fetch_size::on_failure() noexcept {
  bytes_ = std::min(bytes_, first_bytes);
  round_trip_ = steady_time::duration::max();
  waits_ = {};
  inflation_ = 1;
  batch_bytes_ = batches_ = 0;
}

}  // namespace kafka::client
