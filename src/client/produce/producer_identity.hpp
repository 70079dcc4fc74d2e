// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <limits>

#include <kafka/config.hpp>
#include <kafka/error.hpp>

#include "base/backoff.hpp"
#include "base/time.hpp"
#include "client/cluster/wire.hpp"

namespace kafka::client {

/// The producer id and epoch of an idempotent producer (KIP-98). Pure.
///
/// Without transactions, any broker assigns the id, and the producer itself increases the epoch when it has lost track
/// of a sequence (KIP-360). With transactions, `transaction` sets both.
class producer_identity {
 public:
  /// The last epoch of a producer id; after it a new id is needed.
  static constexpr std::int16_t last_epoch = std::numeric_limits<std::int16_t>::max();

  producer_identity(const connection_config& config, bool own, std::uint64_t seed)
      : config_(config), own_(own), random_(seed) {}

  [[nodiscard]] bool ready() const noexcept { return producer_id_ >= 0; }
  [[nodiscard]] std::int64_t producer_id() const noexcept { return producer_id_; }
  [[nodiscard]] std::int16_t epoch() const noexcept { return epoch_; }
  /// Why the brokers assigned no id when last asked, if that was more than a passing failure. Everything that waits for
  /// an id must fail with this error. No further request is sent before ask_again().
  [[nodiscard]] const error& refusal() const noexcept { return refusal_; }
  /// Something new is to be sent after a refusal: requests an id, after a pause that grows with each refusal.
  void ask_again() noexcept { asks_again_ = true; }
  /// The last error of a request for an id, as the cause for other errors; none after a success.
  [[nodiscard]] const error& last_error() const noexcept { return last_error_; }

  void set(std::int64_t producer_id, std::int16_t epoch) noexcept {
    producer_id_ = producer_id;
    epoch_ = epoch;
  }
  /// Starts the sequences again under the next epoch, or under a new id if no epoch is left.
  void bump() noexcept {
    if (epoch_ == last_epoch) return reset();
    ++epoch_;
  }
  /// Requests another producer id.
  void reset() noexcept { set(-1, -1); }
  /// The same, and ignores the response to a request in flight.
  void abandon() noexcept {
    reset();
    asked_ = 0;
  }
  /// The connection on which this object has received its id; 0 if it has not.
  [[nodiscard]] connection_id source() const noexcept { return source_; }

  /// Requests an id if there is none.
  void step(request_id& next_id, steady_time now, std::vector<outgoing>& out);
  /// False if the reply does not belong to a request of this object.
  bool on_reply(reply& answer, steady_time now);
  [[nodiscard]] steady_time deadline() const noexcept;

 private:
  [[nodiscard]] bool wanted() const noexcept { return own_ && !ready() && asked_ == 0 && (!refusal_ || asks_again_); }

  connection_config config_;
  bool own_;
  random_source random_;
  std::int64_t producer_id_ = -1;
  std::int16_t epoch_ = -1;
  request_id asked_ = 0;
  connection_id source_ = 0;
  unsigned failures_ = 0;
  steady_time retry_at_{};
  error refusal_;
  bool asks_again_ = false;
  error last_error_;
};

}  // namespace kafka::client
