// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <random>
#include <vector>

#include <kafka/async.hpp>

#include "bench/program/load/stamp.hpp"
#include "bench/program/load/worker.hpp"

namespace kafka::bench {

/// One producer, which sends its share of the schedule to one topic. It chooses the partitions itself, because a record
/// carries its number within its partition. Only the worker's thread may use it.
class sender {
 public:
  /// `index` counts the producers of the topic.
  sender(const plan& shared, worker& owner, std::uint32_t topic, std::uint32_t index);

  /// Sends what is due, and arranges to be called again. Call it after each change of the schedule.
  void send_due();
  /// Fails the records that have no outcome yet. The schedule must be abandoned.
  void close(std::function<void()> done);
  /// Brings the worker's figures up to date. Returns whether a broker throttles the client now.
  bool report();
  void write_into(ledger& book) const;

 private:
  /// The library takes this many records in one call.
  static constexpr std::size_t span_max = 64;
  struct record_parts {
    std::array<char, stamp::bytes> head;
    std::array<char, workload::key_bytes> key;
    std::array<bytes_view, 2> pieces;
  };

  /// Its place among the producers of all topics, if each topic has this many.
  [[nodiscard]] std::uint64_t place_among(std::uint32_t producers) const noexcept {
    return std::uint64_t{topic_index_} * producers + index_;
  }
  [[nodiscard]] producer_config make_config();
  /// Prepares the next records. If none is due, it sets the timer and returns false.
  bool prepare_due();
  void prepare(std::int64_t due);
  /// These fill in the next message, except for its stamp, and return its partition.
  [[nodiscard]] std::uint32_t fill_generated(std::int64_t due);
  [[nodiscard]] std::uint32_t fill_from_sample(std::int64_t due);
  [[nodiscard]] std::uint32_t partition_without_key(std::int64_t due, std::size_t record_bytes);
  /// Takes back the prepared records that the producer has not accepted, if they are no longer wanted.
  void withdraw_stale();
  /// Returns whether the producer accepted any of the prepared records. If not, it arranges another attempt.
  bool offer();
  void send_at(std::int64_t time);
  void on_delivery(const delivery_batch& batch);

  const plan& shared_;
  worker& owner_;
  const std::uint32_t topic_index_;
  const std::uint32_t index_;
  const run_topic& topic_;

  std::size_t phase_ = 0;
  bool is_flat_out_ = false;
  /// How many records of the phase this producer has prepared.
  std::uint64_t turns_ = 0;
  payload_cursor values_;
  /// Null without a sample.
  const sample* const sample_;
  std::size_t next_entry_ = 0;
  /// With a sample: the headers of each message.
  std::vector<std::vector<header>> headers_;
  std::uint64_t key_;
  std::mt19937_64 random_;
  std::uint32_t sticky_partition_;
  std::size_t sticky_room_ = 0;
  std::int64_t sticky_until_ = 0;

  /// By partition: the number of the next record.
  std::vector<std::uint64_t> numbers_;
  std::map<std::uint32_t, number_set> failed_;

  /// Those from `accepted_` to `prepared_` wait for the producer.
  std::array<message, span_max> messages_;
  std::array<record_parts, span_max> parts_{};
  std::size_t accepted_ = 0;
  std::size_t prepared_ = 0;

  bool closed_ = false;
  bool posted_ = false;
  std::optional<std::int64_t> blocked_since_;
  error room_failure_;
  std::map<std::int32_t, std::uint64_t> throttled_;
  boost::asio::steady_timer timer_;
  async::producer producer_;
};

}  // namespace kafka::bench
