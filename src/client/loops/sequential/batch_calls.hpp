// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <span>
#include <stop_token>
#include <vector>

#include <kafka/record.hpp>

#include "base/time.hpp"
#include "client/engine/consumer_engine.hpp"
#include "client/loops/loop_control.hpp"
#include "client/loops/sequential/current_poll.hpp"

namespace kafka::client {

/// Divides the polls of a batch loop into calls of its handler. Usually one call gets the whole poll. With a failure
/// policy, a batch that fails is halved, until a single record fails: only that can be judged. Its partition then
/// waits, and the later batches leave it out. It neither waits nor calls the handler. For the loop's thread or strand.
///
///     calls.begin(poll)
///     while (const records* batch = calls.next()) call the handler, and then calls.on_handler_ended(...)
class batch_calls {
 public:
  batch_calls(consumer_engine& engine, loop_control& control) : engine_(engine), control_(control) {}

  /// The most records that the next poll may have. It is lower after a slow call.
  [[nodiscard]] std::size_t records_max() const noexcept { return records_max_; }

  /// Call it for each poll that has records. `poll` must keep them until next() has returned null, or until end().
  void begin(current_poll& poll);
  /// Whether next() may return a batch.
  [[nodiscard]] bool has_more() const noexcept { return next_ < views_.size(); }
  /// The records for the next call; null if the poll has no more. They stay valid until the next call of this function,
  /// or until end().
  [[nodiscard]] const records* next();
  /// The token for the handler of that batch.
  [[nodiscard]] const std::stop_token& stop() const noexcept { return stop_; }
  /// The record of that batch, if it has only one; otherwise null.
  [[nodiscard]] const record_view* single_record() const noexcept {
    if (count_ != 1 || views_.empty()) return nullptr;
    return &views_[pieces_.front().first];
  }
  /// `thrown` is the handler's exception, or null. Throws what ends the loop.
  void on_handler_ended(const std::exception_ptr& thrown);
  /// Releases the last batch, and leaves out the rest of the poll.
  void end() noexcept;

 private:
  /// Consecutive records, by their index in the poll.
  struct piece {
    std::size_t first = 0;
    std::size_t end = 0;
  };

  /// Receives the records of the next batch, which may be none.
  void receive_batch();
  [[nodiscard]] std::size_t batch_size_max() const noexcept;
  void add_to_batch(std::size_t index);
  void link_token(const std::stop_token& of_partition);
  /// Makes the batch's records unreceived. The next batch ends before the record with the index `end`.
  void repeat_until(std::size_t end);
  /// The index in the poll of the batch's record at this position.
  [[nodiscard]] std::size_t index_of(std::size_t position) const noexcept;
  [[nodiscard]] bool is_whole_poll() const noexcept { return count_ == views_.size(); }
  [[nodiscard]] std::vector<record_chunk> chunks_of_batch() const;

  /// How many records of the batch its handler has processed, if it has returned.
  [[nodiscard]] std::size_t processed_count() const noexcept;
  void on_record_ended(const std::exception_ptr& thrown);
  void count_good(std::size_t count) noexcept;
  void count_bad() noexcept;
  void on_batch_returned();
  void on_batch_failed(const std::exception_ptr& thrown);
  void adapt_records_max();

  consumer_engine& engine_;
  loop_control& control_;
  std::size_t records_max_ = engine_.config().poll_records_max;
  /// The last call has failed for a single record. If an outage is the cause, halving a batch would only find its first
  /// record, so the next call gets a single one too.
  bool is_probing_ = false;
  /// How many records were processed since the last bad one; empty before the first.
  std::optional<std::size_t> good_since_bad_;
  /// The same between the last two that were not neighbours.
  std::size_t last_distance_ = SIZE_MAX;

  // The poll.
  current_poll* poll_ = nullptr;
  std::span<const record_view> views_;
  /// The index of the record to receive next.
  std::size_t next_ = 0;
  /// Where the batches end that have failed, and then the first half of the last of them. Each lies before the
  /// previous.
  std::vector<std::size_t> ends_;

  // The batch.
  current_poll::cursor start_;
  std::vector<piece> pieces_;
  std::size_t count_ = 0;
  /// Unless it is the whole poll.
  records part_;
  std::shared_ptr<iteration_mark> iterated_;
  steady_time called_at_{};
  std::stop_source stop_source_{std::nostopstate};
  std::stop_token stop_;
  /// The tokens of its partitions trigger `stop_source_`.
  std::list<std::stop_callback<std::function<void()>>> links_;
};

}  // namespace kafka::client
