// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/time.hpp"

namespace kafka::client {

/// Flow control for the Produce requests to one broker. Pure.
///
/// A broker handles the requests of a connection one at a time. So requests overlap on their way to a distant broker,
/// and each takes as long as the fastest, but they queue at a slow broker, and each takes longer than the one before.
/// The limit for requests in flight grows in the first case and shrinks in the second, where larger batches are worth
/// more than another request. The bytes in flight are limited to what the link carries well within the request timeout.
class produce_flow {
 public:
  using duration = steady_time::duration;
  enum class ending : std::uint8_t {
    completed,  ///< With a response; without acks, when it was written.
    timed_out,
    other,  ///< Its time says nothing about the broker or the link.
  };

  explicit produce_flow(std::chrono::milliseconds request_timeout);
  virtual ~produce_flow() = default;

  /// Whether so many more requests that expect a response may be sent now. True for one if none is in flight.
  [[nodiscard]] virtual bool takes_requests(std::size_t count, steady_time now) const noexcept;
  /// Whether a batch may be sent now, after `planned` bytes that are about to be sent. True for any size if there are
  /// no other bytes.
  [[nodiscard]] virtual bool takes_bytes(std::size_t planned, std::size_t batch) const noexcept {
    return bytes_ + planned == 0 || bytes_ + planned + batch <= bytes_max_;
  }
  /// The time that a request of this size needs at most if the link has lately proved slow; otherwise zero. A timeout
  /// may also mean a hung broker, so it counts only for a request that `repeats` a batch.
  [[nodiscard]] duration transfer_time(std::size_t bytes, bool repeats, steady_time now) const noexcept;
  /// How long the broker needs for each request, if requests have queued there. Its distance does not count.
  [[nodiscard]] duration service_time() const noexcept { return service_; }
  /// The same, or how long the next response is overdue.
  [[nodiscard]] duration slowness(steady_time now) const noexcept;

  [[nodiscard]] std::size_t requests() const noexcept { return requests_; }
  void on_sent(std::uint64_t request, std::size_t bytes, bool expects_response, steady_time now);
  /// Call it once for each request that was sent.
  void on_ended(std::uint64_t request, ending how, steady_time now);

 private:
  struct flight {
    std::uint64_t request = 0;
    std::size_t bytes = 0;
    steady_time sent_at{};
    /// What was in flight then, including this request. No requests if it expects no response.
    std::size_t all_requests = 0;
    std::size_t all_bytes = 0;
  };

  /// A request that takes longer has waited in a queue.
  [[nodiscard]] duration usual_time() const noexcept;
  void fit_requests(const flight& done, steady_time now);
  void fit_bytes(const flight& done, ending how, steady_time now);

  /// The bytes in flight should arrive within this time.
  duration horizon_;
  std::vector<flight> flights_;  // oldest first
  std::size_t requests_ = 0;
  std::size_t bytes_ = 0;
  std::size_t requests_max_;
  std::size_t bytes_max_;
  /// The bytes per second of the last large request, if it took longer than the horizon, and until when that holds.
  double slow_rate_ = 0;
  steady_time slow_until_{};
  /// How long the last large request had taken, if it timed out.
  duration timed_out_after_{};
  std::optional<duration> fastest_;
  /// Since when all responses have taken longer than usual_time().
  steady_time late_since_ = never;
  /// The next request is sent alone, and its time replaces fastest_.
  bool measures_again_ = false;
  steady_time responded_at_{};
  /// The last response came this long after its request or the response before it, whichever was later.
  duration last_gap_{};
  duration service_{};
};

}  // namespace kafka::client
