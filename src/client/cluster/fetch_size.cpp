// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/fetch_size.hpp"

#include <algorithm>

#include "protocol/records/record_batch_reader.hpp"

namespace kafka::client {

namespace {

constexpr std::chrono::seconds usual_transfer{2};
/// The link is idle for one round trip per response.
constexpr int round_trips_per_transfer = 24;
/// A burst may pass a slow link at once, so a small response proves little.
constexpr double fetch_growth_max = 16;
constexpr std::size_t fetch_bytes_least = 4U << 10U;
/// A loss of one part in this many is acceptable, be it a round trip or the rest of a batch.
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
  // A limit below the size of the first batch returns that batch whole, and nothing else. It may be a smaller one.
  const std::size_t wanted = batches_ == 0 ? bytes_ : batches_ == 1 ? batch_bytes_ / 8 : batches_ * batch_bytes_;
  if (wanted >= static_cast<std::size_t>(most)) return most;
  return std::min(std::max({static_cast<std::int32_t>(wanted), least, std::int32_t{1}}), most);
}

std::int32_t fetch_size::in_whole_batches(std::int32_t bytes) const noexcept {
  const auto all = static_cast<std::size_t>(bytes);
  return batch_bytes_ == 0 || all < batch_bytes_ ? bytes : static_cast<std::int32_t>(all - all % batch_bytes_);
}

void fetch_size::on_response(const response_timing& timing, std::size_t largest_batch,
                             steady_time::duration time_max) noexcept {
  using span = std::chrono::duration<double>;
  round_trip_ = std::min(round_trip_, timing.wait);
  const span target = std::min<span>(std::max<span>(usual_transfer, round_trips_per_transfer * round_trip_), time_max);
  const double growth = timing.transfer * fetch_growth_max <= target ? fetch_growth_max : target / timing.transfer;
  const double fits = static_cast<double>(timing.bytes) * growth;
  const double next = growth < 1 ? fits : std::max(static_cast<double>(bytes_), fits);
  bytes_ = static_cast<std::size_t>(std::clamp<double>(next, fetch_bytes_least, INT32_MAX));

  const bool was_single = takes_single_batches();
  batch_bytes_ = batches_ = 0;
  if (largest_batch == 0) return;
  const span per_batch = timing.transfer * (static_cast<double>(largest_batch) / static_cast<double>(timing.bytes));
  if (per_batch < slow_batch) return;
  // Either so many batches that the one which is cut off does not matter, or single ones, which are never cut off.
  batch_bytes_ = largest_batch;
  double count = target / per_batch;
  if (count < parts_per_loss) {
    // One smaller batch is no reason to request several, because the next ones may be large again.
    const bool fills_link = per_batch >= (was_single ? parts_per_loss * 2 / 3 : parts_per_loss) * round_trip_;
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
  batch_bytes_ = batches_ = 0;
}

}  // namespace kafka::client
