// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "base/shared_bytes.hpp"
#include "base/time.hpp"
#include "client/cluster/wire.hpp"

namespace kafka::client {

/// Measures the complete batches of a response.
struct batch_sizes {
  std::size_t largest = 0;
  std::size_t bytes = 0;
  std::size_t records = 0;

  /// The records of one partition.
  void add(const shared_bytes& set);
};

/// Fits the fetches from one broker to the link, so that a response takes about two seconds to arrive. Larger ones
/// would delay records and other traffic. Smaller ones would leave the link idle between them, so a distant broker gets
/// more time. Only the time from the first byte to the last counts: a broker that is slow to respond is no reason to
/// request less. Brokers behind one link share it, and each then measures its own part. Pure.
class fetch_size {
 public:
  /// Responses that take longer would be reported as stalls.
  static constexpr std::chrono::seconds transfer_max{7};
  /// If a batch arrives faster than this, it costs little to receive a part of it twice.
  static constexpr std::chrono::milliseconds slow_batch{50};

  /// The limit for the next response, within these bounds. `most` has precedence.
  [[nodiscard]] std::int32_t limit(std::int32_t least, std::int32_t most) const noexcept;
  /// Reduces a limit to whole batches, if the link is slow enough for that to matter.
  [[nodiscard]] std::int32_t in_whole_batches(std::int32_t bytes) const noexcept;

  /// Whether limit() asks for just one batch.
  [[nodiscard]] bool takes_single_batches() const noexcept { return batches_ == 1; }
  /// The maximum until the first response.
  [[nodiscard]] steady_time::duration round_trip() const noexcept { return round_trip_; }

  /// `largest_batch`: its size in bytes; may be 0 if the transfer took less than `slow_batch`.
  void on_response(const response_timing& timing, std::size_t largest_batch,
                   steady_time::duration time_max = transfer_max) noexcept;
  /// Until a response has changed the limit, it is only one of this many parts of the usual first one.
  void divide_first(std::size_t parts) noexcept;
  /// The next connection may take another path.
  void on_failure() noexcept;

 private:
  static constexpr std::size_t first_bytes = 256U << 10U;

  std::size_t bytes_ = first_bytes;
  /// The shortest wait for a first byte. Longer ones include waits for records, or behind other brokers' responses.
  steady_time::duration round_trip_ = steady_time::duration::max();
  /// The size of a batch and how many to request; both 0 unless a batch takes long to arrive.
  std::size_t batch_bytes_ = 0;
  std::size_t batches_ = 0;
};

}  // namespace kafka::client
