// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/shared_bytes.hpp"
#include "base/time.hpp"
#include "client/cluster/wire.hpp"

namespace kafka::client {

/// Measures the complete batches of a response.
struct batch_sizes {
  std::size_t largest = 0;
  std::size_t bytes = 0;
  std::size_t records = 0;

  /// Adds the batches in `set`, which holds the records of one partition.
  void add(const shared_bytes& set);
};

/// Fits the size of the fetches from one broker to the network link, so that a response takes about two seconds to
/// arrive. Larger responses would delay records and other traffic. Smaller responses would leave the link idle between
/// them, so a broker that is distant, or slow to find its records, gets more time. A transfer is timed from its first
/// byte to its last, so a long wait for the first byte is no reason to request less. If several brokers share a link,
/// the fetch_size of each broker measures that broker's part. Pure.
///
/// For example, the first 256 KiB take one second to arrive, so the next fetch requests 512 KiB. If the wait for the
/// first byte was half a second, as with a broker that reads from object storage, a transfer may last `transfer_max`
/// (seven seconds), so the next fetch requests 1.75 MiB instead.
class fetch_size {
 public:
  /// The longest transfer time to aim for. It is below `stall_threshold`, after which a slow response is reported as a
  /// stall.
  static constexpr std::chrono::seconds transfer_max{7};
  /// If a batch arrives faster than this, it costs little to receive a part of it twice.
  static constexpr std::chrono::milliseconds slow_batch{50};

  struct response {
    response_timing timing;
    /// The size of the response's largest batch in bytes; may be 0 if the transfer took less than `slow_batch`.
    std::size_t largest_batch = 0;
    /// Set if the broker has, or just had, more records than fit into a response (a backlog): the part of the wait for
    /// the first byte that is explained neither by the transfer of other responses nor by the broker's wait for new
    /// records.
    std::optional<steady_time::duration> backlog_wait = {};
    /// The request's limit in bytes if the broker still has more records; otherwise 0.
    std::size_t limit = 0;
    /// The response has less than half of what the limits allow.
    bool is_cut_short = false;
    /// A partition got no records although the broker has some, or the response is smaller than fetch.min.bytes.
    bool starves = false;
  };

  /// The limit in bytes for the next response, between `least` and `most`. If the two conflict, `most` applies.
  [[nodiscard]] std::int32_t limit(std::int32_t least, std::int32_t most) const noexcept;
  /// Reduces a limit to whole batches, if the link is slow enough for that to matter.
  [[nodiscard]] std::int32_t in_whole_batches(std::int32_t bytes) const noexcept;

  /// Whether limit() asks for just one batch.
  [[nodiscard]] bool takes_single_batches() const noexcept { return batches_ == 1; }
  /// How many bytes the broker counts against the limit for each byte that it sends. A broker may count decompressed
  /// bytes, or reserve a part of the limit for remote reads that then time out.
  [[nodiscard]] double inflation() const noexcept { return inflation_; }
  /// How long the link is idle between two responses while the broker has more records to send. Zero until the first
  /// response.
  [[nodiscard]] steady_time::duration idle_time() const noexcept;

  void on_response(const response& seen, steady_time::duration time_max = transfer_max) noexcept;
  /// Divides the initial limit by `parts`, for brokers that may share a link. Does nothing once the limit has changed.
  void divide_first(std::size_t parts) noexcept;
  /// Forgets the measurements after a failure, because the next connection may take another network path.
  void on_failure() noexcept;

 private:
  static constexpr std::size_t first_bytes = 256U << 10U;

  std::size_t bytes_ = first_bytes;
  double inflation_ = 1;
  bool has_inflated_ = false;
  /// The shortest wait for the first byte of a response. Longer waits include the broker's wait for records, or the
  /// transfer of other brokers' responses.
  steady_time::duration round_trip_ = steady_time::duration::max();
  /// The last values of response::backlog_wait, newest first.
  std::array<steady_time::duration, 3> waits_{};
  /// The size of a batch and how many to request; both 0 unless a batch takes long to arrive.
  std::size_t batch_bytes_ = 0;
  std::size_t batches_ = 0;
};

}  // namespace kafka::client
